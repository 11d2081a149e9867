package recorded

import "slices"

// The retired settings that the reader of older files looks at before it drops them.
const (
	// RulesLevel was absent or 0 in the files that imply other values for some of today's settings.
	RulesLevel = "rules.level"
	// Complete marked a file that schism had printed before its run.
	Complete = "rules.complete"
	// HostVersion stood in the files of whole programs that schism had printed.
	HostVersion = "host.version"
	// HalfLeads was true if half-is-enough has turned on no-check-quorum.
	HalfLeads = "half-is-enough.leads"
)

// retired lists the settings that only the files of schemas 1 and 2 have. Each has switched a behaviour that all runs
// now share. A name that is missing here weakens every stored case that has it, so the list never shrinks.
var retired = []string{
	RulesLevel, Complete, HostVersion, HalfLeads, "all-settings",
	"calls.at-leader", "calls.await-watches", "calls.borrowed-clients", "calls.exact", "calls.read-back",
	"calls.routed", "checks.delayed-work", "checks.ended-processes", "checks.excuses", "checks.last-write",
	"checks.late-recovery", "checks.left-down", "checks.own-faults", "client.keeps-host", "client.large-replies",
	"client.masks-words", "client.sees-damage", "clients.backoff", "clients.compare-patiently", "clients.epilogue",
	"clients.full-drain", "clients.insist", "clients.living", "clients.persist", "clients.refilled-drain",
	"clients.reprobe", "clients.set-up", "clients.settle", "clients.wait-in-rerun", "clocks.lasting-drift",
	"edition.cheap-polling", "edition.file-stalls", "edition.large-values", "edition.life-events",
	"edition.queue-reads", "faults.at-start", "faults.closing-replies", "faults.forced-lists", "faults.likely-leader",
	"faults.next-follower", "go.draws", "host.restarts", "host.stops", "host.timely-repair", "known-exits.end-early",
	"lease.holders-may-fail", "machine.version", "maelstrom.rules", "operator.follows-replies",
	"probes.living-servers", "promise.disk-faults", "raft.rules", "raft.term-with-commit", "raft.unchecked-leader",
	"redis.version", "servers.faithful",
}

// Translate returns today's value for a setting in a file of schema 1 or 2, or false if the setting is retired.
func Translate(name, value string) (today string, exists bool) {
	switch name + " " + value {
	case "client.replies lenient":
		return "strict", true
	case "clock.offsets drawn":
		return "distinct", true
	}
	return value, !slices.Contains(retired, name)
}
