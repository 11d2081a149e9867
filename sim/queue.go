package sim

import (
	"math/bits"
	"slices"
)

// pendingKind tells what happens when a pending entry is due.
type pendingKind uint8

const (
	pendNothing     pendingKind = iota // cancelled
	pendStart                          // a node starts
	pendDatagram                       // a datagram arrives
	pendArrived                        // a datagram that has arrived already waits for its process
	pendTimer                          // a timer may run out
	pendTask                           // a task has its turn
	pendSyncDone                       // the running sync ends
	pendAnswer                         // the next answer to a sync is told
	pendReadDone                       // a read ends
	pendWriteFail                      // a failed write is told
	pendFault                          // a planned fault
	pendStream                         // the head of one direction of a channel arrives
	pendReset                          // the word that the other end of a channel is gone arrives
	pendBroken                         // a channel breaks by a fault
	pendDialTimeout                    // a dialer gives up
	pendNews                           // a node learns something about a channel
	pendIdle                           // a node is not busy any more
	pendBackup                         // all disks are copied
	pendStall                          // a goroutine has stopped, or continues
)

// pending is one scheduled happening. Which fields matter depends on kind.
type pending struct {
	msg Message
	// sum is the digest of msg, or a token.
	sum Digest
	// life is the incarnation that it is meant for, 0 for any.
	life uint32
	// aux is a timer's generation, the event that sent a datagram, or an index: of a fault, a backup, a channel, a
	// stored read or error.
	aux  uint32
	dest uint16
	from NodeID
	kind pendingKind
	// id is a timer, a task, an end of a channel, a kind of news, or which copy of a datagram it is.
	id uint8
	// serial is the value of link.sent when a datagram left.
	serial uint16
}

// entry is one place in the heap: the packed key and the slot of the pending it stands for.
type entry struct {
	key  uint64
	slot uint32
}

// sequenceBits is how much of the key orders entries of one instant by insertion. Should it wrap within
// an instant, only the order in which the chooser is offered them changes.
const sequenceBits = 20

// maxSoon bounds the sorted part of a queue, in which an insertion takes linear time.
const maxSoon = 32

// queue holds the scheduled events as packed keys over a slab of values. Most events are messages that are due before
// almost all others, so the earliest keys are in a short sorted list, and the rest in a bottom-up binary heap.
type queue struct {
	// soon is sorted with the earliest entry last. No entry of heap is earlier than one of soon.
	soon     []entry
	heap     []entry
	slab     []pending
	free     []uint32
	sequence uint64
}

func (q *queue) reset() {
	clear(q.slab)
	q.soon, q.heap, q.slab, q.free, q.sequence = q.soon[:0], q.heap[:0], q.slab[:0], q.free[:0], 0
}

// store puts p into the slab and returns its slot.
func (q *queue) store(p *pending) uint32 {
	if n := len(q.free); n > 0 {
		slot := q.free[n-1]
		q.free = q.free[:n-1]
		q.slab[slot] = *p
		return slot
	}
	q.slab = append(q.slab, *p)
	return uint32(len(q.slab) - 1)
}

// release frees slot. Its message stays reachable until the slot is used again.
func (q *queue) release(slot uint32) {
	q.slab[slot].kind = pendNothing // dropFlying looks for what is in flight
	q.free = append(q.free, slot)
}

// push schedules slot at the instant at, 0 ≤ at ≤ MaxTime.
func (q *queue) push(at Time, slot uint32) {
	e := entry{uint64(at)<<sequenceBits | q.sequence&(1<<sequenceBits-1), slot}
	q.sequence++
	if len(q.soon) == maxSoon {
		for i := range q.soon {
			q.pushHeap(q.soon[maxSoon-1-i])
		}
		q.soon = q.soon[:0]
	}
	if len(q.heap) > 0 && q.heap[0].key <= e.key {
		q.pushHeap(e)
		return
	}
	q.soon = append(q.soon, e)
	soon, i := q.soon, len(q.soon)-1
	for ; i > 0 && soon[i-1].key <= e.key; i-- {
		soon[i] = soon[i-1]
	}
	soon[i] = e
}

// first returns the instant of the earliest entry, or Never if the queue is empty.
func (q *queue) first() Time {
	if n := len(q.soon); n > 0 {
		return Time(q.soon[n-1].key >> sequenceBits)
	}
	if len(q.heap) > 0 {
		return Time(q.heap[0].key >> sequenceBits)
	}
	return Never
}

// pop removes the earliest entry and returns its slot; the queue must not be empty.
func (q *queue) pop() uint32 {
	if len(q.soon) == 0 {
		q.refill()
	}
	n := len(q.soon) - 1
	slot := q.soon[n].slot
	q.soon = q.soon[:n]
	return slot
}

// refill moves the earliest entries of the heap into the empty list, so that later timers find their place there too.
func (q *queue) refill() {
	for len(q.heap) > 0 && len(q.soon) < maxSoon/2 {
		q.soon = append(q.soon, q.popHeap())
	}
	slices.Reverse(q.soon)
}

func (q *queue) pushHeap(e entry) {
	q.heap = append(q.heap, e)
	h, i := q.heap, len(q.heap)-1
	for i > 0 {
		parent := (i - 1) / 2
		if h[parent].key <= e.key {
			break
		}
		h[i] = h[parent]
		i = parent
	}
	h[i] = e
}

func (q *queue) popHeap() entry {
	h := q.heap
	top := h[0]
	n := len(h) - 1
	last := h[n]
	h = h[:n]
	q.heap = h
	if n == 0 {
		return top
	}
	// Walk the hole down to a leaf, then let the last entry rise from there: it mostly belongs low.
	hole := 0
	for {
		child := 2*hole + 1
		if child >= n {
			break
		}
		if right := child + 1; right < n {
			// The borrow is 1 if the right child is earlier. A branch would be mispredicted half of the time.
			_, borrow := bits.Sub64(h[right].key, h[child].key, 0)
			child += int(borrow)
		}
		h[hole] = h[child]
		hole = child
	}
	for hole > 0 {
		parent := (hole - 1) / 2
		if h[parent].key <= last.key {
			break
		}
		h[hole] = h[parent]
		hole = parent
	}
	h[hole] = last
	return top
}
