package gotest

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"runtime"
	"sync"

	"schism/scenarios/programs/internal/build"
)

// builder builds the next packages while the tests of one run. The first package is built alone, since concurrent go
// commands would each compile the standard library and the other common dependencies.
type builder struct {
	ctx    context.Context
	cancel context.CancelFunc
	// ahead is the number of packages that are built before their turn.
	ahead   int
	running sync.WaitGroup
}

// newBuilder returns a builder for a value of -p. With one worker nothing overlaps.
func newBuilder(ctx context.Context, workers int) *builder {
	b := new(builder)
	b.ctx, b.cancel = context.WithCancel(ctx)
	if n := cmp.Or(workers, runtime.GOMAXPROCS(0)); n > 1 {
		b.ahead = n
	}
	return b
}

// start starts the missing builds of the first suites.
func (b *builder) start(next []*suite) {
	left := b.ahead
	for _, s := range next {
		if left == 0 {
			return
		}
		if !hasTests(s.pkg) {
			continue
		}
		left--
		if s.early == nil {
			s.early = b.startOne(s.source())
		}
	}
}

func (b *builder) startOne(source build.Source) *earlyBuild {
	const maxMessages = 16
	e := &earlyBuild{messages: make(chan string, maxMessages)}
	b.running.Go(func() {
		defer close(e.messages)
		e.binary, e.err = build.WithContext(b.ctx, source, e)
	})
	return e
}

// stop interrupts the builds that are no longer needed, and waits for them.
func (b *builder) stop() {
	b.cancel()
	b.running.Wait()
}

// earlyBuild is a build that has started before the turn of its package.
type earlyBuild struct {
	// messages is closed once binary and err are set.
	messages chan string
	binary   *build.Binary
	err      error
}

// Write keeps a message for the turn of the package. Only reports of progress are so many that some may be dropped.
func (e *earlyBuild) Write(message []byte) (int, error) {
	select {
	case e.messages <- string(message):
	default:
	}
	return len(message), nil
}

// awaitBuild returns the binary of the package. It builds that unless an early build does.
func (s *suite) awaitBuild() (*build.Binary, error) {
	if s.built != nil {
		defer s.built()
	}
	if s.early == nil {
		binary, err := build.Build(s.source(), s.Stderr)
		s.printCheckOff(binary)
		return binary, err
	}
	for message := range s.early.messages {
		_, _ = io.WriteString(s.Stderr, message)
	}
	s.printCheckOff(s.early.binary)
	return s.early.binary, s.early.err
}

// printCheckOff prints the check that a binary lacks, if there is one. After a failed build, b is nil.
func (s *suite) printCheckOff(b *build.Binary) {
	if b != nil && b.CheckOff != "" {
		fmt.Fprintln(s.Stderr, "schism: not checked:", b.CheckOff)
	}
}
