//go:build expensive && linux

package programs_test

import (
	"fmt"
	"regexp"
	"testing"
	"time"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/programs"
	"schism/sim"
)

// harmlessLine matches the lines of testdata/hangs that no comparison may name.
var harmlessLine = regexp.MustCompile(`<idle>|<noise>`)

func TestStallIsComparedWithAHealthyRun(t *testing.T) {
	const retries = `for \d\d+% of the time .* in a run without faults:\n.* in a select .*\n +in primary.isConfirmed`
	for _, tt := range []struct{ bug, want string }{
		{"later-write", `(?s)with a hang at <relock>.*this is a deadlock`},
		{"join", `(?s)WaitGroup\).Wait at <join>.* in primary.resync.*io.Copy at <join>.* in primary.serve\n` +
			` +the wait begins when the server contacts n2:7000 [^\n]*$`},
		{"idle", retries},
		{"label", retries},
	} {
		t.Run(tt.bug, func(t *testing.T) {
			r := isolatedBackup(t, tt.bug).Run(1, scenarios.Options{Hasty: true, Story: true})
			if len(r.Violations) == 0 {
				t.Fatalf("the run is %v", r.Verdict)
			}

			v := r.Violations[0]
			text := withMarks(t, r.Headline(nil)+"\n"+v.Detail)
			contains(t, text, tt.want)
			if harmlessLine.MatchString(text) || (v.Place != "") != (tt.bug == "later-write") {
				t.Errorf("a wrong line is named in\n%s", text)
			}
		})
	}
}

func TestFailingTrialNamesTheWaitingLines(t *testing.T) {
	_, err := try(t, primary("first-write"))
	contains(t, withMarks(t, fmt.Sprint(err)), `with a hang at <relock>`, `this is a deadlock`)

	c := primary("tickets")
	c.Formation = &programs.Formation{Ready: "GET /admin/ready"}
	_, err = try(t, c)
	contains(t, withMarks(t, fmt.Sprint(err)), `to send at <tickets>\n +in primary.dispatch`,
		`to send at <tickets>\n +in primary.ready.func1`)

	c = primary("tickets")
	c.Server.Args = []string{"backup"}
	_, err = try(t, c)
	contains(t, withMarks(t, fmt.Sprint(err)), `not the leader`, `to send at <tickets>\n +in primary.dispatch`)
}

// An earlier release has taken the idle loop for the hang, and has suggested this finding.
func TestKnownFindingOutlivesThePlaceOfItsHang(t *testing.T) {
	known := scenarios.KnownFinding{ID: "service-lag", Source: "primary.go: <-versions // line: idle", Reason: "old"}
	for _, bug := range []string{"idle", "label"} {
		r := withKnown(isolatedBackup(t, bug), known).Run(1, scenarios.Options{Hasty: true, Story: true})
		if (r.Known != nil) != (bug == "idle") {
			t.Errorf("the bug %s has the finding %v", bug, r.Known)
		}
	}
}

func TestUpgradedServerIsComparedWithItsOwnRelease(t *testing.T) {
	c := kv("")
	next := hanging("cond").Server
	c.Upgrade = &next
	s := usual(t, c, "calm")
	s.Plan = scenarios.Scripted("1ms provoke n1 upgrade")
	text := withMarks(t, fmt.Sprint(s.Run(1, scenarios.Options{Hasty: true, Story: true}).Violations))
	contains(t, text, `Wait at <cond>`)
	if harmlessLine.MatchString(text) {
		t.Errorf("a wrong line is named in\n%s", text)
	}
}

func TestHealthyRunHasTheSettingsOfTheStall(t *testing.T) {
	c := primary("{bug}")
	c.Settings["bug"] = []string{"label", "idle"} // only the second has the idle loop
	s := usual(t, c, "calm")
	s.Plan = isolatedBackup(t, "none").Plan
	for _, bug := range c.Settings["bug"] {
		run := scenarios.DrawCase(s, 1, sim.NewSeeded(1))
		for i := range run.Settings {
			if run.Settings[i].Name == "bug" {
				run.Settings[i].Value = bug
			}
		}
		r, err := run.Run(scenarios.Options{Hasty: true, Story: true})
		if err != nil {
			t.Fatal(err)
		}

		text := withMarks(t, fmt.Sprint(r.Violations))
		contains(t, text, `in primary.isConfirmed`)
		if harmlessLine.MatchString(text) {
			t.Errorf("a wrong line is named in\n%s", text)
		}
	}
}

func TestTrialWithOnlyRefusalsMakesOneWholeRun(t *testing.T) {
	c := primary("none")
	c.Server.Args = []string{"backup"}
	s := usual(t, c, "calm")
	wholeRuns := 0
	s.System.Judge = func(history []sim.Op, _ checker.Budget) []checker.Report {
		if history[len(history)-1].Call > sim.Time(30*time.Second) {
			wholeRuns++
		}
		return nil
	}
	_, err := s.System.Trial(s)
	if err == nil || wholeRuns != 1 {
		t.Errorf("got %v after %d whole runs", err, wholeRuns)
	}
}
