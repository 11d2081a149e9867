package application

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/values"
	"schism/sim"
)

// ledger is the record of one run. It applies each committed entry to a machine of its own, the reference, which is
// never restored from a snapshot. It compares every reply and every snapshot of the servers with those of the
// reference, so even a single server can show that its snapshot lacks something.
type ledger struct {
	app           *App
	run           *harness.Run
	snapshotEvery int
	// losesReplies makes the servers cause copies of requests.
	losesReplies bool
	// comparesReplicas is set unless the run is judged from outside.
	comparesReplicas bool

	// calls holds the requests that servers have received, by the events of their calls.
	calls map[uint64]*call
	// snapshots holds the first snapshot that a server has taken for each replica.chain.
	snapshots map[sim.Digest][]byte
	// replicas lists the last incarnation of each server.
	replicas []*replica

	// proposed lists the calls of each client that a server has proposed, if losesReplies is set.
	proposed map[sim.NodeID][]*call

	reference Machine
	twin      twin
	// activity is the current call of a server's machine or of the twin.
	activity activity
	// log lists the entries that the reference has applied; log[0] is at position 1.
	log []*entry
	// strays lists the entries that servers have applied after a split-brain, when there was no common log any more.
	strays []*entry
	// newest maps each client to the highest number of its requests in the log.
	newest map[sim.NodeID]uint64
	// dated is the number of entries that have their event.
	dated int

	findings
}

// call is an operation of a client.
type call struct {
	*request
	app *App
	// data is the data of its entries.
	data []byte
	// copies lists its entries. It has more than one if the client has sent the request again.
	copies []*entry
}

func (c *call) applyTo(m Machine) any { return m.Apply(c.Client, c.Number, unwrap(c.Op)) }

// entry is a committed entry with the results of the reference.
type entry struct {
	position checker.Position
	// call is nil for an entry of the protocol.
	call  *call
	reply any
	// snapshot is nil unless it was needed.
	snapshot []byte
	// isOld is set if the log already has this request, or a later one of its client. A machine may ignore such an
	// entry, and its reply may then be meaningless. hasChanged is set if an old entry has changed the snapshot.
	isOld, hasChanged bool
	// isLate is set if the log already has a later request of its client.
	isLate bool
	// seq and at belong to the first event in which a server has applied the entry.
	seq uint64
	at  sim.Time
}

// callOf returns the call of a request, which it records if that is new.
func (l *ledger) callOf(r *request) *call {
	key := harness.CallSeqOf(r)
	if l.calls[key] == nil {
		l.calls[key] = &call{request: r, app: l.app}
	}
	return l.calls[key]
}

// start records a new incarnation of a server.
func (l *ledger) start(r *replica) {
	if l.reference == nil {
		l.reference = l.app.New()
	}
	l.replicas = slices.DeleteFunc(l.replicas, func(old *replica) bool { return old.id == r.id })
	l.replicas = append(l.replicas, r)
}

// last returns the position of the reference.
func (l *ledger) last() checker.Position { return checker.Position(len(l.log)) }

// isCheckpoint reports whether each server takes a snapshot after it has applied the position p.
func (l *ledger) isCheckpoint(p checker.Position) bool {
	return l.snapshotEvery > 0 && int(p)%l.snapshotEvery == 0
}

// applied records that r has applied an entry. c is nil for an entry of the protocol.
func (l *ledger) applied(r *replica, c *call, reply any) {
	if l.strays == nil && r.applied == l.last()+1 {
		l.extend(c)
	}

	if l.strays != nil || r.applied > l.last() || l.log[r.applied-1].call != c {
		e := &entry{position: r.applied, call: c, reply: reply}
		l.strays = append(l.strays, e)
		if c != nil {
			c.copies = append(c.copies, e)
		}
	} else if want := l.log[r.applied-1].reply; l.isComparing() && !isEqual(want, reply) {
		l.diagnose(r, differentReplies(r.applied, want, reply))
	}
}

