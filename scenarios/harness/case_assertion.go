package harness

import (
	"strings"

	"schism/sim/printable"
)

// This file is about the case of a test in steps that has failed its own assertion; see Case.FailedIn.

// wordFailedIn is the keyword of Case.FailedIn.
const wordFailedIn = "failed-in"

// failedInLine returns the line of the head for FailedIn, or "".
func (c *Case) failedInLine() string {
	if c.FailedIn == "" {
		return ""
	}
	return wordFailedIn + " " + strings.Join(strings.Fields(c.FailedIn), " ") + "\n"
}

// withholdForAssertion takes the verdict from a valid run. Every reader of a case prints the reason of a missing
// verdict, so none of them can take the failure for a pass.
func (r *Report) withholdForAssertion(test string) {
	reason := "an assertion has failed in " + printable.Text(test) + ", and only that test can check it"
	r.withhold("assertions", reason)
	r.lacksOnlyAssertions = true
}
