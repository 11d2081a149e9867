//go:build linux && (amd64 || arm64)

package kernel

import (
	"slices"
	"strings"
	"syscall"
	"unsafe"

	"schism/scenarios/programs/internal/guest/wire"
)

// The kernel of a child has no files and no sockets. It forwards each call about them, and about other processes, to
// the kernel of the test; see serve.go.

// maxForwardedWrite bounds one write, so that a large buffer is not sent again for each part that a pipe takes. It is
// more than the largest datagram.
const maxForwardedWrite = 256 << 10

// forwarding holds the state of a child process.
type forwarding struct {
	isChild bool
	// tickets counts the attempts of calls.
	tickets int64
	// parked holds the calls that wait for a Retry record.
	parked []*parkedCall
	// restricted lists the descriptors that have had a deadline or are being closed.
	restricted []uintptr
}

type parkedCall struct {
	queue
	ticket int64
}

// becomeChild handles a Child record.
func (k *Kernel) becomeChild(r wire.Record) {
	k.isChild = true
	k.pid = int(r.A)
	for number := range k.actions {
		if r.B>>number&1 != 0 {
			k.actions[number] = signalIgnore
		}
	}
}

// retry handles a Retry record.
func (k *Kernel) retry(ticket int64) {
	if i := slices.IndexFunc(k.parked, func(p *parkedCall) bool { return p.ticket == ticket }); i >= 0 {
		k.wake(&k.parked[i].queue)
		k.parked = slices.Delete(k.parked, i, i+1)
	}
}

// dispatchInChild is dispatch for a child. A call that is neither listed here nor in [Call.buffers] is refused, so none
// can reach the empty file system of this kernel.
func (k *Kernel) dispatchInChild(c *Call) (int, errno) {
	switch c.trap {
	case pollOpen, pollReset, pollDeadline, pollUnblock:
		if !k.pollNeedsTest(c) {
			return 0, 0
		}
	case syscall.SYS_READV, syscall.SYS_WRITEV, syscall.SYS_PREADV, syscall.SYS_PWRITEV:
		return k.forwardVector(c)
	case syscall.SYS_SENDMSG, syscall.SYS_RECVMSG:
		return k.forwardMessage(c)
	case syscall.SYS_WRITE:
		c.arg[2] = min(c.arg[2], maxForwardedWrite)
	case syscall.SYS_KILL:
		if int(int32(c.arg[0])) == k.pid {
			return k.dispatch(c)
		}
	case syscall.SYS_MMAP:
		if c.arg[3]&syscall.MAP_ANON == 0 {
			return 0, k.unsupported(c, "a file")
		}
		return k.dispatch(c)
	case syscall.SYS_MUNMAP, syscall.SYS_MREMAP, syscall.SYS_MPROTECT, syscall.SYS_MSYNC, syscall.SYS_MADVISE,
		syscall.SYS_MINCORE, syscall.SYS_MLOCK, syscall.SYS_MUNLOCK, syscall.SYS_MLOCKALL, syscall.SYS_MUNLOCKALL,
		syscall.SYS_TKILL, syscall.SYS_TGKILL, syscall.SYS_RT_SIGACTION, syscall.SYS_EXIT_GROUP, syscall.SYS_EXECVE,
		syscall.SYS_SPLICE, sysPidfdOpen:
		return k.dispatch(c)
	}
	buffers, isForwarded := c.buffers()
	switch {
	case isForwarded:
		return k.forward(c, buffers)
	case c.trap >= pollOpen: // a call of the runtime
		return k.dispatch(c)
	}
	return k.infoCall(c)
}

// pollNeedsTest reports whether a call of the poller must be forwarded. Go calls pollReset before each read and write.
// That can only fail for a restricted descriptor, and [Kernel.block] makes up for its other effect.
func (k *Kernel) pollNeedsTest(c *Call) bool {
	fd := c.arg[0]
	isRestricted := slices.Contains(k.restricted, fd)
	switch {
	case c.trap == pollReset:
		return isRestricted
	case c.trap == pollOpen:
		k.restricted = slices.DeleteFunc(k.restricted, func(other uintptr) bool { return other == fd })
	case !isRestricted:
		k.restricted = append(k.restricted, fd)
	}
	return true
}

// forward makes a call in the kernel of the test, in as many attempts as it needs.
func (k *Kernel) forward(c *Call, buffers callBuffers) (int, errno) {
	hasLagged := false
	for {
		result := k.exchangeCall(c, buffers, hasLagged)
		switch result.Outcome {
		case wire.Waits:
			parked := &parkedCall{ticket: k.tickets}
			k.parked = append(k.parked, parked)
			k.wait(&parked.queue)
			if c.trap == pollWait { // Go repeats its read or write, and then waits again if need be
				return 0, 0
			}
		case wire.Lags:
			k.beforeChange(uintptr(result.Value))
			hasLagged = true
		case wire.Exits:
			k.exit(result.Cause, result.Value, result.Text)
		case wire.Syncs:
			k.sleep(millisecond)
			return int(result.Value), errno(result.Errno)
		default:
			return int(result.Value), errno(result.Errno)
		}
	}
}

