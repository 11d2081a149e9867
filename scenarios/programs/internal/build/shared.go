package build

import (
	"fmt"
	"io"
	"sync"

	"schism/scenarios/internal/process/handover"
	"schism/scenarios/programs/internal/newlogs"
	"schism/scenarios/tool/cachedir"
)

// sharedBinary is a [Binary] with its private fields, as a supervisor passes it to its workers.
type sharedBinary struct {
	Binary              *Binary
	GOROOT, OverlayList string
	Compiled            []string
	Files               newlogs.Files
	Dirs                map[string]string
}

// Shared is like [Build], but a worker takes the binary that its supervisor has built, and calls no go command.
func Shared(s Source, w io.Writer) (*Binary, error) {
	if b := inherited(s); b != nil {
		return b, nil
	}
	b, err := Build(s, w)
	if err == nil {
		b.offer()
	}
	return b, err
}

func (s Source) key() string { return cachedir.Hash(fmt.Appendf(nil, "%#v", s)) }

// offer makes b available to the workers of this process.
func (b *Binary) offer() {
	handover.Offer(b.source.key(), sharedBinary{Binary: b, GOROOT: b.goroot, OverlayList: b.overlayList,
		Compiled: b.compiled, Files: b.revision.files, Dirs: b.revision.dirs})
}

// inherited returns the supervisor's binary of s, or nil.
func inherited(s Source) *Binary {
	b := &Binary{source: s, sources: new(sync.Map)}
	shared := sharedBinary{Binary: b}
	if !handover.Take(s.key(), &shared) {
		return nil
	}
	lock, err := cachedir.Hold(b.File)
	if err != nil {
		return nil
	}

	b.lock = lock
	b.goroot = shared.GOROOT
	b.overlayList = shared.OverlayList
	b.compiled = shared.Compiled
	b.revision = newRevision(shared.Files, shared.Dirs)
	return b
}
