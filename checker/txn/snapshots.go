package txn

// Snapshot isolation reduces to serializability (Biswas and Enea, 2019). Each transaction is split into its start,
// which reads, and its commit, which writes. The start takes a lock on each written key and the commit releases it, so
// that two writers of a key never overlap.

// startOf and commitOf return the two halves of a node. Those of a hub lead to starts and to commits.
func startOf(node int32) int32  { return 2 * node }
func commitOf(node int32) int32 { return 2*node + 1 }

// split returns an analysis that has a serial order exactly if a has snapshot isolation. Each element of rivals lists
// transactions that must not overlap.
func (a *analysis) split(rivals [][]int32) *analysis {
	b := &analysis{stop: a.stop, graph: graph{txns: 2 * a.graph.txns, size: 2 * a.graph.size}}
	for i := range a.graph.txns {
		b.txns = append(b.txns, a.txns[i], a.txns[i])
		b.happened = append(b.happened, a.happened[i], a.happened[i])
		b.graph.add(startOf(i), commitOf(i), sameProcess, none)
	}
	for _, e := range a.graph.edges {
		switch {
		case e.kind == link:
			b.graph.add(startOf(e.from), startOf(e.to), link, none)
			b.graph.add(commitOf(e.from), commitOf(e.to), link, none)
		case e.kind&antidependencies != 0 && e.kind != updateWrite:
			b.graph.add(startOf(e.from), commitOf(e.to), e.kind, none)
		default:
			b.graph.add(commitOf(e.from), startOf(e.to), e.kind, none)
		}
	}
	b.graph.sort()
	for i := range a.registers {
		b.registers = append(b.registers, a.registers[i].split())
	}
	for _, txns := range rivals {
		b.registers = append(b.registers, lock(txns))
	}
	return b
}

// split returns r as it is read by starts and written by commits.
func (r *register) split() register {
	s := register{places: r.places, versions: make([]version, len(r.versions))}
	for i := range r.versions {
		for _, reader := range r.versions[i].readers {
			s.versions[i].readers = append(s.versions[i].readers, startOf(reader))
		}
	}
	for _, w := range r.writes {
		s.writes = append(s.writes, target{commitOf(w.txn), w.write})
	}
	return s
}

// lock returns a register that each transaction writes at its start and reads back at its commit.
func lock(txns []int32) register {
	r := register{versions: []version{{write: none}}, places: make(map[int32]int32)}
	for _, t := range txns {
		r.places[t] = int32(len(r.versions))
		r.versions = append(r.versions, version{readers: []int32{commitOf(t)}})
		r.writes = append(r.writes, target{startOf(t), t})
	}
	return r
}

// registerRivals returns the writers of each register.
func (a *analysis) registerRivals() [][]int32 {
	rivals := make([][]int32, len(a.registers))
	for i := range a.registers {
		for _, w := range a.registers[i].writes {
			rivals[i] = append(rivals[i], w.txn)
		}
	}
	return rivals
}

// listRivals returns the writers of each list whose order no read shows. Only transactions on a common cycle count:
// all others can run one after the other.
func (a *analysis) listRivals() (rivals [][]int32) {
	anyCycle := pattern(len(shapes)-1, a.level.orders-1)
	for _, group := range a.graph.groups(&anyCycle, nil) {
		writers := make(map[int32][]int32)
		var contested []int32
		for _, t := range group {
			if t >= a.graph.txns {
				continue
			}
			for _, op := range a.txns[t].Ops {
				if !op.Write {
					continue
				}
				o, at := a.objectOf(op.Key)
				if w := &a.writes[o.writes[op.Value]]; w.final && !w.read {
					if writers[at] = append(writers[at], t); len(writers[at]) == 2 {
						contested = append(contested, at)
					}
				}
			}
		}
		for _, at := range contested {
			rivals = append(rivals, writers[at])
		}
	}
	return rivals
}
