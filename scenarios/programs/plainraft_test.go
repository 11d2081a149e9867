//go:build expensive && linux

package programs_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/internal/faults/extreme"
	"schism/scenarios/programs"
)

// These are the numbers of runs of correct servers. The build tag nightly raises them.
var (
	correctRaftRuns uint64 = 3
	extremeRuns            = 3
)

// plainRaft returns the cluster of the tutorial's server, with all checks that it supports.
func plainRaft() programs.Cluster {
	return programs.Cluster{
		Server: programs.Program{
			Package: "./examples/plainraft", Args: []string{"-name={name}", "-peers={peers}"},
			Log: programs.Log{Leads: `leads term (\d+)`, Follows: `steps down`,
				Applied: `applied (\d+): (.*)`, NoOp: `applied (\d+): no-op`},
		},
		Clients: programs.HTTP{Port: 8080, Get: "GET /{key}", Put: "PUT /{key}?v={value}", Refused: []int{503}},
		Raft:    &programs.Raft{},
	}
}

// editedPlainRaft is plainRaft with a copy of the server in which one text is replaced.
func editedPlainRaft(t *testing.T, file, right, wrong string) programs.Cluster {
	c := plainRaft()
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(c.Server.Package)); err != nil {
		t.Fatal(err)
	}
	writeFile(t, filepath.Join(dir, "go.mod"), "module cluster\n\ngo 1.27\n")

	source := readFile(t, filepath.Join(dir, file))
	if n := strings.Count(source, right); n != 1 {
		t.Fatalf("%s has %q %d times, want once", file, right, n)
	}
	writeFile(t, filepath.Join(dir, file), strings.Replace(source, right, wrong, 1))

	c.Server.Dir = dir
	c.Server.Package = "."
	return c
}

func TestPlainRaftIsCorrect(t *testing.T) {
	run := mixed(t, plainRaft())
	for seed := range correctRaftRuns {
		run(seed + 1)
	}
}

func TestBugsPlantedInPlainRaftAreFound(t *testing.T) {
	const (
		castVote     = "r.VotedFor = args.CandidateID\n"
		storeEntries = "r.Log = append(r.Log[:index], entries...)\n"
		save         = "\tr.save()\n"
	)
	recordedSeeds := map[string]uint64{"any-log-wins": 10, "longest-log-wins": 3, "unsaved-vote": 3,
		"no-backtracking": 3}
	correct := scenarios.Table(scenarios.Usual("example", plainRaft().System(t)))
	for _, tt := range []struct{ bug, scenario, want, file, right, wrong string }{
		{"any-log-wins", "isolate-leader", "raft:vote-up-to-date",
			"election.go", " || !r.isUpToDate(args)", ""},
		{"longest-log-wins", "new-leaders", "raft:(vote-up-to-date|committed-stays)",
			"election.go", "!r.isUpToDate(args)", "!r.isUpToDate(args) && args.LastLogIndex <= r.lastIndex()"},
		{"unsaved-vote", "late-votes", "raft:one-vote",
			"election.go", castVote + save, castVote},
		{"no-backtracking", "isolate-leader", "convergence|liveness-answer", // one follower is stuck, or both are
			"replication.go", "p.nextIndex = min(p.nextIndex, reply.RetryFrom)", ""},
		{"unsaved-entries", "crash-storm", "raft:keeps-entries",
			"replication.go", storeEntries + save, storeEntries},
		{"early-answer", "blackout", "raft:(keeps-entries|vote-up-to-date)",
			"replication.go", storeEntries + save,
			storeEntries + "go func() { r.mu.Lock(); defer r.mu.Unlock(); r.save() }()\n"},
		{"short-batch", "far-behind", "agreement",
			"replication.go", storeEntries, storeEntries + `if len(entries) > 16 { r.Log[index+16].Value = "" };`},
	} {
		t.Run(tt.bug, func(t *testing.T) {
			s := usual(t, editedPlainRaft(t, tt.file, tt.right, tt.wrong), tt.scenario)
			r := failureOf(t, s, recordedSeeds[tt.bug])
			contains(t, r.ID(), tt.want)
			if control := correct.Must(s.Name).Run(r.Seed, scenarios.Options{}); control.Violation != nil {
				t.Error("without the bug: ", control.Violation)
			}
		})
	}
}

// plainRaftOf returns the default scenarios of the tutorial's server, with the claim that init writes.
func plainRaftOf(t testing.TB) scenarios.Table {
	c := withHTTP(plainRaft(), func(h *programs.HTTP) { h.Workload.ValueSize = []int{16} })
	y := c.System(t)
	y.Availability.MayBeDown = 1
	return scenarios.Table(scenarios.Usual("example", y)).Distinct()
}

func TestPlainRaftIsCorrectUnderExtremeConditions(t *testing.T) {
	table := plainRaftOf(t)
	runs := map[extreme.Condition]int{}
	for seed, left := uint64(1), extremeRuns; left > 0; seed++ {
		s := table[int(seed)%len(table)]
		condition := conditionOf(s, seed)
		if condition == extreme.None {
			continue
		}

		left--
		runs[condition]++
		if r := s.Run(seed, scenarios.Options{}); r.Verdict != checker.Valid {
			t.Errorf("%s seed %d with %s: %s %v %v", s.Name, seed, condition, r.Verdict, r.Violations, r.Judgements)
		}
	}
	t.Log(runs)
}
