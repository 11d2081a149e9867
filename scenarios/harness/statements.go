package harness

import (
	"fmt"

	"schism/scenarios/internal/cases/places"
)

// fileStatements is the part of a case that holds Case.Places.
const fileStatements = "statements"

// parseStatements reads the statements of c, and aims its schedule at their lines in today's build.
func (c *Case) parseStatements(text string) error {
	recorded, err := places.Parse(text)
	if err != nil {
		return fmt.Errorf("case: %w", err)
	}
	c.Places = recorded.Resolve(c.Scenario.System.Protocol.Deployment.Statements, c.Schedule)

	c.Expect = c.Places.Violation(c.Expect)
	if c.Guard != nil {
		c.Guard.Violation = c.Places.Violation(c.Guard.Violation)
	}
	return nil
}

// updatePlaces records the statements of a case that was just settled, and whose guard is up to date. before is the
// case as it was until then.
//
// The case of a failure keeps the statements of its last failing run. Once the bug is fixed, a stall may be aimed at a
// substitute, and the bare number in an older case may point to any line.
func (c *Case) updatePlaces(before *Case) {
	isNew := before.Expect == "" && before.Places.String() == ""
	if c.Guard == nil || c.Expect == c.Guard.Violation || isNew {
		c.Places = c.Places.Record(c.Scenario.System.Protocol.Deployment.Statements, c.Schedule, c.Settled.Result)
	}
}
