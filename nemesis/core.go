package nemesis

import (
	"slices"
	"time"

	"schism/sim"
)

// outsideAfter is how long after the recovery of a core the others fail, so that what recovers does so first.
const outsideAfter = time.Millisecond

// EndInCore is the plan in which, when another one ends with [Recover], only a core of the servers stays whole: at
// least a quorum, all if the answers are dull. Every other server fails for good right after: it is down, paused, cut
// off from everybody, or only one way, so that it sends what nobody can answer, or hears what it cannot answer. What
// waits for marks and states does nothing any more by then, so that it brings nobody back. A plan that does not end
// with Recover stays as it is.
func EndInCore(plan Plan) Plan {
	return func(c sim.Chooser, servers, clients []sim.NodeID) Schedule {
		s := plan(c, servers, clients)
		last := len(s) - 1
		if last < 0 || s[last].Do != Fault(Recover{}) || s[last].When.Waits() {
			return s
		}
		d := aspectOf(c, aspectCore, 0)
		size := len(servers) - d.index(len(servers)-len(servers)/2)
		core := d.shuffled(servers)[:size]
		if size == len(servers) {
			return s
		}
		slices.Sort(core)
		s[last].Do = Core{Nodes(core...)}
		end := s[last].When.After
		for i, e := range s[:last] {
			if _, bounded := e.Do.(Before); e.When.Waits() && !bounded {
				s[i].Do = Before{end, e.Do}
			}
		}
		at := end + outsideAfter
		for _, n := range without(servers, core) {
			for _, f := range fateOf(d, Nodes(n)) {
				s = append(s, upon(at, f))
			}
		}
		return s
	}
}

// fateOf draws how a server fails for good.
func fateOf(d draw, n Target) []Fault {
	from, to := Cut{n, Everyone}, Cut{Everyone, n}
	switch d.index(6) {
	case 0:
		return []Fault{Crash{Target: n}}
	case 1:
		return []Fault{Crash{n, d.powerLoss()}}
	case 2:
		return []Fault{Pause{n}}
	case 3:
		return []Fault{from, to}
	case 4:
		return []Fault{from}
	}
	return []Fault{to}
}

// Sparing returns a drawn schedule in which at least the needed number of servers recover. Plans spare a majority,
// which is too few for a larger quorum. So servers join the core, and the last crashes that are for ever are left out.
// Sparing is exported for schism's own packages only.
func Sparing(s Schedule, servers []sim.NodeID, needed int) (spared Schedule) {
	mayFail := len(servers) - needed
	var joined []sim.NodeID
	for _, e := range s {
		fault := e.Do
		if bounded, ok := fault.(Before); ok {
			fault = bounded.Do
		}

		switch f := fault.(type) {
		case CrashForever:
			if mayFail--; mayFail < 0 {
				continue
			}
		case Core:
			outside := without(servers, f.Target.Nodes)
			joined = outside[:max(0, len(outside)-max(0, mayFail))]
			e.Do = Core{Nodes(slices.Sorted(slices.Values(slices.Concat(f.Target.Nodes, joined)))...)}
			if len(joined) == len(outside) {
				e.Do = Recover{}
			}
		default:
			if slices.ContainsFunc(outsidersIn(f), func(n sim.NodeID) bool { return slices.Contains(joined, n) }) {
				continue
			}
		}
		spared = append(spared, e)
	}
	return spared
}

// outsidersIn returns the servers that a result of fateOf names.
func outsidersIn(fate Fault) []sim.NodeID {
	switch f := fate.(type) {
	case Crash:
		return f.Target.Nodes
	case Pause:
		return f.Target.Nodes
	case Cut:
		return slices.Concat(f.From.Nodes, f.To.Nodes)
	}
	return nil
}
