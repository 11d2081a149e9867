package faultplan

import (
	"time"

	"schism/nemesis"
)

// Swarm returns the template with random faults of the common kinds. A run may last for settle after their end.
func Swarm(faults *nemesis.SwarmConfig, settle time.Duration) Template {
	return Template{
		Name: "swarm", Servers: 5, Clients: 4,
		Doc:  "Random faults (partitions, crashes, wrong clocks and more), many at once, a new mix in each run",
		Plan: nemesis.Swarm(*faults), Swarm: faults, Budget: CommonFaults,
		HealAt: faults.Until, Settle: settle, Network: LAN, Disk: SSD,
	}
}

// Core is [Swarm] with servers that never recover; see [nemesis.EndInCore].
func Core(faults *nemesis.SwarmConfig, settle time.Duration) Template {
	t := Swarm(faults, settle)
	t.Plan = nemesis.EndInCore(t.Plan)
	return t.Named("core", "Random faults, after which only a quorum recovers: the other servers stay broken")
}

// Catalogue is [Swarm] for the kinds of [nemesis.Survivable].
func Catalogue(faults *nemesis.SwarmConfig, settle time.Duration) Template {
	t := Swarm(faults, settle)
	t.Budget = SurvivableFaults
	return t.Named("catalogue",
		"Random faults of every kind that a quorum survives, rare ones too, a new mix in each run")
}

// Rare is [Swarm] for the common kinds and those of [nemesis.Rare].
func Rare(faults *nemesis.SwarmConfig, settle time.Duration) Template {
	return Swarm(faults, settle).Named("rare",
		"Random faults as in swarm, and rare ones: disks fill up or hang, servers never come back, and more")
}
