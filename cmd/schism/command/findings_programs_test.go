//go:build expensive && linux

package command

import (
	"strings"
	"testing"

	"schism/scenarios"
	"schism/scenarios/programs"
	"schism/scenarios/services"
)

// The operator restarts the server after its disk error. That must not count as an exit, which may have any effect.
func TestSurvivedDiskErrorHasItsOwnFinding(t *testing.T) {
	cluster := programs.Cluster{Sizes: []int{1}, Server: programs.Program{Package: "./testdata/shelf"},
		Clients: programs.HTTP{Port: 8080, Get: "GET /{key}", Put: "PUT /{key} {value}",
			Workload: services.Workload{ValueSize: []int{16}}}}
	args := strings.Fields("ci s/clock-skew s/full-disk --seeds-per-scenario 4 --shrink-time 1h --workers 1 " +
		"--commit 000000000001 --corpus= --artifacts")

	var out strings.Builder
	Run(scenarios.Usual("s", cluster.System(t)), append(args, t.TempDir()), &out, &out)
	mustMatch(t, out.String(), `^2 findings in `, `; needs a wrong clock`, `; needs a disk error`)
}
