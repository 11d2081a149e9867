package film

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"time"

	"schism/scenarios/tool/lesson/internal/cluster"
	"schism/sim"
)

// callOf returns the sentence on the call of an operation.
func (r *recorder) callOf(op *Op) Beat {
	text := fmt.Sprintf("%s asks to %s.", op.Name(), op.Text)
	if op.isOther() {
		text = fmt.Sprintf("%s sends “%s”.", op.Name(), op.Text)
	}
	if _, entry := r.describe(op); entry != "" {
		text += r.describeShortfall(op)
	}
	return Beat{At: op.Call, Kind: KindAsk, Who: op.Client, Text: text, Stop: op.Written}
}

// narrateResult adds the badges of an operation and the sentence on its end, after the run.
func (r *recorder) narrateResult(op *Op) {
	_, entry := r.describe(op)
	r.setBadge(op, Badge{State: "… waits"}, op.Call, op.Return)
	if op.Return == Never {
		return
	}
	if op.Reads() && op.Succeeded() {
		op.Missed = r.missed(op)
	}
	badge, text := r.outcome(op, entry != "" || op.Work.Verb == cluster.Store)
	if !op.Written && op.Outcome == sim.OK && (op.isOther() || op.Refusal != "") {
		badge = Badge{State: "✓ answered"} // a hash, or an error that a drawn operation provokes, is no trouble
	}
	r.now = op.Return
	r.say(KindAnswer, op.Client, "%s", text).Stop = op.Written
	r.setBadge(op, badge, op.Return, Never)
}

// describeShortfall returns a sentence on the missing votes if the client of a write reaches only a frozen side.
func (r *recorder) describeShortfall(op *Op) string {
	n := r.Network.At(op.Call)
	home := n.Homes[op.Client]
	if home == None || n.Sides[home].Live {
		return ""
	}
	if server, isRoaming := n.roaming[op.Client]; isRoaming { // it may still try another side
		if server == None {
			return ""
		}
		return fmt.Sprintf(" It turns to %s, whose side is frozen.", Names(server))
	}

	side := n.Sides[home]
	switch server := r.Connections[op.Client].At(op.Call); {
	case server != None && n.SideOf(server) != home:
		return fmt.Sprintf(" %s is connected to %s, which it cannot reach.", op.Name(), Names(server))
	case r.hasRules:
		return fmt.Sprintf(" Its side has %s, which the rules do not let both elect a leader and commit.", side.Tally)
	case side.Rule != "":
		return fmt.Sprintf(" A commit needs %s, and its side has %s.", side.Rule, side.Tally)
	case side.Votes >= side.Need && side.Votes < side.Elect:
		return fmt.Sprintf(" A new leader needs %d votes, and its side has %s.", side.Elect, side.Tally)
	case side.Votes >= side.Need: // its servers are no members by their own lists
		return ""
	case side.Voters < len(r.Servers):
		return fmt.Sprintf(" A commit needs %d, and its side has %s.", side.Need, side.Tally)
	}

	who, reach := "no server on its side is in contact with more than", side.Reach
	if side.Leader != None {
		who, reach = Names(side.Leader)+" is in contact with only", n.Reach[side.Leader]
	}
	return fmt.Sprintf(" A commit needs %d of %d, and %s %d, itself included.", side.Need, side.Voters, who, reach)
}

// setBadge sets the badge of an operation during a period. A write without a reason gets the state of its copies.
func (r *recorder) setBadge(op *Op, b Badge, from, to sim.Time) {
	if _, entry := r.describe(op); entry == "" || b.Reason != "" {
		op.Badge.set(from, b)
		return
	}

	var changes []sim.Time
	for _, e := range op.entries {
		changes = append(append(changes, e.moves...), e.Committed)
	}
	slices.Sort(changes)
	changes = slices.DeleteFunc(changes, func(at sim.Time) bool { return at <= from || at >= to })

	for _, at := range slices.Insert(changes, 0, from) {
		state := b.State
		if state == unknown {
			state += r.fateOf(op, at)
		}
		op.Badge.set(at, Badge{state, r.copies(op, at)})
	}
}

// unknown is the state of a write that has ended without a result.
const unknown = "? unknown"

// fateOf returns what the viewer knows of a write at a time, although its client does not, or "".
func (r *recorder) fateOf(op *Op, at sim.Time) string {
	isCommitted := func(e *Entry) bool { return e.Committed <= at && r.Holders(e, at) != nil }
	mayLast := func(e *Entry) bool { return r.Holders(e, at) != nil || slices.Max(e.moves) > at }
	switch {
	case slices.ContainsFunc(op.entries, isCommitted):
		if verb := op.Work.Verb; op.isOther() || verb == cluster.Swap || verb == cluster.Compact {
			return "" // the store may refuse it, although its entry is committed
		}
		return " (kept)"
	case slices.ContainsFunc(op.entries, mayLast):
		return ""
	}
	return " (gone)"
}

// copies describes the logs that have a write. Of several entries, a committed one counts, or else the latest.
func (r *recorder) copies(op *Op, at sim.Time) string {
	text := "in no log"
	for _, e := range op.entries {
		holders := r.Holders(e, at)
		where := "on " + Names(holders...)
		if len(holders) > 3 {
			where = fmt.Sprintf("on %d servers", len(holders))
		}
		switch {
		case holders == nil:
		case e.Committed > at:
			text = "uncommitted, " + where
		case op.Succeeded() && op.Return <= at:
			return where
		default:
			return "committed, " + where
		}
	}
	return text
}

