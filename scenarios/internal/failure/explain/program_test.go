package explain

import (
	"slices"
	"strings"
	"testing"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/programio"
	"schism/sim"
)

func TestFileOperationsAreFoldedIntoWhatTheyAchieve(t *testing.T) {
	kinds := map[string][]programio.FileOp{"create": {programio.Create}, "write": {programio.Write},
		"rename": {programio.Rename}, "start": {programio.StartSync}, "sync": {programio.StartSync, programio.EndSync}}
	for ops, want := range map[string]string{
		"write db,write db,sync db,write db,sync db":          "writes and syncs db",
		"create d/t,write d/t,sync d/t,rename d/t d/f,sync d": "durably writes d/f",
		"create t,write t,sync t,rename t f,sync .":           "durably writes f",
		"create t,write t,sync t,rename t f":                  "writes and syncs t; renames t to f",
		"create t,write t,rename t f,sync .":                  "creates t; writes t; renames t to f; syncs .",
		"write d/t,sync d/t,rename d/t d/f,sync .":            "writes and syncs d/t; renames d/t to d/f; syncs .",
		"write a,sync b":                 "writes a; syncs b",
		"write a,sync a,write a,start a": "writes and syncs a; writes a; starts to sync a",
		"write a,write b,write c,write d,write e,write f": "makes 2 changes to files; " +
			"writes c; writes d; writes e; writes f",
	} {
		var list []fileOp
		for op := range strings.SplitSeq(ops, ",") {
			words := append(strings.Fields(op), "")
			for _, kind := range kinds[words[0]] {
				list = append(list, fileOp{FileChange: programio.FileChange{Op: kind, Name: words[1], To: words[2]}})
			}
		}
		if got := strings.Join(achievements(list), "; "); got != want {
			t.Errorf("%s: got %q, want %q", ops, got, want)
		}
	}
}

// lagOf returns the condition after a step in which a goroutine has begun to lag.
func lagOf(goroutine string) programio.Condition {
	return programio.Condition{Lags: []programio.Lag{{Reason: goroutine, Decision: "lags 1ms"}}}
}

func TestOnlyTheLastLagsAreShown(t *testing.T) {
	trace := newCausalTrace(words{})
	for seq := range uint64(40) {
		e := event{Event: &fact{Seq: seq + 1, At: sim.Time(seq) * sim.Time(time.Millisecond), Node: sim.Server(1)},
			program: &programStep{condition: lagOf("a goroutine at a.go:1")}}
		if !e.takesNote("a goroutine at a.go:1", "lags 1ms") || e.takesNote("fsync", "input/output error") {
			t.Fatal("a lag must be kept apart, and an error must not")
		}
		trace.Events = append(trace.Events, e)
	}
	q := &inquiry{causalTrace: trace, report: &harness.Report{}, violation: new(sim.Violation)}
	(&trail{inquiry: q, end: 40}).interruptions([]*event{&trace.Events[40]})
	if first := slices.IndexFunc(trace.Events, func(e event) bool { return e.Said != nil }); first != 41-maxLags {
		t.Errorf("the first lag that is shown is that of event %d", first)
	}
}

func TestPowerLossOfTheServerThatExitsComesFirst(t *testing.T) {
	trace := newCausalTrace(words{})
	const servers = maxOutages + 2
	for i := range servers {
		trace.Events = append(trace.Events, event{Event: &fact{Seq: uint64(i + 1), Node: sim.Server(i + 1),
			Kind: sim.Start},
			program: &programStep{}, undone: undoneWrite("wal")})
	}
	q := &inquiry{causalTrace: trace, violation: &sim.Violation{Node: sim.Server(1)}}
	starts, losses := (&trail{inquiry: q, end: servers}).outages(nil)
	if losses != 1 || starts[0].Node != sim.Server(1) || len(starts) != maxOutages {
		t.Errorf("%d starts, of which %d are losses, and the first is on %s", len(starts), losses, starts[0].Node)
	}
}
