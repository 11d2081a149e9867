// Package operation defines the inputs and outputs that the scenarios exchange with the client program.
package operation

import (
	"fmt"
	"strings"

	"schism/raft/kvapi"
	"schism/sim"
	"schism/sim/printable"
)

// Task is an operation that package kvapi does not have.
type Task string

// The tasks.
const (
	Defragment Task = "defragment"
	// Snapshot downloads a member's database.
	Snapshot Task = "snapshot"
	// Replace begins to replace a member by one with an empty disk, and returns at once.
	Replace Task = "replace"
	// Watched returns all responses that the client's watches have received.
	Watched Task = "watched"
)

// Op is a task, or else an operation of the store: "put x 1.2", "on n2 defragment". A compaction without a revision
// takes the current one. A watch without a revision begins after the highest one that the client has seen.
type Op struct {
	// On, if not 0, is the only member to ask.
	On   sim.NodeID
	Task Task
	KV   kvapi.Op
	// Oldest makes a watch begin at the revision of the member's last compaction, which is the oldest that it may ask
	// for. Its text ends with "from oldest".
	Oldest bool
}

const fromOldest = " from oldest"

// String returns the text that Parse reads.
func (o Op) String() string {
	text := string(o.Task)
	if text == "" {
		text = o.KV.String()
	}
	if o.Oldest {
		text += fromOldest
	}
	if o.On != 0 {
		return "on " + o.On.String() + " " + text
	}
	return text
}

// Parse reads an operation.
func Parse(text string) (o Op, err error) {
	if rest, ok := strings.CutPrefix(text, "on "); ok {
		var member string
		member, text, _ = strings.Cut(rest, " ")
		if o.On, ok = sim.ParseNodeID(member); !ok || o.On.IsClient() {
			return o, fmt.Errorf(`want a member such as n2 after "on", not %s`, printable.Excerpt(member))
		}
	}
	switch task := Task(text); task {
	case Defragment, Snapshot, Replace, Watched:
		o.Task = task
		return o, nil
	}
	text, o.Oldest = strings.CutSuffix(text, fromOldest)
	if o.KV, err = kvapi.ParseOp(text); err != nil {
		return o, err
	} else if o.Oldest && (o.KV.Kind != kvapi.Watch || o.KV.Revision != 0) {
		return o, fmt.Errorf("want a watch without a revision before %q", fromOldest[1:])
	}
	switch o.KV.Kind {
	case kvapi.Range, kvapi.Put, kvapi.DeleteRange, kvapi.Txn, kvapi.Compact, kvapi.HashKV, kvapi.LeaseGrant,
		kvapi.LeaseRevoke, kvapi.LeaseKeepAlive, kvapi.Watch, kvapi.ProgressRequest, kvapi.MoveLeader:
		return o, nil
	}
	return o, fmt.Errorf("the client of etcd does not support %v", o.KV.Kind)
}

// Output is the answer to an operation.
type Output struct {
	// KV is nil if the operation has no result. An error of etcd has no revision.
	KV *kvapi.Output
	// At is the revision with which a compaction or a watch was requested.
	At      kvapi.Revision
	Watched []kvapi.WatchResponse
	// Skipped is set for a leader transfer that came too late in the run.
	Skipped bool
}

// String returns the answer for stories.
func (o Output) String() string {
	switch {
	case o.KV != nil && o.KV.Code != kvapi.OK:
		return o.KV.Code.String()
	case o.Skipped:
		return "skipped"
	case o.At != 0:
		return fmt.Sprint("ok, at revision ", o.At)
	case o.KV != nil:
		return o.KV.String()
	case o.Watched != nil:
		return printable.Count(len(o.Watched), "response")
	}
	return "ok"
}
