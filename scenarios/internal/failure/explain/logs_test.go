package explain

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"schism/scenarios/internal/observe/record"
	"schism/sim"
)

func TestLinesAboutTakeovers(t *testing.T) {
	for line, want := range map[string]bool{
		"1 became leader at term 2":   true,
		"entering leader state":       true,
		"state: candidate -> leader":  true,
		"I am the primary":            true,
		"election won":                true,
		"state: leader -> follower":   false,
		"I am not the leader":         false,
		"won't forward to the leader": false,
	} {
		if got := takeoverWords.MatchString(line); got != want {
			t.Errorf("%q: got %v", line, got)
		}
	}
}

func TestRoutineLinesDoNotCrowdOutARareOne(t *testing.T) {
	rare := quote{&event{Event: new(fact)}, "discards its log", weightRecovery, time.Minute}
	all := []quote{rare}
	for term := range 3 * maxQuoted {
		all = append(all, quote{&event{Event: new(fact)}, fmt.Sprint("election for term ", term), weightRole, 0})
	}
	chosen := chooseQuotes(all)
	if len(chosen) != 1+maxQuotedAlike || chosen[0] != rare {
		t.Errorf("got %d lines, beginning with %q", len(chosen), chosen[0].text)
	}
}

func TestTheReasonOfAnExitIsShownOnce(t *testing.T) {
	said := []string{"log -> closing", "log -> store: write wal: no space", "log -> panic: write wal: no space"}
	got := withoutEchoes(said, []string{"stops: panic: write wal: no space"})
	if diff := cmp.Diff([]string{"log -> closing"}, got); diff != "" {
		t.Error(diff)
	}
}

func TestFrequentShortReadsAreNotShown(t *testing.T) {
	for reads, want := range map[int]bool{maxUneven: true, maxUneven + 1: false} {
		trace := newCausalTrace(words{})
		for range reads {
			trace.Events = append(trace.Events, event{Event: &fact{},
				program: &programStep{uneven: []string{"short read"}}})
		}
		trace.showUnevenReads()
		if got := slices.Contains(trace.Events[1].Said, "short read"); got != want {
			t.Errorf("%d reads: shown is %v", reads, got)
		}
	}
}

func TestUnsyncedCopiesAreNamedIfTheyAreLost(t *testing.T) {
	trace := newCausalTrace(words{})
	for n := range 3 {
		trace.states[sim.Server(n+1)] = &serverState{Server: new(record.Server)}
	}
	writes := []*fileWrite{{node: sim.Server(1), seq: 2}, {node: sim.Server(2), seq: 3},
		{node: sim.Server(1), seq: 4, synced: 6}}
	writes[0].Name = "log"
	trace.addStart(&event{Event: &fact{Seq: 7, Node: sim.Server(1)}, undone: undoneWrite("log")}, nil)
	for seq, want := range map[uint64]string{
		1: `no server has been seen to write "1.1" to a file yet`,
		5: `by now "1.1" has been written to files of n1 n2, 2 of 3 servers, but not synced on n1`,
		6: `by now "1.1" has been written to files of n1 n2, 2 of 3 servers`,
	} {
		if got := (&trail{inquiry: &inquiry{causalTrace: trace}}).describeCopies(&value{text: "1.1"},
			writes, seq); got != want {
			t.Errorf("at event %d: got %q", seq, got)
		}
	}
}
