package harness

import (
	"cmp"
	"slices"
	"strings"

	"schism/nemesis"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// Hit is one fault of a run, or its healing, with the states that the system was in just before.
type Hit struct {
	// Fault is the kind of the fault, without its target: "crash", "split leader", "links loss".
	Fault string
	// Missed is the reason why the fault had no effect, such as "n4 was down"; "" if it had one.
	Missed string
	// entry is the fault with the time at which it happened, "3s crash n4".
	entry string
	in    stateSet
	// ends is the earlier fault that this one has ended as a side effect, or "".
	ends string
	// index is the position of the fault in the schedule. leaderless is set if it aimed at the leader between two
	// leaders, and hit the first running server instead.
	index      int
	leaderless bool
	// hasStandIn is like leaderless, but is also set if the servers never show a leader.
	hasStandIn bool
	// awaitsMessages is the result of [missed.Fault.AwaitsMessages].
	awaitsMessages bool
	// hasProvoked is set for a provocation that has found a running server, even one that ignores it.
	hasProvoked bool
	// of is the scenario of the run.
	of *Scenario
}

// States returns the names of the states that the system was in just before the fault, as in Coverage.States.
func (h Hit) States() []string {
	var names []string
	for i, name := range h.of.columns() {
		if h.in>>i&1 != 0 {
			names = append(names, name)
		}
	}
	return names
}

// watchesFaults reports whether the run records the effect of each fault. A fresh run of a script always does, since
// its notices name the faults without an effect. So does one that must find its files; see [HasIdleFaults].
func (r *Runner) watchesFaults(o *Options) bool {
	mustHit := r.Scenario.changes.Script != nil || FilesToDamage(r.Scenario) != nil
	return o.Coverage || o.Story || mustHit && !r.Host.Run.replays && !o.NoChecks
}

// watchFaults makes every fault record its effect in r.missed when it is applied, and a [Hit] in r.hits.
func (r *Runner) watchFaults(faults []sim.Planned) {
	r.hits = r.hits[:0]
	r.missed.Reset(r.Scenario.Network)
	for i := range faults {
		faults[i].Do = r.watched(faults[i].Do, i)
	}
}

// watched returns an action that records its effect, unless it is a call. index is its position in the schedule.
func (r *Runner) watched(a sim.Action, index int) sim.Action {
	if classify.CallOf(a) != nil {
		return a
	}
	return watchedFault{a, r, index}
}

// watchedFault is a fault that records a [Hit] when it is applied.
type watchedFault struct {
	sim.Action
	r     *Runner
	index int
}

// Apply implements [sim.Action].
func (w watchedFault) Apply(f sim.Faults) {
	do, expiry := classify.Fault(w.Action)
	if f.Now() >= expiry {
		return
	}
	hit := Hit{Fault: FaultKind(do.String()), in: w.r.Host.situation(w.r.world.View()), of: w.r.Scenario}
	elects := reportsLeaders(w.r.world.View())
	hit.index = w.index
	applied := w.r.missed.Apply(w.Action, f.(sim.Control), w.r.Host.system.Protocol.markOfObeying(do))
	hit.hasStandIn = applied.Leaderless
	hit.hasProvoked = applied.HasProvoked
	hit.leaderless = hit.hasStandIn && elects
	w.r.hits = append(w.r.hits, hit)
}

// Watched returns the fault, for package classify.
func (w watchedFault) Watched() sim.Action { return w.Action }

// Takes returns the assumptions that the fault violates.
func (w watchedFault) Takes() nemesis.Takes { return w.Action.(nemesis.Fault).Takes() }

// reportsLeaders reports whether a running server implements [sim.Leader].
func reportsLeaders(v sim.View) bool {
	return slices.ContainsFunc(v.Servers(), func(n sim.NodeID) bool { _, ok := v.Machine(n).(sim.Leader); return ok })
}

// DiskTime implements [sim.Rewinder].
func (w watchedFault) DiskTime() (sim.Time, bool) { return diskTime(w.Action) }

// diskTime returns the earlier time that a fault needs the disks of, if it needs one.
func diskTime(a sim.Action) (sim.Time, bool) {
	if r, ok := a.(sim.Rewinder); ok {
		return r.DiskTime()
	}
	return 0, false
}

// watchedHits returns the hits of the run, and makes its faults those of the schedule again.
func (r *Runner) watchedHits(result *sim.Result) []Hit {
	hits := slices.Clone(r.hits)
	r.missed.End(result)
	for i, f := range r.missed.Faults {
		hits[i].awaitsMessages = f.AwaitsMessages()
		if f.Ends != nil {
			hits[i].entry = f.String()
			hits[i].ends = f.Ends.String()
		}
		if hits[i].Missed = f.Reason(); hits[i].Missed != "" || hits[i].leaderless {
			hits[i].entry = f.String()
		}
	}
	for i := range result.Applied {
		if w, ok := result.Applied[i].What.(watchedFault); ok {
			result.Applied[i].What = w.Action
		}
	}
	return hits
}

// kindWords has, for each verb, the words that distinguish its kinds of faults. Faults with any other verb are of one
// kind.
var kindWords = map[string][]string{
	"split": {"leader"},
	"reset": {"links", "channels", "disk"},
	"rule":  {"drop", "delay", "duplicate"},
	"clear": {"rules"},
	"stall": {"goroutine"},
	"crash": {"midway", "forever", "losing"},
	"links": {"loss", "latency", "tail", "duplicate", "reorder", "spacing", "queue"},
	"disk": {"sync", "read", "sync-error", "write-error", "capacity", "lying", "honest",
		"names-lying", "names-honest"},
	// "off" ends a black hole
	"blackhole": {"off"},
}

// FaultKind returns the kind of a fault that prints as text: the verb, and the first word that distinguishes faults of
// this verb. For "links * loss 20% latency 1ms..2s" it is "links loss". It is exported for schism's own packages only.
func FaultKind(text string) string {
	words := strings.Fields(text)
	for _, w := range words[1:] {
		w, _, _ = strings.Cut(w, "+")
		if slices.Contains(kindWords[words[0]], w) {
			return words[0] + " " + w
		}
	}
	return words[0]
}

// FaultKinds numbers the kinds of faults in the order in which they first occur. It is exported for schism's own
// packages only.
type FaultKinds struct {
	names  []string
	number map[string]uint16
}

// PackedHit is a [Hit] in 4 bytes, since a hunt keeps very many of them. It is exported for schism's own packages only.
type PackedHit struct {
	// kind is the number of the kind of the fault, plus missedBit if the fault met nothing.
	kind uint16
	in   stateSet
}

const missedBit = 1 << 15

// Pack returns hits in their packed form, nil if there are none.
func (k *FaultKinds) Pack(hits []Hit) []PackedHit {
	if len(hits) == 0 {
		return nil
	}
	packed := make([]PackedHit, len(hits))
	for i, h := range hits {
		n, ok := k.number[h.Fault]
		if !ok {
			if k.number == nil {
				k.number = make(map[string]uint16)
			}
			n = uint16(len(k.names))
			k.number[h.Fault] = n
			k.names = append(k.names, h.Fault)
		}
		if h.Missed != "" {
			n |= missedBit
		}
		packed[i] = PackedHit{n, h.in}
	}
	return packed
}

// Coverage counts, for each kind of fault and each state of the system, how often the fault hit the system in that
// state.
type Coverage struct {
	// States has the names of the states. The system can be in several at once.
	States []string `json:"states"`
	// Rows has one row for each kind of fault that occurred, sorted by name.
	Rows []CoverageRow `json:"faults"`
}

// CoverageRow has the counts for one kind of fault.
type CoverageRow struct {
	// Fault is the kind of the fault, as in Hit.Fault.
	Fault string `json:"fault"`
	// Times is the number of times that the fault was applied, even if it had no effect.
	Times int `json:"times"`
	// Met is the number of times that it had an effect: a crash of a server that is down has none.
	Met int `json:"met"`
	// In has an element for each of Coverage.States: the number of times that the system was in this state just before
	// the fault.
	In []int `json:"in"`
}

// NewCoverage returns an empty coverage with a column for each state of the given scenarios. It is exported for
// schism's own packages only.
func NewCoverage(all []*Scenario) Coverage {
	c := Coverage{States: slices.Clone(StateNames[:])}
	for _, s := range all {
		for _, name := range s.columns()[states:] {
			c.States = appendNew(c.States, name)
		}
	}
	return c
}

// Count adds the hits of one run of s. Row i is that of the kind with the number i in k, until Table sorts the rows.
// Count is exported for schism's own packages only.
func (c *Coverage) Count(k *FaultKinds, s *Scenario, hits []PackedHit) {
	for _, name := range k.names[len(c.Rows):] {
		c.Rows = append(c.Rows, CoverageRow{Fault: name, In: make([]int, len(c.States))})
	}
	if len(hits) == 0 {
		return
	}
	columns := s.columns()
	for _, h := range hits {
		row := &c.Rows[h.kind&^missedBit]
		row.Times++
		if h.kind&missedBit == 0 {
			row.Met++
		}
		for i, name := range columns {
			if h.in>>i&1 == 0 {
				continue
			}
			if i >= states {
				i = slices.Index(c.States, name)
			}
			row.In[i]++
		}
	}
}

// Table removes the kinds of faults that did not occur, sorts the others by name, and returns c. Before, the order
// depends on which worker was first. Table also removes the columns of shared states in which no run was, unless a
// system of the given scenarios declares them: a system without a leader has no elections. Table is exported for
// schism's own packages only.
func (c *Coverage) Table(all []*Scenario) *Coverage {
	c.Rows = slices.DeleteFunc(c.Rows, func(r CoverageRow) bool { return r.Times == 0 })
	met := func(state int) bool {
		return slices.ContainsFunc(c.Rows, func(r CoverageRow) bool { return r.In[state] > 0 })
	}
	leads := met(0) || met(1) || met(2) // no leader, one, or two: these columns belong together
	for state := states - 1; state >= 0; state-- {
		declared := slices.ContainsFunc(all, func(s *Scenario) bool { return s.System.declares(state) })
		if declared || met(state) || state <= 2 && leads {
			continue
		}
		c.States = slices.Delete(c.States, state, state+1)
		for i := range c.Rows {
			c.Rows[i].In = slices.Delete(c.Rows[i].In, state, state+1)
		}
	}
	slices.SortFunc(c.Rows, func(a, b CoverageRow) int { return cmp.Compare(a.Fault, b.Fault) })
	return c
}
