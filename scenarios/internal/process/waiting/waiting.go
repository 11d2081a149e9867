// Package waiting keeps a long wait from being silent, if the work has no progress to report.
package waiting

import (
	"fmt"
	"io"
	"time"
)

// interval is the time between two lines.
const interval = 10 * time.Second

// Report writes a line about an activity to w from time to time, until end is called. A short wait prints nothing.
func Report(w io.Writer, activity string) (end func()) {
	start := time.Now()
	stop := make(chan struct{})
	go func() {
		for {
			select {
			case <-stop:
				return
			case <-time.After(interval):
				fmt.Fprintf(w, "schism: %s: %v so far\n", activity, time.Since(start).Round(time.Second))
			}
		}
	}()
	return func() { stop <- struct{}{} }
}
