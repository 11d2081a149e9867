package model

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"schism/checker"
	"schism/sim"
)

// busyRegister returns a linearizable history of five clients on a register with five values. One in lossEvery of the
// writes has an unknown outcome.
func busyRegister(r *rand.Rand, n, lossEvery int) (history []sim.Op) {
	var open [5]int // the index of each client's operation, plus 1
	var applied [5]bool
	processes, value := [5]int{0, 1, 2, 3, 4}, ""
	some := func() string { return strconv.Itoa(r.IntN(5)) }
	for seq := uint64(1); len(history) < n || open != [5]int{}; seq++ {
		switch c := r.IntN(5); {
		case open[c] == 0 && len(history) < n:
			kinds := []Request{{Do: "read"}, {Do: "write", Value: some()}, {Do: "cas", Old: some(), Value: some()}}
			in := &kinds[r.IntN(3)]
			history = append(history, sim.Op{Client: sim.Client(c + 1), Process: processes[c], Input: in, CallSeq: seq})
			open[c], applied[c] = len(history), false
		case open[c] == 0:
		case !applied[c]:
			op, out := &history[open[c]-1], &Reply{}
			if in := requestOf(op); in.Do == "read" {
				out.Value = value
			} else if out.No = in.Do == "cas" && in.Old != value; !out.No {
				value = in.Value
			}
			op.Output, applied[c] = out, true
		default:
			op := &history[open[c]-1]
			op.Outcome, op.ReturnSeq, open[c] = sim.OK, seq, 0
			if requestOf(op).Do != "read" && r.IntN(lossEvery) == 0 {
				op.Outcome, op.ReturnSeq, op.Output = sim.Unknown, sim.StillOpen, nil
				processes[c] += 5
			}
		}
	}
	return history
}

// misread makes the last read of a history return a value.
func misread(history []sim.Op, value string) {
	for i := range slices.Backward(history) {
		if requestOf(&history[i]).Do == "read" {
			history[i].Output = &Reply{Value: value}
			return
		}
	}
}

func TestRefutationsAgreeWithTheSearch(t *testing.T) {
	r, search := rand.New(rand.NewPCG(1, 1)), CASRegister()
	search.Decide = nil
	sizes := map[int]int{}
	for range 600 {
		history := busyRegister(r, 3+r.IntN(22), 8)
		misread(history, []string{"", "0", "1", "7"}[r.IntN(4)])
		if got := refuteRegister(search, history, checker.Options{}); got.Verdict == checker.Invalid {
			sizes[len(got.Core)]++
			if want := checker.Judge(search, history, checker.DefaultBudget); want.Verdict != checker.Invalid {
				t.Fatalf("the search finds the history %v, although %s: %v", want.Verdict, got.Cause, history)
			}
		}
	}
	if sizes[1] == 0 || sizes[2] == 0 || sizes[3] == 0 {
		t.Errorf("the counterexamples have the sizes %v, want 1, 2 and 3", sizes)
	}
}

func TestPlainViolationsInLongHistoriesNeedNoSearch(t *testing.T) {
	for value, size := range map[string]int{"7": 1, "": 2} {
		history := busyRegister(rand.New(rand.NewPCG(2, 2)), 2000, 60)
		misread(history, value)
		if r := checker.Judge(CASRegister(), history, 1); r.Verdict != checker.Invalid || len(r.Core) != size {
			t.Errorf("a read of %q: got %v with %d operations, want %d", value, r.Verdict, len(r.Core), size)
		}
	}
}

// TestCounterexamplesWithRepeatedValuesAreShort leaves the violations to the search.
func TestCounterexamplesWithRepeatedValuesAreShort(t *testing.T) {
	r, search := rand.New(rand.NewPCG(3, 3)), CASRegister()
	search.Decide = nil
	for found := 0; found < 10; {
		history := busyRegister(r, 300, 200)
		misread(history, strconv.Itoa(r.IntN(5)))
		if got := checker.Judge(search, history, checker.DefaultBudget); got.Verdict == checker.Invalid {
			if found++; len(got.Core) > 20 || got.Agreed != checker.ByPorcupine {
				t.Error(got.Reason)
			}
		}
	}
}

func TestLinearizableHistoryHasTheWeakerOrderings(t *testing.T) {
	history := busyRegister(rand.New(rand.NewPCG(4, 4)), 5000, 300)
	if r := checker.JudgeOrdering(CASRegister(), history, checker.Sequential, 200_000); r.Verdict != checker.Valid {
		t.Errorf("got %v: %s", r.Verdict, r.Reason)
	}
}

// The chains judge a long history first, but leave its violation to refuteRegister.
func TestLongHistoryWithUniqueValues(t *testing.T) {
	var history []sim.Op
	add := func(in *Request, out *Reply) {
		seq := uint64(2 * len(history))
		history = append(history, sim.Op{Client: sim.Client(1), Input: in, Output: out, Outcome: sim.OK,
			CallSeq: seq + 1, ReturnSeq: seq + 2})
	}
	for i := range 1000 {
		add(&Request{Do: "write", Value: strconv.Itoa(i)}, &Reply{})
		add(&Request{Do: "read"}, &Reply{Value: strconv.Itoa(i)})
	}

	for _, tt := range []struct {
		value   string
		verdict checker.Verdict
		by      checker.Checks
	}{{"999", checker.Valid, checker.ByChains}, {"998", checker.Invalid, checker.ByChains},
		{"never", checker.Invalid, checker.ByDirect}} {
		misread(history, tt.value)
		if r := checker.Judge(CASRegister(), history, checker.DefaultBudget); r.Verdict != tt.verdict || r.By != tt.by {
			t.Errorf("a last read of %s: got %v by %v", tt.value, r.Verdict, r.By)
		}
	}
}
