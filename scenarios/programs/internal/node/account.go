package node

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"schism/scenarios/internal/observe/expense"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/sim"
)

// account implements [expense.Account] for a run. No part of the run reads it.
type account struct {
	run *Run
	// running lists the processes that have a child, and ended holds the CPU time of all earlier ones.
	running []*process
	ended   map[sim.NodeID]time.Duration
	usage   expense.Usage
	// isProfiling is set between StartProfile and EndProfile.
	isProfiling bool
}

// Account implements [expense.Program].
func (p *process) Account() expense.Account {
	p.run.account.run = p.run
	return &p.run.account
}

// add is called when p has started its child.
func (a *account) add(p *process) {
	a.running = append(a.running, p)
	if a.isProfiling {
		p.askProfile(true)
	}
}

// remove is called before p ends its child.
func (a *account) remove(p *process) {
	if a.ended == nil {
		a.ended = map[sim.NodeID]time.Duration{}
	}
	a.ended[p.id] += p.child.CPUTime()
	a.running = slices.DeleteFunc(a.running, func(other *process) bool { return other == p })
}

// count counts an event that a program handles.
func (a *account) count(ev *sim.Event) { a.usage.Events[kindOf(ev)]++ }

func kindOf(ev *sim.Event) expense.EventKind {
	s, isSegment := ev.Msg.(*segment)
	switch {
	case ev.Kind == sim.Start:
		return expense.Start
	case ev.Kind == sim.Synced || ev.Kind == sim.SyncFailed:
		return expense.Sync
	case ev.Kind == sim.Timeout && ev.Timer == timerProgram:
		return expense.Timer
	case ev.Kind == sim.Opened || ev.Kind == sim.Closed:
		return expense.Connection
	case isSegment && s.op == wire.Fin:
		return expense.Connection
	case isSegment && s.op != wire.Bytes && s.op != wire.Datagram, ev.Msg == nil, ev.Msg == wakeUp{}:
		return expense.Other
	}
	return expense.Message
}

// Limit implements [expense.Account].
func (a *account) Limit() time.Duration { return a.run.CPULimit }

// Expected implements [expense.Account].
func (a *account) Expected() time.Duration { return a.run.ExpectedCPU }

// Usage implements [expense.Account].
func (a *account) Usage() expense.Usage {
	u := a.usage
	u.Own = a.run.group.ThreadTime()
	u.CPU = map[sim.NodeID]time.Duration{}
	maps.Copy(u.CPU, a.ended)
	for _, p := range a.running {
		u.CPU[p.id] += p.child.CPUTime()
	}
	return u
}

// StartProfile implements [expense.Account].
func (a *account) StartProfile() {
	a.isProfiling = true
	for _, p := range a.running {
		p.askProfile(true)
	}
}

// EndProfile implements [expense.Account].
func (a *account) EndProfile() (profile expense.Profile) {
	a.isProfiling = false
	profile.FromFlags = a.run.FromFlags
	profile.HasOneServer = len(a.run.Servers) == 1
	lists := map[wire.SampleKind]*[]expense.Sample{wire.OfCPU: &profile.CPU, wire.OfTimer: &profile.Timers,
		wire.OfGoroutines: &profile.Goroutines, wire.OfPolling: &profile.Pollers}
	for _, p := range a.running {
		if !p.id.IsClient() {
			profile.Program = cmp.Or(profile.Program, p.program.Binary.Name)
			profile.LimitsGoroutines = profile.LimitsGoroutines || p.program.MaxGoroutines > 0
		}
		for r := range p.askProfile(false).Records() {
			if r.Op != wire.Sampled {
				continue
			}
			s := wire.SampleOf(r)
			*lists[s.Kind] = append(*lists[s.Kind], p.sampleOf(s))
		}
	}
	return profile
}

func (p *process) sampleOf(s wire.Sample) expense.Sample {
	sample := expense.Sample{Node: p.id, Count: s.Count, Waited: time.Duration(s.Waited)}
	for _, c := range s.Stack {
		sample.Stack = append(sample.Stack, expense.Call(c))
	}
	return sample
}

// askProfile starts or ends the profile of the process, and returns its answer. That is no step, so the recorded steps
// leave it out. If the process has died, the next step reports that.
func (p *process) askProfile(start bool) wire.Frame {
	var request wire.Frame
	request.Add(wire.Record{Op: wire.Profile, A: flag(start)})
	answer, _ := p.child.Step(request)
	return answer
}
