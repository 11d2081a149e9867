//go:build expensive && linux

package gotest

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"schism/checker"
)

// failingSeeds returns the seeds that the first report in out lists.
func failingSeeds(out string) []string {
	_, list, _ := strings.Cut(note(out, "seeds"), ": ")
	list, _, _ = strings.Cut(list, " (")
	return strings.Fields(list)
}

func TestOneRoundOfSeedsHoldsEachGoroutineAtEachEarlyPass(t *testing.T) {
	for _, tt := range []struct{ test, line string }{{"FourthPass", "fourth"}, {"ThirdGoroutine", "third"}} {
		t.Run(tt.test, func(t *testing.T) {
			args := "./testdata/held -delay 0 -seeds 1-20 -run " + tt.test
			out := run(t, checker.Invalid, args)
			mustMatch(t, out, `needs .* lets all others run first at `+placeIn(t, "held", tt.line)+` in \S+\n +replay`)
			mustRepeat(t, out, "")

			var inShards []string
			for _, shard := range []string{"1/3", "2/3", "3/3"} {
				var out strings.Builder
				_, err := command(&out).Run(t.Context(), strings.Fields(args+" -shrink 0 -shard "+shard))
				must(t, err)
				inShards = append(inShards, failingSeeds(out.String())...)
			}
			want := failingSeeds(out)
			if !slices.Equal(slices.Sorted(slices.Values(inShards)), slices.Sorted(slices.Values(want))) {
				t.Errorf("the seeds %v fail together, and %v in shards", want, inShards)
			}
		})
	}
}

func TestHoldTakesNoVirtualTime(t *testing.T) {
	run(t, checker.Valid, "./testdata/held -delay 0 -run NoTimePasses")
}

func TestNewCaseRecordsItsHold(t *testing.T) {
	source, err := os.ReadFile("testdata/held/held_test.go")
	must(t, err)
	enterModule(t, map[string]string{"go.mod": "module m\n\ngo 1.27\n", "held_test.go": string(source)})
	// Without shrinking the case has no needs, so only its hold can lead to the failure.
	run(t, checker.Invalid, "-delay 0 -run FourthPass -shrink 0 -save")
	files, _ := filepath.Glob("testdata/schism/*")
	text, err := os.ReadFile(files[0])
	must(t, err)
	mustMatch(t, string(text), `^schema 3$`, `^hold goroutine 1 pass 4 in TestFourthPass at done.Add\(1\)$`)

	must(t, os.WriteFile("held_test.go", append([]byte("// All lines have moved.\n\n"), source...), 0o666))
	mustMatch(t, run(t, checker.Invalid, "-seeds 1-2 -case "+files[0]), `seeds +2 of 2 failed`)
}

func TestSlowedTestDoesNotPassByGivingUp(t *testing.T) {
	const args = "./testdata/outrun -plain=false -delay 0 -shrink 0 "
	out := run(t, checker.Invalid, args+"-seeds 1-2 -run TestSearch")
	mustMatch(t, out, `bad state is reachable\n +seeds +2 of 2 failed`, `\t1 passed, 1 failed;`)
	if strings.Contains(out, "warning") {
		t.Error(out)
	}
	// Seed 2 passes at full speed, which says nothing about the later ones.
	mustMatch(t, run(t, checker.Invalid, args+"-seeds 2-3 -run RareSearch"), `seeds +1 of 2 failed: 3$`)
}

func TestMinuteOfWorkPassesWithAWarning(t *testing.T) {
	const args = "./testdata/outrun -plain=false -seed 2 -delay 0 -cputime 2s -run Polls|Works|Prints"
	mustMatch(t, run(t, checker.Valid, args),
		`^warning: the clock has outrun the loop at `+placeIn(t, "outrun", "polls")+` in TestPollsHealthy `,
		`^warning: the clock has outrun the loop at outrun_test.go:\d+.* in TestWorksHealthy `,
		`^warning: .* in TestPrintsHealthy `, `\t3 passed;`)
}

// TestReleasedCaseStillCatchesItsBug runs a case that the release 06d9734f has saved. Its variants fail about half of
// the time, and plain seeds in less than a tenth. Its own seed passes, since that run came from Go 1.26.
func TestReleasedCaseStillCatchesItsBug(t *testing.T) {
	const args = "-plain=false -case testdata/released/testdata/schism/TestLastJob-fe8122.txtar"
	mustMatch(t, run(t, checker.Invalid, args), `seeds +48 of 100 failed: 2 3 9 13 17 18 21 22 24 25 \.\.\.$`,
		`shrunk +1 -> 1 delay `, `needs .* lets all others run first at released_test.go:17 in \S+$`)
}
