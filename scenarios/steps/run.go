package steps

import (
	"errors"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"pgregory.net/rapid"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/experiment"
	"schism/scenarios/internal/cases/runname"
	"schism/scenarios/internal/clients/calls"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/faults/ranges"
	"schism/scenarios/tool/inflight"
	"schism/sim"
	"schism/sim/printable"
)

// live is a run whose script grows with each step. harness/live.go implements it, and documents the methods.
type live interface {
	Now() sim.Time
	Stretched(d time.Duration) time.Duration
	View() sim.View
	Board() *calls.Board
	Leader() sim.NodeID
	Replica(sim.NodeID) checker.Replica
	LogVersion(sim.NodeID) uint64
	OnMessage(func(from, to sim.NodeID, m sim.Message))
	Hold(selects func(sim.HeldMessage) bool) (stop func(), isActive func() bool, err error)
	Hurry()
	NoteWait(experiment.Wait)
	Parse(text string) (nemesis.Entry, error)
	Add(nemesis.Entry) error
	BeginRange(text string, isBase bool) (nemesis.Entry, error)
	EndRange(line nemesis.Entry, turns []sim.Time) (*ranges.Plan, error)
	Moments() *sim.Moments
	Steps() int
	PlansFaults() bool
	DrawPlan() (experiment.Script, error)
	AddPlan(experiment.Script) (end time.Duration, err error)
	CountPlanned() int
	Advance(end sim.Time, isDone func() bool) error
	Close()
	WaitFully()
	Judge(harness.Options) (*harness.Case, *harness.Report, error)
	Effects(*harness.Report) []experiment.Effect
}

// run is the state of one cluster, which all its views by At and By share.
type run struct {
	t    rapid.TB
	live live
	// flight has the seed, and describes the run to the watcher, which reports a machine that ends the process.
	flight inflight.Run
	name   runname.InTest
	// sweep is nil unless Run has started the run.
	sweep *sweep
	// showsLeaders is set if the servers implement sim.Leader, and showsLogs if they have a checker.Replica.
	showsLeaders, showsLogs bool
	// logs has an element for each server.
	logs []logCopy
	// looking is set while a function of the test runs within a step. lacksLeader is set while Leader ends a
	// condition. isAsking and isTorn stay set if a condition, or a function of OnMessage, has not returned.
	looking                       lookout
	lacksLeader, isAsking, isTorn bool
	// hasLackedLeader is set if Leader has ended the latest condition that was asked.
	hasLackedLeader bool
	// hasGuessedClaim is set once Leads has answered for a server whose log cannot show a step-down.
	hasGuessedClaim bool
	// supersededClaims lists the claims of such servers that a successor has been able to end.
	supersededClaims []claim
	// hasStartedFaults is set by StartFaults. Once the run is closed, injectedFaults counts those that have happened.
	hasStartedFaults bool
	injectedFaults   int
	// sites maps the position of each line in the script to the call of Fault that has added it.
	sites map[int]site
	// openUntils counts the calls of Until that have not returned.
	openUntils int
	// failedWait is the time of the call of Until that has ended the test, or the zero value.
	failedWait struct{ from, to sim.Time }
	// abandon ends the steps after a violation, and does not return. If endsAtLimit is set, it also ends them at the
	// limit of virtual time, and isCut records that.
	abandon            func()
	endsAtLimit, isCut bool
	// isClosed is set after the last step. hasFailed and isSkipped then hold the result of the test's own code.
	isClosed, hasFailed, isSkipped bool

	// tasks lists the functions of Go that have not ended, the oldest first, and spawned counts all. current is the
	// running one, or nil for the test itself.
	tasks   []*task
	spawned int
	current *task
	agenda  agenda
	// stepping is locked while a step has the control, and unlocked while the code of the test or of a task has it. A
	// step that waits passes the lock on with the control.
	stepping sync.Mutex

	// The remaining fields detect the mistakes in caller.go.
	polls, looks polls
	blocked      *time.Timer
}

// startUp lets the servers form a cluster, and elect a leader if they show one. After a cold start, their machines only
// exist.
func (r *run) startUp(s *harness.Scenario, isCold bool) {
	r.t.Helper()
	isCold = isCold || harness.HasState(s) // the first election would change that state
	if isCold {
		r.sleep(1)
	} else {
		r.sleep(s.System.Startup + time.Millisecond)
	}

	v := r.live.View()
	r.showsLeaders = slices.ContainsFunc(v.Servers(), func(n sim.NodeID) bool {
		_, ok := v.Machine(n).(sim.Leader)
		return ok
	})
	r.showsLogs = slices.ContainsFunc(v.Servers(), func(n sim.NodeID) bool { return r.live.Replica(n) != nil })
	r.logs = make([]logCopy, len(v.Servers()))

	if isCold {
		r.live.Hurry() // the first faults must precede the first messages
	} else if r.awaitLeader(r.live.Stretched(firstElection)) != 0 {
		r.live.NoteWait(experiment.Wait{For: experiment.Leader})
	}
}

