//go:build expensive && linux

package main

import (
	"testing"
	"time"

	"hosted/etcd"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/programs"
	"schism/sim"
)

// jobs requires that workers write in the order in which they have got the lock.
var jobs = scenarios.ServiceOf[string, receipt]{
	Op:        func(_ func(int) int, unique string) string { return "job " + unique },
	PerClient: 10, GiveUp: 8 * time.Second,
	Judge: func(history []sim.Op, _ checker.Budget) []checker.Report {
		var writes []checker.Access
		for i, op := range history {
			if r, ok := op.Output.(receipt); ok {
				writes = append(writes, checker.Access{Op: &history[i], Token: uint64(r.Locked),
					Place: uint64(r.Wrote)})
			}
		}
		return []checker.Report{checker.JudgeFencing(writes)}
	},
}

func pausedWorkers(t *testing.T, args ...string) *scenarios.Scenario {
	table, err := etcd.Config{Clients: programs.Client(programs.Program{Package: ".", Args: args}, jobs)}.Table()
	if err != nil {
		t.Fatal(err)
	}
	return table.Must("etcd/paused-clients")
}

func TestTwoHoldersWriteWithoutFencing(t *testing.T) {
	s := pausedWorkers(t)
	for seed := uint64(1); seed <= 50; seed++ {
		if r := s.Run(seed, scenarios.Options{Story: true}); r.ID() == checker.Fencing {
			t.Log(r.Story())
			return
		}
	}
	t.Error("50 seeds have not found the bug")
}

func TestFencedWorkerPasses(t *testing.T) {
	scenarios.Hunt(t, pausedWorkers(t, "-fenced"), scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: 12}))
}
