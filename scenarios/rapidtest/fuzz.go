package rapidtest

import (
	"flag"
	"os"
	"path/filepath"
	"strconv"
	"testing"

	"schism/scenarios"
	"schism/scenarios/internal/hunt/testconfig"
)

// Fuzz makes f a fuzz test of s. Each input is three numbers, which select a seed, so every input is a valid run.
// Without -fuzz, the test runs the seeds 1 to 10 and the inputs in testdata/fuzz. Code coverage does not help the
// fuzzer to find better inputs, because a small change to an input gives an unrelated run.
//
// It obeys the options and variables of [scenarios.Hunt]; their seeds replace the first ten. Use -fuzztime to bound the
// time.
func Fuzz(f *testing.F, s *scenarios.Scenario, options ...scenarios.Option) {
	f.Helper()
	searched := false
	scenarios.Hunt(f, s, append(inPackage(testconfig.CallingPackage(), options), func(c *testconfig.Config) {
		c.Search = func(try func(testconfig.Trial) error) bool {
			f.Helper()
			if !c.SeedsGiven {
				c.Seeds.Last = min(c.Seeds.Last, corpusSeeds)
			}
			searched = true
			fuzz(f, c.Seeds, try)
			return true
		}
	})...)
	if !searched { // SCHISM_CASE was replayed, and a fuzz test must call Fuzz
		f.Fuzz(func(t *testing.T, _, _, _ uint64) { t.Skip("SCHISM_CASE is set") })
	}
}

// corpusSeeds is the default number of seeds in the seed corpus.
const corpusSeeds = 10

// failureVariable names the directory in which fuzz workers leave their failing seeds.
const failureVariable = "SCHISM_FUZZ_FAILURES"

// fuzz runs the fuzz target. Go ends a worker process whose input takes more than 10 s, which is too short for
// shrinking. So the target only records a failing seed, and the main process runs it again after the fuzzing.
func fuzz(f *testing.F, corpus scenarios.Seeds, try func(testconfig.Trial) error) {
	f.Helper()
	worker := flag.Lookup("test.fuzzworker").Value.String() == "true"
	if !worker {
		f.Setenv(failureVariable, f.TempDir())
	}
	dir := os.Getenv(failureVariable)
	for i := range corpus.Count() {
		f.Add(corpus.At(i), uint64(0), uint64(0))
	}
	name := f.Name()
	f.Fuzz(func(t *testing.T, a, b, c uint64) {
		seed := a
		if b|c != 0 {
			seed = seedOf(a, b, c)
		}
		if err := try(testconfig.Trial{Seed: seed, Unreported: true}); err != nil {
			t.Errorf("%s fails with seed %d: %v", name, seed, err)
			if err := os.WriteFile(filepath.Join(dir, strconv.FormatUint(seed, 10)), nil, 0o600); err != nil {
				t.Errorf("the failure cannot be shrunk: %v", err)
			}
		}
	})
	if failures, _ := os.ReadDir(dir); !worker && len(failures) > 0 {
		seed, _ := strconv.ParseUint(failures[0].Name(), 10, 64)
		if try(testconfig.Trial{Seed: seed}) == nil {
			f.Errorf("seed %d has failed, and now passes: the system is not deterministic", seed)
		}
	}
}
