package scenarios

import (
	"fmt"
	"io"
	"time"

	"schism/sim/printable"
)

// tableProgress reports the progress of [HuntEach], since go test prints nothing before the end of a test.
type tableProgress struct {
	w         io.Writer
	test      string
	scenarios int
	start     time.Time
	// reported is the time from start to the last line.
	reported time.Duration
}

// report prints a line unless the last one is recent, or all scenarios are done.
func (p *tableProgress) report(now time.Time, done, runs int) {
	const every = 10 * time.Second
	if spent := now.Sub(p.start); spent-p.reported >= every && done < p.scenarios {
		p.reported = spent
		fmt.Fprintf(p.w, "schism: %s: %s, %.1f runs/s, %d of %d scenarios\n", p.test, printable.Count(runs, "run"),
			float64(runs)/spent.Seconds(), done, p.scenarios)
	}
}
