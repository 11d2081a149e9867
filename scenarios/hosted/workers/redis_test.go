//go:build expensive && linux

package workers

import (
	"strings"
	"testing"
	"time"

	"schism/scenarios"
	"schism/scenarios/programs"
)

// claims returns a cluster of testdata/claims.
func claims(args ...string) programs.Cluster {
	return programs.Cluster{Server: programs.Program{Package: "./testdata/claims", Args: args},
		Dependencies: []programs.Dependency{programs.RedisDependency()},
		Lease:        &programs.Lease{Duration: 2 * time.Second, Done: `finished (?P<item>\d+)`}}
}

func TestWatchProtectsAQueue(t *testing.T) {
	for args, want := range map[string]string{"": "valid", "-list": "valid", "-careless": "item-repeated"} {
		if got := verdict(t, claims(strings.Fields(args)...), "calm", 2); !strings.HasPrefix(got, want) {
			t.Errorf("%q: got %s, want %s", args, got, want)
		}
	}
}

// An older case has the first version of the stand-in, whose WATCH misses ZREM. A digest would depend on
// the build, but only that version lets the correct workers repeat a job.
func TestCaseKeepsItsVersionOfTheStandIn(t *testing.T) {
	table := scenarios.Table(scenarios.Usual("claims", claims().System(t)))
	const saved = "-- case --\nschema 2\nscenario claims/calm\nseed 1\nservers 3\nexpect clean\n"
	for setting, want := range map[string]string{"": "item-repeated", "setting redis.version 2\n": scenarios.Clean} {
		c, err := table.ParseCase([]byte(saved + setting + "-- workload --\n-- schedule --\n"))
		if err != nil {
			t.Fatal(err)
		}
		if r, err := c.Run(scenarios.Options{}); err != nil || r.ID() != want {
			t.Errorf("with %q: got %v and %v, want %s", setting, r.Violations, err, want)
		}
	}
}

func TestServersWithADependencySurviveTheirStartup(t *testing.T) {
	for _, within := range []time.Duration{0, 12 * time.Second} {
		c := claims()
		c.Lease = nil
		c.Server = programs.Program{Dir: "../../programs", Package: "./testdata/flusher"}
		c.Sizes = []int{1}
		c.Clients = programs.HTTP{Port: 8080, Get: "GET /{key}", Put: "PUT /{key}?v={value}"}
		c.Dependencies[0].Within = within
		if got := verdict(t, c, "startup", 8); !strings.HasPrefix(got, "valid") {
			t.Errorf("within %v: %s", within, got)
		}
	}
}
