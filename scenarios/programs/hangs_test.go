//go:build expensive && linux

package programs_test

import (
	"fmt"
	"path"
	"regexp"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/programs"
	"schism/sim"
)

func hanging(bug string) programs.Cluster {
	c := kv("")
	c.Server = programs.Program{Package: "./testdata/hangs", Args: []string{bug}}
	c.Settings = map[string][]string{"lag": {"0s"}}
	return c
}

// hangingDeclared is hanging with declared replies. That saves the two long runs in which the clients learn them.
func hangingDeclared(bug string) programs.Cluster {
	c := hanging(bug)
	c.Settings["client.replies"] = []string{"strict"}
	return c
}

// hangSeeds is the number of runs of each hang. The build tag nightly raises it.
var hangSeeds uint64 = 1

// withMarks replaces the places of testdata/hangs and quorum in a text by the marks of their lines, as in "<order>".
func withMarks(t *testing.T, text string) string {
	for _, file := range []string{"hangs/main.go", "hangs/primary/primary.go", "quorum/quorum.go"} {
		for i, line := range strings.Split(readFile(t, "testdata/"+file), "\n") {
			if _, mark, found := strings.Cut(line, "// line: "); found {
				place := regexp.MustCompile(fmt.Sprintf(`%s:%d\b`, path.Base(file), i+1))
				text = place.ReplaceAllString(text, "<"+mark+">")
			}
		}
	}
	return text
}

func TestReportNamesTheRootOfAHang(t *testing.T) {
	const overCall = `waits to receive at <call> from .*\n +and holds the lock that it took at <call-take>, which is`
	for _, tt := range []struct{ bug, place, want string }{
		{"order", "<order>",
			`Lock at <order>\n.* took at <order-take>, .*\n.* at <order-second> .*\n.*\n.* a deadlock`},
		{"call", "<call>", overCall},
		{"crowd", "<call>", overCall},
		{"abandoned", "<call>", overCall},
		{"full", "<full>", `waits to send at <full> from .*\n.* took at <full-take>, which is wanted at <queue>`},
		{"return", "<return>", `has returned\n +and holds the lock that it took at <return>`},
		{"again", "<again>", `at <queue>\n.* took at <again>.*\n +this is a deadlock`},
		{"retry", "<retry>", `waits in time.Sleep at .*\n.* took at <retry>`},
		{"reader", "<reader>", `RLock at <reader> .*\n +and holds the read lock .*\n +this is a deadlock`},
		{"send", "<send>", `on n1 since \S+:\n +a goroutine waits to send at <send>$`},
		{"socket", "<socket>", `waits in net.\(\*conn\).Write at <socket>$`},
		{"server-ends", "<serve>",
			`has returned\n +and no longer receives at <serve>, while a sender waits at <offer>$`},
		{"server-waits", "<server-waits>", `waits to receive at <server-waits>\n +and no longer receives at <serve>`},
		{"server-sends", "<server-sends>", `waits to send at <server-sends>\n.*\n +these waits form a cycle`},
		{"exit", "", `without faults:\n +no goroutine runs main.loop, which every server had at <exit>$`},
		{"cond", "", `without faults:\n +a goroutine waits in sync.\(\*Cond\).Wait at <cond>\n +in main.loop$`},
		{"backoff", "", `a goroutine waits in time.Sleep at <backoff>`},
		{"campaign", "", `a goroutine waits to receive at <campaign>`},
		{"stubborn", "", ``},
		{"late-tokens", "", ``},
		{"late-handover", "", ``},
		{"late-turns", "", `may be harmless:\n +a goroutine waits in time.Sleep`},
		{"getter", "<getter>", `this is a deadlock`},
		{"forgetful-loop", "<again>", `holds the lock that it took at <again>`},
		{"pool", "<pool>", `waits to receive at <pool>\n +and no longer receives`},
	} {
		t.Run(tt.bug, func(t *testing.T) {
			s := usual(t, hangingDeclared(tt.bug), "calm")
			for seed := range hangSeeds {
				r := s.Run(seed, scenarios.Options{})
				if r.Verdict != checker.Invalid {
					t.Fatalf("the run is %v: %v", r.Verdict, r.Judgements)
				}
				place, detail := withMarks(t, r.Violations[0].Place), withMarks(t, r.Violations[0].Detail)
				contains(t, detail, tt.want)
				if place != tt.place || strings.Contains(detail, "<noise>") ||
					strings.Count(detail, "\n    on n1") != min(1, len(tt.want)) ||
					strings.Contains(detail, "deadlock") != strings.Contains(tt.want, "deadlock") {
					t.Errorf("the hang is at %q: %s", place, detail)
				}
			}
		})
	}
}

func TestIdleAndLeakedGoroutinesFailNoRun(t *testing.T) {
	if r := usual(t, hanging("none"), "calm").Run(1, scenarios.Options{}); r.Verdict != checker.Valid {
		t.Errorf("the run is %v: %v", r.Verdict, r.Violations)
	}
}

func TestKnownFindingNamesOneHang(t *testing.T) {
	r := usual(t, hangingDeclared("full"), "calm").Run(1, scenarios.Options{})
	contains(t, r.WayPast(nil), `Source: "main.go: terms <- 1 // line: full"`, `hides every other hang at that line`)
	contains(t, withMarks(t, r.Headline(nil)), `, with a hang at <full>$`)

	for _, bug := range []string{"full", "call", "stubborn"} {
		s := usual(t, hangingDeclared(bug), "calm")
		for _, id := range []string{r.ID(), "service-lag", "linearizability"} {
			known := scenarios.KnownFinding{ID: id, Source: r.Violations[0].Source, Reason: "full"}
			again := withKnown(s, known).Run(1, scenarios.Options{})
			if (again.Known != nil) != (bug == "full" && id != "linearizability") {
				t.Errorf("with a known %s, the bug %s has the finding %v", id, bug, again.Known)
			}
		}
	}
}

func TestHangKeepsItsPlaceWhenShrunk(t *testing.T) {
	s := usual(t, hanging("order"), "calm")
	small, err := scenarios.Shrink(t.Context(), scenarios.DrawCase(s, 1, sim.NewSeeded(1)),
		scenarios.ShrinkOptions{Runs: 20, Workers: 1})
	if err != nil {
		t.Fatal(err)
	}
	replays(t, small.Case, s)

	r, causes, err := small.Case.Explain()
	if err != nil {
		t.Fatal(err)
	}
	contains(t, withMarks(t, r.Opening(causes)), `with a hang at <order>`, `this is a deadlock`,
		`n1 has the hang at <order>\s*$`)
}

func TestTooManyGoroutinesShowTheHolder(t *testing.T) {
	c := hanging("crowd")
	c.Server.Limits.Goroutines = 800
	r := usual(t, c, "calm").Run(1, scenarios.Options{})
	contains(t, withMarks(t, fmt.Sprint(r.Violations)), `limit:goroutines`, `took at <call-take>`)
}

func TestServerThatReplaysItsLogUnderALockIsSlow(t *testing.T) {
	c := hanging("replay")
	c.Server.Log.Applied = `applied (\d+): (.*)`
	s := usual(t, c, "calm")
	s.Plan = scenarios.Scripted("2s crash n1\n3s restart n1")
	r := s.Run(1, scenarios.Options{})
	contains(t, r.Violations, `n1 is slow: `, `raise System.Bounds`)
	if strings.Contains(r.Headline(nil), "hang") {
		t.Error(r.Headline(nil))
	}
}