// exchangeCall makes one attempt of a call, and copies the changed buffers back.
func (k *Kernel) exchangeCall(c *Call, buffers callBuffers, hasLagged bool) (result wire.CallResult) {
	k.tickets++
	request := wire.ForwardedCall{Trap: c.trap, Ticket: k.tickets, Now: k.controls.now, HasLagged: hasLagged}
	for i, b := range buffers {
		switch {
		case b.direction == wire.NoBuffer:
			request.Args[i].Word = c.arg[i]
		case pointer[byte](c, i) == nil:
		case b.direction == wire.Out:
			request.Args[i] = wire.CallArgument{Direction: b.direction, Word: b.size}
		default:
			data := unsafe.Slice(pointer[byte](c, i), b.size)
			request.Args[i] = wire.CallArgument{Direction: b.direction, Word: b.size, Data: data}
		}
	}
	switch c.trap {
	case syscall.SYS_SENDFILE:
		request.ByLibrary = calledByLibrary()
	case sysFstatat, syscall.SYS_FACCESSAT, sysFaccessat2:
		request.ByCommand = strings.HasPrefix(c.text(1), wire.ProgramDir) && k.isCalledByCommand()
	}
	k.log(nil)
	k.out.Add(request.Record())
	for r := range k.runtime.Exchange(k.takeOutput()).Records() {
		result = wire.CallResultOf(r)
	}
	k.catchUp(result.Now)
	for i, b := range result.Buffers {
		if len(b) > 0 {
			copy(unsafe.Slice(pointer[byte](c, i), buffers[i].size), b)
		}
	}
	return result
}

// bufferArgument returns the argument for the address of b.
func bufferArgument(b []byte) argument { return argument{moving: unsafe.Pointer(unsafe.SliceData(b))} }

// forwardVector forwards a read or a write with a list of buffers as one with a single buffer.
func (k *Kernel) forwardVector(c *Call) (int, errno) {
	if c.arg[2] > maxBuffers {
		return 0, syscall.EINVAL
	}
	v := vector(unsafe.Slice(pointer[syscall.Iovec](c, 1), c.arg[2]))
	var trap uintptr
	switch c.trap {
	case syscall.SYS_READV:
		trap = syscall.SYS_READ
	case syscall.SYS_WRITEV:
		trap = syscall.SYS_WRITE
		v = v.head(maxForwardedWrite)
	case syscall.SYS_PREADV:
		trap = syscall.SYS_PREAD64
	case syscall.SYS_PWRITEV:
		trap = syscall.SYS_PWRITE64
	}
	b := v.gather()
	c.become(trap, c.argument(0), bufferArgument(b), number(uintptr(len(b))), c.argument(3))
	n, err := k.dispatchInChild(c)
	if err == 0 && (trap == syscall.SYS_READ || trap == syscall.SYS_PREAD64) {
		v.scatter(b[:n])
	}
	return n, err
}

// forwardMessage forwards sendmsg as sendto, and recvmsg as recvfrom.
func (k *Kernel) forwardMessage(c *Call) (int, errno) {
	m := pointer[syscall.Msghdr](c, 1)
	if m.Controllen > 0 {
		return 0, k.unsupported(c, "control messages")
	}
	v := vector(unsafe.Slice(m.Iov, m.Iovlen))
	b := v.gather()
	size := number(uintptr(len(b)))
	flags := c.arg[2]
	name := argument{moving: unsafe.Pointer(m.Name)}
	if c.trap == syscall.SYS_SENDMSG {
		c.become(syscall.SYS_SENDTO, c.argument(0), bufferArgument(b), size, number(flags), name,
			number(uintptr(m.Namelen)))
		return k.dispatchInChild(c)
	}
	// With MSG_TRUNC, the result is the size of the whole datagram.
	c.become(syscall.SYS_RECVFROM, c.argument(0), bufferArgument(b), size, number(flags|syscall.MSG_TRUNC), name,
		argument{moving: unsafe.Pointer(&m.Namelen)})
	n, err := k.dispatchInChild(c)
	if err != 0 {
		return 0, err
	}
	m.Flags = 0
	if n > len(b) {
		m.Flags = syscall.MSG_TRUNC
	}
	v.scatter(b[:min(n, len(b))])
	return received(n, len(b), flags), 0
}
