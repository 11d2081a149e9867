package command

import (
	"fmt"
	"io"
	"sync"
	"time"

	"golang.org/x/term"

	"schism/cmd/internal/rate"
	"schism/sim/printable"
)

// logEvery is the time between two lines of progress in a log, drawEvery that between two drawings on a terminal.
const (
	logEvery  = 4 * time.Second
	drawEvery = 100 * time.Millisecond
)

// progress reports the progress of a search on stderr: on a terminal in one line that is drawn again and again,
// elsewhere in a line every few seconds, so that a short search prints nothing.
type progress struct {
	title string
	// bound ends the search in real time; 0 is no bound.
	bound time.Duration

	mu sync.Mutex
	// unit is the noun for one of the things that are counted, usually "run".
	unit string
	// runs were made, and left are still to be made: -1 if their number is open. found is the result so far.
	runs, left int
	found      string
}

// report starts to report a search. The function end stops that; nothing else may be printed before.
func (p *program) report(stderr io.Writer, title string, bound time.Duration) (s *progress, end func()) {
	s = &progress{title: title, bound: bound, unit: "run", left: -1}
	every, print, wipe := p.logEvery, func(text string) { fmt.Fprintf(stderr, "%s: %s\n", p.name, text) }, func() {}
	if f, ok := terminal(stderr); ok {
		every, wipe = drawEvery, func() { fmt.Fprint(f, "\r\x1b[K") }
		print = func(text string) {
			line := []rune(printable.Text(text))
			if width, _, err := term.GetSize(int(f.Fd())); err == nil { // a line that is broken in two cannot be wiped
				line = line[:min(len(line), max(0, width-1))]
			}
			fmt.Fprintf(f, "\r\x1b[K%s", string(line))
		}
	}
	if every == 0 {
		return s, wipe
	}
	start, tick, ended := time.Now(), time.NewTicker(every), make(chan struct{})
	var reporter sync.WaitGroup
	reporter.Go(func() {
		for {
			select {
			case <-tick.C:
				print(s.line(time.Since(start)))
			case <-ended:
				wipe()
				return
			}
		}
	})
	return s, func() { tick.Stop(); close(ended); reporter.Wait() }
}

// counts makes s count something else than runs.
func (s *progress) counts(unit string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.unit = unit
}

// phase records the phase of a work that does not consist of runs, and its count.
func (s *progress) phase(title string, count int, unit string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.title, s.runs, s.unit = title, count, unit
}

// set records how far the search is.
func (s *progress) set(runs, left int, found string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.runs, s.left, s.found = runs, left, found
}

// line returns "hunt: 800 of 2000 runs, 200 runs/s, 6s left, 1 violation" for a search that has taken the time spent,
// and "building the page: 80 packages, 12s" for work that does not consist of runs.
func (s *progress) line(spent time.Duration) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	text, left := printable.Count(s.runs, s.unit), (s.bound - spent).Seconds()
	toGo := spent.Seconds() * float64(s.left) / float64(max(1, s.runs))
	if s.left >= 0 && (s.bound == 0 || toGo < left) {
		text, left = fmt.Sprintf("%d of %s", s.runs, printable.Count(s.runs+s.left, s.unit)), toGo
	}
	if s.unit != "run" {
		return fmt.Sprintf("%s: %s, %v", s.title, text, spent.Round(time.Second))
	}
	text = fmt.Sprintf("%s: %s, %s", s.title, text, rate.Text(float64(s.runs)/spent.Seconds()))
	if left > 0 && s.runs > 0 {
		text += fmt.Sprintf(", %v left", time.Duration(min(left, 1e9))*time.Second)
	}
	if s.found != "" {
		text += ", " + s.found
	}
	return text
}
