//go:build expensive && nightly && linux

package programs_test

import (
	"testing"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios"
)

func TestFlushingServerKeepsItsPromisesInThousandRuns(t *testing.T) {
	testFlushingServerPasses(t, 1000)
}

func TestHuntOfACorrectClusterCouldSeeALoss(t *testing.T) { testHuntCouldSeeALoss(t, "raft", raft("")) }

func TestSurveyFindsGuaranteesOfFurtherServers(t *testing.T) {
	const ms = time.Millisecond
	testSurveys(t, map[string]guarantees{
		"-mode sync":             {},
		"-mode nosync":           {power: anyAge},
		"-mode flush -every 10s": {loss{5000 * ms, 10500 * ms}, loss{5000 * ms, 10500 * ms}},
		"-mode late":             {loss{1, 500 * ms}, loss{1, 500 * ms}},
		"-mode flush -wipe":      {anyAge, anyAge},
		"-peers {peers}":         {},
	})
}

func TestHuntsOfFurtherSetups(t *testing.T) {
	const valid, unknown, invalid = checker.Valid, checker.Unknown, checker.Invalid
	lost := []scenarios.KnownFinding{
		{ID: "level:eventual", Subkind: "lost", Takes: nemesis.TakesProcesses, Reason: "flush"},
		{ID: "level:eventual", Subkind: "lost", Takes: nemesis.TakesCause, Reason: "no flush at SIGTERM"}}
	testSetups(t, []huntedSetup{
		{"-wipe", "linearizable", 0, nil, invalid, ""},
		{"-poison 2.7", "linearizable", 0, poisoned, valid, ""},
		{"-poison 2.7 -mode late", "linearizable", 0, poisoned, invalid, ""},
		{"-mode nosync", "linearizable", nemesis.TakesUnsynced, nil, valid, "power losses: left out by System.Assumes"},
		{"-mode memory", "linearizable", nemesis.TakesProcesses, nil, valid,
			"crashes, power losses, disk errors: left out by System.Assumes"},
		{"-peers {peers}", "eventual", 0, nil, valid, ""},
		{"-peers {peers} -mode memory", "convergent", 0, nil, valid, "lost updates are not checked"},
		{"-mode flush", "eventual", 0, lost, unknown, "hides every lost update"},
		{"-mode flush -wipe", "eventual", 0, lost, unknown, "hides every lost update"},
		{"-wipe", "convergent", 0, nil, valid, "lost updates are not checked"},
	})
}
