package steps_test

import (
	"bytes"
	"fmt"
	"os"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"pgregory.net/rapid"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/steps"
	"schism/sim"
)

// recorder is a test whose failure does not fail the real one.
type recorder struct {
	testing.TB
	log                  string
	hasFailed, isSkipped bool
	cleanups             []func()
}

func (r *recorder) Log(args ...any)                   { r.log += fmt.Sprintln(args...) }
func (r *recorder) Logf(format string, args ...any)   { r.Log(fmt.Sprintf(format, args...)) }
func (r *recorder) Error(args ...any)                 { r.Log(args...); r.hasFailed = true }
func (r *recorder) Fatal(args ...any)                 { r.Error(args...); runtime.Goexit() }
func (r *recorder) Fatalf(format string, args ...any) { r.Fatal(fmt.Sprintf(format, args...)) }
func (r *recorder) Skip(args ...any)                  { r.Log(args...); r.SkipNow() }
func (r *recorder) SkipNow()                          { r.isSkipped = true; runtime.Goexit() }
func (r *recorder) Failed() bool                      { return r.hasFailed }
func (r *recorder) Skipped() bool                     { return r.isSkipped }
func (r *recorder) Cleanup(f func())                  { r.cleanups = append(r.cleanups, f) }

// record runs a test that calls Start.
func record(t testing.TB, s *scenarios.Scenario, test func(testing.TB, *steps.Cluster),
	options ...scenarios.Option) *recorder {
	r := &recorder{TB: t}
	options = append([]scenarios.Option{scenarios.WithArtifacts(t.TempDir())}, options...)
	var running sync.WaitGroup
	running.Go(func() { test(r, steps.Start(r, s, options...)) })
	running.Wait()
	for _, cleanup := range slices.Backward(r.cleanups) {
		running.Go(cleanup)
		running.Wait()
	}
	return r
}

func expect(t *testing.T, text string, patterns ...string) {
	t.Helper()
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).MatchString(text) {
			t.Errorf("want %q in\n%s", pattern, text)
		}
	}
}

// memory is a store without a disk or a leader. Its timer ends at the given time.
type memory struct {
	values map[string]string
	alarm  time.Duration
}

func (m memory) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	if ev.Kind == sim.Start {
		out.SetTimer(0, m.alarm, m.alarm)
	}
	if r, ok := ev.Msg.(*scenarios.Request[scenarios.KVOp]); ok {
		if r.Op.Put {
			m.values[r.Op.Key] = r.Op.Value
		}
		out.Send(r.Client, r.Answer(m.values[r.Op.Key]))
	}
}

func memoryStore(service scenarios.Service, foresees bool) *scenarios.Scenario {
	setUp := func(r *scenarios.Run) scenarios.System {
		return scenarios.System{Server: func(sim.NodeID, []sim.NodeID) sim.Machine {
			if foresees {
				return memory{map[string]string{}, r.Healed.Sub(0)}
			}
			return memory{values: map[string]string{}}
		}}
	}
	s := scenarios.Scenario{Name: "memory/calm", Servers: 1, Clients: 2, Network: scenarios.LAN()}
	if service == nil {
		s.Clients = 0
	}
	return scenarios.Hosting(s, scenarios.System{Setup: setUp, Service: service})
}

func TestFailuresGiveTheirReasons(t *testing.T) {
	store := memoryStore(scenarios.KV(1), false)
	for _, tt := range []struct {
		s    *scenarios.Scenario
		step func(c *steps.Cluster)
		want string
	}{
		{raft, func(c *steps.Cluster) { c.Fault("crash n9") }, `"crash n9": .*n9.*a valid step: crash`},
		{raft, func(c *steps.Cluster) { c.Fault("heal; 1s heal") }, "one line"},
		{raft, func(c *steps.Cluster) { c.Fault("core {n1 n2 n3}") }, "cannot have"},
		{raft, func(c *steps.Cluster) { c.Fault("call get x") }, "is no fault"},
		{raft, func(c *steps.Cluster) { c.Do("fetch x") }, `"fetch x": .*examples: .*get x serializable`},
		{scenarios.Must("zab/zk/calm"), func(c *steps.Cluster) { c.Do("get x stale") }, `examples: .*get /x`},
		{raft, func(c *steps.Cluster) { c.Put("x", "") }, "not empty"},
		{raft, func(c *steps.Cluster) { c.At(0) }, "no server"},
		{raft, func(c *steps.Cluster) { c.At(sim.Client(1)).Get("x") }, "want one server"},
		{raft, func(c *steps.Cluster) { c.Fault("crash {n1 n2 n3} forever") }, "has no verdict"},
		{raft, func(c *steps.Cluster) { c.Go(func() { c.Sleep(time.Minute) }); c.Go(func() { c.Want("x", "1") }) },
			`(?s)"x" is "", want "1".*c1 asks n\d: get x.*repeat   SCHISM_SEED=1 go test schism/scenarios/steps`},
		{store, func(c *steps.Cluster) { c.Delete("x") }, `"delete x": want an operation such as`},
		{store, func(c *steps.Cluster) { c.Put("x", strings.Repeat("v", 64<<10)) }, "65536|64 KiB"},
		{store, func(c *steps.Cluster) { c.Leader() }, "sim.Leader"},
		{store, func(c *steps.Cluster) { c.Sleep(time.Hour) }, "within 30m"},
		{memoryStore(nil, false), func(c *steps.Cluster) { c.Get("x") }, "takes no calls"},
		{memoryStore(scenarios.KV(1), true), func(c *steps.Cluster) { c.Get("x") }, "do not repeat as a script"},
	} {
		r := record(t, tt.s, func(_ testing.TB, c *steps.Cluster) { tt.step(c) })
		expect(t, fmt.Sprint(r.hasFailed, " ", r.log), "^true", tt.want)
	}
}

