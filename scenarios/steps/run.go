package steps

import (
	"errors"
	"runtime"
	"slices"
	"strings"
	"time"

	"pgregory.net/rapid"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/inflight"
	"schism/scenarios/internal/calls"
	"schism/scenarios/internal/experiment"
	"schism/sim"
	"schism/sim/printable"
)

// live is a run whose script grows with each step. harness/live.go implements it, and documents the methods.
type live interface {
	Now() sim.Time
	View() sim.View
	Board() *calls.Board
	Leader() sim.NodeID
	Parse(text string) (nemesis.Entry, error)
	Add(nemesis.Entry) error
	Advance(end sim.Time, isDone func() bool) error
	Close()
	Judge(harness.Options) (*harness.Case, *harness.Report, error)
}

// run is the state of one cluster, which all its views by At and By share.
type run struct {
	t    rapid.TB
	live live
	// flight has the seed, and describes the run to the watcher, which reports a machine that ends the process.
	flight inflight.Run
	// showsLeaders is set if the servers implement sim.Leader.
	showsLeaders bool
	// abandon ends the steps after a violation, and does not return.
	abandon  func()
	isClosed bool

	// tasks lists the functions of Go that have not ended. current is the running one, or nil for the test itself.
	tasks   []*task
	current *task
}

// startUp lets the servers form a cluster, and elect a leader if they show one.
func (r *run) startUp(s *harness.Scenario) {
	r.t.Helper()
	r.await(r.after(s.System.Startup+time.Millisecond), never)

	v := r.live.View()
	r.showsLeaders = slices.ContainsFunc(v.Servers(), func(n sim.NodeID) bool {
		_, ok := v.Machine(n).(sim.Leader)
		return ok
	})
	r.await(r.after(firstElection), func() bool { return r.live.Leader() != 0 })
}

// firstElection bounds the wait for the first leader. Some systems have none, or elect one only for a request.
const firstElection = 5 * time.Second

func never() bool { return false }

// after returns the time that is d from now.
func (r *run) after(d time.Duration) sim.Time { return r.live.Now().Add(min(d, experiment.MaxLength)) }

func (r *run) awaitLeader() sim.NodeID {
	r.t.Helper()
	r.await(r.after(patience), func() bool { return r.live.Leader() != 0 })
	return r.live.Leader()
}

// parse reads a step, and ends the test if the system cannot take it.
func (r *run) parse(text string) nemesis.Entry {
	r.t.Helper()
	r.checkOpen()
	line, err := r.live.Parse(text)
	if err != nil {
		r.t.Fatalf("%s: %v", printable.Excerpt(strings.TrimPrefix(text, "call ")), err)
	}
	return line
}

func (r *run) add(line nemesis.Entry) {
	r.t.Helper()
	r.simulate(func() error { return r.live.Add(line) })
}

func (r *run) judge(o harness.Options) (c *harness.Case, report *harness.Report, err error) {
	inflight.Do(r.flight, func() { c, report, err = r.live.Judge(o) })
	return c, report, err
}

// call lets a client, or any if that is 0, perform an operation, and returns its order.
func (r *run) call(text string, client sim.NodeID) *calls.Order {
	r.t.Helper()
	line := r.parse("call " + text)
	r.await(r.after(patience), func() bool { return !r.live.Board().IsBusy(r.live.View(), client) })
	r.add(line)

	i := len(r.live.Board().Orders) - 1
	r.await(r.after(patience), func() bool {
		o := r.live.Board().Orders[i]
		return o.HasEnded || !r.live.View().Up(o.Client)
	})
	return r.live.Board().Orders[i]
}

// simulate calls a function that advances the world, and ends the steps if the run cannot continue.
func (r *run) simulate(advance func() error) {
	r.t.Helper()
	if r.current != nil {
		r.handOff(handoff{advance: advance})
		return
	}

	var err error
	inflight.Do(r.flight, func() { err = advance() })
	if _, isViolation := errors.AsType[*sim.Violation](err); isViolation {
		r.abandon()
	}
	if err != nil {
		r.t.Fatal(err)
	}
}

// checkOpen ends the caller if the run is closed.
func (r *run) checkOpen() {
	r.t.Helper()
	switch {
	case !r.isClosed:
	case r.current != nil:
		runtime.Goexit()
	default:
		r.t.Fatal("the run of this cluster has ended")
	}
}

// close ends the tasks and the processes of the run.
func (r *run) close() {
	r.isClosed = true
	r.stopTasks()
	r.live.Close()
}
