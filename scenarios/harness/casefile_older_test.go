package harness

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// clusterLike returns a scenario that has the settings of whole programs. listed holds the test's values for yield.
func clusterLike(listed ...string) *Scenario {
	s := scenarioThatAsks(func(r *Run) {
		r.Notice("yield " + Vary(r, "yield", listed[0], listed[1:]...))
		Opt(r, "disk.power-loss", "journal", nil)
	})
	s.System.Protocol.Goroutines = true
	s.System.Protocol.Deployment.Settings = map[string][]string{}
	s.System.Protocol.Deployment.Stated = []string{"yield"}
	s.System.Protocol.Deployment.FirstValues = []Setting{{Name: "yield", Value: "0"}}
	return s
}

func parseIn(t *testing.T, s *Scenario, text string) *Case {
	t.Helper()
	c, err := ParseCase([]byte(text), func(string) (*Scenario, error) { return s, nil })
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// inputsWith returns the files of a run whose head has the given lines, which commas separate.
func inputsWith(dir, head string) string {
	return fmt.Sprintf("-- %scase --\n%s\n-- %[1]sworkload --\n-- %[1]sschedule --\n1s crash n1\n2s recover\n", dir,
		strings.ReplaceAll(head, ", ", "\n"))
}

func sortedSettings(c *Case) string {
	var lines []string
	for _, s := range c.Settings {
		lines = append(lines, s.String())
	}
	return strings.Join(slices.Sorted(slices.Values(lines)), ", ")
}

func TestOlderFilesAreTranslated(t *testing.T) {
	const (
		older     = "schema 2, scenario rig, seed 1, "
		failure   = "guards panic:x, expect panic:x, "
		digest    = "digest 0000000000000001"
		levelZero = "client.replies strict, disk.power-loss posix, faults.as-written false, go.layout visible"
	)
	for _, tt := range []struct{ name, head, want string }{
		{"schema 1", "schema 1, scenario rig, seed 1, expect clean, " + digest, levelZero},
		{"a failure without a digest", older + failure, levelZero},
		{"retired lines", older + failure + "setting host.version 2, setting clients.persist maybe", levelZero},
		{"stated values stay",
			older + failure + "setting disk.power-loss journal, setting faults.as-written true, " +
				"setting client.replies learned, setting go.layout hidden",
			"client.replies learned, disk.power-loss journal, faults.as-written true, go.layout hidden"},
		{"a script that expects to pass", older + "expect clean",
			"client.replies strict, disk.power-loss posix, go.layout visible"},
		{"retired values",
			older + "setting rules.level 1, setting client.replies lenient, setting clock.offsets drawn, " +
				"setting faults.as-written true, " + failure + digest,
			"client.replies strict, clock.offsets distinct, faults.as-written true"},
		{"a raised level", older + "setting rules.level 1, " + failure + digest,
			"client.replies strict, faults.as-written false"},
		{"handwritten", older + "setting edition.file-stalls on", ""},
		{"handwritten with a level", older + "setting rules.level 1, " + failure, ""},
		{"handwritten in schema 3", "schema 3, scenario rig, seed 1, setting rules.level 1, " + failure, ""},
		{"a test's own setting in schema 3", "schema 3, simulator 1, scenario rig, seed 1, setting redis.version 7",
			"redis.version 7"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := clusterLike("0")
			c := parseIn(t, s, inputsWith("", tt.head))
			rigWant(t, "settings", sortedSettings(c), tt.want)

			c.Digest = 0 // otherwise the parser adds the first values
			rigWant(t, "settings in today's schema", sortedSettings(parseIn(t, s, string(c.Text()))), tt.want)
		})
	}
}

func TestOriginalRunIsTranslatedWithItsCase(t *testing.T) {
	for level, want := range []string{
		"client.replies strict, disk.power-loss posix, faults.as-written false, go.layout visible",
		"client.replies strict, faults.as-written false",
	} {
		head := fmt.Sprintf("schema 2, scenario rig, seed 1, setting rules.level %d, guards x, expect x, "+
			"digest 0000000000000001", level)
		original := inputsWith(originalDir, "seed 2, setting go.draws keyed")
		c := parseIn(t, clusterLike("0"), inputsWith("", head)+original)
		rigWant(t, fmt.Sprint("level ", level), sortedSettings(c.Guard.Original), want)
	}
}

func TestSavedCaseKeepsItsHostWhenItsTestChanges(t *testing.T) {
	for _, tt := range []struct {
		name         string
		settings     []Setting
		saved, today []string
		hasLine      bool
		want         string
	}{
		{"the first value", []Setting{{Name: "yield", Value: "0"}}, []string{"0", "3"}, []string{"16"}, false, "0"},
		{"another value", []Setting{{Name: "yield", Value: "3"}}, []string{"0", "3"}, []string{"16"}, true, "3"},
		{"a setting that the case leaves open", nil, []string{"0", "3"}, []string{"3", "0"}, false, "3"},
		{"a constant", nil, []string{"16"}, []string{"16"}, false, "16"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c := &Case{Seed: 1, Settings: tt.settings, Workload: Workload{nil}}
			c.setScenario(clusterLike(tt.saved...))
			if err := SettleByOneRun(c); err != nil {
				t.Fatal(err)
			}
			text := string(c.Text())
			rigWant(t, "the file has a line", strings.Contains(text, "setting yield"), tt.hasLine)

			r, err := parseIn(t, clusterLike(tt.today...), text).Run(Options{})
			if err != nil {
				t.Fatal(err)
			}
			rigWant(t, "the run", r.Notices[0], "yield "+tt.want)
		})
	}
}
