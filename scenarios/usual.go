package scenarios

import (
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/plans/faultplan"
	"schism/scenarios/internal/plans/usual"
	"schism/sim"
)

// Usual returns the default scenarios for the system y: calm, split-2-3, split-2-2-1, isolate-leader, one-way, bridge,
// ring, crash-storm, clock-skew, swarm, which has many kinds of faults at once, and dense and aimed, which have fast
// clients and the faults of [nemesis.Dense] and [nemesis.Aimed]. Their names begin with name, as in "name/calm". A
// system with a Startup also gets startup, whose faults hit the cluster while it forms.
//
// More have busy clients, and steer into the situations in which consensus fails: new-leaders, blackout, far-behind,
// late-votes, bare-quorum, few-copies and small. Whole programs also get short-terms, stalls and every-line, which
// crashes the servers at each line that changes a file. No scenario damages a file; see [DamagedFiles].
//
// A system with a built-in workload of package services also gets one-crash and late-crash, which crash all servers
// after a quiet time. If the workload has promises, the classes of faults beyond the last one are added to y.Assumes.
//
// Whole programs with dependencies also get cut-off, late-replies, outage and mixed; with a lease, paused-holder,
// early-heal, crashed-holder, stalled-holder, candidates, handover, wrong-clocks and late-request; and with a next
// release, upgrade. Those without clients get only these, and calm.
//
// Whole programs with an operator's requests also get maintenance, whose faults aim at these. The other scenarios with
// faults, apart from startup, send them at random times.
//
// Half of the runs of whole programs have a slow start, a slow disk or one large value, except in calm and every-line;
// see docs/reference/default-scenarios.md.
//
// There are also long-outage, hung-disk and, for whole programs, rolling-restart and full-disk. The scenarios are
// stretched for a system with a slow failover; see System.TimeScale. Usual panics if that field is not valid.
//
// If y promises Availability.MayBeDown, the scenario failover takes each server down in turn, and the other scenarios
// with faults end with two such turns; see [nemesis.MarkTurn].
//
// Usual leaves out the scenarios and the kinds of faults that take away what y.Assumes lists, and the situations that
// need more servers than y has. The scenarios have five servers, or the numbers in y.Sizes; small has three if the
// system allows that. They have four or five clients, or none if y describes none.
func Usual(name string, y System) []*Scenario {
	table := usual.Usual(name, withSeats(y))
	madeFrom(table, []any{"Usual", name, y})
	return table
}

// DamagedFiles returns the scenario "name/damaged-files" for a system that promises to detect damage to its files, by
// checksums for example. Several times, one server restarts with flipped bits, or with unreadable or misplaced sectors.
// It may refuse to start, but must not give wrong answers or spread the damage, and the other servers must go on. If
// y can have fewer than three servers, only safety is checked.
//
// Each fault hits one of the given files, or any if there are none. A name that ends with "*" means the last file that
// begins so, such as "data/wal-*". A hunt that finds none of them has no verdict. DamagedFiles panics if y.Assumes
// lists nemesis.TakesDurable or TakesProcesses.
//
// Even a careful server can fail this scenario, because a damaged record at the end of a log looks like a write that a
// crash has interrupted. The server discards that record, and may thereby forget a vote that it had synced.
func DamagedFiles(name string, y System, files ...string) *Scenario {
	s := usual.DamagedFiles(name, withSeats(y), files...)
	madeFrom(Table{s}, []any{"DamagedFiles", name, y, files})
	return s
}

// LAN returns the network of most scenarios. Messages take 0.5 to 10 ms, a few up to 100 ms, and 1 % of them are
// lost.
func LAN() sim.Link { return faultplan.LAN }

// SSD returns the disk of most scenarios, which syncs in 0.1 to 2 ms.
func SSD() sim.DiskProfile { return faultplan.SSD }

// EpisodeSlot is the longest time for one fault of [Episodes] and the pause before it.
const EpisodeSlot time.Duration = faultplan.EpisodeSlot

// Episodes returns a plan in which the faults happen one after the other, each healed before the next. Each run draws
// when they begin and how long they last. All are healed after len(faults) * EpisodeSlot: use this as HealAt of the
// scenario.
func Episodes(faults ...nemesis.Fault) nemesis.Plan { return faultplan.Episodes(faults...) }

// Scripted returns a plan with the faults in text, one on each line, such as "8s split {n1 n2} | rest". It panics if
// text is not a valid schedule; [nemesis.ParseSchedule] returns an error instead.
//
// The lines of one instant happen in the written order, and "restart leader" restarts the server that "crash leader"
// has hit. Neither holds in a run that also has faults from another kind of plan.
func Scripted(text string) nemesis.Plan { return usual.Scripted(text) }

// CommonFaults returns the budget of the scenario swarm in [Usual]: the faults under which a system must keep its
// guarantees.
func CommonFaults() nemesis.Budget { return faultplan.CommonFaults }

// Hosting returns a copy of s with the system y. Without a Plan there are no faults. Everything that schism does with
// its own scenarios works with the result: [Hunt], [Shrink], explanations, cases and coverage.
//
// It panics if y lacks a required part: Server or Setup, and those of its Service. With a Service, s needs at least
// one client.
func Hosting(s Scenario, y System) *Scenario {
	hosted := hosting(s, y)
	madeFrom(Table{hosted}, []any{"Hosting", harness.Essence(&s), y})
	if harness.IsNamesake(&s) { // the result must count as a copy too, since its name stands for another system
		return new(*hosted)
	}
	return hosted
}

// hosting is Hosting for a scenario that takes the place of s.
func hosting(s Scenario, y System) *Scenario { return usual.Hosting(s, withSeats(y)) }
