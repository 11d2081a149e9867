package scenarios

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/raftkv"
	"schism/scenarios/internal/builtin/updatedelete"
	"schism/scenarios/internal/builtin/zabzk"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/observe/writegap"
	"schism/sim/printable"
)

// comparePrefix is the beginning of the name of every comparison.
const comparePrefix = "compare/"

// Comparison is the same scenario for Raft and for ZAB: the same faults at the same times, drawn from the same seed.
type Comparison struct {
	// Name is the name of the comparison, such as "compare/split-2-3".
	Name      string
	Raft, ZAB *harness.Scenario
	// Columns is the width of the terminal that the table of Write must fit, or 0 for its full width.
	Columns int
}

// Comparisons returns a comparison for each scenario that both protocols have. Of the mutants, it has only
// split-brain, in which both lack the same rule.
func Comparisons() []Comparison {
	var all []Comparison
	for _, s := range raftkv.RaftKVScenarios {
		what := strings.TrimPrefix(s.Name, "raft/kv/")
		i := slices.IndexFunc(zabzk.ZabZKScenarios, func(t *harness.Scenario) bool { return t.Name == "zab/zk/"+what })
		if i >= 0 && !s.Mutant() {
			all = append(all, Comparison{Name: comparePrefix + what, Raft: s, ZAB: zabzk.ZabZKScenarios[i]})
		}
	}
	for _, what := range []string{"update-delete", "split-brain"} {
		all = append(all, Comparison{Name: comparePrefix + what, Raft: introductory("raft/kv/" + what),
			ZAB: introductory("zab/zk/" + what)})
	}
	return all
}

// introductory returns the scenario of package updatedelete that has the given name.
func introductory(name string) *harness.Scenario {
	i := slices.IndexFunc(updatedelete.Scenarios, func(s *harness.Scenario) bool { return s.Name == name })
	return updatedelete.Scenarios[i]
}

// Write makes the runs of both protocols with the given seed, writes their stories side by side, and returns the
// worse verdict.
func (c Comparison) Write(w io.Writer, seed uint64) (checker.Verdict, error) {
	o := harness.Options{Story: true, Audit: true}
	left, right := c.Raft.Run(seed, o), c.ZAB.Run(seed, o)
	b := sideBySide{width: c.columnWidth()}
	fmt.Fprintf(&b, "%s, seed %d: %s\n\n", c.Name, seed, c.Raft.Doc)
	b.row("", "Raft", "ZAB")
	b.row("", strings.Repeat("─", b.width), strings.Repeat("─", b.width))
	l, r := left.Moments, right.Moments
	for len(l) > 0 || len(r) > 0 {
		switch {
		case len(r) == 0 || len(l) > 0 && l[0].At < r[0].At:
			b.row(l[0].At.String(), l[0].Text, "")
			l = l[1:]
		case len(l) == 0 || r[0].At < l[0].At:
			b.row(r[0].At.String(), "", r[0].Text)
			r = r[1:]
		default:
			b.row(l[0].At.String(), l[0].Text, r[0].Text)
			l, r = l[1:], r[1:]
		}
	}
	b.WriteByte('\n')
	if ofRaft, ofZAB := notationOf(left), notationOf(right); ofRaft+ofZAB != "" {
		b.row("notation", ofRaft, ofZAB)
	}
	b.row("operations", outcomes(left), outcomes(right))
	b.row("messages", fmt.Sprint(left.Delivered), fmt.Sprint(right.Delivered))
	b.row("split-brain", cmp.Or(left.SplitBrain, "no result"), cmp.Or(right.SplitBrain, "no result"))
	if ofRaft, ofZAB := remarksOn(left), remarksOn(right); ofRaft+ofZAB != "" {
		b.row("remarks", ofRaft, ofZAB)
	}
	b.row("verdict", left.Verdict.String(), right.Verdict.String())
	b.row("digest", left.Digest.String(), right.Digest.String())
	b.summary("Raft", left)
	b.summary("ZAB", right)
	_, err := io.WriteString(w, b.String())
	return left.Verdict.And(right.Verdict), err
}

// columnWidth returns the width of the column of one protocol, in characters.
func (c Comparison) columnWidth() int {
	const least, most, headAndGaps = 12, 58, 16
	if c.Columns == 0 {
		return most
	}
	return min(most, max(least, (c.Columns-headAndGaps)/2))
}

// sideBySide builds a table with a head and two columns of equal width.
type sideBySide struct {
	strings.Builder
	width int
}

// row writes one row. Text that is too long for its column continues on the next line.
func (b *sideBySide) row(head, left, right string) {
	l, r := printable.Fold(left, b.width), printable.Fold(right, b.width)
	for i := range max(len(l), len(r)) {
		var x, y string
		if i < len(l) {
			x = l[i]
		}
		if i < len(r) {
			y = r[i]
		}
		pad := strings.Repeat(" ", b.width-utf8.RuneCountInString(x))
		fmt.Fprintf(b, "%s\n", strings.TrimRight(fmt.Sprintf("%12s  %s%s  %s", head, x, pad, y), " "))
		head = ""
	}
}

// summary writes the service that a run has given, as its own story has it. That table is too wide for a column.
//
// With a few scripted operations, the outage would show when the clients try and give up, and
// not when the servers are ready again. So it is left out, and so is the whole table of an introductory example.
func (b *sideBySide) summary(protocol string, r *harness.Report) {
	const labelWidth = 19
	if r.Scenario.System.Timeline != nil {
		return
	}

	shown := *r
	if classify.HasCalls(r.Schedule) {
		shown.WriteGap = writegap.Gap{}
	}
	if lines := harness.ServiceLines(&shown, labelWidth) + harness.OrderLines(r, labelWidth); lines != "" {
		fmt.Fprintf(b, "\n%s\n%s", protocol, lines)
	}
}

// notationOf explains the abbreviations in the answers of a run's timeline, such as "(r3 n5)", on one line.
func notationOf(r *harness.Report) string {
	var answers []string
	for _, m := range r.Moments {
		if m.Kind == harness.MomentAnswer {
			answers = append(answers, m.Text)
		}
	}
	return strings.Join(r.Scenario.System.Protocol.Legend(strings.Join(answers, "\n")), "; ")
}

// outcomes returns the number of operations of a run by outcome, as text.
func outcomes(r *harness.Report) string {
	ok, failed, unknown := r.Outcomes()
	return fmt.Sprintf("%d: %d ok, %d failed, %d unknown", ok+failed+unknown, ok, failed, unknown)
}

// remarksOn returns the violations and the notices of a run on one line, with the reason if it has no verdict.
func remarksOn(r *harness.Report) string {
	var all []string
	for _, v := range r.Violations {
		all = append(all, fmt.Sprint("VIOLATION ", v))
	}
	if r.Verdict == checker.Unknown {
		all = append(all, r.Reasons())
	}
	if notes := harness.BriefOf(r, nil).Notes; notes != "" {
		all = append(all, strings.TrimSpace(strings.TrimPrefix(notes, "notice")))
	}
	text := strings.Join(append(all, r.Notices...), "; ")
	return printable.Text(strings.Join(strings.Fields(text), " "))
}
