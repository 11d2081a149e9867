package txn

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"schism/sim"
)

// damage changes a read into one that no state of the store need ever have had. Stale reads alone never show appends in
// a wrong order, or values from the future.
func damage(r *rand.Rand, txns []Txn, objects Object) {
	for range 8 {
		ops := txns[r.IntN(len(txns))].Ops
		op := &ops[r.IntN(len(ops))]
		if op.Write {
			continue
		}
		values := append(written(txns, op.Key, func(*Txn) bool { return true }), strconv.Itoa(r.IntN(9)))
		value, n := values[r.IntN(len(values))], len(op.List)
		switch how := r.IntN(4); {
		case objects == Registers:
			op.Value = value
		case how == 0 || n == 0:
			op.List = slices.Insert(op.List, r.IntN(n+1), value)
		case how == 1:
			op.List[r.IntN(n)] = value
		case how == 2:
			at := r.IntN(n)
			op.List = slices.Delete(op.List, at, at+1)
		default:
			i, k := r.IntN(n), r.IntN(n)
			op.List[i], op.List[k] = op.List[k], op.List[i]
		}
		return
	}
}

// written returns the values that the chosen transactions write to a key.
func written(txns []Txn, key string, chosen func(*Txn) bool) (values []string) {
	for i := range txns {
		for _, op := range txns[i].Ops {
			if op.Write && op.Key == key && chosen(&txns[i]) {
				values = append(values, op.Value)
			}
		}
	}
	return values
}

// weak reports whether some order of commits that begins with the given one allows all reads at a level below snapshot
// isolation.
func (j judgement) weak(txns []Txn, order []int) bool {
	done := func(i int) bool { return slices.Contains(order, i) }
	complete := true
	for i := range txns {
		if done(i) || txns[i].Outcome == sim.Failed {
			continue
		}
		complete = complete && txns[i].Outcome != sim.OK
		if !j.waits(txns, i, done) && j.weak(txns, append(order, i)) {
			return true
		}
	}
	if j.level.dirty {
		return complete && j.readsUncommitted(txns, order)
	}
	return complete && j.readsCommitted(txns, order)
}

// readsCommitted reports whether each read shows the state after an earlier commit, or after an own earlier write.
func (j judgement) readsCommitted(txns []Txn, order []int) bool {
	committed := []store{{}}
	for _, i := range order {
		visible := slices.Clone(committed)
		for _, op := range txns[i].Ops {
			single := &Txn{Outcome: txns[i].Outcome, Ops: []Op{op}}
			if op.Write {
				next := maps.Clone(visible[len(visible)-1])
				next.run(single, j.objects)
				visible = append(visible, next)
			} else if !slices.ContainsFunc(visible, func(s store) bool { return s.run(single, j.objects) }) {
				return false
			}
		}
		committed = append(committed, visible[len(visible)-1])
	}
	return true
}

// readsUncommitted reports whether each read shows the state after some write. Lists only grow, and aborted appends may
// stand anywhere in them.
func (j judgement) readsUncommitted(txns []Txn, order []int) bool {
	final, longest := store{}, map[string]string{}
	for _, i := range order {
		final.run(&Txn{Outcome: sim.Unknown, Ops: txns[i].Ops}, Lists)
	}
	text := func(list []string) string { return strings.Join(append(slices.Clip(list), ""), ",") }
	for _, i := range order {
		for _, op := range txns[i].Ops {
			if op.Write || txns[i].Outcome != sim.OK {
				continue
			}
			aborted := written(txns, op.Key, func(t *Txn) bool { return t.Outcome == sim.Failed })
			if op.Value != "" && !slices.Contains(append(aborted, final[op.Key]...), op.Value) {
				return false
			}
			rest := slices.Clone(op.List)
			for _, value := range aborted {
				if at := slices.Index(rest, value); at >= 0 {
					rest = slices.Delete(rest, at, at+1)
				}
			}
			short, long := min(longest[op.Key], text(op.List)), max(longest[op.Key], text(op.List))
			if !strings.HasPrefix(long, short) || !strings.HasPrefix(text(final[op.Key]), text(rest)) {
				return false
			}
			longest[op.Key] = long
		}
	}
	return true
}
