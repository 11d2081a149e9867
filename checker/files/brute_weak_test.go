package files

import (
	"slices"
	"strconv"

	"schism/checker"
	"schism/sim"
)

// verdict returns the verdict at a level by its definition.
func (t *trial) verdict(level string) checker.Verdict {
	reads := t.those("read", sim.OK)
	switch level {
	case "set-full", "final-read":
		return t.setVerdict(level, reads)
	case "total-queue":
		return t.queueVerdict()
	case "eventual":
		reads = slices.DeleteFunc(reads, t.isEarly)
		return verdictOf(slices.ContainsFunc(reads, func(c call) bool {
			return !slices.Contains(t.sums(c), integer(c.out.Value))
		}), len(reads) > 0)
	case "bounds":
		return verdictOf(slices.ContainsFunc(append(t.those("add", sim.OK), reads...), func(c call) bool {
			n := integer(c.out.Value)
			return c.out.Value != "" && (n < slices.Min(t.sums(c)) || n > slices.Max(t.sums(c)))
		}), len(reads) > 0)
	case "total", "total-overdraft":
		return verdictOf(slices.ContainsFunc(reads, func(c call) bool {
			a, b := integer(c.out.Values[1]), integer(c.out.Values[3])
			return a+b != 4 || level == "total" && min(a, b) < 0
		}), len(reads) > 0)
	}
	return verdictOf(!t.ordered(level, t.first, t.calls), true)
}

func verdictOf(wrong, proved bool) checker.Verdict {
	switch {
	case wrong:
		return checker.Invalid
	case proved:
		return checker.Valid
	}
	return checker.Unknown
}

func integer(text string) int {
	n, _ := strconv.Atoi(text)
	return n
}

// those returns the calls of an operation with one of the outcomes.
func (t *trial) those(do string, outcomes ...sim.Outcome) []call {
	return slices.DeleteFunc(slices.Clone(t.calls), func(c call) bool {
		return c.in.Do != do || !slices.Contains(outcomes, c.outcome)
	})
}

// invents reports whether one of the values is the argument of no call of an operation that may have taken effect.
func (t *trial) invents(do string, values []string) bool {
	return slices.ContainsFunc(values, func(v string) bool {
		return !slices.ContainsFunc(t.those(do, sim.OK, sim.Unknown), func(c call) bool { return c.in.Value == v })
	})
}

// isEarly reports whether a read of a counter is not final.
func (t *trial) isEarly(read call) bool {
	return slices.ContainsFunc(t.calls, func(c call) bool {
		adds := c.in.Do == "add" && c.outcome != sim.Failed
		return c.start > read.start && (adds || c.process == read.process) || adds && c.outcome == sim.OK &&
			c.end > read.start
	})
}

// sums returns the values of a counter with all adds before a read, and each subset of the concurrent ones.
func (t *trial) sums(read call) []int {
	sums := []int{t.first.numbers[0]}
	for _, add := range t.those("add", sim.OK, sim.Unknown) {
		for i, sum := range sums {
			if add.end < read.start {
				sums[i] += integer(add.in.Value)
			} else if add.start < read.end {
				sums = append(sums, sum+integer(add.in.Value))
			}
		}
	}
	return sums
}

func (t *trial) setVerdict(level string, reads []call) checker.Verdict {
	hasCopy := func(c call) bool {
		return len(slices.Compact(slices.Sorted(slices.Values(c.out.Values)))) < len(c.out.Values)
	}
	if level == "set-full" && slices.ContainsFunc(reads, hasCopy) {
		return checker.Invalid
	}
	if len(reads) == 0 || len(t.those("remove", sim.OK, sim.Unknown)) > 0 {
		return checker.Unknown
	}
	if level == "final-read" {
		reads = []call{slices.MaxFunc(reads, func(a, b call) int { return int(a.end) - int(b.end) })}
	}
	wrong := false
	for _, c := range append(t.those("add", sim.OK), reads...) {
		known := c.out.Values
		if c.in.Do == "add" {
			known = []string{c.in.Value}
		}
		for _, v := range known {
			var present, absent uint64 // the last calls of reads with and without it
			for _, read := range reads {
				if slices.Contains(read.out.Values, v) {
					present = read.start
				} else {
					absent = read.start
				}
			}
			wrong = wrong || absent > max(present, c.end) || t.invents("add", known)
		}
	}
	return verdictOf(wrong, len(reads[len(reads)-1].out.Values) > 0)
}

func (t *trial) queueVerdict() checker.Verdict {
	var taken []string
	for _, c := range append(t.those("dequeue", sim.OK), t.those("drain", sim.OK)...) {
		if taken = append(taken, c.out.Values...); c.out.Value != "" {
			taken = append(taken, c.out.Value)
		}
	}
	wrong, missing := t.invents("enqueue", taken), 0
	for _, c := range t.those("enqueue", sim.OK) {
		if at := slices.Index(taken, c.in.Value); at >= 0 {
			taken[at] = ""
		} else {
			missing++
		}
	}
	lost := missing > len(t.those("dequeue", sim.Unknown)) && len(t.those("drain", sim.Unknown)) == 0
	return verdictOf(wrong || lost, missing == 0)
}
