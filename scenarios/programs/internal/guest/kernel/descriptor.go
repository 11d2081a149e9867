//go:build linux && (amd64 || arm64)

package kernel

import (
	"slices"
	"strconv"
	"syscall"
	"unsafe"

	"schism/scenarios/programs/internal/guest/fstree"
	"schism/scenarios/programs/internal/guest/wire"
)

// object is a file, a socket or a device. Only a socket returns EAGAIN.
type object interface {
	read(k *Kernel, b []byte) (int, errno)
	write(k *Kernel, b []byte) (int, errno)
	close(k *Kernel)
}

// description is an open file description, which duplicated descriptors share.
type description struct {
	object
	flags uintptr
	refs  int
	// pseudo is the inode of a socket or a pipe, once a call has needed one.
	pseudo *fstree.Inode
}

func (d *description) readable() bool { return d.allows(syscall.O_RDONLY) }
func (d *description) writable() bool { return d.allows(syscall.O_WRONLY) }

func (d *description) allows(mode uintptr) bool {
	opened := d.flags & (syscall.O_ACCMODE | openPath)
	return opened == mode || opened == syscall.O_RDWR
}

// descriptor is an entry of the table of file descriptors.
type descriptor struct {
	*description
	poller
	closeOnExec bool
	// pid and number are its place among the descriptors of the host.
	pid    int
	number uintptr
}

// socket returns the socket of d, or nil if d is nil or another object.
func (d *descriptor) socket() *socket {
	if d == nil {
		return nil
	}
	s, _ := d.object.(*socket)
	return s
}

// file returns the file of d, or nil if d is nil or another object.
func (d *descriptor) file() *file {
	if d == nil {
		return nil
	}
	f, _ := d.object.(*file)
	return f
}

func (k *Kernel) inodeOf(d *descriptor) *fstree.Inode {
	switch o := d.object.(type) {
	case *file:
		return o.inode
	case device:
		return o.inode(k)
	}
	if d.pseudo == nil {
		d.pseudo = k.newPseudo(syscall.S_IFSOCK | 0o777)
		if d.flags&syscall.O_ACCMODE != syscall.O_RDWR { // only a pipe has one direction
			d.pseudo.Mode = syscall.S_IFIFO | 0o600
		}
	}
	return d.pseudo
}

func (k *Kernel) descriptor(fd uintptr) *descriptor {
	if fd >= uintptr(len(k.fds)) {
		return nil
	}
	return k.fds[fd]
}

func (k *Kernel) install(o object, flags uintptr) (int, errno) {
	return k.duplicate(&description{object: o, flags: flags &^ syscall.O_CLOEXEC}, 0, flags&syscall.O_CLOEXEC != 0)
}

func (k *Kernel) descriptorLimit() uintptr { return uintptr(k.limits[syscall.RLIMIT_NOFILE].Cur) }

// freeDescriptor returns the first free descriptor that is at least fd.
func (k *Kernel) freeDescriptor(fd uintptr) (uintptr, errno) {
	for k.descriptor(fd) != nil {
		fd++
	}
	if fd >= k.descriptorLimit() {
		return 0, syscall.EMFILE
	}
	return fd, 0
}

// duplicate gives d the first free descriptor that is at least fd.
func (k *Kernel) duplicate(d *description, fd uintptr, closeOnExec bool) (int, errno) {
	fd, err := k.freeDescriptor(fd)
	if err != 0 {
		return 0, err
	}
	for uintptr(len(k.fds)) <= fd {
		k.fds = append(k.fds, nil)
	}
	k.fds[fd] = &descriptor{description: d, closeOnExec: closeOnExec, pid: k.pid, number: fd}
	d.refs++
	if s := k.fds[fd].socket(); s != nil {
		s.fds = append(s.fds, k.fds[fd])
		k.reschedule(s)
	}
	return int(fd), 0
}

func (k *Kernel) close(fd uintptr) {
	if d := k.descriptor(fd); d != nil {
		k.fds[fd] = nil
		if f := d.file(); f != nil && f.flags&openPath == 0 {
			k.dropLocks(holder{inode: f.inode, pid: k.pid})
		}
		if s := d.socket(); s != nil {
			s.fds = slices.DeleteFunc(s.fds, func(other *descriptor) bool { return other == d })
			k.reschedule(s) // or the heap would keep its buffers
		}
		d.refs--
		if d.refs == 0 {
			d.close(k)
		}
	}
}

