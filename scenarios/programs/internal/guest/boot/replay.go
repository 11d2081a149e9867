//go:build linux && (amd64 || arm64)

package boot

import (
	"bytes"
	"strconv"
	"syscall"

	"schism/scenarios/programs/internal/guest/wire"
)

// recording is a world that repeats the steps of a file, and prints the log. It fails if the program departs from them.
type recording struct {
	// rest holds the frames that are left: for each step the input, then the output.
	rest  []byte
	steps int
}

func load(file string) *recording {
	fd, err := syscall.Open(file, syscall.O_RDONLY, 0)
	if err != nil {
		fail(file + ": " + err.Error())
	}
	defer syscall.Close(fd)
	r := new(recording)
	for read(fd, &r.rest) {
	}
	return r
}

func (r *recording) receive([]byte) (in wire.Frame) {
	if len(r.rest) == 0 && r.steps > 0 {
		println("schism: replayed", r.steps, "steps")
		syscall.Exit(0)
	}
	in, r.rest = wire.Cut(r.rest)
	if in == nil {
		fail("the file is not a complete recording of steps")
	}
	r.steps++
	return in
}

func (r *recording) send(got wire.Frame) {
	for record := range got.Records() {
		if record.Op == wire.Log || record.Op == wire.Exit {
			write(record.Data)
		}
	}
	var want wire.Frame
	want, r.rest = wire.Cut(r.rest)
	if !bytes.Equal(effects(got), effects(want)) {
		fail("step " + strconv.Itoa(r.steps) + " differs from the recording; was it made with another build?")
	}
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
