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
func (c *call) name() string {
	return fmt.Sprintf("%s's %s", c.Client, printable.Line(c.app.Text(c.Op)))
}

// name returns a text such as "a retry of c1's deposit 3". The entry must have a call.
func (e *entry) name() string {
	switch {
	case e == e.call.first():
		return e.call.name()
	case e.isLate:
		return "a late copy of " + e.call.name()
	}
	return "a retry of " + e.call.name()
}

// place returns a text such as "position 7 (c1's deposit 3)".
func (l *ledger) place(p checker.Position) string {
	if e := l.log[p-1]; e.call != nil {
		return fmt.Sprintf("position %d (%s)", p, e.name())
	}
	return fmt.Sprintf("position %d", p)
}

// stateDivergence is the ID of the violation of a wrong Restore.
const stateDivergence = "state-divergence"

// describeDivergence returns the violation for l.diverged.
func (l *ledger) describeDivergence() *sim.Violation {
	name := l.diverged.replica.name()
	d := l.diverged.first
	restored := l.diverged.restored.to
	var v *sim.Violation
	if d.position == restored {
		v = sim.Violatef(stateDivergence, "%s restored the snapshot %s of position %d, and then had the snapshot %s: "+
			"Restore must replace the whole state", name, d.want, restored, d.got)
	} else {
		result := "reply"
		if d.isOfSnapshots {
			result = "snapshot"
		}
		v = sim.Violatef(stateDivergence, "%s restored the snapshot of position %d, and first differs at %s: its %s "+
			"is %s, but %s without Restore; Snapshot or Restore leaves out a part of the state", name, restored,
			l.place(d.position), result, d.got, d.want)
	}

	v.Subkind = "restore"
	if server := l.diverged.replica.id; server != 0 {
		v.Involve(server)
	}
	return v.Cite(d.position.Fact())
}

// nondeterministic is the ID of the violation of a machine whose results do not follow from its log.
const nondeterministic = "nondeterministic-machine"

// describeNondeterminism returns the report on l.nondeterminism.
func (l *ledger) describeNondeterminism() checker.Report {
	d := l.nondeterminism
	results := "replies"
	if d.isOfSnapshots {
		results = "snapshots"
	}

	e := l.log[d.position-1]
	return checker.Report{
		Check: nondeterministic, Title: replicasTitle, Verdict: checker.Invalid, Blocked: -1,
		Reason: fmt.Sprintf("nondeterminism of the machine: copies that apply the same log differ at %s, "+
			"with the %s %s and %s", l.place(d.position), results, min(d.want, d.got), max(d.want, d.got)),
		Evidence: []sim.Fact{d.position.Fact()}, Seen: e.seq, SeenAt: e.at,
	}
}

// varyingSnapshots is the notice for a machine whose snapshots have begun to vary within a run.
const varyingSnapshots = "Snapshot returns different bytes for one state, so snapshots were not compared, and only " +
	"replies have tested Restore"