// loseWrite asserts nothing, so only the judges can fail it. They must search, since it writes a value twice.
func loseWrite(_ testing.TB, c *steps.Cluster) {
	c.Put("other", "red")
	c.Put("the color", "dark; blue")
	c.Put("the color", "dark; blue")
	c.Fault("crash n1")
	c.Fault("restart n1")
	c.Get("the color")
}

func TestViolationLeavesAnOrdinaryCase(t *testing.T) {
	dir := t.TempDir()
	table := scenarios.Table{memoryStore(scenarios.KV(1), false)}
	r := record(t, table[0], loseWrite, scenarios.WithArtifacts(dir), scenarios.WithShrinking(300))
	expect(t, r.log, "VIOLATION linearizability", "-> 2 operations", "SCHISM_CASE=")
	checkCase(t, table, dir)

	known := table.WithKnown(scenarios.KnownFinding{ID: "linearizability", Reason: "no disk"})
	if r := record(t, known[0], loseWrite); r.hasFailed || !r.isSkipped {
		t.Errorf("a known finding does not skip the test:\n%s", r.log)
	}
}

// checkCase checks that a directory has one case, which fails exactly as saved.
func checkCase(t *testing.T, table scenarios.Table, dir string) {
	t.Helper()
	files, _ := scenarios.CaseFiles(dir)
	if len(files) != 1 {
		t.Fatalf("want one case, got %v", files)
	}
	c, err := table.ReadCase(files[0])
	if err != nil {
		t.Fatal(err)
	}
	r, err := (&scenarios.CorpusCase{File: files[0], Case: c}).Check(t.Context(), true)
	if err != nil || r.Status != scenarios.CaseReproduced {
		t.Errorf("the case has the result %+v, %v", r, err)
	}
}

func TestInvariantFailsAtItsStep(t *testing.T) {
	r := record(t, scenarios.Must("raft/kv/canary"), func(t testing.TB, c *steps.Cluster) {
		mixedSteps(c, 10)
		c.Fault("split leader+1 | rest")
		c.Put("x", "lost")
		c.Sleep(5 * time.Second)
		t.Log("the last step")
	}, scenarios.WithArtifacts(t.TempDir()), scenarios.WithShrinking(0))
	expect(t, fmt.Sprint(r.hasFailed, " ", r.log), "^true a violation has ended the run", "VIOLATION")
}

func TestStoryFailsWithoutTheQuorumRule(t *testing.T) {
	output, _ := failing(t, func() {
		steps.Run(t, scenarios.Must("raft/kv/split-brain"), updateAndDelete)
		steps.Run(t, scenarios.Must("zab/zk/split-brain"), updateAndDelete)
	})
	expect(t, output, `(?s)(have accepted a write.*green -> ok.*SCHISM_SEED=1 .*){2}`)
}

func TestLostWriteNeedsNoRead(t *testing.T) {
	putAndRestart := func(_ testing.TB, c *steps.Cluster) {
		c.Must(c.Put("color", "blue"))
		c.Fault("crash all")
		c.Fault("restart all")
	}
	s := memoryStore(scenarios.KV(1), false)
	expect(t, record(t, s, putAndRestart, scenarios.WithShrinking(1)).log, "VIOLATION linearizability")

	s.System.SafetyOnly = true
	expect(t, record(t, s, putAndRestart).log, "keys were not read.*SafetyOnly", "not checked: recovery", "1 valid run")
}

