package services

import (
	"reflect"
	"slices"
	"sync"
	"sync/atomic"

	"schism/checker"
	"schism/checker/model"
	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/promise"
	"schism/sim"
)

// The verdict on a history depends on its run: on the faults that have struck, and on the level that a survey imposes.
// But ServiceOf.Judge has no parameter for the run, and users wrap it, for example to add a check of their own:
//
//	ready := service.Judge
//	service.Judge = func(h []sim.Op, b checker.Budget) []checker.Report { return append(ready(h, b), mine(h)) }
//
// So the setup of a run replaces the judge of a workload by one for that run, also if the user has taken it from
// another workload. A judge of the user's is called as it is, while currentRun holds the run for the inner judge. The
// same goes for FinalReads.Settled.

// currentRun passes a run through the wrappers of the user. All runs of a service share it.
type currentRun struct {
	// turn is held exclusively while run is set. The runs that need no promise share it, and so judge in parallel.
	turn sync.RWMutex
	run  atomic.Pointer[promise.Run]
}

// needsRun reports whether the verdict on the history of a run can differ from that of the plain judge.
func needsRun(run *promise.Run) bool {
	return run.Workload.IsStated || run.IsSurvey || run.BlamesDequeues || len(run.Late) > 0
}

// during calls f while c holds the run, if the verdict needs it.
func (c *currentRun) during(run *promise.Run, f func()) {
	if !needsRun(run) {
		c.turn.RLock()
		defer c.turn.RUnlock()
		f()
		return
	}
	c.turn.Lock()
	defer c.turn.Unlock()
	c.run.Store(run)
	defer c.run.Store(nil)
	f()
}

// judge implements ServiceOf.Judge.
func (s *service) judge(history []sim.Op, budget checker.Budget) []checker.Report {
	if len(history) == 1 {
		if q, isQuery := history[0].Input.(*ownerQuery); isQuery {
			q.owner = s
			return nil
		}
	}
	return s.judgeRun(s.judged.run.Load(), history, budget)
}

// ownerQuery is the input of the only operation in a history with which ownerOf asks a judge for its service.
type ownerQuery struct{ owner *service }

// ownerOf returns the service whose ServiceOf.Judge is `judge`, or nil if that is a function of the user's. The judges
// of all services share their code, so it can recognise them, and never calls a function of the user's.
//
// This needs reflection, since Go cannot compare functions. The other way to recognise a judge is to call it with the
// query, but ServiceOf.Judge promises that a function of the user's only gets histories that have happened.
func (s *service) ownerOf(judge promise.Judge) *service {
	var q ownerQuery
	if reflect.ValueOf(judge).Pointer() == reflect.ValueOf(s.given.Judge).Pointer() {
		judge([]sim.Op{{Input: &q}}, 0)
	}
	return q.owner
}

// judgeFor returns the judge of s for a run, which applies the promises of s to the faults of that run. The run belongs
// to another service if the user has lent the judge to that one.
func (s *service) judgeFor(run *promise.Run) promise.Judge {
	return func(history []sim.Op, budget checker.Budget) []checker.Report {
		if !needsRun(run) {
			reports := s.judgeRun(nil, history, budget)
			run.Check = reports[0].Check
			return reports
		}
		own := *run
		own.Workload = s.ready
		reports := s.judgeRun(&own, history, budget)
		run.Check = own.Check
		run.Blamed = own.Blamed
		run.ExcusedAge = own.ExcusedAge
		return reports
	}
}

// withoutForeign returns a copy of the history without the operations that the model lacks, which a user has added.
func (s *service) withoutForeign(history []sim.Op) []sim.Op {
	return slices.DeleteFunc(slices.Clone(history), func(op sim.Op) bool {
		in, _ := op.Input.(model.Request)
		return !slices.Contains(s.operations, in.Do)
	})
}

// hasConverged implements FinalReads.Settled.
func (s *service) hasConverged(history []sim.Op) bool {
	return s.isSettled(s.judged.run.Load(), history)
}

// bind makes y, the copy of the service for one run, follow the promises of that run.
func (s *service) bind(run *promise.Run, y *harness.ServiceOf[model.Request, model.Reply]) {
	run.Workload = s.ready
	run.IsTimed = run.IsSurvey || s.hasWindow()
	if first, level := s.firstLevel(), run.Expected().Level; level != first {
		y.Final.Ordinary = s.final(level).Ordinary
		if y.Model == s.modelAt(first) {
			y.Model = s.modelAt(level)
		}
	}
	s.bindJudge(run, y)
	switch settled := y.Final.Settled; {
	case settled == nil:
	case needsRun(run) && promise.IsSameFunc(settled, s.given.Final.Settled):
		y.Final.Settled = func(history []sim.Op) bool { return s.isSettled(run, history) }
	default:
		y.Final.Settled = func(history []sim.Op) (isSettled bool) {
			s.judged.during(run, func() { isSettled = settled(history) })
			return isSettled
		}
	}
}

// bindJudge is the part of bind that passes the run to y.Judge.
func (s *service) bindJudge(run *promise.Run, y *harness.ServiceOf[model.Request, model.Reply]) {
	judge := y.Judge
	if owner := s.ownerOf(judge); owner != nil {
		run.IsTimed = run.IsTimed || owner.hasWindow()
		run.Lender = owner.ready
		run.OwnJudge = owner.judgeFor(run)
		y.Judge = run.OwnJudge
		return
	}
	run.OwnJudge = func(history []sim.Op, budget checker.Budget) []checker.Report {
		return s.judgeFor(run)(s.withoutForeign(history), budget)
	}
	if judge != nil {
		y.Judge = func(history []sim.Op, budget checker.Budget) (reports []checker.Report) {
			s.judged.during(run, func() { reports = judge(history, budget) })
			if !needsRun(run) {
				run.Check = s.ownCheckAmong(reports)
			}
			return reports
		}
	}
}

// ownCheckAmong returns the check of the level of s if one of the reports has it, or else "". Without currentRun, the
// judge of s cannot tell which run a wrapper has called it for, so only its report shows that.
func (s *service) ownCheckAmong(reports []checker.Report) string {
	level := s.firstLevel()
	checks := []string{checker.LevelCheck(level), level}
	if level == checker.Linearizable.String() {
		checks = []string{checker.Linearizability}
	}

	for _, r := range reports {
		if slices.Contains(checks, r.Check) {
			return r.Check
		}
	}
	return ""
}

// hasWindow reports whether a promise of s has MayLose or DirtyReads.
func (s *service) hasWindow() bool {
	return slices.ContainsFunc(s.ready.Promises, func(p promise.Promise) bool { return p.MayLose > 0 })
}
