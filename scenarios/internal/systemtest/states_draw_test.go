package systemtest

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/nemesis"
	"schism/raft"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/declared"
	"schism/sim"
	"schism/zab"
)

var (
	statesFirst     = flag.Int("states.first", 1, "the first seed of the tests of drawn and harvested states")
	statesHarvested = flag.Int("states.harvested", 4, "the number of runs whose states are harvested")
	statesRuns      = flag.Int("states.runs", 40, "the number of runs from drawn states")

	statesAreThorough = false
)

// stateScenarios have random faults, and a fixed membership.
var stateScenarios = []string{"raft/kv/swarm", "zab/zk/swarm", "raft/kv/dense", "zab/zk/interrupted"}

func isOnZAB(s *scenarios.Scenario) bool { return s.System.Protocol.Reign == "epoch" }

// checkState applies the rules with majorities to a copy of a state.
func checkState(s declared.State, onZAB bool) error {
	return checkStateBy(s, onZAB, quorumOf(nil, len(s)))
}

func checkStateBy(s declared.State, onZAB bool, isQuorum declared.Quorum) (err error) {
	s = slices.Clone(s)
	for i := range s {
		s[i].Log = slices.Clone(s[i].Log)
	}
	if onZAB {
		_, err = s.ZAB(isQuorum)
	} else {
		_, err = s.Raft(isQuorum, isQuorum)
	}
	return err
}

func linesOfState(s declared.State) (lines nemesis.Schedule) {
	for i, v := range s {
		text := ""
		add := func(word string, n, least int) {
			if n >= least {
				text += fmt.Sprint(word, n, " ")
			}
		}
		add("term ", v.Term, 0)
		add("accepted ", v.Accepted, 0)
		add("vote n", v.Vote, 1)
		if v.Vote == 0 {
			text += "vote none "
		}
		add("commit ", v.Commit, 1)
		add("snapshot ", v.Snapshot, 1)
		text = strings.TrimSpace(text + "log " + v.Log.String())
		lines = append(lines, nemesis.Entry{Do: nemesis.State{Target: nemesis.Nodes(sim.Server(i + 1)), Text: text}})
	}
	return lines
}

// blindState draws a tree of logs, and puts servers on it, without any knowledge of the rules of elections.
func blindState(r *rand.Rand, servers int, onZAB bool) declared.State {
	chains := []declared.Log{nil}
	pick := func() declared.Log {
		c := chains[max(r.IntN(len(chains)), r.IntN(len(chains)))]
		return slices.Clone(c[:max(r.IntN(len(c)+1), r.IntN(len(c)+1), r.IntN(2)*len(c))])
	}
	top := 1 + r.IntN(6)
	for term := 1; term <= top; term++ {
		if r.IntN(5) == 0 {
			continue
		}
		c := pick()
		for k := range 1 + r.IntN(1+r.IntN(12)) {
			e := declared.Entry{Term: term}
			if !onZAB && r.IntN(2) == 0 {
				key := "xyz"[r.IntN(3)]
				e.Write = fmt.Sprintf("%c=t%d.%d%s", key, term, k, strings.Repeat("_", r.IntN(2)*r.IntN(100)))
			}
			c = append(c, e)
		}
		chains = append(chains, c)
	}

	s := make(declared.State, servers)
	for i := range s {
		v := declared.Server{Term: declared.Unset, Accepted: declared.Unset, Vote: declared.Unset, Log: pick()}
		if r.IntN(2) == 0 {
			v.Term = max(0, top+1-r.IntN(1+r.IntN(top+2)))
		}
		if onZAB && r.IntN(2) == 0 {
			v.Accepted = max(v.Term, top+2-r.IntN(4), 0)
		} else if !onZAB && r.IntN(5) == 0 {
			v.Vote = r.IntN(servers + 1)
		}
		s[i] = v
	}
	return s
}

// drawState draws blind states until one is accepted, and then such commits and snapshots as are accepted.
func drawState(r *rand.Rand, servers int, onZAB bool) (s declared.State) {
	wantsFork := r.IntN(4) > 0
	for try := 0; ; try++ {
		s = blindState(r, servers, onZAB)
		if (!wantsFork || try > 200 || hasFork(s)) && checkState(s, onZAB) == nil {
			break
		}
	}
	for i := range s {
		v := &s[i]
		for try := 0; try < 3 && r.IntN(4) > 0; try++ {
			before := v.Commit
			v.Commit = max(before, r.IntN(len(v.Log)+1))
			if checkState(s, onZAB) != nil {
				v.Commit = before
			}
		}
		if r.IntN(2) == 0 {
			v.Snapshot = max(r.IntN(v.Commit+1), r.IntN(v.Commit+1))
		}
	}
	return s
}

func hasFork(s declared.State) bool {
	return slices.ContainsFunc(s, func(a declared.Server) bool {
		differs := func(b declared.Server) bool { return !a.Log.Holds(b.Log) && !b.Log.Holds(a.Log) }
		return slices.ContainsFunc(s, differs)
	})
}

// fromDrawnStates returns s with a drawn state before the faults of its plan.
func fromDrawnStates(s *scenarios.Scenario) *scenarios.Scenario {
	c := *s
	c.Plan = func(ch sim.Chooser, servers, clients []sim.NodeID) nemesis.Schedule {
		seed := ch.Index(sim.Key{Decision: sim.DecidePlan, From: 999, To: 999}, 1<<30)
		state := drawState(rand.New(rand.NewPCG(uint64(seed), 1)), len(servers), isOnZAB(s))
		return append(linesOfState(state), s.Plan(ch, servers, clients)...)
	}
	return &c
}

