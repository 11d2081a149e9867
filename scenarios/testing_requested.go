package scenarios

import (
	"errors"
	"flag"
	"fmt"
	"slices"
	"sync"

	"schism/scenarios/tool/inflight"
	"schism/sim/printable"
)

// This file replays the case that SCHISM_CASE names.

// errOtherScenario is the error of a case that does not belong to the current test.
var errOtherScenario = errors.New("this test does not run that scenario")

// replayedIn has a key for each test that has replayed the case.
var replayedIn sync.Map

// replayRequested checks the case in SCHISM_CASE if it belongs to a scenario of the table. Otherwise it skips the test,
// or returns false; see [testHunt.leaveRequested].
func (h *testHunt) replayRequested(table Table) (isReplayed bool) {
	h.t.Helper()
	reason := errOtherScenario
	for _, s := range table {
		c, formerName, err := caseFor(h.CaseFile, s)
		if errors.Is(err, errOtherScenario) {
			reason = err
			continue
		}

		k := &CorpusCase{File: h.CaseFile, Case: c}
		if formerName == "" {
			replayedIn.Store(h.t, true)
			replayCase(h.t, k, err)
			return true
		}
		if failure := h.underProperty(h.t, k, formerName, s); failure != "" {
			h.t.Fatalf("%s", printable.Log(failure))
		}
		reason = fmt.Errorf("the case is of %s, and its original run does not fail this test; %s", formerName,
			afterRename)
	}
	h.leaveRequested(reason)
	return false
}

// leaveRequested skips a test that cannot replay the case. But the command of a failure names its test, and that may
// have several hunts. If the first of them skipped the test, the command would pass. So such a test goes on, and is
// skipped at its end unless a later hunt has replayed the case.
func (h *testHunt) leaveRequested(reason error) {
	h.t.Helper()
	t, canSkip := h.t.(skipper)
	if !canSkip {
		h.t.Fatalf("%v", reason)
		return
	}

	pattern := flag.Lookup("test.run")
	later, canWait := h.t.(CleanupTB)
	if !canWait || pattern == nil || pattern.Value.String() != inflight.TestPattern(h.t.Name()) {
		t.Skipf("%v", reason)
		return
	}
	later.Cleanup(func() {
		if _, isReplayed := replayedIn.LoadOrStore(h.t, true); !isReplayed && !later.Failed() {
			t.Skipf("%v", reason)
		}
	})
}

// replayInPlaceOfDraws is replayRequested for [TellLast]. After a replay, it skips the rest of the test.
func (h *testHunt) replayInPlaceOfDraws() {
	h.t.Helper()
	table := Table(h.Table)
	if !h.HasOneScenario {
		table = slices.Concat(table, All)
	}
	if t, canSkip := h.t.(skipper); h.replayRequested(table) && canSkip {
		t.Skipf("%s has passed; with SCHISM_CASE no other cases are drawn", h.CaseFile)
	}
}
