//go:build sim

package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"testing"
	"time"

	"schism/cmd/schism/command"
	"schism/scenarios"
	"schism/sim"
)

var table = scenarios.Usual("notes", scenarios.System{
	Server:  func(sim.NodeID, []sim.NodeID) sim.Machine { return &note{lose: os.Getenv("FLAW") == "lose"} },
	Service: scenarios.KV(1),
	Sizes:   []int{1},
})[:1]

type note struct {
	value string
	lose  bool
}

func (n *note) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	if r, ok := ev.Msg.(*scenarios.Request[scenarios.KVOp]); ok {
		if r.Op.Put && !n.lose {
			n.value = r.Op.Value
		}
		out.Send(r.Client, r.Answer(n.value))
	}
}

func TestSimulation(t *testing.T) {
	t.Run("it's lost", func(t *testing.T) { scenarios.HuntEach(t, table) })
}

func TestProperty(t *testing.T) {
	scenarios.Hunt(t, table[0].WithProperty("idle", func(r *scenarios.Report) error {
		if len(r.History) > 0 {
			return errors.New("a client has called")
		}
		return nil
	}))
}

func TestSchism(t *testing.T) {
	switch os.Getenv("SETUP") {
	case "fail":
		t.Fatal("no server")
	case "skip":
		t.Skip("no server")
	case "hang":
		time.Sleep(time.Hour)
	case "print":
		fmt.Println("setting up")
	}
	if command.Run(table, flag.Args(), os.Stdout, os.Stderr) != 0 {
		t.Fail()
	}
}
