//go:build expensive

package command_test

import (
	"encoding/json"
	"time"

	"schism/checker/model"
	"schism/scenarios"
	"schism/sim"
)

// flaws selects the behaviour of a lossy store.
type flaws struct {
	// losesIn is the fault in which the store loses acknowledged writes of any age: "partition", "crash" or "power".
	losesIn string
	// bait is a second mistake, which brings out some advice: "stale", "late", "panic", "stuck", "diverged" or "".
	bait string
}

// lossySystem returns a store whose first server holds all data. The others send heartbeats to it.
func lossySystem(f flaws) scenarios.System {
	setUp := func(*scenarios.Run) scenarios.System {
		hasAcknowledged := new(bool)
		return scenarios.System{Server: func(id sim.NodeID, _ []sim.NodeID) sim.Machine {
			if id != sim.Server(1) {
				return lossyBystander(f)
			}
			return &lossyServer{flaws: f, hasAcknowledged: hasAcknowledged}
		}}
	}
	return scenarios.System{Sizes: []int{3}, Setup: setUp, Cost: 3000} // the cost limits shrinking
}

const lossyTick = 500 * time.Millisecond

type lossyBystander flaws

func (b lossyBystander) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	if b.losesIn == "partition" && (ev.Kind == sim.Start || ev.Kind == sim.Timeout) {
		out.Send(sim.Server(1), signal("Heartbeat"))
		out.SetTimer(0, lossyTick, lossyTick)
	}
	r, isRequest := ev.Msg.(*scenarios.Request[model.Request])
	switch {
	case !isRequest:
	case b.bait == "diverged" && r.Op.Do == "read":
		out.Send(r.Client, r.Answer(model.Reply{}))
	default:
		out.Send(r.Client, r.Refuse())
	}
}

type lossyServer struct {
	flaws
	// hasAcknowledged outlives the process, and is set by the first write.
	hasAcknowledged *bool
	// values is the state, and visible is that at the last tick.
	values, visible map[string]string
	lastHeard       sim.Time
	isStuck         bool
}

func (s *lossyServer) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	switch ev.Kind {
	case sim.Start:
		s.values = map[string]string{}
		s.lastHeard = now
		if s.losesIn != "crash" {
			saved, _ := ev.Disk.ReadFile("data")
			json.Unmarshal(saved, &s.values)
		}
		if *s.hasAcknowledged && len(s.values) == 0 {
			s.noticeLoss()
		}
		s.tick(out)
	case sim.Timeout:
		s.tick(out)
	case sim.WriteFailed, sim.SyncFailed:
		out.Exit("the disk fails")
	case sim.Receive:
		if r, isRequest := ev.Msg.(*scenarios.Request[model.Request]); isRequest {
			s.serve(now, r, out)
		} else {
			s.lastHeard = now
		}
	}
}

// noticeLoss makes the mistakes that come together with a loss, so that the advice against them concerns its fault.
func (s *lossyServer) noticeLoss() {
	s.isStuck = s.bait == "stuck"
	if s.bait == "panic" {
		panic("the data is gone")
	}
}

func (s *lossyServer) tick(out *sim.Effects) {
	data, _ := json.Marshal(s.values)
	s.visible = nil
	json.Unmarshal(data, &s.visible)
	if s.bait == "late" {
		s.save(out)
	}
	if s.bait == "late" || s.bait == "stale" {
		out.SetTimer(0, lossyTick, lossyTick)
	}
}

func (s *lossyServer) save(out *sim.Effects) {
	data, _ := json.Marshal(s.values)
	out.Replace("data", data)
	if s.losesIn != "power" {
		out.Sync(0)
	}
}

func (s *lossyServer) serve(now sim.Time, r *scenarios.Request[model.Request], out *sim.Effects) {
	var reply model.Reply
	switch {
	case s.isStuck:
		out.Send(r.Client, r.Refuse())
		return
	case r.Op.Do == "read" && s.bait == "stale":
		reply.Value = s.visible[r.Op.Key]
	case r.Op.Do == "read":
		reply.Value = s.values[r.Op.Key]
	case s.losesIn == "partition" && now.Sub(s.lastHeard) > 4*lossyTick:
		s.noticeLoss() // the write is acknowledged, and dropped
	default:
		s.values[r.Op.Key] = r.Op.Value
		*s.hasAcknowledged = true
		if s.bait != "late" {
			s.save(out)
		}
	}
	if s.bait == "late" || s.losesIn == "power" {
		out.Send(r.Client, r.Answer(reply))
	} else {
		out.SendSafe(r.Client, r.Answer(reply))
	}
}
