// Package zoo plants bugs in the built-in systems, and tests that schism finds, shrinks and explains them. It has only
// tests. README.md lists the bugs.
//
// The letter in a bug's ID stands for a part of the protocol:
//
//   - In Raft, C is commits, D reads, E elections, F flow control, M membership, P persistence, R replication,
//     S snapshots, and X answers to clients.
//   - In ZAB, B is broadcast, D discovery, E elections, M the state machine, R reconfiguration, S synchronization, and
//     W watches and access lists.
package zoo

import (
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/raftkv"
	"schism/scenarios/internal/builtin/variant"
	"schism/scenarios/internal/builtin/zabzk"
	"schism/sim"
)

// mutant is a bug of a real system. It is planted by a wrong decision of a server, or by a decorator around it.
type mutant[Setup any] struct {
	id, bug string
	plant   func(*Setup)
	// scenario and seed are the run that finds the bug, with the first seed that does. finds lists the violations
	// that may show it. If seed is 0, the test fails and prints the seed that is needed.
	scenario string
	seed     uint64
	finds    []string
}

// The mutants of the two systems.
type (
	zabMutant  = mutant[zabzk.ZabSetup]
	raftMutant = mutant[raftkv.RaftSetup]
)

// mutated returns the scenario of the mutant with the bug in its system.
func (m *mutant[Setup]) mutated() *harness.Scenario {
	s := *scenarios.Must(m.scenario)
	s.System = variant.SystemWith(&s, m.plant)
	s.System.HarmOnly = true // the checks of conformance would leave those of the harm untested
	return &s
}

// searched is the number of seeds that are tried for a mutant with seed 0.
const searched = 3000

// casesDir is the corpus of the built-in scenarios.
const casesDir = "../../../" + scenarios.CasesDir

// failingMutant is a mutant of either system, with the bug planted in its scenario.
type failingMutant struct {
	id, bug  string
	scenario *harness.Scenario
	seed     uint64
	finds    []string
}

// name returns the id and the name of the bug.
func (m *failingMutant) name() string { return mutantName(m.id, m.bug) }

// mutantName returns the name of the mutant with the given id, if it has one, and bug.
func mutantName(id, bug string) string { return strings.TrimSpace(id + " " + bug) }

// failingMutants lists the mutants of all tables.
func failingMutants() []failingMutant { return append(plantAll(raftTables), plantAll(zabTables)...) }

func plantAll[Setup any](tables []mutantTable[Setup]) (all []failingMutant) {
	for _, table := range tables {
		for _, m := range table.mutants {
			all = append(all, failingMutant{m.id, m.bug, m.mutated(), m.seed, m.finds})
		}
	}
	return all
}

// firstFailure returns the first invalid run among the seeds 1 to last, or nil.
func (m *failingMutant) firstFailure(last uint64) *harness.Report {
	runner := harness.NewRunner(m.scenario)
	for seed := uint64(1); seed <= last; seed++ {
		if r := runner.Run(seed, harness.Options{}); r.Verdict == checker.Invalid {
			return r
		}
	}
	return nil
}

// foundBy reports whether the run has one of the violations that show the bug.
func (m *failingMutant) foundBy(r *harness.Report) bool {
	return slices.ContainsFunc(r.Violations, func(v *sim.Violation) bool { return slices.Contains(m.finds, v.ID) })
}

// test runs the seed of the mutant with and without its bug. If the seed does not find the bug, it prints the first one
// that does.
func (m *failingMutant) test(t *testing.T) {
	t.Parallel()
	name := m.scenario.Name
	if m.seed == 0 || !m.foundBy(m.scenario.Run(m.seed, harness.Options{})) {
		r := m.firstFailure(searched)
		if r == nil {
			t.Fatalf("%s: none of %d seeds fails, want %v", name, searched, m.finds)
		}
		t.Fatalf("%s first fails with seed %d: %v, want %v with seed %d", name, r.Seed, r.Violations,
			m.finds, m.seed)
	}
	if r := scenarios.Must(name).Run(m.seed, harness.Options{}); r.Verdict != checker.Valid {
		t.Errorf("%s seed %d without the bug: %s %v", name, m.seed, r.Verdict, r.Violations)
	}
}

// slowBugs are the bugs whose one run takes seconds. They are tested with the build tag expensive.
var slowBugs = []string{
	"the keys of a revoked lease are not deleted atomically",
	"a server accepts an invalid transaction that puts one key twice",
	"in an election, a higher server ID can wrongly outrank a newer epoch",
}

// slowToStudy lists the bugs whose runs are so long that shrinking or auditing them takes about a minute.
var slowToStudy = []string{"nobody ever holds the lock"}

// studiesSlowBugs is set by the build tag nightly.
var studiesSlowBugs bool

// skipIfSlowToStudy skips a test that would shrink or audit the runs of such a bug.
func (m *failingMutant) skipIfSlowToStudy(t *testing.T) {
	if slices.Contains(slowToStudy, m.bug) && !studiesSlowBugs && !*flagShrink {
		t.Skip("this bug needs the build tag nightly")
	}
}

func TestBugsAreFound(t *testing.T) { testBugs(t, true) }

// testBugs tests either a sample of the bugs, or all the rest.
func testBugs(t *testing.T, sample bool) {
	for i, m := range failingMutants() {
		inSample := i%5 == 0 && !slices.Contains(slowBugs, m.bug)
		if inSample == sample {
			t.Run(m.name(), m.test)
		}
	}
}
