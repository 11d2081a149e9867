package gotest

import (
	"testing"

	"schism/scenarios/programs/internal/guest/wire"
	"schism/scenarios/programs/internal/solo"
)

// variantCounts holds the numbers of variants with certain properties.
type variantCounts struct {
	// reseeded have other random numbers, switching have forced switches, and delaying have drawn delays.
	reseeded, switching, delaying int
	// atNeed have a stall at the line of the need, and elsewhere at another line.
	atNeed, elsewhere int
}

// countVariants counts the variants from first to last of a case with at most one need, which is at the line "load".
func countVariants(c *savedCase, first, last uint64) (n variantCounts) {
	tableSources.findTargets(c)
	for number := first; number <= last; number++ {
		config := solo.Config{Seed: 1, Settings: solo.Settings{Yield: 3}, Tests: new(wire.TestSettings)}
		c.vary(&config, number)
		if config.Seed != 1 {
			n.reseeded++
		}
		if config.Yield != 0 {
			n.switching++
		}
		switch {
		case config.LongestDelay() == 0:
		case config.Stalls == nil || config.Stalls[0].At == "":
			n.delaying++
		case config.Stalls[0].At == lineAt("load").place:
			n.atNeed++
		default:
			n.elsewhere++
		}
	}
	return n
}

func TestSecondVariantOnlyStallsAtTheNeeds(t *testing.T) {
	for seed := range uint64(20) {
		c := loadCase().needing(need{pass: 1, site: tableSources.siteOf(lineAt("load"))})
		c.seed = seed
		if got := countVariants(c, 2, 2); got != (variantCounts{atNeed: 1}) {
			t.Errorf("seed %d: got %+v", seed, got)
		}
	}
}

// A change of these numbers gives the variants of saved cases other runs.
func TestLaterVariantsKeepTheirMixture(t *testing.T) {
	for name, c := range map[string]struct {
		needs []need
		want  variantCounts
	}{
		"no need": {nil, variantCounts{reseeded: 100, switching: 46, delaying: 32}},
		"a need": {[]need{{pass: 1, site: tableSources.siteOf(lineAt("load"))}},
			variantCounts{reseeded: 78, switching: 16, atNeed: 84, elsewhere: 16}},
		"its line is gone": {[]need{{pass: 1, site: site{Function: "TestB", Statement: "f()"}}},
			variantCounts{reseeded: 78, switching: 16, elsewhere: 100}},
		"its function is gone": {[]need{{pass: 1, site: site{Function: "gone", Statement: "f()"}}},
			variantCounts{reseeded: 78, switching: 16}},
	} {
		if got := countVariants(loadCase().needing(c.needs...), 3, 102); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}
