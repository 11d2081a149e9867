//go:build expensive

package command_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"schism/checker"
	"schism/cmd/schism/command"
	"schism/scenarios"
	"schism/sim"
)

// story is a fixed life of a case, for the wording and the exit codes that the property leaves open.
type story struct {
	*testing.T
	store bugStore
	dir   string
}

// newStory saves a failure of the store's bug with the given index as bug.txtar, and its regression case in cases.
func newStory(t *testing.T, store bugStore, bug int, moreFaults string) *story {
	setUpLives(t)
	s := &story{T: t, store: store, dir: t.TempDir()}
	b := store.bugs[bug]
	args := []string{"hunt", "store/calm", "--faults", b.faults + moreFaults + "; 3s recover", "--seeds", "1-20",
		"--workers", "1", "--artifacts", s.dir}
	_, out, _ := command.Execute(t.Context(), store.table(revision{b.name: true}), args...)
	files, _ := scenarios.CaseFiles(s.dir)
	if len(files) == 0 {
		t.Fatal("the hunt has saved no failure:\n", out)
	}

	// The exit code depends on whether the search has finished. The next command fails without its result.
	s.expect(b.name, "shrink DIR/"+filepath.Base(files[0])+" --runs 40 --time 0 --workers 1 -o DIR/bug.txtar", 0)
	s.expect("", "save DIR/bug.txtar -o DIR/cases/", 0, "guards against "+regexp.QuoteMeta(b.id)+"$")
	return s
}

// expect runs a command in the revision with the given words. DIR stands for the folder of the story. It returns
// the standard output.
func (s *story) expect(words, line string, code int, patterns ...string) string {
	s.Helper()
	r := revision{}
	for word := range strings.FieldsSeq(words) {
		r[word] = true
	}
	args := strings.Fields(line)
	for i := range args {
		args[i] = strings.ReplaceAll(args[i], "DIR", s.dir)
	}

	got, stdout, stderr := command.Execute(s.Context(), s.store.table(r), args...)
	for _, pattern := range patterns {
		if got != code || !regexp.MustCompile("(?m)"+pattern).MatchString(stderr+stdout) {
			s.Errorf("%s with %q: want exit code %d and %q, got %d and\n%s%s", line, words, code, pattern, got, stderr,
				lastLines(stdout, 30))
		}
	}
	return stdout
}

// edit replaces the matches of a pattern in a file.
func (s *story) edit(name, pattern, replacement string) {
	file := filepath.Join(s.dir, name)
	text, err := os.ReadFile(file)
	edited := regexp.MustCompile("(?m)"+pattern).ReplaceAllString(string(text), replacement)
	if err != nil || edited == string(text) {
		s.Fatalf("%s has no %q: %v", name, pattern, err)
	}
	if err := os.WriteFile(file, []byte(edited), 0o666); err != nil {
		s.Fatal(err)
	}
}

const storyFlags = " --corpus DIR/cases --artifacts DIR/out --seeds-per-scenario 2 --workers 1 --shrink-time 0"

func TestCIAccountsForEveryCase(t *testing.T) {
	s := newStory(t, machineStore, 0, "")
	const ci = "ci store/calm" + storyFlags
	s.expect("", ci, 0, "^corpus  1 case, 1 passed")
	s.expect("unsynced", ci, 1, "1 saved case has regressed")
	s.expect("renamed", ci, 3, `1 saved case is weakened.*: unknown\n\z`)
	s.expect("", ci+" --shard 2/2", 0, "1 saved case of other shards", "1 saved case is skipped")
	s.expect("", "ci store/faulty"+storyFlags, 0, "1 saved case of scenarios that were not chosen")

	s.edit("cases/bug.txtar", "^digest .*", "digest 0123456789abcdef")
	s.expect("", ci, 0, "1 passed")

	s.edit("cases/bug.txtar", "^scenario .*", "scenario store/calm+mine")
	s.expect("", ci, 3, "with the property mine", `1 saved case is skipped.*: unknown\n\z`)

	s.edit("cases/bug.txtar", "^scenario .*", "scenario store/gone")
	s.expect("", ci, 3, "unreadable")
}

