// Package lease judges workers that share a lease, by the lines of their logs. It checks that they act one at a time,
// that a resource accepts their work in order and once, and that the work continues after the faults.
package lease

import (
	"regexp"
	"slices"
	"time"

	"schism/sim"
)

// The IDs of the violations, besides checker.Fencing.
const (
	TwoHolders = "two-holders"
	NotHolder  = "acts-without-lease"
	DoneTwice  = "item-repeated"
	NeverDone  = "liveness-item"
	NoTakeover = "liveness-takeover"
)

// The marks of the lines that match Holds, Acts, Accepted, Due and Done.
const (
	MarkHolds    = "lease-taken"
	MarkActs     = "holder-acted"
	MarkAccepted = "write-accepted"
	MarkDue      = "item-due"
	MarkDone     = "item-done"
)

// Rules is programs.Lease in checked form. A Takeover of 0 turns the checks of progress off. Each of the
// patterns may be nil, but Acts needs Holds.
type Rules struct {
	Duration, Overlap, Takeover      time.Duration
	Holds, Acts, Accepted, Due, Done *regexp.Regexp
	MayRepeat                        bool
	// Grantors lists the instances of the dependency that grants the lease, and Host is its name.
	Grantors []sim.NodeID
	Host     string
	// Steady lists the locks whose progress is judged one by one; see [Monitor.LocksByUse].
	Steady []string
}

// Watch returns the time for which a run must continue after its last fault. The first lease of it is excused.
func (r *Rules) Watch() time.Duration { return 2 * (r.Duration + r.Overlap) }

// Line is a line of a log. Text is its form for reports.
type Line struct {
	Node sim.NodeID
	At   sim.Time
	Seq  uint64
	Text string
}

// fact returns the step of l as evidence. verb says what the line means.
func (l Line) fact(verb string) sim.Fact {
	return sim.Fact{Kind: sim.FactStep, Number: l.Seq, Text: verb + ": " + l.Text}
}

// Monitor judges one run. It is an observer, and gets the logs by [Monitor.Read].
type Monitor struct {
	*Rules
	// Tenures lists the tenures in the order in which they began.
	Tenures []*Tenure
	// Overlapping holds the two tenures of the violation TwoHolders, with only the actions that have counted.
	Overlapping []Tenure
	// LongestWork is the longest time from the first to the last action of a tenure.
	LongestWork time.Duration

	// acted lists the tenures that have acted in the current step, and early the actions that have no tenure yet.
	acted []*Tenure
	early []*earlyWork
	// holders lists the processes that have taken a lock, in order.
	holders []holder
	// marks collects the marks of the current line, and matched holds those of the patterns that have matched.
	marks   []string
	matched map[string]bool
	// hasFaults and marksRequests describe the schedule.
	hasFaults, marksRequests bool
	// contacts holds the last traffic of each worker, and lastCaller the worker that each dependency has heard last.
	contacts   map[sim.NodeID]contact
	lastCaller map[sim.NodeID]sim.NodeID
	// remarks, lateRequests and clocks explain the end of a lease in reports. No check depends on them.
	remarks      []Line
	lateRequests []lateRequest
	clocks       map[sim.NodeID]reading

	excuses
	resource
	progress
}

// New returns the monitor of a run whose last fault is at the time healed.
func New(rules *Rules, healed sim.Time) *Monitor {
	return &Monitor{
		Rules: rules, contacts: map[sim.NodeID]contact{}, clocks: map[sim.NodeID]reading{},
		matched: map[string]bool{}, lastCaller: map[sim.NodeID]sim.NodeID{},
		excuses:  excuses{nodes: map[sim.NodeID]standing{}},
		resource: resource{writes: map[string][]write{}, done: map[string]Line{}},
		progress: newProgress(healed),
	}
}

// Plan takes the faults of the run, before it starts.
func (m *Monitor) Plan(faults []sim.Planned) {
	m.hasFaults = len(faults) > 0
	m.marksRequests = slices.ContainsFunc(faults, func(f sim.Planned) bool {
		return f.When.Mark == MarkRequest || f.When.Mark == MarkOvertaken
	})
}

// reader handles the lines that match one field of programs.Lease.
type reader struct {
	field, mark string
	pattern     *regexp.Regexp
	onlyWorkers bool
	read        func(*Monitor, sim.View, match) *sim.Violation
}

func (r *Rules) readers() [5]reader {
	return [...]reader{
		{"Holds", MarkHolds, r.Holds, true, (*Monitor).readHolds},
		{"Acts", MarkActs, r.Acts, true, (*Monitor).readActs},
		{"Accepted", MarkAccepted, r.Accepted, false, (*Monitor).readAccepted},
		{"Due", MarkDue, r.Due, false, (*Monitor).readDue},
		{"Done", MarkDone, r.Done, false, (*Monitor).readDone},
	}
}

// Unmatched returns the first pattern that no line has matched and the name of its field, or nil.
func (m *Monitor) Unmatched() (pattern *regexp.Regexp, field string) {
	for _, r := range m.readers() {
		if r.pattern != nil && !m.matched[r.mark] {
			return r.pattern, r.field
		}
	}
	return nil, ""
}

// Read takes a line that the node n has logged in the current step. shorten returns the line as reports show it. Read
// returns the marks of the line, and a violation or nil.
func (m *Monitor) Read(v sim.View, n sim.NodeID, text string, shorten func(string) string) ([]string, *sim.Violation) {
	m.marks = nil
	isWorker := !n.IsClient() // dependencies count as clients
	for _, reader := range m.readers() {
		if reader.pattern == nil || reader.onlyWorkers && !isWorker {
			continue
		}
		groups := reader.pattern.FindStringSubmatch(text)
		if groups == nil {
			continue
		}
		m.marks = append(m.marks, reader.mark)
		m.matched[reader.mark] = true
		line := Line{Node: n, At: v.Now(), Seq: v.Seq(), Text: shorten(text)}
		if violation := reader.read(m, v, match{line, reader.pattern, groups}); violation != nil {
			return m.marks, violation
		}
	}
	return m.marks, nil
}

// match is a line that matches a pattern.
type match struct {
	Line
	pattern *regexp.Regexp
	groups  []string
}

// group returns the text of a named group, or "" if the pattern has none of that name.
func (m match) group(name string) string {
	if i := m.pattern.SubexpIndex(name); i >= 0 {
		return m.groups[i]
	}
	return ""
}

// Observe implements [sim.Observer].
func (m *Monitor) Observe(v sim.View, s *sim.StepInfo) error {
	m.updateExcuses(v)
	m.noteExit(s)
	m.awaitStops(v)
	if violation := m.checkEarlyWork(v); violation != nil {
		return violation
	}
	acted := m.acted
	m.acted = nil
	for _, t := range acted {
		if violation := m.checkOverlap(t); violation != nil {
			return violation
		}
	}
	return nil
}
