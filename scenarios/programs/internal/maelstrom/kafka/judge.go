package kafka

import (
	"fmt"
	"slices"
	"sort"

	"schism/checker"
	"schism/sim"
	"schism/sim/printable"
)

// anomaly is a violation of a rule in one log. ops holds the indexes of the operations that show it, and ends with the
// one whose reply is wrong.
type anomaly struct {
	subkind, reason string
	ops             []int
}

func found(ops []int, format string, args ...any) *anomaly {
	return &anomaly{reason: fmt.Sprintf(format, args...), ops: ops}
}

// rules lists the checks. Each may assume that the earlier ones hold: if two messages share an offset, then one of them
// also looks lost, but that would be the worse explanation.
var rules = []struct {
	check string
	find  func(logJudge) *anomaly
}{
	{"maelstrom-kafka-offset", logJudge.sharedOffset},
	{"maelstrom-kafka-duplicate", logJudge.duplicate},
	{"maelstrom-kafka-unsent", logJudge.unsent},
	{"maelstrom-kafka-send-order", logJudge.fallingSend},
	{"maelstrom-kafka-poll-order", logJudge.backwardPoll},
	{"maelstrom-kafka-skip", logJudge.skip},
	{"maelstrom-kafka-lost", logJudge.lost},
}

// Judge returns a report for each rule, up to the first one that is violated. Of several keys, it reports the one whose
// violation is complete first, since that leaves the least to shrink.
func (s *Logs) Judge(history []sim.Op) (reports []checker.Report) {
	replies := 0
	for i := range history {
		replies += int(sim.Bit(history[i].Outcome == sim.OK))
	}

	for _, rule := range rules {
		var first *anomaly
		var key string
		for _, l := range s.all {
			a := rule.find(logJudge{l, history})
			if a != nil && (first == nil || slices.Max(a.ops) < slices.Max(first.ops)) {
				first = a
				key = l.key
			}
		}
		if first != nil {
			return append(reports, first.report(rule.check, key, history))
		}
		reports = append(reports, checker.Passed(rule.check, replies))
	}
	return reports
}

func (a *anomaly) report(check, key string, history []sim.Op) checker.Report {
	ops := slices.Compact(slices.Sorted(slices.Values(a.ops)))
	r := checker.Report{Check: check, Subkind: a.subkind, Verdict: checker.Invalid, Key: key,
		Reason: "key " + printable.Excerpt(key) + ": " + a.reason, Blocked: slices.Index(ops, a.ops[len(a.ops)-1])}
	for _, i := range ops {
		r.Core = append(r.Core, history[i])
	}
	return r
}

// logJudge has a method for each rule, which returns the first anomaly in a log, or nil.
type logJudge struct {
	*log
	history []sim.Op
}

func (j logJudge) sharedOffset() *anomaly {
	at := map[int64]fact{}
	for _, f := range j.facts {
		switch other, isTaken := at[f.Offset]; {
		case !isTaken:
			at[f.Offset] = f
		case other.Message != f.Message:
			return found([]int{other.op, f.op}, "the messages %.60s and %.60s both have the offset %d", other.Message,
				f.Message, f.Offset)
		}
	}
	return nil
}

func (j logJudge) duplicate() *anomaly {
	first := map[string]fact{}
	for _, f := range j.facts {
		switch other, isKnown := first[f.Message]; {
		case !isKnown:
			first[f.Message] = f
		case other.Offset != f.Offset:
			return found([]int{other.op, f.op}, "the message %.60s has the offsets %d and %d", f.Message, other.Offset,
				f.Offset)
		}
	}
	return nil
}

func (j logJudge) unsent() *anomaly {
	sends := map[string]Send{}
	for _, send := range j.sends {
		sends[send.Message] = send
	}

	for _, f := range j.facts {
		switch send, isSent := sends[f.Message]; {
		case !isSent:
			return found([]int{f.op}, "a poll returns the message %.60s, which no client has sent to this key",
				f.Message)
		case send.Outcome == sim.Failed:
			a := found([]int{send.Op, f.op}, "a poll returns the message %s, whose send has definitely failed",
				f.Message)
			a.subkind = "failed"
			return a
		}
	}
	return nil
}

// fallingSend compares only sends to the same node, since Maelstrom's clients never move to another one.
func (j logJudge) fallingSend() *anomaly {
	type sender struct {
		process int
		node    sim.NodeID
	}
	last := map[sender]Send{}

	for _, send := range j.sends {
		if send.Outcome != sim.OK {
			continue
		}
		op := &j.history[send.Op]
		by := sender{op.Process, send.Node}
		if before, exists := last[by]; exists && send.Offset < before.Offset {
			return found([]int{before.Op, send.Op}, "%s sends %s and then %s, but they get the offsets %d and %d",
				op.Client, before.Message, send.Message, before.Offset, send.Offset)
		}
		last[by] = send
	}
	return nil
}

// steps yields each pair of entries that a consumer has got one after the other, in one poll or in two.
func (l *log) steps(yield func(before, after fact) bool) {
	for _, p := range l.polls {
		before := p.previous
		for _, e := range p.Entries {
			after := fact{e, p.op}
			if before != nil && !yield(*before, after) {
				return
			}
			before = &after
		}
	}
}

func (j logJudge) backwardPoll() *anomaly {
	for before, after := range j.steps {
		if after.Offset <= before.Offset {
			return found([]int{before.op, after.op}, "%s", j.describe(before, after))
		}
	}
	return nil
}

func (j logJudge) skip() *anomaly {
	known := slices.Clone(j.facts)
	slices.SortStableFunc(known, func(a, b fact) int { return compareOffsets(a.Entry, b.Entry) })

	for before, after := range j.steps {
		// There is such a fact, since after is one.
		next := known[sort.Search(len(known), func(i int) bool { return known[i].Offset > before.Offset })]
		if next.Offset < after.Offset {
			return found([]int{next.op, before.op, after.op}, "%s, and so skips the message %s at the offset %d",
				j.describe(before, after), next.Message, next.Offset)
		}
	}
	return nil
}

// describe returns a clause about one of the steps.
func (j logJudge) describe(before, after fact) string {
	where := "its next poll with messages"
	if before.op == after.op {
		where = "the same poll"
	}
	return fmt.Sprintf("%s gets the offset %d, and then %d in %s", j.history[after.op].Client, before.Offset,
		after.Offset, where)
}

func (j logJudge) lost() *anomaly {
	send := j.firstUnseen()
	if send == nil || !j.isExhausted {
		return nil
	}

	const missing = "the message %s was acknowledged with the offset %d, but no poll returns it"
	for _, p := range slices.Backward(j.polls) {
		if last := p.Entries[len(p.Entries)-1]; last.Offset > send.Offset {
			return found([]int{send.Op, p.op}, missing+", although one returns the offset %d", send.Message,
				send.Offset, last.Offset)
		}
	}

	a := found([]int{send.Op, j.lastFinal}, missing+", even after %v of final polls", send.Message, send.Offset,
		patience)
	a.subkind = "unseen"
	return a
}
