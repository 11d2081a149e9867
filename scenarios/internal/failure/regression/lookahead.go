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

// guess is a case with its report, which is nil if the case could not be run. The report is that of awaited, which is
// the case after its waits.
type guess struct {
	run, awaited *harness.Case
	report       *harness.Report
}

func newLookahead(o harness.Options, workers func() int) *lookahead {
	if workers == nil {
		workers = func() int { return 1 }
	}
	return &lookahead{options: o, workers: workers, crew: pool.New(1)}
}

// run returns [harness.Awaited] of c and its report, which is valid until the next call. It may call following with 1,
// 2 and so on, below left, for the cases that will probably come next. following returns nil if there are no more.
func (l *lookahead) run(c *harness.Case, left int, following func(i int) *harness.Case) (
	*harness.Case, *harness.Report, error) {
	if len(l.ready) == 0 || !bytes.Equal(l.ready[0].run.Text(), c.Text()) {
		l.ready = []guess{{run: c}}
		for i := range min(left, l.workers()) - 1 {
			if next := following(i + 1); next != nil {
				l.ready = append(l.ready, guess{run: next})
			}
		}
		l.runGuesses()
	}

	g := l.ready[0]
	l.ready = l.ready[1:]
	if g.report != nil {
		return g.awaited, g.report, nil
	}

	// An error or a panic must reach the caller.
	awaited := harness.Awaited(c)
	report, err := l.crewFor(c, awaited).Runner(0, awaited).RunCase(awaited, l.options)
	return awaited, report, err
}

// crewFor returns a pool whose runners fit awaited. If a wait of c has ended late, the scenario is longer.
func (l *lookahead) crewFor(c, awaited *harness.Case) *pool.Pool {
	if awaited.Scenario != c.Scenario {
		return pool.New(l.crew.Workers())
	}
	return l.crew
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
		defer func() { _ = recover() }() // the guess keeps no report, so run repeats the panic if it needs this case
		g := &l.ready[i]
		g.awaited = harness.Awaited(g.run)
		g.report = l.crewFor(g.run, g.awaited).Run(i, g.awaited, l.options)
	})
}
