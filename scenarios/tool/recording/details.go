package recording

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/observe/lease"
	"schism/sim"
	"schism/sim/printable"
)

// Details holds the parts of a [Recording] that only reports show.
type Details struct {
	// Decisions holds the reasons and decisions of the steps, in order.
	Decisions []Decision `json:"decisions,omitempty"`
	// Gaps holds the periods in which a server or a client is down or paused.
	Gaps []Gap `json:"gaps,omitempty"`
	// Tenures holds the periods from the taking of a lease to the last action under it, of the kind "holder", and
	// those of a violation in which there are "two holders".
	Tenures []Gap `json:"tenures,omitempty"`
	// Labels holds for each element of Recording.Entries its name in the protocol, and its operation.
	Labels [][2]string `json:"labels,omitempty"`
	// Logs holds the last lines that programs have logged, in order.
	Logs []LogLine `json:"logs,omitempty"`
	// Applied holds for each line of Recording.Schedule the event of its fault, or 0.
	Applied []uint64 `json:"applied,omitempty"`
	// Legend explains the abbreviations in the texts.
	Legend []string `json:"legend,omitempty"`
}

// Decision is a note of [sim.Effects.Decide]. Text is an index into Recording.Words.
type Decision struct {
	Event uint64 `json:"event"`
	Text  int    `json:"text"`
}

// Gap is a period between two events in which a node is "down" or "paused". To is 0 if it lasts to the end.
type Gap struct {
	Node int    `json:"node"`
	Kind string `json:"kind"`
	From uint64 `json:"from"`
	To   uint64 `json:"to"`
}

// LogLine is a line of a program's output. Source is the name of its node.
type LogLine struct {
	At     sim.Time `json:"at"`
	Source string   `json:"source"`
	Text   string   `json:"text"`
}

// maxLogLines is the number of log lines that a recording keeps.
const maxLogLines = 20_000

// detailer is a tracer that adds the details to the work of a recorder.
type detailer struct {
	*recorder
	runner *harness.Runner
	// open maps a node to the index of its current gap.
	open map[sim.NodeID]int
	// crashed lists the indexes of the gaps that the latest events have opened, if all of these were crashes.
	crashed []int
}

// Trace implements [sim.Tracer].
func (d *detailer) Trace(t *sim.Record) {
	d.recorder.Trace(t)
	f := &d.film
	if t.Lost != "" {
		f.Lost[len(f.Lost)-1].After = t.Seq
		return
	}
	t.Notes(func(reason, decision string) {
		f.Decisions = append(f.Decisions, Decision{t.Seq, d.word(reason + " -> " + decision)})
	})
	for _, e := range f.Entries[len(f.Labels):] {
		name := ""
		text := e.Text
		if t.Machine != nil && classify.IsServer(t.Node) {
			name, text = d.runner.Host.Entry(t.Machine, checker.Position(e.Position))
		}
		f.Labels = append(f.Labels, [2]string{printable.Text(name), printable.Text(text)})
	}
	switch t.Event.Kind {
	case sim.Crashed:
		d.setGap(t.Node, "down", t.Seq)
		d.crashed = append(d.crashed, d.open[t.Node])
		return
	case sim.Faulted:
		d.alignCrashes(t)
		for _, touch := range t.Touched {
			switch n := touch.From; {
			case !d.hasView():
			case d.view.Paused(n):
				d.setGap(n, "paused", t.Seq)
			case d.view.Up(n):
				d.setGap(n, "", t.Seq)
			}
		}
	default:
		d.setGap(t.Node, "", t.Seq)
	}
	d.crashed = nil
}

// alignCrashes lets the gaps of the nodes that a fault has crashed begin with that fault. The world counts the crashes
// first, so a diagram would show the nodes as down before the fault.
func (d *detailer) alignCrashes(fault *sim.Record) {
	for _, i := range d.crashed {
		gap := &d.film.Gaps[i]
		if slices.ContainsFunc(fault.Touched, func(t sim.Touch) bool { return d.number(t.From) == gap.Node }) {
			gap.From = fault.Seq
		}
	}
}

// setGap records that the node n is in a gap of the given kind from an event on, or in none if kind is "".
func (d *detailer) setGap(n sim.NodeID, kind string, event uint64) {
	f := &d.film
	if i, open := d.open[n]; open {
		if f.Gaps[i].Kind == kind {
			return
		}
		f.Gaps[i].To = event
		delete(d.open, n)
	}
	if kind != "" {
		d.open[n], f.Gaps = len(f.Gaps), append(f.Gaps, Gap{Node: d.number(n), Kind: kind, From: event})
	}
}

// finish adds the details that come from the report of the run.
func (d *detailer) finish(report *harness.Report) {
	f := &d.film
	faults := slices.Clone(report.Applied)
	for _, e := range report.Schedule {
		seq := uint64(0)
		same := func(a sim.AppliedFault) bool { return a.When == e.When && a.What.String() == e.Do.String() }
		if i := slices.IndexFunc(faults, same); i >= 0 {
			seq = faults[i].Seq
			faults = slices.Delete(faults, i, i+1)
		}
		f.Applied = append(f.Applied, seq)
	}
	if entry, found := harness.ReferenceOf(report); found {
		if hang := harness.HangOf(report); hang != nil {
			entry.Causes = "a goroutine that is blocked, or has not released a lock"
			entry.Look = hang.Place
		}
		f.Rule = &entry
	}
	f.Logs = logLines(report)
	if m := harness.LeaseOf(report); m != nil {
		d.addTenures(m)
	}
}

func (d *detailer) addTenures(m *lease.Monitor) {
	f := &d.film
	for _, t := range m.Tenures {
		f.Tenures = append(f.Tenures, Gap{Node: d.number(t.Node), Kind: "holder", From: t.Seq, To: t.Last().Seq})
	}
	for i, t := range m.Overlapping {
		other := m.Overlapping[1-i]
		f.Tenures = append(f.Tenures, Gap{Node: d.number(t.Node), Kind: "two holders",
			From: max(t.Actions[0].Seq, other.Actions[0].Seq), To: min(t.Last().Seq, other.Last().Seq)})
	}
}

// colorCode matches an escape sequence that sets a terminal's colors.
var colorCode = regexp.MustCompile(`\x1b\[[\d;]*m`)

// logLines returns the lines of the attachments named *.log. A line without a time has that of the previous one.
func logLines(report *harness.Report) (all []LogLine) {
	for _, name := range slices.Sorted(maps.Keys(report.Attachments)) {
		source, isLog := strings.CutSuffix(name, ".log")
		if !isLog {
			continue
		}
		at := sim.Time(0)
		for line := range strings.Lines(report.Attachments[name].String()) {
			stamp, rest, _ := strings.Cut(line, " ")
			if d, err := time.ParseDuration(stamp); err == nil {
				at = sim.Time(d)
				line = rest
			}
			line = colorCode.ReplaceAllString(line, "")
			all = append(all, LogLine{at, printable.Text(source), printable.Text(strings.TrimSpace(line))})
		}
	}
	slices.SortStableFunc(all, func(a, b LogLine) int { return cmp.Compare(a.At, b.At) })
	return all[max(0, len(all)-maxLogLines):]
}
