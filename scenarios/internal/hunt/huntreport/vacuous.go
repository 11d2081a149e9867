package huntreport

import (
	"cmp"
	"fmt"
	"path"
	"reflect"
	"slices"
	"strings"

	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/remark"
	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/internal/plans/usual"
	"schism/sim/printable"
)

// Vacuous reports whether the scenario has no verdict although its runs have one. That is so in these cases:
//
//   - None of its operations succeeded. A system that never answers passes every check of safety.
//   - It has a script of faults, and none of them had an effect in any run, or one has missed 20 times without a hit.
//   - It is a result of DamagedFiles, and no fault has found one of the given files.
//   - A known finding ended each run of its system, so that no history was judged.
//   - Its system has a built-in workload, and in some class of faults the hunt could not have seen a lost update: a
//     known finding hides every loss, or known findings kept each of ten or more runs from being judged.
//   - Its system has a service without a judge, and no other check of safety, so that any answer passes.
//   - Its system has Raft's rules turned on, and they have judged no message in any of its scenarios.
//   - Its system has Log.Leads or Log.Applied, and that pattern has matched no line in any of its scenarios.
//   - Its system is a cluster, and Workload.Promises ends before network faults.
//   - Its system has a built-in workload with reads, and no read in any of the system's scenarios returned written
//     data. Empty replicas always agree.
//   - Its system has a service of its own, in which a hunt cannot plant a loss, and a known finding either ended each
//     run of the scenario, or hides all wrong answers and has matched each run of the system.
//
// Vacuous is false if the runs have found an unexpected violation or a mutant. NoVerdict describes the case.
func (t *Tally) Vacuous() bool {
	return t.NoVerdict != "" || t.Operations.noneSucceeded() && !t.hasFound()
}

// hasFound reports whether a run has found an unexpected violation or a mutant.
func (t *Tally) hasFound() bool { return t.Violations+t.Mutants > 0 }

// NoVerdict returns the reason why the runs of one scenario prove nothing, or "". t is the tally of sum.
func NoVerdict(t *Tally, sum *HuntSummary) string {
	mistakes := sum.Written.mistakes()
	switch {
	case t.hasFound():
		return ""
	case sum.hasEndedEarly() && len(sum.Losses) > 0: // the classes of the whole system decide
		return ""
	case sum.hasEndedEarly():
		return endedEarly(sum)
	case t.Operations.noneSucceeded():
		return t.Operations.String()
	case mistakes != "":
		return mistakes
	case t.Unknown < t.Runs && sum.Faults.Idle == t.Runs: // a run without a verdict may have ended before its faults
		if files := harness.FilesToDamage(t.Scenario); files != nil {
			return fmt.Sprintf("no fault has found a file %s in %s; correct the arguments of DamagedFiles",
				strings.Join(files, " or "), printable.Count(t.Runs, "run"))
		}
		return "none of the written faults had an effect in " + printable.Count(t.Runs, "run")
	}
	return ""
}

// NoVerdictInSteps is [NoVerdict] and [ConcludeSystems] for the runs of a test in steps. Such a test chooses its own
// faults and operations, and asserts their results. So it may expect that each operation fails or finds no data, and
// needs no Judge.
func NoVerdictInSteps(s *harness.Scenario, sum *HuntSummary) string {
	if sum.hasEndedEarly() {
		return endedEarly(sum)
	}
	if sum.Operations.UpdatesSucceeded == 0 { // a correct system need not have had a leader or an entry
		return ""
	}

	system := systemRuns{sum: *sum}
	if s.Servers == 1 { // it has no peer for a message of Raft
		return system.unmatchedPattern()
	}
	return cmp.Or(system.withoutRaftMessages(), system.unmatchedPattern())
}

// hasEndedEarly reports whether known findings have kept each run from being judged.
func (s *HuntSummary) hasEndedEarly() bool { return s.Runs > 0 && s.EndedEarly == s.Runs }

func endedEarly(sum *HuntSummary) string {
	return fmt.Sprintf("known findings ended every run before it was judged, or kept a server down (%s)",
		printable.Count(sum.Runs, "run"))
}

// SystemOf returns the name of a scenario without its last part. A name of one part is a system of its own.
func SystemOf(s *harness.Scenario) string {
	if name := path.Dir(s.Name); name != "." {
		return name
	}
	return s.Name
}

// systemRuns adds up the scenarios of one system in a hunt.
type systemRuns struct {
	name string
	sum  HuntSummary
	// tallies points to those of the scenarios that had runs.
	tallies []*Tally
	// scenarios also lists those without a run.
	scenarios []*harness.Scenario
}

// hasFound reports whether a run of the system has found an unexpected violation or a mutant.
func (s *systemRuns) hasFound() bool { return slices.ContainsFunc(s.tallies, (*Tally).hasFound) }

