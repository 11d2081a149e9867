package direct

import (
	"cmp"
	"math/big"
	"slices"

	"schism/checker/internal/subkind"
	"schism/sim/printable"
)

// The checks in this file are weaker than linearizability. Unlike Jepsen's, they do not excuse the effect of an
// operation that failed, nor an element that is read without ever being added.

// SetFinalRead is jepsen.checker/set: the read that returns last shows all elements that were acknowledged before its
// call, and only elements that were added.
func SetFinalRead(p *part) finding {
	reads := byReturn(filter(p.ops, (*op).isRead))
	return retains(p, reads[max(0, len(reads)-1):])
}

// SetFull is jepsen.checker/set-full: reads may be stale, but the read that is called last shows all elements that were
// acknowledged or read before its call. No read shows an element twice.
func SetFull(p *part) finding {
	reads := filter(p.ops, (*op).isRead)
	lastReader := make(map[string]*op)
	for _, o := range reads {
		for _, value := range o.out.Values {
			if lastReader[value] == o {
				return shownTwice(o, value)
			}
			lastReader[value] = o
		}
	}
	return retains(p, reads)
}

// retains checks that reads show only added elements, and that the last of them has lost none.
func retains(p *part, reads []*op) finding {
	if len(reads) == 0 {
		return finding{reason: "a set was never read"}
	}
	final := reads[len(reads)-1]
	added, accounted := make(map[string]bool), make(map[string]bool)
	for _, value := range final.out.Values {
		accounted[value] = true
	}
	var lost []string
	var evidence []*op
	observe := func(o *op, value string) {
		if o.ret < final.call && !accounted[value] {
			accounted[value], lost, evidence = true, append(lost, value), append(evidence, o)
		}
	}
	for _, o := range p.ops {
		switch o.in.Do {
		case "remove":
			return finding{reason: "this level is for sets without removals"}
		case "add":
			added[o.in.Value] = true
			observe(o, o.in.Value)
		}
	}
	for _, o := range reads {
		for _, value := range o.out.Values {
			if !added[value] {
				return violation([]*op{o}, "it shows %.40s, which no operation added", value).of(subkind.Unwritten)
			}
			observe(o, value)
		}
	}
	switch {
	case len(lost) > 0:
		return violation([]*op{final, evidence[0]}, "it is the final read and lacks %.40s; %s lost in all", lost[0],
			printable.Count(len(lost), "element")).of(subkind.Lost)
	case len(final.out.Values) == 0:
		return finding{reason: "no add was acknowledged before the final read of a set"}
	}
	return valid
}

// TotalQueue is jepsen.checker/total-queue: each acknowledged element is delivered at least once, in any order, and
// only enqueued elements are.
func TotalQueue(p *part) finding {
	surplus := make(map[string]int) // deliveries minus acknowledged enqueues
	enqueues := filter(p.ops, func(o *op) bool { return o.in.Do == "enqueue" })
	for _, o := range enqueues {
		surplus[o.in.Value] = 0
	}
	unseen := 0 // the number of elements that operations with unknown outcomes may have taken
	for _, o := range p.ops {
		if o.out == nil && o.in.Do == "dequeue" {
			unseen++
		} else if o.out == nil && o.in.Do == "drain" {
			unseen = len(p.ops)
		}
		for _, value := range delivered(o) {
			if _, enqueued := surplus[value]; !enqueued {
				return violation([]*op{o}, "no operation enqueued %.40s", value).of(subkind.Unwritten)
			}
			surplus[value]++
		}
	}
	var lost []*op
	for _, o := range filter(enqueues, func(o *op) bool { return o.out != nil }) {
		if surplus[o.in.Value]--; surplus[o.in.Value] < 0 {
			lost = append(lost, o)
		}
	}
	switch count := printable.Count(len(lost), "element"); {
	case len(lost) == 0:
		return valid
	case len(lost) <= unseen:
		return finding{reason: count + " missing, which dequeues with unknown outcomes may have taken"}
	case isPartlyDrained(p):
		return finding{reason: count + " missing, but the final dequeues ended before the queue was empty"}
	default:
		return violation(lost[:1], "its element is never delivered; %s missing in all", count).of(subkind.Lost)
	}
}

