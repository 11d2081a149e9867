package files

import (
	"math/rand/v2"
	"slices"
	"testing"

	"schism/checker"
	"schism/checker/model"
	"schism/sim"
)

// finalLevels lists the levels that need final reads, the strongest first.
var finalLevels = []string{"local-reads", "eventual", "convergent"}

// needsFinalReads reports whether a model has the level only with final reads.
func needsFinalReads(model, level string) bool {
	return slices.Contains(finalLevels, level) && (model != "counter" || level != "eventual")
}

// addFinalReads lets two servers answer reads of all keys. Mostly they have applied all updates, in the order of the
// calls. It reports whether their answers are equal.
func (t *trial) addFinalReads(r *rand.Rand) (equal bool) {
	keys := []string{""}
	if t.calls[0].in.Key != "" {
		keys = []string{"a", "b"}
	}
	updates, missed := slices.Clone(t.calls), r.IntN(3*len(t.calls))
	var answers [2]string
	for i, server := range []string{"n1", "n2"} {
		s := t.first
		for k, c := range updates {
			if k != missed && c.outcome != sim.Failed {
				s, _ = s.perform(t.model, c.in)
			}
		}
		for _, key := range keys {
			at := 10_000 + 10*uint64(len(t.calls))
			c := call{in: &model.Request{Do: "read", Key: key, Server: server}, outcome: sim.OK, start: at, end: at + 1,
				process: 20}
			_, c.out = s.perform(t.model, c.in)
			t.calls, answers[i] = append(t.calls, c), answers[i]+model.Describe(&model.Request{}, &c.out)
		}
		if r.IntN(5) == 0 {
			missed = r.IntN(len(updates))
		}
	}
	return answers[0] == answers[1]
}

// withUntimedReads returns the calls with each read that is not final called at the start, by a process of its own.
func (t *trial) withUntimedReads() []call {
	calls := slices.Clone(t.calls)
	for i := range calls {
		if c := &calls[i]; c.in.Do == "read" && c.in.Server == "" {
			c.start, c.process = 0, 100+i
		}
	}
	return calls
}

// TestFinalLevelsAgreeWithBruteForce compares local-reads with an exhaustive search. The weaker levels must accept what
// it accepts, and refuse servers that differ.
func TestFinalLevelsAgreeWithBruteForce(t *testing.T) {
	for _, m := range Models() {
		if !slices.Contains(m.Levels, "local-reads") {
			continue
		}
		invalid := map[string]int{}
		for seed := range differentialTrials() {
			r := rand.New(rand.NewPCG(seed, 2))
			trial := newTrial(r, m.Name)
			equal := trial.addFinalReads(r)
			valid := equal && trial.ordered("linearizable", trial.first, trial.withUntimedReads())
			for _, level := range finalLevels {
				if !slices.Contains(m.Levels, level) {
					continue
				}
				d, err := byModel(&job{Options: Options{Model: m.Name, Level: level, Initial: trial.initial,
					Steps: DefaultSteps}}, trial.history(0))
				if err != nil || valid && d.Verdict != checker.Valid ||
					(!equal || !valid && level == "local-reads") && d.Verdict != checker.Invalid {
					t.Fatalf("%s, seed %d, %s: %s: %s %v\n%s", m.Name, seed, level, d.Verdict, d.Reason, err, trial)
				}
				if valid = d.Verdict == checker.Valid; !valid {
					invalid[level]++
				}
			}
		}
		if n := invalid["eventual"]; invalid["local-reads"] <= max(n, invalid["convergent"]) ||
			m.Name != "bank" && n <= invalid["convergent"] {
			t.Errorf("%s: the levels do not differ: %v", m.Name, invalid)
		}
	}
}
