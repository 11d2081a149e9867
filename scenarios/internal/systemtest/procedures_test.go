package systemtest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"schism/checker"
	"schism/raft/kvapi"
	"schism/scenarios"
	"schism/sim"
	"schism/zab/zkapi"
)

// The replacement of a server that has crashed forever is a server like any other, and may lead.
func TestReplacementOfADeadServerLeads(t *testing.T) {
	const (
		removal = "4s call put x 1; 5s crash n3 forever; 12s call member-remove node n3; 15s replace n3; "
		moved   = removal + "16s call member-add node n3; 18s restart n3; 25s call move-leader node n3; " +
			"30s call put x 2"
		elected = removal + "16s restart n3; 24s call member-add node n3; 32s crash leader for 5s; 50s call put x 2"
		regrown = "4s call put x 1; 5s crash {n2 n3} forever; 6s crash n1; 7s restart n1 with members=n1; " +
			"12s replace n3; 13s call member-add node n3; 14s restart n3; 20s replace n2; " +
			"21s call member-add node n2; 22s restart n2; 30s call move-leader node n2; 35s call put x 2"
	)
	tests := []struct{ name, scenario, script, leader string }{
		{"by a transfer", "etcd/defaults", moved, "n3"},
		{"by a transfer without the defaults of etcd", "raft/kv/calm", moved, "n3"},
		{"after an ordinary crash", "etcd/defaults", strings.Replace(moved, " forever", "", 1), "n3"},
		{"by an election", "zookeeper/defaults", elected, "n3"},
		{"after a forced list", "etcd/defaults", regrown, "n2"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			story := "replace " + tt.leader + ".* " + tt.leader + " leads "
			outcome{"", 3, tt.script, scenarios.Clean, story}.check(t, scenarios.Must(tt.scenario), forcedSeeds)
		})
	}
}

// Each procedure is one that the manual describes, and leaves a healthy cluster, so no check may object.
func TestCorrectProceduresAreValid(t *testing.T) {
	for _, name := range []string{"etcd/defaults", "raft/kv/calm", "zookeeper/defaults", "zab/zk/calm"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			rapid.Check(t, func(t *rapid.T) {
				servers := rapid.IntRange(3, 5).Draw(t, "servers")
				book := newRunbook(t, servers, name)
				for range rapid.IntRange(1, 5).Draw(t, "procedures") {
					book.drawProcedure()
				}

				script := strings.Join(book.lines, "; ")
				seed := rapid.Uint64Range(1, 1000).Draw(t, "seed")
				s := scenarios.Must(name).WithServers(servers).WithFaults(script)
				s.Network.Loss = 0 // a lost request for a vote would let a transfer time out
				r := s.Run(seed, scenarios.Options{})
				// After the script, the harness also asks the servers that are gone.
				hasFailed := func(op sim.Op) bool {
					return op.Call <= sim.Time(book.end) && (op.Outcome != sim.OK || isError(op))
				}
				if r.Verdict != checker.Valid || slices.ContainsFunc(r.History, hasFailed) {
					t.Fatalf("%s\n%s", script, s.Run(seed, scenarios.Options{Story: true}).Story())
				}
			})
		})
	}
}

// isError reports whether a store has answered with an error, which counts as the outcome OK.
func isError(op sim.Op) bool {
	switch o := op.Output.(type) {
	case *kvapi.Output:
		return o.Code != kvapi.OK
	case *zkapi.Output:
		// On ZAB, the first put of a key is a set that finds no node, and then a create.
		isFirstPut := op.Input.(*zkapi.Op).Kind == zkapi.SetData && o.Code == zkapi.NoNode
		return o.Code != zkapi.OK && !isFirstPut
	}
	return false
}

// runbook writes the script of an operator who makes no mistake. Between two procedures, each server is in exactly one
// of the three lists, there is a voter, and all voters and learners are running.
type runbook struct {
	t             *rapid.T
	isZab, isEtcd bool
	// minVoters is the number of voters that a change of the membership must leave, even one that adds a learner.
	minVoters int
	lines     []string
	// end is the time of the last line.
	end time.Duration
	// gone holds the servers that are down and no members. The last of the voters is the newest.
	voters, learners, gone []string
}

func newRunbook(t *rapid.T, servers int, scenario string) *runbook {
	b := &runbook{t: t, isZab: strings.HasPrefix(scenario, "z"), isEtcd: scenario == "etcd/defaults"}
	b.minVoters = 1
	if scenario == "zab/zk/calm" { // it has ZooKeeper's default standaloneEnabled=true
		b.minVoters = 2
	}

	b.then(4, "call put x 0")
	for i := range servers {
		b.voters = append(b.voters, sim.Server(i+1).String())
	}
	return b
}

// then adds a line that begins the given number of seconds after the one before.
func (b *runbook) then(seconds int, format string, args ...any) {
	b.end += time.Duration(seconds) * time.Second
	b.lines = append(b.lines, b.end.String()+" "+fmt.Sprintf(format, args...))
}

