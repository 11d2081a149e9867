//go:build linux && (amd64 || arm64)

package kernel

import (
	"math/bits"
	"syscall"
)

// A pipe is a pair of Unix sockets, of which each is open in one direction only.
const (
	defaultPipeSize, maxPipeSize = 64 << 10, 1 << 31
	// pipeAtom is the size up to which a write to a pipe is never divided.
	pipeAtom = 4096
)

func (s *socket) isPipe() bool { return s.pipeSize > 0 }

func (k *Kernel) newPipe(fds *[2]int32, flags uintptr) errno {
	end := socket{family: syscall.AF_UNIX, kind: syscall.SOCK_STREAM}
	end.pipeSize = defaultPipeSize
	return k.pair(fds, end, flags|syscall.O_RDONLY, flags|syscall.O_WRONLY)
}

// pipeRoom returns the number of bytes that the pipe s takes of a write of n bytes.
func (s *socket) pipeRoom(n int) int {
	if free := max(0, s.pipeSize-s.unread); free >= n || n > pipeAtom {
		return min(n, free)
	}
	return 0
}

// pipeSizeCommand handles F_GETPIPE_SZ and F_SETPIPE_SZ, which rounds up to a power of two.
func (k *Kernel) pipeSizeCommand(s *socket, c *Call) (int, errno) {
	switch {
	case s == nil || !s.isPipe():
		return 0, syscall.EBADF
	case c.arg[1] == syscall.F_GETPIPE_SZ:
		return s.pipeSize, 0
	case c.arg[2] > maxPipeSize:
		return 0, syscall.EINVAL
	}
	size := 1 << bits.Len(uint(max(c.arg[2], pipeAtom)-1))
	if max(len(s.in), s.unread) > size {
		return 0, syscall.EBUSY
	}
	for _, end := range [...]*socket{s, s.peer} {
		if end != nil {
			end.pipeSize = size
			k.notify(end, writing)
		}
	}
	return size, 0
}
