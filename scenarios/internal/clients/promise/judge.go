package promise

import (
	"reflect"

	"schism/checker"
	"schism/sim"
)

// Judge is the type of ServiceOf.Judge.
type Judge = func(history []sim.Op, budget checker.Budget) []checker.Report

// IsSameFunc reports whether a is a copy of the function value b, which shows that a user has not replaced a field of a
// service. It compares identities and not code: the judges of two workloads differ, although they are values of one
// method. Each evaluation of a method value has a new identity, so b must have been stored.
func IsSameFunc[F any](a, b F) bool { return reflect.ValueOf(a) == reflect.ValueOf(b) }

// AddReports returns a judge that adds the reports of one of schism's own checks to those of `judge`, which may be nil.
// The result does not count as a judge of the user's unless `judge` does.
func (r *Run) AddReports(judge Judge, reports func() []checker.Report) Judge {
	extended := func(history []sim.Op, budget checker.Budget) (all []checker.Report) {
		if judge != nil {
			all = judge(history, budget)
		}
		return append(all, reports()...)
	}
	if IsSameFunc(judge, r.OwnJudge) {
		r.OwnJudge = extended
	}
	return extended
}
