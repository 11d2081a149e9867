package model

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"sort"

	"schism/checker"
	"schism/checker/internal/subkind"
	"schism/sim"
)

// shortHistory is the number of operations up to which the search explains a lost value well, and with more detail.
const shortHistory = 12

// registerOp is an operation as an access to a register.
type registerOp struct {
	*sim.Op
	checker.RegisterAccess
}

// end returns the last event at which o can take effect.
func (o *registerOp) end() uint64 {
	if o.Outcome != sim.OK {
		return sim.StillOpen
	}
	return o.ReturnSeq
}

// found returns the value that o has found in the register, false if its reply does not show one.
func (o *registerOp) found() (string, bool) {
	if o.Write {
		return o.Old, o.Swap && o.Outcome == sim.OK
	}
	return o.Value, !o.Swap && o.Outcome == sim.OK
}

// refuteRegister is Spec.Decide for registers. It never accepts a history, but finds the two commonest violations
// without a search, which can take very long if values repeat and outcomes are unknown:
//
//  1. An operation found a value that no write can have left by then.
//  2. An operation found a value after a write had replaced it, and no write can have restored it in between.
func refuteRegister(s *checker.Spec[string, Request, Reply], history []sim.Op, _ checker.Options) checker.Report {
	ops, ok := registerOps(s, history)
	if !ok {
		return checker.Report{}
	}
	writes := writesByValue(ops)
	var overwrites []*registerOp
	if len(ops) > shortHistory && !hasUniqueValues(ops, writes) { // with unique values, package checker needs no search
		overwrites = latestOverwrites(ops)
	}
	var first checker.Report
	firstEnd := sim.StillOpen
	for i := range ops {
		if o := &ops[i]; o.end() < firstEnd {
			if r := o.refute(writes, overwrites); r.Verdict == checker.Invalid {
				first = r
				firstEnd = o.end()
			}
		}
	}
	return first
}

// registerOps returns the operations of a history that may have taken effect. It returns false if there are appends, or
// if a program has changed the rules of the specification.
func registerOps(s *checker.Spec[string, Request, Reply], history []sim.Op) ([]registerOp, bool) {
	if s.Access == nil || reflect.ValueOf(s.Step).Pointer() != reflect.ValueOf(stepRegister).Pointer() {
		return nil, false
	}
	ops := make([]registerOp, 0, len(history))
	initial := s.Init()
	for i := range history {
		op := &history[i]
		in := requestOf(op)
		out := replyOf(op)
		if op.Outcome != sim.OK {
			out = nil
		}
		if op.Outcome == sim.Failed || out == nil && in.Do == "read" {
			continue
		}
		a, ok := access(initial, in, out)
		if !ok || a.Extend {
			return nil, false
		}
		ops = append(ops, registerOp{op, a})
	}
	return ops, true
}

// valueWrite is a write of some value. last is the write of that value which can take effect latest, of this one and
// those that were called before it.
type valueWrite struct{ op, last *registerOp }

// writesByValue returns the writes of each value in the order of their calls.
func writesByValue(ops []registerOp) map[string][]valueWrite {
	var all []*registerOp
	for i := range ops {
		if ops[i].Write {
			all = append(all, &ops[i])
		}
	}
	slices.SortStableFunc(all, func(a, b *registerOp) int { return cmp.Compare(a.CallSeq, b.CallSeq) })
	writes := make(map[string][]valueWrite, len(all))
	for _, op := range all {
		w := valueWrite{op, op}
		earlier := writes[op.Value]
		if n := len(earlier); n > 0 && earlier[n-1].last.end() > op.end() {
			w.last = earlier[n-1].last
		}
		writes[op.Value] = append(earlier, w)
	}
	return writes
}

// hasUniqueValues reports whether each write has a value of its own, and each reply shows a whole value.
func hasUniqueValues(ops []registerOp, writes map[string][]valueWrite) bool {
	count := 0
	for i := range ops {
		if ops[i].Write {
			count++
		} else if ops[i].Swap {
			return false
		}
	}
	return count == len(writes) && len(writes[""]) == 0
}

// latestOverwrites returns acknowledged writes, sorted both by their calls and by their returns. It leaves out each
// write whose interval contains that of another, since the inner one proves more.
func latestOverwrites(ops []registerOp) (chain []*registerOp) {
	var all []*registerOp
	for i := range ops {
		if ops[i].Write && ops[i].Outcome == sim.OK {
			all = append(all, &ops[i])
		}
	}
	slices.SortStableFunc(all, func(a, b *registerOp) int { return cmp.Compare(a.ReturnSeq, b.ReturnSeq) })
	for _, op := range all {
		if len(chain) == 0 || op.CallSeq > chain[len(chain)-1].CallSeq {
			chain = append(chain, op)
		}
	}
	return chain
}

// refute returns an invalid report if one of the two rules of refuteRegister rules out the reply of o.
func (o *registerOp) refute(writes map[string][]valueWrite, overwrites []*registerOp) checker.Report {
	value, ok := o.found()
	if !ok {
		return checker.Report{}
	}
	sources := writes[value]
	sources = sources[:sort.Search(len(sources), func(i int) bool { return sources[i].op.CallSeq >= o.ReturnSeq })]
	if len(sources) == 0 && value != "" {
		cause := "no operation wrote " + o.foundText() + ", apart from any that failed"
		if len(writes[value]) > 0 {
			cause = "no write of " + o.foundText() + " had been called when it returned"
		}
		r := invalid(cause, o)
		r.Subkind = subkind.Unwritten
		return r
	}
	// Within one event, an operation returns before the next one is called.
	n := sort.Search(len(overwrites), func(i int) bool { return overwrites[i].ReturnSeq > o.CallSeq })
	if n == 0 {
		return checker.Report{}
	}
	w := overwrites[n-1] // if it wrote the value, it is one of the sources
	core := []*registerOp{w, o}
	if len(sources) > 0 {
		last := sources[len(sources)-1].last
		if last.end() > w.CallSeq {
			return checker.Report{}
		}
		core = []*registerOp{last, w, o}
	}
	restored := "no write of " + o.foundText() + " can have followed that"
	if value == "" {
		restored = "no operation can have removed the value since"
	}
	return invalid(fmt.Sprintf("%#q had returned before it was called, and %s",
		Describe(requestOf(w.Op), replyOf(w.Op)), restored), core...)
}

// foundText returns the value that o has found as the history has it.
func (o *registerOp) foundText() string {
	value := replyOf(o.Op).Value
	if o.Write {
		value = requestOf(o.Op).Old
	}
	if value == "" || requestOf(o.Op).Do == "delete" {
		return "nil"
	}
	return fmt.Sprintf("%.40s", word(value))
}

// invalid returns the report of a violation whose blocked operation is the last of core.
func invalid(cause string, core ...*registerOp) checker.Report {
	r := checker.Report{Verdict: checker.Invalid, Cause: cause, Blocked: len(core) - 1}
	for _, o := range core {
		r.Core = append(r.Core, *o.Op)
	}
	return r
}
