package film

import (
	"cmp"
	"fmt"
	"strings"

	"schism/raft/kvapi"
	"schism/scenarios/tool/lesson/internal/cluster"
	"schism/sim"
	"schism/sim/recipe"
	"schism/zab/zkapi"
	"schism/zab/zkserver"
)

// client records the step of a visible client.
func (r *recorder) client(t *sim.Record) {
	c := index(t.Node)
	if c >= len(r.open) {
		return
	}

	r.Crashes[c].set(r.now, t.Event.Kind == sim.Crashed)
	zk := r.zooKeeperOf(t.Machine)
	if zk != nil {
		r.Connections[c].set(r.now, index(zk.Server()))
		r.moveClient(c, index(zk.Server()))
		r.sessions[zk.Session()] = t.Node.String()
	}
	switch _, hasReconnected := t.Event.Msg.(*zkapi.ConnectResponse); {
	case !marked(t, "client-lost-session"):
	case zk != nil && zk.HasSentWrongPassword():
		r.say(KindExpired, c, "%s has sent a wrong password, and takes the refusal for an expiry.", t.Node)
	case hasReconnected:
		r.say(KindExpired, c, "%s reconnects and learns that its session has expired.", t.Node)
	default: // from the answer to a request
		r.say(KindExpired, c, "%s learns that its session has expired.", t.Node)
	}
	r.notification(t)
	if t.Event.Kind == sim.Crashed {
		r.Connections[c].set(r.now, None)
		r.end(c, sim.Unknown, nil)
	}

	for _, f := range t.Effects {
		switch {
		case f.Kind == sim.EffectInvoke:
			r.begin(c, t, f.Value)
		case f.Kind == sim.EffectReturn:
			if op := r.openOf(t.Node); op != nil {
				op.noteLastReply(t.Event.Msg)
			}
			r.end(c, f.Outcome, f.Value)
		case r.isApproach(t.Node, &f):
			r.moveClient(c, index(f.To))
		}
	}
}

// isApproach reports whether a client turns to a server with an effect. The client stands there from then on, even if
// the server refuses it or never hears it. All requests of ZooKeeper use the client's one connection. A client of etcd
// has one only for its watches, which it may dial again while it waits for a write elsewhere.
func (r *recorder) isApproach(client sim.NodeID, f *sim.Effect) bool {
	op := r.openOf(client)
	if f.Kind == sim.EffectDial {
		return r.cluster.ZAB || op != nil && isWatch(op.input)
	}
	_, isRequest := f.Msg.(*kvapi.Request)
	return op != nil && f.Kind == sim.EffectSend && isRequest
}

// zooKeeperOf returns the client of ZooKeeper that m is or wraps, or nil.
func (r *recorder) zooKeeperOf(m sim.Machine) *zkserver.Client {
	if own, ok := m.(*cluster.Client); ok {
		return own.ZooKeeper
	}
	if r.watched != nil {
		m, _ = r.watched.Unwrap(m)
	}
	zk, _ := m.(*zkserver.Client)
	return zk
}

// begin records that client c has called an operation in the step t. One line of work, and one line "call", may take
// several: on ZooKeeper, a put is a set and perhaps a create, and a get is a sync and a read.
func (r *recorder) begin(c int, t *sim.Record, input any) {
	last := r.open[c]
	op := last
	if own, ok := t.Machine.(*cluster.Client); !ok {
		op = r.watched.newOp(c, t.Machine, input)
	} else if last == nil || last.Line != own.Begun-1 {
		op = &Op{Line: own.Begun - 1, Work: own.Line(), Written: true, isOfPage: true}
	}
	if op == nil { // a probe
		return
	}

	if op.call != 0 && last != nil && last.call == op.call {
		if isOfKind(last.input, zkapi.Sync) && op.Reads() {
			last.Work = cluster.Line{Verb: cluster.GetSynced, Key: op.Work.Key}
			last.Text, _ = r.describe(last)
		}
		op = last
	}
	r.ops[r.tracker.CalledIn(t.Seq)] = op
	if op != last {
		op.Client = c
		op.Call = r.now
		op.Text, _ = r.describe(op)
		op.previous = last
		r.open[c] = op
		r.Ops = append(r.Ops, op)
	}
	op.input = input
	op.rejection = nil
	op.Return = Never
	op.Answer = Answer{Outcome: sim.Unknown, Server: None}
	if w, ok := input.(*recipe.Write); ok {
		op.Version = "token " + w.Token.String()
	}
}

// end records the end of the open operation of client c, if it has one.
func (r *recorder) end(c int, outcome sim.Outcome, output any) {
	op := r.open[c]
	if op == nil || op.Return != Never {
		return
	}

	op.Return = r.now
	op.Outcome = outcome
	op.read(output)
	if output != nil && op.isOther() {
		op.readOther(output)
	}
	r.moveClient(c, op.Server)
}

