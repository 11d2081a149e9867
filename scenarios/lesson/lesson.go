// Package lesson runs the clusters of the teaching page: a few servers, clients that write and read, and the faults
// that the reader chooses. It also has the tour and the challenges, and grades a challenge by the recorded run.
//
// This package serves schism's other packages, and is not stable API.
package lesson

import (
	"fmt"
	"slices"
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/faultplan"
	"schism/scenarios/recording"
)

// Experiment is one run of a cluster, as the page asks for it.
type Experiment struct {
	// Protocol is "raft" or "zab".
	Protocol string `json:"protocol"`
	// Servers is the number of servers, from 1 to 9.
	Servers int `json:"servers"`
	// Seed draws delays and timeouts.
	Seed uint64 `json:"seed,string"`
	// Schedule has the faults, in the fault language.
	Schedule string `json:"schedule"`
	// Work has the operations of each client, in order: each is a pause and an operation.
	//
	//	970ms put x 2.7
	//	0s get x          by the protocol's usual read: of the newest value in Raft, of a server's own copy in ZAB
	//	0s get x local    from the copy of the server that is asked
	//	0s get x synced   of the newest value
	//	0s lock           create the node /lock, which lasts as long as the session of the client (ZAB only)
	Work [][]string `json:"work"`
	// Switches change how the servers work, see [Switches].
	Switches []string `json:"switches"`
	// Seconds is the length of the run, at most 60.
	Seconds int `json:"seconds"`
}

// The bounds of an experiment.
const (
	maxServers = 9
	maxClients = 4
	maxSeconds = 60
)

// Run runs the experiment. It returns an error if the experiment is out of bounds or has a part that cannot be read.
func (x *Experiment) Run() (*recording.Recording, error) {
	c, err := x.Case()
	if err != nil {
		return nil, err
	}
	// Where a guarantee can fail, the run goes on after that, so that its clients feel the consequences.
	breaks := slices.ContainsFunc(Switches(), func(s Switch) bool {
		return s.Breaks && slices.Contains(x.Switches, s.Name)
	})
	return recording.Of(c, harness.Options{Outside: breaks})
}

// Case returns the experiment as a case.
func (x *Experiment) Case() (*harness.Case, error) {
	switch {
	case x.Servers < 1 || x.Servers > maxServers:
		return nil, fmt.Errorf("want 1 to %d servers, not %d", maxServers, x.Servers)
	case len(x.Work) < 1 || len(x.Work) > maxClients:
		return nil, fmt.Errorf("want 1 to %d clients, not %d", maxClients, len(x.Work))
	case x.Seconds < 1 || x.Seconds > maxSeconds:
		return nil, fmt.Errorf("want 1 to %d seconds, not %d", maxSeconds, x.Seconds)
	}
	schedule, err := nemesis.ParseSchedule(x.Schedule)
	if err != nil {
		return nil, err
	}
	system, err := systemOf(x.Protocol, x.Switches)
	system.HarmOnly = true // a switch breaks a rule on purpose
	if err != nil {
		return nil, err
	}
	work, err := x.workload()
	if err != nil {
		return nil, err
	}
	s := harness.Scenario{Name: "page/" + x.Protocol, Doc: "The cluster of the teaching page",
		Servers: x.Servers, Clients: len(work), HealAt: time.Duration(x.Seconds) * time.Second, Whole: true,
		Network: faultplan.LAN, Disk: faultplan.SSD}.WithSystem(system)
	return &harness.Case{Scenario: s, Seed: x.Seed, Servers: x.Servers, Network: s.Network, Disk: s.Disk,
		Schedule: schedule, Workload: work}, nil
}
