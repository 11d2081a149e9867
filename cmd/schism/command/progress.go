package command

import (
	"context"
	"fmt"
	"io"
	"strings"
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
	// finish, if not "", describes the work that follows once the bound has passed, or once interrupt has ended.
	finish    string
	interrupt context.Context
	// news holds the lines that are still to be printed.
	news []string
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
	tellNews := func() {
		if time.Since(start) < p.logEvery { // a short search prints its results soon enough
			return
		}
		for _, line := range s.takeNews() {
			wipe()
			p.announce(stderr, line)
		}
	}
	var reporter sync.WaitGroup
	reporter.Go(func() {
		for {
			select {
			case <-tick.C:
				tellNews()
				print(s.line(time.Since(start)))
			case <-ended:
				tellNews()
				wipe()
				return
			}
		}
	})
	return s, func() { tick.Stop(); close(ended); reporter.Wait() }
}

// announce prints a result on stderr, long before the subcommand prints all its results.
func (p *program) announce(stderr io.Writer, text string) {
	for line := range strings.Lines(text) {
		fmt.Fprintf(stderr, "%s: found: %s\n", p.name, strings.TrimSuffix(line, "\n"))
	}
}

// addNews records a result, which is announced if the search lasts for long.
func (s *progress) addNews(text string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.news = append(s.news, text)
}

// takeNews returns the results that have not been announced yet.
func (s *progress) takeNews() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	news := s.news
	s.news = nil
	return news
}

// afterwards sets the words for the work that follows if the bound or the context ends the search.
func (s *progress) afterwards(ctx context.Context, text string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.interrupt = ctx
	s.finish = text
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
	if s.finish != "" && (s.bound > 0 && spent > s.bound || s.interrupt.Err() != nil) {
		return text + ", " + s.finish
	}
	if left > 0 && s.runs > 0 {
		text += fmt.Sprintf(", %v left", time.Duration(min(left, 1e9))*time.Second)
	}
	if s.found != "" {
		text += ", " + s.found
	}
	return text
}
