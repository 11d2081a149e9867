//go:build expensive

package saved_test

import (
	"cmp"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/steps"
)

// This file has the rules for edited tests that the table in edits_test.go does not show.

func (r result) expect(t *testing.T, fails bool, pattern string) {
	t.Helper()
	if r.fails != fails || !regexp.MustCompile(pattern).MatchString(r.text) {
		t.Errorf("%s: fails is %v; want %v, and %q in\n%s", r.entrance, r.fails, fails, pattern, r.text)
	}
}

// asOlderCase removes the lines that earlier releases did not write.
func asOlderCase(t *testing.T, file string) {
	t.Helper()
	rewrite(t, file, "(?m)^(assumes|startup|fields) .*\n", "")
}

func TestCaseMovesOnceWithTheStartup(t *testing.T) {
	for _, isOlder := range []bool{false, true} {
		file := keep(t, savedCase(t, "loss"))
		before, err := scenarios.Table{cellProject("").hosted()}.ReadCase(file)
		if err != nil {
			t.Fatal(err)
		}
		if isOlder {
			asOlderCase(t, file)
		}

		p := cellProject("")
		p.system.Startup += 2 * time.Second
		for range 2 {
			c, err := scenarios.Table{p.hosted()}.ReadCase(file)
			if err != nil {
				t.Fatal(err)
			}
			moved := c.Schedule[0].When.After - before.Schedule[0].When.After
			movedOriginal := c.Guard.Original.Schedule[0].When.After - before.Guard.Original.Schedule[0].When.After
			if moved != 2*time.Second || movedOriginal != moved {
				t.Errorf("older %v: the runs have moved by %v and %v, want 2s", isOlder, moved, movedOriginal)
			}
			save(t, p.hosted(), file)
		}
	}
}

func TestFaultThatAUserMovesIntoTheStartupIsRefused(t *testing.T) {
	file := keep(t, savedCase(t, "loss"))
	rewrite(t, file, "-- schedule --\n", "-- schedule --\n1ms crash n1\n")
	tryEntrances(t, cellProject("").hosted(), file)[1].expect(t, true, "comes while the cluster forms")

	rewrite(t, file, "startup 1s", "startup soon")
	tryEntrances(t, cellProject("").hosted(), file)[1].expect(t, true, "startup: want a duration")
}

func TestFastModeWeakensACaseUntilItsFileHasTheClaim(t *testing.T) {
	fast := cellProject("unsynced")
	fast.scenario.Plan = nil
	fast.system.Assumes = nemesis.TakesUnsynced
	for _, isOlder := range []bool{false, true} {
		file := keep(t, savedCase(t, "loss"))
		if isOlder {
			asOlderCase(t, file)
		}
		for _, r := range tryEntrances(t, fast.hosted(), file) {
			r.expect(t, true, `weakened: it passes only without its fault "crash.*does not claim.*a separate name`)
		}

		followAdvice(t, fast.hosted(), file)
		save(t, fast.hosted(), file)
		for _, r := range tryEntrances(t, fast.hosted(), file) {
			if r.fails {
				t.Errorf("after the save, %s complains: %s", r.entrance, r.text)
			}
		}
		hunt(t, cellProject("unsynced").hosted()).expect(t, true, "is back") // the file has kept its fault
	}
}

func TestAdviceEndsALostNeed(t *testing.T) {
	for _, need := range []string{"needs mark unreached", "needs faults 9", "needs check System.Observers"} {
		t.Run(need, func(t *testing.T) {
			file := keep(t, savedCase(t, "loss"))
			rewrite(t, file, "(?m)^needs faults .*", need)
			followAdvice(t, cellProject("").hosted(), file)
		})
	}
}

func TestNoEditIsAdvisedForACheckThatTheViolationImplies(t *testing.T) {
	p := origins["stuck"].project(false)
	p.system.SafetyOnly = true
	file := keep(t, savedCase(t, "stuck"))
	for range 2 {
		tryEntrances(t, p.hosted(), file)[2].expect(t, true, "restore that check in the test, or delete the case")
		rewrite(t, file, "(?m)^needs check .*\n", "")
	}
}

func TestSavingAPassingCaseGivesUpNoFault(t *testing.T) {
	p := cellProject("")
	p.scenario.Plan = nil
	p.system.Assumes = nemesis.TakesUnsynced
	file := keep(t, savedCase(t, "loss"))
	save(t, p.hosted(), file)
	p.bug = "unsynced"
	tryEntrances(t, p.hosted(), file)[2].expect(t, true, "weakened")
}

