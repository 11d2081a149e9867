//go:build expensive && linux

package main

import (
	"flag"
	"fmt"
	"hash/crc32"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"schism/scenarios"
)

var (
	flagSurvival = flag.Bool("schism.survival", false, "edit the programs of all survivors, which takes minutes")
	flagEdits    = flag.Uint64("schism.edits", 1, "the seed of the edits")
)

// survivor is a mistake whose cases must survive edits of its program.
type survivor struct {
	mistake string
	fix     edit
	// bypass is set if the failure must have a crash at a line. It removes the call of the code with the mistake, so
	// that the crash can miss.
	bypass edit
	// extraction moves some statements into a new function, before the drawn edits.
	extraction []edit
}

// survivors begins with the mistake that is tested without -schism.survival.
var survivors = []survivor{
	{
		mistake: "kv/marker-before-file",
		fix:     edit{"added.go", `{"data/has-index", "data/index"}`, `{"data/index", "data/has-index"}`},
		bypass:  edit{"main.go", "addIndex()", ""},
	},
	{
		mistake: "kv/removed-before-rename",
		fix:     edit{"added.go", "\tcheck(os.Remove(\"data/values\"))\n", ""},
		bypass:  edit{"main.go", "convert()", ""},
		extraction: []edit{
			{"added.go", `check(os.Rename("data/new", "data/values"))`, "publish()\n}\n\nfunc publish() {\nANCHOR"},
		},
	},
	{
		mistake: "journal/early-removal",
		fix:     edit{"journal.go", "\tif *bug == \"early-removal\" {\n\t\tremoveBefore(target)\n\t}\n", ""},
		bypass:  edit{"main.go", "{ compact() }", "{}"},
	},
	{
		mistake: "journal/deleted-key-returns",
		fix:     edit{"journal.go", "\tcase \"deleted-key-returns\":\n\t\trecords = nil\n", ""},
		bypass:  edit{"main.go", "{ compact() }", "{}"},
	},
	{
		mistake: "kv/no-directory-sync",
		fix:     edit{"main.go", "if *bug != \"no-directory-sync\" {\n\t\tfsync(\"data\")\n\t}", `fsync("data")`},
	},
	{
		mistake: "kv/sync-timeout",
		fix:     edit{"main.go", `syncFile(f, planted("sync-timeout"))`, "f.Sync(), f.Close()"},
	},
	{
		mistake: "queue/sequence-reset",
		fix:     edit{"journal.go", "\tcase \"sequence-reset\":\n\t\trecords[0].Sequence = 0\n", ""},
	},
	{
		mistake: "counter/lost-update",
		fix: edit{"main.go", "c.mu.Unlock()\n\t\tlog.Printf(\"adding %d\", n)\n\t\tc.mu.Lock()",
			`log.Printf("adding %d", n)`},
	},
	{
		mistake: "counter/ignored-fsync-error",
		fix:     edit{"main.go", `*bug != "ignored-fsync-error"`, "err != nil"},
	},
	{
		mistake: "raft/local-reads",
		fix: edit{"main.go",
			"\tcase e.Value == \"\" && *bug == \"local-reads\":\n\t\tdone <- outcome{e.Term, r.values[e.Key]}\n", ""},
	},
	{mistake: "raft/any-log-wins", fix: edit{"raft.go", ` || *bug == "any-log-wins"`, ""}},
	{mistake: "raft/unsaved-entries", fix: edit{"raft.go", "\tcase *bug == \"unsaved-entries\":\n", ""}},
}

// newCallers gives the helpers that change files another caller, which runs before the old ones. Its keys are the
// programs that have such helpers.
var newCallers = map[string][]edit{
	"kv":      {{"main.go", `values[r.PathValue("key")] = r.FormValue("v")`, "fsync(\".\")\nANCHOR"}},
	"journal": {newManifest},
	"queue":   {newManifest},
}

