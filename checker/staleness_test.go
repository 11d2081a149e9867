package checker

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"schism/sim"
)

// TestStalenessCountsMissedWrites compares the numbers with those of two nested loops, on random operations.
func TestStalenessCountsMissedWrites(t *testing.T) {
	for seed := range uint64(200) {
		r := rand.New(rand.NewPCG(seed, 4))
		var ops []VersionedOp
		for i := range 60 {
			call := r.Uint64N(200)
			op := VersionedOp{Write: i%2 == 0, Version: uint64(i), CallSeq: call, ReturnSeq: call + 1 + r.Uint64N(20)}
			if !op.Write {
				op.Version = r.Uint64N(60)
			}
			op.Call, op.Return = sim.Time(op.CallSeq), sim.Time(op.ReturnSeq)
			ops = append(ops, op)
		}
		want := make(map[int]int) // the number of reads by the number of writes that they missed
		for _, read := range ops {
			missed := 0
			for _, w := range ops {
				if !read.Write && w.Write && w.Version > read.Version && w.ReturnSeq < read.CallSeq {
					missed++
				}
			}
			if !read.Write {
				want[missed]++
			}
		}
		got := make(map[int]int)
		missed, _ := staleReads(ops)
		for _, count := range missed {
			got[count]++
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Fatalf("seed %d: wrong numbers of missed writes (-want +got)\n%s", seed, diff)
		}
	}
}

func TestStalenessHasPercentiles(t *testing.T) {
	ops := []VersionedOp{
		{Write: true, Version: 1, CallSeq: 1, ReturnSeq: 2, Return: sim.Time(2 * time.Second)},
		{Write: true, Version: 2, CallSeq: 3, ReturnSeq: 4, Return: sim.Time(4 * time.Second)},
		{Version: 0, CallSeq: 5, ReturnSeq: 6, Call: sim.Time(5 * time.Second)},
		{Version: 2, CallSeq: 7, ReturnSeq: 8, Call: sim.Time(7 * time.Second)},
	}
	want := "1 of 2 reads was stale; writes missed: p50 0, p90 2, p99 2, max 2; " +
		"time behind: p50 0s, p90 3s, p99 3s, max 3s"
	if got := StalenessOf(ops).String(); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if got := StalenessOf(ops[:2], ops[3:]).String(); got != "none of 1 read was stale" {
		t.Errorf("got %s", got)
	}
}
