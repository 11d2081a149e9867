package cluster

import (
	"slices"
	"time"

	"schism/nemesis"
	"schism/sim"
)

// nemeses lists the kinds of faults. Maelstrom has only the first. None of them touches a client or a service.
var nemeses = []struct {
	name       string
	leastNodes int
}{
	{"partition", 2},
	{"delay", 2},
	{"reorder", 2},
	{"duplicate", 2},
	{"loss", 2},
	{"pause", 1},
}

// Nemeses returns the names that Test.Nemeses may have.
func Nemeses() (names []string) {
	for _, n := range nemeses {
		names = append(names, n.name)
	}
	return names
}

// DefaultInterval is Maelstrom's mean time between the start and the end of a partition.
const DefaultInterval = 10 * time.Second

// intervals holds the values from which a run draws Test.Interval. Most bugs of elections need several partitions in a
// row, which the default interval seldom gives in a short run.
var intervals = []time.Duration{DefaultInterval, 3 * time.Second, 2 * time.Second, time.Second}

// briefInterval is the mean time for which each of the other faults lasts. A pause is at most twice as long, and so
// ends before the clients of most workloads give up.
const briefInterval = 1500 * time.Millisecond

// lane draws one series of faults that follow each other. The faults of different lanes overlap.
type lane struct {
	chooser sim.Chooser
	key     sim.Key
	servers []sim.NodeID
}

// plan implements Scenario.Plan.
func (t *Test) plan(c sim.Chooser, servers, _ []sim.NodeID) (s nemesis.Schedule) {
	newLane := func(number sim.NodeID) lane {
		return lane{c, sim.Key{Decision: sim.DecidePlan, To: number}, servers}
	}
	if t.has("partition") && len(servers) > 1 {
		l := newLane(1)
		interval := t.Interval
		if interval == 0 {
			interval = intervals[l.index(len(intervals))]
		}
		s = append(s, l.alternate(interval, t.Limit, l.partition, nemesis.Heal{})...)
	}
	// One fault sets all properties of a link, so these kinds share a lane.
	if t.has("delay", "reorder", "duplicate", "loss") && len(servers) > 1 {
		l := newLane(2)
		all := nemesis.Nodes(servers...)
		spoil := func() nemesis.Fault { return nemesis.SetLinks{From: all, To: all, Link: t.badLink(l)} }
		s = append(s, l.alternate(briefInterval, t.Limit, spoil, nemesis.ResetLinks{From: all, To: all})...)
	}
	if t.has("pause") {
		l := newLane(3)
		s = append(s, l.alternate(briefInterval, t.Limit, l.pause, nemesis.Resume{Target: nemesis.All})...)
	}
	if s == nil {
		return nil
	}
	s.Sort()
	return append(s, at(t.Limit, nemesis.Recover{}))
}

// has reports whether t has one of the named kinds of faults.
func (t *Test) has(names ...string) bool {
	return slices.ContainsFunc(names, func(name string) bool { return slices.Contains(t.Nemeses, name) })
}

func at(t time.Duration, f nemesis.Fault) nemesis.Entry {
	return nemesis.Entry{When: sim.Trigger{After: t}, Do: f}
}

func (l lane) index(n int) int { return l.chooser.Index(l.key, n) }

// span draws a time from 1 ms to longest, in whole milliseconds.
func (l lane) span(longest time.Duration) time.Duration {
	return l.chooser.Span(l.key, time.Millisecond, max(time.Millisecond, longest)).Truncate(time.Millisecond)
}

// alternate starts and ends faults in turn, as Jepsen does, with uniform times of the given mean between them. The
// first fault comes in the first half of the limit, and the last one may last until the limit.
func (l lane) alternate(mean, limit time.Duration, draw func() nemesis.Fault, end nemesis.Fault) (s nemesis.Schedule) {
	for t := l.span(min(2*mean, limit/2)); t < limit; t += l.span(2 * mean) {
		if len(s)%2 == 0 {
			s = append(s, at(t, draw()))
		} else {
			s = append(s, at(t, end))
		}
	}
	return s
}

// partition draws one of the shapes that Maelstrom has. It cuts off one node, fewer than a third of the nodes or half
// of them, or it lets each node see a majority of its own.
func (l lane) partition() nemesis.Fault {
	order := slices.Clone(l.servers)
	for i := range order {
		j := i + l.index(len(order)-i)
		order[i], order[j] = order[j], order[i]
	}
	n := len(order)
	sizes := []int{1, max(1, (n-1)/3), n / 2}
	shape := l.index(len(sizes) + 1)
	if shape == len(sizes) && n > 2 {
		return nemesis.Ring{Of: nemesis.Nodes(order...)}
	}
	size := sizes[shape%len(sizes)]
	groups := [][]sim.NodeID{order[:size], order[size:]}
	slices.Sort(groups[0])
	slices.Sort(groups[1])
	slices.SortFunc(groups, slices.Compare)
	return nemesis.Split{Groups: groups}
}

func (l lane) pause() nemesis.Fault {
	return nemesis.Pause{Target: nemesis.Nodes(l.servers[l.index(len(l.servers))])}
}

// badLink draws the properties that one of the requested kinds of faults changes.
func (t *Test) badLink(l lane) (link sim.Link) {
	kinds := slices.DeleteFunc([]string{"delay", "reorder", "duplicate", "loss"}, func(k string) bool {
		return !t.has(k)
	})
	share := sim.Ratio(1+l.index(50)) * sim.Percent
	longest := l.span([]time.Duration{20 * time.Millisecond, 200 * time.Millisecond, time.Second}[l.index(3)])
	switch kinds[l.index(len(kinds))] {
	case "delay":
		link.Min = t.Network.Min + longest
		link.Max = t.Network.Max + longest
		link.Mean = t.Network.Mean
	case "reorder":
		link.Reorder = share
		link.ReorderMax = longest
	case "duplicate":
		link.Duplicate = share
		link.DuplicateMax = longest
	case "loss":
		link.Loss = share
	}
	return link
}