func TestSaveRefusesACaseUntilItNamesANewField(t *testing.T) {
	edited := func(hasBug bool) *scenarios.Scenario {
		p := origins["retry"].project(hasBug)
		gainField(p)
		return p.hosted()
	}
	for _, tt := range []struct {
		name, pattern, replacement string
		isRefused, catchesBug      bool
	}{
		{"no edit", "^$", "", true, false},
		{"the first save after the fix", "(?m)^expect clean", "expect linearizability", true, false},
		{"only the original run", `(?s)(-- original/workload --.*?\{)`, "${1}Adds:true ", true, false},
		{"the value of the bug", `\{Amount:`, "{Adds:true Amount:", false, true},
		{"zero", `\{Amount:`, "{Adds:false Amount:", false, false},
		{"the line fields", "(?m)^fields .*", "$0 op.Adds", false, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			file := keep(t, savedCase(t, "retry"))
			rewrite(t, file, tt.pattern, tt.replacement)
			old := read(t, file)

			t.Setenv("SCHISM_SAVE", "1")
			r := observe(t, "Replay", func(tb scenarios.TB) { scenarios.Table{edited(false)}.Replay(tb, file) })
			t.Setenv("SCHISM_SAVE", "")
			if tt.isRefused {
				r.expect(t, true, `not saved, since .* the field op.Adds; write "Adds:VALUE"`)
			} else {
				r.expect(t, false, "^$")
			}
			if isUntouched := read(t, file) == old; isUntouched != tt.isRefused {
				t.Errorf("the file is untouched: %v", isUntouched)
			}
			if tt.catchesBug {
				hunt(t, edited(true)).expect(t, true, "is back")
			}
		})
	}
}

func TestStrictInsistsOnTheRunOnlyInReplay(t *testing.T) {
	t.Setenv("SCHISM_STRICT", "")
	file := keep(t, savedCase(t, "setting"))
	t.Setenv("SCHISM_STRICT", "1")
	p := origins["setting"].project(false)
	p.system.Startup += time.Second
	results := tryEntrances(t, p.hosted(), file)
	results[0].expect(t, false, "^$")
	results[1].expect(t, true, "stale: .*moved with System.Startup")
}

func TestViolationCountsWithoutARepetition(t *testing.T) {
	for _, tt := range []struct {
		name string
		// failing is the number of the only run with the bug.
		failing int
		fails   bool
		want    string
	}{
		{"the first run", 1, true, "(?s)VIOLATION.*NOT DETERMINISTIC.*is back"},
		{"a variant", 2, true, "(?s)VIOLATION.*NOT DETERMINISTIC.*in a variant"},
		{"no run", 0, false, "^$"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			keep(t, savedCase(t, "observed"))
			p := origins["observed"].project(false)
			runs := 0
			p.system.Setup = func(*scenarios.Run) scenarios.System {
				runs++
				p.bug = ""
				if runs == tt.failing {
					p.bug = "mute"
				}
				return scenarios.System{}
			}
			hunt(t, p.hosted()).expect(t, tt.fails, tt.want)
		})
	}
}

func TestEachModeOfASystemGetsTheVariants(t *testing.T) {
	keep(t, savedCase(t, "observed"))
	p := origins["observed"].project(false)
	bug, runs := "", 0
	p.system.Setup = func(*scenarios.Run) scenarios.System {
		runs++
		p.bug = ""
		if runs > 2 { // both modes have the same own run
			p.bug = bug
		}
		return scenarios.System{}
	}

	s := p.hosted()
	hunt(t, s).expect(t, false, "^$")
	bug, runs = "mute", 0
	hunt(t, s).expect(t, true, "in a variant of the case")
}

func TestOtherPropertyJudgesOnlyTheOriginalRun(t *testing.T) {
	file := keep(t, savedCase(t, "property"))
	p := origins["property"].project(false)
	p.properties = nil
	atLeast := func(ops int) func(*scenarios.Report) error {
		return func(r *scenarios.Report) error {
			if len(r.History) < ops {
				return os.ErrInvalid
			}
			return nil
		}
	}

	hunt(t, p.hosted().WithProperty("busy", atLeast(8))).expect(t, false, "^$")
	rewrite(t, file, "no-loss", "retired")
	hunt(t, p.hosted().WithProperty("busy", atLeast(8))).expect(t, false, "^$")
	hunt(t, p.hosted().WithProperty("busy", atLeast(1000))).expect(t, true, "busy in the original run")
	calm := p.hosted().WithFaults("1s heal").WithProperty("busy", atLeast(1000))
	hunt(t, calm).expect(t, false, "^.*fails with seed 1: busy; saving it\n$")

	keep(t, read(t, file))
	inSteps := func(scenarios.TB) { steps.Start(t, p.hosted().WithProperty("calm", isCalm)) }
	observe(t, "steps", inSteps).expect(t, false, "^$")
}

func isCalm(r *scenarios.Report) error {
	if r.Restarts > 0 {
		return os.ErrInvalid
	}
	return nil
}

func TestNoPropertyExcusesAViolationOfAnOwnCheck(t *testing.T) {
	for _, tt := range []struct{ name, saved, tested string }{
		{"added", "", "new"},
		{"renamed", "+old", "new"},
		{"removed", "+old", ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			file := keep(t, savedCase(t, "loss"))
			rewrite(t, file, "(?m)^scenario .*", "${0}"+tt.saved)
			for bug, want := range map[string]string{"": "^$", "unsynced": "linearizability is back"} {
				s := cellProject(bug).hosted().WithFaults("1s heal")
				if tt.tested != "" {
					s = s.WithProperty(tt.tested, func(*scenarios.Report) error { return nil })
				}
				replay := func(tb scenarios.TB) { scenarios.Table{s}.Replay(tb, scenarios.CasesDir) }
				hunt(t, s).expect(t, bug != "", want)
				observe(t, "Replay", replay).expect(t, bug != "", want)
			}
		})
	}
}