// firstElection bounds the wait for the first leader. Some systems have none, or elect one only for a request.
const firstElection = 5 * time.Second

// patience returns the limit of a wait, fitted to the timeouts of the run.
func (r *run) patience() time.Duration { return r.live.Stretched(experiment.Patience) }

// after returns the time that is d from now.
func (r *run) after(d time.Duration) sim.Time { return r.live.Now().Add(min(d, experiment.MaxLength)) }

func (r *run) sleep(d time.Duration) {
	r.t.Helper()
	r.await(condition{deadline: r.after(d)})
}

// awaitLeader returns the leader, or 0 if there is none within the duration d.
func (r *run) awaitLeader(d time.Duration) sim.NodeID {
	r.t.Helper()
	isMet := func() bool { return r.live.Leader() != 0 }
	r.await(condition{deadline: r.after(d), isMet: isMet, topic: topic{name: "leader"}})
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

// add lets a line happen. No condition is asked meanwhile, so the line must not wait if anyone is in Until.
// An operation has the zero site.
func (r *run) add(line nemesis.Entry, from site) {
	r.t.Helper()
	if r.openUntils > 0 {
		r.live.Hurry()
	}
	r.simulate(func() error {
		r.sites[r.live.Steps()] = from
		return r.live.Add(line)
	})
}

func (r *run) judge(o harness.Options) (c *harness.Case, report *harness.Report, err error) {
	if r.hasFailed || r.isTorn || r.isAsking {
		r.live.WaitFully()
	}
	inflight.Do(r.flight, func() { c, report, err = r.live.Judge(o) })
	if err != nil {
		return nil, nil, err
	}
	if r.sweep != nil {
		r.sweep.report = report
	}
	return harness.NameAfterTest(c, r.name), report, nil
}

// call performs an operation, which may have the options of a call, and returns its order.
func (r *run) call(text string) *calls.Order {
	r.t.Helper()
	line := r.parse("call " + text)
	_, client, _ := classify.CallOf(line.Do).Call()
	isIdle := func() bool { return !r.live.Board().IsBusy(r.live.View(), client) }
	r.await(condition{deadline: r.after(r.patience()), isMet: isIdle, topic: topic{"idle client", client}})
	r.add(line, site{})

	i := len(r.live.Board().Orders) - 1
	hasEnded := func() bool {
		o := r.live.Board().Orders[i]
		return o.HasEnded || !r.live.View().Up(o.Client)
	}
	answers := topic{"answer", r.live.Board().Orders[i].Client}
	r.await(condition{deadline: r.after(r.patience()), isMet: hasEnded, topic: answers, rank: i})

	o := r.live.Board().Orders[i]
	if hasEnded() {
		r.live.NoteWait(experiment.Wait{For: experiment.Answer, Call: i + 1, IsOK: o.IsOK()})
	}
	return o
}

// simulate calls a function that advances the world, and ends the steps if the run cannot continue.
func (r *run) simulate(advance func() error) {
	r.t.Helper()
	if r.current != nil {
		r.handOff(handoff{advance: advance})
		return
	}

	var err error
	r.unwatchTasks()
	inflight.DoForTest(r.flight, func() { err = advance() }, func() bool { return r.isTorn || r.isAsking })
	r.watchTasks()
	r.sweep.noteTurn(r.live.Now())

	r.isCut = r.isCut || r.endsAtLimit && errors.Is(err, experiment.ErrTooLong)
	if _, isViolation := errors.AsType[*sim.Violation](err); isViolation || r.isCut {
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
	case !r.isClosed && r.isTorn:
		r.t.Fatal("no step can follow a function of OnMessage or Hold that has ended the test")
	case !r.isClosed:
	case r.current != nil:
		runtime.Goexit()
	default:
		r.t.Fatal("the run of this cluster has ended")
	}
}

// close ends the tasks and the processes of the run.
func (r *run) close() {
	r.stepping.Lock() // a failed test may have left a goroutine in a step
	defer r.stepping.Unlock()
	r.isClosed = true
	r.stopTasks()
	r.unwatchTasks()
	if r.hasStartedFaults {
		r.injectedFaults = r.live.CountPlanned()
	}
	r.live.Close()
}