// notification describes the watch events that a client receives.
func (r *recorder) notification(t *sim.Record) {
	if r.watched != nil && !r.watched.script.HasCausedNotification() {
		return
	}

	switch c := index(t.Node); m := t.Event.Msg.(type) {
	case *kvapi.WatchResponse:
		var changes []string
		for _, e := range m.Events {
			change := cmp.Or(valueOf(e.KV), "deleted")
			if e.KV.Key != m.Events[0].KV.Key { // the watch is on a range
				change = record(e.KV.Key, valueOf(e.KV))
			}
			changes = append(changes, fmt.Sprintf("%s (revision %d)", change, e.KV.ModRevision))
		}
		if changes != nil {
			r.say(KindWatch, c, "%s's watch on %s reports: %s.", t.Node, m.Events[0].KV.Key, strings.Join(changes,
				", "))
		} else if m.Compacted > 0 {
			r.say(KindWatch, c, "%s's watch is canceled: the revisions that it needs are compacted.", t.Node)
		}
	case *zkapi.WatchEvent:
		fate := ""
		if _, isOfPage := t.Machine.(*cluster.Client); isOfPage { // other clients also set persistent watches
			fate = ", and is used up"
		}
		r.say(KindWatch, c, "%s's watch on %s fires%s: %s.", t.Node, m.Path, fate, m.Type)
	}
}

// describe returns an operation as an imperative, and the text of the entry that it writes, if any.
func (r *recorder) describe(op *Op) (text, entry string) {
	switch l, zab := op.Work, r.cluster.ZAB; {
	case l.Verb == otherRead:
		return l.Value, ""
	case l.Verb == otherWrite:
		return l.Value, l.Value
	case l.Verb == cluster.Create || l.Verb == cluster.Put:
		return "write " + record(l.Key, l.Value), record(l.Key, l.Value)
	case l.Verb == cluster.Delete:
		return "delete " + l.Key, "delete " + l.Key
	case l.Verb == cluster.Swap:
		text = swapText(l.Key, l.Old, l.Value)
		return text, text
	case l.Verb == cluster.Compact:
		text = fmt.Sprintf("compact to revision %d", l.Revision)
		return text, text
	case l.Verb == cluster.Join:
		return "register as a worker", record("workers/"+op.Name(), "up")
	case l.Verb == cluster.Lock:
		return "take the lock", "create /lock"
	case l.Verb == cluster.Store:
		return "write to the storage", ""
	case l.Verb == cluster.Watch:
		return "watch " + l.Key, ""
	case l.Verb == cluster.GetPast:
		return fmt.Sprintf("read %s at revision %d", l.Key, l.Revision), ""
	case l.Verb == cluster.GetSynced && zab:
		return "sync and read " + l.Key, ""
	case l.Verb == cluster.GetLocal && !zab:
		return "read " + l.Key + " (serializable)", ""
	}
	return "read " + op.Work.Key, ""
}

func swapText(key, old, value string) string {
	return fmt.Sprintf("change %s from %s to %s", key, old, value)
}

// Reads reports whether the operation reads the current value of a record.
func (o *Op) Reads() bool {
	return o.Work.Verb == cluster.Get || o.Work.Verb == cluster.GetLocal || o.Work.Verb == cluster.GetSynced
}

// Succeeded reports whether the operation was answered and not refused.
func (o *Op) Succeeded() bool { return o.Outcome == sim.OK && o.Refusal == "" }

// read sets the answer from the output of a request.
func (o *Op) read(output any) {
	switch verb := o.Work.Verb; out := output.(type) {
	case *kvapi.Output:
		switch o.Server, o.Version = index(out.Server), "revision "+out.Version(); {
		case out.Code == kvapi.ErrCompacted:
			o.Refusal = "that revision is compacted"
		case out.Code == kvapi.ErrFutureRev:
			o.Refusal = "that revision does not exist yet"
		case out.Code != kvapi.OK:
			o.Refusal = "error " + out.Code.String()
		case verb == cluster.Swap && !out.Succeeded:
			o.Unchanged = o.Work.Key + " is not " + o.Work.Old
		case verb == cluster.Delete && out.Deleted == 0:
			o.Unchanged = "there was no key to delete"
		case len(out.KVs) > 0:
			o.Value = shown(out.KVs[0].Value)
		}
		if verb == cluster.GetPast {
			o.Version = fmt.Sprintf("revision %d", o.Work.Revision)
		}
	case *zkapi.Output:
		o.hasExpired = out.Code == zkapi.SessionExpired
		switch o.Server, o.Version, o.Value = index(out.Server), "zxid "+out.Version(), out.Data; {
		case out.Code == zkapi.OK:
			o.Value = shown(out.Data)
		case out.Code == zkapi.NoNode && (o.Reads() || verb == cluster.Watch || isOfKind(o.input, zkapi.Exists)):
		case out.Code == zkapi.NoNode && isOfKind(o.input, zkapi.Create):
			o.Refusal = "its parent does not exist"
		case out.Code == zkapi.NoNode:
			o.Refusal = "the znode does not exist"
		case out.Code == zkapi.NodeExists && verb == cluster.Put && o.isOfPage: // its set had found no znode
			o.Refusal = "another write has just created the znode"
		case out.Code == zkapi.NodeExists:
			o.Refusal = "the znode already exists"
		default:
			o.Refusal = "error " + out.Code.String()
		}
	case *recipe.Wrote:
		if !out.Accepted {
			o.Refusal = o.Version + " is outdated"
		}
	}
}
