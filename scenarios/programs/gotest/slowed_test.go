package gotest

import (
	"context"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/scenarios/programs/internal/solo"
)

// slowedCall calls the command for a test that is slowed and passes. atFullSpeed completes each run with a reserve.
// The results include the number of those runs.
func slowedCall(t *testing.T, atFullSpeed func(r *script, isControl bool)) (checker.Verdict, string, int) {
	s, out := tableSuite(t, "-p 1 -seeds 1-3 -shrink 0 -plain=false -cputime 1s")
	controlsSeed, _ := draw(controlSeed, 0)
	fast := 0
	s.start = func(_ context.Context, p plan) (solo.Result, error) {
		r := &script{solo.Result{End: solo.Succeeded}}
		r.start(1, 0, "TestA")
		if p.config.Tests.Reserve == 0 {
			passSlowed(r)
			return r.Result, nil
		}
		if p.config.CPUTime != defaultCPUTime {
			t.Errorf("the run at full speed has %v of CPU time", p.config.CPUTime)
		}
		fast++
		atFullSpeed(r, p.config.Seed == controlsSeed)
		return r.Result, nil
	}
	verdict, err := s.testBinary(t.Context(), 0)
	must(t, err)
	return verdict, out.String(), fast
}

func passSlowed(r *script) {
	r.add(wire.TestIsSlowed, 1, "a.go:7")
	r.add(wire.TestPassed, 1, "")
}

func passQuickly(r *script) { r.add(wire.TestPassed, 1, "") }

func failAfterSlowing(r *script) {
	r.add(wire.TestIsSlowed, 1, "a.go:7")
	r.add(wire.TestFailing, 1, "a_test.go:3")
	r.add(wire.TestFailed, 1, "")
	r.End = solo.Failed
}

func TestSlowedPassIsDoubted(t *testing.T) {
	exhaust := func(r *script) { r.End = solo.Exhausted }
	flood := func(r *script) {
		r.End = solo.TimedOut
		r.HasFlooded = true
	}
	for _, tt := range []struct {
		name           string
		control, seeds func(*script)
		want           checker.Verdict
		warns          bool
	}{
		{"it passes at full speed", passQuickly, passQuickly, checker.Valid, false},
		{"only the seeds spend the reserve", passQuickly, passSlowed, checker.Valid, true},
		{"they run out of CPU time", passQuickly, exhaust, checker.Valid, true},
		{"they print too much", passQuickly, flood, checker.Valid, true},
		{"they hang", passQuickly, func(r *script) { r.End = solo.TimedOut }, checker.Invalid, false},
		{"they make an unsupported call", passQuickly, func(r *script) { r.End = solo.Unsupported }, checker.Unknown,
			false},
		{"all fail and then spend the reserve", failAfterSlowing, failAfterSlowing, checker.Invalid, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			got, out, _ := slowedCall(t, func(r *script, isControl bool) {
				if isControl {
					tt.control(r)
				} else {
					tt.seeds(r)
				}
			})
			warns := strings.Contains(out, "warning: the clock has outrun the loop at a.go:7 in TestA (seed 1)")
			if got != tt.want || warns != tt.warns {
				t.Errorf("got %v, want %v:\n%s", got, tt.want, out)
			}
		})
	}
}

func TestEndlessWorkSpendsTheReserveOnlyOnce(t *testing.T) {
	got, out, fast := slowedCall(t, func(r *script, _ bool) { passSlowed(r) })
	if got != checker.Valid || fast != 1 {
		t.Errorf("got %v after %d runs at full speed:\n%s", got, fast, out)
	}
	mustMatch(t, out, `^warning: the clock has outrun the loop at a.go:7 `)
}

func TestVariantsOfEachSchemaDoubtASlowedPass(t *testing.T) {
	for _, schema := range []string{"1", "2", "3"} {
		text := "-- case --\nschema " + schema + "\ntest TestA\nstate fixed\nsymptom a hang\nseed 1"
		c, err := parseCase([]byte(text))
		must(t, err)
		s, _ := tableSuite(t, "")
		doubts := false
		s.start = func(_ context.Context, p plan) (solo.Result, error) {
			doubts = doubts || p.config.Tests.Reserve > 0
			r := &script{solo.Result{End: solo.Succeeded}}
			r.start(1, 0, "TestA")
			passSlowed(r)
			return r.Result, nil
		}
		_, err = s.attempt(t.Context(), &test{name: "TestA", saved: &savedCase{caseFile: c}}, 1, "")
		if err != nil || !doubts {
			t.Errorf("schema %s: got %v, %v", schema, doubts, err)
		}
	}
}

func TestOnlyATestThatKeepsItsCPUTimeGetsMoreForItsHolds(t *testing.T) {
	for end, want := range map[solo.End]int{solo.Succeeded: 1, solo.Exhausted: 0} {
		s, _ := tableSuite(t, "-p 1 -cputime 1s")
		lists := 0
		s.start = func(_ context.Context, p plan) (solo.Result, error) {
			if p.config.CPUTime < defaultCPUTime {
				return solo.Result{End: end}, nil
			}
			lists++
			return solo.Result{End: solo.Succeeded, Holds: []wire.Hold{{At: "a.go:7", Goroutine: 1, Pass: 1}}}, nil
		}

		holds, err := s.survey(t.Context(), &test{name: "TestA"}, "")
		must(t, err)
		if lists != want || len(holds) != want {
			t.Errorf("after the end %v, %d longer runs have listed %d holds, want %d", end, lists, len(holds), want)
		}
	}
}
