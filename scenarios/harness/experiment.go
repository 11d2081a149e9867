package harness

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/internal/cases/experiment"
)

// This file makes the copies of a scenario that have the user's own servers or faults. A copy keeps the name of its
// scenario. Its cases record the changes, so every table with that name can replay them.

// WithFaults returns a copy of s that has the faults in text in place of its plan. A newline or a semicolon ends each
// fault, and docs/reference/faults.md has the notation:
//
//	scenarios.Must("raft/kv/calm").WithServers(4).WithFaults("2s split {n1 n2} | {n3 n4}; 9s heal")
//
// All nodes recover 5 s after the last fault, and the workload is extended to last beyond that. The times count from
// the end of System.Startup, and System.TimeScale does not stretch them. Without [Scenario.WithServers], each run has
// s.Servers servers.
//
// One line may have a range of times, as in "2s..2.02s split any". A hunt then sweeps that fault over the range; see
// docs/reference/experiments.md. A single run of such a copy has no verdict.
//
// The copy has no Want and no Swarm, and a hunt need not find its planted bug. It has the name of s; change that to put
// both into one table.
//
// WithFaults panics with an error if text is not valid, or if its faults last longer than 30 minutes. A server that
// does not exist, or a split whose sizes do not add up, fails the first run, since WithServers may still follow.
func (s *Scenario) WithFaults(text string) *Scenario {
	names := (&Case{Scenario: s, Servers: s.Servers}).Names()
	names.End = 0
	names.TakesRange = true
	names.Servers = slices.Min(s.chosenSizes())
	names.Present = names.Servers
	script, err := experiment.Parse(text, names)
	if largest := slices.Max(s.chosenSizes()); err == nil && largest != names.Present {
		names.Present = largest
		_, err = experiment.Parse(text, names)
	}
	if err != nil {
		names.Present = -1
		names.Servers = checker.MaxServers
		script, _ = experiment.Parse(text, names)
	}
	if crash := script.ClientCrash(); crash != nil && s.System.Protocol.Deployment.FromFlags {
		script = nil
		err = fmt.Errorf("%q crashes a client, which these clients do not survive; to crash only the servers, write "+
			"for example: 2s crash all", crash)
	}
	err = cmp.Or(err, s.checkForced(nemesis.Schedule(script), slices.Min(s.chosenSizes())))
	if s.checkForced(nemesis.Schedule(script), checker.MaxServers) != nil {
		script = nil
	}
	if refusal := cmp.Or(s.checkCalls(nemesis.Schedule(script)), checkSites(nemesis.Schedule(script))); refusal != nil {
		script = nil
		err = refusal
	}
	if script == nil {
		panic(fmt.Errorf("WithFaults of the scenario %s: %w", s.Name, err))
	}

	c := s.withScript(s.keepingState(script))
	c.changes.Err = err
	return c
}

// WithServers returns a copy of s whose runs have n servers. With others, each run draws one of the given numbers. As
// with [Scenario.WithFaults], the copy has the name of s, no Want and no Swarm, and a hunt need not find its planted
// bug.
//
// WithServers panics with an error if the system cannot have such a number. The built-in systems can have 1 to 32
// servers, unless the scenario sets their membership. Other systems can have the numbers in System.Sizes, if it lists
// any.
func (s *Scenario) WithServers(n int, others ...int) *Scenario {
	c, err := s.withSizes(append([]int{n}, others...))
	if err == nil {
		err = c.checkSmallestSize()
	}
	if err != nil {
		panic(fmt.Errorf("WithServers of the scenario %s: %w", s.Name, err))
	}
	return c
}

// ChangesOf returns the arguments of WithServers, WithFaults and WithSetting that have made s. It is exported for
// schism's own packages only.
func ChangesOf(s *Scenario) experiment.Changes { return s.changes }

// AsRows returns the different ones among new copies of one scenario, for a hunt that compares them. It gives each a
// key of its own. AsRows is exported for schism's own packages only.
func AsRows(copies []*Scenario) (rows []*Scenario) {
	var all []experiment.Changes
	for _, s := range copies {
		isSame := func(c experiment.Changes) bool { return slices.Equal(c.Flags(), s.changes.Flags()) }
		if !slices.ContainsFunc(all, isSame) {
			rows = append(rows, s)
			all = append(all, s.changes)
		}
	}
	if len(rows) > 1 {
		for i, row := range experiment.RowsOf(all) {
			rows[i].changes.Row = row
		}
	}
	return rows
}

// KeyOf returns the name by which a hunt knows s: "etcd/defaults [servers=3]" for one of several rows, and otherwise
// s.Name. It is exported for schism's own packages only.
func KeyOf(s *Scenario) string {
	if s.changes.Row == "" {
		return s.Name
	}
	return s.Name + " [" + s.changes.Row + "]"
}

// NameInKey returns the name of the scenario in a result of [KeyOf]. It is exported for schism's own packages only.
func NameInKey(key string) string {
	name, _, _ := strings.Cut(key, " [")
	return name
}