var newManifest = edit{"journal.go", "defer compacting.Unlock()", "ANCHOR\nreplace(\"manifest\", nil)"}

// survival counts the results of all survivors.
type survival struct {
	replays, exact int
	cases, caught  int
	// alarms counts the failures on fixed code. misses counts the passing replays in which a fault has missed its line,
	// and silent those of them that do not say so.
	alarms, misses, silent int
}

// TestCasesOfProgramsSurviveEdits takes each mistake through the life of a bug: it is found, shrunk, debugged and
// fixed, and returns after the program has been refactored.
//
//  1. A hunt finds the bug, and the failure is saved both as it is and shrunk.
//  2. Both cases are replayed after new comments, and after a log statement before one in five statements. At least
//     90 % of these replays must have the saved digest.
//  3. A patch fixes the bug, and save makes a regression case.
//  4. The program gets three of five kinds of generated edits: comments, log statements, renamed functions, moved
//     functions and unused code. -schism.edits draws other edits. One program also gets an extracted function. For
//     seven of the bugs, a helper that changes files gets a new caller. No case may fail now.
//  5. The bug returns, and at least 11 of the 12 cases must catch it.
//  6. If the case has a crash at a line, a last patch removes the call that leads there.
//
// If a replay passes although the servers' logs show that a fault has missed its line, it must call the case weakened.
func TestCasesOfProgramsSurviveEdits(t *testing.T) {
	selected := survivors[:1]
	if *flagSurvival {
		selected = survivors
	}

	var sum survival
	for _, s := range selected {
		t.Run(s.mistake, func(t *testing.T) {
			l := &bugLife{survivor: s, project: newProject(t, s.mistake), sum: &sum}
			l.seed = *flagEdits<<32 | uint64(crc32.ChecksumIEEE([]byte(s.mistake)))
			l.buggy = l.files()
			l.find()
			l.debug()
			l.repair()
			l.regress()
		})
	}

	t.Logf("%d of %d replays are exact after comments or log lines", sum.exact, sum.replays)
	t.Logf("%d of %d regression cases catch their bug; %d replays fail without it", sum.caught, sum.cases, sum.alarms)
	t.Logf("%d replays pass with a missed fault, %d of them silently", sum.misses, sum.silent)
	if 10*sum.exact < 9*sum.replays || 12*sum.caught < 11*sum.cases || sum.alarms > 0 || sum.silent > 0 {
		t.Error("want 90 % exact replays, 11 of 12 bugs caught, no failure without a bug, and no silent miss")
	}
}

// bugLife holds the state of one survivor.
type bugLife struct {
	survivor
	*project
	sum   *survival
	seed  uint64
	buggy sources
	// found is the file of the failure as the hunt has found it. shrunk is that of the small one, which becomes the
	// regression case. aims lists the lines that its faults have hit.
	found, shrunk string
	aims          []sourceLine
}

// patched returns the program with the bug after some edits.
func (l *bugLife) patched(edits ...edit) sources {
	files := maps.Clone(l.buggy)
	l.must(files.apply(l.mistake, edits))
	return files
}

// find hunts the mistake, and saves its cases. No limit depends on real time, so the cases are always the same.
func (l *bugLife) find() {
	table, err := l.target.tableIn(l.dir, initAlone)
	l.must(err)
	needsLine := l.bypass != edit{}
	if needsLine {
		table = scenarios.Table{table.Must(initAlone + "/every-line")}
	}
	options := scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 200}, Workers: 1}
	report := scenarios.HuntAll(l.t.Context(), table, options)
	if len(report.Findings) == 0 {
		l.t.Fatalf("not found in %d runs; the error of the trial run is %v", report.Runs, report.TrialError)
	}
	f := report.Findings[0]

	l.found = filepath.Join(l.temp, "found.txtar")
	l.shrunk = filepath.Join(l.temp, "shrunk.txtar")
	l.schism("save", f.Scenario, "--seed", fmt.Sprint(f.Seed), "-o", l.found)
	l.schism("shrink", l.found, "--time", "0", "--runs", "150", "-o", l.shrunk)
	l.aims = l.hits(l.withLogs("run", l.withoutOriginal()))
	l.t.Logf("run %d, %s seed %d, has %s; the shrunk case hits %v", report.Runs, f.Scenario, f.Seed, f.ID, l.aims)
	if needsLine && len(l.aims) == 0 {
		l.t.Error("the shrunk case has no fault at a line")
	}
}

