package harness

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/cases/remark"
	"schism/scenarios/internal/clients/attempts"
	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// This file connects runs with package promise, which has the guarantees of a built-in workload by class of faults.

// asStruck is the value of recorded.PromisedClass in a case that was drawn, and has not been run yet. In other cases,
// the setting holds promise.Run.Least.
const asStruck = "as-struck"

func isClassAsStruck(s Setting) bool { return s.Name == recorded.PromisedClass && s.Value == asStruck }

// WorkloadOf returns the description of the built-in workload of y. It returns nil if y has another service, or one
// that only its Setup returns. It is exported for schism's own packages only.
func WorkloadOf(y *System) *promise.Workload {
	service, isServiceOf := y.Service.(interface{ workload() *promise.Workload })
	if w := y.Protocol.Deployment.Workload; w != nil || !isServiceOf {
		return w
	}
	return service.workload()
}

func (y ServiceOf[I, O]) workload() *promise.Workload { return y.Ready }

// PromisesOf returns the promises of the run r, and makes the run record its faults for them. It must be called during
// the setup of the run. It is exported for schism's own packages only.
func PromisesOf(r *Run) *promise.Run {
	if r.promises != nil {
		return r.promises
	}
	r.promises = &promise.Run{Planned: r.planned}
	for _, s := range r.given {
		if s.Name != recorded.PromisedClass || s.Value == asStruck {
			continue
		}
		class, err := classify.ParseClass(s.Value)
		if err != nil {
			panic(badSetting(fmt.Sprintf("setting %s: %v", s.Name, err)))
		}
		r.promises.Least = class
	}
	return r.promises
}

// plannedClass returns the class of a schedule whose faults violate the given assumptions.
func (y *System) plannedClass(takes nemesis.Takes) promise.Class {
	stopsAreCrashes := y.isWholeProgram() && WorkloadOf(y).GracefulClass() != promise.Pauses
	return classify.ClassOf(takes, stopsAreCrashes)
}

// promisedFault implements promise.Outages.Unwrap. An operator's request belongs to no class of faults.
func (y *System) promisedFault(a sim.Action) sim.Action {
	a = unwrapFault(a)
	if _, isRequest := y.Protocol.Deployment.Operator.Of(a); isRequest {
		return nil
	}
	return a
}

// unwrapFault returns the fault inside an action. Stories, coverage and forks wrap the faults of a run, and must
// not change its promise.
func unwrapFault(a sim.Action) sim.Action {
	switch a := a.(type) {
	case watchedFault:
		return unwrapFault(a.Action)
	case gated:
		if a.point.passed {
			return nil
		}
		return unwrapFault(a.Action)
	}
	return a
}

// isReady reports whether the service of the run is a built-in workload.
func (r *Run) isReady() bool { return r.promises != nil && r.promises.Workload != nil }

// checkReady records whether the judge, which the setup of the run has left, is that of the built-in workload. It
// panics if the service w has promises that would have no effect in the run.
func (r *Run) checkReady(w *promise.Workload, judge promise.Judge) {
	if r.isReady() {
		r.promises.IsWrapped = !promise.IsSameFunc(judge, r.promises.OwnJudge)
	} else if w != nil && w.IsStated {
		panic("harness: Workload.Promises needs the Setup of the built-in service; call it from your own Setup")
	}
}

// mayLose reports whether the promise that the run expects lets a crash lose recent updates.
func (r *Run) mayLose() bool { return r.isReady() && r.promises.Expected().AllowsLoss() }

// ReadyRun is a finished run of a built-in workload. It is exported for schism's own packages only.
type ReadyRun struct {
	*promise.Run
	// owed is the promise by which the run was judged.
	owed   promise.Promise
	host   *host
	report *Report
}

// ReadyRunOf returns the run of the report, or nil if its service is not a built-in workload. It is exported for
// schism's own packages only.
func ReadyRunOf(r *Report) *ReadyRun { return r.ready }

