package nemesis

import (
	"slices"
	"strings"
)

// A topic is an experiment that people describe in other words than the notation has. No guess corrects such a line,
// so its error shows how the notation states the experiment.
type topic struct {
	// words lists the words that a line must have, each with its alternatives after "|".
	words string
	// remark ends in a phrase that the example completes.
	remark, example string
}

var topics = []topic{
	{"every|repeat|repeatedly", "a line happens once, so write one for each time, such as", "isolate leader for 1s"},
	{"rolling", "a rolling restart has a line for each server, such as", "crash n1 for 1s"},
	{"random|any", "the seed chooses a server in", "pause 1 server"},
	{"elected|election", "a fault waits for an election in", "after leader-elected crash leader"},
	{"power|powerloss|power-loss loss|failure|outage|off|cut|all", "a power loss is", "crash all losing 100%"},
	{"disk full", "a disk fills up in", "fill disk leader 100 in 1s"},
	{"disk read-error|read-errors", noReadErrors, "break leader sectors 2"},
	{"disk read|reads fail|fails|error|errors", noReadErrors, "break leader sectors 2"},
	{"disk count|once|times", "a fault of a disk has no count, but it can end after a time, as in",
		"disk leader write-error 100% for 10ms"},
	{"links count|once|times", "a fault of links has no count, but a rule has one, as in",
		"rule drop * from leader to all count 1"},
	{"disk|fsync slow|latency", "a slow disk is", "disk leader sync 100ms"},
	{"disk|fsync|sync fail|fails|error|errors", "a failing disk is", "disk leader sync-error 100%"},
	{"heartbeat|heartbeats", "a rule loses all messages, or one kind in the place of *, in",
		"rule drop * from leader to all"},
	{"snapshot", "a server takes a snapshot in", "provoke leader snapshot"},
	{"clock|drift 2x|fast|faster|speed", "a clock runs twice as fast in", "drift leader 100%"},
}

const noReadErrors = "no fault fails a share of the reads, but sectors can be unreadable until they are written or " +
	"repaired, as in"

// topicHint returns the advice for the first topic of the line whose example is valid in the run, or "".
func (p *parser) topicHint() string {
	typed := strings.Fields(strings.ToLower(textFrom(p.line, 1)))
	if i := slices.Index(typed, "any"); i > 0 && typed[i-1] == "split" { // the notation has that phrase
		typed = slices.Delete(typed, i, i+1)
	}
	isMissing := func(alternatives string) bool {
		return !slices.ContainsFunc(strings.Split(alternatives, "|"), func(w string) bool {
			return slices.Contains(typed, w)
		})
	}
	if !isMissing(wordCall + "|provoke|when") { // such a line has the system's own words
		return ""
	}

	for _, t := range topics {
		if !slices.ContainsFunc(strings.Fields(t.words), isMissing) && isValid("0s "+t.example, p.names) {
			return t.remark + ` "` + t.example + `"`
		}
	}
	return ""
}
