package experiment

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"

	"schism/nemesis"
	"schism/scenarios/internal/faults/classify"
)

// This file has the single lines of a script that a test writes step by step.

// ErrTooLong is the error of a step that would end after MaxLength.
var ErrTooLong = fmt.Errorf("the steps must end within %v of virtual time", MaxLength)

// InferredLeader is programio.DrawnLeader for machines.
const InferredLeader = `faults at "the leader" hit an inferred server, since no machine implements sim.Leader`

// UnknownLeader is the notice of a run in which a written role has had no evidence at all.
const UnknownLeader = "a fault had to guess its role, since no leader was known at that time"

// NoLivingClient is the notice of a run that cannot have its final checks.
const NoLivingClient = "the faults crash every client forever, so none is left for the final checks; spare one"

// StepText returns a line without the times that [StartingAt] adds, so it is the same in all runs of a step.
func StepText(e nemesis.Entry) string {
	e.Do, _ = classify.WithoutExpiry(e.Do)
	if !e.When.Waits() {
		return e.Do.String()
	}
	e.When.Since = 0
	return strings.TrimPrefix(e.String(), "0s ")
}

// ParseLine reads a line of a script without its time, such as "crash n2". A line that waits for a mark or a state
// may keep its delay, as in "30ms after leader-elected crash leader".
func ParseLine(text string, names *nemesis.Names) (nemesis.Entry, error) {
	if len(text) > MaxStepBytes {
		return nemesis.Entry{}, fmt.Errorf("the step has %d bytes, more than %d", len(text), MaxStepBytes)
	}
	if !delayedTrigger.MatchString(text) {
		text = "0s " + text
	}
	return parseStep(text, names)
}

// ParseRange reads the fault of a line with a range. The times of the result mean nothing.
func ParseRange(text string, names *nemesis.Names) (nemesis.Entry, error) {
	return parseStep("0s..1ns "+text, names)
}

// parseStep reads one line. Its errors leave out the time, which the user has not written.
func parseStep(text string, names *nemesis.Names) (nemesis.Entry, error) {
	script, err := Parse(text, names)
	if syntax, ok := errors.AsType[*nemesis.SyntaxError](err); ok {
		return nemesis.Entry{}, errors.New(timeInExample.ReplaceAllString(syntax.Err.Error(), "(a valid step: "))
	}
	if err != nil {
		return nemesis.Entry{}, err
	}
	if len(script) > 1 {
		return nemesis.Entry{}, errors.New("want one line in each step")
	}
	return script[0], nil
}

var (
	delayedTrigger = regexp.MustCompile(`(?i)^\s*\d\S*\s+(after|when)\s`)
	timeInExample  = regexp.MustCompile(`\(a valid line: \S+ `)
)

// StartingAt returns the entry e at the given time. If e waits for a mark or a state, it waits from then on, and for
// triggerWait unless it has a limit of its own.
func StartingAt(e nemesis.Entry, at time.Duration) nemesis.Entry {
	if !e.When.Waits() {
		e.When.After = at
		return e
	}
	e.When.Since = max(e.When.Since, at)
	if _, expires := e.Do.(nemesis.Before); !expires {
		e.Do = nemesis.Before{At: e.When.Since + triggerWait, Do: e.Do}
	}
	return e
}
