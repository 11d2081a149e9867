//go:build expensive && linux

package programs_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"schism/scenarios"
	"schism/scenarios/programs"
	"schism/sim"
)

// loggingTest is a test with a name of its own, which keeps its log.
type loggingTest struct {
	*testing.T
	name, log string
}

func (l *loggingTest) Name() string                    { return l.name }
func (l *loggingTest) Logf(format string, args ...any) { l.log += fmt.Sprintf(format, args...) }

func TestOnlyEqualClustersOfPlainDataShareTheResultOfACase(t *testing.T) {
	withEnv := kv("")
	withEnv.Server.Env = []string{"MODE=other"}
	withDecoder := kv("")
	withDecoder.Decoder = func(int) programs.Decoder { return nil }
	judged := kv("").System(t)
	judged.Observers = func() []sim.Observer { return nil }

	calm := func(y scenarios.System) *scenarios.Scenario { return scenarios.Usual("shared", y)[0] }
	rows := []struct {
		name     string
		s        *scenarios.Scenario
		isShared bool
	}{
		{"the first", calm(kv("").System(t)), false},
		{"an equal cluster", calm(kv("").System(t)), true},
		{"another variable", calm(withEnv.System(t)), false},
		{"an equal variable", calm(withEnv.System(t)), true},
		{"a decoder", calm(withDecoder.System(t)), false},
		{"the same decoder", calm(withDecoder.System(t)), false},
		{"an observer", calm(judged), false},
		{"the same observer", calm(judged), false},
	}

	c, err := scenarios.CaseOf(rows[0].s.WithFaults("1s call put x 1; 2s call get x"), 1)
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(t.TempDir())
	if err := os.MkdirAll(scenarios.CasesDir, 0o777); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(scenarios.CasesDir, "kept.txtar"), c.Text(), 0o666); err != nil {
		t.Fatal(err)
	}

	for _, tt := range rows {
		test := &loggingTest{T: t, name: tt.name}
		scenarios.TellLast(test, scenarios.WithScenarios(tt.s))
		if strings.Contains(test.log, "on the same system") != tt.isShared {
			t.Errorf("%s: got the log %q", tt.name, test.log)
		}
	}
}
