package txn

import (
	"cmp"
	"slices"

	"schism/sim"
)

// edge says that one transaction must come before another one.
type edge struct {
	from, to int32
	// write is the index of the write that is the reason: the later one, or the one that was read or missed. It is none
	// if there is no write, or if a link that follows has it.
	write int32
	kind  kinds
}

// none is the index of nothing.
const none int32 = -1

// graph has an edge from each transaction to those that must come after it. A node is a transaction, or a hub that
// stands for many edges: if n transactions must come before each of m others, n+m edges are enough.
type graph struct {
	// txns is the number of transactions, which are the first nodes, and size the number of all nodes.
	txns, size int32
	edges      []edge
	// starts has the index of the first edge of each node in edges, once they are sorted.
	starts []int32
}

// add adds an edge, unless it would go from a node to itself.
func (g *graph) add(from, to int32, kind kinds, write int32) {
	if from != to {
		if len(g.edges) == cap(g.edges) {
			g.edges = slices.Grow(g.edges, max(1024, len(g.edges))) // append alone grows long slices by a quarter
		}
		g.edges = append(g.edges, edge{from, to, write, kind})
	}
}

// hub adds a hub.
func (g *graph) hub() int32 {
	g.size++
	return g.size - 1
}

// sort sorts the edges by the nodes from which they come.
func (g *graph) sort() {
	g.starts = make([]int32, g.size+1)
	for i := range g.edges {
		g.starts[g.edges[i].from+1]++
	}
	for i := range g.size {
		g.starts[i+1] += g.starts[i]
	}
	free := slices.Clone(g.starts)
	sorted := make([]edge, len(g.edges))
	for _, e := range g.edges {
		sorted[free[e.from]] = e
		free[e.from]++
	}
	g.edges = sorted
}

// target is a transaction at the end of an edge, with the write that is the reason.
type target struct{ txn, write int32 }

// fan leads from a transaction to all targets but itself.
type fan struct {
	graph   *graph
	targets []target
	// up has a hub for each target, which leads to it and to those after it; down leads to it and to those before it.
	up, down []int32
}

// newFan returns a fan to the given transactions.
func (g *graph) newFan(targets []target) *fan {
	f := &fan{g, targets, make([]int32, len(targets)), make([]int32, len(targets))}
	for i, t := range targets {
		f.up[i], f.down[i] = g.hub(), g.hub()
		g.add(f.up[i], t.txn, link, t.write)
		g.add(f.down[i], t.txn, link, t.write)
		if i > 0 {
			g.add(f.up[i-1], f.up[i], link, none)
			g.add(f.down[i], f.down[i-1], link, none)
		}
	}
	return f
}

// connect adds edges from a transaction to all targets but those from the index first up to the index last, without
// last.
func (f *fan) connect(txn int32, kind kinds, first, last int) {
	if first > 0 {
		f.graph.add(txn, f.down[first-1], kind, none)
	}
	if last < len(f.up) {
		f.graph.add(txn, f.up[last], kind, none)
	}
}

// connectOthers adds edges from a transaction to all targets but itself. The targets are in the order of the history.
func (f *fan) connectOthers(txn int32, kind kinds) {
	first, own := slices.BinarySearchFunc(f.targets, txn, func(t target, txn int32) int { return int(t.txn - txn) })
	if !own {
		f.connect(txn, kind, 0, 0)
		return
	}
	last := first
	for last < len(f.targets) && f.targets[last].txn == txn {
		last++
	}
	if kind == readWrite {
		kind = updateWrite
	}
	f.connect(txn, kind, first, last)
}

// orderProcesses adds an edge from each transaction to the next one of its process.
func (a *analysis) orderProcesses() {
	if a.level.orders < 2 {
		return
	}
	last := make(map[int]int32)
	for i := range a.txns {
		if !a.happened[i] {
			continue
		}
		process := a.txns[i].Process
		if before, ok := last[process]; ok {
			a.graph.add(before, int32(i), sameProcess, none)
		}
		if a.txns[i].Outcome != sim.Unknown {
			last[process] = int32(i)
		}
	}
}

// orderTimes adds edges from each transaction to those that were called after its return. A hub stands for a time at
// which calls follow returns.
func (a *analysis) orderTimes() {
	if a.level.orders < 3 {
		return
	}
	returned := make([]int32, 0, len(a.txns))
	for i := range a.txns {
		if a.happened[i] && a.txns[i].ReturnSeq != sim.StillOpen {
			returned = append(returned, int32(i))
		}
	}
	slices.SortFunc(returned, func(i, j int32) int {
		return cmp.Compare(a.txns[i].ReturnSeq, a.txns[j].ReturnSeq)
	})
	past := none
	for i := range a.txns {
		if !a.happened[i] {
			continue
		}
		if len(returned) > 0 && a.txns[returned[0]].ReturnSeq < a.txns[i].CallSeq {
			now := a.graph.hub()
			if past != none {
				a.graph.add(past, now, link, none)
			}
			past = now
			for len(returned) > 0 && a.txns[returned[0]].ReturnSeq < a.txns[i].CallSeq {
				a.graph.add(returned[0], now, realTime, none)
				returned = returned[1:]
			}
		}
		if past != none {
			a.graph.add(past, int32(i), link, none)
		}
	}
}
