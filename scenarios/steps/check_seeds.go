package steps

import (
	"flag"
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"schism/scenarios/internal/hunt/rapidcheck"
)

// This file chooses the seeds of Check, and words the commands that repeat its runs.

// seedOf returns the seed for a call from rapid, or discards that call.
//
// Rapid prefers small numbers, so a quarter of 100 draws would repeat a seed. A hash of several draws, as in rapidtest,
// would not. But rapid tries to shrink each draw, and a failure that depends on its seed would then take about twice as
// many runs to shrink. So there is one draw, and a repeated one is discarded.
func (p *property) seedOf(t *rapid.T) uint64 {
	t.Helper()
	if !p.drawsSeeds {
		return p.seedInTurn()
	}
	seed := p.Seeds.At(rapid.IntRange(0, p.Seeds.Count()-1).Draw(t, "index of the seed"))

	// Rapid fails after ten discarded runs for each check, and the test may need most of them for its own skips.
	const maxDraws = 6
	mayDiscard := p.search.IsCheck(t) && p.search.Checks <= maxDraws*len(p.used)
	if p.used[seed] && mayDiscard {
		t.Skip("an earlier run has had this seed")
	}
	return seed
}

// seedInTurn returns the named seed of the latest check, which stays while rapid repeats and shrinks a failure. Before
// any check, while rapid replays its files, that is the first seed.
func (p *property) seedInTurn() uint64 {
	return p.Seeds.At(max(0, p.search.Checks-1) % p.Seeds.Count())
}

// seedVariable returns the variable that selects seedInTurn.
func (p *property) seedVariable() string { return fmt.Sprint("SCHISM_SEED=", p.seedInTurn()) }

// reportFailure prints rapid's report, unless the run also has a violation, which says more.
func (p *property) reportFailure(f *rapidcheck.Failure) {
	p.t.Helper()
	switch {
	case p.violation != nil:
	case p.drawsSeeds:
		p.t.Error(f.Text)
	default:
		p.t.Error(f.TextWith(p.seedVariable()))
	}
}

// command returns the command that repeats rapid's failure.
func (p *property) command() string {
	words := []string{p.flight.Command}
	if !p.drawsSeeds {
		words = []string{p.seedVariable(), p.flight.Command}
	}
	if f := p.search.Failure; f != nil {
		words = append(words, f.Flags...)
	}
	return strings.Join(words, " ")
}

// commandOfDraws returns the command of the test. Rapid records only random bits, so the command has all variables and
// flags on which their meaning depends.
func (p *property) commandOfDraws() string {
	var words []string
	if p.drawsSeeds && p.Seeds != p.ownSeeds {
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
