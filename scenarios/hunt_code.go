package scenarios

import (
	"fmt"

	"schism/scenarios/internal/observe/cover"
	"schism/scenarios/wholefile"
	"schism/sim/printable"
)

// CodeCoverage counts how often each statement of whole programs has run, in all their processes. It can be stored as
// JSON. The zero value is empty.
//
// The counts of a process survive a simulated crash. They are lost if the process dies during its initialization, or
// from a fatal error of the Go runtime. In a sharded hunt, pass --coverprofile to each shard and to merge.
type CodeCoverage struct{ profile cover.Profile }

// Add adds the counts of other, which may be nil.
func (c *CodeCoverage) Add(other *CodeCoverage) {
	if other != nil {
		c.profile.Add(&other.profile)
	}
}

// Save writes a profile that "go tool cover" reads.
func (c *CodeCoverage) Save(file string) error { return wholefile.Replace(file, c.profile.Text()) }

// MarshalJSON writes a list of blocks with their counts.
func (c *CodeCoverage) MarshalJSON() ([]byte, error) { return c.profile.MarshalJSON() }

// UnmarshalJSON reads the form of MarshalJSON.
func (c *CodeCoverage) UnmarshalJSON(b []byte) error { return c.profile.UnmarshalJSON(b) }

// maxUnreached is the number of functions in a summary.
const maxUnreached = 5

// summary returns a line with the share of the statements that have run.
func (c *CodeCoverage) summary() string {
	run, all := c.profile.Statements()
	if all == 0 {
		return "no statements were counted; check Program.CoverPackages"
	}
	perMille := 1000 * run / all
	line := fmt.Sprintf("%d of %s ran (%d.%d %%)", run, printable.Count(all, "statement"), perMille/10, perMille%10)
	if unreached := c.profile.Unreached(); len(unreached) > 0 {
		line += "; " + printable.Count(len(unreached), "function") + " never ran"
	}
	return line
}

// neverRan returns a line for each of the largest functions that have not run. c may be nil.
func (c *CodeCoverage) neverRan() (lines []string) {
	if c == nil {
		return nil
	}
	unreached := c.profile.Unreached()
	for _, f := range unreached[:min(len(unreached), maxUnreached)] {
		lines = append(lines, fmt.Sprintf("never ran: %v (%s)", f, printable.Count(f.Statements, "statement")))
	}
	return lines
}
