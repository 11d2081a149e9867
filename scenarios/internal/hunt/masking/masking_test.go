package masking

import (
	"testing"

	"schism/scenarios/internal/faults/classify"
)

const (
	network = classify.NetworkFault
	crash   = classify.Crash
	power   = classify.PowerLoss | crash
)

// runs stands for n equal runs, whose violation is id or "".
type runs struct {
	n                 int
	happened, omitted classify.Kinds
	id                string
}

func TestDecisions(t *testing.T) {
	for _, tt := range []struct {
		name              string
		runs              []runs
		shrunk            classify.Kinds
		omitted, hopeless string
	}{
		{name: "too few failures", runs: []runs{{3, power, 0, "a"}}},
		{name: "a rare bug", runs: []runs{{5, power, 0, "a"}, {30, power, 0, ""}}},
		{name: "the narrowest kind comes first", runs: []runs{{9, power | network, 0, "a"}}, omitted: "power-losses"},
		{name: "a shrunk run decides", runs: []runs{{9, power | network, 0, "a"}}, shrunk: network,
			omitted: "network-faults"},
		{name: "a right choice lasts", runs: []runs{{5, power, 0, "a"}, {99, crash, classify.PowerLoss, ""}},
			omitted: "power-losses"},
		{name: "a wrong choice is corrected", runs: []runs{{5, power, 0, "a"}, {2, crash, classify.PowerLoss, "a"}},
			omitted: "power-losses,crashes"},
		{name: "a bug behind the first", omitted: "wrong-clocks,power-losses",
			runs: []runs{{6, power, 0, "a"}, {5, classify.WrongClock, classify.PowerLoss, "b"}}},
		{name: "network faults stay for a third of the runs", runs: []runs{{5, network, 0, "a"}, {10, network, 0, ""}}},
		{name: "no fault is needed", runs: []runs{{8, power, 0, "a"}, {1, 0, 0, "a"}}, hopeless: "a"},
		{name: "many runs get past it", runs: []runs{{9, 0, 0, "a"}, {3, 0, 0, ""}}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			var tally Tally
			for _, r := range tt.runs {
				for range r.n {
					tally.Add(Faults{r.happened, r.omitted}, Symptom{ID: r.id})
				}
			}
			if tt.shrunk != 0 {
				tally.AddShrunk(Symptom{ID: "a"}, tt.shrunk)
			}
			if kinds, _ := tally.Omission(); kinds.Words() != tt.omitted || tally.Hopeless() != tt.hopeless {
				t.Errorf("omits %q, and gives up for %q", kinds.Words(), tally.Hopeless())
			}
		})
	}
}
