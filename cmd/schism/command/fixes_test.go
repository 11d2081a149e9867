//go:build expensive

package command_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/tool"
)

const (
	firstCI  = "ci store/faulty --corpus DIR/cases --artifacts DIR/out --commit 000000000001 --seeds-per-scenario 2"
	lostCase = "out/store-faulty-1-linearizability.txtar"
)

// newLoop returns a story in which ci has reported the lost write of drawerStore as lostCase.
func newLoop(t *testing.T) *story {
	setUpLives(t)
	s := &story{T: t, store: drawerStore, dir: t.TempDir()}
	s.expect("", "save store/calm -o DIR/cases/", 0, "clean")
	s.expect("unsynced", firstCI, 1, "^    replay .*"+lostCase)
	return s
}

func TestReplayTellsHalfFixesFromOtherBugs(t *testing.T) {
	s := newLoop(t)
	const gone = `the saved failure is gone: \d+ runs of the shrunk case .*; another bug: `
	for _, tt := range []struct{ words, want string }{
		{"", "no longer fails: "},
		{"syncs-before", "still fails: "},
		{"syncs-later", "still fails: "},
		{"syncs-mostly", "still fails: "},
		{"syncs-at-first", "still fails: linearizability, in the original .* 31 runs .* an incomplete fix"},
		{"panics-instead", "fails differently: panic.* an incomplete fix"},

		{"often-blind", gone + "linearizability, in a variant"},
		{"often-panics", gone + "panic"},
		{"always-panics", "fails differently: .* only 0 of its .* another bug: panic"},
		{"hasty-panics", "fails differently: .* another failure hides the result of its own run; another bug: panic"},
		{"syncs-if-lucky often-panics", `the saved failure is gone: .* other failures, which could hide it;`},
		{"garbles", "fails differently: linearizability at read .* instead of read "},
		{"syncs-mostly often-blind", "still fails: "},
		{"syncs-at-first often-blind", "still fails: "},
		{"syncs-at-first often-panics", "still fails: "},
	} {
		out := s.expect(tt.words, "replay --workers 1 DIR/"+lostCase, 4, `txtar: `+tt.want+`.*\n\z`)
		last := lastLines(out, 1)
		for _, phrase := range []string{"no longer fails", "the saved failure is gone"} {
			if strings.Contains(last, phrase) != strings.HasPrefix(tt.want, phrase) {
				t.Errorf("with %q, the conclusion is %s", tt.words, last)
			}
		}
		if n := strings.Count(out, "\n"); n > 25*max(2, strings.Count(out, "\nVIOLATION")) {
			t.Errorf("with %q, replay prints %d lines", tt.words, n)
		}
		s.expect(tt.words, "replay --workers 3 DIR/"+lostCase, 4, regexp.QuoteMeta(last))

		if saved := regexp.MustCompile(`saved as .*?(out/\S+txtar)`).FindStringSubmatch(last); saved != nil {
			story := s.expect(tt.words, "replay DIR/"+saved[1], 1, "exactly as saved")
			// Beside often-blind, each search ends at that bug, so only an unshrunk run shows the half fix.
			if !strings.Contains(story, "\nneeded\n") && !strings.Contains(tt.words, " often-blind") {
				t.Errorf("with %q, the further failure is not shrunk", tt.words)
			}
		} else if strings.Contains(last, "another bug") {
			t.Errorf("with %q, the further failure has no case: %s", tt.words, last)
		}
	}
}

