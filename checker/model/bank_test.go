package model

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"schism/checker"
	"schism/sim"
)

// outage returns a history in which 22 transfers in a row get no reply, about half of them take effect, and a read
// follows. The read moves the amount stolen from a to b.
func outage(seed uint64, stolen int) (history []sim.Op) {
	rng := rand.New(rand.NewPCG(seed, 0))
	names, balances := []string{"a", "b", "c", "d"}, []int{100, 100, 100, 100}
	for i := range 22 {
		from, amount := rng.IntN(4), 1+rng.IntN(80)
		to := (from + 1 + rng.IntN(3)) % 4
		if rng.IntN(2) == 0 && balances[from] >= amount {
			balances[from], balances[to] = balances[from]-amount, balances[to]+amount
		}
		history = append(history, sim.Op{Client: sim.Client(i + 1), CallSeq: uint64(2*i + 1), Outcome: sim.Unknown,
			ReturnSeq: sim.StillOpen, Process: i,
			Input: Request{Do: "transfer", From: names[from], To: names[to], Value: fmt.Sprint(amount)}})
	}
	balances[0], balances[1] = balances[0]-stolen, balances[1]+stolen
	var reply Reply
	for i, name := range names {
		reply.Values = append(reply.Values, name, fmt.Sprint(balances[i]))
	}
	return append(history, sim.Op{Client: sim.Client(30), CallSeq: 100, ReturnSeq: 101, Outcome: sim.OK,
		Process: 30, Input: Request{Do: "read"}, Output: reply})
}

func TestBankHasAVerdictAfterManyUnknownTransfers(t *testing.T) {
	spec := Bank(map[string]string{"a": "100", "b": "100", "c": "100", "d": "100"})
	for seed := range uint64(3) {
		if r := checker.Judge(spec, outage(seed, 0), 20_000); r.Verdict != checker.Valid {
			t.Errorf("seed %d: %v", seed, r)
		}
		if r := checker.Judge(spec, outage(seed, 401), 20_000); r.Verdict == checker.Valid {
			t.Errorf("seed %d: a negative balance is valid", seed)
		}
	}
}
