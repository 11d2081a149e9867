//go:build unix

package command

import (
	"errors"
	"flag"
	"os"
	"runtime/metrics"
	"testing"

	"schism/scenarios"
	"schism/sim"
)

// spinner is a machine whose first step never ends.
type spinner struct{}

func (spinner) Step(sim.Time, sim.Event, *sim.Effects) {
	for n := 0; ; n++ {
	}
}

func TestMachineWithABuildIsCheckedForHangs(t *testing.T) {
	if os.Getenv("WAY_IN") != "" {
		s := unjudged("a", constant{})
		s.System.Build = "v1.4.2"
		s.System.Server = func(sim.NodeID, []sim.NodeID) sim.Machine { return spinner{} }
		os.Args = []string{os.Args[0], "hunt", "a", "--seeds=7"}
		Main(scenarios.Hosting(*s, s.System))
	}

	// The limit of CPU time ends a hang that is not noticed.
	const env = "ulimit -c 0; ulimit -t 10; WAY_IN=main SCHISM_HANG=200ms SCHISM_WATCH=0 "
	expect(t, t.TempDir(), env+`"$TEST" -test.run `+t.Name(), 3, "made no progress", `spinner\.Step`)
}

func TestEachWayInTunesTheCollector(t *testing.T) {
	s := dictated("a", new("valid")).WithProperty("collector", func(*scenarios.Report) error {
		percent := []metrics.Sample{{Name: "/gc/gogc:percent"}}
		metrics.Read(percent)
		if percent[0].Value.Uint64() == 100 {
			return errors.New("the garbage collector has its default setting")
		}
		return nil
	})
	switch os.Getenv("WAY_IN") {
	case "main":
		os.Args = append(os.Args[:1], flag.Args()...)
		Main(s)
	case "test": // the installed command forwards its calls to such a test
		Test(t, scenarios.Table{s})
		return
	}

	hunt := ` "$TEST" -test.run ` + t.Name() + " hunt all --seeds 1"
	for _, way := range []string{"main SCHISM_WATCH=0", "test SCHISM_WATCH=0", "test"} {
		expect(t, t.TempDir(), "GOGC= WAY_IN="+way+hunt, 0, "^no violation in 1 run")
	}
	expect(t, t.TempDir(), "GOGC=100 WAY_IN=test"+hunt, 1, "has its default setting")
}
