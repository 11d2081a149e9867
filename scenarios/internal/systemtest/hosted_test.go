//go:build expensive

package systemtest

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios"
	"schism/sim"
)

const builtInCases = "../../" + scenarios.CasesDir

// text is a message of a register.
type text string

func (m text) Kind() string                 { return "Text" }
func (m text) Fold(d sim.Digest) sim.Digest { return d.MixString(string(m)) }
func (m text) String() string               { return string(m) }

// register is a server with one value, which it keeps on its disk. If it is careless, it acknowledges a write without
// a sync.
type register struct {
	careless bool
	value    string
}

// Step implements sim.Machine.
func (r *register) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	switch {
	case ev.Kind == sim.Start:
		if data, err := ev.Disk.ReadFile("value"); err == nil {
			r.value = string(data)
		}
	case ev.Kind == sim.Receive && strings.HasPrefix(string(ev.Msg.(text)), "put "):
		r.value = strings.TrimPrefix(string(ev.Msg.(text)), "put ")
		out.Replace("value", []byte(r.value))
		if r.careless {
			out.Send(ev.From, text("ok"))
			return
		}
		out.Sync(1)
		out.SendSafe(ev.From, text("ok"))
	case ev.Kind == sim.Receive:
		out.Send(ev.From, text(r.value))
	}
}

// caller is a client that does its operations one after the other. It gives up an operation after one second without
// an answer.
type caller struct {
	operations []string
	next       int
	asking     bool
}

// Done reports whether all operations have ended.
func (c *caller) Done() bool { return c.next == len(c.operations) }

// Step implements sim.Machine.
func (c *caller) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	switch {
	case ev.Kind == sim.Start:
		c.think(out)
	case ev.Kind == sim.Receive && c.asking:
		out.Return(string(ev.Msg.(text)), sim.OK)
		c.end(out)
	case ev.Kind == sim.Timeout && c.asking:
		out.Return(nil, sim.Unknown)
		c.end(out)
	case ev.Kind == sim.Timeout:
		_, op, _ := strings.Cut(c.operations[c.next], " ")
		out.Invoke(op)
		out.Send(sim.Server(1), text(op))
		out.SetTimer(0, time.Second, time.Second)
		c.asking = true
	}
}

func (c *caller) end(out *sim.Effects) {
	c.asking = false
	c.next++
	out.StopTimer(0)
	c.think(out)
}

func (c *caller) think(out *sim.Effects) {
	if c.Done() {
		return
	}
	pause, _, _ := strings.Cut(c.operations[c.next], " ")
	d, _ := time.ParseDuration(pause)
	out.SetTimer(0, d, d)
}

// registers returns a scenario with one register and two clients, in which the server loses its power.
func registers(careless bool) *scenarios.Scenario {
	spec := &checker.Spec[string, string, string]{
		Init: func() string { return "" },
		Step: func(s string, in, out *string) (string, bool) {
			if value, ok := strings.CutPrefix(*in, "put "); ok {
				return value, true
			}
			return s, out == nil || *out == s
		},
		Key:      func(*string) string { return "value" },
		ReadOnly: func(in *string) bool { return *in == "get" },
		Describe: func(in, _ *string) string { return *in },
	}
	return scenarios.Hosting(scenarios.Scenario{
		Name: "mine/register", Doc: "A register on one server", Servers: 1, Clients: 2,
		Plan:   nemesis.CrashStorm(nemesis.CrashStormConfig{Start: time.Second, Until: 20 * time.Second}),
		HealAt: 20 * time.Second, Settle: time.Minute,
		Disk: sim.DiskProfile{SyncMin: time.Millisecond, SyncMax: 5 * time.Millisecond},
	}, scenarios.System{
		Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return &register{careless: careless} },
		Client: func(_ sim.NodeID, _ []sim.NodeID, operations []string) sim.Machine {
			return &caller{operations: operations}
		},
		Workload: func(c sim.Chooser, id sim.NodeID) []string {
			key := sim.Key{Decision: sim.DecideWorkload, From: id}
			var operations []string
			for i := range 30 {
				op := "get"
				if c.Index(key, 2) == 1 {
					op = fmt.Sprintf("put %d.%d", id.Number(), i)
				}
				operations = append(operations, c.Span(key, 0, time.Second).String()+" "+op)
			}
			return operations
		},
		Judge: func(history []sim.Op, budget checker.Budget) []checker.Report {
			return []checker.Report{checker.Judge(spec, history, budget)}
		},
	})
}

