package corpus

import (
	"regexp"
	"slices"
	"testing"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/sim"
)

func TestReportHasCluesInPlaceOfAGenericHeadline(t *testing.T) {
	const call = "create /lock me ephemeral"
	for _, tt := range []struct {
		name, id     string
		ops          int
		causes       harness.Slice
		want, reject string
	}{
		{"tiny", "double-vote", 1, harness.Slice{}, `^A server(?s:.*)\ncalls    c1 ` + call + `\n`, "usually"},
		{"large", "double-vote", 5, harness.Slice{}, "rule:", call},
		{"shown", "double-vote", 1, harness.Slice{Cause: []harness.CauseStep{{Text: call}}}, call, "calls"},
		{"generic", "mine", 0, harness.Slice{}, "^VIOLATION mine", "rule:"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			r := &harness.Report{Scenario: new(harness.Scenario), Result: new(sim.Result), Verdict: checker.Invalid}
			r.Violations = []*sim.Violation{{ID: tt.id}}
			r.History = slices.Repeat([]sim.Op{{Client: sim.Client(1), Input: call}}, tt.ops)

			b := (&Failure{Report: r}).account(r, &tt.causes)
			text := b.String()
			if !regexp.MustCompile(tt.want).MatchString(text) || regexp.MustCompile(tt.reject).MatchString(text) {
				t.Errorf("want %q and not %q in\n%s", tt.want, tt.reject, text)
			}
			if b.Headline == "" {
				t.Error("JSON would lack the headline")
			}
		})
	}
}
