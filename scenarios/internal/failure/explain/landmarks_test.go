package explain

import (
	"testing"
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/programio"
	"schism/scenarios/internal/observe/record"
	"schism/sim"
)

// stalledInquiry returns an inquiry into a violation of liveness. Its n-th event happens after n seconds.
func stalledInquiry(events ...event) *inquiry {
	v := &sim.Violation{ID: "liveness-write", Seq: uint64(len(events))}
	q := &inquiry{causalTrace: newCausalTrace(words{}), violation: v,
		report: &harness.Report{Result: &sim.Result{Violation: v}}}
	for _, e := range events {
		e.Event = new(*e.Event)
		e.Seq = uint64(len(q.Events))
		e.At = sim.Time(e.Seq) * sim.Time(time.Second)
		q.Events = append(q.Events, e)
		if e.breaks {
			q.report.Applied = append(q.report.Applied, sim.AppliedFault{Seq: e.Seq})
		}
	}
	return q
}

func TestStartOfAProgramIsShownWithItsCrash(t *testing.T) {
	n1 := sim.Server(1)
	q := stalledInquiry(event{Event: &fact{}, breaks: true}, event{Event: &fact{Node: n1, Kind: sim.Start},
		program: new(programStep)})
	q.Situations = []record.Situation{{Seq: 1}}
	q.Outages[1] = []*record.Outage{{Place: sim.Touch{From: n1}}}
	var lines []sliceLine
	for seq := uint64(1); seq <= 2*MaxSliceLines; seq++ {
		lines = append(lines, sliceLine{SliceLine: harness.SliceLine{Seq: seq, Steps: []uint64{seq}}, pinned: seq == 2})
	}
	if kept, _ := q.thinWithCrashes(lines); kept[0].Seq != 1 || len(kept) != MaxSliceLines+1 {
		t.Errorf("%d lines, beginning with event %d", len(kept), kept[0].Seq)
	}
}

// rawSegment is a segment that no decoder has recognized.
type rawSegment struct {
	sim.Message
	data string
}

func (s rawSegment) Bytes() []byte                { return []byte(s.data) }
func (rawSegment) Messages() []*programio.Message { return nil }

func TestOnlyBinaryMessagesNeedADecoder(t *testing.T) {
	for data, want := range map[string]bool{"\x00\x07\x01": true, "VOTE 3\n": false, "\x17\x03\x03\x00\x20": false} {
		step := &programStep{segment: rawSegment{data: data}}
		q := stalledInquiry(event{Event: &fact{Node: sim.Server(1), From: sim.Server(2)}, program: step})
		if got := q.isMostlyUndecoded(); got != want {
			t.Errorf("%q: got %v", data, got)
		}
	}
}

func TestOnlyAServerWithARoleIsNotKnownToLead(t *testing.T) {
	n1 := sim.Server(1)
	for hasRole, want := range map[bool]string{false: " (n1)", true: " (n1, which is not known to lead)"} {
		trace := newCausalTrace(words{})
		trace.states[n1] = &serverState{Server: &record.Server{HasRole: hasRole}}
		crash := nemesis.Crash{Target: nemesis.Leader}
		e := event{Event: &fact{Action: crash, Text: crash.String(), Hit: []sim.NodeID{n1}}}
		trace.describeFault(&e, sim.Trigger{})
		if e.target != want {
			t.Errorf("got %q, want %q", e.target, want)
		}
	}
}
