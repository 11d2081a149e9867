//go:build expensive && nightly && unix

package farm

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"testing"

	"schism/scenarios"
	"schism/scenarios/programs"
)

// This file draws the jobs of TestAllEntrancesAgree. A new feature joins these draws.

// job is a hunt. It is the value of jobVariable, from which each process makes its table.
type job struct {
	Parts []part
	Seeds scenarios.Seeds
	// Rows holds the values of one flag, each of which makes a row.
	RowFlag string
	Rows    []string
	// Time is a limit that no hunt reaches, or "".
	Time   string
	OnFarm bool
}

// part is a scenario.
type part struct {
	Name string
	// System is register, raft or program.
	System, Faults                                    string
	HasBug, IsKnown, IsPlanted, FailsTrial, WantsMark bool
	IsSwept                                           bool
}

const jobVariable = "FARM_TEST_JOB"

// enoughForMarks is the number of runs from which a mark is owed.
const enoughForMarks = 30

// In these scripts, a commit by two of five servers loses a write.
const (
	raftWrites = "1s call put x 0; 2.001s call put x 1 at leader; 3.5s call put y 1; 5s heal; 6s call get x; "
	raftSplit  = raftWrites + "2s split leader+1 | rest"
	raftSweep  = raftWrites + "2s..2.002s split leader+1 | rest"
)

func drawJob(number uint64) job {
	r := rand.New(rand.NewPCG(number, 0))
	oneIn := func(n int) bool { return r.IntN(n) == 0 }
	system := []string{"register", "register", "raft"}[r.IntN(3)]
	if oneIn(40) {
		system = "program"
	}

	first := []uint64{1, 2, 1 + r.Uint64N(1<<47)}[r.IntN(3)]
	j := job{Seeds: scenarios.Seeds{First: first, Last: first + 1 + r.Uint64N(3)}, OnFarm: oneIn(5)}
	if system == "register" && oneIn(3) {
		j.Seeds.Last += enoughForMarks
	}
	if oneIn(3) {
		j.Time = "1h"
	}

	for i := range 1 + r.IntN(2) {
		p := part{Name: fmt.Sprint(system, "/", i), System: system, HasBug: oneIn(2), FailsTrial: oneIn(10)}
		p.IsSwept = system != "program" && oneIn(4)
		switch {
		case p.IsSwept:
			p.Faults = map[string]string{"register": briefSweep, "raft": raftSweep}[system]
		case system == "raft":
			p.Faults = raftSplit
		case system == "register":
			p.IsPlanted = oneIn(4)
			p.WantsMark = !p.IsPlanted && oneIn(4)
		}
		p.IsKnown = system == "register" && !p.IsPlanted && oneIn(3)
		j.Parts = append(j.Parts, p)
	}

	if system == "raft" && oneIn(2) {
		j.RowFlag = []string{"--servers", "--set", "--faults"}[r.IntN(3)]
		j.Rows = map[string][]string{
			"--servers": {"4", "5"},
			"--set":     {"no-pre-vote=true", "no-pre-vote=false"},
			"--faults":  {"1s crash leader for 1s", []string{raftSplit, raftSweep}[r.IntN(2)]},
		}[j.RowFlag]
	}
	return j
}

// tableOfJob returns the table of the job in the environment.
func tableOfJob() (table scenarios.Table) {
	var j job
	must(0, json.Unmarshal([]byte(os.Getenv(jobVariable)), &j))
	for _, p := range j.Parts {
		table = append(table, p.scenario())
	}
	return table
}

func init() { tables["job"] = tableOfJob }

func (p part) scenario() *scenarios.Scenario {
	var s scenarios.Scenario
	switch {
	case p.System == "program":
		server := programs.Program{Dir: os.Getenv("FARM_TEST_SOURCE") + "/../../scenarios/programs",
			Package: "./examples/kv"}
		if p.HasBug {
			server.Args = []string{"-bug", "no-directory-sync"}
		}
		cluster := programs.Cluster{Server: server, Sizes: []int{1},
			Clients: programs.HTTP{Port: 8080, Get: "GET /{key}", Put: "PUT /{key}?v={value}"}}
		s = *scenarios.Table(scenarios.Usual("kv", must(cluster.Build()))).Must("kv/crash-storm")
	case p.System == "raft" && p.HasBug:
		s = *scenarios.Must("raft/kv/calm").WithSetting("commit-quorum", "2")
	case p.System == "raft":
		s = *scenarios.Must("raft/kv/calm")
	case p.HasBug:
		s = *registerWith(p.Name, "forget")
	default:
		s = *registerWith(p.Name)
	}

	s.Name = p.Name
	if p.IsKnown {
		s.Known = []scenarios.KnownFinding{{ID: "linearizability", Reason: "forgets"}}
	}
	if p.IsPlanted {
		s.Finds = []string{"linearizability"}
	}
	if p.WantsMark {
		s.Want = []string{"never"}
	}
	if p.FailsTrial {
		s.System.Trial = func(*scenarios.Scenario) ([]string, error) { return nil, errors.New(trialMessage) }
	}
	if p.Faults != "" {
		return s.WithFaults(p.Faults)
	}
	return &s
}

const trialMessage = "the trial finds no configuration"

// TestHuntOfAJob is the Go test of a job. It is a part of TestAllEntrancesAgree.
func TestHuntOfAJob(t *testing.T) {
	if os.Getenv(jobVariable) == "" {
		t.Skip("no job")
	}
	scenarios.HuntEach(t, tableOfJob(), scenarios.WithShrinking(10))
}
