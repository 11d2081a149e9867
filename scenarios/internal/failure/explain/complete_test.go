package explain

import (
	"testing"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/programio"
	"schism/scenarios/internal/observe/raftrules"
	"schism/sim"
)

// inquiryOf returns an inquiry into a violation at the last of the given steps of n1, which are a second apart.
func inquiryOf(steps ...event) *inquiry {
	trace := newCausalTrace(words{})
	for i, e := range steps {
		e.Node = sim.Server(1)
		e.Before = uint64(i)
		e.Event = new(*e.Event)
		e.Seq = uint64(i + 1)
		e.At = sim.Time(i) * sim.Time(time.Second)
		trace.Events = append(trace.Events, e)
	}
	return &inquiry{causalTrace: trace, report: &harness.Report{Result: new(sim.Result)},
		violation: &sim.Violation{Seq: uint64(len(steps))}}
}

func TestABrokenRuleShowsTheMishapsBeforeItsMessages(t *testing.T) {
	q := inquiryOf(event{Event: &fact{Kind: sim.Start}},
		event{Event: &fact{Kind: sim.SyncFailed, Exit: "panic: no disk"}, diskError: "fsync wal: EIO",
			program: &programStep{condition: programio.Condition{EndedIn: "main.save (main.go:7)"}}},
		event{Event: &fact{Kind: sim.Crashed}},
		event{Event: &fact{Kind: sim.Start}, undone: undoneWrite("wal")},
		event{Event: &fact{Kind: sim.Receive}, diskError: "write vote: ENOSPC"},
		event{Event: &fact{Kind: sim.Receive}})
	steps := q.causeOfRule(&raftrules.Alarm{Server: sim.Server(1),
		Messages: []*raftrules.Message{{Sent: raftrules.Moment{Seq: 6}}}})
	const restart = "n1 restarts; the last process of n1 ended at 2.000000s (panic: no disk), in main.save " +
		"(main.go:7), after a disk error at 1.000000s (fsync wal: EIO); the power loss undid a write to wal"
	if len(steps) != 3 || steps[0].Text != restart || steps[1].Text != "n1 gets a disk error (write vote: ENOSPC)" {
		t.Errorf("got %v", steps)
	}
}

func TestARewrittenLogDoesNotBringTheOlderValueBack(t *testing.T) {
	var writes []*fileWrite
	for i, log := range []string{"1.1", "1.1 2.1", "1.1", "1.1 2.1", "1.1 2.1 1.1"} {
		change := programio.FileChange{Data: []byte(log)}
		writes = append(writes, &fileWrite{FileChange: change, head: uint64(i), number: i})
	}
	c := &conflict{older: &value{text: "1.1"}, newer: &value{text: "2.1"}}
	if w := c.returningWrite(writes[:3], writes[1:2]); w != nil {
		t.Errorf("the log %q counts, which only lacks the newer value", w.Data)
	}
	if w := c.returningWrite(writes, []*fileWrite{writes[1], writes[3], writes[4]}); w != writes[4] {
		t.Errorf("got %v, want the log with a second copy of the older value", w)
	}
}
