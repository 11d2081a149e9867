//go:build expensive

package saved_test

import (
	"strings"
	"testing"

	"schism/scenarios"
	"schism/scenarios/harness"
)

// asOfOtherSimulator makes a case one that an earlier simulator has saved, with another run.
func asOfOtherSimulator(t *testing.T, file string) {
	t.Helper()
	rewrite(t, file, `(?m)^simulator .*`, "simulator 0")
	rewrite(t, file, `(?m)^digest .*`, "digest 0123456789abcdef")
}

func TestStrictTestJudgesACaseOfAnotherSimulatorByItsVerdict(t *testing.T) {
	t.Setenv("SCHISM_STRICT", "")
	file := keep(t, savedCase(t, "loss"))
	asOfOtherSimulator(t, file)
	t.Setenv("SCHISM_STRICT", "1")

	results := tryEntrances(t, origins["loss"].project(false).hosted(), file)
	results[0].expect(t, false, "^$")
	results[1].expect(t, false, "^$")
	results[2].expect(t, false, "passed: .*it was saved by an earlier schism")
	for _, r := range tryEntrances(t, origins["loss"].project(true).hosted(), file) {
		r.expect(t, true, "is back; it was saved by an earlier schism")
	}
}

func TestVanishedFailureOfAnotherSimulatorIsSavedOnlyOnRequest(t *testing.T) {
	file := keep(t, savedCase(t, "loss"))
	rewrite(t, file, `(?m)^expect .*`, "expect linearizability")
	asOfOtherSimulator(t, file)
	old := read(t, file)
	table := scenarios.Table{origins["loss"].project(false).hosted()}
	replay := func() result { return observe(t, "Replay", func(tb scenarios.TB) { table.Replay(tb, file) }) }

	replay().expect(t, true, "(?s)SCHISM_GUARDS=linearizability SCHISM_SAVE=1 .*not reproduced since schism changed")
	t.Setenv("SCHISM_SAVE", "1")
	t.Setenv("SCHISM_GUARDS", "linearizability")
	replay().expect(t, true, "is not saved")
	if read(t, file) != old {
		t.Error("the case has changed, although SCHISM_CASE does not name it")
	}

	t.Setenv("SCHISM_CASE", file)
	replay().expect(t, false, "^$")
	if text := read(t, file); !strings.Contains(text, "\nexpect clean\n") {
		t.Errorf("it is no regression case:\n%s", text)
	}
}

func TestPlantedBugOfAnotherSimulatorPassesCI(t *testing.T) {
	c, err := scenarios.CaseOf(scenarios.Must("raft/kv/canary"), 1)
	if err != nil {
		t.Fatal(err)
	}
	c.Simulator = harness.Simulator + 1
	c.Digest++

	k := scenarios.CorpusCase{Case: c}
	if _, mismatches, err := k.Replay(); mismatches != nil || err != nil {
		t.Errorf("got the mismatches %q and the error %v", mismatches, err)
	}
	review := k.Review()
	r, err := review.Check(t.Context())
	if err != nil || r.Status != scenarios.CaseReproduced || r.Effects().Corpus.ExitCode() != 0 {
		t.Errorf("got %+v and the error %v", r, err)
	}
}