// descriptorCall handles the calls that take any kind of descriptor.
func (k *Kernel) descriptorCall(c *Call) (int, errno) {
	d := k.descriptor(c.arg[0])
	if d == nil {
		return 0, syscall.EBADF
	}
	switch c.trap {
	case syscall.SYS_READ:
		return k.read(d, c.bytes(1))
	case syscall.SYS_WRITE:
		return k.write(d, c.bytes(1))
	case syscall.SYS_CLOSE:
		k.close(c.arg[0])
	case syscall.SYS_DUP:
		return k.duplicate(d.description, 0, false)
	case sysDup2, syscall.SYS_DUP3:
		switch same := c.arg[0] == c.arg[1]; {
		case c.trap == syscall.SYS_DUP3 && (same || c.arg[2]&^syscall.O_CLOEXEC != 0):
			return 0, syscall.EINVAL
		case same:
			return int(c.arg[0]), 0
		case c.arg[1] >= k.descriptorLimit():
			return 0, syscall.EBADF
		}
		k.close(c.arg[1])
		return k.duplicate(d.description, c.arg[1], c.trap == syscall.SYS_DUP3 && c.arg[2] != 0)
	case syscall.SYS_FCNTL:
		return k.fcntl(d, c)
	case syscall.SYS_IOCTL:
		return 0, k.ioctl(d, c)
	case syscall.SYS_FSTAT:
		*pointer[syscall.Stat_t](c, 1) = k.stat(k.inodeOf(d))
	}
	return 0, 0
}

// maxBuffers is the greatest length of a list of buffers.
const maxBuffers = 1024

// vectorCall handles the reads and writes that take a list of buffers, an offset, or both.
func (k *Kernel) vectorCall(c *Call) (int, errno) {
	reads := c.trap == syscall.SYS_READV || c.trap == syscall.SYS_PREAD64 || c.trap == syscall.SYS_PREADV ||
		c.trap == sysPreadv2
	offset := int64(c.arg[3])
	positioned := c.trap != syscall.SYS_READV && c.trap != syscall.SYS_WRITEV
	if c.trap == sysPreadv2 || c.trap == sysPwritev2 {
		positioned = offset != -1
		if c.arg[5] != 0 {
			return 0, k.unsupported(c, "flags")
		}
	}
	d := k.descriptor(c.arg[0])
	switch {
	case positioned && offset < 0:
		return 0, syscall.EINVAL
	case d == nil:
		return 0, syscall.EBADF
	case positioned && d.file() == nil && !k.inodeOf(d).Is(syscall.S_IFCHR):
		return 0, syscall.ESPIPE
	case reads && !d.readable() || !reads && !d.writable():
		return 0, syscall.EBADF
	}
	move := func(b []byte) (int, errno) {
		switch f := d.file(); {
		case f != nil && positioned && reads:
			return f.readAt(k, b, &offset)
		case f != nil && positioned:
			return f.writeAt(k, b, &offset)
		case reads:
			return k.read(d, b)
		}
		return k.write(d, b)
	}
	switch {
	case c.trap == syscall.SYS_PREAD64 || c.trap == syscall.SYS_PWRITE64:
		return move(c.bytes(1))
	case c.arg[2] > maxBuffers:
		return 0, syscall.EINVAL
	}
	v := vector(unsafe.Slice(pointer[syscall.Iovec](c, 1), c.arg[2]))
	if d.socket() != nil {
		v = v.head(4 * wire.WindowSize) // a socket takes less, and the list may repeat one large buffer
	}
	b := v.gather()
	n, err := move(b)
	if reads {
		v.scatter(b[:n])
	}
	return n, err
}

func (k *Kernel) read(d *descriptor, b []byte) (int, errno) {
	if !d.readable() {
		return 0, syscall.EBADF
	}
	for {
		if n, err := d.read(k, b); !k.block(d, reading, err) {
			return n, err
		}
	}
}

func (k *Kernel) write(d *descriptor, b []byte) (int, errno) {
	if !d.writable() {
		return 0, syscall.EBADF
	}
	for {
		if n, err := d.write(k, b); !k.block(d, writing, err) {
			return n, err
		}
	}
}

// block waits for an event if a call on a blocking descriptor could not proceed. It reports whether it has waited.
func (k *Kernel) block(d *descriptor, direction int, err errno) bool {
	if err == syscall.EAGAIN && k.served != nil { // the child may have left out pollReset
		d.seen[direction] = d.socket().events[direction].count
	}
	if err != syscall.EAGAIN || d.flags&syscall.O_NONBLOCK != 0 {
		return false
	}
	k.waitForSocket(d.socket(), direction)
	return true
}

