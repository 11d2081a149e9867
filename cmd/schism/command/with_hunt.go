package command

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/tool"
	"schism/scenarios/tool/ending"
)

// built is a program that is built with a release of a module. file is "" for this program. start begins the commands
// that run it.
type built struct{ release, file, start string }

// huntBoth hunts with the same arguments in several programs and prints one table. Its exit code is that of the first
// one: the others are there to be compared with.
func (p *program) huntBoth(ctx context.Context, all []built, args []string, stdout, stderr io.Writer) error {
	for _, arg := range args {
		if arg == "--json" || arg == "--coverage" {
			return fmt.Errorf("hunt --with prints one table: leave out %s", arg)
		}
	}
	args = append(slices.Clone(args), "--json", "--keep-going")
	table := tabwriter.NewWriter(stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "release\truns\tviolations\tfirst found by")
	var code exitCode
	var again []string
	for i, b := range all {
		if b.file == "" {
			var err error
			if b.file, err = os.Executable(); err != nil {
				return err
			}
		}
		var out bytes.Buffer
		ended, err := runProgram(ctx, b.file, args, &out, stderr)
		if err != nil {
			return err
		}
		var r huntJSON
		if err := json.Unmarshal(out.Bytes(), &r); err != nil {
			return ended // the program has printed why it did not hunt
		}
		if i == 0 {
			code = ended
		}
		found, first := summary(r.Findings, experimentIn(args))
		fmt.Fprintf(table, "%s\t%d\t%s\t%s\n", b.release, r.Runs, found, first)
		if r.First != nil {
			flags := experimentIn(args)
			if r.First.Flags != "" {
				flags = " " + r.First.Flags
			}
			again = append(again, fmt.Sprintf("    %s %s %s --seed %d%s", b.start, showing(*r.First),
				harness.NameInKey(r.First.Scenario), r.First.Seed, flags))
		}
	}
	if err := table.Flush(); err != nil {
		return err
	}
	for _, line := range again {
		fmt.Fprintln(stdout, line)
	}
	if isTimedOut(ctx) {
		fmt.Fprintln(stdout, ending.Timeout.Text())
		return cmp.Or(code, exitUnknown)
	}
	return code
}

// summary returns the number of runs with each violation, "4 dual-serve", and the first seed that found each. The
// seeds need the given flags of an experiment, if there are any.
func summary(findings []tool.Finding, flags string) (found, first string) {
	count, by := map[string]int{}, map[string]tool.Finding{}
	for _, f := range findings {
		if f.Expected {
			continue
		}
		if before, ok := by[f.ID]; !ok || f.Seed < before.Seed {
			by[f.ID] = f
		}
		count[f.ID]++
	}
	ids := slices.SortedFunc(maps.Keys(count), func(a, b string) int {
		return cmp.Or(cmp.Compare(count[b], count[a]), cmp.Compare(a, b))
	})
	var counts, seeds []string
	for _, id := range ids {
		counts = append(counts, strconv.Itoa(count[id])+" "+id)
		word := " seed"
		if flags != "" && by[id].Flags == "" { // the key of a row names its flags
			word = flags + " --seed"
		}
		seeds = append(seeds, fmt.Sprintf("%s%s %d", by[id].Scenario, word, by[id].Seed))
	}
	return cmp.Or(strings.Join(counts, ", "), "none"), cmp.Or(strings.Join(seeds, ", "), "-")
}

// showing returns the subcommand that shows a run with a finding.
func showing(f tool.Finding) string {
	if f.ID == scenarios.NotDeterministic {
		return "diverge"
	}
	return "run"
}
