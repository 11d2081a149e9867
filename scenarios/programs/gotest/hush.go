package gotest

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"schism/scenarios/programs/internal/build"
)

// runName identifies a seed of a test, or a variant of a case, in the cache.
func runName(t *test, seed uint64) string {
	if t.saved != nil {
		return fmt.Sprintf("%q %d", filepath.Base(t.saved.file), seed)
	}
	return fmt.Sprint(t.name, " ", seed)
}

// recordFailures notes the source of the failing seeds that the report of a part of t names.
func (s *suite) recordFailures(t *test, sum *tally) {
	if s.isHushed {
		return
	}

	var runs []string
	for _, seed := range sum.named {
		runs = append(runs, runName(t, seed))
	}
	for _, f := range sum.failures {
		if name := runName(f.example.run.test, f.example.run.seed); !slices.Contains(runs, name) {
			runs = append(runs, name)
		}
	}
	s.binary.RecordFailures(runs)
}

// hushNewLogs prepares the replay of one seed of one test. If log statements were added since that seed has failed, it
// replaces the binary by one in which they are hushed.
//
// A seed has no saved digest. So the hushed run must fail, and must equal a run in which the new statements do not
// execute at all. Then they have neither caused the failure nor had an effect that a fix could consist of.
func (s *suite) hushNewLogs(ctx context.Context) {
	isRegression := s.shownCase != nil && s.shownCase.fixed
	if !s.isReplay || s.save || isRegression || len(s.tests) != 1 || s.seeds.Count() != 1 {
		return
	}
	t := s.tests[0]
	if s.builtFor(t) != s {
		return
	}
	added := s.binary.NewLogs(s.binary.SourceOfFailure(runName(t, s.seeds.First)))
	if added == nil {
		return
	}

	plain := s.binary
	hushed, err := added.Build(ctx, added.Hushed(), s.Stderr)
	if err != nil {
		fmt.Fprintf(s.Stderr, "schism: the new log statements may change the run: %v\n", err)
		return
	}
	if got := s.failureWith(ctx, hushed); got != nil {
		if skipped, err := added.Build(ctx, added.Skipped(), s.Stderr); err == nil {
			defer skipped.Close()
			s.isHushed = slices.Equal(got, s.failureWith(ctx, skipped))
		}
	}
	if !s.isHushed {
		s.switchTo(plain)
		hushed.Close()
		return
	}

	s.switchTo(hushed)
	s.out.packageOutput("these log statements are new, and do not change the run: " + build.ListPlaces(added.Places()))
}

// switchTo makes the following runs use a binary. The prepared processes belong to the previous one.
func (s *suite) switchTo(b *build.Binary) {
	s.pool.Close()
	s.binary = b
}

// failureWith switches to a binary, and runs the seed of a replay. If that fails, it returns a description of the
// runs that leaves out their output. Otherwise it returns nil.
func (s *suite) failureWith(ctx context.Context, b *build.Binary) (lines []string) {
	s.switchTo(b)
	t := s.tests[0]
	a, err := s.attempt(ctx, t, s.seeds.First, t.nextSkip())
	if err != nil || !a.hasFailure() {
		return nil
	}

	for _, o := range a.runs {
		for _, e := range o.Events {
			lines = append(lines, fmt.Sprint(e.Kind, e.Test, e.Duration, e.Interruptions))
		}
		for _, i := range o.Interruptions {
			lines = append(lines, fmt.Sprint(i.Point, i.At, i.Delay))
		}
		lines = append(lines, fmt.Sprint(o.End, o.Elapsed, o.StepCount))
	}
	for _, f := range a.findings {
		if f.isFailure() {
			lines = append(lines, f.symptom())
		}
	}
	return lines
}