// The story is for people, and any release may reword it.
func TestStoryOfACaseDecidesNothing(t *testing.T) {
	s := newLoop(t)
	file := filepath.Join(s.dir, lostCase)
	saved, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	story := regexp.MustCompile(`(?s)-- story --\n.*?(\n-- |\z)`)
	changed := regexp.MustCompile(`(?m)^digest .*`).ReplaceAllString(string(saved), "digest 0000000000000001")
	reworded := story.ReplaceAllStringFunc(changed, strings.NewReplacer(" -> ", " returns ", " by c", " by c1").Replace)
	deleted := story.ReplaceAllString(changed, "$1")
	if reworded == changed || deleted == changed {
		t.Fatalf("the case has no story:\n%s", saved)
	}

	for _, text := range []string{changed, reworded, deleted} {
		if err := os.WriteFile(file, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
		s.expect("unsynced", "replay DIR/"+lostCase, 4, `still fails: linearizability, in a run that differs .*one\n\z`)
		s.expect("garbles", "replay DIR/"+lostCase, 4, "fails differently: linearizability at read .* instead of read ")
	}
}

func TestSaveFailsWithARegressionCaseThatReplayRejects(t *testing.T) {
	s := newLoop(t)
	for _, tt := range []struct {
		words string
		code  int
	}{{"", 0}, {"often-panics", 1}, {"syncs-at-first", 1}, {"unsynced may-lose", 3}} {
		s.expect(tt.words, "save DIR/"+lostCase+" -o DIR/kept.txtar", tt.code, "as a regression case")
		s.expect(tt.words, "replay DIR/kept.txtar", tt.code, `kept.txtar: `)
	}
	s.expect("often-panics", "save DIR/"+lostCase+" -o -", 1, `does not pass: .*another bug\n`) // no file to replay
}

func TestReplayConfirmsAFixIfTheOriginalNeedsOtherFaults(t *testing.T) {
	s := newLoop(t)
	s.expect("garbles unsynced", "shrink store/faulty --seed 1 -o DIR/garbled.txtar", 1, "-> 0 faults")
	s.expect("unsynced", "replay DIR/garbled.txtar", 4,
		"gone: 31 runs .*; another bug: linearizability, in the original")
}

func TestSaveNamesAnotherFailure(t *testing.T) {
	s := newLoop(t)
	const save = "save DIR/" + lostCase + " -o DIR/other.txtar"
	s.expect("always-panics", save, 0, "records another failure.* instead of linearizability", "other.txtar: panic")
	s.expect("garbles", save, 0, "records another failure.* instead of read ")
	s.expect("syncs-later", save, 0, `\A.*other.txtar: linearizability\n\z`)
}

// nextCI is a later call with the same folder of artifacts.
const nextCI = firstCI + " --workers 2"

// withoutFreshFaults leaves the saved cases as the only runs that can find the bug. The power still fails in new runs,
// since the test would otherwise exclude that fault, but it does so before any write.
func (s *story) withoutFreshFaults() {
	s.store.bugs = []lifeBug{{"unsynced", "linearizability", "1µs crash n1 losing 100%; 2µs restart n1", ""}}
}

func (s *story) expectEarlier(n int, words, line string, code int, patterns ...string) {
	s.Helper()
	out := s.expect(words, line, code, append(patterns, "^corpus ")...)
	_, result, _ := strings.Cut(out, "\nfresh ")
	if got := strings.Count(result, "\nearlier "); got != n {
		s.Errorf("%s with %q names %d earlier failures, want %d:\n%s", line, words, got, n, out)
	}
}

func TestCIConcludesOnItsEarlierFailures(t *testing.T) {
	s := newLoop(t)
	s.expectEarlier(1, "unsynced", nextCI+" --commit 000000000100", 1, "exactly as saved; .* delete .*"+lostCase)
	s.withoutFreshFaults()

	s.expectEarlier(1, "unsynced", nextCI, 1, "^no violation in 2 runs; 1 earlier case has a violation",
		"^corpus  0 cases")
	s.expectEarlier(1, "syncs-later", nextCI, 1, "still fails")
	s.expectEarlier(1, "syncs-at-first", nextCI, 1, "^    this is an incomplete fix")
	s.expectEarlier(1, "unsynced known-unsynced", nextCI, 0, "is a known finding now")
	s.expectEarlier(1, "unsynced assumes-power", nextCI, 0, `excluded: .* its fault "crash n1 losing`)
	s.expectEarlier(0, "unsynced", nextCI+" --corpus=", 0)
	s.expectEarlier(0, "", strings.Replace(nextCI, "faulty", "calm", 1), 0,
		"1 earlier case of scenarios that were not chosen")

	shards := s.expect("unsynced", nextCI+" --shard 1/2", 0) + s.expect("unsynced", nextCI+" --shard 2/2", 0)
	if strings.Count(shards, "1 earlier case has") != 1 {
		t.Errorf("want the failure in one shard:\n%s", shards)
	}

	s.expectEarlier(1, "", nextCI+" --strict", 0,
		"no longer fails: .* save .*"+lostCase+".* -o .*cases/")
	s.expect("", "save DIR/"+lostCase+" -o DIR/cases/", 0, "guards against")
	s.expectEarlier(0, "", nextCI, 0, "1 passed")
}

func TestCIFollowsTheBugBehindAFixedOne(t *testing.T) {
	s := newLoop(t)
	s.expectEarlier(1, "often-panics", nextCI, 1, "the saved failure is gone", "^    this is another bug$")
	s.expectEarlier(2, "", nextCI, 0, `panic\S+: no longer fails`)
}

func TestCIFailsForAViolationWithTheFaultsThatAreStillClaimed(t *testing.T) {
	s := newLoop(t)
	s.withoutFreshFaults()
	s.expectEarlier(1, "unsynced assumes-power panics-at-restart", nextCI, 1, "fails differently: panic")

	s = newLoop(t)
	s.expectEarlier(1, "unsynced assumes-power often-panics", nextCI, 1, "excluded: .*; another bug.*: panic")
}

func TestCINamesEarlierFailuresWithoutAConclusion(t *testing.T) {
	s := newLoop(t)
	table := s.store.table(revision{"unsynced": true})
	plan := tool.NewPlan(table)
	plan.Shard = harness.Whole
	plan.Triage.Dir = filepath.Join(s.dir, "out")
	plan.Earlier.Time = -1 // it has already ended
	plan.Earlier.OnConclusion = func(string) {}
	r := tool.Drive(t.Context(), table, plan)
	if len(r.Checks) != 1 || r.Checks[0].Status() != tool.ResultUnknown ||
		!strings.Contains(r.Text(), lostCase+": not finished") {
		t.Errorf("without time:\n%s", r.Text())
	}

	s.edit(lostCase, "^seed .*", "seed none")
	s.expectEarlier(1, "", nextCI, 3, lostCase+": unreadable: .*none.*to dismiss it, delete ",
		"1 earlier case has no verdict")
	for _, damaged := range []string{"{", "null", `{"Scenario":"store/faulty","Shard":{"Index":5,"Of":1}}`} {
		s.edit("out/.reported/"+filepath.Base(lostCase)+".json", ".+", damaged)
		s.expectEarlier(1, "", nextCI, 3, lostCase+": unreadable: its record")
	}
}

func TestCITellsTheRegressionsOfOneBugOnce(t *testing.T) {
	setUpLives(t)
	s := &story{T: t, store: drawerStore, dir: t.TempDir()}
	for seed := range 8 {
		s.expect("", fmt.Sprint("save store/faulty -o DIR/cases/ --seed ", seed+1), 0, "clean")
	}
	s.withoutFreshFaults()
	for _, flags := range []string{" --shrink-time 0", ""} {
		out := s.expect("unsynced", nextCI+flags, 1, "8 saved cases have regressed", "7 more saved cases fail alike",
			"^first failure: store-faulty-1:")
		if strings.Count(out, "REGRESSION") != 1 || strings.Contains(out, "mismatch") {
			t.Errorf("want one report without mismatches:\n%s", out)
		}
	}

	table := s.store.table(revision{"unsynced": true})
	plan := tool.NewPlan(table)
	plan.Triage.Workers = 1
	files, _ := scenarios.CaseFiles(filepath.Join(s.dir, "cases"))
	for _, file := range files {
		plan.Result.Checks = append(plan.Result.Checks, &scenarios.ResultCheck{File: file, IsUnfinished: true})
	}
	before := 0
	plan.OnFirst = func(string) { before = plan.Result.Runs() }
	if all := tool.Drive(t.Context(), table, plan).Runs(); before != 1 || all != 8 {
		t.Errorf("the first report came after %d of %d cases, want 1 of 8", before, all)
	}
}

func TestReplayTellsExitsApartByTheirMessages(t *testing.T) {
	setUpLives(t)
	s := &story{T: t, store: drawerStore, dir: t.TempDir()}
	script := filepath.Join(s.dir, "faults.txt")
	if err := os.WriteFile(script, []byte("1s call put x 1\n3s crash n1 for 1s\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	const save = "save store/calm --faults @DIR/faults.txt -o DIR/exit.txtar"
	s.expect("exits exits-at-restart", save, 0, "exit:main.main")
	const replay = "replay --workers 1 DIR/exit.txtar"
	s.expect("exits often-exits", replay, 4, `the saved failure is gone: `, `: open: the file is locked`)
	s.expect("exits exits-at-restart often-exits", replay, 1, "exactly as saved")
	s.expect("exits exits-reworded", replay, 1, "exactly as saved")

	// A regression case guards against every exit.
	s.expect("exits", "save DIR/exit.txtar -o DIR/guard.txtar", 0, "guards against exit:main.main")
	s.expect("exits often-exits", "replay --workers 1 DIR/guard.txtar", 1, "exit:main.main")
}
