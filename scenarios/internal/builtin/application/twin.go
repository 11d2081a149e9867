package application

import "schism/checker"

// This file tests Restore without the help of the network. Servers restore a snapshot only after a crash, or when they
// have lost many messages. The twin applies the same log as the reference, and is restored all the time.

// twin is a pair of machines that take turns. One applies the log while the other falls behind. The second then
// restores the snapshot of the first, and takes over.
//
// That shows a Restore which keeps old keys, or which leaves a cache as it was. Since each snapshot comes from a
// restored machine, a loss stays until a reply shows it, even if snapshots cannot be compared.
type twin struct {
	active, behind *replica
	turns          int
}

// earlyTurns is the position up to which the machines take turns after each entry. A shrunk log is that short, and its
// failure must not depend on the distance to the next checkpoint.
const earlyTurns = 8

// rareSnapshots is the setting snapshot-every from which there are no early turns. A test chooses such a value if its
// machine cannot restore a snapshot yet.
const rareSnapshots = 100

// newEvery is the number of turns after which a new machine is restored, as after a crash.
const newEvery = 3

// followWithTwin applies e, the last entry of the log, to the twin.
func (l *ledger) followWithTwin(e *entry) {
	t := &l.twin
	if !l.isComparing() {
		return
	}
	if t.active == nil {
		t.active = &replica{machine: l.app.New()}
	}

	t.active.applied = e.position
	if e.call != nil {
		if reply := l.applyTo(t.active, e.call); !isEqual(e.reply, reply) {
			l.diagnose(t.active, differentReplies(e.position, e.reply, reply))
		}
	}
	isEarly := e.position <= earlyTurns && l.snapshotEvery > 0 && l.snapshotEvery < rareSnapshots
	if l.isComparing() && (isEarly || l.isCheckpoint(e.position)) {
		l.takeTurn(t, e.position)
	}
}

// takeTurn lets the machine that has fallen behind continue from the position p.
func (l *ledger) takeTurn(t *twin, p checker.Position) {
	snapshot := l.snapshotAt(t.active)
	l.compareState(t.active, snapshot)
	if !l.isComparing() {
		return
	}

	if t.turns%newEvery == 0 {
		t.behind = &replica{machine: l.app.New()}
	}
	t.turns++
	t.active, t.behind = t.behind, t.active
	l.restoreTo(t.active, p, snapshot)
}
