// Package edition lists the defaults that a test selects with its field Edition.
//
// A better default can fail a test that passes today, so it cannot simply replace the old one. It becomes a [Change] of
// a new edition instead, since a released edition never changes. A change that only finds more real bugs needs none.
package edition

import (
	"fmt"
	"slices"
)

// Latest is the newest edition. The edition 0 of a test that does not set the field behaves as the edition 1.
const Latest = 3

// Notice is the line that a hunt prints if a test of whole programs names no edition.
const Notice = "the test has the defaults of edition 1; for the current ones, add Edition: 3 to its programs.Cluster"

// Change names one difference between two editions. Cases record the name, so it never changes.
type Change string

// The changes; [Table] describes them.
const (
	WorkerExits    Change = "worker-exits"
	FileStalls     Change = "file-stalls"
	TimeScale      Change = "time-scale"
	MinoritySplit  Change = "minority-split"
	LifeEvents     Change = "life-events"
	QueueReads     Change = "queue-reads"
	LearnedReplies Change = "learned-replies"
	NetworkPromise Change = "network-promise"
	CheapPolling   Change = "cheap-polling"
	RunLimit       Change = "run-limit"
	EveryScenario  Change = "every-scenario"
	Extremes       Change = "extremes"
	LargeValues    Change = "large-values"
)

// Area is the kind of thing that a change affects.
type Area string

// The areas of changes.
const (
	Settings   Area = "settings"
	Operations Area = "operations"
	Scenarios  Area = "default scenarios"
	Verdict    Area = "verdict"
)

// Row describes a change for the manual.
type Row struct {
	Change Change
	// Since is the first edition that has the change.
	Since int
	Area  Area
	// Before and After describe the behaviour without and with the change, in whole sentences.
	Before, After string
}

// Table lists all that the editions change.
var Table = []Row{
	{LearnedReplies, 2, Operations,
		"A reply with the status of success counts as success, and a client stays at a server that answers an " +
			"update with an error. The test declares other meanings in `Replies`.",
		"A run without faults [shows what the replies mean](../reference/programs.md#replies). After any " +
			"other reply, the outcome is unknown, and the client moves on to the next server."},
	{QueueReads, 2, Operations,
		"At the level `total-queue`, clients dequeue only after the faults. A run has no verdict if an unanswered " +
			"dequeue may have taken a missing element.",
		"In most runs, clients also dequeue during the faults. Each unanswered dequeue excuses one missing " +
			"element, unless `Workload.Redelivers` is set."},
	{CheapPolling, 2, Settings,
		"An endless `for` around a `select` with an empty `default` takes much CPU time, and so does a loop that " +
			"sleeps for less than a millisecond.",
		"Such loops [take little CPU time](../reference/host.md#expensive-runs)."},
	{RunLimit, 2, Verdict,
		"A run of whole programs may take any amount of CPU time.",
		"After 3 minutes of CPU time, it [ends without a verdict](../reference/host.md#expensive-runs)."},
	{WorkerExits, 2, Verdict,
		"A worker that keeps exiting with an error without any fault gets a notice, unless its exits stop all work.",
		"Such exits are a violation, unless `Program.MayExit` is set."},
	{NetworkPromise, 2, Verdict,
		"A cluster whose `Workload.Promises` ends before network faults can pass a hunt without any fault.",
		"Such a hunt has no verdict."},
	{EveryScenario, 2, Verdict,
		"A hunt can pass although `--time` has ended it before every scenario had a run.",
		"Such a hunt has no verdict."},
	{FileStalls, 2, Scenarios,
		"Random stalls miss the calls that create or truncate a file, allocate its space, or change its attributes.",
		"They hit every call that changes a file, as a stall at a named line does in all editions."},
	{TimeScale, 2, Scenarios,
		"Faults, runs and deadlines suit a failover of up to 2 s, unless `System.TimeScale` is set.",
		"They are stretched by a measured [time scale](../reference/default-scenarios.md#the-time-scale)."},
	{MinoritySplit, 2, Scenarios,
		"In `split-2-3`, the leader stays connected to one other server. Of three servers, these two are a majority.",
		"With three or four servers, the leader is cut off from all others."},
	{LifeEvents, 2, Scenarios,
		"No scenario has an outage of minutes, a graceful rolling restart, or a hung or full disk.",
		"The scenarios `long-outage`, `rolling-restart`, `hung-disk` and `full-disk` have these faults."},
	{Extremes, 3, Scenarios,
		"Servers start at once, disks are slow only for short times, and all values of a run have one size.",
		"Half of the runs of whole programs have [a slow start, a slow disk or one large value]" +
			"(../reference/default-scenarios.md#extreme-conditions)."},
	{LargeValues, 3, Verdict,
		"Healthy servers must accept every write, and may log 16 MiB by default.",
		"They may refuse a value that exceeds `Workload.ValueSize`, and the default of `Limits.Log` grows with " +
			"the largest value."},
}

// In reports whether the given edition has the change. It panics if [Table] lacks c.
func (c Change) In(edition int) bool {
	at := slices.IndexFunc(Table, func(r Row) bool { return r.Change == c })
	if at < 0 {
		panic(fmt.Sprintf("edition: the table has no row for the change %q", string(c)))
	}
	return true
}

// Setting returns the name under which a case records the change.
func (c Change) Setting() string { return "edition." + string(c) }

// Check returns an error unless this release of schism has the edition.
func Check(edition int) error {
	switch {
	case edition < 0:
		return fmt.Errorf("want an Edition from 1 to %d, not %d", Latest, edition)
	case edition > Latest:
		return fmt.Errorf("want an Edition from 1 to %d, not %d; a later one needs a newer schism", Latest, edition)
	}
	return nil
}
