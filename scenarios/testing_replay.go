package scenarios

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/hunt/drive"
	"schism/scenarios/internal/hunt/testconfig"
	"schism/scenarios/internal/process/collector"
	"schism/scenarios/tool/inflight"
	"schism/sim/printable"
)

// This file chooses the cases for which a test or its user has asked, with Replay or SCHISM_CASE.

// Replay checks the case in a file, or each case in a directory, with the method Check of [CorpusCase]. The scenarios
// must be in [All]; use [Table.Replay] for your own. The test fails if a run is not valid, or if a case is not checked,
// such as one that is stale, weakened or misnamed. SCHISM_STRICT=1 also insists on the digest of a regression case. If
// another simulator has saved a case, only its result counts.
//
// In subdirectories, Replay checks the cases of the table's scenarios, and ignores all others. In the directory itself,
// a regression case runs without a property that the table lacks, and is not checked if it guards against that one.
func Replay(t TB, file string) {
	t.Helper()
	replayPath(t, file, All)
}

// replayPath is Replay with the given table.
func replayPath(t TB, path string, table Table) {
	t.Helper()
	defer collector.Relax()()
	if info, err := os.Stat(path); err != nil || !info.IsDir() {
		replayFile(t, path, table)
		return
	}
	files, misnamed, err := corpus.CasesIn(path, drive.Lookup{Finder: table, All: table}.Has)
	if err != nil {
		t.Fatalf("%v", err)
	}
	for _, m := range misnamed {
		t.Errorf("%s", printable.Log(notChecked(m.File, m.Reason)))
	}
	if len(files) == 0 {
		t.Fatalf("there is no case in %s", path)
	}

	for _, file := range files {
		replay := func(t TB) {
			t.Helper()
			if _, err := corpus.ReadCase(file, table.findWithProperty); missingProperty(err) != "" {
				replayUnderProperties(t, file, table, err)
			} else {
				replayFile(t, file, table)
			}
		}
		if parent, ok := t.(*testing.T); ok {
			name, _ := filepath.Rel(path, file) // the file is below path
			parent.Run(filepath.ToSlash(name), func(t *testing.T) { t.Helper(); replay(t) })
		} else {
			replay(t)
		}
	}
}

// replayFile checks the case in one file.
func replayFile(t TB, file string, table Table) {
	t.Helper()
	c, err := corpus.ReadCase(file, table.findWithProperty)
	if err != nil {
		t.Fatalf("%v", err)
	}
	test := &caseTest{t: t, flight: watchTest(t, testconfig.CallingPackage())}
	test.fatal(test.replay(&CorpusCase{File: file, Case: c}))
}

// replayUnderProperties runs the case of a missing property without it, and under those that the table has for its
// scenario. missing is the error of reading the case.
func replayUnderProperties(t TB, file string, table Table, missing error) {
	t.Helper()
	test := &caseTest{t: t, flight: watchTest(t, testconfig.CallingPackage()), drawsFaults: true}
	isChecked := false
	for _, s := range table {
		if k, err := corpus.ReadFor(file, s); err == nil && k.FormerName != "" {
			test.fatal(test.underProperty(k, s))
			isChecked = isChecked || !k.NeedsOtherProperty()
		}
	}
	if !isChecked {
		test.fatal(notChecked(file, corpus.OnlyWithProperty(missingProperty(missing))+"; "+afterRename))
	}
}

// skipper is a test that can be skipped.
type skipper interface{ Skipf(string, ...any) }

// replayedIn has a key for each test that has replayed the case in SCHISM_CASE.
var replayedIn sync.Map

// replayRequested checks the case in that file if it belongs to a scenario of the table. Otherwise it skips the test,
// or returns false; see [caseTest.leaveRequested].
func (c *caseTest) replayRequested(file string, table Table) (isReplayed bool) {
	c.t.Helper()
	reason := corpus.ErrOtherScenario
	for _, s := range table {
		switch k, err := corpus.ReadFor(file, s); {
		case errors.Is(err, corpus.ErrOtherScenario):
			reason = err
		case err != nil:
			c.t.Fatalf("%v", err)
		case k.FormerName == "":
			replayedIn.Store(c.t, true)
			c.fatal(c.replay(&k.CorpusCase))
			return true
		default:
			c.fatal(c.underProperty(k, s))
			reason = fmt.Errorf("the case is of %s, and its original run does not fail this test; %s", k.FormerName,
				afterRename)
		}
	}
	c.leaveRequested(reason)
	return false
}

// leaveRequested skips a test that cannot replay the case. But the command of a failure names its test, and that may
// have several hunts. If the first of them skipped the test, the command would pass. So such a test goes on, and is
// skipped at its end unless a later hunt has replayed the case.
func (c *caseTest) leaveRequested(reason error) {
	c.t.Helper()
	t, canSkip := c.t.(skipper)
	if !canSkip {
		c.t.Fatalf("%v", reason)
		return
	}

	pattern := flag.Lookup("test.run")
	later, canWait := c.t.(CleanupTB)
	if !canWait || pattern == nil || pattern.Value.String() != inflight.TestPattern(c.t.Name()) {
		t.Skipf("%v", reason)
		return
	}
	later.Cleanup(func() {
		if _, isReplayed := replayedIn.LoadOrStore(c.t, true); !isReplayed && !later.Failed() {
			t.Skipf("%v", reason)
		}
	})
}
