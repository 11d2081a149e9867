package gotest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"schism/scenarios/internal/faults/interruptions"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/scenarios/programs/internal/solo"
)

// specText returns a spec of Ginkgo's report that begins in the given second of 1970, and ends half a second later.
func specText(text, state string, second, line int, message string) string {
	return fmt.Sprintf(`{"ContainerHierarchyTexts": ["A pool"], "LeafNodeType": "It", "LeafNodeText": %q, "State": %q,
		"LeafNodeLocation": {"FileName": "/src/m/a_test.go", "LineNumber": %d},
		"StartTime": "1970-01-01T00:00:%02dZ", "EndTime": "1970-01-01T00:00:%02[4]d.5Z",
		"Failure": {"Message": %q, "Location": {"FileName": "/src/m/a_test.go", "LineNumber": %[3]d}}}`,
		text, state, line, second, message)
}

// describeFindings returns a line for each finding of a run with reports.
func describeFindings(s *script) (lines []string) {
	s.Events = translateReports(s.Result, time.Unix(0, 0))
	suite := &suite{session: &session{options: new(options)}}
	for _, f := range suite.judge(s.outcome()) {
		line := fmt.Sprint(f.test.name, ": ", f.status, " ", f.symptom(), " ", strings.TrimSpace(ownOutput(f)))
		if suite.excuse(f) != nil {
			line += " (excused)"
		}
		if look := f.test.lookOutside(); look != nil {
			line += " (needs " + look.Text + ")"
		}
		lines = append(lines, strings.Join(strings.Fields(line), " "))
	}
	return lines
}

func TestSpecsOfGinkgoAreSubtests(t *testing.T) {
	var s script
	s.Interruptions = []interruptions.Interruption{{At: 4490 * time.Millisecond, Delay: 20 * time.Millisecond}}
	s.start(1, 0, "TestPool")
	s.add(wire.TestIsRefused, 1, "a server").Wall = int64(3200 * time.Millisecond)
	specs := []string{specText("runs", "failed", 1, 20, "wrong"), specText("runs", "passed", 2, 10, ""),
		specText("stores", "failed", 3, 30, "refused"), specText("waits", "failed", 4, 40, "Timed out after 0.010s"),
		specText("is later", "pending", 5, 50, "")}
	s.add(wire.TestReports, 1, `[{"SpecReports": [`+strings.Join(specs, ",")+`]}]`)
	s.add(wire.TestFailing, 1, "core_dsl.go:1").File = "/src/github.com/onsi/ginkgo/v2@v2.0.0/core_dsl.go"
	s.add(wire.TestFailed, 1, "")
	s.start(2, 0, "TestNext")
	s.add(wire.TestPassed, 2, "")
	want := []string{
		"TestPool: passed",
		"TestPool/A_pool_runs#01: failed a failure at a_test.go:20 a_test.go:20: wrong",
		"TestPool/A_pool_runs: passed",
		"TestPool/A_pool_stores: failed a failure at a_test.go:30 a_test.go:30: refused (needs a server)",
		"TestPool/A_pool_waits: failed by a timeout a failure at a_test.go:40 a_test.go:40: Timed out after 0.010s " +
			"(excused)",
		"TestPool/A_pool_is_later: skipped",
		"TestNext: passed",
	}
	s.End = solo.Failed
	if diff := cmp.Diff(want, describeFindings(&s)); diff != "" {
		t.Error(diff)
	}
}

func TestProfileHasTheModeOfGoTest(t *testing.T) {
	const profile = "mode: count\na.go:1.1,2.2 12 30\na.go:3.1,4.2 1 0\n"
	if got := string(inMode([]byte(profile), "set")); got != "mode: set\na.go:1.1,2.2 12 1\na.go:3.1,4.2 1 0\n" {
		t.Error(got)
	}
	if got := string(inMode([]byte(profile), "atomic")); got != strings.Replace(profile, "count", "atomic", 1) {
		t.Error(got)
	}
}
