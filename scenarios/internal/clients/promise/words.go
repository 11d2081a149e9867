package promise

import (
	"slices"
	"strings"

	"schism/nemesis"
)

// This file says in plain words what a test gives up. A line that schism suggests for a test carries these words as its
// comment, and the verdict of the test then repeats them. Both take them from here, so they cannot differ.

// The caveats that have no variable part.
const (
	// KnownCaveat belongs to a known finding. A run that ends with a known panic, for example, is never judged.
	KnownCaveat = "runs with a known finding may hide lost writes"
	// SafetyCaveat belongs to System.SafetyOnly, which turns off the final reads.
	SafetyCaveat = "lost writes go unnoticed unless a client happens to read them"
	// SuccessesCaveat belongs to Replies.Successes, with which every other reply counts as an error.
	SuccessesCaveat = "lost writes go unnoticed if they were acknowledged in other words"
	// ErrorsCaveat belongs to Replies.Errors.
	ErrorsCaveat = "lost writes go unnoticed if a listed error reports success"
)

// AllowsEveryLoss reports whether a level accepts the loss of any update. A bank keeps its total without a transfer.
func AllowsEveryLoss(level string) bool { return level == Convergent || level == "total" }

// Allows returns the behaviours that p allows although they are not linearizable, or "" if it allows none. first is the
// mildest class of faults to which p applies.
func (w *Workload) Allows(p Promise, first Class) string {
	parts := w.allowedByLevel(p.Level)
	cause := "a crash"
	switch first {
	case PowerLosses:
		cause = "a power failure"
	case DiskErrors:
		cause = "a disk error"
	}
	if p.MayLose > 0 {
		parts = append(parts, cause+" may lose "+p.Window())
	}
	return strings.Join(parts, ", and ")
}

// allowedByLevel is the part of Allows that depends on the level. The other levels are standard terms, and none of them
// is ever suggested in place of one that would show more lost writes.
func (w *Workload) allowedByLevel(level string) (parts []string) {
	if AllowsEveryLoss(level) {
		return []string{"acknowledged writes may be lost"}
	}
	switch level {
	case "serializable", "snapshot-isolation", "read-committed":
		return []string{"reads may be stale, so lost writes can pass for late ones"}
	case "local-reads", "eventual":
		parts = []string{"reads may be stale"}
	default:
		return nil
	}
	if level == "eventual" && w.Model == "kv" {
		parts = append(parts, "an acknowledged write may be lost to an older one")
	}
	if w.HasFewKeys {
		parts = append(parts, "with so few keys most lost writes go unnoticed")
	}
	return parts
}

// Claim returns the promise of w for a class of faults in words: "local-reads (reads may be stale)".
func (w *Workload) Claim(class Class) string {
	p, _ := w.For(class)
	first := NoFaults
	if at := slices.Index(w.Promises, p); at > 0 {
		first = w.Promises[at-1].UpTo + 1
	}
	if allowed := w.Allows(p, first); allowed != "" {
		return p.Level + " (" + allowed + ")"
	}
	return p.Level
}

// faultWords names the faults that violate each assumption of the default scenarios. A row with `within` is left out
// if that wider assumption is listed too: a test without crashes obviously has no power failures.
var faultWords = []struct {
	takes, within nemesis.Takes
	words         string
}{
	{nemesis.TakesDelivery, 0, "a partition"},
	{nemesis.TakesStreams, nemesis.TakesDelivery, "a broken connection"},
	{nemesis.TakesLatency, 0, "a delay of messages"},
	{nemesis.TakesOrder, nemesis.TakesLatency, "a reordering of messages"},
	{nemesis.TakesOnce, nemesis.TakesOrder, "a duplication of messages"},
	{nemesis.TakesSpeed, 0, "a pause"},
	{nemesis.TakesDiskSpeed, nemesis.TakesSpeed, "a stall of the disk"},
	{nemesis.TakesWall | nemesis.TakesRate | nemesis.TakesRunning, 0, "a clock fault"},
	{nemesis.TakesProcesses, 0, "a crash"},
	{nemesis.TakesCause, nemesis.TakesProcesses, "a shutdown or another provoked action"},
	{nemesis.TakesSteps, nemesis.TakesProcesses, "a crash in the middle of a step"},
	{nemesis.TakesUnsynced, nemesis.TakesProcesses, "a power failure"},
	{nemesis.TakesDiskSuccess, 0, "a disk error"},
	{nemesis.TakesDurable, nemesis.TakesProcesses | nemesis.TakesUnsynced | nemesis.TakesDiskSuccess, "a damaged file"},
}

// FaultCaveat returns the caveat of a test in which no fault violates the assumptions `untested`, or "" if that is 0:
// "writes lost in a partition or a crash go unnoticed".
func FaultCaveat(untested nemesis.Takes) string {
	var words []string
	for _, row := range faultWords {
		if untested&row.takes != 0 && untested&row.within == 0 {
			words = append(words, row.words)
		}
	}
	if words == nil {
		return ""
	}
	return "writes lost in " + list(words, "or") + " go unnoticed"
}

// SettingsCaveat returns the caveat of a test whose runs lack some default values of the named settings, or "" if there
// are none. A server that never syncs its directory, for example, loses nothing on some file systems.
func SettingsCaveat(names []string) string {
	if len(names) == 0 {
		return ""
	}
	return "writes lost only with other values of " + list(slices.Sorted(slices.Values(names)), "or") + " go unnoticed"
}

// list returns "a", "a and b" or "a, b and c", with the given conjunction.
func list(words []string, conjunction string) string {
	last := len(words) - 1
	if last < 1 {
		return strings.Join(words, "")
	}
	return strings.Join(words[:last], ", ") + " " + conjunction + " " + words[last]
}

// Faults lists classes in a sentence: "network faults, crashes and power losses".
func Faults(classes []Class) string {
	var words []string
	for _, class := range classes {
		words = append(words, faultsOf(class))
	}
	return listFaults(words)
}

// faultsOf returns the name of a class in a sentence.
func faultsOf(class Class) string {
	if class == Network {
		return "network faults"
	}
	return class.String()
}

// listFaults is [Faults] for the names of faults.
func listFaults(words []string) string {
	if slices.Contains(words[max(0, len(words)-2):], faultsOf(Pauses)) { // its name has an "and" of its own
		return strings.Join(words, ", ")
	}
	return list(words, "and")
}
