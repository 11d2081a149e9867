//go:build expensive

package systemtest

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/internal/hunt/huntreport"
	"schism/scenarios/tool/recording"
	"schism/sim"
)

var calmScenarios = []string{"raft/kv/calm", "zab/zk/calm"}

// serverNames returns "n2 n3 n4".
func serverNames(first, last int) (text string) {
	for n := first; n <= last; n++ {
		text += fmt.Sprintf("n%d ", n)
	}
	return text
}

// writesBetween reports whether one of the clients has called a write in that time, and has got its acknowledgement.
func writesBetween(r *scenarios.Report, from, until time.Duration, clients ...int) bool {
	return slices.ContainsFunc(r.History, func(op sim.Op) bool {
		isWrite := op.Input.(interface{ Writes() bool }).Writes()
		isWithin := op.Call > sim.Time(from) && op.Return < sim.Time(until)
		return isWrite && isWithin && op.Outcome == sim.OK && slices.Contains(clients, op.Client.Number())
	})
}

func TestSideCommitsExactlyIfItHasAMajority(t *testing.T) {
	t.Parallel()
	for _, name := range calmScenarios {
		for n := 1; n <= 7; n++ {
			for left := 0; left <= n; left++ {
				faults := fmt.Sprintf("2s split {%s c1 c2} | {%s c3 c4}; 15s heal", serverNames(1, left),
					serverNames(left+1, n))
				r := scenarios.Must(name).WithServers(n).WithFaults(faults).Run(1, scenarios.Options{Story: true})
				if r.Verdict != checker.Valid {
					t.Fatal(r.Story())
				}

				for side, size := range []int{left, n - left} {
					hasMajority := size >= n/2+1
					if writesBetween(r, 2*time.Second, 15*time.Second, 2*side+1, 2*side+2) != hasMajority {
						t.Errorf("the side with %d servers should commit: %v\n%s", size, hasMajority, r.Story())
					}
					reason := fmt.Sprintf("%d of %d servers, and a majority is %d: this side %s", size, n, n/2+1,
						map[bool]string{true: "may", false: "must not"}[hasMajority])
					if size > 0 && size < n && !strings.Contains(r.Story(), reason) {
						t.Errorf("want %q in\n%s", reason, r.Story())
					}
				}
			}
		}
	}
}

// scriptsFor generates partitions, drift and crashes of n servers. A script need not undo its faults.
func scriptsFor(n int) *rapid.Generator[[]string] {
	return rapid.SliceOfN(rapid.Custom(func(t *rapid.T) string {
		server := rapid.IntRange(1, n).Draw(t, "server")
		target := rapid.SampledFrom([]string{fmt.Sprint("n", server), "leader", "followers", "all"}).Draw(t, "target")
		faults := []string{
			"split {" + serverNames(1, server) + "} | rest", "split {c1 " + serverNames(server, n) + "} | rest",
			"isolate " + target, "mute " + target, "deafen " + target, "bridge all", "ring all", "heal",
			fmt.Sprintf("drift %s %d%%", target, rapid.SampledFrom([]int{-10, -1, 5, 10}).Draw(t, "drift")),
			"crash " + target, "crash " + target + " losing 100%", "restart " + target,
		}
		// rapid prefers small numbers, so a hash spreads them.
		choice := uint64(sim.Digest(0).Mix(rapid.Uint64().Draw(t, "choice")).Mix(0)) >> 8
		return fmt.Sprintf("%dms %s", choice/16%120*100, faults[choice%uint64(len(faults))])
	}), 1, 8)
}

// checkGeneratedScripts runs the scripts with the given seeds on both protocols.
func checkGeneratedScripts(t *testing.T, first, last int) {
	for seed := first; seed <= last; seed++ {
		n := 1 + seed%7
		text := strings.Join(scriptsFor(n).Example(seed), "; ")
		for _, name := range calmScenarios {
			s := scenarios.Must(name).WithFaults(text).WithServers(n)
			if r := s.Run(uint64(seed), scenarios.Options{}); r.Verdict != checker.Valid {
				t.Errorf("%s --seed %d --servers %d --faults '%s': %v %s", name, seed, n, text, r.Violations,
					r.Reasons())
			}
		}
	}
}

