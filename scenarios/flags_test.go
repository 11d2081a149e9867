package scenarios_test

import (
	"flag"
	"fmt"
	"os"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/tool"
)

// The flags of the property tests. Each can also be set as an environment variable: SCHISM_SEEDS for -schism.seeds.
// The variable SCHISM_SHARD applies to each hunt by itself.
var (
	flagSeed  = flag.String("schism.seed", "", "run this seed only")
	flagSeeds = flag.String("schism.seeds", "", "run these seeds, A-B, or every fourth, A-B/4")
	flagRuns  = flag.Int("schism.runs", 0, "the number of seeds to run, from 1")
	flagShard = flag.String("schism.shard", "", "run this share of the seeds, i/n")
	flagTime  = flag.Duration("schism.time", 0, "stop each scenario after this much real time")
)

// seedsFlag is the range of seeds that the flags set. seedsNamed is true if they name the seeds, and not only their
// number.
var (
	seedsFlag  scenarios.Seeds
	seedsNamed bool
)

func TestMain(m *testing.M) {
	flag.Parse()
	set := map[string]bool{}
	flag.Visit(func(f *flag.Flag) { set[f.Name] = true })
	seeds := []string{"seed", "seeds", "runs"}
	if !slices.ContainsFunc(seeds, func(name string) bool { return set["schism."+name] }) {
		for _, name := range seeds {
			fromEnvironment(name)
		}
	}
	if !set["schism.time"] {
		fromEnvironment("time")
	}
	var err error
	if seedsFlag, err = chosenSeeds(); err == nil && *flagShard != "" {
		seedsFlag, err = shardOf(seedsFlag, *flagShard)
	}
	if err != nil {
		usage(err)
	}
	seedsNamed = *flagSeed != "" || *flagSeeds != ""
	debug.SetGCPercent(tool.HuntGCPercent)
	os.Exit(m.Run())
}

// fromEnvironment sets a flag from its environment variable, if that is set.
func fromEnvironment(name string) {
	variable := "SCHISM_" + strings.ToUpper(name)
	if v, ok := os.LookupEnv(variable); ok {
		if err := flag.Set("schism."+name, v); err != nil {
			usage(fmt.Errorf("%s=%q: %w", variable, v, err))
		}
	}
}

func usage(err error) {
	fmt.Fprintln(os.Stderr, err)
	os.Exit(2)
}

// defaultRuns is the number of seeds of each swarm that a plain go test runs.
const defaultRuns = 5

// shardOf returns the seeds of the shard in text. It returns an error if the shard has none.
func shardOf(seeds scenarios.Seeds, text string) (scenarios.Seeds, error) {
	shard, err := harness.ParseShard(text)
	if share := seeds.Shard(shard); err != nil || share.Count() > 0 {
		return share, err
	}
	return seeds, fmt.Errorf("-schism.shard=%s: there are only %d seeds", text, seeds.Count())
}

// chosenSeeds returns the seeds that the flags set. -schism.seed has precedence over -schism.seeds, and that over
// -schism.runs.
func chosenSeeds() (scenarios.Seeds, error) {
	switch {
	case *flagSeed != "":
		return scenarios.ParseSeeds(*flagSeed)
	case *flagSeeds != "":
		return scenarios.ParseSeeds(*flagSeeds)
	case *flagRuns < 0:
		return scenarios.Seeds{}, fmt.Errorf("-schism.runs=%d: want a number from 1", *flagRuns)
	case *flagRuns > 0:
		return scenarios.Seeds{First: 1, Last: uint64(*flagRuns)}, nil
	case testing.Short():
		return scenarios.Seeds{First: 1, Last: 1}, nil
	}
	return scenarios.Seeds{First: 1, Last: defaultRuns}, nil
}
