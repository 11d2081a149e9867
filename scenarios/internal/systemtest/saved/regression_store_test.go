//go:build expensive

package saved

import (
	"strings"
	"testing"
	"time"

	"schism/scenarios"
	"schism/sim"
)

// release is one version of a register on one server, with its test.
type release struct {
	// timeout is the time from a start to the election, and startup is System.Startup.
	timeout, startup time.Duration
	// losesIn is the reign in whose first 3 ms a write is lost, or 0.
	losesIn int
	// forgets loses the value at each restart.
	forgets bool
	// sync and logLevel are constants of the test. With sync "false", a power loss takes the value.
	sync, logLevel string
	// needsSync makes a server panic at its start if sync is "false".
	needsSync bool
}

type register struct {
	release
	value string
	reign int
	since sim.Time
}

func (r *register) Reign() (sim.Reign, bool) { return sim.Reign(r.reign), r.since != 0 }

func (r *register) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	request, isRequest := ev.Msg.(*scenarios.Request[scenarios.KVOp])
	switch {
	case ev.Kind == sim.Start:
		r.start(ev.Disk, out)
	case ev.Kind == sim.Timeout:
		r.since = now
	case !isRequest || r.since == 0:
	case !request.Op.Put:
		out.Send(request.Client, request.Answer(r.value))
	case r.reign == r.losesIn && now.Sub(r.since) < 3*time.Millisecond:
		out.Send(request.Client, request.Answer(request.Op.Value))
	default:
		r.value = request.Op.Value
		out.Replace("value", []byte(r.value))
		if r.sync != "false" {
			out.Sync(0)
		}
		out.Send(request.Client, request.Answer(r.value))
	}
}

func (r *register) start(disk *sim.Disk, out *sim.Effects) {
	if r.needsSync && r.sync == "false" {
		panic("this mode is gone")
	}
	if !r.forgets {
		data, _ := disk.ReadFile("value")
		r.value = string(data)
	}
	starts, _ := disk.ReadFile("starts")
	r.reign = len(starts) + 1
	out.Replace("starts", make([]byte, r.reign))
	out.Sync(0)
	out.SetTimer(1, r.timeout, r.timeout)
}

func (v release) table() scenarios.Table {
	setUp := func(run *scenarios.Run) scenarios.System {
		v := v
		if v.sync != "" {
			v.sync = scenarios.Pick(run, "sync", v.sync)
		}
		if v.logLevel != "" {
			scenarios.Pick(run, "log-level", v.logLevel)
		}
		return scenarios.System{Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return &register{release: v} }}
	}
	s := scenarios.Scenario{Name: "register/calm", Servers: 1, Clients: 1, Network: scenarios.LAN()}
	y := scenarios.System{Setup: setUp, Service: scenarios.KV(1), Cost: 5, Startup: v.startup}
	return scenarios.Table{scenarios.Hosting(s, y)}
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// failure returns the case of a script that must fail in v.
func (v release) failure(t *testing.T, script string) *scenarios.Case {
	t.Helper()
	c := must(scenarios.CaseOf(v.table()[0].WithFaults(script), 1))
	if c.Expect == scenarios.Clean {
		t.Fatalf("the script passes:\n%s", c.Text())
	}
	return c
}

// save returns the text of a case after the subcommand save.
func (v release) save(t *testing.T, text []byte) []byte {
	k := scenarios.CorpusCase{Case: must(v.table().ParseCase(text))}
	must(k.Accept(t.Context()))
	return k.Case.Rewrite(text)
}

// replay checks that the last line of a replay contains want.
func (v release) replay(t *testing.T, text []byte, want string) *scenarios.CaseResult {
	t.Helper()
	k := scenarios.CorpusCase{Case: must(v.table().ParseCase(text))}
	review := k.Review()
	review.Concludes = true
	review.Triage.Dir = t.TempDir()
	review.Triage.Shrinks = 0
	r := must(review.Check(t.Context()))

	if got := r.Summary(); !strings.Contains(got, want) {
		t.Errorf("%+v: want %q, got %q", v, want, got)
	}
	return r
}
