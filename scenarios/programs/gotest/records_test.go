package gotest

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"schism/checker"
)

func recordOf(test string) *record {
	return &record{caseFile: newRecord(test, "a reason"), file: "r.txtar"}
}

func TestReasonOfARecordedTestIsPrintedOnlyOnRequest(t *testing.T) {
	for flags, want := range map[string]int{"": 0, "-v": 1, "-json": 1} {
		s, _ := tableSuite(t, flags)
		s.records = []*record{recordOf("TestA")}
		v := &verdict{name: "TestA/x", status: notSimulated, notes: notes{"a reason"}}
		s.applyRecords(v)
		if v.status != recorded || len(v.notes) != want {
			t.Errorf("%q: got %v with the notes %q", flags, v.status, v.notes)
		}
	}
}

func TestRecordIsObsoleteOnlyAfterACompleteCall(t *testing.T) {
	for _, c := range []struct {
		flags, recorded string
		// result is that of TestA and of the code outside the tests.
		result       status
		isUsed, want bool
	}{
		{recorded: "TestA", result: passed, want: true},
		{recorded: "TestA", result: known, want: true},
		{recorded: "TestA", result: failed},
		{recorded: "TestA", result: passed, isUsed: true},
		{recorded: "TestA", result: passed, flags: "-run A"},
		{recorded: "TestA", result: passed, flags: "-skip B"},
		{recorded: "TestA", result: passed, flags: "-short"},
		{recorded: "TestA", result: passed, flags: "-case a.txtar"},
		{recorded: "TestA", result: passed, flags: "-seed 1"},
		{recorded: "TestA", result: passed, flags: "-shard 1/2"},
		{recorded: "TestB", result: passed},
		{recorded: "TestDeleted", result: passed, want: true},
		{recorded: togetherName, result: failed, want: true},
		{recorded: togetherName, result: failed, flags: "-together"},
		{recorded: togetherName, result: passed, flags: "-together", want: true},
	} {
		s, _ := tableSuite(t, c.flags)
		if s.caseName != "" {
			s.shownCase = loadCase()
		}
		r := recordOf(c.recorded)
		r.isUsed = c.isUsed
		s.records = []*record{r}
		s.noteForRecords(&verdict{name: "TestA", status: c.result})
		s.noteForRecords(&verdict{name: togetherName, status: c.result})
		if got := s.isObsolete(r); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

func TestSubtestsShareARecordIfNoneIsSimulated(t *testing.T) {
	// A subtest whose name is in capitals is not simulated.
	for names, want := range map[string]string{"X Y": "[TestA]", "X": "[TestA/X]", "X Y z": "[TestA/X TestA/Y]"} {
		v := &verdict{name: "TestA"}
		for name := range strings.FieldsSeq(names) {
			sub := &verdict{name: "TestA/" + name}
			if name == strings.ToUpper(name) {
				sub.obstacle = "a reason"
			}
			v.subtests = append(v.subtests, sub)
		}
		var got []string
		for _, c := range v.unrecorded() {
			got = append(got, c.test)
		}
		if fmt.Sprint(got) != want {
			t.Errorf("%s: got %v, want %s", names, got, want)
		}
	}
}

func TestRemovalFailsOnlyIfTheFileRemains(t *testing.T) {
	dir := t.TempDir()
	writeFile(t, filepath.Join(dir, "full", "a.txtar"), nil)
	writeFile(t, filepath.Join(dir, "a.txtar"), nil)
	for name, wantError := range map[string]bool{"a.txtar": false, "missing.txtar": false, "full": true} {
		s, out := tableSuite(t, "")
		err := s.remove(filepath.Join(dir, name), "a reason")
		if (err != nil) != wantError || strings.HasPrefix(out.String(), "removed: ") == wantError {
			t.Errorf("%s: got %v and %q", name, err, out)
		}
	}
}

func TestRecordedPackagePassesUnlessARegressionCaseShouldRun(t *testing.T) {
	for name, c := range map[string]struct {
		flags                 string
		saved                 *savedCase
		isRecorded, hasOutput bool
		want                  checker.Verdict
	}{
		"no record":             {"", loadCase(), false, true, checker.Unknown},
		"a known failure":       {"", loadCase(), true, false, checker.Valid},
		"-v":                    {"-v", loadCase(), true, true, checker.Valid},
		"-json":                 {"-json", loadCase(), true, true, checker.Valid},
		"a regression case":     {"", loadCase().asFixed(), true, false, checker.Unknown},
		"one that is not asked": {"-run TestB", loadCase().asFixed(), true, false, checker.Valid},
		"one that needs a flag": {"", loadCase().asFixed().savedWith("-race"), true, false, checker.Unknown},
	} {
		s, out := tableSuite(t, c.flags, c.saved)
		if c.isRecorded {
			s.records = []*record{recordOf(togetherName)}
		}
		got, err := s.giveUpSimulating("the output", "a reason")
		if err != nil || got != c.want || strings.Contains(out.String(), "the output") != c.hasOutput {
			t.Errorf("%s: got %v, %v, want %v:\n%s", name, got, err, c.want, out)
		}
	}
}
