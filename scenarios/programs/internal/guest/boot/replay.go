//go:build linux && (amd64 || arm64)

package boot

import (
	"bytes"
	"strconv"
	"syscall"

	"schism/scenarios/programs/internal/guest/kernel"
	"schism/scenarios/programs/internal/guest/wire"
)

// recording holds the frames of one process: for each step the input, then the output.
type recording []byte

func load(file string) recording {
	fd, err := syscall.Open(file, syscall.O_RDONLY, 0)
	if err != nil {
		fail(file + ": " + err.Error())
	}
	defer syscall.Close(fd)
	var b []byte
	for read(fd, &b) {
	}
	return b
}

// replay repeats the steps and prints the log. It fails if the program departs from the recording.
func (r recording) replay(k *kernel.Kernel) {
	steps := 0
	for ; len(r) > 0 || steps == 0; steps++ {
		var in, want wire.Frame
		if in, r = wire.Cut(r); in == nil {
			fail("the file is not a complete recording of steps")
		}
		got := k.Step(in)
		for record := range got.Records() {
			if record.Op == wire.Log || record.Op == wire.Exit {
				write(record.Data)
			}
		}
		if want, r = wire.Cut(r); !bytes.Equal(effects(got), effects(want)) {
			fail("step " + strconv.Itoa(steps+1) + " differs from the recording; was it made with another build?")
		}
	}
	println("schism: replayed", steps, "steps")
}

// effects returns f without the records that may contain addresses.
func effects(f wire.Frame) (kept wire.Frame) {
	for r := range f.Records() {
		if r.Op != wire.Log && r.Op != wire.Exit {
			kept.Add(r)
		}
	}
	return kept
}
