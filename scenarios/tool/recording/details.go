package recording

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/lease"
	"schism/scenarios/internal/observe/record"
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

// addGaps adds the periods in which nodes are down or paused.
func (r *recorder) addGaps() {
	f := &r.film
	open := map[sim.NodeID]int{} // the index of a node's current gap
	set := func(n sim.NodeID, kind string, event uint64) {
		if i, isOpen := open[n]; isOpen {
			if f.Gaps[i].Kind == kind {
				return
			}
			f.Gaps[i].To = event
			delete(open, n)
		}
		if kind != "" {
			open[n] = len(f.Gaps)
			f.Gaps = append(f.Gaps, Gap{Node: r.number(n), Kind: kind, From: event})
		}
	}

	for _, e := range r.Events[1:] {
		switch e.Kind {
		case sim.Crashed:
			set(e.Node, "down", r.faultOfCrash(e))
		case sim.Faulted:
			now := r.SituationAt(e.Seq)
			for _, n := range e.Hit {
				if slices.Contains(now.Paused, n) {
					set(n, "paused", e.Seq)
				} else if now.Seq != 0 && !slices.Contains(now.Down, n) {
					set(n, "", e.Seq)
				}
			}
		default:
			set(e.Node, "", e.Seq)
		}
	}
}

// faultOfCrash returns the fault that has caused a crash, or else the crash. The world counts the crashes first, so a
// diagram would show the nodes as down before their fault.
func (r *recorder) faultOfCrash(crash *record.Event) uint64 {
	later := r.Events[crash.Seq:]
	i := slices.IndexFunc(later, func(e *record.Event) bool { return e.Kind != sim.Crashed })
	if i >= 0 && slices.Contains(later[i].Hit, crash.Node) {
		return later[i].Seq
	}
	return crash.Seq
}

// addDetails adds the details, once the run has its report.
func (r *recorder) addDetails(report *harness.Report) {
	r.addGaps()
	f := &r.film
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
		f.Rule = &entry
	}
	f.Logs = logLines(report)
	if m := harness.LeaseOf(report); m != nil {
		r.addTenures(m)
	}
}

func (r *recorder) addTenures(m *lease.Monitor) {
	f := &r.film
	for _, t := range m.Tenures {
		f.Tenures = append(f.Tenures, Gap{Node: r.number(t.Node), Kind: "holder", From: t.Seq, To: t.Last().Seq})
	}
	for i, t := range m.Overlapping {
		other := m.Overlapping[1-i]
		f.Tenures = append(f.Tenures, Gap{Node: r.number(t.Node), Kind: "two holders",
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