// extend applies the next entry to the reference.
func (l *ledger) extend(c *call) {
	e := &entry{position: l.last() + 1, call: c}
	if c != nil {
		var before []byte
		e.isOld = c.Number <= l.newest[c.Client]
		e.isLate = c.Number < l.newest[c.Client]
		showsChange := e.isOld && !l.hasVaryingSnapshots
		if showsChange {
			before = l.snapshotAt(&replica{machine: l.reference, applied: l.last()})
		}
		e.reply = c.applyTo(l.reference)
		e.hasChanged = showsChange && !bytes.Equal(before, l.reference.Snapshot())
		l.newest[c.Client] = max(l.newest[c.Client], c.Number)
		c.copies = append(c.copies, e)
	}

	l.log = append(l.log, e)
	if l.isCheckpoint(e.position) && !l.hasVaryingSnapshots {
		e.snapshot = l.snapshotAt(&replica{machine: l.reference, applied: e.position})
	}
	l.followWithTwin(e)
}

// applyTo applies c to the machine of r, whose position is already that of the entry.
func (l *ledger) applyTo(r *replica, c *call) any {
	l.activity = activity{r, "Apply", c}
	reply := c.applyTo(r.machine)
	l.activity = activity{}
	return reply
}

// snapshotAt returns the snapshot of the machine of r.
func (l *ledger) snapshotAt(r *replica) []byte {
	l.activity = activity{replica: r, method: "Snapshot"}
	snapshot := snapshotOf(r.machine)
	l.activity = activity{}
	return snapshot
}

// restoreTo restores r from a snapshot of the position p.
func (l *ledger) restoreTo(r *replica, p checker.Position, snapshot []byte) {
	r.restores = append(r.restores, restore{from: r.applied, to: p, snapshot: snapshot})
	r.applied = p
	l.activity = activity{replica: r, method: "Restore"}
	r.machine.Restore(bytes.Clone(snapshot))
	l.compareState(r, l.snapshotAt(r))
}

// save takes a snapshot of r.
func (l *ledger) save(r *replica) {
	snapshot := l.snapshotAt(r)
	l.compareState(r, snapshot)
	if l.snapshots[r.chain] == nil {
		l.snapshots[r.chain] = snapshot
	}
}

// load restores r from the snapshot for r.chain, which is at the position p.
func (l *ledger) load(r *replica, p checker.Position) { l.restoreTo(r, p, l.snapshots[r.chain]) }

// isComparing reports whether a difference between a server and the reference would be news.
func (l *ledger) isComparing() bool {
	return l.comparesReplicas && l.strays == nil && l.divergence == nil && l.nondeterminism == nil
}

// compareState compares the current snapshot of r with that of the reference at the same position.
func (l *ledger) compareState(r *replica, snapshot []byte) {
	if !l.isComparing() || l.hasVaryingSnapshots || r.applied == 0 || r.applied > l.last() {
		return
	}

	e := l.log[r.applied-1]
	switch {
	case e.snapshot != nil:
	case e.position == l.last():
		e.snapshot = snapshotOf(l.reference)
	default:
		e.snapshot = snapshotOf(l.machineAt(e.position))
	}
	if !bytes.Equal(e.snapshot, snapshot) {
		l.diagnose(r, differentSnapshots(e.position, e.snapshot, snapshot))
	}
}

// Observe implements [sim.Observer]. It records the events that a report cites, and ends a run whose replicas differ.
func (l *ledger) Observe(v sim.View, s *sim.StepInfo) error {
	v.Subscribe(l, sim.TopicApply|sim.TopicMessage)
	for ; l.dated < len(l.log); l.dated++ {
		e := l.log[l.dated]
		e.seq, e.at = s.Seq, s.At
		if l.run.Told() && e.call != nil && e != e.call.copies[0] {
			l.run.Note(s, fmt.Sprintf("%s applies %s at position %d; the request is also at %d", s.Node, e.name(),
				e.position, e.call.copies[0].position))
		}
	}

	if l.divergence != nil {
		return l.divergence
	}
	return nil
}

// snapshotOf returns a snapshot that is not nil, and that the machine cannot change.
func snapshotOf(m Machine) []byte { return append([]byte{}, m.Snapshot()...) }

// isEqual reports whether two replies are equal. Their texts decide about values such as NaN, which equal nothing.
func isEqual(a, b any) bool {
	return reflect.DeepEqual(a, b) || reflect.TypeOf(a) == reflect.TypeOf(b) && values.Format(a) == values.Format(b)
}
