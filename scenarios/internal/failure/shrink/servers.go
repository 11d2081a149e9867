package shrink

import (
	"slices"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/caseedit"
	"schism/scenarios/internal/faults/classify"
)

// fewerServers removes servers, those with the highest numbers first.
func (s *Shrinking) fewerServers() bool { return s.tryServers(s.Best.Servers, 1) }

// allows reports whether the system may run on n servers. Without System.Sizes it may on any number, and so may the
// built-in systems, whose Sizes only weight the draws.
func (s *Shrinking) allows(n int) bool {
	sizes := s.Best.Scenario.System.Sizes
	return len(sizes) == 0 || s.Best.Scenario.System.Protocol.Deployment.IsBuiltIn || slices.Contains(sizes, n)
}

// smallerSizes returns the allowed numbers of servers below that of the best case, in ascending order.
func (s *Shrinking) smallerSizes() (sizes []int) {
	for n := 1; n < s.Best.Servers; n++ {
		if s.allows(n) {
			sizes = append(sizes, n)
		}
	}
	return sizes
}

// restartSeeds is the number of seeds with which the original case is tried on each smaller cluster.
const restartSeeds = 8

// restartOnFewerServers goes back to the original case, and tries it on fewer servers than the best case has. A smaller
// cluster may need other faults than those that are left.
func (s *Shrinking) restartOnFewerServers() bool {
	limit := s.Best.Servers
	s.resume(s.first)
	return s.tryServers(limit, restartSeeds)
}

// tryServers tries the best case on each cluster with fewer than limit servers, with the given number of seeds.
func (s *Shrinking) tryServers(limit int, seeds uint64) bool {
	var candidates []*harness.Case
	for n := 1; n < limit; n++ {
		for i := range seeds {
			candidates = append(candidates, s.changed(func(c *harness.Case) { c.Servers, c.Seed = n, c.Seed+i }))
		}
	}
	return s.firstFailing(candidates) >= 0
}

// viable reports whether a correct system could pass c with its number of servers. Otherwise a smaller cluster may
// fail for a reason of its own, and the case would still fail after the fix.
//
// A cluster is not viable if System.Sizes lacks its size, or if it loses servers or synced data for good, since the
// plan has sized these faults for the original cluster. Nor is it if it fails without any fault, unless the original
// cluster fails in the same way.
func (s *Shrinking) viable(c *harness.Case) bool {
	if c.Servers == s.original.Servers {
		return true
	}
	if !s.allows(c.Servers) || !c.Scenario.Mutant() && slices.ContainsFunc(c.Schedule, permanent) {
		return false
	}
	result := s.withoutFaults(c.Servers)
	return result == harness.Clean || result == s.withoutFaults(s.original.Servers)
}

// permanent reports whether a recovery does not undo the fault of e.
func permanent(e nemesis.Entry) bool {
	do, _ := classify.Fault(e.Do)
	switch do.(type) {
	case nemesis.CrashForever, nemesis.Core:
		return true
	}
	return do.Takes()&nemesis.TakesDurable != 0
}

// withoutFaults returns the result of the original workload on n servers without faults, "" if it cannot be run.
func (s *Shrinking) withoutFaults(n int) string {
	result, known := s.faultless[n]
	if !known {
		c := caseedit.Inputs(s.original)
		c.Servers, c.Schedule, c.Pins = n, nil, nil
		if r := s.Crew.Run(0, c, harness.Options{}); r != nil {
			result = r.ID()
		}
		s.faultless[n] = result
	}
	return result
}
