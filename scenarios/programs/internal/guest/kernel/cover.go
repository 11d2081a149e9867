//go:build linux && (amd64 || arm64)

package kernel

import (
	"encoding/binary"
	_ "unsafe" // for go:linkname

	"schism/scenarios/programs/internal/guest/wire"
)

// Cover answers a frame that asks for the counters, and returns nil for any other. In a binary that is built for
// coverage, Step calls it first. In the package boot it would make such a build compile the standard library again.
func Cover(in wire.Frame) (out wire.Frame) {
	var request wire.Record
	for request = range in.Records() {
		break
	}
	if request.Op != wire.Counts {
		return nil
	}
	var counts []byte
	simBlocks(func(file, function string, span [4]uint32, statements, count uint32) {
		if counts = binary.AppendUvarint(counts, uint64(count)); request.A == 1 {
			out.Add(wire.Record{Op: wire.Block, A: int64(statements), B: int64(span[0])<<32 | int64(span[1]),
				C: int64(span[2])<<32 | int64(span[3]), S: file, Data: []byte(function)})
		}
	})
	out.Add(wire.Record{Op: wire.Counts, Data: counts})
	return out
}

//go:linkname simBlocks internal/coverage/cfile.simBlocks
func simBlocks(visit func(file, function string, span [4]uint32, statements, count uint32))