func TestGeneratedScriptsAreValid(t *testing.T) {
	t.Parallel()
	checkGeneratedScripts(t, 1, 20)
}

func TestWorkloadAndCaseFollowALateFault(t *testing.T) {
	t.Parallel()
	for _, name := range calmScenarios {
		s := scenarios.Must(name).WithServers(6).WithFaults("100s isolate n6; 104s heal")
		r := s.Run(1, scenarios.Options{})
		for _, from := range []time.Duration{96 * time.Second, 100 * time.Second, 109 * time.Second} {
			if !writesBetween(r, from, from+4*time.Second, 2, 3, 4) {
				t.Errorf("%s: no write after %v", name, from)
			}
		}

		c, err := scenarios.CaseOf(s, 1)
		if err != nil {
			t.Fatal(err)
		}
		for _, table := range []scenarios.Table{scenarios.All, {s}, {s.WithFaults("1s heal").WithServers(2)}} {
			back, err := table.ParseCase(c.Text())
			if err != nil {
				t.Fatal(err)
			}
			again, err := back.Run(scenarios.Options{})
			if err != nil || again.Digest != r.Digest || back.Scenario.Length() != s.Length() {
				t.Errorf("%s: the case has another run than its seed: %v", name, err)
			}
		}
	}
}

func TestChangedScenariosAreCopies(t *testing.T) {
	s := scenarios.Must("raft/kv/swarm")
	describe := func() string { return fmt.Sprint(s.Doc, s.Servers, s.Want, s.System.Sizes, s.Schedule(1)) }
	before := describe()
	holds := func(*scenarios.Report) error { return nil }
	for i, c := range []*scenarios.Scenario{s.WithServers(2), s.WithFaults("1s heal"), s.WithProperty("holds", holds)} {
		if isChanged := i < 2; isChanged != (c.Want == nil && c.Swarm == nil) {
			t.Errorf("copy %d has Want %v and Swarm %v", i, c.Want, c.Swarm)
		}
		report := scenarios.HuntAll(t.Context(), []*scenarios.Scenario{c},
			scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 1}})
		if report.Runs != 1 || len(report.ChecksOff) > 0 {
			t.Errorf("copy %d has %d runs, and the checks off %q", i, report.Runs, report.ChecksOff)
		}
		clear(c.Want)
		clear(c.System.Sizes)
	}
	if describe() != before {
		t.Error("a copy has changed the scenario")
	}
}

// The extra checks and the clients of these scenarios are made for their own faults.
func TestScriptsRaiseNoFalseAlarmInSpecialScenarios(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"etcd/entries-lost", "etcd/careful-watch", "zab/zk/corners", "raft/kv/standard"} {
		s := scenarios.Must(name).WithFaults("3s split {n1} | {n2} | {n3} | rest; 40s heal; 42s crash all")
		if r := s.Run(1, scenarios.Options{}); r.Verdict != checker.Valid {
			t.Errorf("%s: %v %s", name, r.Violations, r.Reasons())
		}
	}
}

func TestFaultsThatACaseNeverUndoes(t *testing.T) {
	const split = "2s split {n1 n2} | {n3 n4 n5}"
	for _, test := range []struct{ name, head, schedule, reason string }{
		{"small drift", "", split + "; 2s drift n2 1ppm; 9s heal", ""},
		{"tolerated drift", "", split + "; 2s drift n2 -10%; 9s heal", ""},
		{"six servers", "servers 6", "2s split {n1 n2 n3} | {n4 n5 n6}; 9s heal", ""},
		{"large drift", "", split + "; 3s drift n2 50%; 9s heal", `nothing undoes "3s drift n2 500000ppm"; end`},
		{"older failure", "expect linearizability", "3s drift n2 1ppm", ""},
		{"split", "", split + "; 3s drift n2 1%",
			`undoes "` + split + `"; end the schedule with a line such as "8s recover"`},
		{"loss under a split", "", "1s links all loss 5%;" + split + "; 9s heal", `undoes "1s links all loss 5%"; end`},
		{"pause", "", "1s pause n1; 2s pause n2; 3s resume n2", `nothing undoes "1s pause n1"; end`},
		{"no majority", "", "2s crash {n1 n2 n3} forever", "no majority is left"},
	} {
		t.Run(test.name, func(t *testing.T) {
			c, err := scenarios.ParseCase([]byte("-- case --\nschema 2\nscenario raft/kv/split-2-3\nseed 1\n" +
				test.head + "\n-- workload --\nc1 1s put color blue\n-- schedule --\n" +
				strings.ReplaceAll(test.schedule, ";", "\n")))
			if err != nil {
				t.Fatal(err)
			}
			r, err := c.Run(scenarios.Options{Story: true})
			if err != nil {
				t.Fatal(err)
			}

			var story strings.Builder
			r.WriteStory(&story)
			isRight := (r.Verdict == checker.Valid) == (test.reason == "") && strings.Contains(r.Reasons(), test.reason)
			if !isRight || strings.Contains(story.String(), "Settle") || strings.Contains(story.String(), "2|3") {
				t.Errorf("want the reason %q and a true title:\n%s", test.reason, &story)
			}
		})
	}
}

