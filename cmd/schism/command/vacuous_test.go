package command

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/sim"
)

// constant is a server that gives the same answer to every request, or none if it is silent.
type constant struct{ silent bool }

func (c constant) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	if r, ok := ev.Msg.(*scenarios.Request[scenarios.KVOp]); ok && !c.silent {
		out.Send(r.Client, r.Answer("42"))
	}
}

// unjudged returns a scenario of two operations in which only an observer checks anything.
func unjudged(name string, server constant) *scenarios.Scenario {
	clients := scenarios.KV(1)
	clients.PerClient = 2
	clients.Judge = nil
	return scenarios.Hosting(scenarios.Scenario{Name: name, Servers: 1, Clients: 1}, scenarios.System{
		Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return server }, Service: clients, SafetyOnly: true,
		Observers: func() []sim.Observer { return []sim.Observer{server} }})
}

// Observe implements [sim.Observer], and accepts every step.
func (constant) Observe(sim.View, *sim.StepInfo) error { return nil }

func TestHuntHasNoVerdictWithoutAnyCheckOfSafety(t *testing.T) {
	acceptAll := func([]sim.Op, checker.Budget) []checker.Report { return nil }
	for _, tt := range []struct {
		name string
		edit func(*scenarios.System)
		code exitCode
	}{
		{"no check", func(y *scenarios.System) { y.Observers = nil }, exitUnknown},
		{"an observer", func(*scenarios.System) {}, exitValid},
		{"a judge that accepts everything", func(y *scenarios.System) {
			service := scenarios.KV(1)
			service.Judge = acceptAll
			y.Service = service
			y.Observers = nil
		}, exitValid},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := unjudged("one", constant{})
			tt.edit(&s.System)

			var out bytes.Buffer
			code := Run(scenarios.Table{s}, strings.Fields("hunt one --seeds 1-2"), &out, &out)
			isNamed := strings.Contains(out.String(), "nothing checks its answers")
			if code != int(tt.code) || isNamed != (tt.code == exitUnknown) {
				t.Errorf("exit code %d, want %d:\n%s", code, tt.code, &out)
			}
		})
	}
}

func TestCommandsReportMissingEvidence(t *testing.T) {
	t.Chdir(t.TempDir())
	table := []*scenarios.Scenario{unjudged("silent", constant{true}), unjudged("answers", constant{})}
	for _, c := range []struct {
		args string
		code int
		want string
	}{
		{"hunt all --seeds 1-3", 3, "no verdict: silent: no operation succeeded\n    0 of 6 operations succeeded"},
		{"hunt all --seeds 1-3", 3, "6 of 12 operations succeeded (50.0 %)"},
		{"hunt all --seeds 1-3 --json", 3, `{"called":12,"succeeded":6,"not_judged":6,"updates":8,`},
		{"hunt all --seeds 1-3 --json", 3, `"vacuous":["silent"]`},
		{"hunt answers --seeds 1-3", 0, "6 answers not judged"},
		{"ci silent --seeds-per-scenario 3", 3, "no operation succeeded"},
		{"ci answers --seeds-per-scenario 3", 0, "4 of 4 updates, 2 of 2 reads; 6 answers not judged"},
		{"ci answers --seeds-per-scenario 3 --summary summary.md", 0, "\nchecks off: "},
		{"hunt answers --seeds 1-3", 0, "\nchecks off: recovery after the last fault (unset"},
		{"hunt answers --seeds 1-3 --json", 0, `"checks_off":["recovery`},
		{"run answers", 0, "not judged: the system has no Judge"},
		{"run answers --json", 0, `"not_judged":true`},
	} {
		var out bytes.Buffer
		code := Run(table, strings.Fields(c.args), &out, &out)
		if code != c.code || !strings.Contains(out.String(), c.want) {
			t.Errorf("%s: exit code %d, want %d and %q:\n%s", c.args, code, c.code, c.want, &out)
		}
	}
	if page := read(t, "summary.md"); !strings.Contains(page, "Not tested\n\n- check off: recovery after the last") {
		t.Error(page)
	}
}

// fatalRecorder is a test that records its failure.
type fatalRecorder struct {
	*testing.T
	message string
}

func (r *fatalRecorder) Fatalf(format string, args ...any) { r.message = fmt.Sprintf(format, args...) }

func TestHuntInATestFailsIfNoOperationSucceeds(t *testing.T) {
	for _, silent := range []bool{true, false} {
		r := &fatalRecorder{T: t}
		scenarios.Hunt(r, unjudged("one", constant{silent}))
		if strings.Contains(r.message, "no verdict: 0 of 200 operations succeeded") != silent {
			t.Errorf("silent %t: the failure is %q", silent, r.message)
		}
	}
}