// isPartlyDrained reports whether final dequeues have been answered, and the last one has still delivered an
// element. An earlier one that found nothing does not count, since the later elements show that it was wrong.
func isPartlyDrained(p *part) bool {
	final := filter(p.ops, func(o *op) bool { return o.in.Server != "" && o.out != nil })
	return len(final) > 0 && len(delivered(final[len(final)-1])) > 0
}

// ifRead is the check that ends the rules of a level about reads: without a read, they prove nothing.
func ifRead(p *part) finding {
	if !slices.ContainsFunc(p.ops, (*op).isRead) {
		return finding{reason: "an object was never read"}
	}
	return valid
}

// BankTotal returns the check of jepsen.tests.bank: all reads have the same total, and no negative balance unless
// overdraft is set. If total is nil, the first read gives it.
func BankTotal(total *big.Int, overdraft bool) Check {
	return func(p *part) finding { return p.firstOf(accountLists, totals(total, overdraft), ifRead) }
}

// CounterBounds returns jepsen.checker/counter: each read lies between the sum of the acknowledged adds and that of the
// attempted ones.
func CounterBounds(initial int64) Check {
	return func(p *part) finding {
		l := counterLedger(p, initial)
		return p.firstOf(l.integers, l.bounds, ifRead)
	}
}

// CounterEventual returns the check of Maelstrom's counters in a history: each final read is the sum of the
// acknowledged adds and some of those with unknown outcomes. A read is final if it follows all adds, and is the last
// operation of its process on the key.
func CounterEventual(initial int64, history []Op) Check {
	last := lastOfProcess(history)
	return func(p *part) finding {
		return finalSums(p, initial, func(o *op, quiet uint64) bool { return o.call > quiet && last[o.index] })
	}
}

// finalSums checks that each final read of a counter is a possible sum. isFinal gets the time of the last add.
func finalSums(p *part, initial int64, isFinal func(o *op, quiet uint64) bool) finding {
	l, sum, quiet := counterLedger(p, initial), initial, uint64(0)
	var optional []int64
	for _, o := range filter(p.ops, func(o *op) bool { return !o.isRead() }) {
		if amount := l.postings[o.id].amount; o.out == nil {
			optional, quiet = append(optional, amount), max(quiet, o.call)
		} else {
			sum, quiet = sum+amount, max(quiet, o.ret)
		}
	}
	finals, sums := filter(p.ops, func(o *op) bool { return isFinal(o, quiet) }), subsetSums(sum, optional)
	switch {
	case l.malformed.core != nil:
		return l.malformed
	case len(finals) == 0:
		return finding{reason: "no process ends with a read after the last add"}
	case sums == nil:
		return finding{reason: "the adds with unknown outcomes have too many different sums"}
	}
	for _, o := range finals {
		seen := l.postings[o.id].seen[0]
		if !slices.ContainsFunc(sums, func(r span) bool { return r.low <= seen && seen <= r.high }) {
			kind := subkind.Lost
			if seen > sums[len(sums)-1].high {
				kind = subkind.Duplicate
			}
			return violation([]*op{o}, "it is a final read; the acknowledged adds give %d, and %s with an unknown "+
				"outcome cannot make up the difference", sum, printable.Count(len(optional), "add")).of(kind)
		}
	}
	return valid
}

// lastOfProcess reports for each operation whether it is the last one of its process on its key.
func lastOfProcess(history []Op) []bool {
	type use struct {
		process int
		key     string
	}
	last, later := make([]bool, len(history)), make(map[use]bool)
	for i, o := range slices.Backward(history) {
		u := use{o.Process, o.In.Key}
		last[i], later[u] = !later[u], true
	}
	return last
}

// span is a closed range of integers.
type span struct{ low, high int64 }

// maxSpans bounds the result of subsetSums.
const maxSpans = 1 << 18

// subsetSums returns base plus the sum of each subset of amounts, or nil if these are too many.
func subsetSums(base int64, amounts []int64) []span {
	sums := []span{{base, base}}
	for _, amount := range amounts {
		all := slices.Clone(sums)
		for _, s := range sums {
			all = append(all, span{s.low + amount, s.high + amount})
		}
		slices.SortFunc(all, func(a, b span) int { return cmp.Compare(a.low, b.low) })
		sums = all[:1]
		for _, s := range all[1:] {
			if last := &sums[len(sums)-1]; s.low-1 <= last.high {
				last.high = max(last.high, s.high)
			} else {
				sums = append(sums, s)
			}
		}
		if len(sums) > maxSpans {
			return nil
		}
	}
	return sums
}
