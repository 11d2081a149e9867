package steps

import (
	"fmt"
	"os"
	"time"

	"schism/scenarios/internal/cases/experiment"
	"schism/sim"
	"schism/sim/printable"
)

// This file handles the tests that treat a cluster like a real one, which runs by itself: they poll it, wait for it
// outside a step, or call it from goroutines of their own. Virtual time passes only within a step, and one at a time.

// enter begins a step, and returns the function that ends it.
//
// Any goroutine may take a step, but enter panics beside another step. Failing the test would not do: rapid cannot end
// another goroutine, and the test may be waiting for this one.
func (r *run) enter() (leave func()) {
	if r.stepping.TryLock() {
		return r.stepping.Unlock
	}
	if r.looking != notLooking {
		r.t.Helper()
		r.t.Fatalf("%s must take no step; to wait for an answer, use Want, or a loop with Sleep", r.looking)
	}
	panic(r.overlap())
}

// overlap returns the message about concurrent steps.
func (r *run) overlap() string {
	return fmt.Sprintf("%s: two goroutines take steps at the same time; to let steps overlap, use Cluster.Go",
		r.name.Scenario)
}

// polls counts the calls of the test, or of one task, since it last let time pass.
type polls struct {
	at    sim.Time
	count int
}

const (
	// maxPolls is the number of calls at one instant after which the caller is taken to be in a loop.
	maxPolls = 10_000
	// pollInterval is the time that each further call of that loop takes.
	pollInterval = 10 * time.Millisecond
)

// add counts a call at the time now, and returns the number of calls at that instant.
func (p *polls) add(now sim.Time) int {
	if p.at != now {
		*p = polls{at: now}
	}
	p.count++
	return p.count
}

// poll precedes a step that may take no time. It lets time pass in a loop such as "for c.Leader() == old {}".
func (r *run) poll() {
	r.t.Helper()
	p := &r.polls
	if r.current != nil {
		p = &r.current.polls
	}
	if p.add(r.live.Now()) <= maxPolls {
		return
	}

	// Under Check, the limit itself would end the run without a failure.
	if r.live.Now().Sub(0) > experiment.MaxLength-r.patience() {
		r.t.Fatalf("this loop is still waiting, and %v", experiment.ErrTooLong)
	}
	r.sleep(pollInterval)
	p.at = r.live.Now()
}

// isInEndlessLoop counts a look at the cluster, and detects a loop such as "for c.Now() < end {}". Looking must not
// move the clock.
func (r *run) isInEndlessLoop() bool {
	const maxLooks = 100 * maxPolls
	return r.looks.add(r.live.Now()) > maxLooks
}

const endlessLoop = "this loop would never end, since virtual time passes only within a step; use Sleep or Until"

// blockedAfter is the real time without a step after which a test with tasks is probably blocked.
var blockedAfter = 5 * time.Second

// watchTasks prints a hint if the test or a task blocks on a channel or a lock that another one would release. Only one
// of them runs at a time, so go test would end that only by its timeout, and without a reason. The test may just be
// slow, so nothing else happens.
func (r *run) watchTasks() {
	switch {
	case len(r.tasks) == 0:
		r.unwatchTasks()
	case r.blocked != nil:
		r.blocked.Reset(blockedAfter)
	default:
		hint := printable.Log(fmt.Sprintf("schism: %s: %v has had no step for %v of real time, and a function of "+
			"Cluster.Go has not ended. It takes turns with the test only within steps, so they cannot wait for each "+
			"other with a channel or a lock; call the function that Go returns.\n", r.t.Name(), r.flight, blockedAfter))
		r.blocked = time.AfterFunc(blockedAfter, func() { fmt.Fprint(os.Stderr, hint) })
	}
}

// unwatchTasks undoes watchTasks.
func (r *run) unwatchTasks() {
	if r.blocked != nil {
		r.blocked.Stop()
	}
}