// withScript is WithFaults for a script that has been parsed.
func (s *Scenario) withScript(script experiment.Script) *Scenario {
	c := s.changeable()
	c.Settle -= c.addedSettle()
	c.changes.Script = script
	c.changes.Line = ""
	c.changes.FormerHealAt = c.unchanged.HealAt
	c.Settle += c.addedSettle()

	c.Doc = c.changes.Title(c.chosenSizes())
	c.Plan = nemesis.Script(script.Schedule())
	c.HealAt = script.Recovery()
	c.tools.Lines = nil
	c.tools.HasFixedTimes = true
	return c
}

// addedSettle returns the time by which the script of s has lengthened its Settle, at the time scale 1.
//
// A client that gets no answers during the faults has nearly all its operations left at the recovery. And if the script
// is shorter than the former plan, the usual workload still needs the time of that plan.
func (s *Scenario) addedSettle() time.Duration {
	script := s.changes.Script
	if script == nil {
		return 0
	}
	return max(2*script.Span(), s.changes.FormerHealAt-script.Recovery())
}

// withSizes is WithServers with an error in place of the panic.
func (s *Scenario) withSizes(sizes experiment.Sizes) (*Scenario, error) {
	for _, n := range sizes {
		if err := s.checkSize(n); err != nil {
			return nil, err
		}
	}

	c := s.changeable()
	c.changes.Sizes = sizes
	c.changes.Err = nil
	c.Servers = sizes[0]
	c.Doc = c.changes.Title(sizes)
	c.retitle()
	return c, nil
}

// maxBuiltInServers is the size of the largest cluster that the built-in Raft and ZAB support.
const maxBuiltInServers = 32

// checkSize returns an error if the system of s cannot have n servers.
func (s *Scenario) checkSize(n int) error {
	y := &s.System
	most := checker.MaxServers
	listed := slices.Compact(slices.Sorted(slices.Values(y.Sizes)))
	if y.Protocol.Deployment.IsBuiltIn { // their Sizes only weight the draws
		most = maxBuiltInServers
		listed = nil
	}

	switch {
	case n == s.Servers || slices.Contains(y.Sizes, n):
		return nil
	case y.Protocol.Deployment.FromFlags: // the clients and the time limits follow from that flag
		return fmt.Errorf("want %s, not %d; for another number, use --node-count",
			experiment.Sizes{s.Servers}.InWords(), n)
	case n < 1 || n > most:
		return fmt.Errorf("want 1 to %d servers, not %d", most, n)
	case len(listed) > 0:
		return fmt.Errorf("want %s, not %d; to allow another number, add it to Sizes in the test",
			experiment.Sizes(listed).InWords(), n)
	case y.Members != nil:
		return fmt.Errorf("want %s, not %d, since the scenario sets their membership",
			experiment.Sizes{s.Servers}.InWords(), n)
	}
	return nil
}

// chosenSizes returns the numbers of servers of s if it is, or were to be, a changed copy.
func (s *Scenario) chosenSizes() experiment.Sizes {
	if s.changes.Sizes != nil {
		return s.changes.Sizes
	}
	return experiment.Sizes{s.Servers}
}

// changeable returns a copy of s without the expectations that rest on its servers and its plan.
func (s *Scenario) changeable() *Scenario {
	c := s.atScale(1).clone()
	c.scale = 0
	if c.unchanged == nil {
		c.unchanged = c.clone()
	}
	c.Want = nil
	c.Swarm = nil
	c.tools.Servers = nil
	return c
}

// withoutChanges undoes WithServers and WithFaults. It keeps what else has been set since, such as a property.
func (s *Scenario) withoutChanges() *Scenario {
	was := s.unchanged
	if was == nil {
		return s
	}

	c := s.atScale(1).clone()
	c.Settle -= c.addedSettle()
	c.changes = experiment.Changes{Settings: s.changes.Settings}
	c.unchanged = nil
	c.Doc = was.Doc
	c.Servers = was.Servers
	c.Plan = was.Plan
	c.HealAt = was.HealAt
	c.scale = was.scale
	c.tools = was.tools
	return c
}

// Essence returns s in a form that is only for comparisons. It lacks the fields that differ between the copies of one
// scenario and cannot affect the result of a case, and its Doc has the changes of s as text. Essence is exported for
// schism's own packages only.
func Essence(s *Scenario) Scenario {
	c := s.changeable()
	if c.changes.Script != nil { // the script has made the plan
		c.Plan = c.unchanged.Plan
	}
	c.Doc = changeLines(c.changes)
	c.changes = experiment.Changes{}
	c.unchanged = nil
	c.listed = nil
	c.equipped = nil
	return *c
}

// clone returns a copy of s whose slices and maps can be changed without an effect on s.
func (s *Scenario) clone() *Scenario {
	c := *s
	c.Want = slices.Clone(s.Want)
	c.Finds = slices.Clone(s.Finds)
	c.Known = slices.Clone(s.Known)
	c.properties = slices.Clone(s.properties)
	c.System.Sizes = slices.Clone(s.System.Sizes)

	p := &c.System.Protocol
	p.Marks = maps.Clone(p.Marks)
	p.MarkNames = slices.Clone(p.MarkNames)
	p.Messages = slices.Clone(p.Messages)
	p.MessageKinds = slices.Clone(p.MessageKinds)
	p.Replication = slices.Clone(p.Replication)
	p.States = slices.Clone(p.States)
	p.Provocations = slices.Clone(p.Provocations)
	p.Notation = slices.Clone(p.Notation)
	return &c
}
