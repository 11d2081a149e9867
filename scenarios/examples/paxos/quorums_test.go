package paxos

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios"
)

func TestFlexiblePaxos(t *testing.T) {
	scenarios.HuntEach(t, Flexible, scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: lastSeed}))
}

func TestPaxosIsSafeExactlyIfItsQuorumsOverlap(t *testing.T) {
	const servers = 4
	conflicts := []string{"agreement", "not-chosen", "wrong-state", checker.Linearizability}
	for election := 1; election <= servers; election++ {
		for _, commit := range []int{servers - election, servers - election + 1} {
			if commit == 0 {
				continue
			}
			t.Run(fmt.Sprintf("%d elect, %d commit", election, commit), func(t *testing.T) {
				y := withQuorums(checker.Quorums{Servers: servers, Election: election, Commit: commit})
				s := scenarios.Table(scenarios.Usual("paxos", y)).Must("paxos/swarm")
				if election+commit > servers {
					scenarios.Hunt(t, s, scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: lastSeed}))
					return
				}

				for seed := range uint64(200) {
					if r := s.Run(seed+1, scenarios.Options{}); r.Verdict == checker.Invalid {
						if !slices.Contains(conflicts, r.Violations[0].ID) {
							t.Errorf("want a conflict, not %s", r.Failure())
						}
						return
					}
				}
				t.Error("no run has a conflict")
			})
		}
	}
}

func TestQuorumsMustFitTheServers(t *testing.T) {
	for q, want := range map[checker.Quorums]string{
		{Election: 4, Commit: 2}:              "want Servers: 5",
		{Servers: 3, Election: 2, Commit: 2}:  "want Servers: 5",
		{Servers: 5, Election: 6, Commit: 2}:  "from 1 to 5",
		{Servers: 5, Election: 4, Commit: -1}: "from 1 to 5",
	} {
		y := system()
		y.Sizes = []int{5}
		y.Members = q
		func() {
			defer func() {
				if got := fmt.Sprint(recover()); !strings.Contains(got, want) {
					t.Errorf("%+v: got the refusal %s, want %q", q, got, want)
				}
			}()
			scenarios.Table(scenarios.Usual("paxos", y)).Must("paxos/calm").Run(1, scenarios.Options{})
		}()
	}
}

func TestSmallKeepsTheServersOfTheQuorums(t *testing.T) {
	y := system()
	y.Sizes = nil
	y.Members = checker.Quorums{Servers: 5}
	r := scenarios.Table(scenarios.Usual("paxos", y)).Must("paxos/small").Run(1, scenarios.Options{})
	if r.Verdict != checker.Valid {
		t.Error(r.Failure())
	}
}

func TestDescriptionsPromiseNoOutcomeOfMajorities(t *testing.T) {
	for _, s := range Flexible {
		if regexp.MustCompile(`must stop|no group has|the others elect`).MatchString(s.Doc) {
			t.Errorf("%s: %s", s.Name, s.Doc)
		}
	}
}

func TestBareQuorumSparesTheLargerQuorum(t *testing.T) {
	for election, want := range map[int]int{3: 2, 4: 1, 5: 0} {
		y := withQuorums(checker.Quorums{Servers: 5, Election: election, Commit: 6 - election})
		r := scenarios.Table(scenarios.Usual("paxos", y)).Must("paxos/bare-quorum").Run(1, scenarios.Options{})
		lastCrash := regexp.MustCompile(`7.001s crash (\{.*\}|n\d)`).FindString(r.Schedule.String())
		if got := strings.Count(lastCrash, "n"); got != want || r.Verdict != checker.Valid {
			t.Errorf("with %d to elect, %d servers fail, want %d; the run is %v:\n%s", election, got, want, r.Verdict,
				r.Schedule)
		}
	}
}

// With four to elect, the three servers of a 2|3 split elect nobody, however long the split lasts.
func TestIsolationsCountOnlyBesideAnElectionQuorum(t *testing.T) {
	y := withQuorums(checker.Quorums{Servers: 5, Election: 4, Commit: 2})
	for name, want := range map[string]bool{"paxos/split-2-3": false, "paxos/isolate-leader": true} {
		r := scenarios.Table(scenarios.Usual("paxos", y)).Must(name).Run(1, scenarios.Options{})
		if (r.Isolations > 0) != want {
			t.Errorf("%s has %d isolations", name, r.Isolations)
		}
	}
}
