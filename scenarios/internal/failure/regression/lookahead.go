package regression

import (
	"bytes"
	"context"

	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/pool"
)

// lookahead makes the runs of a series on several workers. The result of one variant can change the next, since it
// shows where a stall hits. So the other workers run guesses, and a guess counts only if the series then asks for
// exactly that case. The series therefore gets the same reports with any number of workers.
type lookahead struct {
	options harness.Options
	workers func() int
	crew    *pool.Pool
	// ready holds the guesses that the series has not asked for yet, in order.
	ready []guess
}

// guess is a case with its report, which is nil if the case could not be run.
type guess struct {
	run    *harness.Case
	report *harness.Report
}

func newLookahead(o harness.Options, workers func() int) *lookahead {
	if workers == nil {
		workers = func() int { return 1 }
	}
	return &lookahead{options: o, workers: workers, crew: pool.New(1)}
}

// run returns the report of c, which is valid until the next call. It may call following with 1, 2 and so on, below
// left, for the cases that will probably come next. following returns nil if there are no more.
func (l *lookahead) run(c *harness.Case, left int, following func(i int) *harness.Case) (*harness.Report, error) {
	if len(l.ready) == 0 || !bytes.Equal(l.ready[0].run.Text(), c.Text()) {
		l.ready = []guess{{run: c}}
		for i := range min(left, l.workers()) - 1 {
			if next := following(i + 1); next != nil {
				l.ready = append(l.ready, guess{run: next})
			}
		}
		l.runGuesses()
	}

	report := l.ready[0].report
	l.ready = l.ready[1:]
	if report == nil { // an error or a panic must reach the caller
		return l.crew.Runner(0, c).RunCase(c, l.options)
	}
	return report, nil
}

// runGuesses sets the reports of l.ready, unless there is only one case.
func (l *lookahead) runGuesses() {
	if len(l.ready) == 1 {
		return
	}
	if l.crew.Workers() < len(l.ready) {
		l.crew = pool.New(len(l.ready))
	}
	// A runner reuses the memory of its last run, so each guess has its own.
	l.crew.All(context.Background(), len(l.ready), func(_, i int) {
		l.ready[i].report = l.crew.Run(i, l.ready[i].run, l.options)
	})
}
