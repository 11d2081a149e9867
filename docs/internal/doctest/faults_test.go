package doctest

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	diff "github.com/google/go-cmp/cmp"

	"schism/nemesis"
)

// faultTables is the part of faults.md between the two comments. It comes from the examples of package nemesis.
var faultTables = regexp.MustCompile(`(?s)(<!-- examples of package nemesis -->\n).*(<!-- end of the examples -->\n)`)

// TestFaultsHaveTheirExamples compares the tables of faults.md with the examples of package nemesis.
func TestFaultsHaveTheirExamples(t *testing.T) {
	t.Chdir(manualDir)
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
			b.WriteString("| fault | effect |\n|---|---|\n")
		}
		fmt.Fprintf(&b, "| %s | %s |\n", faultCell(e.Text), e.Effect)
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
		t.Errorf("%s is out of date (-real +page); UPDATE_DOCS=1 go test ./docs/... corrects it:\n%s", page,
			diff.Diff(strings.Split(fresh, "\n"), strings.Split(text, "\n")))
	}
}

// faultAssumptions describes each constant of the type nemesis.Takes.
var faultAssumptions = []struct {
	takes                 nemesis.Takes
	name, meaning, faults string
}{
	{nemesis.TakesDelivery, "TakesDelivery", "every message arrives",
		"partitions, and other faults that lose messages"},
	{nemesis.TakesLatency, "TakesLatency", "messages are never unusually late",
		"faults that delay or hold back messages"},
	{nemesis.TakesOrder, "TakesOrder", "messages arrive roughly in the order in which they were sent",
		"faults that reorder or duplicate messages, or delay some more than others"},
	{nemesis.TakesOnce, "TakesOnce", "no message arrives twice",
		"faults that duplicate messages"},
	{nemesis.TakesStreams, "TakesStreams", "connections can be opened, and stay open until one end closes them",
		"faults that break or block connections, including `rule drop`, since dropping a message ends its connection"},
	{nemesis.TakesProcesses, "TakesProcesses", "processes do not crash",
		"all crashes"},
	{nemesis.TakesSteps, "TakesSteps", "a server never crashes partway through handling an event",
		"the fault `crash ... midway`"},
	{nemesis.TakesSpeed, "TakesSpeed", "processes are never paused or slowed down",
		"faults that pause, block or slow down a server or a goroutine"},
	{nemesis.TakesUnsynced, "TakesUnsynced", "written data survives even if it was not synced",
		"power losses and failed syncs"},
	{nemesis.TakesDiskSpeed, "TakesDiskSpeed", "disks never slow down",
		"slow and hanging disks"},
	{nemesis.TakesDiskSuccess, "TakesDiskSuccess", "disk writes and syncs succeed",
		"write errors, failed syncs and full disks"},
	{nemesis.TakesDurable, "TakesDurable", "synced data is never lost or corrupted",
		"[damaged disks](#damaged-disks), and disks that only pretend to sync"},
	{nemesis.TakesWall, "TakesWall", "wall clocks show the right time, apart from drift",
		"the [clock faults](#clocks) `jump`, `slew` and `coarsen`"},
	{nemesis.TakesRate, "TakesRate", "clocks never change their speed",
		"the fault `drift`"},
	{nemesis.TakesRunning, "TakesRunning", "clocks never stop",
		"the fault `freeze`"},
	{nemesis.TakesCause, "TakesCause", "servers decide for themselves when to start an election or take a snapshot",
		"the fault `provoke`, which forces such actions"},
}

// assumptionTable returns the section that lists each assumption with the faults that break it.
func assumptionTable(t *testing.T, faults []nemesis.Fault) string {
	t.Helper()
	var b strings.Builder
	b.WriteString("\n### Assumptions\n\n")
	b.WriteString("The constants in this table are named after the guarantee that their faults *take* away.\n\n")
	b.WriteString("| if your system assumes that | add this to `System.Assumes` | schism then leaves out |\n")
	b.WriteString("|---|---|---|\n")
	var described nemesis.Takes
	for _, a := range faultAssumptions {
		described |= a.takes
		fmt.Fprintf(&b, "| %s | `nemesis.%s` | %s |\n", a.meaning, a.name, a.faults)
	}
	for _, f := range faults {
		if missing := f.Takes() &^ described; missing != 0 {
			t.Errorf("%v breaks the assumption %v, which has no description", f, missing)
		}
	}
	return b.String()
}

// faultCell formats a fault as code for a Markdown table.
func faultCell(text string) string {
	return "`" + strings.ReplaceAll(text, "|", `\|`) + "`"
}
