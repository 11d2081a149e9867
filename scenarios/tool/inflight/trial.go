package inflight

import (
	"fmt"

	"schism/scenarios/internal/observe/stall"
	"schism/sim/printable"
)

// Try calls work, which r names, on a goroutine of its own. It returns an error if work panics, ends that goroutine, or
// does not call pulse within the limit of SCHISM_HANG. In the last case, the goroutine stays behind.
//
// The error ends with advice. So does the report on the end of the process, also if that comes in a later run: work may
// have left an object behind whose next use is fatal.
func Try(r Run, advice string, work func(pulse func())) error {
	limit, err := hangLimit()
	if err != nil {
		return err
	}
	startWatcher()
	record.Lock()
	record.advice = advice
	record.Unlock()

	failures := make(chan string, 2) // the watch and the goroutine send at most once each
	watch := stall.StartWith(limit, func() {
		failures <- fmt.Sprintf("it made no progress for %v of real time; SCHISM_HANG sets this limit", limit)
	})
	defer watch.Stop()

	r.IsTrial = true
	Do(r, func() {
		go func() {
			failure := "its goroutine has ended early"
			defer func() {
				if cause := recover(); cause != nil {
					failure = printable.Line(cause)
				}
				failures <- failure
			}()
			work(watch.Pulse)
			failure = ""
		}()
		if failure := <-failures; failure != "" {
			err = fmt.Errorf("%v has no verdict: %s\n%s", r, failure, advice)
		}
	})
	return err
}
