package checker

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"schism/sim"
)

// detectors has a story for each violation of [SplitBrain]. The story has this violation and no other if wrong is set,
// and none if it is not: then one detail differs.
var detectors = map[string]func(st *stage, wrong bool){
	"one-leader-per-reign": func(st *stage, wrong bool) { st.leads(2, pick[sim.Reign](wrong, 1, 2)) },
	"dual-commit": func(st *stage, wrong bool) {
		st.write(3, entries(1, 1, 1), 1, 2, 3)
		st.commit(3, 1)
		st.write(3, entries(1, 1, pick[sim.Reign](wrong, 2, 1)), 4)
		st.commit(3, 4)
	},
	"dual-serve": func(st *stage, wrong bool) {
		st.call(2)
		st.ack(2, 3, pick[Position](wrong, 1, 2))
	},
	"commit-without-quorum": func(st *stage, wrong bool) {
		st.write(3, entries(1, 1, 1), pick(wrong, []int{1, 2}, []int{1, 2, 3})...)
		st.commit(3, 1)
	},
	"ack-without-quorum": func(st *stage, wrong bool) {
		st.write(3, entries(1, 1, 1), 1, 2, 3)
		if !wrong {
			st.commit(3, 1)
		}
		st.call(1)
		st.ack(1, 1, 3)
	},
	"lost-ack": func(st *stage, wrong bool) {
		st.write(3, entries(1, 1, 1), 1, 2, 3)
		st.commit(3, 1)
		st.call(1)
		st.ack(1, 1, 3)
		st.leads(pick(wrong, 4, 3), 2)
	},
	"double-vote": func(st *stage, wrong bool) {
		st.at(3).voted = vote{2, sim.Server(2)}
		st.step(3, true)
		st.at(3).voted = vote{pick[sim.Reign](wrong, 2, 3), sim.Server(4)}
		st.step(3, true)
	},
	"vote-forgotten": func(st *stage, wrong bool) {
		st.at(3).voted = vote{2, sim.Server(2)}
		st.step(3, true)
		st.at(3).voted = vote{pick[sim.Reign](wrong, 2, 3), 0}
		st.step(3, true)
	},
	"reign-regress": func(st *stage, wrong bool) {
		st.at(3).reign = 5
		st.step(3, false)
		st.at(3).reign = pick[sim.Reign](wrong, 4, 6)
		st.step(3, false)
	},
	"committed-truncated": func(st *stage, wrong bool) {
		st.write(3, entries(1, 1, 1), 3) // not committed
		st.write(2, pick(wrong, entries(1), entries(1, 1)), 3)
	},
	"commit-regress": func(st *stage, wrong bool) {
		if !wrong {
			st.crash(3)
			st.start(3)
		}
		st.commit(1, 3)
	},
	"applied-uncommitted": func(st *stage, wrong bool) {
		st.write(3, entries(1, 1, 1), 1, 2, 3)
		st.commit(3, 1)
		a := st.at(3)
		a.committed, a.applied, a.state = pick[Position](wrong, 2, 3), 3, st.at(1).state
		st.step(3, false)
	},
	"state-divergence": func(st *stage, wrong bool) {
		st.write(3, entries(1, 1, 1), 1, 2, 3)
		st.commit(3, 1, 2)
		a := st.at(3)
		a.committed, a.applied, a.state = 3, 3, pick(wrong, 666, st.at(1).state)
		st.step(3, false)
	},
	"log-matching": func(st *stage, wrong bool) {
		st.write(3, entries(1, 1, 1, 2), 4)
		st.write(3, entries(1, 1, 3, pick[sim.Reign](wrong, 2, 3)), 5)
	},
	"minority-ack": func(st *stage, wrong bool) {
		st.split([]int{1, 2}, []int{3, 4, 5})
		st.call(1)
		st.ack(1, pick(wrong, 2, 3), 0)
	},
}

// pick returns the first value if wrong is set, or else the second one.
func pick[T any](wrong bool, first, second T) T {
	if wrong {
		return first
	}
	return second
}

// TestEachDetectorOfSplitBrainIsNeeded plays the story of each violation in the source of SplitBrain, with and without
// the detail that is wrong.
func TestEachDetectorOfSplitBrainIsNeeded(t *testing.T) {
	files, _ := filepath.Glob("*.go")
	named := 0
	for _, file := range files {
		if file == "agreement.go" { // another observer; see TestAgreement
			continue
		}
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range regexp.MustCompile(`sim\.Violatef\("([a-z-]+)",`).FindAllSubmatch(source, -1) {
			if named++; detectors[string(m[1])] == nil {
				t.Errorf("%s: the violation %s has no story", file, m[1])
			}
		}
	}
	if named < len(detectors) {
		t.Errorf("the source has %d violations, and there are %d stories", named, len(detectors))
	}
	for id, story := range detectors {
		for _, wrong := range []bool{true, false} {
			st := newStage(t, NewSplitBrain(asReplica, asReply))
			calm(st)
			story(st, wrong)
			if found := len(st.ids) == 1 && st.ids[id]; found != wrong || !wrong && len(st.ids) > 0 {
				t.Errorf("%s, with the wrong detail: %t: found %v", id, wrong, st.ids)
			}
		}
	}
}

// TestEachDetectorOfLocksIsNeeded: the holdings and writes of each pair differ in one number.
func TestEachDetectorOfLocksIsNeeded(t *testing.T) {
	op := func(client int) *sim.Op { return &sim.Op{Client: sim.Client(client)} }
	for _, check := range []string{MutualExclusion, BelievedExclusion} {
		for until, want := range map[sim.Time]Verdict{5: Valid, 6: Invalid} {
			r := JudgeMutex(check, []Holding{{sim.Client(1), 1, until, op(1)}, {sim.Client(2), 5, 9, op(2)}})
			if r.Verdict != want || r.Check != check {
				t.Errorf("the first client holds the lock until %v: %v", until, r)
			}
		}
	}
	for name, c := range map[string]struct {
		token  uint64 // of the last write, by the client 2
		before uint64 // of the write before, by the client 1
		want   Verdict
	}{
		"a higher token":              {8, 7, Valid},
		"a lower token":               {6, 7, Invalid},
		"the token of another client": {7, 7, Invalid},
	} {
		r := JudgeFencing([]Access{{op(1), 1, c.before}, {op(2), 2, c.token}})
		if r.Verdict != c.want || r.Check != Fencing {
			t.Errorf("%s: %v", name, r)
		}
	}
}
