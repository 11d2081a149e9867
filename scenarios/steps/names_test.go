package steps_test

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"pgregory.net/rapid"

	"schism/scenarios"
	"schism/scenarios/rapidtest"
	"schism/scenarios/steps"
	"schism/sim"
)

func readAfterRestart(c *steps.Cluster) {
	c.Put("k0", "1")
	c.Fault("crash all")
	c.Fault("restart all")
	c.Get("k0")
}

// No seed of register/calm has a crash, so each would replay as valid.
func TestFailureIsNotNamedByASeedThatPasses(t *testing.T) {
	c := newChild(t, func() {
		s := modeOf("broken")
		written := s.WithFaults("1s call put k0 1; 2s crash all; 3s restart all; 4s call get k0")
		quick := scenarios.WithShrinking(20)
		switch os.Getenv("ENTRANCE") {
		case "Run":
			steps.Run(t, s, func(_ *testing.T, c *steps.Cluster) { readAfterRestart(c) }, quick)
		case "Check":
			steps.Check(t, s, func(_ *rapid.T, c *steps.Cluster) { readAfterRestart(c) }, quick)
		case "WithFaults":
			scenarios.HuntEach(t, scenarios.Table{written}, quick)
		case "copy":
			changed := *s
			changed.Plan = scenarios.Scripted("2s crash all\n3s restart all")
			changed.HealAt = written.HealAt
			scenarios.HuntEach(t, scenarios.Table{&changed}, quick)
		case "CheckCases":
			rapidtest.CheckCases(t, written, rapid.Just(scenarios.DrawCase(written, 1, sim.NewSeeded(1))), quick)
		}
	})

	const pair = `register/calm,? (shrunk from )?seed \d|register-calm-\d`
	for _, tt := range []struct{ entrance, want string }{
		{"Run", `register/calm in Test\w+ with seed 1 fails`},
		{"Check", `register/calm in Test\w+ with -rapid.seed=1 fails`},
		{"WithFaults", `VIOLATION: register/calm in Test\w+ with seed 1:`},
		{"copy", `VIOLATION: register/calm in Test\w+ with seed \d+:`},
		{"CheckCases", `Test\w+ fails with -rapid.seed=1:`},
	} {
		output := c.fails("ENTRANCE=" + tt.entrance)
		expect(t, output, tt.want, `register-calm-Test[\w-]+\.txtar`)
		reject(t, output, pair)
	}

	files, _ := filepath.Glob(filepath.Join(c.dir, "*.*"))
	for _, file := range files {
		text, err := os.ReadFile(file)
		if found := regexp.MustCompile(pair).Find(text); err != nil || found != nil {
			t.Errorf("%s: has %q, error %v", file, found, err)
		}
	}
}

func TestPrintedSeedOfRapidRepeatsAViolationAtOnce(t *testing.T) {
	c := newChild(t, func() {
		steps.Check(t, modeOf("broken"), func(t *rapid.T, c *steps.Cluster) {
			if rapid.IntRange(0, 20).Draw(t, "n") == 11 {
				readAfterRestart(c)
			}
		}, scenarios.WithShrinking(0))
	})
	c.passes("-rapid.checks=1")
	seed := regexp.MustCompile(`-rapid.seed=\d+`).FindString(c.fails("-rapid.checks=1000"))
	expect(t, c.fails(seed, "-rapid.checks=1"), "with "+seed+" fails")
}
