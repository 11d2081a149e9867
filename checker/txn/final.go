package txn

import (
	"slices"

	"schism/sim"
)

// checkFinalReads compares the last final read of each list from each server: they must be equal, and hold every append
// that was acknowledged before them. A server whose last final read has no answer does not count. Without this check,
// levels that ignore time would place a final read before the append that it misses.
func (a *analysis) checkFinalReads() {
	type read struct {
		txn  int32
		list []string
	}
	finals := map[string]read{}
	answers := map[string]bool{}
	seen := map[[2]string]bool{}
	for i, t := range slices.Backward(a.txns) {
		if _, known := answers[t.Server]; !known {
			answers[t.Server] = t.Outcome == sim.OK
		}
		if a.kind != Lists || t.Server == "" || !answers[t.Server] {
			continue
		}
		for _, op := range t.Ops {
			if op.Write || seen[[2]string{t.Server, op.Key}] {
				continue
			}
			seen[[2]string{t.Server, op.Key}] = true
			if t.Outcome != sim.OK {
				continue // the key may have moved to another shard
			}
			if other, ok := finals[op.Key]; !ok {
				finals[op.Key] = read{int32(i), op.List}
			} else if !slices.Equal(other.list, op.List) {
				a.report("divergence", []int32{int32(i), other.txn}, "the final reads of %s differ between %s and %s",
					name(op.Key), name(t.Server), name(a.txns[other.txn].Server))
				return
			}
		}
	}
	for i, t := range a.txns {
		for _, op := range t.Ops {
			final, ok := finals[op.Key]
			if !ok || !op.Write || t.Outcome != sim.OK {
				continue
			}
			reader := &a.txns[final.txn]
			precedes := t.ReturnSeq <= reader.CallSeq || t.Process == reader.Process && i < int(final.txn)
			if precedes && !slices.Contains(final.list, op.Value) {
				a.report("lost-append", []int32{int32(i), final.txn},
					"T1 appended %s to %s, and the final read T2 lacks it", name(op.Value), name(op.Key))
				return
			}
		}
	}
}
