package gotest

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"schism/sim/printable"
)

// progressInterval is the real time between two lines about a package that is still running.
const progressInterval = 30 * time.Second

// progress holds the state of a package for those lines. The results of a test are printed only after all its seeds, so
// a log would otherwise be silent for minutes. It is safe for concurrent use.
type progress struct {
	mu sync.Mutex
	// activities describes the work in flight, the oldest first.
	activities []*string
	runs       int
	// started counts the tests that have had a run, and failed lists those of them that have failed.
	started int
	failed  []*test
}

// begin records an activity, and returns the function that ends it.
func (p *progress) begin(activity string) (end func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.activities = append(p.activities, &activity)
	return func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.activities = slices.DeleteFunc(p.activities, func(other *string) bool { return other == &activity })
	}
}

// count counts a run of t, which has its result.
func (p *progress) count(t *test) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.runs++
	if t.hasFailed && t.host == nil && !slices.Contains(p.failed, t) {
		p.failed = append(p.failed, t)
	}
	if t.seeds == 1 && t.host == nil {
		p.started++
	}
}

// describe returns "12 runs in 3 of 8 tests, 1 failing; now TestA with seed 3". tests is the number of all tests.
func (p *progress) describe(tests int) string {
	p.mu.Lock()
	defer p.mu.Unlock()
	text := fmt.Sprintf("%s in %d of %s", printable.Count(p.runs, "run"), p.started, printable.Count(tests, "test"))
	if len(p.failed) > 0 {
		text += fmt.Sprintf(", %d failing", len(p.failed))
	}
	if len(p.activities) > 0 {
		text += "; now " + *p.activities[0]
	}
	return text
}

// showProgress prints a line at each tick, until its result is called.
func (s *suite) showProgress(ticks <-chan time.Time) (stop func()) {
	start := time.Now()
	tests := len(s.tests)
	done := make(chan struct{})
	var wg sync.WaitGroup
	wg.Go(func() {
		for {
			select {
			case now := <-ticks:
				fmt.Fprintf(s.Stderr, "schism: testing %s: %v so far, %s\n", s.pkg.ImportPath,
					now.Sub(start).Round(time.Second), s.progress.describe(tests))
			case <-done:
				return
			}
		}
	})
	return func() {
		close(done)
		wg.Wait()
	}
}

// describeUnfinished returns the parts of a package's last line that are about the tests without a result.
func (s *suite) describeUnfinished() (parts []string) {
	var begun []string
	waiting := 0
	for _, t := range s.unfinished {
		if t.seeds == 0 {
			waiting++
		} else {
			begun = append(begun, t.name+" ("+printable.Count(t.seeds, "seed")+")")
		}
	}
	if begun != nil {
		s.out.packageOutput("no failure so far: " + strings.Join(begun, ", "))
		parts = append(parts, fmt.Sprint(len(begun), " unfinished"))
	}
	if waiting > 0 {
		parts = append(parts, fmt.Sprint(waiting, " without a run"))
	}
	return parts
}

// lockedWriter lets several goroutines write whole messages.
type lockedWriter struct {
	mu sync.Mutex
	w  io.Writer
}

func (l *lockedWriter) Write(message []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.w.Write(message)
}