func TestUnreachedMarksLeaveNoVerdictAfterEnoughRuns(t *testing.T) {
	t.Chdir(t.TempDir())
	idle := unjudged("idle", constant{})
	mutant := *mine()[0]
	idle.Want = []string{"compacted"}
	mutant.Name = "mutant"
	mutant.Want = idle.Want
	mutant.Finds = []string{"linearizability"}
	p := newProgram(scenarios.Table{idle, unjudged("answers", constant{}), &mutant}, "mine")
	if err := os.WriteFile("shard", outputOf(t.Context(), p, "hunt idle --shard 1/1 --json"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		args string
		code error
		want string
	}{
		{"hunt idle", exitUnknown, "not reached by any run: idle: compacted"},
		{"hunt idle --json", exitUnknown, `"verdict":"unknown"`},
		{"hunt idle --seeds 1-29", nil, ": valid"},
		{"hunt idle --shard 1/2", nil, "not reached by any run: idle: compacted"},
		{"hunt answers mutant", nil, "1 mutant found"},
		{"merge shard", exitUnknown, "1 scenario has no verdict: unknown"},
		{"ci idle --seeds-per-scenario 3", nil, "not reached by any run: idle: compacted"},
		{"ci idle --seeds-per-scenario 30", exitUnknown, "30 runs did not reach the mark compacted"},
	} {
		var out bytes.Buffer
		root := p.newRoot()
		root.SetArgs(strings.Fields(c.args))
		root.SetOut(&out)
		if code := root.ExecuteContext(t.Context()); code != c.code || !strings.Contains(out.String(), c.want) {
			t.Errorf("%s: %v, want %v and %q:\n%s", c.args, code, c.code, c.want, &out)
		}
	}
}

func TestHuntHasNoVerdictIfNoWrittenFaultHasAnEffect(t *testing.T) {
	const inVain = "0s after leader-elected#9 crash leader"
	for _, tt := range []struct {
		name, faults string
		code         exitCode
	}{
		{"its mark never comes", inVain, exitUnknown},
		{"it wipes a running server", "1s wipe n1; 2s heal", exitUnknown},
		{"another fault has an effect", inVain + "; 1s crash n1", exitValid},
		{"a provocation has an effect", inVain + "; 1s provoke n1 snapshot", exitValid},
		{"only a repair", "1s heal", exitValid},
		{"only a call", "1s call put x 1", exitValid},
	} {
		t.Run(tt.name, func(t *testing.T) {
			var out bytes.Buffer
			args := []string{"hunt", "raft/kv/calm", "--seeds", "1-2", "--faults", tt.faults}
			code := Run(scenarios.All, args, &out, &out)
			isNamed := strings.Contains(out.String(), "none of the written faults had an effect in 2 runs")
			if code != int(tt.code) || isNamed != (tt.code == exitUnknown) {
				t.Errorf("exit code %d, want %d:\n%s", code, tt.code, &out)
			}
		})
	}
}

func TestHuntHasNoVerdictIfOneWrittenFaultNeverHasAnEffect(t *testing.T) {
	const (
		deadWipe = "1s crash leader for 1s; 1.5s wipe follower"
		learner  = "--set members=n1,n2,n3:learner"
	)
	for _, tt := range []struct {
		name, faults, flags string
		code                exitCode
		want                string
	}{
		{"20 misses", deadWipe, "--workers 2", exitUnknown, `"1.5s wipe follower" has had no effect in 20 tries`},
		{"19 misses", deadWipe, "--seeds 1-19", exitValid, `"1.5s wipe follower" had no effect in a run`},
		{"a mark never comes", "1s crash n1; 0s after leader-elected#9 crash n2", "", exitUnknown, "in one, it waited"},
		{"the leader ignores a provocation", "1s provoke leader timeout-now", "", exitUnknown, "ignored it"},
		{"a learner ignores it", "1s provoke n3 timeout-now", learner, exitUnknown, "n3 ignored it"},
		{"a voter obeys it in some runs", "1s provoke n2 timeout-now", learner, exitValid, "n2 ignored it"},
		{"lines that may miss", "1s crash n1 for 1s; 1s restart n2; 1s rule drop InstallSnapshot from * to * for 1s; " +
			"3s heal", "", exitValid, "no InstallSnapshot passed"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			var out bytes.Buffer
			args := strings.Fields("hunt raft/kv/calm --servers 3 --seeds 1-20 " + tt.flags)
			code := Run(scenarios.All, append(args, "--faults", tt.faults), &out, &out)
			if text := strings.Join(strings.Fields(out.String()), " "); code != int(tt.code) ||
				!strings.Contains(text, tt.want) {
				t.Errorf("exit code %d, want %d and %q:\n%s", code, tt.code, tt.want, &out)
			}
		})
	}
}

func TestMissesOfShardsAddUp(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, shard := range []string{"1", "2"} {
		var out bytes.Buffer
		args := strings.Fields("hunt raft/kv/calm --servers 3 --seeds 1-20 --json --shard " + shard + "/2")
		args = append(args, "--faults", "1s crash n1; 2s wipe n2")
		if code := Run(scenarios.All, args, &out, io.Discard); code != 0 {
			t.Fatalf("a shard with 10 misses has the exit code %d:\n%s", code, &out)
		}
		if err := os.WriteFile(shard, out.Bytes(), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	var out bytes.Buffer
	code := Run(scenarios.All, []string{"merge", "2", "1"}, &out, &out)
	if code != int(exitUnknown) || !strings.Contains(out.String(), `"2s wipe n2" has had no effect in 20 tries`) {
		t.Errorf("exit code %d:\n%s", code, &out)
	}
}
