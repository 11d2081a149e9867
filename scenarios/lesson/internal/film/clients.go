package film

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"schism/raft/kvapi"
	"schism/scenarios/lesson/internal/cluster"
	"schism/sim"
	"schism/sim/recipe"
	"schism/zab/zkapi"
)

// client records the step of a visible client.
func (r *recorder) client(t *sim.Record) {
	c := index(t.Node)
	m, ok := t.Machine.(*cluster.Client)
	if !ok || c >= len(r.open) {
		return
	}
	if zk := m.ZooKeeper; zk != nil {
		r.Connections[c].set(r.now, index(zk.Server()))
		r.sessions[zk.Session()] = t.Node.String()
	}
	if marked(t, "client-lost-session") {
		r.say(KindExpired, c, "%s reconnects and learns that its session has expired.", t.Node)
	}
	r.notification(t)
	for _, f := range t.Effects {
		switch op := r.open[c]; f.Kind {
		case sim.EffectInvoke:
			if op == nil || op.Line != m.Begun-1 {
				op = &Op{Client: c, Line: m.Begun - 1, Work: r.cluster.Work[c][m.Begun-1], Call: r.now}
				op.Text, _ = r.describe(op)
				r.open[c], r.Ops = op, append(r.Ops, op)
			}
			op.Return, op.Answer = Never, Answer{Outcome: sim.Unknown, Server: None}
			if w, ok := f.Value.(*recipe.Write); ok {
				op.Version = "token " + w.Token.String()
			}
		case sim.EffectReturn:
			op.Return, op.Outcome = r.now, f.Outcome
			op.read(f.Value)
		}
	}
}

// notification describes the watch events that a client receives.
func (r *recorder) notification(t *sim.Record) {
	switch c := index(t.Node); m := t.Event.Msg.(type) {
	case *kvapi.WatchResponse:
		var changes []string
		for _, e := range m.Events {
			changes = append(changes, fmt.Sprintf("%s (revision %d)", cmp.Or(e.KV.Value, "deleted"), e.KV.ModRevision))
		}
		if changes != nil {
			r.say(KindWatch, c, "%s's watch on %s reports: %s.", t.Node, m.Events[0].KV.Key, strings.Join(changes,
				", "))
		} else if m.Compacted > 0 {
			r.say(KindWatch, c, "%s's watch is canceled: the revisions that it needs are compacted.", t.Node)
		}
	case *zkapi.WatchEvent:
		r.say(KindWatch, c, "%s's watch on %s fires, and is used up: %s.", t.Node, m.Path, m.Type)
	}
}

// describe returns an operation as an imperative, and the text of the entry that it writes, if any.
func (r *recorder) describe(op *Op) (text, entry string) {
	switch l, zab := op.Work, r.cluster.ZAB; {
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

// writer returns the latest operation of a client that writes an entry with the given text, or nil.
func (r *recorder) writer(client, text string) *Op {
	for _, op := range slices.Backward(r.Ops) {
		if _, entry := r.describe(op); op.Name() == client && entry == text {
			return op
		}
	}
	return nil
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
			o.Value = out.KVs[0].Value
		}
		if verb == cluster.GetPast {
			o.Version = fmt.Sprintf("revision %d", o.Work.Revision)
		}
	case *zkapi.Output:
		switch o.Server, o.Version, o.Value = index(out.Server), "zxid "+out.Version(), out.Data; {
		case out.Code == zkapi.OK || out.Code == zkapi.NoNode && (o.Reads() || verb == cluster.Watch):
		case out.Code == zkapi.NoNode:
			o.Refusal = "the znode does not exist"
		case out.Code == zkapi.NodeExists && verb == cluster.Put: // its set found no znode, so it tried a create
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
