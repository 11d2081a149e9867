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

// grid has the rows n1 n2 n3 and n4 n5 n6. A row elects, and a column commits.
type grid struct{}

func (grid) Members() checker.ServerSet         { return 0b111111 }
func (grid) Passing() bool                      { return false }
func (grid) Elects(have checker.ServerSet) bool { return have&0b111 == 0b111 || have>>3&0b111 == 0b111 }
func (grid) Quorum(have checker.ServerSet) bool { return have&(have>>3)&0b111 != 0 }

// onGrid returns a default scenario that declares a grid. Its servers wait for five of six, which hold a row and a
// column.
func onGrid(name string) *scenarios.Scenario {
	y := withQuorums(checker.Quorums{Servers: 6, Election: 5, Commit: 5})
	y.Members = grid{}
	return scenarios.Table(scenarios.Usual("paxos", y)).Must("paxos/" + name)
}

func TestTimelineTellsWhatASideOfAGridCanDo(t *testing.T) {
	for split, want := range map[string]string{
		"n1 n2 n4 n5": "n3 and n6 reach 2 of 6 servers, which is enough for a leader to commit, but not to elect one",
		"n1 n2 n3":    "n4, n5 and n6 reach 3 of 6 servers, which is enough to elect a leader, but not to commit",
		"n1 n5":       "n1 and n5 reach 2 of 6 servers, which is not enough to elect a leader or to commit",
	} {
		s := onGrid("calm").WithFaults("2s split " + split + " | rest for 1s")
		if story := s.Run(1, scenarios.Options{Story: true}).Story(); !strings.Contains(story, want) {
			t.Errorf("want %q:\n%s", want, story)
		}
	}
}

func TestBareQuorumSparesARowOfAGrid(t *testing.T) {
	schedule := onGrid("bare-quorum").Schedule(1).String()
	if !regexp.MustCompile(`7.001s crash n\d`).MatchString(schedule) {
		t.Errorf("want the crash of one server, since two may be in different rows:\n%s", schedule)
	}
}

func TestSweepFailsAllUnsafeQuorums(t *testing.T) {
	const servers = 5
	const faults = "1s call put x 0; 2s call put x 1 at leader; 2s..2.02s split any; 3.5s call put x 2 at n1; " +
		"3.6s call put x 3 at n5; 5s heal"
	for election := 1; election < servers; election++ {
		for commit := 1; election+commit <= servers; commit++ {
			y := withQuorums(checker.Quorums{Servers: servers, Election: election, Commit: commit})
			s := scenarios.Table(scenarios.Usual("paxos", y)).Must("paxos/calm").WithFaults(faults)
			o := scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 1}, Workers: 1}
			if r := scenarios.HuntAll(t.Context(), scenarios.Table{s}, o); r.Violations == 0 {
				t.Errorf("%d elect and %d commit: %d runs pass (%v)", election, commit, r.Runs, r.TrialError)
			}
		}
	}
}
