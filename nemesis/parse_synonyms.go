package nemesis

import (
	"slices"
	"strings"

	"schism/sim/printable"
)

// synonyms lists the names that other tools, such as Jepsen, tc and Toxiproxy, have for faults. They are suggestions
// only, since their meanings differ in detail.
var synonyms = []struct{ faults, names string }{
	{"crash", "kill sigkill terminate shutdown poweroff halt down die fail stop"},
	{"restart", "start reboot boot revive up"},
	{"pause", "stop sigstop suspend hang sleep"},
	{"resume", "continue sigcont unpause wake"},
	{"split", "netsplit divide separate"},
	{"isolate, cut", "disconnect unplug block sever"},
	{"heal, mend", "connect reconnect rejoin unpartition unsplit uncut unblock"},
	{"links all loss 10%", "drop loss flaky"},
	{"links all latency 100ms", "delay latency lag jitter"},
	{"links all duplicate 5% within 1s", "duplicate"},
	{"links all reorder 10% within 20ms", "reorder"},
	{"links all spacing 20ms", "throttle bandwidth"},
	{"jump, drift", "clock skew bump strobe"},
	{"stall goroutine n2 at store.go:31 for 1s", "failpoint gofail"},
	{"thaw", "unfreeze"},
	{"rot", "corrupt bitflip"},
	{"wipe, lose", "erase delete truncate"},
}

// suggestFault returns the end of the error for an unknown fault: faults with its meaning, or else with a similar
// spelling.
func suggestFault(verb string) string {
	meant := faultsMeantBy(verb)
	if len(meant) == 0 {
		return printable.Suggest(verb, verbs())
	}
	return "; did you mean " + strings.Join(meant, ", ") + "?"
}

// faultsMeantBy returns the faults of the synonyms that have the given name.
func faultsMeantBy(name string) (meant []string) {
	for _, s := range synonyms {
		if slices.Contains(strings.Fields(s.names), strings.ToLower(name)) {
			meant = append(meant, strings.Split(s.faults, ", ")...)
		}
	}
	return meant
}
