//go:build linux

package main

import (
	"log"
	"os"
	"syscall"
	"time"

	"hosted/etcd"
	"hosted/hashicorpraft"

	"schism/checker"
	"schism/scenarios"
)

// guest is a system in a neighbouring module.
type guest struct {
	// prefix begins the names of its scenarios.
	name, repository, dir, prefix string
	// current is the release in its go.mod, which table gets as "".
	current string
	table   func(release string) (scenarios.Table, error)
}

var (
	etcdGuest = &guest{"etcd", "etcd-io/etcd", "../etcd", "etcd/", "3.7.4",
		func(release string) (scenarios.Table, error) { return etcd.Config{Release: release}.Table() }}
	raftGuest = &guest{"hashicorp/raft", "hashicorp/raft", "../hashicorpraft", "hashicorp/", "1.7.3",
		func(string) (scenarios.Table, error) { return hashicorpraft.Table("") }}
)

// hunt holds the runs of one scenario on one release, from seed 1 on. Bugs share them.
type hunt struct {
	scenario *scenarios.Scenario
	runs     []*scenarios.Report
	costs    []time.Duration
}

var hunts = map[[3]string]*hunt{}

// huntOn builds a release, and returns the hunt in b's scenario.
func (b *bug) huntOn(release string) (*hunt, error) {
	key := [3]string{b.guest.name, release, b.scenario}
	if h := hunts[key]; h != nil {
		return h, nil
	}
	if err := os.Chdir(b.guest.dir); err != nil { // its module has the dependencies of its programs
		return nil, err
	}
	if release == b.guest.current {
		release = ""
	}
	table, err := b.guest.table(release)
	if err != nil {
		return nil, err
	}
	hunts[key] = &hunt{scenario: table.Must(b.guest.prefix + b.scenario)}
	return hunts[key], nil
}

// find returns the first run that shows b, or nil, and the CPU time up to it.
func (h *hunt) find(b *bug, seeds int) (_ *scenarios.Report, cost time.Duration) {
	for i := range seeds {
		if i == len(h.runs) {
			before := cpuTime()
			r := h.scenario.Run(uint64(i+1), scenarios.Options{})
			h.runs, h.costs = append(h.runs, r), append(h.costs, cpuTime()-before)
			if r.Verdict != checker.Valid {
				log.Printf("%s seed %d: %s (known: %t)", h.scenario.Name, r.Seed, r.ID(), r.Known != nil)
			}
		}
		if cost += h.costs[i]; b.shows(h.runs[i]) {
			return h.runs[i], cost
		}
	}
	return nil, cost
}

// cpuTime returns the CPU time of this process and of its ended children.
func cpuTime() (sum time.Duration) {
	for _, who := range []int{syscall.RUSAGE_SELF, syscall.RUSAGE_CHILDREN} {
		var u syscall.Rusage
		_ = syscall.Getrusage(who, &u)
		sum += time.Duration(u.Utime.Nano() + u.Stime.Nano())
	}
	return sum
}
