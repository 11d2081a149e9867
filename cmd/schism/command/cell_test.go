package command

import (
	"flag"
	"fmt"
	"log"
	"os"
	"runtime/debug"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"pgregory.net/rapid"

	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/rapidtest"
	"schism/scenarios/tool/inflight"
	"schism/sim"
)

// cell is a server of one value, with a flaw that shows at its fifth request.
type cell struct {
	flaw, value string
	requests    int
}

// Step implements sim.Machine.
func (c *cell) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	r, ok := ev.Msg.(*scenarios.Request[scenarios.KVOp])
	if !ok {
		return
	}
	if c.requests++; c.requests == 5 {
		c.misbehave()
	}
	if r.Op.Put && c.flaw != "lose" && c.flaw != "tire" {
		c.value = r.Op.Value
	}
	out.Send(r.Client, r.Answer(c.value))
}

// bystanding is closed once a run of cell/bystander is in flight.
var bystanding = make(chan struct{})

// napTime lets a signal reach all parts of the command before a run ends.
const napTime = 200 * time.Millisecond

// tiredRuns counts the runs of cell/tire in this process.
var tiredRuns atomic.Int64

var beginBystanding = sync.OnceFunc(func() { close(bystanding) })

func (c *cell) misbehave() {
	alone := inflight.Only() != nil
	switch c.flaw {
	case "fatal":
		log.Fatal("an assertion fails")
	case "exit":
		os.Exit(0)
	case "overflow":
		debug.SetMaxStack(1 << 20)
		c.misbehave()
	case "hang":
		fmt.Println("hanging")
		c.block()
	case "tire": // loses writes, and hangs in the run that CELL_HANGS_IN names
		if fmt.Sprint(tiredRuns.Add(1)) == os.Getenv("CELL_HANGS_IN") {
			fmt.Println("hanging")
			c.block()
		}
	case "nap":
		fmt.Println("hanging")
		time.Sleep(napTime)
	case "await": // is healthy, and ends its run only after an interrupt
		ctx, stop := notifyInterrupt()
		defer stop()
		fmt.Println("hanging")
		<-ctx.Done()
		time.Sleep(napTime)
	case "text":
		panic("first line\n ::error::second line\nthird ##[error]line")
	case "bystander": // is healthy, but slow enough to be in flight when the culprit ends the process
		if !alone {
			beginBystanding()
			c.block()
		}
	case "culprit":
		if !alone {
			<-bystanding
		}
		log.Fatal("the culprit fails")
	}
}

// block stands for an endless loop, and takes no CPU time.
func (c *cell) block() { select {} }

// cells has a scenario for each flaw. It is made on demand, since most of the many child processes do not need it.
var cells = sync.OnceValue(func() (table scenarios.Table) {
	for flaw := range strings.FieldsSeq("sound lose text bystander culprit fatal exit overflow hang tire nap await") {
		s := scenarios.Usual("cell", scenarios.System{
			Server:  func(sim.NodeID, []sim.NodeID) sim.Machine { return &cell{flaw: flaw} },
			Service: scenarios.KV(1), Sizes: []int{1},
		})[0]
		s.Name = "cell/" + flaw
		if os.Getenv("CELL_HANGS_IN") == "trial" {
			s.System.Trial = func(*scenarios.Scenario) ([]string, error) {
				fmt.Println("hanging")
				select {}
			}
		}
		if os.Getenv("CELL_EXITS_IN") == "trial" {
			s.System.Trial = func(s *scenarios.Scenario) ([]string, error) {
				trial := inflight.Run{Scenario: s.Name, Name: "the trial"}
				return nil, inflight.Try(trial, "turn the trial off", func(func()) { os.Exit(0) })
			}
		}
		table = append(table, s)
	}
	// The harness panics at this plan, without any function of the cell on its stack.
	misplanned := *table[0]
	misplanned.Name = "cell/misplanned"
	misplanned.Plan = nemesis.Script(nemesis.Schedule{{Do: nemesis.Crash{Target: nemesis.Nodes(sim.Server(9))}}})
	return append(table, &misplanned)
})

// TestCell has the tests of a user, which other tests run in a new process.
func TestCell(t *testing.T) {
	if os.Getenv("CELL") == "" {
		t.Skip("only for other tests")
	}
	for _, s := range cells() {
		t.Run(s.Name, func(t *testing.T) { t.Parallel(); scenarios.Hunt(t, s) })
	}
	fatal := cells().Must("cell/fatal")
	t.Run("rapid", func(t *testing.T) { rapidtest.Check(t, fatal) })
	t.Run("drawn", func(t *testing.T) {
		rapidtest.CheckCases(t, fatal, rapid.Map(rapid.Uint64(), func(seed uint64) *scenarios.Case {
			return scenarios.DrawCase(fatal, seed, sim.NewSeeded(seed))
		}))
	})
}

// TestSchism is the command for the cells, as init writes it.
func TestSchism(t *testing.T) {
	if os.Getenv("CELL") == "" {
		t.Skip("only for other tests")
	}
	if Run(cells(), flag.Args(), os.Stdout, os.Stderr) != 0 {
		t.Fail()
	}
}
