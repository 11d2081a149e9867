package command

import (
	"context"
	"fmt"
	"io"
	"time"

	"schism/scenarios"
	"schism/sim/printable"
)

// watcher shows the phases of [tool.Drive] as progress on stderr. The driver documents its methods.
type watcher struct {
	*program
	stderr io.Writer
	// checkpoint, if not nil, stores the result so far for the supervisor.
	checkpoint func()
	// hunting is the progress of the current runs with new seeds.
	hunting *progress
}

// maxAnnounced is the number of violations that a hunt announces. A user's own check may have very many IDs.
const maxAnnounced = 20

// Hunting also announces the first run with each violation, if the hunt takes long.
func (w *watcher) Hunting(title string, o *scenarios.HuntOptions) (end func()) {
	s, end := w.report(w.stderr, title, o.Time)
	w.hunting = s
	seen := 0
	isAnnounced := make(map[string]bool)
	o.Progress = func(done, all int, soFar *scenarios.HuntReport) {
		for _, f := range soFar.Findings[seen:] {
			if !f.Known && !f.Expected && !f.Unknown() && !isAnnounced[f.ID] && len(isAnnounced) < maxAnnounced {
				isAnnounced[f.ID] = true
				s.addNews(f.ID + "; replay: " + w.commandOf(f))
			}
		}
		seen = len(soFar.Findings)
		found := printable.Count(soFar.Violations, "violation")
		if soFar.Unknown > 0 {
			found += fmt.Sprintf(", %d without a verdict", soFar.Unknown)
		}
		s.set(soFar.Runs, all-done, found)
	}
	return end
}

func (w *watcher) Pausing() (resume func()) { return w.hunting.pause() }

func (w *watcher) Counting(title, unit string) (set func(done, left int), end func()) {
	s, end := w.report(w.stderr, title, 0)
	s.counts(unit)
	return func(done, left int) { s.set(done, left, "") }, end
}

func (w *watcher) Shrinking(ctx context.Context, o *scenarios.ShrinkOptions) (end func()) {
	return w.reportShrinking(ctx, w.stderr, o)
}

// Described prints the report at once if it was slow, since shrinking will be much slower.
func (w *watcher) Described(report func(columns int) string, took time.Duration) {
	if w.logEvery > 0 && took > w.logEvery {
		w.announce(w.stderr, report(w.announcedColumns(w.stderr)))
	}
}

func (w *watcher) Changed() {
	if w.checkpoint != nil {
		w.checkpoint()
	}
}
