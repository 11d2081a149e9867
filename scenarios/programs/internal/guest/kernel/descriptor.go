//go:build linux && (amd64 || arm64)

package kernel

import (
	"syscall"
	"unsafe"
)

const maxDescriptors = 1 << 16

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
}

func (d *description) readable() bool { return d.flags&syscall.O_ACCMODE != syscall.O_WRONLY }
func (d *description) writable() bool { return d.flags&syscall.O_ACCMODE != syscall.O_RDONLY }

// descriptor is an entry of the table of file descriptors.
type descriptor struct {
	*description
	poller
}

// socket returns the socket of d, or nil if d is nil or another object.
func (d *descriptor) socket() *socket {
	if d == nil {
		return nil
	}
	s, _ := d.object.(*socket)
	return s
}

func (k *Kernel) descriptor(fd uintptr) *descriptor {
	if fd >= uintptr(len(k.fds)) {
		return nil
	}
	return k.fds[fd]
}

func (k *Kernel) install(o object, flags uintptr) (int, errno) {
	return k.duplicate(&description{object: o, flags: flags}, 0)
}

// duplicate gives d the first free descriptor that is at least fd.
func (k *Kernel) duplicate(d *description, fd uintptr) (int, errno) {
	for k.descriptor(fd) != nil {
		fd++
	}
	if fd >= maxDescriptors {
		return 0, syscall.EMFILE
	}
	for uintptr(len(k.fds)) <= fd {
		k.fds = append(k.fds, nil)
	}
	k.fds[fd] = &descriptor{description: d}
	d.refs++
	return int(fd), 0
}

func (k *Kernel) close(fd uintptr) {
	if d := k.descriptor(fd); d != nil {
		k.fds[fd] = nil
		if f, ok := d.object.(*file); ok {
			k.dropLocks(holder{inode: f.inode})
		}
		if d.refs--; d.refs == 0 {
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
	case syscall.SYS_READV:
		v := vector(unsafe.Slice(pointer[syscall.Iovec](c, 1), c.arg[2]))
		b := v.gather()
		n, err := k.read(d, b)
		v.scatter(b[:n])
		return n, err
	case syscall.SYS_WRITEV:
		return k.write(d, vector(unsafe.Slice(pointer[syscall.Iovec](c, 1), c.arg[2])).gather())
	case syscall.SYS_CLOSE:
		k.close(c.arg[0])
	case syscall.SYS_DUP:
		return k.duplicate(d.description, 0)
	case sysDup2, syscall.SYS_DUP3:
		if c.arg[0] == c.arg[1] {
			return int(c.arg[0]), 0
		}
		k.close(c.arg[1])
		return k.duplicate(d.description, c.arg[1])
	case syscall.SYS_FCNTL:
		return k.fcntl(d, c)
	case syscall.SYS_IOCTL:
		return 0, syscall.ENOTTY
	case syscall.SYS_FSTAT:
		st := deviceStat()
		switch o := d.object.(type) {
		case *file:
			st = stat(o.inode)
		case *socket:
			st.Mode = syscall.S_IFSOCK | 0o777
		}
		*pointer[syscall.Stat_t](c, 1) = st
	}
	return 0, 0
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
	if err != syscall.EAGAIN || d.flags&syscall.O_NONBLOCK != 0 {
		return false
	}
	k.wait(&d.socket().events[direction].queue)
	return true
}

func (k *Kernel) fcntl(d *descriptor, c *Call) (int, errno) {
	const settable = syscall.O_APPEND | syscall.O_NONBLOCK
	switch c.arg[1] {
	case syscall.F_DUPFD, syscall.F_DUPFD_CLOEXEC:
		return k.duplicate(d.description, c.arg[2])
	case syscall.F_GETFL:
		return int(d.flags), 0
	case syscall.F_SETFL:
		d.flags = d.flags&^settable | c.arg[2]&settable
	case syscall.F_GETFD, syscall.F_SETFD, syscall.F_SETPIPE_SZ:
	case syscall.F_GETLK, syscall.F_SETLK, syscall.F_SETLKW, ofdGetLock, ofdSetLock, ofdSetLockWait:
		f, ok := d.object.(*file)
		if !ok {
			return 0, k.unsupported(c, "a lock on a socket, a pipe or a device")
		}
		return 0, k.lockCommand(f, c.arg[1], pointer[syscall.Flock_t](c, 2))
	default:
		return 0, k.unsupported(c, "this command")
	}
	return 0, 0
}

// vector is a list of buffers.
type vector []syscall.Iovec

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
