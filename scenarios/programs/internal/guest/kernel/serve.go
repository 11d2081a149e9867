//go:build linux && (amd64 || arm64)

package kernel

import (
	"slices"
	"syscall"
	"unsafe"

	"schism/scenarios/programs/internal/guest/wire"
)

// The kernel of a test serves the calls that its descendants forward; see forward.go. It does so between two steps of
// the test, with the ordinary handlers, but on no goroutine of the program. So a served call cannot block, lag or exit
// here. Where a handler would do so, [Kernel.abandon] ends the attempt, and the kernel of the child takes over.
//
// The child then repeats the whole call. A handler must therefore wait or lag before it has any effect that a second
// attempt would repeat.

// forwardTime is the duration of a forwarded call, in nanoseconds. Without it, two processes that keep answering each
// other would stop the clock.
const forwardTime = 2000

// serving holds the state of the call that the kernel of a test serves.
type serving struct {
	// served is nil unless a call of a child is in progress.
	served *servedCall
	// buffers holds the memory for its arguments.
	buffers [6][]byte
}

type servedCall struct {
	request wire.ForwardedCall
	result  wire.CallResult
}

// abandoned is the value of the panic that ends the attempt of a served call.
type abandoned struct{}

// abandon ends the attempt of the served call with the given result. It does not return.
func (k *Kernel) abandon(result wire.CallResult) {
	k.served.result = result
	panic(abandoned{})
}

// attempt calls handle as the handler of a served call, and returns that call with its result.
func (k *Kernel) attempt(request wire.ForwardedCall, handle func()) (call *servedCall) {
	call = &servedCall{request: request}
	k.served = call
	defer func() {
		k.served = nil
		if r := recover(); r != nil && r != (abandoned{}) {
			panic(r)
		}
	}()
	handle()
	return call
}

// leaveLagToChild is [Kernel.beforeChange] for a served call.
func (k *Kernel) leaveLagToChild(trap uintptr) {
	if !k.served.request.HasLagged {
		k.abandon(wire.CallResult{Outcome: wire.Lags, Value: int64(trap)})
	}
}

// serve handles a frame that begins with a Serve record. Its Idle record has the time at which the test must take a
// step because of this frame, or 0.
func (k *Kernel) serve(in wire.Frame) wire.Frame {
	k.woken = false
	for r := range in.Records() {
		switch r.Op {
		case wire.Serve:
			k.task = k.childWith(int(r.A))
			k.catchUp(r.B)
		case wire.Log:
			k.attempt(wire.ForwardedCall{HasLagged: true}, func() { k.printForChild(r.Data) })
		case wire.Forward:
			k.serveCall(wire.ForwardedCallOf(r))
		case wire.Ended:
			k.bury(k.task, syscall.WaitStatus(r.A))
		}
	}
	k.task = k.own
	next := k.expire()
	if k.woken {
		next = k.now
	}
	k.out.Add(wire.Record{Op: wire.Idle, A: next})
	return k.takeOutput()
}

// catchUp advances the clocks to the given time of another process, unless they are further already.
func (k *Kernel) catchUp(now int64) {
	if d := now - k.controls.now; d > 0 {
		k.controls.now += d
		k.controls.wall += d
	}
	k.now = max(k.now, k.controls.now)
}

// serveCall makes one attempt of a forwarded call, and adds its Returned record.
func (k *Kernel) serveCall(request wire.ForwardedCall) {
	k.catchUp(max(request.Now, k.controls.now) + forwardTime)
	c := &Call{trap: request.Trap}
	for i, a := range request.Args {
		if a.Direction == wire.NoBuffer {
			c.arg[i] = a.Word
			continue
		}
		// Even an empty buffer has an address, and each is aligned for the structures that it may hold.
		k.buffers[i] = slices.Grow(k.buffers[i][:0], max(int(a.Word), 16))[:a.Word]
		copy(k.buffers[i], a.Data)
		c.moving[i] = unsafe.Pointer(unsafe.SliceData(k.buffers[i]))
	}
	call := k.attempt(request, func() {
		n, err := k.dispatch(c)
		result := &k.served.result
		result.Value = int64(n)
		result.Errno = int64(err)
		for i, a := range request.Args {
			switch {
			case err != 0:
			case a.Direction == wire.Out:
				result.Buffers[i] = k.buffers[i][:min(n, int(a.Word))]
			case a.Direction == wire.InOut:
				result.Buffers[i] = k.buffers[i]
			}
		}
	})
	call.result.Now = k.controls.now
	k.out.Add(call.result.Record())
}

// printForChild writes the output of print, or the report of a panic, to the standard error of a child. The writer
// cannot wait, so a pipe takes all of it even if it is full.
func (k *Kernel) printForChild(b []byte) {
	d := k.descriptor(uintptr(syscall.Stderr))
	switch s := d.socket(); {
	case d == nil || !d.writable():
	case s == nil || s.kind != syscall.SOCK_STREAM:
		d.write(k, b)
	case s.state == connected && !s.writeShut:
		s.unread += len(b)
		k.send(s, wire.Record{Op: wire.Bytes, Data: b})
	}
}

// standardStreamOfChild returns the device for the path of a standard stream, such as /dev/stdout, in a served call.
// ok is false for any other path.
func (k *Kernel) standardStreamOfChild(path string) (_ device, ok bool) {
	fd := slices.Index([]string{"/dev/stdin", "/dev/stdout", "/dev/stderr"}, path)
	if fd < 0 {
		return 0, false
	}
	if d := k.descriptor(uintptr(fd)); d != nil {
		if device, ok := d.object.(device); ok {
			return device, true
		}
	}
	k.exit(wire.Unsupported, -1, path+" for a pipe or a file")
	return 0, false
}

// caller describes the goroutine that has made the current call. Of one in a child, only the test is known.
func (k *Kernel) caller() Goroutine {
	if k.served != nil {
		return Goroutine{Test: k.test}
	}
	return k.runtime.Current()
}
