package harness

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"schism/checker"
	"schism/sim"
)

// noDecisions is a Decisions.Of for servers that decide nothing.
func noDecisions(sim.Machine) []checker.Decision { return nil }

// sameStates is an Eventual.State for servers that agree.
func sameStates(sim.Machine) []string { return nil }

// differentStates returns an Eventual.State for servers that never agree.
func differentStates() func(sim.Machine) []string {
	calls := 0
	return func(sim.Machine) []string {
		calls++
		return []string{fmt.Sprint(calls)}
	}
}

// divergedHost returns the host of a system that is live again, but whose servers never agree.
func divergedHost() *host {
	h := rigRunner(rigScenario()).Host
	h.revives = true
	h.Run.live = checker.Valid
	h.y.Eventual.State = differentStates()
	return h
}

func TestDecisionsAreWatchedOnlyFromInside(t *testing.T) {
	for _, tt := range []struct {
		name            string
		decisions       checker.Decisions
		isOutside, want bool
	}{
		{"inside", checker.Decisions{Of: noDecisions}, false, true},
		{"outside", checker.Decisions{Of: noDecisions}, true, false},
		{"no view", checker.Decisions{}, false, false},
	} {
		h := rigRunner(rigScenario()).Host
		h.y.Decisions = tt.decisions
		h.prepare(&Options{Outside: tt.isOutside})
		rigWant(t, tt.name+": is watched", checkOf[*agreementCheck](h) != nil, tt.want)
		rigWant(t, tt.name+": must converge", checkOf[*convergenceCheck](h) != nil, tt.want)
	}
}

func TestPositionOfAReplyRefersOnlyToAVisibleLog(t *testing.T) {
	decisions := checker.Decisions{Of: noDecisions}
	for _, tt := range []struct {
		name   string
		system System
		want   checker.Position
	}{
		{"no view", System{}, 0},
		{"a log", System{Replica: rigReplica}, 7},
		{"a view without a log", System{Replica: func(sim.Machine) checker.Replica { return nil }}, 0},
		{"a role alone", System{Replica: checker.Plain}, 0},
		{"decisions", System{Decisions: decisions}, 0},
		{"decisions and a log", System{Decisions: decisions, Replica: rigReplica}, 7},
	} {
		h := &host{y: tt.system}
		if tt.system.Replica != nil {
			h.claimant(&rigLog{})
		}
		reply, _ := h.replicaReply("put x 1", &answered{at: 7, server: sim.Server(1)})
		rigWant(t, tt.name, reply.Position, tt.want)
	}
}

func TestRunWaitsForDifferingServersUntilABoundEndsTheWait(t *testing.T) {
	v := rigWorld{now: 10 * rigSecond}.view(t)
	estimate := func(d time.Duration) checker.Bounds {
		return checker.Bounds{Converge: d, Baseline: checker.DefaultBaseline}
	}
	for _, tt := range []struct {
		name         string
		bounds       checker.Bounds
		isBusy, want bool
	}{
		{"no bound", checker.Bounds{}, false, true},
		{"no bound, busy", checker.Bounds{}, true, true},
		{"within a strict bound", checker.Bounds{Converge: time.Minute}, false, true},
		{"past a strict bound", checker.Bounds{Converge: time.Second}, false, false},
		{"ten times an estimate", estimate(time.Second), false, true},
		{"ten times an estimate, busy", estimate(time.Second), true, false},
		{"twice an estimate, busy", estimate(5 * time.Second), true, true},
	} {
		h := divergedHost()
		h.bounds = tt.bounds
		h.y.Bounds = tt.bounds
		if tt.isBusy {
			h.stage.busyUntil = 1
		}
		rigWant(t, tt.name, startConvergence(h, nil).pending(v) != "", tt.want)
	}
}

// removableProgram is a whole program that reports whether it has left the cluster.
type removableProgram struct {
	idleMachine
	isRemoved bool
}

func (p removableProgram) IsRemoved() bool { return p.isRemoved }

