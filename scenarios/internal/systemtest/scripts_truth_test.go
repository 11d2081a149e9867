//go:build expensive

package systemtest

import (
	"bytes"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"schism/checker"
	"schism/checker/model"
	"schism/raft/kvapi"
	"schism/scenarios"
	"schism/sim"
	"schism/zab/zkapi"
)

// This file decides what has really happened in a run. It reads only the bytes that servers write, the answers that
// clients get and the final state, and uses none of schism's checks.

// valuePrefix begins each value of a script. No other text of a run contains it.
const valuePrefix = "val_"

var scriptValue = regexp.MustCompile(valuePrefix + `\d+_`)

// witness is an observer that records the facts of one run.
type witness struct {
	// contents returns the state of a server by key.
	contents func(sim.Machine) map[string]string
	// stored maps each value to the servers that have ever written it to their disks.
	stored map[string][]sim.NodeID
	// copies maps each value to the number of those servers when a client last got an answer about it.
	copies map[string]int
	// open holds the text of each client's open operation.
	open map[sim.NodeID]string
	// final holds the last state of each running server. For a store, that is its state before the first probe.
	final     map[sim.NodeID]map[string]string
	hasProbed bool
	view      sim.View

	// replica returns the log of a server. committed holds the highest position that each has known to be committed.
	replica   checker.Adapter
	committed map[string]checker.Position
	// isSurvivorComplete is set if one of the servers in forced had all committed entries at its forced restart.
	forced             []string
	isSurvivorComplete bool

	// hasLists is set if the script forces a list.
	hasLists bool
	// editedAt is the event of the first forced list, or 0. acks lists the acknowledged writes.
	editedAt uint64
	acks     []storedWrite
	// split describes two of them that separate groups have acknowledged side by side, or is "".
	split string
}

// storedWrite is a value, and the incarnation of each server that had stored it when it was acknowledged.
type storedWrite struct {
	value   string
	holders map[sim.NodeID]int
}

func newWitness(x experiment) *witness {
	return &witness{contents: x.scenario.System.Contents, stored: map[string][]sim.NodeID{}, copies: map[string]int{},
		open: map[sim.NodeID]string{}, final: map[sim.NodeID]map[string]string{},
		replica: x.scenario.System.Replica, committed: map[string]checker.Position{}, forced: x.forced,
		hasLists: x.hasEdits || x.forced != nil}
}

func (w *witness) Observe(v sim.View, s *sim.StepInfo) error {
	w.view = v
	if w.forced != nil {
		w.followCommits(s)
	}
	if w.editedAt == 0 && s.Action != nil && strings.Contains(s.Action.String(), "members=") {
		w.editedAt = s.Seq
	}
	if w.hasLists {
		w.followAcks(s)
	}
	for _, f := range s.Effects {
		switch f.Kind {
		case sim.EffectAppend, sim.EffectReplace:
			w.noteWrite(s.Node, f.Data)
		case sim.EffectInvoke:
			a, _ := accessOf(f.Value, nil)
			w.open[s.Node] = a.value
			w.hasProbed = w.hasProbed || a.value != "" && !scriptValue.MatchString(a.value)
		case sim.EffectReturn:
			w.copies[w.open[s.Node]] = len(w.stored[w.open[s.Node]])
		}
	}
	if m, ok := s.Machine.(*store); ok && !w.hasProbed {
		w.final[s.Node] = maps.Clone(m.values)
	}
	return nil
}

// followAcks looks for a split-brain when a write has returned in the event before s.
func (w *witness) followAcks(s *sim.StepInfo) {
	for _, op := range w.view.History() {
		if op.ReturnSeq != s.Seq-1 || op.Outcome != sim.OK {
			continue
		}
		a, _ := accessOf(op.Input, op.Output)
		if !a.isDone || !scriptValue.MatchString(a.value) {
			continue
		}

		now := storedWrite{a.value, map[sim.NodeID]int{}}
		for _, n := range w.stored[a.value] {
			now.holders[n] = w.view.Incarnation(n)
		}
		for _, earlier := range w.acks {
			if w.editedAt != 0 && w.continuesBeside(earlier, now) {
				w.split = fmt.Sprintf("%v have acknowledged %s, and %v %s", w.stored[earlier.value], earlier.value,
					w.stored[now.value], now.value)
			}
		}
		w.acks = append(w.acks, now)
	}
}

// continuesBeside reports whether the servers of an earlier write have run ever since and have a leader, while no
// server has stored both writes.
func (w *witness) continuesBeside(earlier, now storedWrite) bool {
	hasLeader := false
	for _, n := range w.stored[earlier.value] {
		_, hasBoth := now.holders[n]
		if hasBoth || !w.view.Up(n) || w.view.Incarnation(n) != earlier.holders[n] {
			return false
		}
		hasLeader = hasLeader || slices.Contains(w.view.Leaders(), n)
	}
	return hasLeader
}

// isServed reports whether the final state of one leader has all the values.
func (w *witness) isServed(values ...string) bool {
	return slices.ContainsFunc(w.view.Leaders(), func(n sim.NodeID) bool {
		state := fmt.Sprint(w.contents(w.view.Machine(n)))
		return !slices.ContainsFunc(values, func(value string) bool { return !strings.Contains(state, value) })
	})
}

// fork describes acknowledged writes that are spread over the final leaders, so that none has all. It returns "" if
// there are none.
func (w *witness) fork(history []sim.Op) string {
	var values []string
	for i, op := range history {
		a, _ := accessOf(op.Input, op.Output)
		isAcked := op.Outcome == sim.OK && a.isDone && scriptValue.MatchString(a.value)
		if isAcked && w.isLast(history, i) && w.isServed(a.value) {
			values = append(values, a.value)
		}
	}

	if len(values) == 0 || w.isServed(values...) {
		return ""
	}
	return fmt.Sprintf("no leader has all of %v", values)
}