// take removes a drawn server from a list.
func (b *runbook) take(list *[]string) string {
	i := rapid.IntRange(0, len(*list)-1).Draw(b.t, "server")
	n := (*list)[i]
	*list = slices.Delete(*list, i, i+1)
	return n
}

// drawProcedure adds a procedure that is possible now, an election, and a write.
func (b *runbook) drawProcedure() {
	var possible []func()
	if len(b.voters) >= 3 { // the others are a quorum
		possible = append(possible, b.replace)
	}
	if len(b.voters) > b.minVoters {
		possible = append(possible, b.remove)
	}
	if len(b.voters) >= 2 {
		possible = append(possible, b.force)
	}
	if len(b.gone) > 0 {
		possible = append(possible, b.addVoter, b.grow)
	}
	hasRoom := !b.isEtcd || len(b.learners) == 0 // etcd refuses a second learner
	if len(b.gone) > 0 && hasRoom && len(b.voters) >= b.minVoters {
		possible = append(possible, b.addLearner)
	}
	if len(b.learners) > 0 {
		possible = append(possible, b.promote)
	}
	possible[rapid.IntRange(0, len(possible)-1).Draw(b.t, "procedure")]()

	if !b.isZab && len(b.voters) > 1 && rapid.Bool().Draw(b.t, "transfer") {
		b.then(settleSeconds, "call move-leader node %s", b.voters[len(b.voters)-1])
	} else {
		b.then(settleSeconds, "crash leader for 5s")
	}
	b.then(2*settleSeconds, "call put x %d", len(b.lines))
}

// settleSeconds is enough for an election with the timeouts of the real servers.
const settleSeconds = 10

// stop takes a server down, which stays so until it is replaced.
func (b *runbook) stop(seconds int, n string) {
	b.then(seconds, "crash %s%s", n, rapid.SampledFrom([]string{" forever", ""}).Draw(b.t, "crash"))
}

func (b *runbook) remove() {
	n := b.take(&b.voters)
	b.then(2, "call member-remove node %s", n)
	b.then(settleSeconds, "crash %s forever", n)
	b.gone = append(b.gone, n)
}

func (b *runbook) replace() {
	n := b.take(&b.voters)
	b.stop(2, n)
	b.then(settleSeconds, "call member-remove node %s", n)
	b.join(n, false)
}

func (b *runbook) addVoter() { b.join(b.take(&b.gone), false) }

func (b *runbook) addLearner() { b.join(b.take(&b.gone), true) }

// grow returns to the full size.
func (b *runbook) grow() {
	for len(b.gone) > 0 {
		b.addVoter()
	}
}

// join lets an empty server take the name n.
func (b *runbook) join(n string, isLearner bool) {
	addition := "member-add node " + n
	switch {
	case !isLearner:
		b.voters = append(b.voters, n)
	case b.isZab:
		addition = "reconfig joining " + n + ":observer"
		b.learners = append(b.learners, n)
	default:
		addition += " learner"
		b.learners = append(b.learners, n)
	}

	// ZooKeeper adds only a server that is connected, and etcd starts only one that has been added. In the other Raft
	// scenarios, a new server votes only once a leader has reached it, so a lone leader must not wait for its start.
	isNeeded := !isLearner && len(b.voters) == 2
	startsFirst := b.isZab || !b.isEtcd && (isNeeded || rapid.Bool().Draw(b.t, "starts first"))

	b.then(settleSeconds, "replace %s", n)
	if startsFirst {
		b.then(1, "restart %s", n)
		b.then(settleSeconds, "call %s", addition)
		return
	}
	b.then(1, "call %s", addition)
	b.then(1, "restart %s", n)
}

func (b *runbook) promote() {
	n := b.take(&b.learners)
	// In ZooKeeper, an observer does not count for the quorum of the new ensemble, and a lone voter is none. The
	// observer must then leave, and join as a voter.
	if b.isZab && len(b.voters) == 1 {
		b.then(2, "call member-remove node %s", n)
		b.stop(settleSeconds, n)
		b.join(n, false)
		return
	}

	if b.isZab {
		b.then(2, "call reconfig joining %s", n)
	} else {
		b.then(2, "call member-promote node %s", n)
	}
	b.voters = append(b.voters, n)
}

// force loses all members but one voter, which has all writes, and restarts that one alone.
func (b *runbook) force() {
	survivor := b.take(&b.voters)
	lost := slices.Concat(b.voters, b.learners)
	b.then(2, "crash {%s} forever", strings.Join(lost, " "))
	b.then(1, "crash %s", survivor)
	b.then(1, "restart %[1]s with members=%[1]s", survivor)

	b.voters = []string{survivor}
	b.learners = nil
	b.gone = append(b.gone, lost...)
}
