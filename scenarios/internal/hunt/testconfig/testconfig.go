// Package testconfig holds the settings of a hunt in a test, from its options and from the SCHISM_* variables.
package testconfig

import (
	"flag"
	"fmt"
	"os"
	"time"

	"schism/scenarios/harness"
)

// Config is the configuration of one hunt in a test.
type Config struct {
	// Seeds are the seeds to run. SeedsGiven is set if they come from an option or a variable.
	Seeds      harness.Seeds
	SeedsGiven bool
	// Shard is that of SCHISM_SHARD, or zero. It has divided Seeds, unless IsSwept is set: shards divide the runs of a
	// sweep instead.
	Shard   harness.Shard
	IsSwept bool
	// Undivided holds all seeds of the test. AreNamed is set if an option or a variable has named them, which a shard
	// does not.
	Undivided harness.Seeds
	AreNamed  bool
	// Time bounds the search in real time; 0 is no bound.
	Time time.Duration
	// AllCores makes one run at a time on each processor.
	AllCores bool
	// CoverProfile, if not "", is the file for the code coverage of whole programs.
	CoverProfile string
	// ShrinkRuns is the number of runs for shrinking a failure; nil is the default budget.
	ShrinkRuns *int
	// Artifacts is the directory that the user has named for the cases of failures, or "".
	Artifacts string
	// CaseFile, if not "", names a case that is replayed in place of the search.
	CaseFile string
	// Table lists the scenarios to which CaseFile can belong, for tests that do not name one.
	Table []*harness.Scenario
	// HasOneScenario is set if CaseFile cannot belong to a built-in scenario that Table lacks.
	HasOneScenario bool
	// SkipsCases leaves out the regression cases, in a test of schism that replays them elsewhere.
	SkipsCases bool
	// OnPassed, if not nil, gets the case of the first valid run of a test in steps. It is for the tests of schism.
	OnPassed func(*harness.Case)
	// NamesCases is set if the cases that the test passes to TellLast have the names of their runs already.
	NamesCases bool
	// StartsCold is set if a test in steps begins before the servers have formed a cluster.
	StartsCold bool
	// Package is the import path of the test.
	Package string
	// CaseOf, if not nil, returns the run for one of Seeds, in place of the scenario's own.
	CaseOf func(seed uint64) *harness.Case
	// Search, if not nil, replaces the loop over Seeds, unless it returns false. It calls try for each run, and stops
	// after an error. The hunt then reports the run that failed, even if Search ends the test's goroutine.
	Search func(try func(Trial) error) bool
}

// Trial is one run of a hunt.
type Trial struct {
	// Case is the run; nil is the run of the scenario with Seed.
	Case *harness.Case
	// Seed is the value of SCHISM_SEED that repeats the run, unless Drawn is set: then there is no such value.
	Seed  uint64
	Drawn bool
	// Unreported keeps the hunt from shrinking and reporting a failure of this run.
	Unreported bool
	// Duplicate is set if an earlier trial had the same Seed.
	Duplicate bool
	// RapidSeed is the value of -rapid.seed that repeats a drawn case, or 0.
	RapidSeed uint64
}

// ArtifactsOf returns the directory for the cases of the test t. Without the flag -artifacts, t.ArtifactDir is removed
// after the test, and so would lose them.
func (c *Config) ArtifactsOf(t any) string {
	if c.Artifacts != "" {
		return c.Artifacts
	}

	test, hasDir := t.(interface{ ArtifactDir() string })
	if keeps := flag.Lookup("test.artifacts"); hasDir && keeps != nil && keeps.Value.String() == "true" {
		return test.ArtifactDir()
	}
	return os.TempDir()
}

// ReadEnvironment applies the SCHISM_* variables.
func (c *Config) ReadEnvironment() error {
	err := c.readSeeds()
	if err != nil {
		return err
	}
	if bound := os.Getenv("SCHISM_TIME"); bound != "" {
		if c.Time, err = time.ParseDuration(bound); err != nil {
			return fmt.Errorf("SCHISM_TIME: %w", err)
		}
	}
	if dir := os.Getenv("SCHISM_ARTIFACTS"); dir != "" {
		c.Artifacts = dir
	}
	c.CaseFile, c.CoverProfile = os.Getenv("SCHISM_CASE"), os.Getenv("SCHISM_COVERPROFILE")
	return nil
}

// readSeeds applies the variables that choose the seeds.
func (c *Config) readSeeds() (err error) {
	if runs := os.Getenv("SCHISM_RUNS"); runs != "" {
		if c.Seeds, err = harness.ParseSeeds("1-" + runs); err != nil {
			return fmt.Errorf("SCHISM_RUNS=%q: want a number from 1", runs)
		}
		c.SeedsGiven = true
	}
	for _, name := range []string{"SCHISM_SEEDS", "SCHISM_SEED"} {
		if seeds := os.Getenv(name); seeds != "" {
			if c.Seeds, err = harness.ParseSeeds(seeds); err != nil {
				return fmt.Errorf("%s: %w", name, err)
			}
			c.SeedsGiven = true
		}
	}
	c.Undivided = c.Seeds
	c.AreNamed = c.SeedsGiven
	share := os.Getenv("SCHISM_SHARD")
	if share == "" {
		return nil
	}

	if c.Shard, err = harness.ParseShard(share); err != nil {
		return fmt.Errorf("SCHISM_SHARD: %w", err)
	}
	if c.IsSwept {
		return nil
	}
	if c.Seeds.Shard(c.Shard).Count() == 0 {
		return fmt.Errorf("SCHISM_SHARD=%s: there are only %d seeds", share, c.Seeds.Count())
	}
	c.Seeds = c.Seeds.Shard(c.Shard)
	c.SeedsGiven = true
	return nil
}
