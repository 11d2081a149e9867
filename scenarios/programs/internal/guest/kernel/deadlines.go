//go:build linux && (amd64 || arm64)

package kernel

import (
	"cmp"
	"container/heap"
	"slices"
)

// deadlines orders the sockets by their next timers, so that a step does not visit the idle ones.
//
// For each socket with a timer, either the socket is in changed, or it is in the heap with a time that is not later
// than the timer. So code that adds a timer, or makes one earlier, must call [Kernel.reschedule]. Code that removes or
// postpones one need not: the time of a socket is checked when that reaches the top.
type deadlines struct {
	heap    socketHeap
	changed []*socket
}

// socketTimer is the part of a socket that belongs to [deadlines].
type socketTimer struct {
	// due is the time of the socket in the heap, and index its place there. due is 0 if it is not in the heap.
	due       int64
	index     int
	isChanged bool
}

// reschedule records that the timers of s may change before the goroutines next block.
func (k *Kernel) reschedule(s *socket) {
	if !s.timer.isChanged {
		s.timer.isChanged = true
		k.deadlines.changed = append(k.deadlines.changed, s)
	}
}

// waitForSocket blocks until s has an event in a direction. A deadline is a timer only while a goroutine waits.
func (k *Kernel) waitForSocket(s *socket, direction int) {
	k.reschedule(s)
	k.wait(&s.events[direction].queue)
}

// timerOf returns the time of the next timer of s, or 0. A socket without a descriptor has none.
func (k *Kernel) timerOf(s *socket) (next int64) {
	for _, d := range s.fds {
		next = earlier(next, k.connectionTimer(s))
		for direction, at := range d.deadline {
			if len(s.events[direction].queue) > 0 {
				next = earlier(next, at)
			}
		}
	}
	return next
}

// nextSocket returns the socket with the earliest timer, or nil.
func (k *Kernel) nextSocket() *socket {
	d := &k.deadlines
	for _, s := range d.changed {
		s.timer.isChanged = false
		d.heap.move(s, k.timerOf(s))
	}
	clear(d.changed)
	d.changed = d.changed[:0]
	for len(d.heap) > 0 {
		s := d.heap[0]
		due := k.timerOf(s)
		if due == s.timer.due {
			return s
		}
		d.heap.move(s, due)
	}
	return nil
}

// expireSockets handles the timers of sockets that are due, in the order of their descriptors. It returns the time of
// the next one, or 0.
func (k *Kernel) expireSockets() int64 {
	var due []*descriptor
	for s := k.nextSocket(); s != nil && s.timer.due <= k.now; s = k.nextSocket() {
		due = append(due, s.fds...)
		k.deadlines.heap.move(s, 0)
	}
	slices.SortFunc(due, func(a, b *descriptor) int {
		return cmp.Or(cmp.Compare(a.pid, b.pid), cmp.Compare(a.number, b.number))
	})
	for _, d := range due {
		s := d.socket()
		k.expireDeadlines(d, s)
		k.expireConnection(s)
		k.reschedule(s)
	}
	if s := k.nextSocket(); s != nil {
		return s.timer.due
	}
	return 0
}

// socketHeap implements [heap.Interface].
type socketHeap []*socket

// move gives s a new time, of which 0 is none.
func (h *socketHeap) move(s *socket, due int64) {
	before := s.timer.due
	s.timer.due = due
	switch {
	case due == before:
	case before == 0:
		heap.Push(h, s)
	case due == 0:
		heap.Remove(h, s.timer.index)
	default:
		heap.Fix(h, s.timer.index)
	}
}

func (h socketHeap) Len() int           { return len(h) }
func (h socketHeap) Less(i, j int) bool { return h[i].timer.due < h[j].timer.due }

func (h socketHeap) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].timer.index = i
	h[j].timer.index = j
}

func (h *socketHeap) Push(x any) {
	s := x.(*socket)
	s.timer.index = len(*h)
	*h = append(*h, s)
}

func (h *socketHeap) Pop() any {
	last := len(*h) - 1
	s := (*h)[last]
	*h = slices.Delete(*h, last, last+1)
	return s
}
