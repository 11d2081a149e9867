package application

import (
	"fmt"
	"strconv"
	"unicode/utf8"

	"schism/checker"
	"schism/scenarios/internal/clients/values"
	"schism/sim"
	"schism/sim/printable"
)

// difference describes two replies or two snapshots at one position.
type difference struct {
	position      checker.Position
	isOfSnapshots bool
	want, got     string
}

func differentReplies(p checker.Position, want, got any) *difference {
	d := &difference{position: p}
	d.want, d.got = excerpts(values.Format(want), values.Format(got))
	return d
}

func differentSnapshots(p checker.Position, want, got []byte) *difference {
	a, b := excerpts(string(want), string(got))
	return &difference{position: p, isOfSnapshots: true, want: quote(a), got: quote(b)}
}

// margin is the number of bytes that an excerpt has on each side of the first difference.
const margin = 32

// excerpts returns the parts of two texts around their first difference.
func excerpts(a, b string) (string, string) {
	same := 0
	for same < min(len(a), len(b)) && a[same] == b[same] {
		same++
	}

	cut := func(text string) string {
		if end := same + margin; end < len(text) {
			text = text[:runeStart(text, end)] + "…"
		}
		if same > margin {
			text = "…" + text[runeStart(text, same-margin):]
		}
		return text
	}
	return cut(a), cut(b)
}

// runeStart returns the index at which the character with the byte i begins.
func runeStart(text string, i int) int {
	for least := max(0, i-utf8.UTFMax); i > least && !utf8.RuneStart(text[i]); {
		i--
	}
	return i
}

// quote quotes a part of a snapshot. Back quotes keep JSON readable.
func quote(text string) string {
	if strconv.CanBackquote(text) && printable.Line(text) == text {
		return "`" + text + "`"
	}
	return strconv.Quote(text)
}

// name returns a text such as "c1's deposit 3".
func (c *call) name() string { return fmt.Sprintf("%s's %s", c.Client, printable.Line(c.Op)) }

// place returns a text such as "position 7 (c1's deposit 3)".
func (l *ledger) place(p checker.Position) string {
	switch e := l.log[p-1]; {
	case e.call == nil:
		return fmt.Sprintf("position %d", p)
	case e != e.call.copies[0]:
		return fmt.Sprintf("position %d (a retry of %s)", p, e.call.name())
	default:
		return fmt.Sprintf("position %d (%s)", p, e.call.name())
	}
}

// describeDivergence returns the violation of a server that has restored a snapshot, and first differs at d.
func (l *ledger) describeDivergence(id sim.NodeID, d *difference, restored checker.Position) *sim.Violation {
	const violation = "state-divergence"
	var v *sim.Violation
	if d.position == restored {
		v = sim.Violatef(violation, "%s restored the snapshot %s of position %d, and then had the snapshot %s: "+
			"Restore must replace the whole state", id, d.want, restored, d.got)
	} else {
		result := "reply"
		if d.isOfSnapshots {
			result = "snapshot"
		}
		v = sim.Violatef(violation, "%s restored the snapshot of position %d, and first differs at %s: its %s is %s, "+
			"but %s without Restore; Snapshot or Restore leaves out a part of the state", id, restored,
			l.place(d.position), result, d.got, d.want)
	}

	v.Subkind = "restore"
	return v.Cite(d.position.Fact())
}

// describeNondeterminism returns the report on l.nondeterminism.
func (l *ledger) describeNondeterminism() checker.Report {
	d := l.nondeterminism
	results := "replies"
	if d.isOfSnapshots {
		results = "snapshots"
	}

	e := l.log[d.position-1]
	return checker.Report{
		Check: "nondeterministic-machine", Title: replicasTitle, Verdict: checker.Invalid, Blocked: -1,
		Reason: fmt.Sprintf("nondeterminism of the machine: copies that apply the same log differ at %s, "+
			"with the %s %s and %s", l.place(d.position), results, min(d.want, d.got), max(d.want, d.got)),
		Evidence: []sim.Fact{d.position.Fact()}, Seen: e.seq, SeenAt: e.at,
	}
}

// describeUnstable returns the report on l.unstable. Such a machine may be correct, so this is no violation.
func (l *ledger) describeUnstable() checker.Report {
	return checker.NotTold(replicasTitle, "Snapshot returns different bytes for one state, so the states of the "+
		"servers cannot be compared; encode maps in a fixed order, as encoding/json does and encoding/gob does not")
}
