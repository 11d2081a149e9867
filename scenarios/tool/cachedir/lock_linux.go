package cachedir

import (
	"os"
	"syscall"
)

// lockShared waits for a shared lock. It does nothing on a file system without locks.
func lockShared(f *os.File) { _ = syscall.Flock(int(f.Fd()), syscall.LOCK_SH) }

// tryLockExclusive reports false if the file has another lock.
func tryLockExclusive(f *os.File) bool {
	return syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) != syscall.EWOULDBLOCK
}

func removeUnlessHeld(name string) {
	f, err := os.Open(name)
	if err != nil {
		return
	}
	defer f.Close()
	if tryLockExclusive(f) && hasName(f, name) {
		_ = os.Remove(name)
	}
}
