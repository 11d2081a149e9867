package command

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"golang.org/x/term"

	"schism/cmd/internal/rate"
	"schism/sim/printable"
)

// drawEvery is the time between two drawings of the progress on a terminal. In a log, the time between two lines grows
// from logEvery to maxLogGap times that.
const (
	drawEvery = 100 * time.Millisecond
	logEvery  = 4 * time.Second
	maxLogGap = 7
)

// pace decides when a log gets its next line of progress. All phases of a call share one, so that many short phases are
// not silent, and each new phase does not begin with frequent lines again.
type pace struct {
	// start is the beginning of the first phase, and last the time of the latest line.
	start, last time.Time
}

// paceOf returns the pace of the call that writes to stderr.
func paceOf(stderr io.Writer) *pace {
	p := new(pace)
	if o, ok := stderr.(*output); ok {
		p = &o.pace
	}
	if p.start.IsZero() {
		p.start = time.Now()
		p.last = p.start
	}
	return p
}

// isDue reports whether a line is due, and then counts it as printed. Each gap is as long as all earlier ones together:
// with least = 4 s, the lines come after 4, 8, 16, 32, 60 and 88 s.
func (p *pace) isDue(now time.Time, least time.Duration) bool {
	if now.Sub(p.last) < min(max(p.last.Sub(p.start), least), maxLogGap*least) {
		return false
	}
	p.last = now
	return true
}

// progress reports the progress of a search on stderr: on a terminal in one line that is drawn again and again,
// elsewhere in a line from time to time, so that a short search prints nothing.
type progress struct {
	// pause stops the reports until resume is called. Other text may be printed meanwhile, and the time does not count.
	pause func() (resume func())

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
	// detail, if not nil, returns a text that replaces the rate, for runs that take seconds each.
	detail func() string
	// news holds the lines that are still to be printed.
	news []string
}

// report starts to report a search. The function end stops that; nothing else may be printed before.
func (p *program) report(stderr io.Writer, title string, bound time.Duration) (s *progress, end func()) {
	s = &progress{title: title, bound: bound, unit: "run", left: -1}
	var spent time.Duration
	stop := p.keepReporting(stderr, s, spent)
	s.pause = func() func() {
		spent = stop()
		s.takeNews() // it would follow the report of the same failure
		return func() { stop = p.keepReporting(stderr, s, spent) }
	}
	return s, func() { stop() }
}

// keepReporting prints the progress of a search that has already taken some time. The function stop ends that, and
// returns the whole time.
func (p *program) keepReporting(stderr io.Writer, s *progress, spent time.Duration) (stop func() time.Duration) {
	start := time.Now().Add(-spent)
	every, print, wipe := p.progressPrinter(stderr)
	if every == 0 {
		return func() time.Duration { return time.Since(start) }
	}

	tellNews := func() {
		if time.Since(start) < p.logEvery { // a short search prints its results soon enough
			return
		}
		for _, line := range s.takeNews() {
			wipe()
			p.announce(stderr, line)
		}
	}

	tick := time.NewTicker(every)
	ended := make(chan struct{})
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
	return func() time.Duration {
		tick.Stop()
		close(ended)
		reporter.Wait()
		return time.Since(start)
	}
}

// progressPrinter returns the functions that print and remove a line of progress, and how often to call the first.
func (p *program) progressPrinter(stderr io.Writer) (every time.Duration, print func(text string), wipe func()) {
	f, isTerminal := terminal(stderr)
	if !isTerminal {
		pace := paceOf(stderr)
		print = func(text string) {
			if pace.isDue(time.Now(), p.logEvery) {
				fmt.Fprintf(stderr, "%s: %s\n", p.name, text)
			}
		}
		return min(p.logEvery, drawEvery), print, func() {}
	}

	print = func(text string) {
		line := []rune(printable.Text(text))
		if width, _, err := term.GetSize(int(f.Fd())); err == nil { // a line that is broken in two cannot be wiped
			line = line[:min(len(line), max(0, width-1))]
		}
		fmt.Fprintf(f, "\r\x1b[K%s", string(line))
	}
	return drawEvery, print, func() { fmt.Fprint(f, "\r\x1b[K") }
}

// announce prints a result on stderr, long before the subcommand prints all its results.
func (p *program) announce(stderr io.Writer, text string) {
	for line := range strings.Lines(text) {
		fmt.Fprintln(stderr, p.announcePrefix()+strings.TrimSuffix(line, "\n"))
	}
}

// announcePrefix returns the beginning of each line of announce.
func (p *program) announcePrefix() string { return p.name + ": found: " }

// announcedColumns returns the width of a text whose lines neither the log of ci nor a terminal breaks again after
// announce has added its prefix.
func (p *program) announcedColumns(stderr io.Writer) int {
	const least = 40
	width := min(logWidth, cmp.Or(columns(stderr), logWidth))
	return max(least, width-utf8.RuneCountInString(p.announcePrefix()))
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
	detail := rate.Text(float64(s.runs) / spent.Seconds())
	if s.detail != nil {
		detail = s.detail()
	}
	text = fmt.Sprintf("%s: %s, %s", s.title, text, detail)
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
