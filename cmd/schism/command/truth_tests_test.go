package command_test

import (
	"fmt"
	"runtime"
	"sync"
	"testing"

	"schism/checker"
	"schism/scenarios"
)

// recordedTest is a test whose failure does not fail the real one.
type recordedTest struct{ failures string }

func (*recordedTest) Helper()      {}
func (*recordedTest) Name() string { return "TestStore" }

func (r *recordedTest) Errorf(format string, args ...any) { r.failures += fmt.Sprintf(format, args...) }

func (r *recordedTest) Fatalf(format string, args ...any) {
	r.Errorf(format, args...)
	runtime.Goexit()
}

// checkLibrary hunts through one of the functions for Go programs, and compares that with the outcome of the command.
// The seed chooses the function, so that the draws of the other checks do not depend on this one.
func (e *examination) checkLibrary(command outcome) {
	table := scenarios.Table{e.scenario}
	options := []scenarios.Option{scenarios.WithSeeds(e.Seeds), scenarios.WithShrinking(0),
		scenarios.WithArtifacts(e.dir)}

	var way string
	var agrees bool
	switch choice := e.Seeds.First % 3; {
	case choice == 0:
		way = "HuntAll"
		r := scenarios.HuntAll(e.test.Context(), table, scenarios.HuntOptions{Seeds: e.Seeds, Workers: 1})
		agrees = command.code == map[checker.Verdict]int{checker.Invalid: 1, checker.Unknown: 3}[r.Verdict()]
	case choice == 1 && command.code == 0: // it takes a real test, so TestAllWaysToHuntAgree covers its failures
		way = "HuntEach"
		agrees = e.test.Run(way, func(t *testing.T) { scenarios.HuntEach(t, table, options...) })
	default:
		way = "Hunt"
		test := new(recordedTest)
		var running sync.WaitGroup
		running.Go(func() { scenarios.Hunt(test, e.scenario, options...) })
		running.Wait()
		e.Logf("%s", test.failures)
		agrees = (test.failures == "") == (command.code == 0)
	}

	if !agrees {
		e.Fatalf("%s does not agree with the exit code %d:\n%s", way, command.code, command.text)
	}
	e.seen[way]++
}
