// Package application runs a user's state machine on Raft or ZAB. It implements package replicated, without its type
// parameters, so that a user's test does not compile it again.
//
// The events of a run do not depend on the machine. Snapshots travel as numbers, and the digest leaves out the replies.
// So the run of a nondeterministic machine still repeats and shrinks, and a case survives a new format of snapshots.
package application

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/recorded"
	"schism/sim"
)

// Machine is a replicated.Machine without its types. Apply shares no memory with its caller.
type Machine interface {
	Apply(client sim.NodeID, number uint64, op any) any
	Snapshot() []byte
	Restore(snapshot []byte)
}

// App is a replicated.App without its types.
type App struct {
	New func() Machine
	// Service lacks its Judge.
	Service harness.ServiceOf[any, any]
	// Fields is that of [harness.Deployment].
	Fields []string
	Spec   *checker.Spec[any, any, any]
	// Text returns the input of an operation as a case has it.
	Text func(input any) string
	// Flaw, if not nil, is the reason why no run can draw the operations.
	Flaw error
	// CheckClock calls CompareClocks for a scenario, and returns an error if that does not finish. It is nil if the
	// user has turned the check off.
	CheckClock func(scenario string) (Clocks, error)
}

// protocol holds the parts in which a system on Raft differs from one on ZAB.
type protocol struct {
	harness.Protocol
	// election is the longest time for an election without faults.
	election  time.Duration
	newServer func(s server, servers []sim.NodeID) sim.Machine
	newGhost  func() ghost
	newTopics func() func(*sim.StepInfo) sim.Topics
	// hasVaryingSnapshots remembers the result of the method of App with that name.
	hasVaryingSnapshots func() bool
	clock               *clockTrial
}

// clockTrial is the check of the clock, which all scenarios of a system share.
type clockTrial struct {
	once   sync.Once
	clocks Clocks
	err    error
	// gap holds the text for Run.CheckOff, or "" once the check is complete.
	gap atomic.Value
	// defect is set if a bug of the machine has kept the check from its result.
	defect atomic.Pointer[Clocks]
}

// ghost checks the invariants of a protocol. The runs of one worker reuse its memory.
type ghost interface {
	sim.Observer
	Reset()
}

// patience is the time after which a client asks the next server.
const patience = 500 * time.Millisecond

// system returns the system of a on the protocol p.
func (a *App) system(p protocol) harness.System {
	p.Deployment.IsReplicated = true
	p.Deployment.Fields = a.Fields
	p.Deployment.Text = a.Text
	p.hasVaryingSnapshots = sync.OnceValue(a.hasVaryingSnapshots)
	p.clock = new(clockTrial)
	p.clock.gap.Store(clocksOff)
	if a.CheckClock == nil {
		p.clock.gap.Store(clocksTurnedOff)
	}
	return harness.Provided(harness.System{
		TimeScale: 1,
		Trial:     func(s *harness.Scenario) ([]string, error) { return a.tryClock(s, p.clock) },
		Protocol:  p.Protocol,
		Replica: func(m sim.Machine) checker.Replica {
			r, _ := m.(checker.Replica)
			return r
		},
		Setup: func(r *harness.Run) harness.System { return a.setUp(r, &p) },
	})
}

// tryClock returns an error if the machine reads the clock. No run can show that, since all its servers apply an entry
// within milliseconds of real time.
//
// If the machine panics, or varies under one clock, the runs begin anyway, since they can show these bugs with a shrunk
// case. But a run that misses the bug has no verdict, unless the scenario has known findings, which may explain it.
func (a *App) tryClock(s *harness.Scenario, t *clockTrial) (warnings []string, _ error) {
	if a.CheckClock == nil {
		return nil, nil
	}
	t.once.Do(func() { t.clocks, t.err = a.CheckClock(s.Name) })

	isKnown := slices.ContainsFunc(s.Known, func(k harness.KnownFinding) bool { return k.ID == nondeterministic })
	switch c := t.clocks; {
	case t.err != nil:
		return nil, t.err
	case c.Obstacle != "":
		t.gap.Store(clocksUnchecked + c.Obstacle)
		if a.Flaw == nil && len(s.Known) == 0 {
			t.defect.Store(&c)
		}
		return []string{"the check of the clock has no result, since " + c.Obstacle}, nil
	case c.Difference != "" && !isKnown:
		return nil, fmt.Errorf("%s: %s", nondeterministic, c.Difference)
	case c.Difference != "":
	default:
		t.gap.Store(c.Gap())
	}
	return nil, nil
}

