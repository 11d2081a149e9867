//go:build linux && (amd64 || arm64)

package boot

import (
	"encoding/binary"
	_ "unsafe" // for go:linkname

	"schism/scenarios/programs/internal/guest/kernel"
	"schism/scenarios/programs/internal/guest/wire"
)

// StepOrCover takes the place of k.Step in a binary that is built for coverage.
func StepOrCover(k *kernel.Kernel, in wire.Frame) (out wire.Frame) {
	var request wire.Record
	for request = range in.Records() {
		break
	}
	if request.Op != wire.Counts {
		return k.Step(in)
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
