package etcdraft

import (
	"path"
	"slices"
	"time"

	"schism/nemesis"
	"schism/raft/kvserver"
	"schism/scenarios"
)

// denseSnapshots is the number of entries between two snapshots with Setup.Dense, and denseThink the longest pause of
// a client in the dense scenarios.
const (
	denseSnapshots = 8
	denseThink     = 200 * time.Millisecond
)

// denseSizes are the numbers of servers that dense runs draw from.
var denseSizes = []int{5, 3, 3, 3, 3, 3, 5, 4, 2, 1}

// denseScenarios returns the scenarios with rapid or aimed faults: for a fixed membership, for rapid changes of the
// membership, and for lease reads.
func denseScenarios() scenarios.Table {
	fixed := System(Setup{Store: NewKV, Available: true, Dense: true, Workload: hurried(mixed)})
	fixed.Sizes = denseSizes

	changes := administered
	changes.Ops, changes.ThinkMin, changes.ThinkMax = 30, 0, denseThink
	changes.Mix.Retire, changes.Mix.Relegate = 1, 1
	changing := System(Setup{Store: NewKV, Available: true, Dense: true, Workload: hurried(mixed), Members: changes})

	leased := System(Setup{Store: NewKV, Available: true, Dense: true, Workload: hurried(reading), Leases: true})
	leased.Sizes = []int{5, 3, 3}
	// The library documents that its leases rely on clocks. Its clock is the ticks, which a paused server misses.
	leased.Assumes = nemesis.TakesRate | nemesis.TakesRunning | nemesis.TakesSpeed | nemesis.TakesCause

	return slices.Concat(denseOf(fixed, "", ""), denseOf(changing, "-members", "; rapid membership changes"),
		denseOf(leased, "-leases", "; lease reads")[:1].WithKnown(knownLeaseRead))
}

// hurried returns the workload with short pauses, and with enough operations for the time of the faults.
func hurried(w kvserver.Workload) kvserver.Workload {
	w.Ops, w.ThinkMax = 40, denseThink
	return w
}

// denseOf returns the scenarios dense and aimed for the system y, with suffixes for their names and descriptions.
func denseOf(y scenarios.System, name, doc string) (table scenarios.Table) {
	for _, s := range scenarios.Usual("etcdraft", y) {
		if isDense(s) {
			s.Name, s.Doc = s.Name+name, s.Doc+doc
			table = append(table, s)
		}
	}
	return table
}

// isDense reports whether s, a scenario of [scenarios.Usual], is dense or aimed.
func isDense(s *scenarios.Scenario) bool {
	title := path.Base(s.Name)
	return title == "dense" || title == "aimed"
}

// drawDense draws the settings of Setup.Dense. A limit of 0 is none.
func (y *Setup) drawDense(r *scenarios.Run, c *Config) {
	o := &c.Options
	o.MaxCommittedSizePerReady = uint64(pick(r, y.Defaults, "max-committed-size", 1<<20, 1))
	o.MaxUncommittedEntriesSize = uint64(pick(r, y.Defaults, "max-uncommitted-size", 0, 100))
	if bytes := uint64(pick(r, y.Defaults, "max-inflight-bytes", 0, 100)); bytes > 0 {
		o.MaxInflightBytes, o.MaxSizePerMsg = bytes, min(o.MaxSizePerMsg, bytes)
	}
	c.ReportUnreachable = pick(r, y.Defaults, "report-unreachable", false, true)
	fixed := y.Defaults || y.Members.Ops == 0
	o.StepDownOnRemoval = pick(r, fixed, "step-down-on-removal", false, true)
	c.singleVoter = pick(r, fixed, "single-voter", false, true)
	c.RequireLeader = true
}