// withoutVerdict returns the report of a check of the clock that has met an obstacle.
func (c *Clocks) withoutVerdict() checker.Report {
	difference, _, _ := strings.Cut(c.Difference, "\n")
	return checker.NotTold("clock", fmt.Sprintf("the check of the clock has no result, since %s (%s); "+
		"fix that, or set App.NoClockCheck", c.Obstacle, difference))
}

// setUp returns the parts of the run r.
func (a *App) setUp(r *harness.Run, p *protocol) harness.System {
	every := harness.Pick(r, harness.SnapshotEvery, 10, 3, 30)
	l := &ledger{app: a, run: r, snapshotEvery: max(every, 0), calls: map[uint64]*call{},
		snapshots: map[sim.Digest][]byte{}, newest: map[sim.NodeID]uint64{}, proposed: map[sim.NodeID][]*call{}}

	if a.Service.Repeats && r.Setting(recorded.Calls) == "" { // the author of a script expects an answer to each call
		l.losesReplies = harness.Vary(r, loseReplies, false, true)
	} else {
		// A case may be older than NoRetries. A lost reply would then leave its client without any answer.
		l.losesReplies = harness.Vary(r, loseReplies, false) && a.Service.Repeats
	}

	l.setUpChecks(p)
	if r.Setting(recorded.Calls) == "" && a.Flaw != nil {
		harness.RefuseDrawing(r, a.Flaw)
	}

	invariants, isReused := r.Reuse.(ghost)
	if !isReused {
		invariants = p.newGhost()
		r.Reuse = invariants
	}
	invariants.Reset()

	service := a.Service
	service.Patience, _ = r.ClientTimeouts(patience, 0)
	service.Judge = l.judgeHistory
	if defect := p.clock.defect.Load(); defect != nil {
		service.Judge = func(history []sim.Op, budget checker.Budget) []checker.Report {
			return append(l.judgeHistory(history, budget), defect.withoutVerdict())
		}
	}

	bounds := checker.Timing{Election: p.election, RoundTrip: r.RoundTrip, Retry: service.Patience}.Bounds()
	bounds.Baseline = checker.DefaultBaseline
	if l.losesReplies {
		bounds.Answer += service.Patience
	}

	return harness.System{
		Server: func(id sim.NodeID, servers []sim.NodeID) sim.Machine {
			return p.newServer(l.newServer(id), servers)
		},
		Service: service,
		Bounds:  bounds,
		Topics:  p.newTopics(),
		Observers: func() []sim.Observer {
			l.comparesReplicas = true
			return []sim.Observer{invariants, l}
		},
	}
}

// The texts of the checks that a run may lack.
const (
	clocksOff       = "a machine that reads the clock: call App.CheckClock"
	clocksTurnedOff = "a machine that reads the clock: App.NoClockCheck is set"
	clocksUnchecked = "a machine that reads the clock: the check had no result, since "
	snapshotsOff    = "equal snapshots, so only replies test Restore: encode maps in a fixed order, unlike encoding/gob"
)

// setUpChecks prepares the checks of the machine itself.
func (l *ledger) setUpChecks(p *protocol) {
	harness.SetAccount(l.run, l.account)
	if text := p.clock.gap.Load().(string); text != "" {
		l.run.CheckOff(text)
	}
	if l.app.Flaw == nil && p.hasVaryingSnapshots() {
		l.hasVaryingSnapshots = true
		l.run.CheckOff(snapshotsOff)
	}
}