// followCommits sets w.isSurvivorComplete. A restart may lose entries, so it resets the server's position.
func (w *witness) followCommits(s *sim.StepInfo) {
	const anyServer = ""
	if s.Machine != nil && !s.Node.IsClient() {
		w.committed[s.Node.String()] = w.replica(s.Machine).CommittedPosition()
		w.committed[anyServer] = max(w.committed[anyServer], w.committed[s.Node.String()])
	}
	switch text := fmt.Sprint(s.Action); {
	case strings.Contains(text, "losing"):
		w.committed = map[string]checker.Position{anyServer: w.committed[anyServer]}
	case strings.Contains(text, "members="):
		isComplete := func(n string) bool { return w.committed[n] == w.committed[anyServer] }
		w.isSurvivorComplete = slices.ContainsFunc(w.forced, isComplete)
	}
}

func (w *witness) noteWrite(server sim.NodeID, data []byte) {
	if !bytes.Contains(data, []byte(valuePrefix)) {
		return
	}
	for _, value := range scriptValue.FindAllString(string(data), -1) {
		if !slices.Contains(w.stored[value], server) {
			w.stored[value] = append(w.stored[value], server)
		}
	}
}

// access is a write of one key. Its value is "" if it deletes the key.
type access struct {
	key, value string
	// isDone is set if the answer says that the write has taken effect.
	isDone bool
}

// accessOf returns the write in an operation, if it is one of a single key. output may be nil.
func accessOf(input, output any) (a access, isWrite bool) {
	switch in := input.(type) {
	case scenarios.KVOp:
		return access{in.Key, in.Value, true}, in.Put
	case string:
		return accessOf(parseText(in), output)
	case model.Request:
		return access{in.Key, in.Value, true}, in.Do == "write"
	case *kvapi.Op:
		out, _ := output.(*kvapi.Output)
		isPlain := in.Kind == kvapi.Put && in.Lease == 0 || in.Kind == kvapi.DeleteRange
		return access{in.Span.Key, in.Value, out != nil && out.Code == kvapi.OK}, isPlain
	case *zkapi.Op:
		out, _ := output.(*zkapi.Output)
		isPlain := in.Kind == zkapi.Create && in.Mode == zkapi.Persistent || in.Kind == zkapi.SetData ||
			in.Kind == zkapi.Delete
		return access{in.Path, in.Data, out != nil && out.Code == zkapi.OK}, isPlain
	}
	return access{}, false
}

// harm describes an acknowledged write of the script that no quorum had stored, or that is lost. It returns "" if there
// is none.
func (w *witness) harm(x experiment, r *scenarios.Report) string {
	for i, op := range r.History {
		a, isWrite := accessOf(op.Input, op.Output)
		if !isWrite || op.Outcome != sim.OK || !a.isDone || !scriptValue.MatchString(a.value) {
			continue
		}
		if quorum := leastQuorum(x, r); w.copies[a.value] < quorum {
			return fmt.Sprintf("%v was acknowledged with %d copies, and a quorum is %d", op.Input, w.copies[a.value],
				quorum)
		}
		if w.isLast(r.History, i) && !w.survives(a.value) {
			return fmt.Sprintf("%v was acknowledged, and no server has it at the end", op.Input)
		}
		if w.editedAt != 0 && len(w.view.Leaders()) > 0 && w.isLast(r.History, i) && !w.isServed(a.value) {
			return fmt.Sprintf("%v was acknowledged, and no leader has it at the end", op.Input)
		}
	}
	return ""
}

// leastQuorum returns a lower bound for the size of any quorum in the run. It is 0 for a single server, whose copy in
// memory may be enough until it crashes.
func leastQuorum(x experiment, r *scenarios.Report) int {
	hasOtherVotes := slices.ContainsFunc(r.Settings, func(s scenarios.Setting) bool {
		return s.Name == "members" && s.Value != "all"
	})
	switch {
	case x.protocol == "machine":
		return 0
	case hasOtherVotes || x.scenario.System.Members != nil || x.hasList() || x.forced != nil || x.hasEdits:
		return 1
	}
	voters := r.Scenario.Servers - x.count("member-remove", "member-demote", "leaving", ":observer")
	return max(1, voters/2+1)
}

// isLast reports whether no other write of the same key can have followed the i-th operation.
func (w *witness) isLast(history []sim.Op, i int) bool {
	own, _ := accessOf(history[i].Input, nil)
	for j, op := range history {
		other, isWrite := accessOf(op.Input, nil)
		isProbe := other.value != "" && !scriptValue.MatchString(other.value)
		if j == i || !isWrite || other.key != own.key || isProbe && w.contents == nil {
			continue
		}
		if op.Outcome != sim.Failed && (op.Outcome != sim.OK || op.ReturnSeq > history[i].CallSeq) {
			return false
		}
	}
	return true
}

// survives reports whether the final state of some server has the value, or whether that cannot be known.
func (w *witness) survives(value string) bool {
	if w.contents != nil {
		for _, n := range w.view.Servers() {
			if m := w.view.Machine(n); m != nil {
				w.final[n] = w.contents(m)
				maps.DeleteFunc(w.final[n], func(name, _ string) bool { return strings.HasPrefix(name, "revision ") })
			}
		}
	}
	return len(w.final) == 0 || strings.Contains(fmt.Sprint(w.final), value)
}
