package locks

import (
	"fmt"
	"slices"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/recorded"
	"schism/sim"
	"schism/sim/recipe"
)

// Histories is a check of the history of a run.
type Histories = func([]sim.Op) checker.Report

// Exclusion returns a check with the given name that no two clients hold a lock at the same time. holdings returns the
// times for which clients held it.
func Exclusion(check string, holdings func([]sim.Op) []checker.Holding) Histories {
	return func(history []sim.Op) checker.Report {
		r := checker.JudgeMutex(check, holdings(history))
		if r.Verdict == checker.Invalid {
			r.Evidence = expiry(r.Core[1].ReturnSeq)
		}
		return r
	}
}

// LockGiven is the ID of the violation that nobody gets a lock for which clients ask.
const LockGiven = "lock-given"

// manyOps is the number of successful operations after which somebody must have got the lock: the first client that
// asks for it needs two.
const manyOps = 50

// Judge returns the results of the checks of a scenario's own workload. If calls have replaced that workload, a check
// may lack the operations that it is about. For example, no client asks for the lock. Then it has no result.
func Judge(run *harness.Run, checks []Histories, history []sim.Op) (reports []checker.Report) {
	hasCalls := run.Setting(recorded.Calls) != ""
	for _, check := range checks {
		r := check(history)
		if hasCalls && (r.Verdict == checker.Unknown || r.Verdict == checker.Valid && r.Effort.Operations == 0) {
			continue
		}
		if r.Check == checker.MutualExclusion && r.Effort.Operations == 0 && successes(history) >= manyOps {
			r.Verdict, r.Check, r.Reason = checker.Invalid, LockGiven, "clients ask for it, and nobody ever gets it"
		}
		reports = append(reports, r)
	}
	return reports
}

// successes counts the operations that succeeded.
func successes(history []sim.Op) (n int) {
	for i := range history {
		if history[i].Outcome == sim.OK {
			n++
		}
	}
	return n
}

// WritesToResource reports whether in is a write to a resource. A client that calls one claims to hold the lock.
func WritesToResource(in any) bool {
	_, ok := in.(*recipe.Write)
	return ok
}

// OfService returns the history without the writes to resources.
func OfService(history []sim.Op) []sim.Op {
	other := func(op sim.Op) bool { return WritesToResource(op.Input) }
	if !slices.ContainsFunc(history, other) {
		return history
	}
	return slices.DeleteFunc(slices.Clone(history), other)
}

// JudgeFencing checks that a resource has accepted no write with an older token after one with a newer token, and no
// token from two clients.
func JudgeFencing(history []sim.Op) checker.Report {
	var list []checker.Access
	for i := range history {
		op := &history[i]
		w, ok := op.Input.(*recipe.Write)
		if answer, answered := op.Output.(*recipe.Wrote); ok && answered && answer.Accepted {
			list = append(list, checker.Access{Op: op, Place: answer.Place, Token: uint64(w.Token)})
		}
	}
	r := checker.JudgeFencing(list)
	if r.Verdict == checker.Invalid {
		old, next := acquisition(history, &r.Core[1]), acquisition(history, &r.Core[0])
		r.Evidence = slices.Concat([]sim.Fact{old, next}, expiry(next.Number))
	}
	return r
}

// acquisition returns the step at which the client of a write got its token: the return of its last operation before
// its first write with that token.
func acquisition(history []sim.Op, write *sim.Op) sim.Fact {
	token := write.Input.(*recipe.Write).Token
	fact := sim.Fact{Kind: sim.FactStep, Text: fmt.Sprintf("takes the lock with token %d", token)}
	for i := range history {
		op := &history[i]
		switch w, ok := op.Input.(*recipe.Write); {
		case op.Client != write.Client:
		case ok && w.Token == token:
			return fact
		case !ok && op.Outcome == sim.OK:
			fact.Number = op.ReturnSeq
		}
	}
	return fact
}

// expiry returns the last end of a lease or a session before the event seq.
func expiry(seq uint64) []sim.Fact {
	return []sim.Fact{
		{Kind: sim.FactMark, Number: seq, Text: "lease-expired"},
		{Kind: sim.FactMark, Number: seq, Text: "session-expired"},
	}
}
