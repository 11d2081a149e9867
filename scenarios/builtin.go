package scenarios

import (
	"slices"
	"time"

	"schism/checker/textfile"
	"schism/nemesis"
	"schism/raft"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/raftkv"
	"schism/scenarios/internal/builtin/updatedelete"
	"schism/scenarios/internal/builtin/zabzk"
	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/plans/faultplan"
	"schism/scenarios/internal/plans/usual"
	"schism/scenarios/internal/process/plaindata"
	"schism/zab"
)

// All is the table of the built-in scenarios, in the order in which they are listed.
var All = listed(raftkv.RaftKVScenarios, raftkv.EtcdScenarios, raftkv.EtcdRecipes, raftkv.EtcdMemberScenarios,
	raftkv.EtcdStories, raftkv.EtcdIncidents, zabzk.ZabZKScenarios, zabzk.ZabZKStories, zabzk.ZabZKMoments,
	zabzk.ZabZKCrowds, raftkv.EtcdTraps, zabzk.ZabZKTraps, raftkv.RaftKVElections, zabzk.ZabZKElections,
	raftkv.AvailabilityScenarios, raftkv.Corners, zabzk.Corners, damageScenarios, raftkv.Outages, zabzk.Outages,
	raftkv.Dense, zabzk.Dense, updatedelete.Scenarios, []*harness.Scenario{raftkv.Defaults, zabzk.Defaults})

// listed returns one table with the scenarios of all lists.
func listed(lists ...[]*harness.Scenario) []*harness.Scenario {
	all := slices.Concat(lists...)
	asListed := make([]Scenario, 0, len(all)) // copies, since a test may replace the functions of a scenario
	for _, s := range all {
		s.Weight = usual.WeightOf(s)
		s.Equip(usual.Tools, true)
		s.System.Protocol.Deployment.IsBuiltIn = true
		s.System.Protocol.Deployment.AssumesMajorities = !slices.Contains(raftkv.ForAnyQuorums, s.Name)
		s.System.HarmOnly = s.Mutant() // also for a copy without Finds
		asListed = append(asListed, *s)
	}

	// Tests share the results of cases on these scenarios, and on systems that have borrowed their parts.
	plaindata.Late(func() {
		for _, s := range asListed {
			plaindata.Made(harness.Essence(&s), []any{s.Name})
		}
	})
	return all
}

// madeFrom declares that the scenarios of a table have been made from the given inputs alone.
func madeFrom(table []*Scenario, inputs []any) {
	var essences []Scenario
	for _, s := range table {
		essences = append(essences, harness.Essence(s))
	}
	plaindata.Made(essences, inputs)
}

// ParseCase reads a case of a scenario in [All] from the text that Case.Text writes. The text may be edited by hand.
// The operations of the workload are read when the case is run, since only the system can parse them.
func ParseCase(data []byte) (*Case, error) {
	return harness.ParseCase(textfile.Decode(data), Table(All).findSaved)
}

// Find returns the scenario in [All] with the given name. The error suggests similar names.
//
// All callers share the result, so a change of one of its fields affects every later test. The methods WithServers,
// WithFaults and WithProperty return copies, which you may change.
func Find(name string) (*Scenario, error) { return Table(All).Find(name) }

// Must is Find for names that certainly exist. It panics if there is no such scenario. As with [Find], the result is
// shared: change only the copies that WithServers, WithFaults and WithProperty return.
func Must(name string) *Scenario { return Table(All).Must(name) }

// damaged returns a template of scenarios in which the disks of up to two servers lose or falsify data, while servers
// are cut off. kinds are the faults that do this; no server survives them. b is the budget for these faults.
func damaged(name, doc string, b nemesis.Budget, kinds ...nemesis.Kind) faultplan.Template {
	const until = 25 * time.Second
	c := nemesis.SwarmConfig{
		Kinds: append(kinds, nemesis.KindIsolateLeader, nemesis.KindHalves),
		Start: time.Second, Until: until, MaxFor: 2 * time.Second, Victims: damagedServers,
	}
	for _, k := range kinds {
		c.Rates = append(c.Rates, nemesis.Rate{Kind: k, PerMinute: damagePerMinute})
	}
	return faultplan.Template{
		Name: name, Doc: doc, Servers: 5, Clients: 4, Plan: nemesis.Swarm(c), Budget: b,
		HealAt: until, Settle: time.Minute, Network: faultplan.LAN, Disk: faultplan.SSD,
	}
}

