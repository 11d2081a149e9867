package nemesis

import "slices"

// kindRow describes a kind of fault: how a swarm draws it, and what a system needs to survive it.
type kindRow struct {
	name string
	// lane is the number of the lane, or waits. The faults of a lane break the same part of the system: at any time at
	// most one of them is in force. The random draws of a swarm depend on this number, so a new lane comes after the
	// last.
	lane int
	// survival says whether a quorum survives the faults.
	survival survival
	// takes is what the faults take from a system, all together.
	takes Takes
	// draw adds one fault and its undoing to the schedule. For a kind that waits, it adds all faults of a run.
	draw func(*swarm, turn)
	// needs is the condition under which the faults have something to act on.
	needs need
}

// waits is the lane of faults that wait for a mark or a state.
const waits = -1

// survival says whether a quorum protocol survives a fault: it may stop, but it may not go wrong.
type survival uint8

const (
	// damaging faults make a server break its promises, or clocks worse than they may be.
	damaging survival = iota
	// rare faults belong to [Rare]. A quorum protocol survives them, too, but the runs of older plans have none.
	rare
	// survivable faults belong to [Survivable].
	survivable
	// common faults also belong to [Common]: every system has what they break.
	common
)

// need is a condition on the nodes or the configuration of a swarm.
type need uint8

const (
	always need = iota
	hasTwoServers
	hasThreeServers
	hasClients
	hasMessageKinds
	hasReplication
	hasProvocations
)

// kindTable has a row for each kind.
var kindTable = [kinds]kindRow{
	KindHalves:        {"halves", 0, common, TakesDelivery, (*swarm).partition, hasTwoServers},
	KindLeaderSide:    {"leader-side", 0, common, TakesDelivery, (*swarm).partition, hasTwoServers},
	KindGroups:        {"groups", 0, common, TakesDelivery, (*swarm).partition, hasTwoServers},
	KindIsolate:       {"isolate", 0, common, TakesDelivery, (*swarm).partition, hasTwoServers},
	KindIsolateLeader: {"isolate-leader", 0, common, TakesDelivery, (*swarm).partition, hasTwoServers},
	KindOneWay:        {"one-way", 0, common, TakesDelivery, (*swarm).partition, hasTwoServers},
	KindBridge:        {"bridge", 0, common, TakesDelivery, (*swarm).partition, hasTwoServers},
	KindRing:          {"ring", 0, common, TakesDelivery, (*swarm).partition, hasTwoServers},
	KindFlapping:      {"flapping", 0, common, TakesDelivery, (*swarm).partition, hasThreeServers},
	KindClients:       {"clients", 1, common, TakesDelivery, (*swarm).cutClients, hasClients},
	KindCrash:         {"crash", 2, common, TakesProcesses, (*swarm).crash, always},
	KindPowerLoss:     {"power-loss", 2, common, TakesProcesses | TakesUnsynced, (*swarm).crash, always},
	KindCrashAll:      {"crash-all", 2, common, TakesProcesses | TakesUnsynced, (*swarm).crash, always},
	KindRolling:       {"rolling", 2, common, TakesProcesses, (*swarm).crash, always},
	KindPause:         {"pause", 3, common, TakesSpeed, (*swarm).pause, always},
	KindLoss:          {"loss", 4, common, TakesDelivery, (*swarm).links, always},
	KindDuplicate:     {"duplicate", 4, common, TakesOrder | TakesOnce, (*swarm).links, always},
	KindDelay:         {"delay", 4, common, TakesLatency | TakesOrder, (*swarm).links, always},
	KindTail:          {"tail", 4, common, TakesLatency | TakesOrder, (*swarm).links, always},
	KindReorder:       {"reorder", 4, common, TakesOrder, (*swarm).links, always},
	KindQueue:         {"queue", 4, common, TakesDelivery, (*swarm).links, always},
	KindClog:          {"clog", 5, common, TakesLatency, (*swarm).clog, always},
	KindSwizzle:       {"swizzle", 5, common, TakesLatency, (*swarm).clog, always},
	KindHold:          {"hold", 5, common, TakesLatency, (*swarm).clog, always},
	KindRules: {"rules", 6, common, TakesDelivery | TakesLatency | TakesOrder | TakesOnce | TakesStreams,
		(*swarm).rule, hasMessageKinds},
	KindResetChannels: {"reset-channels", 7, common, TakesStreams, (*swarm).channels, always},
	KindBlackhole:     {"blackhole", 7, common, TakesDelivery | TakesStreams, (*swarm).channels, always},
	KindSlowTasks:     {"slow-tasks", 8, common, TakesSpeed, (*swarm).slow, always},
	KindSlowSync:      {"slow-sync", 9, common, TakesDiskSpeed, (*swarm).disk, always},
	KindSyncError:     {"sync-error", 9, common, TakesUnsynced | TakesDiskSuccess, (*swarm).disk, always},
	KindWriteError:    {"write-error", 9, common, TakesDiskSuccess, (*swarm).disk, always},
	KindDrift:         {"drift", 10, common, TakesRate, (*swarm).drift, always},
	KindJump:          {"jump", 11, common, TakesWall, (*swarm).wall, always},
	KindSlew:          {"slew", 11, common, TakesWall, (*swarm).wall, always},
	KindFreeze:        {"freeze", 12, common, TakesRunning, (*swarm).freeze, always},
	KindMarkCrash:     {"mark-crash", waits, common, TakesProcesses | TakesUnsynced, (*swarm).awaitMark, always},
	KindMarkIsolate:   {"mark-isolate", waits, common, TakesDelivery, (*swarm).awaitMark, always},
	KindMarkPause:     {"mark-pause", waits, common, TakesSpeed, (*swarm).awaitMark, always},
	KindWipe:          {"wipe", 13, damaging, TakesProcesses | TakesDurable, (*swarm).damage, always},
	KindRot:           {"rot", 13, damaging, TakesProcesses | TakesDurable, (*swarm).damage, always},
	KindLyingSync: {"lying-sync", 13, damaging, TakesProcesses | TakesUnsynced | TakesDurable,
		(*swarm).damage, always},
	KindBreakSectors: {"break-sectors", 13, damaging, TakesProcesses | TakesDurable, (*swarm).damage, always},
	KindPrimaries:    {"primaries", 14, survivable, TakesDelivery, (*swarm).primaries, always},
	KindVotesOnly:    {"votes-only", 15, survivable, TakesDelivery | TakesStreams, (*swarm).votesOnly, hasReplication},
	KindLag:          {"lag", 16, survivable, TakesLatency | TakesOrder, (*swarm).lag, always},
	KindBandwidth:    {"bandwidth", 16, survivable, TakesLatency, (*swarm).lag, always},
	KindHalfOpen:     {"half-open", 17, survivable, TakesStreams, (*swarm).halfOpen, always},
	KindCoarse:       {"coarse", 18, survivable, TakesWall, (*swarm).coarsen, always},
	KindDrag:         {"drag", 19, survivable, TakesSpeed, (*swarm).drag, always},
	KindMidway:       {"midway", 20, survivable, TakesProcesses | TakesSteps | TakesUnsynced, (*swarm).midway, always},
	KindProvoke:      {"provoke", 21, survivable, TakesCause, (*swarm).provoke, hasProvocations},
	KindStateCrash:   {"state-crash", waits, survivable, TakesProcesses | TakesUnsynced, (*swarm).awaitState, always},
	KindStateIsolate: {"state-isolate", waits, survivable, TakesDelivery, (*swarm).awaitState, always},
	KindStatePause:   {"state-pause", waits, survivable, TakesSpeed, (*swarm).awaitState, always},
	KindExponential:  {"exponential", 24, survivable, TakesLatency | TakesOrder, (*swarm).exponential, always},
	KindWildDrift:    {"wild-drift", 22, damaging, TakesRate, (*swarm).driftWildly, always},
	KindMisdirect:    {"misdirect", 23, damaging, TakesProcesses | TakesDurable, (*swarm).damage, always},
	KindLyingNames: {"lying-names", 23, damaging, TakesProcesses | TakesUnsynced | TakesDurable,
		(*swarm).damage, always},
	KindStarve:   {"starve", 15, rare, TakesDelivery | TakesStreams, (*swarm).starve, always},
	KindFilling:  {"filling", 9, rare, TakesDiskSuccess, (*swarm).fillDisks, always},
	KindStall:    {"stall", 9, rare, TakesDiskSpeed | TakesSpeed, (*swarm).stall, always},
	KindFirewall: {"firewall", 25, rare, TakesStreams, (*swarm).firewall, always},
	KindForever:  {"forever", 2, rare, TakesProcesses | TakesUnsynced, (*swarm).crashForever, always},
	KindMarkForever: {"mark-forever", waits, rare, TakesProcesses | TakesUnsynced, (*swarm).awaitLoss,
		always},
	KindMarkStall: {"mark-stall", waits, rare, TakesDiskSpeed | TakesSpeed, (*swarm).awaitStall, always},
	KindBackup:    {"backup", 26, damaging, TakesProcesses | TakesDurable, (*swarm).damage, always},
	KindReplace:   {"replace", 26, damaging, TakesProcesses | TakesDurable, (*swarm).damage, always},
}

