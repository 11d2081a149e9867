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
	// isMarked is set after the first bookmark.
	isMarked bool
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
	r.passBookmark()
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

// passBookmark calls a function for a debugger if the next frame is a [wire.Bookmark].
func (r *recording) passBookmark() {
	rest, found := bytes.CutPrefix(r.rest, wire.Bookmark())
	if !found {
		return
	}

	r.rest = rest
	if r.isMarked {
		stepHasEnded()
	} else {
		stepBegins()
	}
	r.isMarked = true
}

// stepBegins only holds a breakpoint. The selected step is the next one.
//
//go:noinline
func stepBegins() {}

// stepHasEnded only holds a breakpoint. A debugger stops here if the step has begun no new line of the program.
//
//go:noinline
func stepHasEnded() {}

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
