//go:build linux && (amd64 || arm64)

package kernel

import (
	"math"
	"slices"
	"syscall"

	"schism/scenarios/programs/internal/guest/fstree"
)

// The commands of fcntl for locks that belong to an open file description (OFD).
const ofdGetLock, ofdSetLock, ofdSetLockWait = 36, 37, 38

// lock is an advisory lock on the bytes first to last of a file. There are three sorts:
//
//	flock  belongs to an open file, covers all of it, and conflicts only with other locks of flock
//	OFD    belongs to an open file, and conflicts with OFD and POSIX locks
//	POSIX  belongs to the process, and ends when any descriptor of the file is closed
type lock struct {
	holder
	// kind is F_RDLCK or F_WRLCK, and in a request also F_UNLCK.
	kind        int16
	first, last int64
}

// holder identifies the locks that replace each other. Their ranges are disjoint.
type holder struct {
	inode *fstree.Inode
	// A POSIX lock has a pid, and the others have a file.
	pid   int
	file  *file
	flock bool
}

func (l lock) conflicts(other lock) bool {
	return l.inode == other.inode && l.flock == other.flock && l.holder != other.holder &&
		l.first <= other.last && other.first <= l.last &&
		l.kind != syscall.F_UNLCK && (l.kind == syscall.F_WRLCK || other.kind == syscall.F_WRLCK)
}

// setLock takes, converts or releases a lock. As on Linux, it merges adjacent locks of one kind, and splits the others.
func (k *Kernel) setLock(l lock, wait bool) errno {
	for slices.ContainsFunc(k.locks, l.conflicts) {
		if !wait {
			return syscall.EAGAIN
		}
		k.wait(&k.lockWaiters)
	}
	var kept []lock
	merged := l
	for _, old := range k.locks {
		switch {
		case old.holder != l.holder || old.last < l.first-1 || l.last < old.first-1:
			kept = append(kept, old)
		case old.kind == l.kind:
			merged.first, merged.last = min(merged.first, old.first), max(merged.last, old.last)
		default:
			if old.first < l.first {
				kept = append(kept, lock{old.holder, old.kind, old.first, l.first - 1})
			}
			if old.last > l.last {
				kept = append(kept, lock{old.holder, old.kind, l.last + 1, old.last})
			}
		}
	}
	if k.locks = kept; l.kind != syscall.F_UNLCK {
		k.locks = append(k.locks, merged)
	}
	k.wake(&k.lockWaiters)
	return 0
}

// dropLocks releases all locks of h.
//
// A child repeats its whole call of flock, and so comes here in each attempt. If that woke the other waiters although
// nothing was released, two children would keep waking each other.
func (k *Kernel) dropLocks(h holder) {
	before := len(k.locks)
	k.locks = slices.DeleteFunc(k.locks, func(l lock) bool { return l.holder == h })
	if k.served == nil || len(k.locks) < before {
		k.wake(&k.lockWaiters)
	}
}

func (k *Kernel) flock(f *file, operation uintptr) errno {
	kind := slices.Index([]uintptr{syscall.F_RDLCK: syscall.LOCK_SH, syscall.F_WRLCK: syscall.LOCK_EX,
		syscall.F_UNLCK: syscall.LOCK_UN}, operation&^syscall.LOCK_NB)
	if kind < 0 {
		return syscall.EINVAL
	}
	h := holder{inode: f.inode, file: f, flock: true}
	k.dropLocks(h) // a conversion is not atomic: if it fails, the old lock is gone
	return k.setLock(lock{h, int16(kind), 0, math.MaxInt64}, operation&syscall.LOCK_NB == 0)
}

// lockCommand handles the commands of fcntl for POSIX and OFD locks.
func (k *Kernel) lockCommand(f *file, command uintptr, request *syscall.Flock_t) errno {
	l, err := f.parseLock(request)
	if command >= ofdGetLock {
		l.file = f
	} else {
		l.pid = k.pid
	}
	switch query := command == syscall.F_GETLK || command == ofdGetLock; {
	case query && request.Type == syscall.F_UNLCK:
		return syscall.EINVAL
	case err != 0:
		return err
	case !query && (l.kind == syscall.F_RDLCK && !f.readable() || l.kind == syscall.F_WRLCK && !f.writable()):
		return syscall.EBADF
	case l.file != nil && request.Pid != 0:
		return syscall.EINVAL
	case !query:
		return k.setLock(l, command == syscall.F_SETLKW || command == ofdSetLockWait)
	}
	if i := slices.IndexFunc(k.locks, l.conflicts); i >= 0 {
		*request = k.locks[i].describe()
	} else {
		request.Type = syscall.F_UNLCK
	}
	return 0
}

// parseLock returns a request as a lock without an owner. A length of 0 has no end, and a negative one ends before the
// start.
func (f *file) parseLock(r *syscall.Flock_t) (lock, errno) {
	bases := [...]int64{0, f.offset, f.inode.Size}
	if r.Whence < 0 || int(r.Whence) >= len(bases) {
		return lock{}, syscall.EINVAL
	}
	l := lock{holder{inode: f.inode}, r.Type, bases[r.Whence] + r.Start, math.MaxInt64}
	switch {
	case r.Start > 0 && l.first < 0, l.first >= 0 && r.Len > 0 && r.Len-1 > math.MaxInt64-l.first:
		return lock{}, syscall.EOVERFLOW
	case l.first < 0 || r.Len < -l.first || r.Type < syscall.F_RDLCK || r.Type > syscall.F_UNLCK:
		return lock{}, syscall.EINVAL
	case r.Len > 0:
		l.last = l.first + r.Len - 1
	case r.Len < 0:
		l.first, l.last = l.first+r.Len, l.first-1
	}
	return l, 0
}

func (l lock) describe() syscall.Flock_t {
	d := syscall.Flock_t{Type: l.kind, Start: l.first, Pid: int32(l.pid)}
	if l.last != math.MaxInt64 {
		d.Len = l.last - l.first + 1
	}
	if l.file != nil {
		d.Pid = -1
	}
	return d
}
