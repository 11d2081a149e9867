//go:build expensive && linux

package programs_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/internal/observe/programio"
	"schism/scenarios/programs"
	"schism/sim"
)

// This file tests the reports on where a stuck server spends its time.

func quorum(args ...string) programs.Cluster {
	return programs.Cluster{Sizes: []int{3}, Settings: map[string][]string{"lag": {"0s"}},
		Server:  programs.Program{Package: "./testdata/quorum", Args: args},
		Clients: programs.HTTP{Port: 8080, Get: "GET /{key}", Put: "PUT /{key} {value}"}}
}

// lacks fails the test if the text matches one of the patterns.
func lacks(t *testing.T, text string, patterns ...string) {
	t.Helper()
	t.Log(text)
	for _, pattern := range patterns {
		if regexp.MustCompile(pattern).MatchString(text) {
			t.Errorf("got %s in\n%s", pattern, text)
		}
	}
}

func TestTrialInWhichNobodyListensShowsWhy(t *testing.T) {
	for _, tt := range []struct{ name, stores, failure, advice string }{
		{"a wrong port", "n1:7001,n2:7001,n3:7001", `n2:7001 \(connection refused\)`, ``},
		{"unknown hosts", "a.svc:7000,b.svc:7000,c.svc:7000", `b.svc \(no such host\)`, `There is no DNS`},
		{"unknown addresses", "8.0.0.1:7000,8.0.0.2:7000,8.0.0.3:7000", `8.0.0.2:7000 \(unreachable\)`, ``},
		{"localhost", "localhost:7001,localhost:7002,localhost:7003", `127.0.0.1:7002 \(connection refused\)`,
			`LoopbackPorts: `},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := usual(t, quorum("-wait", "-stores="+tt.stores), "calm")
			runs := 0
			setUp := s.System.Setup
			s.System.Setup = func(r *scenarios.Run) scenarios.System {
				runs++
				return setUp(r)
			}
			_, err := s.System.Trial(s)

			text := withMarks(t, fmt.Sprint(err))
			contains(t, text, `port of the clients, 8080`, `\n    n1: .*`+tt.failure, tt.advice)
			lacks(t, text, `Port: `, `waits in`, `System.Bounds`)
			if strings.Contains(text, "LoopbackPorts") != (tt.name == "localhost") {
				t.Error("the advice on the loopback is for localhost only")
			}
			if runs > 2 { // one of them only draws the case
				t.Errorf("the trial has set up %d runs", runs)
			}
		})
	}
}

func TestTrialOffersNoPortOfThePeers(t *testing.T) {
	c := quorum("-wait")
	c.Clients = programs.HTTP{Port: 9090, Get: "GET /{key}", Put: "PUT /{key} {value}"}
	_, err := try(t, c)
	contains(t, err, `Port: 8080,`)
	lacks(t, fmt.Sprint(err), `Port: 7000`, `have failed`)
}

func TestMissingFailoverIsAFindingWithACase(t *testing.T) {
	s := promising(t, quorum("-serial"), "calm")
	r := s.Run(1, scenarios.Options{})
	if r.ID() != "liveness-write" {
		t.Fatalf("got %s", r.ID())
	}
	text := withMarks(t, r.Violations[0].Detail)
	contains(t, text, `while n1 was down or cut off`, `Post at <post>`,
		`contacts n1:7000 \(it has sent no data since\)`)
	lacks(t, text, `n1 for \d+%`)

	// The rerun that measures the waits is no part of the run.
	again, err := scenarios.DrawCase(s, 1, sim.NewSeeded(1)).Run(scenarios.Options{Repeats: true})
	if err != nil || again.ID() != r.ID() || again.Digest != r.Digest {
		t.Errorf("its case has the result %s, %v", again.ID(), err)
	}
	lacks(t, again.Violations[0].Detail, `of the time`)

	r = promising(t, quorum(), "calm").Run(1, scenarios.Options{})
	if r.Verdict != checker.Valid || len(r.Applied) > 0 {
		t.Errorf("the correct cluster is %v, with the faults %v", r.Verdict, r.Applied)
	}
}

func TestStallNamesTheLoopThatWaitsForASilentPeer(t *testing.T) {
	r := promising(t, quorum("-rounds"), "calm").Run(1, scenarios.Options{})
	text := withMarks(t, fmt.Sprint(r.Violations))
	contains(t, text, `may be down.*\n +on n[23] for \d+%, n[23] for \d+% of the time .*\n.*Get at <heartbeat>\n`+
		` +in main.sendRounds\n.* contacts n1:7000 \(it has sent no data since\)\n`)
	lacks(t, text, `n1 for \d+%`, `no goroutine runs`)
}

func TestStallNamesTheRetriesOfARestartedServer(t *testing.T) {
	s := usual(t, quorum("-rounds", "-register"), "calm").WithFaults("3s crash n1 n2 n3 for 1s")
	text := withMarks(t, fmt.Sprint(s.Run(1, scenarios.Options{}).Violations))
	contains(t, text, `the main goroutine waits in time.Sleep at <register>`)
	lacks(t, text, `no goroutine runs`)
}

// measuring is an observer that makes each program measure its waits, with about ten samples in a second.
type measuring struct{}

func (measuring) Observe(_ sim.View, st *sim.StepInfo) error {
	if program, ok := st.Machine.(programio.WaitMeter); ok {
		program.MeasureWaits(0, sim.Time(5*time.Second))
	}
	return nil
}

func TestMeasuringTheWaitsChangesNoRun(t *testing.T) {
	c := quorum()
	c.Settings = nil
	s := usual(t, c, "dense")
	for seed := range uint64(2) {
		plain, measured := s.Run(seed, scenarios.Options{}), s.Run(seed, scenarios.Options{Watch: measuring{}})
		if plain.Digest != measured.Digest {
			t.Errorf("seed %d has the digest %v, and %v with samples", seed, plain.Digest, measured.Digest)
		}
	}
}
