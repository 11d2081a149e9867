package command_test

import (
	"errors"
	"fmt"
	"strconv"
	"time"

	"schism/checker/model"
	"schism/cmd/schism/command/testdata/truth"
	"schism/scenarios"
	"schism/sim"
)

// machineExit is the ID of the violation for the mistake Exits of a machine.
const machineExit = "panic:command_test.(*holder).Step"

// machineSystem returns the store as a system of machines.
func machineSystem(s *subject) scenarios.System {
	y := scenarios.System{Sizes: s.Sizes, Startup: s.Startup, Service: s.Workload.Service()}
	y.Setup = func(r *scenarios.Run) scenarios.System {
		shared := new(memory)
		return scenarios.System{Server: func(id sim.NodeID, _ []sim.NodeID) sim.Machine {
			if id != sim.Server(1) {
				return bystander{beats: s.After == truth.Network}
			}
			return &holder{switches: s.Switches, run: r, memory: shared}
		}}
	}
	if s.Provokes {
		y.Protocol.Provocations = []scenarios.Provocation{{Name: "snapshot",
			Message: func(id sim.NodeID, _ sim.Machine) (sim.NodeID, sim.Message) { return id, signal("Snapshot") }}}
	}
	return y
}

// signal is a message without content.
type signal string

func (s signal) Kind() string                 { return string(s) }
func (s signal) String() string               { return string(s) }
func (s signal) Fold(d sim.Digest) sim.Digest { return d.MixString(string(s)) }

// bystander is a server that holds no data. To save time, it sends heartbeats only if the first server needs them.
type bystander struct{ beats bool }

func (b bystander) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	if b.beats && (ev.Kind == sim.Start || ev.Kind == sim.Timeout) {
		out.Send(sim.Server(1), signal("Heartbeat"))
		out.SetTimer(0, truth.Tick, truth.Tick)
	}
	if r, ok := ev.Msg.(*scenarios.Request[model.Request]); ok {
		out.Send(r.Client, r.Refuse())
	}
}

// memory holds the facts about the disk that the first server keeps from one incarnation to the next.
type memory struct {
	// canary is the number in an unsynced file, as the last step that has surely ended wrote it.
	canary       int
	hasDiskError bool
}

// holder is the first server.
type holder struct {
	switches truth.Switches
	run      *scenarios.Run
	*memory
	store *truth.Store
	// written is the number in the canary after the previous step.
	written int
}

func (h *holder) Step(at sim.Time, ev sim.Event, out *sim.Effects) {
	now := time.Duration(at)
	if ev.Kind != sim.Start {
		h.canary = h.written
	}
	switch ev.Kind {
	case sim.Start:
		h.start(now, ev.Disk, out)
	case sim.WriteFailed, sim.SyncFailed:
		h.hasDiskError = true
		out.Exit("the disk fails")
		return
	case sim.Timeout:
		h.store.Tick(now)
		h.save(out)
		if h.switches.After == truth.PowerLoss {
			h.written++
			out.Replace("canary", strconv.AppendInt(nil, int64(h.written), 10))
		}
		out.SetTimer(0, truth.Tick, truth.Tick)
	case sim.Receive:
		h.receive(now, ev, out)
	}
	if h.store.Makes(truth.Exits) {
		h.log(truth.LogExit)
		panic(truth.LogExit)
	}
}

func (h *holder) log(line string) {
	if w := h.run.Attachment("n1.log"); w != nil {
		fmt.Fprintln(w, line)
	}
}

func (h *holder) start(now time.Duration, disk *sim.Disk, out *sim.Effects) {
	saved, err := disk.ReadFile("data")
	if err != nil && !errors.Is(err, sim.ErrNotExist) {
		panic(fmt.Sprint("reading the data: ", err))
	}
	h.store = truth.Start(h.switches, now, saved, h.log)
	canary, _ := disk.ReadFile("canary")
	if sum(string(canary)) < h.canary {
		h.store.Notice(truth.PowerLoss, now)
	}
	if h.hasDiskError {
		h.store.Notice(truth.DiskError, now)
	}
	h.written = sum(string(canary))
	*h.memory = memory{}
	h.save(out)
	out.SetTimer(0, truth.Tick, truth.Tick)
}

func (h *holder) receive(now time.Duration, ev sim.Event, out *sim.Effects) {
	r, isRequest := ev.Msg.(*scenarios.Request[model.Request])
	switch {
	case ev.Msg == signal("Heartbeat"):
		h.store.Hear(ev.From.String(), now)
	case ev.Msg == signal("Snapshot"):
		h.store.Notice(truth.Provoked, now)
	case isRequest:
		a := h.store.Do(r.Op.Do, r.Op.Key, r.Op.Value, now)
		reply := r.Answer(model.Reply{Value: a.Value, Values: a.Values})
		if a.IsRefused {
			reply = r.Refuse()
		}
		if h.store.Makes(truth.FlushesLate) {
			out.Send(r.Client, reply)
			return
		}
		h.save(out)
		if h.written > 0 {
			out.Sync(0) // the answer waits for the canary too
		}
		out.SendSafe(r.Client, reply)
	}
}

func (h *holder) save(out *sim.Effects) {
	if snapshot := h.store.Snapshot(); snapshot != nil {
		out.Replace("data", snapshot)
		out.Sync(0)
	}
}