// missed returns the last write that was committed before a read began, if the read returned neither its value nor that
// of a write committed during the read.
func (r *recorder) missed(op *Op) *Entry {
	var newest *Entry
	writes := r.writes[op.Work.Key]
	count := sort.Search(len(writes), func(k int) bool { return writes[k].Committed > op.Return })
	for _, e := range slices.Backward(writes[:count]) {
		if e.Op.Work.Value == op.Value {
			break
		}
		if e.Committed < op.Call && e.Op.Refusal == "" {
			newest = e
			break
		}
	}
	if newest == nil || op.isOfPage {
		return newest
	}

	// If the server has applied that write, then a transaction, a lease or a probe has changed the record since.
	for _, at := range []sim.Time{op.Call, op.Return} {
		if slices.Contains(r.Holders(newest, at), op.Server) && r.Stores[op.Server].At(at).Applied >= newest.Index {
			return nil
		}
	}
	return newest
}

// outcome returns the final badge and sentence of an operation.
func (r *recorder) outcome(op *Op, writes bool) (Badge, string) {
	client, server := op.Name(), "The storage"
	if op.Server != None {
		server = Names(op.Server)
	}
	request := fmt.Sprintf("%s's request to %s", client, op.Text)
	if op.isOther() {
		request = fmt.Sprintf("%s's request “%s”", client, op.Text)
	}

	switch verb := op.Work.Verb; {
	case op.Outcome == sim.Failed && op.hasExpired:
		return Badge{"✕ failed", "the session has expired"}, request + " fails with SessionExpired: it has no effect."
	case op.Outcome != sim.OK:
		state, predicate := op.withoutResult(writes)
		return r.withRejection(op, request, Badge{State: state}, request+" "+predicate)
	case op.Refusal != "":
		text := fmt.Sprintf("%s refuses %s: %s.", server, request, op.Refusal)
		if verb == cluster.Put && r.cluster.ZAB && op.isOfPage {
			text += " ZooKeeper has no request that either creates or updates, so a client must try again."
		}
		return Badge{"✕ refused", op.Refusal}, text
	case op.isOther():
		return Badge{State: "→ " + op.Value}, fmt.Sprintf("%s answers %s: %s", server, request, op.otherResult())
	case op.Unchanged != "":
		return Badge{"✓ no change", op.Unchanged},
			fmt.Sprintf("%s confirms %s (%s). It changed nothing: %s.", server, request, op.Version, op.Unchanged)
	case verb == cluster.Store:
		return Badge{"✓ accepted", op.Version}, fmt.Sprintf("The storage accepts %s's write with %s.", client,
			op.Version)
	case verb == cluster.Watch:
		return Badge{State: "✓ set"}, fmt.Sprintf("%s has set a watch on %s.", client, op.Work.Key)
	case verb == cluster.Lock:
		return Badge{"✓ got the lock", op.Version}, fmt.Sprintf("%s gets the lock, with %s.", client, op.Version)
	case writes:
		return Badge{State: "✓ committed"}, fmt.Sprintf("%s confirms %s (%s).", server, request, op.Version)
	}
	value := cmp.Or(op.Value, "not found")
	source := fmt.Sprintf("from %s, %s", server, op.Version)
	text := fmt.Sprintf("%s answers %s: %s (%s).", server, client, op.Result(), op.Version)
	if op.Missed != nil {
		value += ", stale"
		text += fmt.Sprintf(" That is stale: %s was committed before %s asked.", op.Missed, client)
	}
	if op.Missed != nil && !r.cluster.ZAB && r.Stores[op.Server].At(op.Return).Copy == NotApplied {
		text += fmt.Sprintf(" %s has not rebuilt its copy since its restart; real etcd keeps it on disk.", server)
	}
	return Badge{"→ " + value, source}, text
}

// withoutResult returns the state of an operation that has got no answer, and the end of the sentence on it.
func (o *Op) withoutResult(writes bool) (state, predicate string) {
	switch {
	case !writes && !o.isOfPage: // such a client may give up at the first refusal
		return "✕ no result", "ends without a result."
	case !writes:
		return "✕ timed out", "gets no result in time."
	case o.Outcome == sim.Failed:
		return "✕ failed", "fails: no server has accepted it."
	}
	return unknown, "ends without a result. It may or may not take effect."
}

// recent is the longest time for which a result is shown as new.
const recent = 900 * time.Millisecond

// dateResults sets Op.Old. A fault ends the period early, or a side that has just frozen would show a new commit. So
// does a side that freezes without a fault, as it does when its leader adds a member that is down.
func (r *recorder) dateResults() {
	var faults []sim.Time
	for _, b := range r.Beats {
		if b.Kind == KindFault {
			faults = append(faults, b.At)
		}
	}
	slices.Sort(faults)

	for _, op := range r.Ops {
		op.Old = op.Return.Add(recent)
		if next, _ := slices.BinarySearch(faults, op.Return+1); next < len(faults) {
			op.Old = min(op.Old, faults[next])
		}

		if r.Network.At(op.Return).IsFrozenAt(op.Client) {
			continue
		}
		for _, n := range r.Network.after(op.Return) {
			if n.At >= op.Old || n.Is.IsFrozenAt(op.Client) {
				op.Old = min(op.Old, n.At)
				break
			}
		}
	}
}