// addPromises completes the report of a run with a built-in workload.
func (h *host) addPromises(r *Report) {
	if !h.Run.isReady() {
		return
	}
	r.ready = &ReadyRun{Run: h.Run.promises, host: h, report: r}
	r.ready.HasServerDown = h.Run.isDownAtFinalReads(r)
	r.ready.owed, _ = r.ready.Owed()
	if age := r.ready.ExcusedAge; age > 0 && r.Verdict == checker.Valid {
		r.notice("an update was lost after more than " + age.String() + " in a run with a slow or " +
			"failing disk; that is no violation, since faults had stopped the countdown of MayLose")
	}
	// The second word is the level, which was the expected one until now.
	if words := strings.Fields(r.model); len(words) > 1 && r.ready.Workload.IsStated {
		words[1] = r.ready.owed.Level
		r.model = strings.Join(words, " ")
	}
}

// IsJudged reports whether the run has lasted until its history was judged.
func (r *ReadyRun) IsJudged() bool { return r.report.Violation == nil && len(r.report.Judgements) > 0 }

// SystemNotices returns the texts of [Run.Notice], without the notices about known findings that Report.Notices adds.
func (r *ReadyRun) SystemNotices() []string { return remark.Texts(r.host.Run.notices) }

// History returns the operations that the judge of the service has got, or nil if the run was not judged.
func (r *ReadyRun) History() []sim.Op {
	if !r.IsJudged() {
		return nil
	}
	history := r.report.History
	if turns := &r.host.stage.turns; turns.failure != nil {
		history = history[:turns.before]
	}
	return outputs(history)
}

// Judge returns the reports of the service's judge on a history. Like all methods of r, it must be called before the
// runner makes its next run.
func (r *ReadyRun) Judge(history []sim.Op) []checker.Report {
	return r.host.clients.judge(history, r.host.budget)
}

// RestsOnOwnJudge reports whether the judge of the workload can stand in for that of the service, which must not get a
// planted loss. That is so if they are the same, or have given the same verdict on the history of the run.
func (r *ReadyRun) RestsOnOwnJudge() bool {
	if !r.IsWrapped {
		return true
	}
	own := r.OwnJudge(r.History(), r.host.budget)[0]
	return slices.ContainsFunc(r.report.Judgements, func(j Judgement) bool {
		return j.Check == own.Check && j.Verdict == own.Verdict
	})
}

// WithLoss returns the report that the run would have after promise.Outages.PlantLoss, or nil if the run has exposed no
// update. The workload's own judge, the promises and the known findings apply; other checks are left out.
func (r *ReadyRun) WithLoss() *Report {
	history := r.History()
	// An excerpt will not do for a known finding, which may match another violation in the rest of the history.
	if len(r.report.Scenario.Known) == 0 {
		if excerpt := r.PlantLossInExcerpt(history); excerpt != nil {
			if report := r.rejudge(excerpt); report.Verdict == checker.Invalid {
				return report
			}
		}
	}
	planted := r.PlantLoss(r.Workload.Model, history)
	if planted == nil {
		return nil
	}
	report := r.rejudge(planted)
	if report.Known == nil {
		return cmp.Or(r.withExcusedLoss(history), report)
	}
	// The judge names one key. A finding about that key would not hide the loss of another one.
	for planted := range r.PlantLossByKey(r.Workload.Model, history) {
		if other := r.rejudge(planted); AnswerOf(other) == NewViolation {
			return other
		}
	}
	return report
}

// withExcusedLoss returns the report that the run of a queue would have after the loss of a single element, if it would
// pass. Otherwise it returns nil. A loss that only doubts hide leads to a question, so these get their probable
// meanings.
func (r *ReadyRun) withExcusedLoss(history []sim.Op) *Report {
	if !r.BlamesDequeues || r.Enforced().Level == checker.Linearizable.String() {
		return nil
	}
	if doubts := attempts.DoubtsOf(r.report.History); doubts != nil {
		history = doubts.Resolve(history)
	}

	planted := r.PlantLossOfElement(history)
	if planted == nil {
		return nil
	}
	if report := r.rejudge(planted); report.Verdict == checker.Valid {
		return report
	}
	return nil
}

// rejudge returns the report that the run would have if the judge of its workload had got another history.
func (r *ReadyRun) rejudge(history []sim.Op) *Report {
	other := *r.report
	result := *other.Result
	result.History = history
	other.Result = &result
	r.IsTrying = true
	other.conclude(judgements(r.OwnJudge(history, r.Workload.BudgetForLoss(r.host.budget, history))...))
	r.host.Run.concludeKnown(&other)
	return &other
}