func TestCaseNeedsItsSettingsAndItsPromise(t *testing.T) {
	s := newStory(t, machineStore, 0, "")
	const lost = `the test no longer has its setting "mode fast"`
	s.expect("unsynced modeless", "replay DIR/bug.txtar", 4, "no verdict: .*"+lost)
	s.expect("unsynced modeless", "replay DIR/cases", 3, "weakened: "+lost)
	s.expect("unsynced modeless", "save DIR/cases -o DIR/cases", 2, "not saved, since "+lost)
	s.expect("unsynced renamed", "replay DIR/cases", 1, "violation: linearizability")
	s.expect("unsynced may-lose", "replay DIR/cases", 3, "weakened: it needs the level linearizable, under which")

	// A fix may remove an option, so only the first save drops its setting.
	s.expect("renamed", "save DIR/bug.txtar -o DIR/first.txtar", 0, "drops a need: "+lost)
	s.expect("renamed", "replay DIR/first.txtar --strict", 0, "passed")

	s.edit("bug.txtar", "^guards", "setting go.rcae on\nguards")
	s.expect("unsynced", "replay DIR/bug.txtar", 1, `exactly as saved; .*"go.rcae on"`)
}

func TestSaveIntoADirectoryReplacesOnlyTheSameCase(t *testing.T) {
	s := newStory(t, machineStore, 1, "")
	const save = "save DIR/bug.txtar -o DIR/cases"
	s.expect("", save, 0, `cases.bug\.txtar: clean`)

	s.edit("bug.txtar", "^seed .*", "seed 77")
	s.expect("", save, 0, `cases.bug-2\.txtar: clean`)
	s.expect("", save, 0, `cases.bug-2\.txtar: clean`)
	s.expect("", save+" --guards other", 0, `cases.bug-2\.txtar: clean`)
	s.expect("", save, 0, `cases.bug-3\.txtar: clean`)
	s.expect("", save+"/bug.txtar", 0, `cases.bug\.txtar: clean`)
}

func TestKnownFindingFailsNoOtherCase(t *testing.T) {
	s := newStory(t, machineStore, 1, "; "+machineStore.bugs[2].faults)
	s.expect("panics", "replay DIR/cases", 1, "this may be another bug")

	const known = "panics known-panics"
	const counted = `\d+ further runs had a known finding`
	s.expect(known, "replay DIR/bug.txtar", 4, "no longer fails: .*"+counted)
	s.expect(known, "ci store/calm"+storyFlags, 0, "1 passed", `had\s+a\s+known\s+finding`)
	s.expect(known+" forgets", "replay DIR/cases", 1, "is back")
	s.expect("forgets known-forgets", "replay DIR/cases", 3, "weakened: a known finding hides linearizability")

	s.edit("cases/bug.txtar", "^-- schedule --$", "$0\n1ms provoke n1 panics")
	s.expect(known, "replay DIR/cases", 3, `weakened: the known finding panic:\S+ leaves only 0 of its \d+ runs judged`)
}

func TestCasesInSubfoldersCount(t *testing.T) {
	s := newStory(t, machineStore, 0, "")
	s.expect("", "save DIR/bug.txtar -o DIR/cases/below/", 0, "clean")

	const ci = "ci store/calm" + storyFlags
	s.expect("", ci, 0, "^corpus  2 cases, 2 passed")
	s.expect("", "ci store/faulty"+storyFlags, 0, "2 saved cases of scenarios that were not chosen")
	s.expect("unsynced", ci+" --shard 2/2", 1, "1 saved case has regressed")
	s.expect("unsynced", "replay DIR/cases", 1, "below.bug.txtar: regression")

	s.edit("cases/below/bug.txtar", "^scenario .*", "scenario other/calm")
	s.expect("", "replay DIR/cases", 0, "passed")
	s.expect("", ci, 0, "^corpus  1 case, 1 passed")
}

func TestMisnamedCaseIsNotChecked(t *testing.T) {
	s := newStory(t, machineStore, 0, "")
	if err := os.Rename(filepath.Join(s.dir, "bug.txtar"), filepath.Join(s.dir, "cases", "other.txt")); err != nil {
		t.Fatal(err)
	}
	s.expect("", "replay DIR/cases", 3, "other.txt: not checked: .*rename it")
	s.expect("", "ci store/calm"+storyFlags, 3, `rename\s+it`)
	s.expect("", "ci store/faulty"+storyFlags, 0, "2 saved cases of scenarios that were not chosen")
}

func TestStrongerLevelKeepsTheEvidenceOfACase(t *testing.T) {
	store := machineStore
	store.bugs = []lifeBug{{name: "forgets", id: "level:eventual", faults: machineStore.bugs[1].faults}}
	store.system = func(r revision) scenarios.System {
		r["eventual"] = !r["local-reads"]
		return cabinetSystem(r)
	}

	s := newStory(t, store, 0, "")
	s.expect("local-reads", "replay DIR/cases", 0, "passed")
	s.expect("local-reads forgets", "replay DIR/cases", 1, "level:local-reads")
	s.expect("convergent forgets", "replay DIR/cases", 3, "weakened: it needs the level eventual")
}

