//go:build expensive && linux

package programs_test

import (
	"cmp"
	"flag"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/programs"
	"schism/scenarios/programs/maelstrom"
	"schism/scenarios/services"
)

// The first two comparisons hold with any release of Go. Digests repeat only with the one that has recorded them.
func TestPinnedCasesKeepTheirRuns(t *testing.T) {
	const file = "testdata/pinned/results.txt"
	toolchain, results, _ := strings.Cut(readFile(t, file), "\n")
	corrections := programs.Corrections()
	for _, p := range pins {
		t.Run(p.name, func(t *testing.T) {
			at := slices.IndexFunc(corrections, func(r recorded.Row) bool { return r.Name == p.name })
			if at < 0 {
				t.Fatal("there is no such correction")
			}
			row := corrections[at]
			s := p.build(t)

			old := p.run(t, s, "")
			if named := p.run(t, s, row.Absent); named != old {
				t.Errorf("the run is %q without the setting, but %q with its old value", old, named)
			}
			if p.run(t, s, row.Corrected) == old {
				t.Errorf("the run is %q with and without the correction", old)
			}

			line := fmt.Sprintln(p.name, row.Absent, old)
			if p.builtIn == "" && !strings.HasPrefix(s.System.Build, toolchain+" ") {
				line = fmt.Sprint(p.name, " ", row.Absent, " ")
			}
			if !strings.Contains("\n"+results, "\n"+line) {
				t.Errorf("saved cases have changed their runs, or the pin is new: %s lacks the line\n%s", file, line)
			}
		})
	}
}

// build returns the scenario of the pin.
func (p *pin) build(t *testing.T) *scenarios.Scenario {
	const source = "./testdata/pinned"
	if p.builtIn != "" {
		return scenarios.Must(p.builtIn)
	}
	if p.maelstrom != "" {
		flags := flag.NewFlagSet(p.name, flag.PanicOnError)
		test := maelstrom.NewTest(flags)
		t.Cleanup(test.Close)
		_ = flags.Parse(strings.Fields(p.maelstrom))
		s, y, err := test.Build(t.Context(), source, nil, io.Discard)
		if err != nil {
			t.Fatal(err)
		}
		return scenarios.Hosting(s, y)
	}

	servers := cmp.Or(p.servers, 1)
	c := programs.Cluster{Server: programs.Program{Package: source, Args: []string{p.quirk}}, Sizes: []int{servers}}
	clients := programs.HTTP{Port: 8080, Get: "GET /get?k={key}", Put: "PUT /put?k={key}&v={value}",
		Refused: []int{503}, Workload: services.Workload{Model: "kv"}}
	if p.cluster != nil {
		p.cluster(&c, &clients)
	}
	c.Clients = clients

	y := c.System(t)
	s := scenarios.Scenario{Name: "pinned", Servers: servers, Clients: 2, Plan: scenarios.Scripted(""),
		HealAt: 5 * time.Second, Settle: 20 * time.Second, Network: scenarios.LAN(), Disk: scenarios.SSD()}
	if p.scenario != nil {
		p.scenario(&s, &y)
	}
	return scenarios.Hosting(s, y)
}

// text returns the case of the pin, in which its setting has the given value, or is absent for "".
func (p *pin) text(s *scenarios.Scenario, value string) string {
	const usual = "yield 0; lag 0s; host.version 2; go.layout hidden; go.draws keyed; client.replies strict; " +
		"clients.set-up true"
	var text strings.Builder
	fmt.Fprintf(&text, "-- case --\nschema 2\nscenario %s\nseed %d\nservers %d\nprobe true\n",
		s.Name, cmp.Or(p.seed, 1), s.Servers)
	text.WriteString("expect a-failure\n") // only saved failures have the old rule for drifts

	var named []string
	for setting := range strings.SplitSeq(p.name+" "+value+"; "+p.settings+"; "+usual, "; ") {
		name, value, _ := strings.Cut(setting, " ")
		if value != "" && !slices.Contains(named, name) {
			fmt.Fprintln(&text, "setting", setting)
		}
		named = append(named, name)
	}

	fmt.Fprintf(&text, "-- workload --\n%s\n", cmp.Or(p.ops, "c1 2s n1 write x 1; c1 1s n1 read x"))
	fmt.Fprintf(&text, "-- schedule --\n%s\n", cmp.Or(p.faults, "5s recover"))
	return strings.ReplaceAll(text.String(), "; ", "\n")
}

// run returns the result and the digest of that case.
func (p *pin) run(t *testing.T, s *scenarios.Scenario, value string) string {
	t.Helper()
	c, err := harness.ParseCase([]byte(p.text(s, value)), func(string) (*scenarios.Scenario, error) { return s, nil })
	if err != nil {
		t.Logf("with %q: %v", value, err)
		return "refused" // a correction may refuse the case; results.txt shows that an old one still runs
	}
	r := mustRun(t, c)
	t.Logf("with %q: %s after %v and %d operations %s", value, r.ID(), r.Virtual, len(r.History), r.Reasons())
	return r.ID() + " " + r.Digest.String()
}

// makeOlder turns c into the case of a release that had neither the given setting nor levels of rules.
func makeOlder(c *scenarios.Case, setting string) {
	c.Settings = slices.DeleteFunc(c.Settings, func(s scenarios.Setting) bool {
		return s.Name == setting || s.Name == "rules.level"
	})
}
