//go:build expensive

package systemtest

import (
	"errors"
	"os"
	"strings"
	"testing"

	"schism/scenarios"
)

// TestCaseOfAPropertyGuardsItsOwnTest follows a failure of a property, which no table has, to its regression case.
func TestCaseOfAPropertyGuardsItsOwnTest(t *testing.T) {
	t.Chdir(t.TempDir())
	table := fixed.table()
	isBroken := true
	s := table[0].WithProperty("no-restart", func(r *scenarios.Report) error {
		if isBroken && r.Restarts > 0 {
			return errors.New("a server has restarted")
		}
		return nil
	})
	hunt := func(test *spy) {
		scenarios.Hunt(test, s, scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: 1}),
			scenarios.WithArtifacts(scenarios.CasesDir))
	}
	replay := func(test *spy) { table.Replay(test, scenarios.CasesDir) }
	expect := func(want string, test func(*spy)) {
		t.Helper()
		if got := spyOn(t, test); !strings.Contains(got, want) {
			t.Fatalf("want %q:\n%s", want, got)
		}
	}
	expect("\nreplay   SCHISM_CASE=", hunt)
	expect("move the case into a subfolder", replay)
	file := must(scenarios.CaseFiles(scenarios.CasesDir))[0]
	expect("add the result of WithProperty", func(test *spy) { table.Replay(test, file) })

	t.Setenv("SCHISM_CASE", file)
	expect("fails as saved: no-restart", hunt)
	isBroken = false
	t.Setenv("SCHISM_SAVE", "1")
	expect("PASS", hunt)
	t.Setenv("SCHISM_SAVE", "")
	t.Setenv("SCHISM_CASE", "")
	expect("PASS", hunt)

	isBroken = true
	hunt = func(test *spy) { // a hunt of one seed would report a failing case only after that seed
		scenarios.Hunt(test, s, scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: 2}))
	}
	expect("regression: no-restart is back", hunt)
	expect("add the result of WithProperty", replay)

	isBroken = false
	damaged := strings.Replace(string(must(os.ReadFile(file))), "-- schedule --\n", "-- schedule --\n1s wobble\n", 1)
	if err := os.WriteFile(file, []byte(damaged), 0o666); err != nil {
		t.Fatal(err)
	}
	expect("wobble", hunt)
}