func TestCaseNeedsItsLevelWithoutPromises(t *testing.T) {
	const weakened = "weakened: it needs the level linearizable"
	for _, judge := range []string{"plain", "wrapped"} {
		t.Run(judge, func(t *testing.T) {
			store := machineStore
			store.system = func(r revision) scenarios.System {
				r[unstated] = true
				y := cabinetSystem(r)
				if judge == "wrapped" {
					service := lifeWorkload(r).Service()
					builtIn := service.Judge
					service.Judge = func(h []sim.Op, b checker.Budget) []checker.Report { return builtIn(h, b) }
					y.Service = service
				}
				return y
			}

			s := newStory(t, store, 0, "")
			s.expect("unsynced may-lose", "replay DIR/bug.txtar", 4, "no verdict: .*the level linearizable")
			s.expect("unsynced may-lose", "replay DIR/cases", 3, weakened)
			s.expect("", "save store/calm --guards linearizability -o DIR/guard.txtar", 0, "guards against")
			s.expect("convergent", "replay DIR/guard.txtar", 3, weakened)

			// An older release has recorded only the judge, or no check at all.
			s.edit("cases/bug.txtar", "^needs check .*", "needs check ServiceOf.Judge")
			s.expect("may-lose", "replay DIR/cases", 0, "passed")
			s.edit("guard.txtar", "^needs check .*", "")
			s.expect("convergent", "replay DIR/guard.txtar", 3, weakened)
		})
	}
}

func TestCaseNeedsTheJudgeThatWrapsABuiltInOne(t *testing.T) {
	store := machineStore
	store.bugs = []lifeBug{{name: "rude", id: "manners", faults: "1s pause n1"}}
	store.system = func(r revision) scenarios.System {
		y := cabinetSystem(r)
		if r["unjudged"] {
			return y
		}

		service := lifeWorkload(r).Service()
		builtIn := service.Judge
		service.Judge = func(history []sim.Op, budget checker.Budget) []checker.Report {
			if r["rude"] {
				return []checker.Report{{Check: "manners", Verdict: checker.Invalid, Reason: "planted", Blocked: -1}}
			}
			return builtIn(history, budget)
		}
		y.Service = service
		return y
	}

	s := newStory(t, store, 0, "")
	s.expect("", "replay DIR/cases", 0, "passed")
	s.expect("rude unjudged", "replay DIR/cases", 3, "weakened: it needs the test's own ServiceOf.Judge")
	s.expect("rude unjudged", "replay DIR/bug.txtar", 4, "no verdict")
}

func TestWiderSettingBlindsNoCase(t *testing.T) {
	store := machineStore
	store.system = func(r revision) scenarios.System {
		r["only-fast"] = !r["wider"]
		return cabinetSystem(r)
	}
	s := newStory(t, store, 0, "")
	s.expect("unsynced wider", "replay DIR/bug.txtar", 1, "exactly as saved")
	s.expect("unsynced wider", "replay DIR/cases", 1, "is back")
	s.expect("wider", "replay DIR/cases --strict", 0, "passed")
	s.expect("unsynced modeless", "replay DIR/bug.txtar", 4, `excluded: .*"mode fast"`, "if that change is your fix")
	s.expect("unsynced modeless", "replay DIR/cases", 3, `weakened: .*"mode fast"`)
	s.expect("unsynced modeless may-lose", "replay DIR/bug.txtar", 4, "no verdict: .*the level linearizable")

	s.edit("bug.txtar", ageing.pattern, "")
	s.edit("cases/bug.txtar", ageing.pattern, "")
	s.expect("unsynced wider", "replay DIR/bug.txtar", 1, "exactly as saved")
	s.expect("unsynced wider", "replay DIR/cases", 1, `with the setting "mode fast"`)
	s.expect("unsynced wider", "shrink DIR/bug.txtar --time 0 -o DIR/small.txtar", 1, "VIOLATION")
	s.expect("unsynced wider", "save DIR/bug.txtar -o DIR/new/open.txtar", 0, "open.txtar: linearizability$")
	s.expect("unsynced wider", "ci store/calm"+storyFlags, 1, "1 case, 1 failed")
	s.expect("wider", "ci store/calm"+storyFlags, 0, "1 case, 1 passed")
	s.expect("wider", "replay DIR/new", 4, "open.txtar: no longer fails")
}
