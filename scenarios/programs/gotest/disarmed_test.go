package gotest

import (
	"context"
	"errors"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/scenarios/programs/internal/solo"
)

func TestDisarmedPassIsConfirmedByOneRealRun(t *testing.T) {
	const (
		begins   = "=== RUN   TestA\n=== RUN   TestA/x\n"
		passes   = begins + "--- PASS: TestA (0.00s)\n    --- PASS: TestA/x (0.00s)\nPASS\n"
		fails    = begins + "    a_test.go:3: wrong\n--- FAIL: TestA (0.00s)\n    --- FAIL: TestA/x (0.00s)\nFAIL\n"
		ok       = `\Aok .*\t1 passed;`
		failure  = `^    --- FAIL: TestA/x .*\n +it passes in the simulation, but fails under go test:\n +`
		replay   = `\n +replay +go test .* -run \^TestA\$ .*\nFAIL$`
		unproven = `\Awarning: .* no allocation was counted in TestA/x \(seed 1\); `
	)
	memory := []wire.TestKind{wire.TestCountsMemory}
	outside := []wire.TestKind{wire.TestMisses, wire.TestCountsMemory}
	for _, tt := range []struct {
		name, flags string
		events      []wire.TestKind
		// plain is the output of go test, or "" if that must not run.
		plain string
		want  checker.Verdict
		out   string
	}{
		{"it is not disarmed", "", nil, "", checker.Valid, ok},
		{"it is correct", "", memory, passes, checker.Valid, ok},
		{"it allocates", "", memory, fails, checker.Invalid,
			failure + `a_test.go:3: wrong\n +reason .*memory.*` + replay},
		{"it collects", "", []wire.TestKind{wire.TestCollects}, fails, checker.Invalid, `reason .* no finalizers`},
		{"it is outrun", "", []wire.TestKind{wire.TestIsSlowed}, fails, checker.Invalid, `reason .* has outrun`},
		{"it crashes", "", memory, begins + "panic: no\nFAIL\tm\t0.1s\n", checker.Invalid,
			failure + `panic: no\n +reason`},
		{"only its parent fails", "", memory, strings.Replace(passes, "PASS", "FAIL", 1) + "FAIL\n", checker.Invalid,
			`\A--- FAIL: TestA .*\n +it passes in the simulation`},
		{"it times out", "", memory, begins + "panic: test timed out after 30s\nFAIL\n", checker.Valid,
			unproven + "under go test it has not ended within 30s$"},
		{"it is killed", "", memory, begins + "signal: killed\nFAIL\n", checker.Valid,
			unproven + "this command has not"},
		{"it does not build", "", memory, "FAIL\tm [build failed]\n", checker.Valid,
			unproven + "this command has not"},
		{"it skips itself", "", memory, "--- SKIP: TestA (0.00s)\n", checker.Valid, unproven + "go test skips it"},
		{"the user forbids it", "-plain=false", memory, "", checker.Valid, unproven + ".* -plain=false$"},
		{"it reaches outside", "", outside, "", checker.Valid, unproven + ".* -plain tries it anyway$"},
		{"the user allows that", "-plain", outside, fails, checker.Invalid, failure},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s, out := tableSuite(t, "-p 1 -seeds 1-3 "+tt.flags)
			runs := disarm(s, tt.events, tt.plain)
			got, err := s.testBinary(t.Context(), 0)
			must(t, err)
			if got != tt.want || *runs != min(len(tt.plain), 1) {
				t.Errorf("got %v after %d real runs, want %v:\n%s", got, *runs, tt.want, out)
			}
			mustMatch(t, out.String(), tt.out)
		})
	}

	t.Run("it has a known failure", func(t *testing.T) {
		s, out := tableSuite(t, "-p 1 -seed 1", knownCase(failureAt("load").inTest("TestA/x")))
		runs := disarm(s, memory, fails)
		if got, err := s.testBinary(t.Context(), 0); got != checker.Valid || err != nil || *runs != 1 {
			t.Errorf("got %v, %v after %d real runs:\n%s", got, err, *runs, out)
		}
	})
}

// disarm lets TestA/x pass with the given events, and go test print plain. The result counts the runs of go test.
func disarm(s *suite, events []wire.TestKind, plain string) *int {
	s.start = func(context.Context, plan) (solo.Result, error) {
		r := &script{solo.Result{End: solo.Succeeded}}
		r.start(1, 0, "TestA")
		r.start(2, 1, "TestA/x")
		for _, kind := range events {
			r.add(kind, 2, "")
		}
		r.add(wire.TestPassed, 2, "")
		r.add(wire.TestPassed, 1, "")
		return r.Result, nil
	}

	runs := new(int)
	s.runPlain = func(context.Context, []string, []string) *plainOutput {
		*runs++
		if strings.Contains(plain, "FAIL") {
			return &plainOutput{plain, errors.New("exit status 1")}
		}
		return &plainOutput{text: plain}
	}
	return runs
}
