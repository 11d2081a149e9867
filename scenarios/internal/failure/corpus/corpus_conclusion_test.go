package corpus

import (
	"strings"
	"testing"

	"schism/scenarios/internal/cases/brief"
)

func TestWrongAnswerIsReadFromBrokenLines(t *testing.T) {
	for _, value := range []string{"1.1", strings.Repeat("1.1 ", 40) + "2.1", strings.Repeat("x", 200)} {
		want := "read x -> [" + value + "] by c1"
		report := brief.Report{Headline: "A read was stale", Steps: []string{"at 1s n1 is asked by c2"}, Width: 120,
			Violations: []string{`linearizability: key "x": ` + want + " cannot be linearized"}}
		if got := wrongAnswerIn(report.String()); withoutSpaces(got) != withoutSpaces(want) {
			t.Errorf("got %q from\n%s", got, report)
		}
	}
}