func TestLeaderFollowsTheMembership(t *testing.T) {
	removals := map[string]string{"raft/kv/calm": "member-remove node %v", "zab/zk/calm": "reconfig leaving %v"}
	for name, removal := range removals {
		steps.Run(t, scenarios.Must(name), func(t *testing.T, c *steps.Cluster) {
			c.Sleep(time.Second)
			leader := c.Leader()
			others := slices.DeleteFunc(c.Servers(), func(n sim.NodeID) bool { return n == leader })
			for _, n := range others[:2] {
				_, err := c.Do(fmt.Sprintf(removal, n))
				c.Must(err)
			}

			c.Fault("crash %v", others[:3])
			c.Must(c.Put("x", "1"))
			if got := c.Leader(); got != leader {
				t.Errorf("the leader of the two remaining voters is %v, want %v", got, leader)
			}
		}, scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: 3}))
	}
}

func TestSkipHidesNoViolation(t *testing.T) {
	output, _ := failing(t, func() {
		steps.Run(t, memoryStore(scenarios.KV(1), false), func(t *testing.T, c *steps.Cluster) {
			loseWrite(t, c)
			t.SkipNow()
		}, scenarios.WithShrinking(0))
	})
	expect(t, output, "VIOLATION linearizability")
}

func TestPanicNamesItsSeed(t *testing.T) {
	output, _ := failing(t, func() {
		runs := 0
		steps.Run(t, raft, func(*testing.T, *steps.Cluster) {
			runs++
			if runs == 2 {
				panic("of the test")
			}
		})
	})
	expect(t, output, "repeat   SCHISM_SEED=2 ", "panic: of the test")
}

func TestWalkFindsTheCanary(t *testing.T) {
	output, dir := failing(t, func() {
		steps.Check(t, scenarios.Must("raft/kv/canary"), walk, scenarios.WithShrinking(300))
	})
	expect(t, output, "VIOLATION", "-> 1 fault")
	checkCase(t, scenarios.All, dir)
	if regexp.MustCompile(`\[rapid\]`).MatchString(output) {
		t.Error("rapid has reported too")
	}
}

func TestRapidShrinksAFailedAssertion(t *testing.T) {
	output, _ := failing(t, func() {
		steps.Check(t, memoryStore(scenarios.KV(1), false), func(t *rapid.T, c *steps.Cluster) {
			t.Repeat(map[string]func(*rapid.T){
				"idle": func(*rapid.T) { c.Sleep(time.Second) },
				"put":  func(*rapid.T) { c.Put("x", "1") },
				"want": func(*rapid.T) { c.Go(func() { c.Want("x", "") }) },
			})
		})
	})
	expect(t, output, ` in Test\w+:\n.*asks n1: put x 1\n.*\n.*asks n1: get x\n.*\n *picture  .*html\n`+
		` *notice .*\n *case .*\n *trace .*\n *repeat   go test .* -rapid.failfile=`)
}

func TestPercentSignNeedsNoEscape(t *testing.T) {
	r := record(t, raft, func(t testing.TB, c *steps.Cluster) {
		c.Fault("links all loss 2% duplicate 3% within 1s")
		c.Fault("drift %v 4%", sim.Server(1))
		c.Fault("drift n2 5%%")
		c.Fault("drift n3 %d%%", 6)
		c.Fault("drift n4 %d%", 7)
		t.Error("this prints the timeline")
	})
	expect(t, r.log, "loss 2% duplicate 3% ", "drift n1 4%", "drift n2 5%", "drift n3 6%", "drift n4 7%",
		"prints the timeline")
}

func TestSliceOfServersIsAGroup(t *testing.T) {
	c := steps.Start(t, raft)
	c.Fault("split %v | rest", c.Servers()[3:])
	if leader := c.Leader(); !slices.Contains(c.Servers()[:3], leader) {
		t.Errorf("%v leads", leader)
	}
	c.Fault("crash %v", c.Servers()[:1])
	if leader := c.Leader(); leader != 0 {
		t.Errorf("%v leads", leader)
	}
}

func TestFailedAssertionHasAPicture(t *testing.T) {
	r := record(t, raft, func(t testing.TB, c *steps.Cluster) {
		c.Must(c.Put("the-key", "1"))
		t.Error("an assertion")
	})
	match := regexp.MustCompile(`picture  (.*)`).FindStringSubmatch(r.log)
	if match == nil {
		t.Fatalf("there is no picture:\n%s", r.log)
	}
	if page, err := os.ReadFile(match[1]); err != nil || !strings.Contains(string(page), "<html") {
		t.Errorf("the picture has %d bytes, and the error %v", len(page), err)
	}
}

// savedCase returns the case that a log names.
func savedCase(t *testing.T, log string) (*scenarios.Case, []byte) {
	t.Helper()
	match := regexp.MustCompile(`(?:case     |SCHISM_CASE=)(\S+)`).FindStringSubmatch(log)
	if match == nil {
		t.Fatalf("there is no case:\n%s", log)
	}
	text, err := os.ReadFile(match[1])
	if err != nil {
		t.Fatal(err)
	}
	c, err := scenarios.ParseCase(text)
	if err != nil {
		t.Fatalf("%v in\n%s", err, text)
	}
	return c, text
}

