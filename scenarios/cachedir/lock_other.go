//go:build !linux

package cachedir

import "os"

// Only the binaries of whole programs need a lock, and none is built on this platform.

func lockShared(*os.File) {}

func tryLockExclusive(*os.File) bool { return true }