func (k *Kernel) fcntl(d *descriptor, c *Call) (int, errno) {
	const settable = syscall.O_APPEND | syscall.O_NONBLOCK | syscall.O_DIRECT | syscall.O_NOATIME
	switch c.arg[1] {
	case syscall.F_DUPFD, syscall.F_DUPFD_CLOEXEC:
		if c.arg[2] >= k.descriptorLimit() {
			return 0, syscall.EINVAL
		}
		return k.duplicate(d.description, c.arg[2], c.arg[1] == syscall.F_DUPFD_CLOEXEC)
	case syscall.F_GETFD:
		if d.closeOnExec {
			return syscall.FD_CLOEXEC, 0
		}
		return 0, 0
	case syscall.F_SETFD:
		d.closeOnExec = c.arg[2]&syscall.FD_CLOEXEC != 0
		return 0, 0
	case syscall.F_GETFL:
		return int(d.flags), 0
	}
	if d.flags&openPath != 0 {
		return 0, syscall.EBADF
	}
	switch c.arg[1] {
	case syscall.F_SETFL:
		if d.file() == nil && c.arg[2]&^d.flags&(syscall.O_ASYNC|syscall.O_DIRECT) != 0 {
			return 0, k.unsupported(c, "O_ASYNC or O_DIRECT on a socket or a pipe")
		}
		d.flags = d.flags&^settable | c.arg[2]&settable
	case syscall.F_GETPIPE_SZ, syscall.F_SETPIPE_SZ:
		return k.pipeSizeCommand(d.socket(), c)
	case syscall.F_GETLK, syscall.F_SETLK, syscall.F_SETLKW, ofdGetLock, ofdSetLock, ofdSetLockWait:
		l := pointer[syscall.Flock_t](c, 2)
		if f := d.file(); f != nil {
			return 0, k.lockCommand(f, c.arg[1], l)
		}
		// etcd asks for the locks on its standard input, to learn whether the kernel has OFD locks.
		if c.arg[1] == syscall.F_GETLK || c.arg[1] == ofdGetLock {
			l.Type = syscall.F_UNLCK
		} else {
			return 0, k.unsupported(c, "a lock on a socket, a pipe or a device")
		}
	default:
		return 0, k.unsupported(c, "the command "+itoa(int64(c.arg[1])))
	}
	return 0, 0
}

// The requests FIONREAD and FIONBIO.
const ioctlUnread, ioctlNonblocking = 0x541b, 0x5421

func (k *Kernel) ioctl(d *descriptor, c *Call) errno {
	const clone, cloneRange = 0x40049409, 0x4020940d
	const terminal, f2fs = 'T', 0xf5
	request := uint32(c.arg[1])
	f := d.file()
	switch family := byte(request >> 8); {
	case request == ioctlNonblocking:
		d.flags &^= syscall.O_NONBLOCK
		if *pointer[int32](c, 2) != 0 {
			d.flags |= syscall.O_NONBLOCK
		}
		return 0
	case request == ioctlUnread && f != nil && f.inode.Is(fstree.Regular):
		*pointer[int32](c, 2) = int32(f.inode.Size - f.offset)
		return 0
	case request == clone || request == cloneRange: // ext4 shares no blocks between files
		return syscall.EOPNOTSUPP
	case family != terminal && family != f2fs,
		f == nil && (request == ioctlUnread || request == syscall.TIOCOUTQ), request >= 0x5450 && request <= 0x5460:
		return k.unsupported(c, "the request 0x"+strconv.FormatUint(uint64(request), 16))
	}
	return syscall.ENOTTY
}

// vector is a list of buffers.
type vector []syscall.Iovec

// head returns the first buffers, as many as are needed for size bytes.
func (v vector) head(size uint64) vector {
	for i, part := range v {
		if part.Len >= size {
			return v[:i+1]
		}
		size -= part.Len
	}
	return v
}

func (v vector) gather() (b []byte) {
	for _, part := range v {
		b = append(b, unsafe.Slice(part.Base, part.Len)...)
	}
	return b
}

func (v vector) scatter(b []byte) {
	for _, part := range v {
		b = b[copy(unsafe.Slice(part.Base, part.Len), b):]
	}
}
