//go:build expensive

package reporttest

import (
	"slices"
	"strings"
	"testing"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/tool/recording"
)

// film returns the recording of a run.
func film(t *testing.T, scenario string, seed uint64) *recording.Recording {
	t.Helper()
	c, err := scenarios.CaseOf(scenarios.Must(scenario), seed)
	if err != nil {
		t.Fatal(err)
	}
	r, err := recording.Of(c, scenarios.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if want := c.Digest.String(); r.Digest != want {
		t.Errorf("the recorded run has the digest %s, want %s", r.Digest, want)
	}
	return r
}

// TestWritesHaveEntries checks that each write which a client was told of belongs to a committed entry with its text,
// and that no two writes share one.
func TestWritesHaveEntries(t *testing.T) {
	for _, scenario := range []string{"raft/kv/split-2-3", "zab/zk/split-2-3"} {
		r := film(t, scenario, 1)
		owner := map[int]int{}
		written := 0
		for i, op := range r.Ops {
			word, _, _ := strings.Cut(op.Text, " ")
			if word != "put" && word != "set" || op.Outcome != "ok" || op.Entry < 0 {
				continue
			}
			written++
			e := r.Entries[op.Entry]
			if !strings.HasPrefix(op.Text, e.Text) || e.Saved == 0 || e.Saved > op.Returned || e.Version != op.Version {
				t.Errorf("%s: the entry of %+v is %+v", scenario, op, e)
			}
			if other, taken := owner[op.Entry]; taken {
				t.Errorf("%s: operations %d and %d have the same entry", scenario, other, i)
			}
			owner[op.Entry] = i
		}
		if written < 10 {
			t.Errorf("%s: only %d writes have entries", scenario, written)
		}
	}
}

// TestMomentsNameTheirOperation checks the order of the moments that belong to one operation.
func TestMomentsNameTheirOperation(t *testing.T) {
	r := film(t, "raft/kv/split-2-3", 1)
	asked := map[int]bool{}
	answers := 0
	for _, m := range r.Moments {
		switch m.Kind {
		case harness.MomentAsk:
			asked[m.Op] = true
		case harness.MomentCopies, harness.MomentSave, harness.MomentAnswer, harness.MomentGiveUp:
			if !asked[m.Op] {
				t.Errorf("%q comes before its question", m.Text)
			}
			answers++
		}
	}
	if len(asked) != len(r.Ops) || answers < len(r.Ops) {
		t.Errorf("the story has %d questions and %d later moments of %d operations", len(asked), answers, len(r.Ops))
	}
}

func TestShrunkRunNamesTheSeedThatFailed(t *testing.T) {
	c, err := scenarios.CaseOf(scenarios.Must("raft/kv/canary"), 1)
	if err != nil {
		t.Fatal(err)
	}
	for original, want := range map[uint64]string{1: "", 3: "3"} {
		c.Guard = &harness.Guard{Original: &harness.Case{Seed: original}}
		if r, err := recording.Of(c, scenarios.Options{}); err != nil || r.OriginalSeed != want {
			t.Errorf("shrunk from seed %d: got %q, %v", original, r.OriginalSeed, err)
		}
	}
}

func TestNodesAreDownFromTheirCrashOn(t *testing.T) {
	c, err := scenarios.CaseOf(scenarios.Must("raft/kv/crash-storm"), 1)
	if err != nil {
		t.Fatal(err)
	}
	r, err := recording.Report(c, scenarios.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if len(r.Gaps) == 0 {
		t.Fatal("no node is ever down")
	}
	for _, gap := range r.Gaps {
		if !slices.Contains(r.Applied, gap.From) {
			t.Errorf("%+v begins with no fault", gap)
		}
	}
}
