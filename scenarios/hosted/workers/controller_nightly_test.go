//go:build expensive && nightly && linux

package workers

import (
	"testing"
	"time"

	"schism/scenarios"
	"schism/scenarios/programs"
)

func controllers(bug string) programs.Cluster {
	return programs.Cluster{
		Server: programs.Program{Dir: "kubernetes", Package: "./controller", Tags: []string{"nightly"},
			Args: []string{"-bug=" + bug}},
		Dependencies: []programs.Dependency{programs.KubernetesDependency()},
		Lease:        &programs.Lease{Duration: 15 * time.Second, Holds: `starts leading`, Acts: `reconciles`},
	}
}

func TestCorrectControllerPasses(t *testing.T) {
	scenarios.HuntEach(t, scenarios.Usual("controller", controllers("").System(t)))
}

func TestControllerIgnoresTheLoss(t *testing.T) {
	mustFind(t, controllers("ignore-loss"), "two-holders")
}

// With ReleaseOnCancel, client-go tries to release a lease that it could not renew before it cancels the work.
func TestControllerWorksDuringItsRelease(t *testing.T) {
	mustFind(t, controllers("release-on-cancel"), "(?s)two-holders.*its lease runs out")
}

// The stand-in logs who has written the lease, and the violation quotes that line.
func TestReportNamesTheWriterOfTheLease(t *testing.T) {
	mustFind(t, controllers("release-on-cancel"), `(?s)two-holders.*to "n1", written by 127\.0\.1\.1\b`)
}
