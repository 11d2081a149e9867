package node

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path"
	"strings"

	"schism/scenarios/harness"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/sim/lazyregexp"
)

// AssertionOutput is the variable that makes the Antithesis Go SDK write its assertions to the world.
const AssertionOutput = "ANTITHESIS_SDK_LOCAL_OUTPUT=" + wire.AssertionDevice

// assertion is an evaluation of an assertion. The SDK reports only the first true and the first false one of a process.
type assertion struct {
	// Type is "always", "sometimes" or "reachability". Unreachable has the last, and a false condition.
	Type      string `json:"assert_type"`
	Display   string `json:"display_type"`
	Message   string
	Condition bool
	// Hit is false in a mere declaration.
	Hit      bool
	Details  json.RawMessage
	Location struct {
		Class, Function, File string
		Line                  int `json:"begin_line"`
	}
}

// withoutCgo is the message of an assertion that the SDK itself fails in every build without cgo.
const withoutCgo = "Go application under test compiled with CGO enabled"

// evaluationIn returns the evaluation in a line of the SDK, or nil. It has other kinds of lines, too, such as its
// version and hints for a fuzzer.
func evaluationIn(line []byte) *assertion {
	var event struct {
		Assert assertion `json:"antithesis_assert"`
	}
	_ = json.Unmarshal(line, &event)
	a := &event.Assert
	if !a.Hit || a.Message == withoutCgo && a.Location.File == "" {
		return nil
	}
	return a
}

func (a *assertion) hasFailed() bool { return !a.Condition && a.Type != "sometimes" }

func (a *assertion) reason() string {
	reason := fmt.Sprintf("the assertion %s %q has failed", a.Display, a.Message)
	if details := string(a.Details); details != "" && details != "null" {
		reason += ": " + readable(details)
	}
	return reason
}

// FailedAssertion is an assertion of the SDK that is false.
type FailedAssertion struct {
	Reason, File string
	Line         int
}

// ParseFailedAssertion reads a line of the SDK. ok is false unless it reports a failure.
func ParseFailedAssertion(line []byte) (_ FailedAssertion, ok bool) {
	a := evaluationIn(line)
	if a == nil || !a.hasFailed() {
		return FailedAssertion{}, false
	}
	return FailedAssertion{Reason: a.reason(), File: a.Location.File, Line: a.Location.Line}, true
}

// asserted handles a line of the SDK.
func (p *process) asserted(line []byte) {
	a := evaluationIn(line)
	if a == nil {
		return
	}
	if a.Type == "sometimes" {
		harness.NoteSometimes(p.run.Run, readable(a.Message), a.Condition)
	}
	switch {
	case a.Condition && a.Type != "always":
		p.out.Mark(a.name())
	case a.hasFailed():
		at := a.Location
		frames := stack{{Function: at.Class + "." + at.Function, File: at.File, Line: at.Line}}
		p.fail("assertion:"+a.name(), a.reason(), frames)
	}
}

var nameParts = lazyregexp.New(`[a-z0-9]+`)

// name returns the message as a word, for marks and IDs: "leader-has-a-quorum". If the message has no Latin letter or
// digit, its place takes over: "main-go-12".
func (a *assertion) name() string {
	word := func(text string) string { return strings.Join(nameParts.FindAllString(strings.ToLower(text), -1), "-") }
	return cmp.Or(word(a.Message), word(fmt.Sprint(path.Base(a.Location.File), ":", a.Location.Line)))
}
