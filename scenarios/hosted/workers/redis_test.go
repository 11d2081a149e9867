//go:build expensive && linux

package workers

import (
	"strings"
	"testing"
	"time"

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