// systems groups the scenarios by their systems, and returns those that had runs.
func (r *HuntReport) systems() (all []*systemRuns) {
	for i := range r.Tallies {
		t := &r.Tallies[i]
		name := SystemOf(t.Scenario)
		at := slices.IndexFunc(all, func(s *systemRuns) bool { return s.name == name })
		if at < 0 {
			at = len(all)
			all = append(all, &systemRuns{name: name})
		}
		s := all[at]
		s.scenarios = append(s.scenarios, t.Scenario)
		if t.Runs > 0 && i < len(r.Summaries) {
			s.sum.Add(&r.Summaries[i])
			s.tallies = append(s.tallies, t)
		}
	}
	return slices.DeleteFunc(all, func(s *systemRuns) bool { return len(s.tallies) == 0 })
}

// ConcludeSystems adds the results that need all scenarios of a system, since one short run may by chance read nothing,
// or give a check nothing to examine. It returns a sentence for each system that has no verdict.
func ConcludeSystems(r *HuntReport) (sentences []string) {
	systems := r.systems()
	for _, s := range systems {
		reason := s.noVerdict()
		if reason == "" {
			continue
		}
		sentences = append(sentences, s.name+" has no verdict: "+reason)
		for _, t := range s.tallies {
			t.NoVerdict = cmp.Or(t.NoVerdict, reason)
		}
	}
	r.ChecksOff = remark.Texts(checksOff(systems))
	r.Notices = addNotices(r.Notices, weakSpots(systems))
	return sentences
}

// fewReads is the number of reads below which a correct system may return no written data at all. In a short run with
// many faults, each read can fail or come before the first write of its key.
const fewReads = 30

// noVerdict returns the reason why the answers of the system prove nothing, or "".
func (s *systemRuns) noVerdict() string {
	reason := cmp.Or(s.faultlessClaim(), s.blindness(), s.withoutRaftMessages(), s.unmatchedPattern(), s.withoutJudge())
	if reason != "" {
		return reason
	}
	hasPlanted := len(s.sum.Losses) > 0
	if hasPlanted && s.sum.hasEndedEarly() {
		return endedEarly(&s.sum)
	}
	for _, g := range s.sum.Groups {
		if !hasPlanted && g.Runs == s.sum.Runs && g.Best.Known && s.hidesAllAnswers(g.Best.ID) {
			return fmt.Sprintf("every run has the violation %s (%s), whose known finding hides any other wrong answer",
				g.Best.ID, printable.Count(g.Runs, "run"))
		}
	}
	o := s.sum.Operations
	switch {
	case o.ReadyReads == 0, o.ReadsWithData > 0, s.hasFound():
		return ""
	case o.NotJudged > 0: // a system without a judge claims nothing about its answers
		return ""
	case !o.isDivided(): // the results of an earlier release may have had the data
		return ""
	}
	advice := "check the requests, and how their replies are read"
	if o.ReadyReads < fewReads {
		advice = "that can happen by chance in so few, so make more runs"
	}
	return fmt.Sprintf("none of %s returned written data; %s", printable.Count(o.ReadyReads, "read"), advice)
}

// withoutJudge returns the reason why any answer of the system would have passed, or "".
func (s *systemRuns) withoutJudge() string {
	isUnchecked := s.sum.Unchecked > 0 && s.sum.Unchecked == s.sum.Operations.Succeeded
	hasFailed := func(t *Tally) bool { return t.hasFound() || len(t.Slow()) > 0 }
	if !isUnchecked || slices.ContainsFunc(s.tallies, hasFailed) {
		return ""
	}
	return "nothing checks its answers or its states; give its Service a Judge, which may return nil if the test " +
		"only looks for panics and hangs"
}

// hidesAllAnswers reports whether id is that of a judge of the answers, and each scenario lists it as known without any
// further condition.
func (s *systemRuns) hidesAllAnswers(id string) bool {
	isUnconditional := func(k harness.KnownFinding) bool {
		return reflect.DeepEqual(k, harness.KnownFinding{ID: id, Reason: k.Reason})
	}
	lacksIt := func(t *Tally) bool { return !slices.ContainsFunc(t.Scenario.Known, isUnconditional) }
	return promise.IsWrongAnswer(id) && !slices.ContainsFunc(s.tallies, lacksIt)
}

// checksOff returns HuntReport.ChecksOff as values.
func checksOff(systems []*systemRuns) (all []remark.Remark) {
	for _, s := range systems {
		// A user cannot change a built-in system, but can turn off its invariants.
		if first := s.tallies[0].Scenario; usual.IsBuiltIn(first) && !first.System.Outside {
			continue
		}
		for _, check := range s.checksOff() {
			if slices.ContainsFunc(systems, func(other *systemRuns) bool { return !other.sum.isOff(check) }) {
				check.Subject = s.name + ": " + check.Subject
			}
			if !slices.Contains(all, check) {
				all = append(all, check)
			}
		}
	}
	return all
}
