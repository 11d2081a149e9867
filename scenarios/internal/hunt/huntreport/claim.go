package huntreport

import (
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/remark"
	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/faults/timescale"
	"schism/scenarios/internal/observe/lease"
	"schism/scenarios/internal/plans/usual"
)

// This file finds the claims that a hunt has checked, for the sentence of its verdict. The word "valid" alone would
// mean the same for a linearizable store under all faults as for a test that allows every loss, or injects no fault.

// checkedBy returns the claim that has judged the run r. It returns nil for a built-in system, whose claim no user has
// stated, and for one whose answers nothing judges. losses is the result of [plantLoss], or nil. The runner of r must
// not have made another run since.
func checkedBy(r *harness.Report, losses promise.Tally) promise.Checked {
	if usual.IsBuiltIn(r.Scenario) || (r.NotJudged && harness.LeaseOf(r) == nil) {
		return nil
	}
	isUnknown := func(j harness.Judgement) bool { return j.Verdict == checker.Unknown }
	isJudged := r.Violation == nil && len(r.Judgements) > 0 && !slices.ContainsFunc(r.Judgements, isUnknown)
	run := harness.ReadyRunOf(r)
	isExcused := r.Known != nil && corpus.IsRefuted(r)
	if !isJudged || isExcused {
		if run == nil { // only the judgements would show the claim of such a system
			return nil
		}
		return promise.Checked{{Claim: claimOfWorkload(run, promise.NoFaults)}}
	}
	struck, faults := struckIn(r)
	check := promise.Check{Claim: claimOfJudges(r), Struck: struck}
	check.Class = classify.ClassOf(check.Struck, r.Scenario.System.Protocol.Goroutines)
	if run != nil {
		check.HasGracefulStop = run.HasGracefulStop()
		if run.HasAbruptStop {
			check.Struck |= nemesis.TakesProcesses
		}
	}
	if run != nil && run.RestsOnOwnJudge() {
		check.Class = run.Class()
		check.Claim = claimOfWorkload(run, check.Class)
	}
	checked := promise.Checked{check}.Add(milderChecks(run, check, faults))
	for i := range checked {
		checked[i].IsBlind = check.Class > promise.NoFaults && slices.ContainsFunc(losses, hasMissedLoss)
	}
	if m := harness.LeaseOf(r); m != nil {
		check.Claim = claimOfLease(m.Rules)
		if r.Scenario.System.Protocol.Deployment.NoClients {
			checked = nil
		}
		checked = checked.Add(promise.Checked{check})
	}
	return checked
}

// hasMissedLoss reports whether the claim forbids some loss of an update, but no run of c would have shown one.
func hasMissedLoss(c promise.ClassTally) bool { return c.Shown+c.Unchecked+c.Untested == 0 }

// milderChecks returns a check for each fault that has struck in a run beside its harshest ones, and has the same
// claim. A run with a power loss and a disk error has checked the claim under both. run is nil without a built-in
// workload.
func milderChecks(run *harness.ReadyRun, harshest promise.Check, faults []nemesis.Takes) (checks promise.Checked) {
	for _, takes := range faults {
		// The class of a provocation depends on its effect, so it counts only as the harshest fault of a run.
		takes &^= nemesis.TakesCause
		if takes&nemesis.TakesUnsynced != 0 { // a power loss does not stand for a plain crash
			takes &^= promise.Pauses.Above() &^ promise.Crashes.Above()
		}

		for class := promise.Network; class < harshest.Class; class++ {
			struck := takes & (class - 1).Above() &^ class.Above()
			if struck != 0 && (run == nil || claimOfWorkload(run, class) == claimOfWorkload(run, harshest.Class)) {
				checks = append(checks, promise.Check{Claim: harshest.Claim, Class: class, Struck: struck})
			}
		}
	}
	return checks
}

// claimOfWorkload returns the claim that the built-in workload of a run makes for a class of faults.
func claimOfWorkload(run *harness.ReadyRun, class promise.Class) string {
	return "the claim " + promise.Judging(run.Run).Claim(class)
}

// claimOfJudges returns the claim of a run that no built-in workload has judged.
func claimOfJudges(r *harness.Report) string {
	for _, j := range r.Judgements {
		switch {
		case j.Check == checker.Linearizability:
			return "the claim linearizable"
		case promise.IsWrongAnswer(j.Check):
			return "the claim " + strings.TrimPrefix(j.Check, checker.LevelCheck(""))
		}
	}
	return "the rules of the test"
}

// claimOfLease returns the claim that the rules make about workers.
func claimOfLease(rules *lease.Rules) string {
	var parts []string
	if rules.Acts != nil {
		parts = append(parts, fmt.Sprintf("one holder acts at a time (two may overlap for %v)", rules.Overlap))
	}
	if rules.Accepted != nil {
		parts = append(parts, "fencing tokens never fall")
	}
	switch {
	case rules.MayRepeat:
		parts = append(parts, "each item is done at least once")
	case rules.Due != nil:
		parts = append(parts, "each item is done exactly once")
	case rules.Done != nil:
		parts = append(parts, "no item is done twice")
	}
	return "the claim that " + strings.Join(parts, " and that ")
}

