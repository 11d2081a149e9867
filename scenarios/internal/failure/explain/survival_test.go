package explain

import (
	"strings"
	"testing"

	"schism/scenarios/internal/observe/copies"
	"schism/scenarios/internal/observe/programio"
	"schism/sim"
)

// diskStory returns the trace of a program that makes the given changes, and then starts after a power failure. Each
// change is "write FILE DATA", "sync FILE", "truncate FILE", "remove FILE" or "rename FILE TO". The power failure
// undoes those that begin with "!".
func diskStory(changes string) *causalTrace {
	trace := newCausalTrace(words{})
	trace.programs = programLog{any: true, dirty: map[sim.NodeID][]*fileWrite{}, written: map[string]bool{}}
	start := event{Event: &fact{Node: sim.Server(1), Kind: sim.Start},
		Said: []string{programio.PowerLoss}, program: new(programStep)}
	for change := range strings.SplitSeq(changes, "; ") {
		change, isUndone := strings.CutPrefix(change, "!")
		args := strings.Fields(change)
		e := event{Event: &fact{Seq: uint64(len(trace.Events)), Node: sim.Server(1)}}
		op := programio.FileChange{Op: programio.Write, Name: args[1], Inode: int64(args[1][0])}
		var effect string
		switch args[0] {
		case "write":
			op.Data = []byte(args[2])
			effect = "the write of 3 bytes to " + op.Name + " at 0"
		case "truncate":
			op.Resizes = true
			effect = "the resizing of " + op.Name + " to 0 bytes"
		case "remove":
			op.Op = programio.Remove
			effect = "the removal of " + op.Name
		case "rename":
			op.Op = programio.Rename
			op.To = args[2]
			effect = "the rename of " + op.Name + " to " + op.To
		case "sync":
			op.Op = programio.EndSync
			for _, w := range trace.writes {
				if w.Name == op.Name && w.synced == 0 {
					w.synced = e.Seq
				}
			}
		}

		trace.change(&e, new(programStep), fileOp{FileChange: op})
		trace.Events = append(trace.Events, e)
		if isUndone {
			start.undone = append(start.undone, "undid "+effect)
			start.lost = append(start.lost, op.Data)
		}
	}
	start.Seq = uint64(len(trace.Events))
	trace.Events = append(trace.Events, start)
	return trace
}

func TestServerLosesItsCopyOnlyIfNoWriteSurvives(t *testing.T) {
	for _, tt := range []struct {
		name, changes string
		isLost        bool
	}{
		{"the only write", "!write log 1.1", true},
		{"both writes", "!write log put:1.1; !write state x=1.1", true},
		{"a synced log", "write log put:1.1; sync log; !write state x=1.1", false},
		{"a synced log after the state", "!write state x=1.1; write log put:1.1; sync log", false},
		{"a synced log with the same bytes", "!write state 1.1; write log 1.1; sync log", false},
		{"a log that survives by luck", "write log 1.1; !write state 1.1", false},
		{"a disk that lies", "!write log 1.1; sync log", true},
		{"a log that was removed", "write log put:1.1; sync log; !write state x=1.1; remove log", true},
		{"a log whose removal is undone", "write log put:1.1; sync log; !write state x=1.1; !remove log", false},
		{"a file that is written anew", "write state 1.1; sync state; truncate state; !write state 1.1,y", true},
		{"a truncation that is undone", "write state 1.1; sync state; !truncate state; !write state 1.1,y", false},
		{"a rename that is undone", "write new 1.1; sync new; !rename new state", true},
		{"a rename that leaves an earlier copy",
			"write a 1.1; sync a; rename a state; write b 1.1,y; sync b; !rename b state", false},
		{"a replacement without its data",
			"write a 1.1; sync a; rename a state; !write b 1.1,y; rename b state", true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			trace := diskStory(tt.changes)
			start := &trace.Events[len(trace.Events)-1]
			v := &value{text: "1.1", write: new(sim.Op), pattern: copies.NewPattern("1.1")}
			q := &inquiry{causalTrace: trace, violation: &sim.Violation{Seq: start.Seq}}

			(&trail{inquiry: q, end: start.Seq}).outages([]*value{v})
			if got := strings.Contains(start.Said[0], `loses its copy of "1.1"`); got != tt.isLost {
				t.Errorf("the step is %q", start.Said[0])
			}
			if losers, keepers := q.fateOf(v); (losers != nil) != tt.isLost || (keepers != nil) == tt.isLost {
				t.Errorf("the headline has the losers %v and the keepers %v", losers, keepers)
			}
		})
	}
}
