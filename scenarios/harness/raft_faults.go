package harness

import (
	"schism/nemesis"
	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/observe/raftrules"
	"schism/sim"
)

// This file records the faults of a run in the transcript for Raft's rules. The system records the messages.

// RaftRules turns Raft's rules on for the run r, and returns the transcript in which the system must record its
// messages. It must be called during the setup of the run. It is exported for schism's own packages only.
func RaftRules(r *Run) *raftrules.Transcript {
	if r.raft == nil {
		r.raft = raftrules.NewTranscript(len(r.Servers))
		r.checksRaft = true
	}
	return r.raft
}

// The reasons for which the harness turns rules off.
const (
	gapDamage     = "a disk was wiped, replaced or damaged, or has lied"
	gapClaim      = "a fault has exceeded the claim of the test"
	gapUnsaved    = "a node has stopped, and a node for Maelstrom need not save its state"
	gapMayLose    = "the promise of the test lets a crash lose updates"
	gapMembership = "an operator's request may have changed the voters"
	gapReset      = "an operator's request may have reset the data of a server"
)

// raftFaults is the observer that records crashes, restarts and lost premises. It must come before the observer that
// records the messages, since a server may send in the step in which it starts.
type raftFaults struct {
	host       *host
	transcript *raftrules.Transcript
}

// watchRaftFaults puts a raftFaults before the other observers of a run that checks Raft's rules. A survey does not
// check them, since it makes no claim that could bound the faults.
func (h *host) watchRaftFaults(config *sim.Config, o *Options) {
	if p := h.Run.promises; o.NoChecks || p != nil && p.IsSurvey {
		h.Run.checksRaft = false
	}
	if !h.Run.checksRaft {
		return
	}
	f := &raftFaults{host: h, transcript: h.Run.raft}
	f.addTakes(nemesis.SetDisk{Disk: config.Disk}.Takes() &^ nemesis.TakesDiskSpeed)
	config.Observers = append([]sim.Observer{f}, config.Observers...)
}

// Observe implements [sim.Observer].
func (f *raftFaults) Observe(v sim.View, s *sim.StepInfo) error {
	at := raftrules.Moment{Seq: s.Seq, At: s.At}
	switch {
	case s.Event.Kind == sim.Faulted:
		f.addFault(unwrapFault(s.Action), s.At)
	case !classify.IsServer(s.Node):
	case s.Event.Kind == sim.Crashed:
		f.transcript.Crash(s.Node, at)
	case s.Event.Kind == sim.Start && v.Incarnation(s.Node) > 1:
		f.checkDurability()
		f.transcript.Restart(s.Node, at)
	}
	return nil
}

// addFault records an action that the world has applied at the given time.
func (f *raftFaults) addFault(a sim.Action, at sim.Time) {
	fault, expiry := classify.Fault(a)
	if fault == nil || at >= expiry {
		return
	}
	if request, isRequest := f.host.system.Protocol.Deployment.Operator.Of(a); isRequest {
		switch {
		case request.Removes:
			f.transcript.Lose(raftrules.AllVote, gapMembership)
		case !request.StandsAlone(): // a server that is added again may begin with an empty disk
			f.transcript.Lose(raftrules.FaultModel, gapReset)
		}
		return
	}
	f.addTakes(fault.Takes())
}

// addTakes records a fault that violates the given assumptions. An error of one disk counts for all servers, since
// the target of a fault may be a role.
func (f *raftFaults) addTakes(takes nemesis.Takes) {
	switch {
	case takes&nemesis.TakesDurable != 0:
		f.transcript.Lose(raftrules.FaultModel, gapDamage)
	case takes&nemesis.TakesProcesses != 0 && f.host.y.Protocol.Deployment.FromFlags:
		f.transcript.Lose(raftrules.FaultModel, gapUnsaved)
	case takes&f.assumed() != 0:
		f.transcript.Lose(raftrules.FaultModel, gapClaim)
	case takes&nemesis.TakesDiskSuccess != 0:
		for _, n := range f.host.Run.Servers {
			f.transcript.FailDisk(n)
		}
	}
}

// assumed returns the assumptions on which the claim of the test rests.
func (f *raftFaults) assumed() nemesis.Takes {
	assumed := f.host.y.Assumes
	if r := &f.host.Run; r.isReady() {
		assumed |= r.promises.Workload.Assumes()
	}
	return assumed
}

// checkDurability turns the rules off at a restart, unless the test claims that the server has kept its state. A server
// can also restart without a fault, after it has exited.
func (f *raftFaults) checkDurability() {
	r := &f.host.Run
	f.addTakes(nemesis.TakesProcesses)
	if !r.isReady() {
		return
	}
	w := r.promises.Workload
	if p, _ := w.For(r.promises.Class()); p.AllowsLoss() || p.Level == promise.Convergent {
		f.transcript.Lose(raftrules.FaultModel, gapMayLose)
	}
}
