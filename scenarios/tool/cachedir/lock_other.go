//go:build !linux

package cachedir

import "os"

// Only the binaries of whole programs need a lock, and none is built on this platform.

func lockShared(*os.File) {}

// removeUnlessHeld does not open the file, since Windows could not remove it then.
func removeUnlessHeld(name string) { _ = os.Remove(name) }
