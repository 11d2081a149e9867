package programs

import (
	"fmt"
	"strings"
	"testing"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/sim"
)

// drawnSettings returns the settings of a case of a cluster, in the order of their draws.
func drawnSettings(t *testing.T, given map[string][]string, seed uint64) string {
	t.Helper()
	s, err := parseSettings(given)
	if err != nil {
		return err.Error()
	}
	r := harness.NewRun(&harness.Scenario{Name: "s/calm", Servers: 1, System: harness.System{
		Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return nil }}}, seed)
	s.draw(r)
	var all []string
	for _, h := range hostSettings {
		all = append(all, h.name+" "+r.Setting(h.name))
	}
	return strings.Join(all, ", ") + ","
}

func TestSettingsAreCheckedAndSpelledAsCasesHaveThem(t *testing.T) {
	for _, tt := range []struct{ name, value, want string }{
		{"lag", "1000ms", "lag 1s,"},
		{"yield", "07", "yield 7,"},
		{"strict-sync", "1", "strict-sync true,"},
		{"disk.power-loss", "posix", "disk.power-loss posix,"},
		{"go.race", "on", "go.race on,"},
		{"split", "-1", `want a value of type int that is not negative, not "-1"`},
		{"lag", "soon", `want a value of type time.Duration that is not negative, not "soon"`},
		{"disk.names", "ntfs", `want one of any-sync, ext4, xfs, not "ntfs"`},
		{"go.race", "yes", `want off or on, not "yes"`},
		{"host.version", "1", "want a name without a dot, or one of client.replies, go.scheduler, "},
		{"client.replies", "strict", "client.replies strict,"},
		{"client.replies", "lenient", "remove the setting"},
		{"clock.offsets", "drawn", `want one of distinct, spread, seconds, not "drawn"`},
		{"go.draws", "shared", "want a name without a dot"},
	} {
		if got := drawnSettings(t, map[string][]string{tt.name: {tt.value}}, 1); !strings.Contains(got, tt.want) {
			t.Errorf("%s %s: got %q, want %q", tt.name, tt.value, got, tt.want)
		}
	}
}

func TestTimingSettingsComeFromTheTable(t *testing.T) {
	if got, want := fmt.Sprint(timingSettings()), "{[yield lag go.scheduler] [split net.reads]}"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestWithSettingChoosesTheSettingsOfAClusterAndItsHost(t *testing.T) {
	cluster, err := parseSettings(map[string][]string{"mode": {"safe", "fast"}})
	if err != nil {
		t.Fatal(err)
	}
	var run *runSettings
	s := &harness.Scenario{Name: "s/calm", Servers: 1, System: harness.System{
		Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return nil },
		Setup: func(r *harness.Run) harness.System {
			run = cluster.draw(r)
			return harness.System{}
		}}}

	s.Plan = nemesis.Script(nil)
	s = s.WithSetting("mode", "fast").WithSetting("yield", "7").WithSetting(raceSetting, raceOn)
	for seed := range uint64(10) {
		harness.DrawCase(s, seed, sim.NewSeeded(seed))
		if run.own["mode"] != "fast" || run.Yield != 7 || !run.race {
			t.Errorf("seed %d: the mode is %s, yield %d, and race %v", seed, run.own["mode"], run.Yield, run.race)
		}
	}
}
