package wire

import "strings"

// Goroutines is the answer to a Stacks record.
type Goroutines struct {
	// Stacks is the report of the Go runtime.
	Stacks string
	// Waiters is sorted by the numbers of the goroutines.
	Waiters []Waiter
}

// GoroutinesOf returns the content of the answer to a Stacks record.
func GoroutinesOf(answer Frame) (all Goroutines) {
	for r := range answer.Records() {
		switch r.Op {
		case Stacks:
			all.Stacks = string(r.Data)
		case Blocked:
			all.Waiters = append(all.Waiters, WaiterOf(r))
		}
	}
	return all
}

// Waiter is the content of a Blocked record: a goroutine that waits for a channel or for the package sync. In a server,
// it may also wait in the kernel, or sleep.
type Waiter struct {
	Goroutine int64
	Test      int
	// ForLock is set if it waits for a mutex. Leaked is set if no goroutine that can run has a reference to the object
	// for which it waits. Settled is set if all goroutines have blocked after the tests, and no timer was pending.
	ForLock, Leaked, Settled bool
	// Since is the time at which the wait has begun. IsLate is set if that was long after the end of the tests. IsLong
	// is set in a server or a child process if that was more than LongWait ago.
	Since          int64
	IsLate, IsLong bool
	// HasTimer is set in a server if it sleeps, or if one of its channels is that of a running timer.
	HasTimer bool
	// Holders lists the holders of its mutex, the oldest first. In a server, Receivers lists the goroutines that have
	// served the channels to which it wants to send.
	Holders, Receivers []Holder
}

// LongWait is the time, in nanoseconds, after which a goroutine is suspected to be stuck.
const LongWait = 1_000_000_000

// Holder is a goroutine that has taken a mutex, which has not been released since, or one that has served a channel.
type Holder struct {
	Goroutine int64
	// Since is the time at which it has taken the mutex, and Reads is set if it has done so for reading.
	Since int64
	Reads bool
	// HandsOver is set if another goroutine has earlier released a lock that the same call had taken.
	HandsOver bool
	// Call is the line at which it has taken the mutex or has received. It is zero in the standard library.
	Call Caller
}

// WrapsLock reports whether the name of a function suggests that it only takes a lock for its caller. Its line would be
// the same for every hang of a program.
func WrapsLock(function string) bool {
	name := strings.ToLower(function)
	return strings.HasSuffix(name, ".lock") || strings.HasSuffix(name, ".rlock")
}

// Record returns w as a record. Its Data ends with a nested record for each holder and each receiver.
func (w Waiter) Record() Record {
	var nested Frame
	for _, h := range w.Holders {
		nested.Add(h.record(false))
	}
	for _, h := range w.Receivers {
		nested.Add(h.record(true))
	}
	flags := pack(w.ForLock, w.Leaked, w.Settled, w.IsLate, w.IsLong, w.HasTimer)
	return Record{Op: Blocked, A: w.Goroutine, B: int64(w.Test), C: flags,
		Data: append(appendNumbers(nil, w.Since), nested...)}
}

func (h Holder) record(isReceiver bool) Record {
	flags := pack(isReceiver, h.Reads, h.HandsOver)
	return Record{A: h.Goroutine, B: flags, C: int64(h.Call.Line), S: h.Call.Function,
		Data: append(appendNumbers(nil, h.Since), h.Call.File...)}
}

// WaiterOf returns the content of a Blocked record.
func WaiterOf(r Record) Waiter {
	w := Waiter{Goroutine: r.A, Test: int(r.B)}
	unpack(r.C, &w.ForLock, &w.Leaked, &w.Settled, &w.IsLate, &w.IsLong, &w.HasTimer)
	for nested := range Frame(cutNumbers(r.Data, &w.Since)).Records() {
		h := Holder{Goroutine: nested.A, Call: Caller{Function: nested.S, Line: int(nested.C)}}
		h.Call.File = string(cutNumbers(nested.Data, &h.Since))
		var isReceiver bool
		unpack(nested.B, &isReceiver, &h.Reads, &h.HandsOver)
		if isReceiver {
			w.Receivers = append(w.Receivers, h)
		} else {
			w.Holders = append(w.Holders, h)
		}
	}
	return w
}
