//go:build unix

package farm

import (
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"time"

	"schism/scenarios"
	"schism/scenarios/programs"
	"schism/sim"
)

var tables = map[string]func() scenarios.Table{
	"built-in": func() scenarios.Table { return scenarios.All },
	"planted":  planted,
	"fatal":    func() scenarios.Table { return scenarios.Table{registerWith("fatal", "overflow", "exit")} },
	"hanging":  func() scenarios.Table { return scenarios.Table{registerWith("hanging", "hang")} },
	"swept": func() scenarios.Table {
		return scenarios.Table{registerWith("correct").WithFaults(briefSweep),
			registerWith("buggy", "forget").WithFaults(briefSweep),
			scenarios.Must("raft/kv/calm").WithFaults("2s..20s split any")}
	},
	"programs": func() scenarios.Table {
		return scenarios.Usual("kv", must(programs.Cluster{
			Server: programs.Program{Dir: os.Getenv("FARM_TEST_SOURCE") + "/../../scenarios/programs",
				Package: "./examples/kv", Args: []string{"-bug", "no-directory-sync"},
				Env: []string{"PASSWORD=made-up-secret"}, Files: map[string]string{"key": "made-up-secret"}},
			Clients: programs.HTTP{Port: 8080, Get: "GET /{key}", Put: "PUT /{key}?v={value}"},
			Sizes:   []int{1},
		}.Build()))
	},
}

// briefSweep has a few runs, in each of which a forgotten write is read.
const briefSweep = "1ms call put x 1; 0s..50ms pause n1 for 1ms; 1s call get x"

// planted returns a table with a correct scenario, two new bugs, a known one and a mutant.
func planted() scenarios.Table {
	known, mutant := registerWith("known", "forget"), registerWith("mutant", "forget")
	known.Known = []scenarios.KnownFinding{{ID: "linearizability", Reason: "forgets"}}
	mutant.Finds = []string{"linearizability"}
	return scenarios.Table{registerWith("correct"), registerWith("buggy", "forget", "panic"), known, mutant}
}

// registerWith returns a scenario in which some runs have one of the bugs.
func registerWith(name string, bugs ...string) *scenarios.Scenario {
	return scenarios.Hosting(scenarios.Scenario{Name: name, Servers: 1, Clients: 2, Plan: scenarios.Scripted("")},
		scenarios.System{Service: scenarios.KV(1), SafetyOnly: true, Setup: func(r *scenarios.Run) scenarios.System {
			awaitQuota()
			bug := scenarios.Pick(r, "bug", "none", append([]string{"none", "none", "none"}, bugs...)...)
			return scenarios.System{Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return &register{bug: bug} }}
		}})
}

// register is a server with one value, and with a bug in its writes.
type register struct{ bug, value string }

func (r *register) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	request, ok := ev.Msg.(*scenarios.Request[scenarios.KVOp])
	if !ok {
		return
	}
	switch {
	case !request.Op.Put || r.bug == "forget":
	case r.bug == "panic":
		panic("planted")
	case r.bug == "overflow":
		debug.SetMaxStack(1 << 20)
		r.Step(now, ev, out)
	case r.bug == "exit":
		fmt.Print("planted exit")
		os.Exit(0)
	case r.bug == "hang":
		time.Sleep(time.Hour)
	default:
		r.value = request.Op.Value
	}
	out.Send(request.Client, request.Answer(r.value))
}

// A test paces a hunt with two files. Each run appends a byte to the first, and waits until the second is as long or
// is removed.
const runsFile, quotaFile = "runs", "quota"

func awaitQuota() {
	runs, err := os.OpenFile(runsFile, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return
	}
	defer runs.Close()
	must(runs.WriteString("."))
	for place := must(runs.Seek(0, io.SeekCurrent)); ; time.Sleep(10 * time.Millisecond) {
		if quota, err := os.Stat(quotaFile); err != nil || quota.Size() >= place {
			return
		}
	}
}

// hold makes all runs wait, allow lets n more of them begin, and release lets all.
func (s site) hold() {
	s.write(runsFile, "")
	s.write(quotaFile, "")
}

func (s site) allow(n int64) { must(0, os.Truncate(s.path(quotaFile), s.begun()+n)) }
func (s site) release()      { must(0, os.Remove(s.path(quotaFile))) }

// begun returns the number of runs since hold, including those that wait.
func (s site) begun() int64 { return must(os.Stat(s.path(runsFile))).Size() }
