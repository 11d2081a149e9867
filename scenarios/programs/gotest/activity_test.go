package gotest

import (
	"context"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/scenarios/programs/internal/solo"
)

func TestCallThatHasTestedNothingHasNoVerdict(t *testing.T) {
	passes := func(r *script) { r.add(wire.TestPassed, 1, "") }
	withSubtests := func(ends ...wire.TestKind) func(*script) {
		return func(r *script) {
			for i, end := range ends {
				r.start(2+i, 1, "TestA/"+string(rune('a'+i)))
				r.add(end, 2+i, "")
			}
			passes(r)
		}
	}
	warns := func(r *script) {
		passes(r)
		r.print(noSubtestMatches + "\n")
	}
	for _, tt := range []struct {
		name, flags string
		test        func(*script)
		// advice is "" if the call is valid.
		advice string
	}{
		{"it passes", "", passes, ""},
		{"it is only listed", "-list Other", passes, ""},
		{"-run is misspelled", "-run TestB", passes, "correct -run or -skip"},
		{"-skip matches all", "-skip Test", passes, "correct -run or -skip"},
		{"the subtest is misspelled", "-run TestA/c", warns, "correct -run or -skip"},
		{"its child process has no test", "", warns, ""},
		{"it skips itself", "", func(r *script) { r.add(wire.TestSkipped, 1, "") }, "-v shows why"},
		{"all subtests skip themselves", "", withSubtests(wire.TestSkipped, wire.TestSkipped), "-v shows why"},
		{"one subtest passes", "", withSubtests(wire.TestSkipped, wire.TestPassed), ""},
		{"the shard is empty", "-seeds 1-2 -shard 3/3", passes, "this shard has no run"},
		{"the shard has one run", "-seeds 1-2 -shard 2/3", passes, ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s, out := tableSuite(t, "-p 1 "+tt.flags)
			var messages strings.Builder
			s.Stderr = &messages
			s.start = func(context.Context, plan) (solo.Result, error) {
				r := &script{solo.Result{End: solo.Succeeded}}
				r.start(1, 0, "TestA")
				tt.test(r)
				return r.Result, nil
			}

			ofPackage, err := s.testBinary(t.Context(), 0)
			must(t, err)
			got := s.finish(ofPackage)

			want, message := checker.Valid, `\A\z`
			if tt.advice != "" {
				want = checker.Unknown
				message = `\Aschism: no verdict: the call has tested nothing; ` + tt.advice
			}
			if ofPackage != checker.Valid || got != want {
				t.Errorf("the package is %v, and the call %v, want %v:\n%s", ofPackage, got, want, out)
			}
			mustMatch(t, messages.String(), message)
		})
	}
}
