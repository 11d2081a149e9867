package docs

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	diff "github.com/google/go-cmp/cmp"

	"schism/nemesis"
)

// faultTables is the part of faults.md between the two comments. It comes from the examples of package nemesis.
var faultTables = regexp.MustCompile(`(?s)(<!-- examples of package nemesis -->\n).*(<!-- end of the examples -->\n)`)

// TestFaultsHaveTheirExamples compares the tables of faults.md with the examples of package nemesis.
func TestFaultsHaveTheirExamples(t *testing.T) {
	const page = "reference/faults.md"
	var b strings.Builder
	var faults []nemesis.Fault
	family := ""
	for _, e := range nemesis.Examples() {
		f, err := nemesis.ParseFault(e.Text)
		if err != nil || f.String() != e.Text {
			t.Errorf("%q is read as %v: %v", e.Text, f, err)
			continue
		}
		if e.Family != family {
			family = e.Family
			fmt.Fprintf(&b, "\n### %s\n\n", family)
			b.WriteString("| fault | effect | similar incident in a real system |\n|---|---|---|\n")
		}
		fmt.Fprintf(&b, "| %s | %s | %s |\n", faultCell(e.Text), e.Effect, e.Incident)
		faults = append(faults, f)
	}
	b.WriteString(assumptionTable(t, faults))
	text := read(t, page)
	fresh := faultTables.ReplaceAllStringFunc(text, func(all string) string {
		m := faultTables.FindStringSubmatch(all)
		return m[1] + b.String() + "\n" + m[2]
	})
	switch {
	case !strings.Contains(fresh, b.String()):
		t.Error("faults.md has no comments between which its tables stand")
	case fresh != text && os.Getenv("UPDATE_DOCS") != "":
		if err := os.WriteFile(page, []byte(fresh), 0o644); err != nil {
			t.Fatal(err)
		}
	case fresh != text:
		t.Errorf("%s is out of date (-real +page); UPDATE_DOCS=1 go test ./docs corrects it:\n%s", page,
			diff.Diff(strings.Split(fresh, "\n"), strings.Split(text, "\n")))
	}
}

// faultAssumptions describes each constant of the type nemesis.Takes.
var faultAssumptions = []struct {
	takes         nemesis.Takes
	name, meaning string
}{
	{nemesis.TakesDelivery, "TakesDelivery", "every message arrives"},
	{nemesis.TakesLatency, "TakesLatency", "messages arrive within the configured latency"},
	{nemesis.TakesOrder, "TakesOrder", "messages arrive roughly in the order in which they were sent"},
	{nemesis.TakesOnce, "TakesOnce", "no message arrives twice"},
	{nemesis.TakesStreams, "TakesStreams", "connections can be opened, and stay open until one end closes them"},
	{nemesis.TakesProcesses, "TakesProcesses", "processes do not crash"},
	{nemesis.TakesSteps, "TakesSteps", "a server never crashes partway through handling an event"},
	{nemesis.TakesSpeed, "TakesSpeed", "processes are never paused or slowed down"},
	{nemesis.TakesUnsynced, "TakesUnsynced", "written data survives even if it was not synced"},
	{nemesis.TakesDiskSpeed, "TakesDiskSpeed", "disks are as fast as configured"},
	{nemesis.TakesDiskSuccess, "TakesDiskSuccess", "disk writes and syncs succeed"},
	{nemesis.TakesDurable, "TakesDurable", "synced data is never lost or corrupted"},
	{nemesis.TakesWall, "TakesWall", "wall clocks show the right time, apart from drift"},
	{nemesis.TakesRate, "TakesRate", "clocks run at the configured speed"},
	{nemesis.TakesRunning, "TakesRunning", "clocks never stop"},
	{nemesis.TakesCause, "TakesCause", "nothing outside a server forces it to act, for example to start an election"},
}

// assumptionTable returns the section that lists each assumption with the faults that break it.
func assumptionTable(t *testing.T, faults []nemesis.Fault) string {
	t.Helper()
	var b strings.Builder
	b.WriteString("\n### Assumptions\n\n")
	b.WriteString("| if your system assumes that | add this to `System.Assumes` | to leave out faults like these |\n")
	b.WriteString("|---|---|---|\n")
	var described nemesis.Takes
	for _, a := range faultAssumptions {
		described |= a.takes
		fmt.Fprintf(&b, "| %s | `nemesis.%s` | %s |\n", a.meaning, a.name, faultsThatBreak(a.takes, faults))
	}
	for _, f := range faults {
		if missing := f.Takes() &^ described; missing != 0 {
			t.Errorf("%v breaks the assumption %v, which has no description", f, missing)
		}
	}
	return b.String()
}

// faultsThatBreak lists the faults that break an assumption. If all faults with the same first word break it, that word
// stands for all of them.
func faultsThatBreak(assumption nemesis.Takes, faults []nemesis.Fault) string {
	ambiguous := map[string]bool{}
	for _, f := range faults {
		if f.Takes()&assumption == 0 {
			word, _, _ := strings.Cut(f.String(), " ")
			ambiguous[word] = true
		}
	}
	var cells []string
	for _, f := range faults {
		if f.Takes()&assumption == 0 {
			continue
		}
		text := f.String()
		if word, _, _ := strings.Cut(text, " "); !ambiguous[word] {
			text = word
		}
		if cell := faultCell(text); !slices.Contains(cells, cell) {
			cells = append(cells, cell)
		}
	}
	return strings.Join(cells, ", ")
}

// faultCell formats a fault as code for a Markdown table.
func faultCell(text string) string {
	return "`" + strings.ReplaceAll(text, "|", `\|`) + "`"
}
