package audit

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/raft/kvapi"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/sim"
)

var (
	rulesFirst = flag.Int("rules.first", 1, "the number of the first drawn pair of rules")
	rulesCount = flag.Int("rules.count", 6, "the number of drawn pairs of rules of each kind")
)

// drawnRule is a rule as its text and as a table of all sets of servers. The table owes nothing to schism's code.
type drawnRule struct {
	text string
	met  []bool
}

// drawRule draws a rule over some of the servers, which count from 0.
func drawRule(r *rand.Rand, servers int, among []int, depth int) drawnRule {
	among = slices.Clone(among)
	r.Shuffle(len(among), func(i, j int) { among[i], among[j] = among[j], among[i] })
	var texts []string
	weights, total := make([]int, 1<<servers), 0
	add := func(text string, weight int, isMet func(set int) bool) {
		texts = append(texts, text)
		total += weight
		for set := range weights {
			if isMet(set) {
				weights[set] += weight
			}
		}
	}

	shape := r.IntN(5)
	if depth > 1 || len(among) < 3 || depth == 1 && r.IntN(3) > 0 {
		shape = r.IntN(2)
	}
	groups := 2 + r.IntN(2)
	for i, n := range among {
		switch weight := 1 + shape*(r.IntN(4)-min(i, 1)); {
		case shape < 2: // equal votes, or weights
			add(fmt.Sprintf("n%d:w%d", n+1, weight), weight, func(set int) bool { return set>>n&1 != 0 })
		case i < groups:
			group := among[i*len(among)/groups : (i+1)*len(among)/groups]
			if shape == 4 { // lists that overlap
				group = among[r.IntN(len(among)-1):]
			}
			part := drawRule(r, servers, group, depth+1)
			add(part.text, 1, func(set int) bool { return part.met[set] })
		}
	}

	need := []int{total/2 + 1, 1 + r.IntN(total)}[r.IntN(2)]
	rule := drawnRule{text: fmt.Sprintf("%d of (%s)", need, strings.Join(texts, " "))}
	for _, weight := range weights {
		rule.met = append(rule.met, weight >= need)
	}
	return rule
}

// drawnPair holds the two rules of a cluster.
type drawnPair struct {
	servers          int
	election, commit drawnRule
}

// The kinds of pairs, by a part of the notice that each must get.
const (
	safePair     = "these quorums are safe"
	lossyPair    = "can elect a leader while"
	twoLeaderSet = "can each elect a leader of one term"
)

func (p drawnPair) all() int { return 1<<p.servers - 1 }

func (p drawnPair) kind() string {
	kind := safePair
	for set, elects := range p.election.met {
		if elects && p.commit.met[p.all()^set] {
			return lossyPair
		}
		if elects && p.election.met[p.all()^set] {
			kind = twoLeaderSet
		}
	}
	return kind
}

func (p drawnPair) String() string {
	return fmt.Sprintf("--servers %d --set 'election-quorum=%s' --set 'commit-quorum=%s'", p.servers, p.election.text,
		p.commit.text)
}

func (p drawnPair) on(name string) *scenarios.Scenario {
	return scenarios.Must(name).WithServers(p.servers).WithSetting("election-quorum", p.election.text).
		WithSetting("commit-quorum", p.commit.text)
}

// forDrawnPairs runs a subtest for each drawn pair of a kind.
func forDrawnPairs(t *testing.T, kind string, test func(t *testing.T, p drawnPair, r *rand.Rand, seed uint64)) {
	for n := *rulesFirst; n < *rulesFirst+*rulesCount; n++ {
		r := rand.New(rand.NewPCG(uint64(n), uint64(len(kind))))
		p := drawnPair{servers: 3 + r.IntN(7)}
		for p.election.met == nil || p.kind() != kind {
			some := func() []int { return r.Perm(p.servers)[r.IntN(5)/4:] }
			p.election = drawRule(r, p.servers, some(), 0)
			p.commit = drawRule(r, p.servers, some(), 0)
		}
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			t.Log(p)
			test(t, p, r, uint64(n))
		})
	}
}

func namesIn(set int) string { return strings.ReplaceAll(checker.ServerSet(set).String(), ",", "") }

// smallestLoss returns the size of the smallest set without which a rule is not met.
func smallestLoss(p drawnPair, rule drawnRule) int {
	smallest := p.servers
	for lost := range rule.met {
		if !rule.met[p.all()^lost] {
			smallest = min(smallest, checker.ServerSet(lost).Len())
		}
	}
	return smallest
}

