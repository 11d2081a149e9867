package usual

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"sync"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/caseedit"
	"schism/scenarios/internal/observe/copies"
	"schism/scenarios/internal/plans/calibrate"
	"schism/scenarios/internal/plans/faultplan"
	"schism/scenarios/internal/plans/situations"
	"schism/sim"
	"schism/sim/printable"
)

// smallServers is the size of the smallest cluster that has a minority.
const smallServers = 3

// smallScenario returns the scenario small for the system y. Of the sizes that y lists, it has the smallest from
// smallServers on, or else the largest. If y lists none, it has smallServers if the system works with them.
func smallScenario(y harness.System) *harness.Scenario {
	if len(y.Sizes) > 0 {
		size := smallSize(y.Sizes)
		y.Availability.MayBeDown = copies.MayBeDown(y.Availability, size, slices.Max(y.Sizes))
		y.Sizes = []int{size}
	}
	t := situations.Small(&y)
	s := hostUsual(t, t.Clients, y)
	var once sync.Once
	var isSmall bool
	var err error
	tools := Tools
	// The trial waits for the first run, so that a system which hangs does so in a run with a name.
	tools.Servers = func(s *harness.Scenario) int {
		once.Do(func() { isSmall, err = worksWhenSmall(*s) })
		if err != nil {
			return 0
		}
		if isSmall {
			return min(s.Servers, smallServers)
		}
		return s.Servers
	}
	s.Equip(tools, false)
	return s
}

// smallSize returns the smallest of the sizes from smallServers on, or else the largest.
func smallSize(sizes []int) int {
	sizes = slices.Sorted(slices.Values(sizes))
	largest := sizes[len(sizes)-1]
	return sizes[slices.IndexFunc(sizes, func(n int) bool { return n >= smallServers || n == largest })]
}

// worksWhenSmall reports whether the system of s serves with smallServers in a run that has no faults but its turns. A
// system may have a fixed list of five servers, or a fixed quorum of three, so a panic also means that it does not.
func worksWhenSmall(s harness.Scenario) (works bool, _ error) {
	defer func() {
		if recover() != nil {
			works = false
		}
	}()
	s.Servers = smallServers
	s.Plan = nemesis.Script(nil)
	s.Equip(Tools, false)
	s = harness.Scenario(situations.EndInTurns(faultplan.Template(s), &s.System))
	r, err := calibrate.RunSeed(&s, 1)
	if err != nil {
		return false, err
	}

	succeeded, _, _ := r.Outcomes()
	return harness.VerdictWithoutRules(r) == checker.Valid && (succeeded > 0 || len(r.History) == 0), nil
}

// A duplicate is a scenario of [Usual] that has the faults of another one unless the cluster is large enough.
type duplicate struct {
	template, of faultplan.Template
	// upTo is the size of the largest cluster in which the two are alike.
	upTo int
}

// duplicates begins with the partitions that cut no link in a small cluster, and so are like calm. With three servers,
// both a ring and a bridge cut one link.
var duplicates = []duplicate{
	{faultplan.IsolateLeader, faultplan.Calm, 1},
	{faultplan.OneWay, faultplan.Calm, 1},
	{faultplan.SplitTwoThree, faultplan.Calm, 2},
	{faultplan.SplitThreeWays, faultplan.Calm, 2},
	{faultplan.Bridge, faultplan.Calm, 2},
	{faultplan.Ring, faultplan.Calm, 2},
	{faultplan.Ring, faultplan.Bridge, 3},
}

// holdsFor reports whether the two scenarios are alike in a system with at most the given number of servers. A
// partition can separate even a single server from its dependencies.
func (d *duplicate) holdsFor(y *harness.System, servers int) bool {
	if len(y.Protocol.Deployment.Nodes()) > 0 && servers < smallServers {
		return false
	}
	return servers <= d.upTo
}

// withMajorityOutcome names the templates whose description ends in an outcome that only majorities have.
var withMajorityOutcome = []string{
	faultplan.SplitTwoThree.Name, faultplan.SplitThreeWays.Name, faultplan.IsolateLeader.Name,
}

// docFor returns the description of a template for the system y. Those of most partitions count five servers.
func docFor(t faultplan.Template, y *harness.System) string {
	_, hasOtherQuorums := y.Members.(checker.Electing)
	if hasOtherQuorums && slices.Contains(withMajorityOutcome, t.Name) {
		t.Doc, _, _ = strings.Cut(t.Doc, ":")
	}
	if !slices.ContainsFunc(y.Sizes, func(n int) bool { return n != t.Servers }) {
		return t.Doc
	}
	largest := slices.Max(y.Sizes)
	doc := t.Doc
	for _, d := range duplicates {
		switch {
		case t.Name != d.template.Name:
		case d.holdsFor(y, largest):
			return fmt.Sprintf("Like %s with %s, so a hunt of all scenarios skips it", d.of.Name,
				printable.Count(largest, "server"))
		case t.Name == faultplan.SplitTwoThree.Name && !hasOtherQuorums:
			doc = "Partition with the leader in the minority: that side must stop, the others elect a new leader"
		case d.upTo > 1:
			doc = "Scaled from five servers: " + t.Doc
		}
	}
	return doc
}

// Duplicated returns the scenario in table whose faults s would only repeat, or nil.
func Duplicated(s *harness.Scenario, table []*harness.Scenario) *harness.Scenario {
	largest := slices.Max(append([]int{s.Servers}, s.System.Sizes...))
	for _, d := range duplicates {
		if !d.holdsFor(&s.System, largest) || !isUsual(s, d.template) {
			continue
		}
		for _, other := range table {
			if path.Dir(other.Name) == path.Dir(s.Name) && isUsual(other, d.of) {
				return other
			}
		}
	}
	return nil
}

// isUsual reports whether s has the title and still the plan that [Usual] has given it from the template.
func isUsual(s *harness.Scenario, t faultplan.Template) bool {
	servers := []sim.NodeID{sim.Server(1), sim.Server(2), sim.Server(3)}
	if path.Base(s.Name) != t.Name || !strings.HasSuffix(s.Doc, t.Doc) && s.Doc != docFor(t, &s.System) {
		return false
	}
	if t.Name == faultplan.SplitTwoThree.Name {
		t = faultplan.MinoritySplit()
	}
	faults := slices.DeleteFunc(s.Plan(sim.NewSeeded(1), servers, nil), caseedit.IsTurn)
	return faults.String() == fitting(t.Plan)(sim.NewSeeded(1), servers, nil).String()
}