// withoutOriginal returns a copy of the shrunk case that lacks the run from which it was shrunk. The report of a case
// also repeats that run, whose logs show the stalls that shrinking has removed as needless.
func (l *bugLife) withoutOriginal() string {
	text, err := os.ReadFile(l.shrunk)
	l.must(err)
	own, _, _ := strings.Cut(string(text), "-- original/")

	file := filepath.Join(l.temp, "own.txtar")
	l.must(os.WriteFile(file, []byte(own), 0o666))
	return file
}

var savedDigest = regexp.MustCompile(`(?m)^digest \w+$`)

// debug replays both failures after comments, and after log lines.
func (l *bugLife) debug() {
	for _, kind := range []refactoring{comments, logLines} {
		l.write(refactor(l.t, l.buggy, l.seed, kind))
		for _, file := range []string{l.found, l.shrunk} {
			saved, err := os.ReadFile(file)
			l.must(err)
			digest := savedDigest.Find(saved)

			r := l.schism("replay", file)
			l.sum.replays++
			if r.code == 1 && digest != nil && strings.Contains(r.text, string(digest)) {
				l.sum.exact++
			} else {
				l.t.Logf("NOT EXACT after %s: %s", kind.name, r.lastLine)
			}
		}
	}
}

// repair fixes the bug, and makes a regression case of the shrunk failure.
func (l *bugLife) repair() {
	l.commit(l.patched(l.fix))
	l.t.Log("after the fix:", l.schism("replay", l.shrunk).lastLine)
	if r := l.schism("save", l.shrunk, "-o", l.shrunk); r.code != 0 || !strings.Contains(r.text, "regression") {
		l.t.Fatal("save has made no regression case:\n", r.text)
	}
}

// regress replays the regression case after a new caller and three refactorings, without the bug and with it.
func (l *bugLife) regress() {
	var drawn []refactoring
	var names []string
	for _, i := range rand.New(rand.NewPCG(l.seed, 0)).Perm(len(refactorings))[:3] {
		drawn = append(drawn, refactorings[i])
		names = append(names, refactorings[i].name)
	}
	l.t.Log("edits:", strings.Join(names, ", "))

	run := l.schism
	if len(l.aims) > 0 {
		run = l.withLogs
	}
	replay := func(version string, edits ...edit) int {
		edits = slices.Concat(edits, l.extraction, newCallers[filepath.Dir(l.mistake)])
		l.commit(refactor(l.t, l.patched(edits...), l.seed, drawn...))
		r := run("replay", l.shrunk)
		l.t.Logf("%s: exit code %d, %s", version, r.code, r.lastLine)
		isWeakened := r.code == 3 && strings.Contains(r.lastLine, "weakened")
		if isWeakened { // its runs are valid, so it is no false alarm
			r.code = 0
		}
		if r.code == 0 && l.misses(r, l.aims) {
			l.sum.misses++
			if !isWeakened {
				l.t.Log("SILENT MISS")
				l.sum.silent++
			}
		}
		return r.code
	}

	if replay("fixed", l.fix) != 0 {
		l.sum.alarms++
	}
	l.sum.cases++
	if replay("the bug is back") == 1 {
		l.sum.caught++
	}
	if l.bypass != (edit{}) && replay("bypassed", l.fix, l.bypass) != 0 {
		l.sum.alarms++
	}
}