func TestSavingWithFewerServersKeepsAnUnclaimedFault(t *testing.T) {
	file := keep(t, savedCase(t, "five"))
	p := cellProject("unsynced")
	p.scenario.Plan = nil
	p.system.Assumes = nemesis.TakesUnsynced
	tryEntrances(t, p.hosted(), file)[2].expect(t, true, `without its fault "crash[^"]*" and its size of 5`)

	followAdvice(t, p.hosted(), file)
	hunt(t, cellProject("unsynced").hosted()).expect(t, true, "is back")
}

func TestNoCasePassesUnchecked(t *testing.T) {
	const (
		conflict = "<<<<<<< ours\n$0\n=======\nseed 2\n>>>>>>> theirs"
		unknown  = "scenario other/calm"
	)
	for _, tt := range []struct {
		name, file, pattern, replacement, bug string
		// inHunt and inReplay match the failures, and are "" for a pass.
		inHunt, inReplay string
	}{
		{name: "intact", file: "a/kept.txtar"},
		{name: "a backup", file: "first.txtar~"},
		{name: "a document", file: "README.md"},
		{name: "a bug in a subfolder", file: "a/b/kept.txtar", bug: "unsynced",
			inHunt: "a.b.kept.txtar: regression", inReplay: "a.b.kept.txtar: regression"},
		{name: "misnamed", file: "kept.txtar.txt", inHunt: "not checked: .*rename it", inReplay: "rename it"},
		{name: "misnamed in a subfolder", file: "a/kept.txtar.txt", inHunt: "rename it", inReplay: "rename it"},
		{name: "a conflict", file: "kept.txtar", pattern: "(?m)^seed .*", replacement: conflict,
			inHunt: "not checked: .*conflict.*correct the file", inReplay: "conflict"},
		{name: "a conflict in a subfolder", file: "a/kept.txtar", pattern: "(?m)^seed .*", replacement: conflict,
			inHunt: "conflict", inReplay: "conflict"},
		{name: "a conflict in another scenario", file: "kept.txtar", pattern: "(?m)^scenario .*",
			replacement: strings.Replace(conflict, "$0", unknown, 1), inReplay: "conflict"},
		{name: "an unknown scenario", file: "kept.txtar", pattern: "(?m)^scenario .*", replacement: unknown,
			inReplay: "unknown scenario"},
		{name: "an unknown scenario in a subfolder", file: "a/kept.txtar", pattern: "(?m)^scenario .*",
			replacement: unknown},
		{name: "weakened", file: "kept.txtar", pattern: "(?m)^guards .*", replacement: "$0\nneeds mark gone",
			inHunt: `: weakened: .* gone; .*its line "needs"`, inReplay: ": weakened"},
		{name: "not saved again", file: "kept.txtar", pattern: "expect clean", replacement: "expect linearizability",
			inHunt: "(?s)SCHISM_SAVE=1.*no longer fails", inReplay: "(?s)SCHISM_SAVE=1.*no longer fails"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			text := savedCase(t, "loss")
			first := filepath.Join(scenarios.CasesDir, "first.txtar")
			file := filepath.Join(scenarios.CasesDir, tt.file)
			if err := errors.Join(os.Rename(keep(t, text), first), os.MkdirAll(filepath.Dir(file), 0o777)); err != nil {
				t.Fatal(err)
			}
			if tt.bug != "" { // its failure would end Replay
				os.Remove(first)
			}
			write(t, file, text)
			rewrite(t, file, cmp.Or(tt.pattern, "^$"), tt.replacement)

			s := cellProject(tt.bug).hosted()
			hunt(t, s).expect(t, tt.inHunt != "", cmp.Or(tt.inHunt, "^$"))
			observe(t, "Replay", func(tb scenarios.TB) {
				scenarios.Table{s}.Replay(tb, scenarios.CasesDir)
			}).expect(t, tt.inReplay != "", cmp.Or(tt.inReplay, "^$"))
		})
	}
}

func TestCaseOutlastsAFolderThatCannotBeWritten(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	blocked := keep(t, "no folder")
	t.Chdir(filepath.Dir(blocked))
	observe(t, "Hunt", func(tb scenarios.TB) {
		scenarios.Hunt(tb, cellProject("mute").hosted(), scenarios.WithArtifacts("kept.txtar/out"))
	}).expect(t, true, "(?s)the case is in the temporary folder.*SCHISM_CASE="+regexp.QuoteMeta(os.TempDir()))
}

func TestHuntRefusesASizeThatTheFaultsCannotHave(t *testing.T) {
	for name := range strings.FieldsSeq("etcd/lease-reads raft/kv/bridge raft/kv/standard raft/kv/split-2-2-1") {
		observe(t, name, func(tb scenarios.TB) {
			scenarios.Hunt(tb, scenarios.Must(name).WithServers(3))
		}).expect(t, true, "its faults need another number of servers, so give your own with WithFaults")
	}
}
