//go:build expensive

package command_test

import (
	"encoding/json"
	"strings"
	"time"

	"schism/checker/model"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/services"
	"schism/sim"
)

// lifeLength is the time by which the faults of all bugs have ended.
const lifeLength = 3 * time.Second

// machineStore has two bugs with the same violation, one that ends the run, and one that only the test's own observer
// can see.
var machineStore = bugStore{
	bugs: []lifeBug{
		{"unsynced", "linearizability", "1s crash n1 losing 100%; 1100ms restart n1", "renamed modeless may-lose"},
		{"forgets", "linearizability", "1500ms provoke n1 forgets", "convergent no-snapshots"},
		{"panics", "panic:command_test.(*cabinet).Step", "2s provoke n1 panics", "known-panics"},
		{"miscounts", "wrong-count", "500ms provoke n1 miscounts", "unobserved"},
	},
	edits:     []string{"renamed", "modeless", "unobserved", "may-lose", "convergent", noSnapshots},
	styles:    []string{unstated, "only-fast", "moved-panic", "more-clients", "wavers"},
	hasGuards: true,
	servers:   "2",
	system:    cabinetSystem,
}

// noSnapshots is the edit after which the store no longer installs the snapshot in which the bug forgets strikes.
const noSnapshots = "no-snapshots"

// unstated is the word for a test that has Workload.Promises only if it allows a loss, as one that init has written.
const unstated = "unstated"

// lifeWorkload returns the workload of the test in a revision.
func lifeWorkload(r revision) services.Workload {
	promise := services.Promise{UpTo: services.PowerLosses}
	switch {
	case r["convergent"]:
		promise.Level = "convergent"
	case r["eventual"]:
		promise.Level = "eventual"
	case r["local-reads"]:
		promise.Level = "local-reads"
	case r["may-lose"]:
		promise.MayLose = time.Minute
	}
	// With many keys, a lost write is not overwritten before the final reads.
	w := services.Workload{Model: "kv", Keys: []int{100}, Promises: []services.Promise{promise}}
	if r[unstated] && promise.MayLose == 0 {
		w.Level = promise.Level
		w.Promises = nil
	}
	return w
}

func cabinetSystem(r revision) scenarios.System {
	y := scenarios.System{Cost: 20, Service: lifeWorkload(r).Service()}
	y.Setup = func(run *scenarios.Run) scenarios.System {
		modes := []string{"safe", "fast"}
		if r["only-fast"] {
			modes = modes[1:]
		}
		isFast := !r["modeless"] && harness.Vary(run, r.setting(), modes[0], modes[1:]...) == "fast"
		return scenarios.System{Server: func(id sim.NodeID, _ []sim.NodeID) sim.Machine {
			if id != sim.Server(1) {
				return bystander{}
			}
			return &cabinet{revision: r, skipsSync: isFast && r["unsynced"], values: map[string]string{}}
		}}
	}
	if !r["unobserved"] {
		y.Observers = func() []sim.Observer { return []sim.Observer{countObserver{}} }
	}
	for _, name := range []string{"forgets", "panics", "miscounts"} {
		y.Protocol.Provocations = append(y.Protocol.Provocations, scenarios.Provocation{Name: name,
			Message: func(id sim.NodeID, _ sim.Machine) (sim.NodeID, sim.Message) { return id, signal(name) }})
	}
	return y
}

// cabinet is a key-value store on one server.
type cabinet struct {
	revision      revision
	skipsSync     bool
	hasWrongCount bool
	striking      string
	values        map[string]string
}

func (c *cabinet) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	switch ev.Kind {
	case sim.Start:
		data, _ := ev.Disk.ReadFile("data")
		json.Unmarshal(data, &c.values)
		if c.revision["wavers"] { // a symptom on which no bug depends
			out.Mark(harness.MarkTwoLeaders)
		}
	case sim.Timeout:
		if c.striking == "panics" && c.revision["moved-panic"] {
			c.giveUp()
		}
		if c.striking == "panics" {
			panic("planted")
		}
		c.hasWrongCount = true
	}

	switch m := ev.Msg.(type) {
	case signal:
		if m == "forgets" && c.revision[noSnapshots] {
			return
		}
		if m == "forgets" {
			out.Mark("snapshot-installed")
		}
		if c.revision[string(m)] {
			c.strike(string(m), out)
		}
	case *scenarios.Request[model.Request]:
		c.answer(m, out)
	}
}

func (*cabinet) giveUp() { panic("planted") }

func (c *cabinet) strike(bug string, out *sim.Effects) {
	out.Mark(bug)
	if bug == "forgets" {
		clear(c.values)
		return
	}
	c.striking = bug
	out.SetTimer(0, 0, 0) // a violation in this step would lose the mark
}

func (c *cabinet) answer(r *scenarios.Request[model.Request], out *sim.Effects) {
	var reply model.Reply
	switch {
	case r.Op.Do == "read":
		reply.Value = c.values[r.Op.Key]
	case c.ignores(r.Op):
	default:
		c.values[r.Op.Key] = r.Op.Value
		data, _ := json.Marshal(c.values)
		out.Replace("data", data)
	}

	if c.skipsSync {
		out.Mark("unsynced")
		out.Send(r.Client, r.Answer(reply))
		return
	}
	out.Sync(0)
	out.SendSafe(r.Client, r.Answer(reply))
}

// ignores reports whether the store acknowledges an update without making it, since it does not support it.
func (c *cabinet) ignores(op model.Request) bool {
	return c.revision["lacks-delete"] && op.Do == "delete" ||
		c.revision["has-small-values"] && strings.HasSuffix(op.Value, "~4096B") ||
		c.revision["has-few-keys"] && strings.HasPrefix(op.Key, "k")
}

type countObserver struct{}

func (countObserver) Observe(v sim.View, _ *sim.StepInfo) error {
	if c, ok := v.Machine(sim.Server(1)).(*cabinet); ok && c.hasWrongCount {
		return sim.Violatef("wrong-count", "n1 has miscounted its keys")
	}
	return nil
}
