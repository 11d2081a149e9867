package hashicorpraft

import (
	"strings"
	"testing"
	"time"

	"schism/scenarios"
	"schism/sim"
)

func TestKnownFindingsNeedTheirCauses(t *testing.T) {
	marks := map[string]string{"abstains": markAbstains, "rejects": markRejects, "leads": sim.MarkLeaderElected,
		"ignores": markIgnores, "installs": markInstalled, "mismatches": markMismatch, "misses": markCompacted,
		"fails": markAppendFails, "aborts": markAborts}
	often := func(events string) string { return strings.Repeat(", "+events, repetitions) }
	for _, tt := range []struct {
		cause func(*scenarios.Report, *sim.Violation) bool
		story string
		want  bool
	}{
		{abstainerBlocks, "n1 leads, n2 abstains, n2 rejects", true},
		{abstainerBlocks, "n2 abstains, n1 leads, n2 rejects", true},
		{abstainerBlocks, "n2 abstains, n2 rejects, n1 leads", false}, // the cluster has got over it
		{abstainerBlocks, "n1 leads, n2 abstains, n3 rejects", false},
		{abstainerBlocks, "n2 abstains, n2 leads, n1 leads, n2 rejects", false},
		{lastLeaderAbstains, "n2 abstains, n1 leads, n1 abstains", true},
		{lastLeaderAbstains, "n1 leads, n2 abstains", false},
		{lastLeaderAbstains, "n1 leads, n1 abstains, n2 leads", false},
		{candidateIsIgnored, "n1 leads" + often("n2 ignores"), true},
		{candidateIsIgnored, "n1 leads" + often("n2 ignores") + ", n3 leads, n2 ignores", false},
		{candidateIsIgnored, "n1 leads" + often("n2 rejects"), false},
		{loopsOnSnapshot, "n1 leads" + often("n2 installs, n2 mismatches"), true},
		{loopsOnSnapshot, "n1 leads" + often("n2 installs, n2 misses"), true},
		{loopsOnSnapshot, "n1 leads" + often("n1 misses, n2 installs"), false}, // a loop with another cause
		{loopsOnSnapshot, "n1 leads, n2 installs" + often("n2 mismatches"), false},
		{loopsOnSnapshot, "n1 leads" + often("n2 installs, n2 mismatches") + ", n3 leads", false},
		{rejectsCompactedEntries, "n1 leads" + often("n2 misses, n2 misses"), true},
		{rejectsCompactedEntries, "n1 leads" + often("n2 misses, n3 misses"), false},
		{rejectsCompactedEntries, "n1 leads, n1 misses" + often("n2 misses, n2 misses"), false}, // n1 has a snapshot
		{rejectsCompactedEntries, "n1 leads, n2 installs" + often("n2 misses, n2 misses"), false},
		{rejectsCompactedEntries, "n1 leads" + often("n2 misses, n2 misses") + ", n3 leads", false},
		{keepsFailedPipeline, "n1 leads, n2 fails", true},
		{keepsFailedPipeline, "n1 leads, n2 fails, n3 fails, n1 aborts", true},
		{keepsFailedPipeline, "n1 leads, n2 fails, n2 fails, n1 aborts", false},
		{keepsFailedPipeline, "n1 leads, n2 fails, n3 leads", false},
	} {
		r := &scenarios.Report{Result: new(sim.Result)}
		for event := range strings.SplitSeq(tt.story, ", ") {
			name, verb, _ := strings.Cut(event, " ")
			node, _ := sim.ParseNodeID(name)
			r.Reached = append(r.Reached, sim.Reached{Mark: marks[verb], Node: node})
		}
		if tt.cause(r, nil) != tt.want {
			t.Errorf("%s: want %t", tt.story, tt.want)
		}
	}
}

// reply is a message between two programs.
type reply struct {
	sim.Message
	text string
}

func (r reply) Bytes() []byte { return []byte(r.text) }

func TestOnlyALastingLossOfSnapshotsIsKnown(t *testing.T) {
	const failure = "failed to open snapshot 8-21-5: open data/snapshots/8-21-5/meta.json: "
	for _, tt := range []struct {
		cause         string
		replies, last int
		want          bool
	}{
		{"no such file or directory", repetitions, 10, true},
		{"no such file or directory", repetitions - 1, 10, false},
		{"no such file or directory", repetitions, 9, false},
		{"input/output error", repetitions, 10, false},
	} {
		w := discardWatcher{&scenarios.Run{Healed: 10}, map[sim.NodeID]int{}}
		step := &sim.StepInfo{At: sim.Time(tt.last), Effects: []sim.Effect{{Msg: reply{text: failure + tt.cause}}}}
		got := false
		for range tt.replies {
			got = w.loops(step)
		}
		if got != tt.want {
			t.Errorf("%+v: got %t", tt, got)
		}
	}
}

func TestOnlyARaceWithAHeartbeatIsMarked(t *testing.T) {
	const (
		heartbeat = "Entries\xc0 PrevLogEntry\x00 PrevLogTerm\x00\xa4Term"
		vote      = "LastLogTerm\x06 LeadershipTransfer\xc2\xa4Term"
	)
	for _, tt := range []struct {
		first, second    string
		isAnswered, want bool
	}{
		{heartbeat + "\x07", vote + "\x08", false, true},
		{vote + "\x07", heartbeat + "\x08", false, true},
		{heartbeat + "\x07", vote + "\x08", true, false},
		{heartbeat + "\x08", vote + "\x08", false, false},
		{vote + "\x07", vote + "\x08", false, false},
	} {
		w := newRaceWatcher(nil)
		first := &sim.StepInfo{Event: &sim.Event{Chan: 1, Msg: reply{text: tt.first}}}
		if tt.isAnswered {
			first.Effects = []sim.Effect{{Chan: 1}}
		}
		w.races(first)
		if got := w.races(&sim.StepInfo{Event: &sim.Event{Chan: 2, Msg: reply{text: tt.second}}}); got != tt.want {
			t.Errorf("%#v: got %t", tt, got)
		}
	}

	w := newRaceWatcher(nil)
	campaign := &sim.StepInfo{Event: &sim.Event{}, Effects: []sim.Effect{{Chan: 2, Msg: reply{text: vote + "\x07"}}}}
	alone := w.races(campaign)
	w.races(&sim.StepInfo{Event: &sim.Event{Chan: 1, Msg: reply{text: heartbeat + "\x06"}}})
	w.races(&sim.StepInfo{Event: &sim.Event{}, Effects: []sim.Effect{{Chan: 1}}})
	soon := w.races(campaign)
	campaign.At = sim.Time(2 * time.Second)
	if late := w.races(campaign); alone || !soon || late {
		t.Errorf("a campaign races without a heartbeat: %t; soon after one: %t; later: %t", alone, soon, late)
	}
}
