package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"
)

// During a run, each stage writes these files into a folder with its name. Times are in seconds.
const (
	// totalFile has the line "USER SYSTEM" with the CPU time of the whole stage.
	totalFile = "total"
	// toolsFile has a line "USER SYSTEM TOOL ID PACKAGE" for each call of .ci/tool.
	toolsFile = "tools"
	// testsFile has the lines of [transcript.times].
	testsFile = "tests"
)

// slowestTests is the number of tests that an account lists.
const slowestTests = 20

// unitStage is the stage that builds the standard library. Its CPU time is the unit of the budget, since the ratio to
// it depends little on the machine.
const unitStage = "std"

// linters lists the stages that run no tests. Their time outside of Go's tools counts as analysis.
var linters = []string{"lint", "javascript"}

// stageCost is the CPU time of a stage, in seconds.
type stageCost struct {
	name string
	// running is the rest of the total: the tests, the programs that they start, and the go command itself.
	total, compiling, linking, analysis, running float64
}

// testTime is the real time of a test, in seconds.
type testTime struct {
	seconds     float64
	stage, name string
}

// account is the cost of a run.
type account struct {
	folder fs.FS
	stages []stageCost
	tests  []testTime
	// unit is the total of unitStage, or 0 if the run has none.
	unit float64
	// isCompiled holds the IDs of the compiler's jobs so far, and repeated is the time of the jobs that repeat one.
	isCompiled map[string]bool
	repeated   float64
	// unread holds the lines without times. The shell writes one, for example, if a tool is killed.
	unread []string
}

// printAccount prints the account of the run whose stages have written to folder.
func printAccount(out io.Writer, folder fs.FS) error {
	stages, err := fs.ReadDir(folder, ".")
	if err != nil {
		return err
	}

	a := account{folder: folder, isCompiled: map[string]bool{}}
	for _, stage := range stages {
		if err := a.add(stage.Name()); err != nil {
			return err
		}
	}
	return a.print(out)
}

// add reads the files of a stage.
func (a *account) add(stage string) error {
	c := stageCost{name: stage}
	err := errors.Join(
		a.eachRow(stage+"/"+totalFile, 2, 0, func(seconds float64, _ []string) { c.total += seconds }),
		a.eachRow(stage+"/"+toolsFile, 2, 2, func(seconds float64, words []string) {
			a.addTool(&c, words[0], words[1], seconds)
		}),
		a.eachRow(stage+"/"+testsFile, 1, 2, func(seconds float64, words []string) {
			a.tests = append(a.tests, testTime{seconds, stage, strings.Join(words, " ")})
		}),
	)

	rest := max(c.total-c.compiling-c.linking-c.analysis, 0)
	switch {
	case stage == unitStage: // it does not go through .ci/tool
		c.compiling += rest
		a.unit = c.total
	case slices.Contains(linters, stage):
		c.analysis += rest
	default:
		c.running = rest
	}
	a.stages = append(a.stages, c)
	return err
}

// addTool adds one call of a tool to c. id is the compiler's build ID, or "-".
func (a *account) addTool(c *stageCost, tool, id string, seconds float64) {
	switch tool {
	case "link":
		c.linking += seconds
	case "vet":
		c.analysis += seconds
	default: // this includes the assembler and cgo
		c.compiling += seconds
	}

	if tool == "compile" && id != "-" {
		if a.isCompiled[id] {
			a.repeated += seconds
		}
		a.isCompiled[id] = true
	}
}

// eachRow calls visit for each line of a file, which may be missing. A line begins with some numbers, whose sum visit
// gets, and has at least minWords further words. Any other line goes into a.unread.
func (a *account) eachRow(file string, numbers, minWords int, visit func(sum float64, words []string)) error {
	text, err := fs.ReadFile(a.folder, file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}

	for line := range strings.Lines(string(text)) {
		fields := strings.Fields(line)
		sum, ok := sumOf(fields[:min(numbers, len(fields))])
		if ok && len(fields) >= numbers+minWords {
			visit(sum, fields[numbers:])
		} else {
			a.unread = append(a.unread, file+": "+strings.TrimSpace(line))
		}
	}
	return nil
}

// sumOf adds up times, which the shell prints with the decimal sign of the user's language.
func sumOf(times []string) (sum float64, ok bool) {
	for _, time := range times {
		seconds, err := strconv.ParseFloat(strings.Replace(time, ",", ".", 1), 64)
		if err != nil {
			return 0, false
		}
		sum += seconds
	}
	return sum, true
}

func (a *account) print(out io.Writer) error {
	slices.SortStableFunc(a.stages, func(x, y stageCost) int { return cmp.Compare(y.total, x.total) })
	all := stageCost{name: "all"}
	for _, c := range a.stages {
		all.total += c.total
		all.compiling += c.compiling
		all.linking += c.linking
		all.analysis += c.analysis
		all.running += c.running
	}

	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(table, "CPU seconds\ttotal\tcompiling\tlinking\tanalysis\trunning\tunits\t")
	for _, c := range append(a.stages, all) {
		fmt.Fprintf(table, "%s\t%.0f\t%.0f\t%.0f\t%.0f\t%.0f\t%s\t\n", c.name, c.total, c.compiling, c.linking,
			c.analysis, c.running, a.inUnits(c.total))
	}
	if err := table.Flush(); err != nil {
		return err
	}
	fmt.Fprintf(out, "Compiling the same package again with the same flags took %.0f of these seconds.\n", a.repeated)
	for _, line := range a.unread {
		fmt.Fprintln(out, "Not counted:", line)
	}

	if len(a.tests) > 0 {
		fmt.Fprintln(out, "\nThe slowest tests, in real seconds on shared cores, summed over parallel subtests:")
	}
	slices.SortStableFunc(a.tests, func(x, y testTime) int { return cmp.Compare(y.seconds, x.seconds) })
	for _, t := range a.tests[:min(len(a.tests), slowestTests)] {
		fmt.Fprintf(out, "%6.1f  %s: %s\n", t.seconds, t.stage, t.name)
	}
	return nil
}

// inUnits returns a CPU time as a multiple of a.unit.
func (a *account) inUnits(seconds float64) string {
	if a.unit == 0 {
		return "-"
	}
	return fmt.Sprintf("%.1f", seconds/a.unit)
}
