package solo

import (
	"maps"
	"slices"

	"schism/scenarios/programs/internal/guest/wire"
)

// WrittenFile is a file that a run has written, as it is at the end of the run.
type WrittenFile struct {
	Path string
	// Content is empty if the file has not fitted into [wire.MaxFileBytes] together with the earlier ones.
	Content string
	Size    int64
}

// askForFiles gets the files that the run has written and not removed. They are no part of its result, so an error
// only leaves them out.
func (r *run) askForFiles() {
	if len(r.written) == 0 {
		return
	}
	var in wire.Frame
	for _, inode := range slices.Sorted(maps.Keys(r.written)) {
		in.Add(wire.Record{Op: wire.File, A: inode})
	}
	answer, _ := r.process.Step(in)
	for record := range answer.Records() {
		if record.Op == wire.File {
			r.Files = append(r.Files, WrittenFile{Path: record.S, Content: string(record.Data), Size: record.B})
		}
	}
}
