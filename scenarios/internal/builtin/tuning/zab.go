package tuning

import (
	"time"

	"schism/scenarios/internal/builtin/splitbrain"
	"schism/zab/zkserver"
)

// Tick is the name of the setting for ZooKeeper's tickTime.
const Tick = "tick"

// ZAB lists the settings of the ZooKeeper-like store. The page takes the text of a switch from [Raft].
var ZAB = Table[zkserver.Config]{
	{Name: "fuzzy-snapshots", OneIn: 2, TurnOn: func(c *zkserver.Config) { c.SnapshotStep = 2 }},
	{Name: "quorum-sync", OneIn: 2, TurnOn: func(c *zkserver.Config) { c.QuorumSync = true }},
	{Name: "small-apply-batch", OneIn: 2, TurnOn: func(c *zkserver.Config) { c.ApplyBatch = 1 }},
	{Name: "small-queue", OneIn: 2, TurnOn: func(c *zkserver.Config) { c.Zab.MaxOutstanding = 2 }},
	{Name: "no-trailing-log", OneIn: 2, TurnOn: func(c *zkserver.Config) { c.Zab.SnapshotTrailing = 0 }},
	{Name: "small-segments", OneIn: 2, TurnOn: func(c *zkserver.Config) { c.Zab.SegmentBytes = 700 }},
	{Name: "quick-containers", OneIn: 2, TurnOn: func(c *zkserver.Config) { c.ContainerEvery = time.Second }},

	// With a shorter tick, a leader would lose its quorum through the usual delays of the network.
	{Name: Tick, usual: 100 * time.Millisecond, least: 100 * time.Millisecond, most: 3 * time.Second,
		setTimeout: func(c *zkserver.Config, d time.Duration) { c.Zab.Tick = d }},

	{Name: HalfIsEnough, Breaks: true,
		TurnOn: func(c *zkserver.Config) { splitbrain.WeakenZAB(ownRules(&c.Zab.Rules)) }},
}