func TestEveryFailureLeavesACase(t *testing.T) {
	for _, tt := range []struct {
		name        string
		test        func(*steps.Cluster)
		expect      string
		isAssertion bool
	}{
		{"assertion", func(c *steps.Cluster) { c.Want("k", "another value") }, harness.Clean, true},
		{"no verdict", func(c *steps.Cluster) { c.Fault("crash {n1 n2 n3} forever") }, "", false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			r := record(t, raft, func(_ testing.TB, c *steps.Cluster) {
				settle(c)
				tt.test(c)
			})
			expect(t, r.log, `trace    schism run \S+/failed/\S+txtar --trace`,
				`watch    schism show \S+ --format stage`)

			c, text := savedCase(t, r.log)
			const caveat = "not the assertions"
			hasCaveat := strings.Contains(r.log, caveat) && bytes.Contains(text, []byte("\nfailed-in "))
			if c.Expect != tt.expect || c.Guard != nil || hasCaveat != tt.isAssertion {
				t.Errorf("the case pretends to another result:\n%s\n%s", r.log, text)
			}

			var got receptions
			if _, err := c.Run(harness.Options{Watch: &got}); err != nil {
				t.Fatal(err)
			}
			expect(t, strings.Join(got, ""), "AppendEntries")
		})
	}
}

func TestFailedUntilShowsTheLastMessages(t *testing.T) {
	r := record(t, raft.WithServers(3), func(_ testing.TB, c *steps.Cluster) {
		leader, followers := settle(c)
		c.Fault("cut %v -> %v", leader, followers[0])
		c.Until(func() bool { return c.Leads(followers[0]) })
	})
	expect(t, r.log, `the last messages.*\n(.*\n)*.* from n\d PreVoteResponse t\d refused \(\d\d+ of this form\)`)
	if lines := strings.Count(r.log, " receives from "); lines > 8 {
		t.Errorf("the heartbeats of 30 s should take few lines:\n%s", r.log)
	}
}

func TestFailedUntilShowsThePhaseOfAStuckServer(t *testing.T) {
	r := record(t, zab.WithServers(3), func(_ testing.TB, c *steps.Cluster) {
		c.Hold(func(_, _ sim.NodeID, _ sim.Message) bool { return true })
		c.Until(func() bool { return c.Leads(1) })
	}, steps.WithColdStart())
	expect(t, r.log, `n1: looking in term 0.*, in the phase election`, "no message has arrived during the failed wait")
}

func TestTimelineMergesRepeatedLines(t *testing.T) {
	s := raft.WithServers(3).WithSetting("members", "n1,n2,n3:learner")
	r := record(t, s, func(_ testing.TB, c *steps.Cluster) {
		settle(c)
		c.At(sim.Server(3)).Want("k", "0")
	})
	expect(t, r.log, `asks n3: get k\n.*\n.*the last 2 lines repeat \d\d times, until t=3\d\.`)
	if lines := strings.Count(r.log, "\n"); lines > 30 {
		t.Errorf("the log has %d lines:\n%s", lines, r.log)
	}
}

func TestStepThatTheSettingsExcludeFailsTheTest(t *testing.T) {
	s := scenarios.Must("raft/kv/calm").WithSetting("election-quorum", "4").WithSetting("commit-quorum", "2")
	for want, step := range map[string]func(*steps.Cluster){
		"a change of the membership": func(c *steps.Cluster) { _, _ = c.Do("member-remove node n2") },
		"a forced member list":       func(c *steps.Cluster) { c.Fault("restart n1 with members=n1") },
	} {
		r := record(t, s, func(_ testing.TB, c *steps.Cluster) {
			c.Fault("crash n1")
			step(c)
		})
		if !r.hasFailed || r.isSkipped {
			t.Errorf("%s does not fail the test:\n%s", want, r.log)
		}
		expect(t, r.log, "cannot be combined with "+want)
	}
}

// A skip in a cleanup would replace the panic, and the test would pass.
func TestPanicInTheFinalChecksIsNotSkipped(t *testing.T) {
	s := *scenarios.Must("raft/kv/calm")
	isBroken := false
	setUp := s.System.Setup
	s.System.Setup = func(run *scenarios.Run) scenarios.System {
		if isBroken {
			panic("broken")
		}
		return setUp(run)
	}

	r := &recorder{TB: t}
	steps.Start(r, &s, scenarios.WithArtifacts(t.TempDir())).Sleep(time.Second)
	isBroken = true
	var running sync.WaitGroup
	for _, cleanup := range slices.Backward(r.cleanups) {
		running.Go(func() {
			defer func() { _ = recover() }()
			cleanup()
		})
		running.Wait()
	}
	if !r.hasFailed || r.isSkipped {
		t.Errorf("the test has not failed:\n%s", r.log)
	}
}