func TestTitleOfACaseDropsAnExperimentThatItNoLongerHas(t *testing.T) {
	s := scenarios.Must("raft/kv/calm").WithServers(3).WithFaults("1s isolate n1; 2s heal")
	for name, edit := range map[string]func(*scenarios.Case){
		"nothing": func(*scenarios.Case) {},
		"servers": func(c *scenarios.Case) { c.Servers = 1 },
		"faults":  func(c *scenarios.Case) { c.Schedule = nil },
	} {
		c, err := scenarios.CaseOf(s, 1)
		if err != nil {
			t.Fatal(err)
		}
		edit(c)
		if err := c.Settle(); err != nil {
			t.Fatal(err)
		}
		film, err := recording.Of(c, scenarios.Options{})
		if err != nil {
			t.Fatal(err)
		}

		for _, text := range []string{c.Story, film.Doc} {
			if strings.Contains(text, s.Doc) != (name == "nothing") {
				t.Errorf("after an edit of %s, the title is wrong:\n%s", name, text)
			}
		}
	}
}

func TestNoticesNameTheFaultsOfAScriptThatDidNothing(t *testing.T) {
	s := scenarios.Must("raft/kv/calm").WithFaults("2s wipe n1; 0s after leader-elected#9 crash leader")
	for _, hasStory := range []bool{true, false} { // the runs of a hunt have none
		notices := fmt.Sprint(s.Run(1, scenarios.Options{Story: hasStory}).Notices)
		for _, want := range []string{`"2s wipe n1" had no effect`, `waited in vain for "0s after leader-elected#9`} {
			if !strings.Contains(notices, want) || strings.Contains(notices, "recover") {
				t.Errorf("want %q, and nothing on the recovery, in %s", want, notices)
			}
		}
	}
}

func TestScriptKeepsTheSettleOfACopy(t *testing.T) {
	s := scenarios.Must("raft/kv/calm").WithFaults("1s heal")
	s.Settle = time.Hour
	if got := s.WithFaults("9m heal").WithFaults("1s heal").Settle; got != s.Settle {
		t.Errorf("got the Settle %v, want %v", got, s.Settle)
	}
}

func TestTimeScaleDoesNotClaimToStretchAScript(t *testing.T) {
	y := standbys(time.Second, nil)
	y.TimeScale = 4
	s := standbyScenario(y, "calm").WithFaults("1s isolate n3")
	report := scenarios.HuntAll(t.Context(), scenarios.Table{s},
		scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 1}})

	text := report.Result(huntreport.ResultOptions{}).Work()
	if s.Schedule(1)[0].When.After != time.Second || !strings.Contains(text, "so default deadlines are 4 times") {
		t.Errorf("got the faults %v, and the summary %s", s.Schedule(1), text)
	}
}

func TestFailureAfterTheCrashOfAClientHasANotice(t *testing.T) {
	s := standbyScenario(standbys(time.Second, nil), "calm").
		WithProperty("fails", func(*scenarios.Report) error { return errors.New("always") })
	for target, want := range map[string]bool{"all": false, "{n1 c2}": true, "clients": true} {
		r := s.WithFaults("1s crash "+target).Run(1, scenarios.Options{})
		if strings.Contains(fmt.Sprint(r.Notices), "crashes a client") != want {
			t.Errorf("%s: got the notices %q", target, r.Notices)
		}
	}
}
