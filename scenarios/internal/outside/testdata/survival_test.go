package etcdraft

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"hosted/etcdraft/lease"
	cli "schism/cmd/schism/command"
	"schism/scenarios"
	"schism/sim"
)

// subject is a bug of a guest. build returns the scenario that finds it, with or without the bug and a harmless change.
type subject struct {
	bug   string
	build func(buggy bool, change string) *scenarios.Scenario
}

func subjects() (all []subject) {
	for _, m := range mistakes {
		all = append(all, subject{m.name, func(buggy bool, change string) *scenarios.Scenario {
			changed := mistake{make: func(s *Server) sim.Machine {
				switch change {
				case "heartbeat":
					s.cfg.Options.HeartbeatTick = 8
				case "timeout":
					s.cfg.Options.ElectionTick = 34
				}
				g := greeter{s, s, change == "message"}
				if buggy {
					g.inner = m.make(s)
				}
				return g
			}}
			s := Table.Must("etcdraft/" + m.scenario)
			return scenarios.Hosting(*s, changed.mistaken(s.System))
		}})
	}
	for _, b := range [][2]string{
		{"a leader outlives its lease", "isolate-leader"}, {"a minority is a quorum", "split-2-3"},
		{"a leader keeps its own state", "swarm"}, {"writes are not synced", "crash-storm"},
		{"reads see uncommitted writes", "isolate-leader"},
	} {
		all = append(all, subject{b[0], func(buggy bool, change string) *scenarios.Scenario {
			lease.On = map[string]bool{b[0]: buggy, change: true}
			return scenarios.Table(scenarios.Usual("lease", lease.System(false))).Must("lease/" + b[1])
		}})
	}
	return all
}

// greeter is a server that can send an extra message to each server when it starts.
type greeter struct {
	*Server
	inner  sim.Machine
	greets bool
}

type hello struct{ snapshotNow }

func (hello) Kind() string { return "Hello" }

func (g greeter) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	for i := 0; g.greets && ev.Kind == sim.Start && i < g.cfg.Voters; i++ {
		out.Send(sim.Server(i+1), hello{})
	}
	if _, greeted := ev.Msg.(hello); !greeted {
		g.inner.Step(now, ev, out)
	}
}

func schism(s *scenarios.Scenario, args ...string) (int, string) {
	var out bytes.Buffer
	code := cli.Run(scenarios.Table{s}, args, &out, &out)
	return code, out.String()
}

// remarksOfSave matches the lines that a successful save may print before its result: its progress on a slow computer,
// and the needs that only the bug could meet.
var remarksOfSave = regexp.MustCompile(`(?m)^\w+: (save: \d+ runs, .*|\S+: drops a need: .*)\n`)

// TestSurvival shrinks the first two failures of each bug, fixes the bug, and saves the cases again. After each
// harmless change, no case may fail without its bug, and 85 % must fail with it. SCHISM_SEED is the first seed of the
// hunts.
func TestSurvival(t *testing.T) {
	first, _ := strconv.ParseUint(cmp.Or(os.Getenv("SCHISM_SEED"), "1"), 10, 64)
	var count tally
	for _, s := range subjects() {
		for seed, found := first, 0; found < 2; seed++ {
			if seed > first+3000 {
				t.Fatalf("%s: not found", s.bug)
			}
			if len(s.build(true, "").Run(seed, scenarios.Options{NoDigest: true}).Violations) > 0 {
				found++
				s.survive(t, seed, &count)
			}
		}
	}
	t.Logf("%d cases catch their bug in %d of %d replays; the saved run alone does in %d; %d replays are weakened",
		count.cases, count.caught, count.replays, count.alone, count.weakened)
	if count.cases < 20 || 100*count.caught < 85*count.replays {
		t.Error("want at least 20 cases and 85 %")
	}
}

type tally struct{ cases, replays, caught, alone, weakened int }

func (s subject) survive(t *testing.T, seed uint64, count *tally) {
	file := filepath.Join(t.TempDir(), "case.txtar")
	buggy := s.build(true, "")
	if code, out := schism(buggy, "shrink", buggy.Name, "--seed", fmt.Sprint(seed), "--runs", "1500", "--events",
		"3000000", "--time", "0", "-o", file); code != 1 && code != 3 {
		t.Fatalf("%s: %s", s.bug, out)
	}
	_, saved := schism(s.build(false, ""), "save", file, "-o", file)
	saved = remarksOfSave.ReplaceAllString(saved, "")
	if !strings.HasPrefix(saved, file+": clean; ") || strings.Count(saved, "\n") != 1 {
		text, _ := os.ReadFile(file)
		t.Errorf("%s, seed %d, after the fix: %s%.3000s", s.bug, seed, saved, text)
	}
	count.cases++
	for _, change := range []string{"message", "heartbeat", "timeout"} {
		count.replays++
		code, out := schism(s.build(false, change), "replay", file)
		if code == 3 && strings.Contains(out, ": weakened: ") {
			count.weakened++
		} else if code != 0 {
			t.Errorf("%s, seed %d, %s: the case fails without its bug:\n%s", s.bug, seed, change, out)
		}
		if code, out = schism(s.build(true, change), "replay", file); code != 1 {
			t.Logf("%s, seed %d, %s: missed", s.bug, seed, change)
			continue
		}
		if count.caught++; !strings.Contains(out, "in a variant") {
			count.alone++
		}
	}
}