// lanes has the kinds of each lane, in order.
var lanes = func() (lanes [][]Kind) {
	for k, row := range kindTable {
		if row.lane == waits {
			continue
		}
		for len(lanes) <= row.lane {
			lanes = append(lanes, nil)
		}
		lanes[row.lane] = append(lanes[row.lane], Kind(k))
	}
	return lanes
}()

// String returns the kind's name, "power-loss".
func (k Kind) String() string {
	if k < kinds {
		return kindTable[k].name
	}
	return "Kind(?)"
}

// Takes returns what the faults of the kind take from a system, all together.
func (k Kind) Takes() Takes { return kindTable[k].takes }

// Survivable returns the kinds that a quorum protocol must survive, in any combination: it may stop, but it may not go
// wrong. The others make a server break promises that it has made, or clocks worse than they may be. A scenario with
// one of these defines which guarantees still hold, and for how many such servers; see SwarmConfig.Victims.
func Survivable() []Kind { return kindsFrom(survivable) }

// Rare returns kinds that a quorum protocol must survive as well, but that plans have only if they list them: see
// SwarmConfig.Kinds. They are younger than Survivable, on which the runs of many seeds depend.
func Rare() []Kind {
	return slices.DeleteFunc(kindsFrom(rare), func(k Kind) bool { return kindTable[k].survival > rare })
}

// Common returns those of Survivable that have something to break in any system.
func Common() []Kind { return kindsFrom(common) }

// kindsFrom returns the kinds with at least the given survival.
func kindsFrom(s survival) []Kind {
	var all []Kind
	for k, row := range kindTable {
		if row.survival >= s {
			all = append(all, Kind(k))
		}
	}
	return all
}
