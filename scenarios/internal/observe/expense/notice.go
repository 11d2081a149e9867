package expense

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"schism/sim"
)

// notice describes the part of a run between two readings, during which its processes have taken samples. Its figures
// are measurements. Its advice names a change that would remove the largest of them.
type notice struct {
	name     string
	from, to reading
	Profile
}

const (
	// maxSpots and maxNodes bound the lines and the nodes that a notice lists.
	maxSpots, maxNodes = 3, 5
	// A process with fewer goroutines than manyGoroutines is not worth a mention.
	manyGoroutines = 1000
	// One with runawayGoroutines has probably run away. Healthy servers have been seen with a quarter as many.
	runawayGoroutines = 5000
	// maxCalls bounds the calls of a stack that a notice lists, apart from the user's innermost one.
	maxCalls = 6
	// If the CPU time for each event exceeds maxEventCost, their number does not explain it, unless they are starts.
	maxEventCost = 2 * time.Millisecond
	// minSamples is the number of samples below which percentages would mislead.
	minSamples = 20
	// Timers are worth a mention if they cause timerShare percent of the events.
	timerShare = 25
	// eventCost and pointCost are about the least CPU time that an event and a scheduling point take. They only serve
	// to choose the advice, and to leave out loops that cost little.
	eventCost, pointCost = 25 * time.Microsecond, 100 * time.Nanosecond
)

func (n *notice) headline() string {
	return fmt.Sprintf("%s has used %s of CPU time for its first %s of virtual time", n.name, round(n.to.total()),
		round(time.Duration(n.to.now)))
}

// details returns the lines with the measurements.
func (n *notice) details() []string {
	lines := []string{fmt.Sprintf("the last %s of CPU time, for %s of virtual time, went to:", round(n.cpu()),
		round(n.to.now.Sub(n.from.now)))}
	add := func(label string, texts ...string) {
		for _, text := range texts {
			lines = append(lines, fmt.Sprintf("  %-11s%s", label, text))
			label = ""
		}
	}
	add("nodes", n.nodes())
	if n.isMostlyReruns() {
		return lines
	}
	add("events", n.events())
	add("lines", n.hotLines()...)
	add("polling", n.loops()...)
	add("timers", n.timers()...)
	add("goroutines", n.goroutines()...)
	return lines
}

// cpu returns the CPU time between the readings.
func (n *notice) cpu() time.Duration { return n.to.total() - n.from.total() }

func (n *notice) nodes() string {
	used := func(id sim.NodeID) time.Duration { return n.to.CPU[id] - n.from.CPU[id] }
	ids := slices.SortedFunc(maps.Keys(n.to.CPU), func(a, b sim.NodeID) int {
		return cmp.Or(cmp.Compare(used(b), used(a)), cmp.Compare(a, b))
	})
	var parts []string
	var rest time.Duration
	for i, id := range ids {
		if i < maxNodes || len(ids) == maxNodes+1 {
			parts = append(parts, fmt.Sprint(id, " ", round(used(id))))
		} else {
			rest += used(id)
		}
	}
	if others := len(ids) - len(parts); others > 0 {
		parts = append(parts, fmt.Sprintf("%d others %s", others, round(rest)))
	}
	if own := n.to.Own - n.from.Own; own > 0 {
		parts = append(parts, "the simulator "+round(own))
	}
	if reruns := n.to.Reruns - n.from.Reruns; reruns > 0 {
		parts = append(parts, "reruns "+round(reruns))
	}
	return strings.Join(parts, ", ")
}

func (n *notice) isMostlyReruns() bool { return 2*(n.to.Reruns-n.from.Reruns) > n.cpu() }

// count returns the number of events of a kind between the readings.
func (n *notice) count(kind EventKind) int64 { return n.to.Events[kind] - n.from.Events[kind] }

// kinds returns the kinds of events, the most frequent first, and the number of all events between the readings.
func (n *notice) kinds() (kinds []EventKind, all int64) {
	for kind := range eventKinds {
		kinds = append(kinds, kind)
		all += n.count(kind)
	}
	slices.SortStableFunc(kinds, func(a, b EventKind) int { return cmp.Compare(n.count(b), n.count(a)) })
	return kinds, all
}

func (n *notice) events() string {
	kinds, all := n.kinds()
	text := fmt.Sprint(all, " at the programs")
	separator := ": "
	for _, kind := range kinds {
		if share := percent(n.count(kind), all); share > 0 {
			text += fmt.Sprintf("%s%d%% %s", separator, share, eventNames[kind])
			separator = ", "
		}
	}
	return text
}

// topSpots returns the first results of spotsOf, or nil if there are too few samples.
func topSpots(samples []Sample) []spot {
	if countOf(samples) < minSamples {
		return nil
	}
	spots := spotsOf(samples)
	return spots[:min(len(spots), maxSpots)]
}

func (n *notice) hotLines() (lines []string) {
	for _, s := range topSpots(n.CPU) {
		lines = append(lines, fmt.Sprintf("%d%% of the programs' samples in %s", share(s, n.CPU), s))
	}
	if lines == nil && countOf(n.CPU) >= minSamples {
		return []string{"no line of the programs stands out"}
	}
	return lines
}

func (n *notice) loops() (lines []string) {
	if percent(countOf(n.Pollers)*int64(pointCost), int64(n.cpu())) < hotShare/2 {
		return nil
	}
	for _, s := range topSpots(n.Pollers) {
		lines = append(lines, fmt.Sprintf("%d locks, selects and other scheduling points without a wait at %s",
			countOf(s.samples), s))
	}
	return lines
}

