//go:build linux

package main

import (
	"context"
	"log"
	"os"
	"slices"
	"syscall"
	"time"

	"hosted/etcd"
	"hosted/hashicorpraft"

	"schism/scenarios"
)

// guest is a system in a neighbouring module.
type guest struct {
	name, repository, dir string
	// current is the release in its go.mod, which build gets as "".
	current string
	build   func(release string) (scenarios.Table, error)
}

var (
	etcdGuest = &guest{"etcd", "etcd-io/etcd", "../etcd", "3.7.4",
		func(release string) (scenarios.Table, error) { return etcd.Config{Release: release}.Table() }}
	raftGuest = &guest{"hashicorp/raft", "hashicorp/raft", "../hashicorpraft", "1.7.3",
		func(string) (scenarios.Table, error) { return hashicorpraft.Table("") }}
)

// table builds a release, and returns its scenarios.
func (g *guest) table(release string) (scenarios.Table, error) {
	if err := os.Chdir(g.dir); err != nil { // its module has the dependencies of its programs
		return nil, err
	}
	if release == g.current {
		release = ""
	}
	return g.build(release)
}

// outcome is the result of a hunt for one bug.
type outcome struct {
	// run is the first run that shows the bug, or nil.
	run *scenarios.Report
	// runs and cost are the runs and the CPU time of the hunt up to that run, or of the whole hunt.
	runs int
	cost time.Duration
}

// hunt makes the hunt of "schism hunt all --keep-going --time", until each of the bugs has shown or the CPU time is
// over. The bugs have no effect on the runs.
func hunt(table scenarios.Table, bugs []bug, limit time.Duration) []outcome {
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	outcomes := make([]outcome, len(bugs))
	begin, seen := cpuTime(), 0
	progress := func(_, _ int, soFar *scenarios.HuntReport) {
		cost := cpuTime() - begin
		var failed *scenarios.Report
		if seen < len(soFar.Findings) {
			f := soFar.Findings[seen]
			log.Printf("%.0f s: %s seed %d: %s (known: %t)", cost.Seconds(), f.Scenario, f.Seed, f.ID, f.Known)
			failed, seen = table.Must(f.Scenario).Run(f.Seed, scenarios.Options{}), len(soFar.Findings)
			begin = cpuTime() - cost // this repetition is no part of the hunt
		}
		for i := range outcomes {
			if o := &outcomes[i]; o.run == nil {
				if o.runs, o.cost = soFar.Runs, cost; failed != nil && bugs[i].shows(failed) {
					o.run = failed
				}
			}
		}
		if cost+lastRun > limit || !slices.ContainsFunc(outcomes, func(o outcome) bool { return o.run == nil }) {
			stop()
		}
	}
	scenarios.HuntAll(ctx, table, scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 1 << 20}, Workers: 1,
		KeepGoing: true, ShareTime: true, Progress: progress})
	return outcomes
}

// lastRun is more than the CPU time of one run, so that a hunt ends within its limit.
const lastRun = 5 * time.Second

// cpuTime returns the CPU time of this process and of its ended children.
func cpuTime() (sum time.Duration) {
	for _, who := range []int{syscall.RUSAGE_SELF, syscall.RUSAGE_CHILDREN} {
		var u syscall.Rusage
		_ = syscall.Getrusage(who, &u)
		sum += time.Duration(u.Utime.Nano() + u.Stime.Nano())
	}
	return sum
}
