package model

import (
	"strconv"

	"schism/checker"
	"schism/sim"
)

// otherConventions maps the name of a model to the judges of the systems that follow another convention than its
// specification does.
var otherConventions = map[string][]judge{
	"log":   {of(logFromOne)},
	"mutex": {of(reentrantMutex(false)), of(reentrantMutex(true))},
}

// AnyConvention returns m for a system whose conventions are not known. A log may count its positions from 0 or from 1.
// A lock may refuse its holder or grant it again, and then be free after one release or after one for each grant. The
// whole history must follow one convention. The other models, and the levels "gaps" and "unowned", do not change.
func (m Model) AnyConvention() Model {
	first := m.judge
	others := otherConventions[m.Name]
	return m.with(func(history []sim.Op, initial string, o checker.Options) (checker.Report, error) {
		best, err := first(history, initial, o)
		for _, other := range others {
			if err != nil || best.Verdict == checker.Valid {
				break
			}
			var r checker.Report
			r, err = other(history, initial, o)
			if fitsBetter(&r, &best) {
				best = r
			}
		}
		return best, err
	})
}

// fitsBetter reports whether the convention with the report a fits a history better than that with the report b. If
// neither fits, the one that fails later is the system's own. The other fails at the first reply that shows the
// convention, and its counterexample would not lead to the bug.
func fitsBetter(a, b *checker.Report) bool {
	switch {
	case a.Verdict != checker.Invalid:
		return a.Verdict == checker.Valid || b.Verdict == checker.Invalid
	case b.Verdict != checker.Invalid || len(a.Core) == 0 || len(b.Core) == 0:
		return false
	}
	return failsAt(a) > failsAt(b)
}

// failsAt returns the event of the reply at which a counterexample fails. If it has no blocked operation, as under
// sequential consistency, that is its last reply.
func failsAt(r *checker.Report) (seq uint64) {
	if r.Blocked >= 0 {
		return r.Core[r.Blocked].ReturnSeq
	}
	for _, op := range r.Core {
		if op.ReturnSeq != sim.StillOpen {
			seq = max(seq, op.ReturnSeq)
		}
	}
	return seq
}

// reentrantLock is the state of a lock that its holder can acquire again.
type reentrantLock struct {
	Lock
	// extra is the number of releases after which the holder still has the lock.
	extra int
}

// reentrantMutex returns [Mutex] for a lock that its holder can acquire again, with the same token or a higher one. If
// counts is set, each such grant needs a release of its own. Otherwise the holder may get either answer.
func reentrantMutex(counts bool) func() *checker.Spec[reentrantLock, Request, Reply] {
	step := func(l reentrantLock, in *Request, out *Reply) (next reentrantLock, allowed bool) {
		next = l
		switch holds := l.Holder == in.Client; {
		case holds && in.Do == "release" && l.extra > 0:
			next.extra--
			return next, out == nil || !out.No
		case !holds || in.Do == "release":
			next.Lock, allowed = stepMutex(l.Lock, in, out)
			return next, allowed
		case out != nil && out.No:
			return l, !counts
		}
		if counts {
			next.extra++
		}
		if out == nil {
			return next, true
		}
		token, err := strconv.ParseInt(out.Value, 10, 64)
		if err != nil {
			return next, true
		}
		next.Token = token
		next.fenced = true
		return next, token >= l.Token || !l.fenced
	}
	return func() *checker.Spec[reentrantLock, Request, Reply] {
		return &checker.Spec[reentrantLock, Request, Reply]{
			Init:     func() reentrantLock { return reentrantLock{} },
			Step:     step,
			Key:      keyOf,
			Describe: Describe,
		}
	}
}