// struckIn returns the assumptions that the faults of the run have violated, together and for each fault. The list
// lacks the midway crashes, since a report does not show which of them have happened. An operator's request is no
// fault.
func struckIn(r *harness.Report) (all nemesis.Takes, each []nemesis.Takes) {
	for i, applied := range r.Applied {
		fault, expiry := classify.Fault(applied.What)
		_, isRequest := r.Scenario.System.Protocol.Deployment.Operator.Of(applied.What)
		if fault == nil || applied.At >= expiry || isRequest {
			continue
		}
		takes := takenBy(r, i, fault)
		if takes&nemesis.TakesDiskSuccess != 0 { // a failed sync also drops unsynced data, but is no power failure
			takes &^= nemesis.TakesUnsynced
		}
		all |= takes
		if classify.CueOf(fault) != classify.AtWrite {
			each = append(each, takes)
		}
	}
	return all, each
}

// takenBy returns the assumptions that a fault has really violated. index is its place in r.Applied.
func takenBy(r *harness.Report, index int, fault nemesis.Fault) (takes nemesis.Takes) {
	switch classify.CueOf(fault) {
	case classify.AtLine:
		for _, stall := range r.Stalls {
			if stall.Fault == index {
				takes |= nemesis.TakesSpeed
			}
			if stall.Fault == index && stall.Crashed {
				takes |= fault.Takes()
			}
		}
		return takes
	case classify.AtDiskError:
		if !r.HasDiskError {
			return fault.Takes() & classify.SlowDisk
		}
	case classify.AtWrite:
		if r.Restarts == 0 {
			return 0
		}
	}
	return fault.Takes()
}

// claims returns Result.Claims. Systems with equal clauses share them.
func (r *HuntReport) claims() (clauses []string) {
	systems := slices.DeleteFunc(r.systems(), func(s *systemRuns) bool { return usual.IsBuiltIn(s.scenarios[0]) })
	var texts []string
	names := map[string][]string{}
	for _, s := range systems {
		scale := timescale.Clauses(s.sum.scale().Factor)
		text := strings.Join(slices.Concat(s.sum.Checked.Clauses(), scale, s.leaseCaveats(), s.caveats()), "; ")
		if names[text] == nil && text != "" {
			texts = append(texts, text)
		}
		names[text] = append(names[text], s.name)
	}
	for _, text := range texts {
		if len(names[text]) < len(systems) {
			text = "for " + strings.Join(names[text], ", ") + ", " + text
		}
		clauses = append(clauses, text)
	}
	return clauses
}

// leaseCaveats qualifies the claim that one holder acts at a time, if no run could have refuted it. That is so, for
// example, if each holder has acted for a shorter time than two may overlap.
func (s *systemRuns) leaseCaveats() []string {
	isOff := remark.Has(s.sum.off(), remark.NoOverlap) || remark.Has(s.sum.off(), remark.NoHandover)
	if !isOff || len(s.sum.Checked) == 0 || s.hasFound() {
		return nil
	}
	return []string{"no run could have shown two holders at once"}
}

// caveats returns the ways in which the system could lose acknowledged writes and still pass, apart from those that its
// claim allows. A hunt that has found a violation gets none, since it has not passed and may have ended early.
func (s *systemRuns) caveats() []string {
	y := &s.tallies[0].Scenario.System
	d := &y.Protocol.Deployment
	if len(s.sum.Checked) == 0 || s.sum.Operations.Called == 0 || d.FromFlags || s.hasFound() {
		return nil
	}
	expected := y.Assumes | nemesis.TakesProcesses | nemesis.TakesUnsynced
	if s.isCluster() {
		expected |= nemesis.TakesDelivery
	}
	all := append([]string{promise.FaultCaveat(expected &^ s.sum.Checked.Struck())}, d.Caveats...)
	if y.SafetyOnly {
		all = append(all, promise.SafetyCaveat)
	}
	if slices.ContainsFunc(s.tallies, func(t *Tally) bool { return t.Known > 0 }) {
		all = append(all, promise.KnownCaveat)
	}
	return slices.DeleteFunc(all, func(caveat string) bool { return caveat == "" })
}

// faultlessClaim returns the reason why the promises of a cluster are too weak for a verdict, or "". Servers are
// replicated to survive faults, so a test that never separates them has not tested the replication.
func (s *systemRuns) faultlessClaim() string {
	y := &s.scenarios[0].System
	w := harness.WorkloadOf(y)
	if w == nil || w.Last().UpTo >= promise.Network || !s.isCluster() || s.hasFound() {
		return ""
	}
	whole := w.Last()
	whole.UpTo = promise.DiskErrors
	return "Workload.Promises ends before network faults, so no run has separated the servers. State what the " +
		"documentation of the system promises under faults, for example: " + w.PromiseLine(whole)
}

// isCluster reports whether some runs of the system can have more than one server.
func (s *systemRuns) isCluster() bool {
	return slices.ContainsFunc(s.scenarios, func(scenario *harness.Scenario) bool {
		return slices.Max(append([]int{scenario.Servers}, scenario.System.Sizes...)) > 1
	})
}