// An accepted state is safe: correct servers are valid from it under random faults, and so is the saved history.
func TestRunsFromDrawnStatesAreValid(t *testing.T) {
	var runners []*harness.Runner
	for _, name := range stateScenarios {
		runners = append(runners, harness.NewRunner(fromDrawnStates(scenarios.Must(name))))
	}
	for seed := *statesFirst; seed < *statesFirst+*statesRuns; seed++ {
		r := runners[seed%len(runners)].Run(uint64(seed), harness.Options{NoDigest: true})
		if r.Verdict != checker.Valid || harness.StateOf(r) == nil {
			t.Errorf("%s, seed %d: %v %v %v\n%v", r.Scenario.Name, seed, r.Verdict, r.Violations, r.Reasons(),
				nemesis.Schedule(declared.Lines(r.Schedule)))
		} else if !isOnZAB(r.Scenario) && seed%8 < 4 {
			wantValidHistory(t, r)
		}
	}
}

// quorumOf returns the quorums by which a server counts, or the majorities if m is nil.
func quorumOf(m sim.Machine, servers int) declared.Quorum {
	if m, isZAB := m.(zab.Host); isZAB {
		return func(set checker.ServerSet) bool { return zab.IsQuorum(&m.Zab().Config.Ensemble, zab.Servers(set)) }
	}
	return func(set checker.ServerSet) bool { return 2*set.Len() > servers }
}

// harvester reads the state of all servers after each step that changes it, while all are up.
type harvester struct {
	committed declared.Log
	last      sim.Digest
	take      func(declared.State, declared.Quorum)
}

// serverOf returns the state of a machine without its log, the length of the log, and the term at each index.
func serverOf(m sim.Machine) (v declared.Server, length int, termAt func(int) int) {
	v = declared.Server{Accepted: declared.Unset, Vote: declared.Unset}
	switch m := m.(type) {
	case raft.Host:
		n := m.Raft()
		v.Term, v.Vote, v.Commit = int(n.Term()), int(n.Vote()), int(n.CommitIndex())
		v.Snapshot = int(n.Log().Base().Index)
		return v, int(n.LastIndex()), func(i int) int {
			term, _ := n.Log().Term(raft.Index(i))
			return int(term)
		}
	case zab.Host:
		p := m.Zab()
		v.Term, v.Accepted, v.Commit = int(p.CurrentEpoch()), int(p.AcceptedEpoch()), int(p.CommittedIndex())
		v.Snapshot = int(p.History().Base().Index)
		return v, int(p.History().LastIndex()), func(i int) int {
			txn, _ := p.History().At(zab.Index(i))
			return int(txn.Zxid.Epoch())
		}
	}
	return v, 0, nil
}

func (h *harvester) Observe(view sim.View, step *sim.StepInfo) error {
	if step.Machine == nil || step.Node.IsClient() || step.RefusesStart() {
		return nil
	}
	own, _, termAt := serverOf(step.Machine)
	for len(h.committed) < own.Commit {
		h.committed = append(h.committed, declared.Entry{Term: termAt(len(h.committed) + 1)})
	}

	var sum sim.Digest
	for _, id := range view.Servers() {
		v, length, termAt := serverOf(view.Machine(id))
		if termAt == nil {
			return nil
		}
		for _, n := range []int{v.Term, v.Accepted, v.Vote, v.Commit, v.Snapshot, length, termAt(length)} {
			sum = sum.Mix(uint64(n))
		}
	}
	if sum == h.last {
		return nil
	}

	h.last = sum
	var state declared.State
	for _, id := range view.Servers() {
		v, length, termAt := serverOf(view.Machine(id))
		v.Log = slices.Clone(h.committed[:v.Snapshot])
		for i := v.Snapshot + 1; i <= length; i++ {
			v.Log = append(v.Log, declared.Entry{Term: termAt(i)})
		}
		state = append(state, v)
	}
	h.take(state, quorumOf(step.Machine, len(state)))
	return nil
}

// No reachable state is refused.
func TestStatesOfRunsAreAccepted(t *testing.T) {
	states, forks := 0, 0
	for seed := *statesFirst; seed < *statesFirst+*statesHarvested; seed++ {
		s := scenarios.Must(stateScenarios[seed%len(stateScenarios)])
		r := rand.New(rand.NewPCG(uint64(seed), 2))
		var refused bool
		take := func(state declared.State, isQuorum declared.Quorum) {
			if !hasFork(state) && r.IntN(20) > 0 { // most states differ little from the one before
				return
			}
			states++
			forks += int(sim.Bit(hasFork(state)))
			if err := checkStateBy(state, isOnZAB(s), isQuorum); err != nil && !refused {
				refused = true
				t.Errorf("%s, seed %d: %v\n%v", s.Name, seed, err, linesOfState(state))
			}
		}
		s.Run(uint64(seed), harness.Options{Watch: &harvester{take: take}, NoDigest: true})
	}

	t.Logf("%d states, %d with diverging logs", states, forks)
	if forks == 0 {
		t.Error("no state has had diverging logs")
	}
}
