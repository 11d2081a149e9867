//go:build linux && (amd64 || arm64)

package kernel

import (
	"math/rand/v2"
	"slices"
	"syscall"
	"testing"
	"unsafe"
)

// wakeLog is a runtime in which Park returns at once, and leaves a new waiter behind.
type wakeLog struct {
	Runtime
	woken []unsafe.Pointer
}

func (*wakeLog) Current() Goroutine        { return Goroutine{} }
func (*wakeLog) Park(slot *unsafe.Pointer) { *slot = unsafe.Pointer(new(int)) }
func (w *wakeLog) Ready(g unsafe.Pointer)  { w.woken = append(w.woken, g) }

// scanDeadlines visits all descriptors. It returns the waiters that are due, and the next deadline of the others.
func scanDeadlines(k *Kernel) (due []unsafe.Pointer, next int64) {
	for _, d := range k.fds {
		for direction := 0; direction < 2 && d.socket() != nil; direction++ {
			at := d.deadline[direction]
			var waiters []unsafe.Pointer
			for _, w := range d.socket().events[direction].queue {
				waiters = append(waiters, w.goroutine)
			}
			switch {
			case at == 0 || len(waiters) == 0 || slices.Contains(due, waiters[0]):
			case at <= k.now:
				due = append(due, waiters...)
			default:
				next = earlier(next, at)
			}
		}
	}
	return due, next
}

func TestDeadlinesExpireAsInAScanOfAllDescriptors(t *testing.T) {
	log := new(wakeLog)
	k := New(log, new(Controls))
	r := rand.New(rand.NewPCG(1, 2))
	expired := 0
	for step := range 50_000 {
		fd := uintptr(3 + r.IntN(12))
		d := k.descriptor(fd)
		switch action := r.IntN(20); {
		case d == nil:
			k.install(new(socket), syscall.O_RDWR)
		case action == 0:
			k.close(fd)
		case action == 1 && len(k.openDescriptors()) < 15:
			k.duplicate(d.description, 0, false)
		case action < 4:
			k.notify(d.socket(), r.IntN(2))
		case action < 10:
			k.waitForSocket(d.socket(), r.IntN(2))
		case action < 16:
			mode := uintptr("rw"[r.IntN(2)])
			k.pollCall(&Call{trap: pollDeadline, arg: [6]uintptr{fd, mode, uintptr(r.IntN(40) - 1)}})
		default:
			k.now += r.Int64N(5)
			log.woken = nil
			due, _ := scanDeadlines(k)
			got := k.expire()
			if _, want := scanDeadlines(k); got != want || !slices.Equal(log.woken, due) {
				t.Fatalf("step %d: got the time %d and the waiters %v, want %d and %v", step, got, log.woken, want, due)
			}
			expired += len(due)
		}
	}
	if expired < 1000 {
		t.Errorf("only %d waiters have expired", expired)
	}
}