func TestOnlyRunningMembersAreCompared(t *testing.T) {
	for _, tt := range []struct {
		name    string
		world   rigWorld
		core    checker.ServerSet
		members checker.Membership
		want    string
	}{
		{"all", rigWorld{}, 0, nil, "n1 n2 n3"},
		{"a crash", rigWorld{faults: "1s crash n2"}, 0, nil, "n1 n3"},
		{"a core", rigWorld{}, 0b110, nil, "n2 n3"},
		{"a membership", rigWorld{server: removableProgram{}}, 0, checker.MajorityOf(0b011), "n1 n2"},
		{"removed programs", rigWorld{server: removableProgram{isRemoved: true}}, 0, nil, ""},
	} {
		h := divergedHost()
		h.core = tt.core
		h.y.Members = tt.members
		v := tt.world.view(t)
		rigWant(t, tt.name, Names(h.remaining(v)), tt.want)
		c := convergenceCheck{checkBase: checkBase{h}}
		rigWant(t, tt.name+": has reports", len(c.compareServers(v)) > 0, tt.want != "")
	}
	rigWant(t, "a check without a view", startConvergence(rigRunner(rigScenario()).Host, nil), nil)
}

func TestAnyJudgeOfAnswersCounts(t *testing.T) {
	judgesAnswers := func(h *host) bool {
		h.checks = slices.DeleteFunc([]check{startAnswers(h, nil), startOwnJudge(h, nil), startSessions(h, nil)},
			func(c check) bool { return c == nil })
		return h.examined(new(Report)).answers
	}
	rigWant(t, "no judge", judgesAnswers(divergedHost()), false)
	for name, add := range map[string]func(h *host){
		"the service": func(h *host) { h.clients = kvHost(0).clients },
		"the system":  func(h *host) { h.y.Judge = KV(1).Judge },
		"a session":   func(h *host) { h.y.Eventual.MonotonicReads = AnyServer },
		"a property":  func(h *host) { h.scenario.properties = make([]property, 1) },
	} {
		h := divergedHost()
		add(h)
		rigWant(t, name, judgesAnswers(h), true)
	}
}

func TestDifferingServersAreAViolationOnceTheyCannotAgreeInTime(t *testing.T) {
	v := rigWorld{now: 10 * rigSecond}.view(t)
	for _, tt := range []struct {
		name   string
		stop   sim.Stop
		change func(h *host)
		want   checker.Verdict
	}{
		{"time is left", sim.StopLimit, func(*host) {}, checker.Unknown},
		{"nothing happens any more", sim.StopQuiet, func(*host) {}, checker.Invalid},
		{"overdue", sim.StopLimit, func(h *host) { h.bounds.Converge = time.Second }, checker.Invalid},
		{"no recovery is owed", sim.StopQuiet, func(h *host) { h.revives = false }, checker.Valid},
		{"liveness has failed already", sim.StopQuiet, func(h *host) { h.Run.live = checker.Invalid }, checker.Valid},
	} {
		h := divergedHost()
		h.bounds.Converge = time.Minute
		tt.change(h)
		got := checker.Valid
		if c := startConvergence(h, nil); c != nil {
			for _, r := range c.judge(finished{view: v, result: &sim.Result{Stop: tt.stop}}) {
				got = got.And(r.Verdict)
			}
		}
		rigWant(t, tt.name, got, tt.want)
	}
}

func TestAcknowledgedWriteWithoutAnyDecisionLeavesNoVerdict(t *testing.T) {
	v := rigWorld{}.view(t)
	oneDecision := func(sim.Machine) []checker.Decision {
		return []checker.Decision{{Kind: checker.Decided, Position: 1, Value: "a"}}
	}
	for _, tt := range []struct {
		name, history string
		decisions     checker.Decisions
		want          checker.Verdict
	}{
		{"no decision", "c1 n1 put a", checker.Decisions{Of: noDecisions}, checker.Unknown},
		{"a decision", "c1 n1 put a", checker.Decisions{Of: oneDecision}, checker.Valid},
		{"a partial view", "c1 n1 put a", checker.Decisions{Of: noDecisions, Partial: true}, checker.Valid},
		{"an unknown outcome", "c1 ? put a", checker.Decisions{Of: noDecisions}, checker.Valid},
		{"a read", "c1 n1 get", checker.Decisions{Of: noDecisions}, checker.Valid},
	} {
		h := kvHost(0)
		h.y.Decisions = tt.decisions
		c := startAgreement(h, new(Options))
		step := &sim.StepInfo{Node: sim.Server(1), Machine: idleMachine{}, Event: &sim.Event{Kind: sim.Timeout}}
		rigFails(t, tt.name, c.observers()[0].Observe(v, step), "")
		rigWant(t, tt.name, c.judge(finished{result: &sim.Result{History: kvHistory(tt.history)}})[0].Verdict, tt.want)
	}
}