// damagePerMinute is the rate of each kind of disk fault.
const damagePerMinute nemesis.PerMinute = 30_000

// damagedServers is the greatest number of servers whose disk loses or falsifies data.
const damagedServers = 2

// The budgets of the plans: damage is for disks that lose data without a loss of power, damageByPower for those that
// lose it with one.
var (
	damage = nemesis.Budget{Damaged: damagedServers,
		Takes: faultplan.Partitions.Takes | nemesis.TakesProcesses | nemesis.TakesDurable}
	damageByPower = nemesis.Budget{Damaged: damagedServers, Takes: damage.Takes | nemesis.TakesUnsynced}
)

// Templates for disks that lose or falsify data. With bad sectors the system must stay correct: a server that cannot
// read its disk notices that, and must not take part. In the other scenarios a server forgets what it has promised to
// others, and cannot notice it. No protocol here survives that, so some run must end in a violation.
var (
	wiped = damaged("wiped",
		"Servers lose their disks and rejoin under the same name: votes are forgotten (must be found)",
		damage, nemesis.KindWipe)
	rebuilt = damaged("rebuilt",
		"Servers come back with an old backup or a new disk, under the same name: they forget (must be found)",
		damage, nemesis.KindBackup, nemesis.KindReplace)
	badSectors = damaged("bad-sectors",
		"Unreadable sectors on up to two disks: such a server must not start",
		damage, nemesis.KindBreakSectors)
	lyingDisk = damaged("lying-disk",
		"Disks report a sync that did not happen, then the power fails (must be found)",
		damageByPower, nemesis.KindLyingSync, nemesis.KindLyingNames)
	rottenDisk = damaged("rotten-disk",
		"Bit rot and misdirected writes, some of which look like a torn log (must be found)",
		damage, nemesis.KindRot, nemesis.KindMisdirect)
)

// mustFind returns s, in which a hunt must find one of the violations with the given ids.
func mustFind(s *harness.Scenario, ids ...string) *harness.Scenario {
	s.Finds = ids
	return s
}

// damageScenarios are the scenarios of these templates for both protocols.
var damageScenarios = []*harness.Scenario{
	badSectors.On("raft/kv", raftkv.Usual(40), "start-refused", harness.MarkMajorityAcked),
	mustFind(wiped.On("raft/kv", raftkv.Usual(40)), raft.TermSanity),
	// The leader believes that a replaced server still has its log, and so never sends it. That server then lags for
	// ever. It also has no vote, so a side of a partition that needs its vote elects no leader.
	mustFind(rebuilt.On("raft/kv", raftkv.Usual(40)), raft.TermSanity, raft.Durability, raft.ElectionSafety,
		"committed-truncated", "vote-forgotten", "liveness-converge", "service-answer", "service-lag",
		"service-leader"),
	mustFind(lyingDisk.On("raft/kv", raftkv.Usual(40)), raft.MatchSanity, raft.CommitQuorum, raft.SnapshotPrefix),
	mustFind(rottenDisk.On("raft/kv", raftkv.Usual(40)), raft.TermSanity, raft.Durability, "committed-truncated"),
	badSectors.On("zab/zk", zabzk.UsualZK(40), "start-refused", harness.MarkMajorityAcked),
	mustFind(wiped.On("zab/zk", zabzk.UsualZK(40)), zab.EpochSanity),
	mustFind(rebuilt.On("zab/zk", zabzk.UsualZK(40)), zab.EpochSanity, zab.AckDurable, "committed-truncated"),
	mustFind(lyingDisk.On("zab/zk", zabzk.UsualZK(40)), zab.AckDurable, zab.SnapshotFirst, zab.CommitQuorum,
		zab.HistoryFirst, "reign-regress"),
	mustFind(rottenDisk.On("zab/zk", zabzk.UsualZK(40)), zab.AckDurable, "committed-truncated"),
}

// ReadCase reads the case in the file with the given name.
func ReadCase(name string) (*Case, error) { return corpus.ReadCase(name, Table(All).findSaved) }
