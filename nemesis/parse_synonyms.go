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
	{"resume", "continue sigcont wake"},
	{"split", "netsplit divide separate"},
	{"isolate, cut", "disconnect unplug block sever"},
	{"heal, mend", "connect reconnect rejoin unblock"},
	{"links all loss 10%", "loss flaky"},
	{"links all latency 100ms", "delay latency lag jitter"},
	{"links all duplicate 5% within 1s", "duplicate"},
	{"links all reorder 10% within 20ms", "reorder"},
	{"links all spacing 20ms", "throttle bandwidth"},
	{"jump, drift", "clock skew bump strobe"},
	{"stall goroutine n2 at store.go:31 for 1s", "failpoint gofail"},
	{"rot", "corrupt bitflip"},
	{"wipe, lose", "erase delete truncate"},
}

// undoers lists the faults that undo others. They are the meaning of a word such as "unisolate".
var undoers = []struct{ faults, undone string }{
	{"heal, mend", "partition split isolate deafen mute bridge ring cut firewall"},
	{"heal", "clog blackhole"},
	{"release", "hold"},
	{"restart", "crash"},
	{"resume", "pause"},
	{"thaw", "freeze"},
	{"repair", "rot break misdirect"},
	{"reset", "stall fill"},
	{"recover", "coarsen rule links disk"},
}

// operations lists the verbs that every key-value store understands, each with the number of its arguments.
var operations = []struct {
	verb, names string
	arguments   int
}{{"put", "put set write", 2}, {"get", "get read", 1}, {"delete", "delete", 1}}

// unknownFault reports the word that was read last. It guesses by the meaning of that word, or else by its spelling.
func (p *parser) unknownFault() {
	if p.err != nil {
		return
	}

	verb := p.last
	meant := faultsMeantBy(verb.text)
	for _, o := range operations {
		if !slices.Contains(strings.Fields(o.names), strings.ToLower(verb.text)) {
			continue
		}
		p.hint = "an operation follows the word call, as in call put x 1"
		hasArguments := len(p.words) == o.arguments ||
			len(p.words) > o.arguments && slices.Contains([]string{"at", "by"}, p.words[o.arguments].text)
		if hasArguments && !p.seesMember() {
			p.guess(instead(verb, wordCall+" "+o.verb)...)
		}
	}

	switch {
	case meant != nil:
		p.hint = "similar faults: " + strings.Join(meant, ", ")
	case p.hint == "":
		meant = similar(verb.text, append(verbs(), "partition"))
		p.hint = `"help faults" lists all faults, and an operation follows the word call`
	}
	for _, fault := range meant {
		isDoubtful := fault == wordCall && (len(meant) > 1 || !oneSlip(verb.text, fault)) // any text fits a call
		if !strings.Contains(fault, " ") && !isDoubtful {
			p.guess(instead(verb, fault)...)
		}
	}
	p.fail("unknown fault %s", printable.Excerpt(verb.text))
}

// faultsMeantBy returns the faults of the synonyms that have the given name.
func faultsMeantBy(name string) (meant []string) {
	for _, s := range synonyms {
		if slices.Contains(strings.Fields(s.names), strings.ToLower(name)) {
			meant = append(meant, strings.Split(s.faults, ", ")...)
		}
	}

	for _, u := range undoers {
		for _, prefix := range negations {
			undone, isNegated := strings.CutPrefix(strings.ToLower(name), prefix)
			if meant == nil && isNegated && slices.Contains(strings.Fields(u.undone), undone) {
				return strings.Split(u.faults, ", ")
			}
		}
	}
	return meant
}
