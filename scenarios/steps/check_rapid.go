package steps

import (
	"flag"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"schism/scenarios"
	"schism/sim"
)

// This file has the seeds that Check draws from rapid, and the messages that it gets from rapid.

// seedDraws draws the seeds of Check.
//
// Rapid prefers small numbers, so a quarter of 100 draws would repeat a seed. A hash of several draws would not, but
// rapid tries to shrink each draw, and a failure that depends on its seed would then take about twice as many runs to
// shrink. So there is one draw, and a repeated one is discarded.
type seedDraws struct {
	// used has the seeds of the runs that have passed, and draws counts all draws.
	used  map[uint64]bool
	draws int
}

// draw returns one of the given seeds, or discards the run.
func (d *seedDraws) draw(t *rapid.T, seeds scenarios.Seeds) uint64 {
	t.Helper()
	d.draws++
	seed := seeds.At(rapid.IntRange(0, seeds.Count()-1).Draw(t, "index of the seed"))

	// Rapid fails after ten discarded runs for each check, and the test may need most of them for its own skips.
	const maxDraws = 6
	mayDiscard := d.draws <= maxDraws*len(d.used)
	if seeds.Last == drawnSeeds.Last && d.used[seed] && mayDiscard {
		t.Skip("an earlier run has had this seed")
	}
	return seed
}

// use records the seed of a run that has passed.
func (d *seedDraws) use(seed uint64) { d.used[seed] = true }

// command returns the command that repeats rapid's failure.
func (p *property) command() string {
	return strings.Join(append([]string{p.flight.Command}, p.rapidFlags...), " ")
}

// commandOfDraws returns the command of the test. Rapid records only random bits, so the command has all variables and
// flags on which their meaning depends.
func (p *property) commandOfDraws() string {
	var words []string
	switch {
	case p.Seeds == p.ownSeeds:
	case p.Seeds.Count() == 1:
		words = append(words, fmt.Sprint("SCHISM_SEED=", p.Seeds.First))
	default:
		words = append(words, fmt.Sprint("SCHISM_SEEDS=", p.Seeds))
	}
	words = append(words, p.flight.Command)

	const defaultSteps = "30" // DefValue would include the variable RAPID_STEPS
	if steps := flag.Lookup("rapid.steps").Value.String(); steps != defaultSteps {
		words = append(words, "-rapid.steps="+steps)
	}
	if testing.Short() { // it halves the steps
		words = append(words, "-test.short")
	}
	return strings.Join(words, " ")
}

// rapidTest is the test as rapid sees it. It has all methods of the test, since rapid looks for some that its own
// interface lacks, such as Output.
type rapidTest struct {
	*testing.T
	property *property
}

// Name is the point at which the brake takes hold.
func (r *rapidTest) Name() string {
	r.property.brake.Hold()
	return r.T.Name()
}

// Failed hides the failure of a regression case, after which rapid would refuse to begin. It also keeps rapid from
// ending the test, which Check does after its report.
func (*rapidTest) Failed() bool { return false }

// Logf holds back rapid's count of passed tests, if some of them were not run. It prints drawn nodes by their names.
func (r *rapidTest) Logf(format string, args ...any) {
	r.Helper()
	if r.property.hasEndedEarly && strings.HasPrefix(format, "[rapid] OK") {
		return
	}
	if format == "[rapid] draw %v: %#v" {
		switch args[1].(type) {
		case sim.NodeID, []sim.NodeID, [][]sim.NodeID:
			format = "[rapid] draw %v: %v"
		}
	}
	r.T.Logf(format, args...)
}

// Errorf prints rapid's report, unless the run also has a violation, which says more.
func (r *rapidTest) Errorf(format string, args ...any) {
	r.Helper()
	if r.property.violation != nil {
		return
	}

	// The seed repeats the failure where the fail file is missing, as after a failure in CI.
	message := fmt.Sprintf(format, args...)
	if hints := rapidHint.FindAllString(message, -1); hints != nil {
		r.property.rapidFlags = rapidFlag.FindAllString(hints[len(hints)-1], -1)
	}
	r.T.Errorf("%s", message)
}

// These patterns match parts of rapid's report.
var (
	rapidHint = regexp.MustCompile(`reproduce, specify -run=.*`)
	rapidFlag = regexp.MustCompile(`-rapid\.(failfile="[^"]+"|seed=\d+)`)
)