func TestSafeRulesAreValidUnderRandomFaults(t *testing.T) {
	forDrawnPairs(t, safePair, func(t *testing.T, p drawnPair, _ *rand.Rand, seed uint64) {
		for _, name := range []string{"raft/kv/swarm", "raft/kv/core"} {
			r := p.on(name).Run(seed, harness.Options{NoDigest: true})
			if r.Verdict != checker.Valid {
				t.Errorf("%s: %v %v %v", name, r.Verdict, r.Violations, r.Reasons())
			}

			_, losses, _ := strings.Cut(strings.Join(r.Notices, "\n"), safePair)
			losses, _, _ = strings.Cut(losses, "\n")
			groups := strings.Split(losses, "{")
			size := func(i int) int { return strings.Count(strings.Split(groups[i], "}")[0], "n") }
			if len(groups) != 3 || size(1) != smallestLoss(p, p.election) || size(2) != smallestLoss(p, p.commit) {
				t.Errorf("%s has the notices %q", name, r.Notices)
			}
		}
	})
}

// A side writes if it keeps a leader that can commit, or can both elect and commit. Without such a leader, it elects
// one exactly if it has an election quorum. The timeline must say the same of it.
func TestEachSideElectsAndCommitsByTheRules(t *testing.T) {
	const split, settled, heal = sim.Time(2 * time.Second), sim.Time(5 * time.Second), sim.Time(9 * time.Second)
	forDrawnPairs(t, safePair, func(t *testing.T, p drawnPair, random *rand.Rand, seed uint64) {
		left := 1 + random.IntN(p.all()-1)
		script := fmt.Sprintf("2s split %s | %s for 7s", namesIn(left), namesIn(p.all()^left))
		r := p.on("raft/kv/calm").WithFaults(script).Run(seed, harness.Options{Story: true})
		if r.Verdict != checker.Valid {
			t.Fatalf("%s: %v %v", script, r.Verdict, r.Violations)
		}

		var leader, elected, wrote int
		for _, m := range r.Reached {
			if m.Mark == sim.MarkLeaderElected && m.At < split {
				leader = 1 << (m.Node.Number() - 1)
			} else if m.Mark == sim.MarkLeaderElected && m.At < heal {
				elected |= 1 << (m.Node.Number() - 1)
			}
		}
		for _, op := range r.History {
			out, _ := op.Output.(*kvapi.Output)
			if op.Outcome == sim.OK && op.Input.(*kvapi.Op).Writes() && op.Call > settled && op.Return < heal {
				wrote |= 1 << (out.Server.Number() - 1)
			}
		}

		for _, side := range []int{left, p.all() ^ left} {
			elects, commits := p.election.met[side], p.commit.met[side]
			keeps := leader&side != 0 && commits
			if (wrote&side != 0) != (keeps || elects && commits) || !keeps && (elected&side != 0) != elects {
				t.Errorf("%s: {%s} elects %t, commits %t; leader %b, elected %b, wrote %b", script, namesIn(side),
					elects, commits, leader, elected, wrote)
			}

			want := map[[2]bool]string{
				{true, true}:   "enough to elect a leader and to commit",
				{true, false}:  "enough to elect a leader, but not to commit",
				{false, true}:  "enough for a leader to commit, but not to elect one",
				{false, false}: "not enough to elect a leader or to commit",
			}[[2]bool{elects, commits}]
			want = fmt.Sprintf(" %d of %d servers, which is %s", checker.ServerSet(side).Len(), p.servers, want)
			if !strings.Contains(r.Story(), want) {
				t.Errorf("want %q in\n%s", want, r.Story())
			}
		}
	})
}

func TestOneRunShowsEachUnsafeRule(t *testing.T) {
	for _, kind := range []string{lossyPair, twoLeaderSet} {
		forDrawnPairs(t, kind, func(t *testing.T, p drawnPair, _ *rand.Rand, seed uint64) {
			r := p.on("raft/kv/update-delete").Run(seed, harness.Options{})
			want := map[string]string{lossyPair: "raft-leader-completeness", twoLeaderSet: "raft-election-safety"}[kind]
			if r.ID() != want || !strings.Contains(strings.Join(r.Notices, "\n"), kind) {
				t.Errorf("%v %v, with the notices %q", r.Verdict, r.Violations, r.Notices)
			}
		})
	}
}
