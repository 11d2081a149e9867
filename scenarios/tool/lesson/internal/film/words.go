package film

import (
	"cmp"
	"strings"

	"schism/sim"
	"schism/sim/printable"
)

// Names lists servers as in a sentence: "n1, n2 and n3".
func Names(servers ...int) string {
	names := make([]string, len(servers))
	for k, i := range servers {
		names[k] = sim.Server(i + 1).String()
	}
	return printable.List(names)
}

// subject returns the names of servers, followed by the form of a verb that fits their number.
func subject(servers []int, singular, plural string) string {
	return Names(servers...) + " " + printable.Plural(len(servers), singular, plural)
}

// record describes a record: "color = blue", or "no color" if value is empty.
func record(key, value string) string {
	if value == "" {
		return "no " + key
	}
	return key + " = " + value
}

// shown returns the value of a record that exists. The empty text stands for a missing record, so it gets quotes.
func shown(value string) string { return cmp.Or(value, `""`) }

// String returns the entry as a noun for sentences.
func (e *Entry) String() string { return "“" + e.Text + "”" }

// Name returns the name of the operation's client.
func (o *Op) Name() string { return sim.Client(o.Client + 1).String() }

// Result describes the answer to a read.
func (o *Op) Result() string {
	if o.Value == "" {
		return o.Work.Key + " does not exist"
	}
	return record(o.Work.Key, o.Value)
}

// haltReason explains why a server has stopped by itself.
func haltReason(reason string) string {
	if strings.Contains(reason, "committed") {
		return "the leader's log conflicts with an entry that it has already committed"
	}
	if detail, isPanic := strings.CutPrefix(reason, "panic: "); isPanic {
		return "it has detected an inconsistency (" + detail + ")"
	}
	return reason
}