func (n *notice) timers() (lines []string) {
	if _, all := n.kinds(); percent(n.count(Timer), all) < timerShare {
		return nil
	}
	for _, s := range topSpots(n.Timers) {
		text := fmt.Sprintf("%d%% of the sampled wake-ups at %s", share(s, n.Timers), s)
		if wait := medianWait(s.samples); wait > 0 {
			text += ", after a median of " + round(wait)
		}
		lines = append(lines, text)
	}
	return lines
}

// crowd returns the goroutines of the process that has the most, or nil if they are few.
func (n *notice) crowd() []Sample {
	if groups := byNode(n.Goroutines); len(groups) > 0 && countOf(groups[0]) >= manyGoroutines {
		return groups[0]
	}
	return nil
}

func (n *notice) goroutines() []string {
	crowd := n.crowd()
	if crowd == nil {
		return nil
	}
	text := fmt.Sprintf("%s has %d", crowd[0].Node, countOf(crowd))
	i := slices.IndexFunc(crowd, func(s Sample) bool { return len(s.Stack) > 0 })
	if i < 0 {
		return []string{text}
	}

	lines := []string{fmt.Sprintf("%s, of which %d have this stack:", text, crowd[i].Count)}
	own := slices.IndexFunc(crowd[i].Stack, func(c Call) bool { return !c.isInLibrary() })
	for depth, c := range crowd[i].Stack {
		if depth < maxCalls || depth == own {
			lines = append(lines, "  "+c.String())
		}
	}
	return lines
}

// diagnose returns the advice, and a text that is equal for notices with the same cause.
func (n *notice) diagnose() (cause string, advice []string) {
	kinds, all := n.kinds()
	isLarge := func(cost time.Duration) bool { return 4*cost >= n.cpu() }
	hasManyEvents := isLarge(time.Duration(all) * eventCost)
	lines, loops, timers := topSpots(n.CPU), topSpots(n.Pollers), topSpots(n.Timers)
	switch {
	case n.isMostlyReruns():
		return "reruns", []string{"the run has missed a deadline for progress, so schism repeats it to see whether " +
			"the system is stuck", "if the system is only slow, raise System.Bounds; System.SafetyOnly turns these " +
			"checks off"}
	case len(loops) > 0 && (isLarge(time.Duration(countOf(n.Pollers))*pointCost) || n.isMostlyIn(loops[0].own())):
		advice = []string{fmt.Sprintf("if %s is in a loop that polls or retries, make that loop wait for a channel "+
			"or a timer", loops[0].own())}
		return "polling", advice
	case countOf(n.crowd()) >= runawayGoroutines:
		advice = []string{fmt.Sprintf("%s may have run away: look for a request that is forwarded in a circle, or for "+
			"goroutines that never end", n.crowd()[0].Node)}
		if !n.FromFlags && !n.LimitsGoroutines {
			advice = append(advice, "Program.Limits.Goroutines makes that a violation, which schism can shrink")
		}
		return "runaway", advice
	case hasManyEvents && kinds[0] == Timer && len(timers) > 0:
		advice = []string{fmt.Sprintf("lengthen the interval of the timer at %s, if the program has a setting for it",
			timers[0])}
		return "timers", advice
	case len(lines) > 0 && share(lines[0], n.CPU) >= 50:
		return "computing", []string{fmt.Sprintf("make the work at %s cheaper for this test, or turn it off", lines[0])}
	case n.FromFlags && (kinds[0] != Timer || !hasManyEvents):
		return "size", []string{"lower --rate or --time-limit; if the node logs much, or sends many or large " +
			"messages for one request, reduce those"}
	case 2*(n.to.Own-n.from.Own) > n.cpu() && !hasManyEvents:
		return "simulator", []string{"if the test has observers or patterns for log lines, make them cheaper; " +
			"otherwise log and write less"}
	case kinds[0] != Start && time.Duration(all)*maxEventCost < n.cpu():
		return "unknown", nil
	case n.HasOneServer && (kinds[0] == Message || kinds[0] == Other):
		return eventNames[kinds[0]], []string{"use fewer requests, and pause before a retry"}
	}
	return eventNames[kinds[0]], []string{adviceOn[kinds[0]]}
}

// isMostlyIn reports whether at least half of the samples of CPU time are in the function of a line.
func (n *notice) isMostlyIn(line Call) bool {
	var count int64
	for _, s := range n.CPU {
		if slices.ContainsFunc(s.Stack, func(c Call) bool { return c.Function == line.Function }) {
			count += s.Count
		}
	}
	return percent(count, countOf(n.CPU)) >= 50
}

// adviceOn holds the advice for a run that mostly has events of one kind.
var adviceOn = [eventKinds]string{
	Timer: "lengthen the program's shortest intervals, such as those of ticks and heartbeats",
	Message: "send fewer messages: lengthen the intervals of heartbeats and gossip, pause before a retry, or use " +
		"fewer servers and requests",
	Connection: "keep connections open, and pause before dialling again",
	Sync:       "sync less often, for example with longer intervals between flushes",
	Start:      "make the program's start cheaper, or find out in its log why it starts so often",
	Other:      "use fewer servers and requests",
}

func share(s spot, all []Sample) int64 { return percent(countOf(s.samples), countOf(all)) }

func percent(part, all int64) int64 { return (200*part + all) / max(2*all, 1) }

// round returns a duration with three significant digits.
func round(d time.Duration) string {
	unit := time.Duration(1)
	for d/unit >= 1000 {
		unit *= 10
	}
	return d.Round(unit).String()
}