// ear is a test that records the message of Fatalf instead of printing it.
type ear struct {
	*testing.T
	said string
}

// Fatalf implements scenarios.TB.
func (e *ear) Fatalf(format string, args ...any) {
	e.said = fmt.Sprintf(format, args...)
	panic(e)
}

// hunted returns the message of a test that hunts in s, "" if it finds nothing.
func hunted(t *testing.T, s *scenarios.Scenario, options ...scenarios.Option) (said string) {
	e := &ear{T: t}
	defer func() {
		if recover() == any(e) {
			said = e.said
		}
	}()
	scenarios.Hunt(e, s, options...)
	return ""
}

func TestHuntFindsNothingInARegisterThatSyncs(t *testing.T) {
	scenarios.Hunt(t, registers(false), scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: 50}))
}

// TestHuntTellsHowARegisterLosesWrites checks the lines that a failing test prints, and replays the case that it
// saves.
func TestHuntTellsHowARegisterLosesWrites(t *testing.T) {
	dir := t.TempDir()
	said := hunted(t, registers(true), scenarios.WithArtifacts(dir))
	t.Log(said)
	for _, want := range []string{
		`(?m)^VIOLATION linearizability: `,
		`(?m)^shrunk   \d+ -> [1-3] faults?, 60 -> [12] operations?, `,
		`(?m)^ +\d\. at \S+ fault: crash \S+ losing 100%`,
		`(?m)^replay   SCHISM_CASE=\S+/mine-register-\d+-linearizability\.txtar ` +
			`go test schism/scenarios/internal/systemtest ` +
			`(-tags expensive\S* )?-count=1 -run '\^TestHuntTellsHowARegisterLosesWrites\$'\n` +
			`1 finding in 1 of \d+ runs?.*: invalid$`,
	} {
		if !regexp.MustCompile(want).MatchString(said) {
			t.Errorf("it does not say %s", want)
		}
	}
	files, err := filepath.Glob(filepath.Join(dir, "*.txtar"))
	if err != nil || len(files) != 1 {
		t.Fatalf("the cases %v are kept, %v", files, err)
	}
	t.Setenv("SCHISM_CASE", files[0])
	said = hunted(t, registers(true))
	for _, want := range []string{`(?m)^VIOLATION linearizability: `, `(?m)^  t=\S+ +crash \S+ losing 100%( \(n1\))?$`,
		`(?m)^  t=\S+ +c\d +<- n1: get -> `, `(?m)^verdict INVALID .* digest [0-9a-f]{16}$`} {
		if !regexp.MustCompile(want).MatchString(said) {
			t.Errorf("the replay of the case does not say %s:\n%s", want, said)
		}
	}
	if said := hunted(t, registers(false)); !strings.Contains(said, "mismatch its result is clean") {
		t.Errorf("the case of a bug that is fixed is not stale: %s", said)
	}
	if err := os.WriteFile(files[0], []byte("-- case --\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	if said := hunted(t, registers(true)); !strings.Contains(said, "case: ") {
		t.Errorf("a case that is none is read: %s", said)
	}
}

// TestReplayFailsAsTheCaseSays replays two cases of the corpus, one with a violation and one without.
func TestReplayFailsAsTheCaseSays(t *testing.T) {
	e := &ear{T: t}
	func() {
		defer func() { _ = recover() }()
		scenarios.Replay(e, filepath.Join(builtInCases, "raft-kv-canary-1.txtar"))
	}()
	if !strings.Contains(e.said, "VIOLATION raft-leader-completeness: ") {
		t.Errorf("it says %q", e.said)
	}
	scenarios.Replay(t, filepath.Join(builtInCases, "etcd-swarm-7.txtar"))
}
