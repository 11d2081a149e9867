package harness

import (
	"slices"
	"strconv"
	"strings"

	"schism/checker"
)

// This file lets a regression case keep more servers than its test now lists. A test often drops its largest size only
// to save time, and the case then still guards its bug.

// savedSizes returns the numbers of servers in the files of a regression case, and nil for any other case.
func savedSizes(files archive) (sizes []int) {
	head := byWord(files[fileCase].text)
	expectsClean := func(line string) bool { return slices.Contains(strings.Fields(line), Clean) }
	if head["guards"] == nil || !slices.ContainsFunc(head["expect"], expectsClean) {
		return nil
	}
	original := byWord(files[originalDir+fileCase].text)
	for _, line := range slices.Concat(head["servers"], head[wordWithServers], original["servers"]) {
		for word := range strings.FieldsSeq(strings.ReplaceAll(line, ",", " ")) {
			if n, err := strconv.Atoi(word); err == nil && n >= 1 && n <= checker.MaxServers {
				sizes = append(sizes, n)
			}
		}
	}
	return sizes
}

// withFormerSizes returns s, or else a copy that also allows those of the sizes which System.Sizes has ceased to list.
func (s *Scenario) withFormerSizes(sizes []int) *Scenario {
	if d := &s.System.Protocol.Deployment; len(s.System.Sizes) == 0 || d.IsBuiltIn || d.FromFlags {
		return s
	}
	sizes = slices.DeleteFunc(slices.Clone(sizes), func(n int) bool { return s.checkSize(n) == nil })
	if len(sizes) == 0 {
		return s
	}

	c := s.clone()
	c.mostListed = max(s.Servers, slices.Max(s.System.Sizes))
	c.System.Sizes = append(c.System.Sizes, sizes...)
	return c
}

// ListedServers returns the number of servers of c, or the largest one that its test lists if that is smaller. It is
// exported for schism's own packages only.
func ListedServers(c *Case) int {
	if most := c.Scenario.mostListed; most > 0 {
		return min(c.Servers, most)
	}
	return c.Servers
}
