// Package hashicorpraft tests a server on github.com/hashicorp/raft. It is a template: copy the module, and replace
// server/fsm.go and service.go.
package hashicorpraft

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/checker/model"
	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/programs"
	"schism/sim"
)

const module = "hosted/hashicorpraft"

// The marks that the log of a server records.
const (
	markInstalled    = "snapshot-installed"
	markReconfigures = "reconfigures"
	markTransfers    = "transfers"
	markTruncated    = "log-truncated"
	markAbstains     = "does-not-campaign"
	markRejects      = "rejects-older-log"
	markIgnores      = "rejects-unknown-voter"
	markMismatch     = "previous-entry-differs"
	markRegresses    = "restores-older-state"
	markAppendFails  = "append-failed"
	markAborts       = "pipeline-aborted"
	markCompacted    = "entry-is-compacted"
)

// The marks of discardWatcher and raceWatcher.
const (
	markDiscards  = "snapshot-discarded"
	markTermsRace = "terms-race"
)

var server = programs.Program{
	Package: module + "/server",
	Args: strings.Fields(`-name {name} -servers {servers} -reads {reads} -timeout {timeout} -no-pre-vote={no-pre-vote}
		-snapshot-threshold {snapshot-threshold} -trailing-logs {trailing-logs}
		-max-append-entries {max-append-entries}`),
	Log: programs.Log{
		Leads: `election won: term=(\d+)`, Follows: `entering (follower|candidate) state`,
		Applied: `applied (\d+): (.*), state`, NoOp: `passed (\d+)$`, Restored: `restored (\d+), state`,
		State: `(?:applied|restored) (\d+).*, state (\w+)$`, Members: `members at (\d+): (.*)`,
		Show: `failed to contact quorum|updating configuration`,
		Marks: map[string]string{
			markInstalled: `Installed remote snapshot`, markReconfigures: `updating configuration`,
			markTruncated: `clearing log suffix`, markAbstains: `not triggering a leader election`,
			markRejects: `vote request since our last (term|index) is greater`, markTransfers: `transferring the`,
			markIgnores:  `vote request since node is not (in configuration|a voter)`,
			markMismatch: `previous log term mis-match`, markCompacted: `entry \d+ is compacted`,
			markRegresses: `snapshot is older than the state`, markAppendFails: `failed to append to logs`,
			markAborts: `aborting pipeline replication`,
		},
	},
}

// operatedVariants lists the scenarios with an operator. Each is like the default scenario base, but may have a plan of
// its own.
var operatedVariants = []struct {
	name, base, doc, want string
	routine               routine
	plan                  nemesis.Plan
	weight                int
	sizes                 []int
}{
	{"transfers", "dense", "Short faults, while an operator moves the leadership and takes snapshots", markInstalled,
		transfers, nil, 2, nil},
	{"membership", "dense", "Short faults, while an operator adds, demotes and removes servers", markReconfigures,
		membership, nil, 2, nil},
	{"membership-elections", "new-leaders", "The leader fails just as it changes the membership or hands over",
		markReconfigures, membership, interruptChanges, 16, []int{3, 5}},
}

// Table builds the programs, and returns the default scenarios and three with an operator. reads is "barrier",
// "verify", the planted bug "memory", or "" to draw one of the first two for each run.
func Table(reads string) (scenarios.Table, error) {
	modes := []string{"barrier", "verify"}
	if reads == "memory" || slices.Contains(modes, reads) {
		modes = []string{reads}
	} else if reads != "" {
		return nil, fmt.Errorf("want reads by barrier, verify or memory, not %q", reads)
	}
	steady, err := system(modes, nil)
	if err != nil {
		return nil, err
	}
	steady.Availability.BareQuorum = true // for Usual; the other promises depend on the settings of a run
	setUp := steady.Setup
	steady.Setup = func(r *scenarios.Run) scenarios.System {
		y := setUp(r)
		y.Availability = availability(r)
		return y
	}
	table := scenarios.Table(scenarios.Usual("hashicorp", harness.Provided(steady)))
	for _, name := range []string{"split-2-3", "split-2-2-1", "ring"} {
		s := table.Must("hashicorp/" + name)
		s.Servers, s.System.Sizes = 5, []int{5}
	}
	for _, v := range operatedVariants {
		y, err := system(modes, v.routine.requests())
		if err != nil {
			return nil, err
		}
		s := scenarios.Table(scenarios.Usual("hashicorp", y)).Must("hashicorp/" + v.base)
		s.Name, s.Doc, s.Want, s.Weight = "hashicorp/"+v.name, v.doc, []string{v.want}, v.weight
		if v.plan != nil {
			s.Plan = v.plan
		}
		s.Plan = nemesis.Merge(s.Plan, v.routine.plan(s.HealAt))
		if v.sizes != nil {
			s.Servers, s.System.Sizes = v.sizes[0], v.sizes
		}
		table = append(table, s)
	}
	return table.WithKnown(known...), nil
}

// availability returns the promises for the settings of a run. A leader may lose its role without a fault if its lease,
// half of the timeout, is shorter than one retransmission, or if a server rejoins without pre-vote.
func availability(r *scenarios.Run) checker.Availability {
	timeout, _ := time.ParseDuration(r.Setting("timeout"))
	return checker.Availability{
		Leader:   checker.Allowance{Usual: 4 * time.Second, Reserve: recovery},
		Answer:   checker.Allowance{Usual: 2 * time.Second, Reserve: recovery},
		Moves:    timeout/2 < sim.RetransmitDelay || r.Setting("no-pre-vote") == "true",
		Baseline: checker.DefaultBaseline,
	}
}

// recovery bounds the time from the last fault to a leader that serves. A leader waits up to about 10 s before it
// retries a follower that it could not reach.
const recovery = 12 * time.Second

func system(reads []string, requests map[string]programs.OperatorRequest) (scenarios.System, error) {
	y, err := programs.Cluster{
		Server: server, Sizes: []int{3, 3, 3, 5},
		Clients: programs.ClientFor(programs.Program{Package: module + "/client"},
			func(r *scenarios.Run) scenarios.ServiceOf[model.Request, model.Reply] {
				return serviceFor(r, len(requests) > 0)
			}),
		Operator: requests,
		Raft:     &programs.Raft{},
		// The first values are the library's defaults, and the others make rare paths frequent.
		Settings: map[string][]string{
			"reads":              reads,
			"timeout":            {"1s", "300ms", "300ms"},
			"no-pre-vote":        {"false", "true"},
			"snapshot-threshold": {"8192", "8", "24"},
			"trailing-logs":      {"10240", "4", "2"},
			"max-append-entries": {"64", "2"},
		},
	}.Build()
	if err != nil {
		return y, err
	}
	y.Protocol.Marks[markInstalled] = "has installed a snapshot of the leader"
	y.Protocol.Marks[markTruncated] = "removes entries that its leader does not have"
	y.Protocol.Marks[markDiscards] = "keeps deleting the snapshot of the leader before it restores it"
	y.Protocol.Marks[markTermsRace] = "handles a heartbeat and a request of another term at the same time"
	setUp := y.Setup
	y.Setup = func(r *scenarios.Run) scenarios.System {
		parts := setUp(r)
		parts.Observers = func() []sim.Observer {
			return []sim.Observer{&discardWatcher{r, map[sim.NodeID]int{}}, newRaceWatcher(r)}
		}
		return parts
	}
	y.Cost = 50
	y.Bounds = checker.Bounds{Leader: recovery / 2, Answer: recovery, Converge: recovery,
		Baseline: checker.DefaultBaseline}
	return harness.Provided(y), nil
}
