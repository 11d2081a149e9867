//go:build !unix

package cachedir

import "io/fs"

// ownerOf has nothing to tell apart, since each user of Windows has a separate temporary folder.
func ownerOf(fs.FileInfo) uint32 { return 0 }
