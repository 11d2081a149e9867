package command

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/scenarios"
	"schism/scenarios/tool"
)

func TestWithIsCutFromAnyPlace(t *testing.T) {
	for _, c := range []struct{ args, with, others string }{
		{"hunt all --seeds 1-5", "", "hunt all --seeds 1-5"},
		{"--with m@v1 hunt all", "m@v1", "hunt all"},
		{"hunt --with=m@v1 all", "m@v1", "hunt all"},
		{"run x --with m@v1", "m@v1", "run x"},
		{"run x --with", "", "run x --with"},
		{"run -- --with m@v1", "", "run -- --with m@v1"},
	} {
		with, others := cutFlag("with", strings.Fields(c.args))
		if with != c.with || strings.Join(others, " ") != c.others {
			t.Errorf("%q: %q and %q, want %q and %q", c.args, with, others, c.with, c.others)
		}
	}
}

func TestReleasesHaveBuildTags(t *testing.T) {
	for release, want := range map[[2]string]string{
		{"go.etcd.io/raft/v3", "v3.6.0"}:        "raft_v3.6",
		{"example.org/two-phase", "v0.12.1-rc"}: "two_phase_v0.12",
		{"example.org/store", "main"}:           "store_main",
	} {
		if got := releaseTag(release[0], release[1]); got != want {
			t.Errorf("%v: %q, want %q", release, got, want)
		}
	}
}

// TestUnknownReleasesAreRefused runs before anything is built.
func TestUnknownReleasesAreRefused(t *testing.T) {
	table := scenarios.Table{scenarios.Hosting(scenarios.Scenario{Name: "x/y"}, scenarios.System{})}
	for with, want := range map[string]string{
		"go.etcd.io/raft/v3":  "want a module and a version",
		"example.org/none@v1": "this program does not use the module",
	} {
		var out, failed strings.Builder
		if code := Run(table, []string{"--with", with, "list"}, &out, &failed); code != int(exitUsage) ||
			!strings.Contains(failed.String(), want) {
			t.Errorf("%s: exit code %d: %s", with, code, failed.String())
		}
	}
}

func TestSummariesCountEachViolation(t *testing.T) {
	found, first := summary([]tool.Finding{
		{Scenario: "a", Seed: 9, ID: "stale"}, {Scenario: "b", Seed: 3, ID: "lost"},
		{Scenario: "a", Seed: 2, ID: "stale"},
		{Scenario: "c", Seed: 1, ID: "known", Expected: true},
	}, "")
	if diff := cmp.Diff([]string{"2 stale, 1 lost", "a seed 2, b seed 3"}, []string{found, first}); diff != "" {
		t.Error(diff)
	}
	if found, first = summary(nil, ""); found != "none" || first != "-" {
		t.Errorf("without findings: %q, %q", found, first)
	}
}

func TestLastValueOfAFlagCounts(t *testing.T) {
	for args, want := range map[string]string{
		"ci":                             "",
		"ci --junit a --junit=b":         "b",
		"ci --junit a --junit=":          "",
		"ci --junit a -- --junit b":      "a",
		"ci --junit a --time 1s --junit": "a",
	} {
		if got := flagValue("junit", strings.Fields(args)); got != want {
			t.Errorf("%s: got %q, want %q", args, got, want)
		}
	}
}
