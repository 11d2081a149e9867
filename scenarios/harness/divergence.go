package harness

import (
	"fmt"

	"schism/sim"
)

// NotDeterministic is the ID of the finding that a run differs from its repetition.
const NotDeterministic = "not-deterministic"

// Unrepeatable is the error of a run that differs from its repetition.
type Unrepeatable struct {
	// Run is the name of the run.
	Run string
	// Text has the usual causes, and the first event in which two runs differ.
	Text string
}

// Error implements error.
func (u *Unrepeatable) Error() string { return u.Run + ": " + u.Text }

// Repeats runs the case again. It returns an [Unrepeatable] error if the digest of that run differs from that of r.
func (c *Case) Repeats(r *Report) error {
	again, err := c.Run(Options{Budget: QuickBudget})
	if err != nil || again.Digest == r.Digest {
		return err
	}
	return &Unrepeatable{Run: c.Name(), Text: c.Divergence()}
}

// divergenceTries is the number of pairs of runs that are compared: two orders of a small map are often equal.
const divergenceTries = 20

// Divergence runs the case twice and returns a text that describes the first event in which the two runs differ, and
// the usual causes. It is for cases that were not deterministic.
func (c *Case) Divergence() string {
	text, _ := Diverge(c, Options{Budget: QuickBudget})
	return text
}

// Diverge is [Case.Divergence] with the given options. It also returns the first of its runs with a violation that is
// no known finding, or nil. It is exported for schism's own packages only.
func Diverge(c *Case, o Options) (text string, failed *Report) {
	run := func(t sim.Tracer) {
		o.Trace = t
		if r, err := c.Run(o); err == nil && failed == nil && AnswerOf(r) == NewViolation {
			failed = r
		}
	}
	const causes = "The usual causes are the order of a map, the time, random numbers that the run did not draw, " +
		"goroutines, addresses that are printed, and state that runs share."
	for range divergenceTries {
		if d := sim.Diverge(run, run); d != nil {
			return fmt.Sprintf("NOT DETERMINISTIC: two runs of one case differ.\n%s\n%s", causes, d), failed
		}
	}
	return "NOT DETERMINISTIC: the run was another one the first time, and is always the same now.\n" + causes +
		" Here it is probably state that the first run has left behind.", failed
}
