package harness

import (
	"schism/scenarios/internal/clients/checklist"
	"schism/scenarios/internal/observe/lease"
	"schism/sim"
)

// WatchLease adds the checks of m to a run. Faults at the leader then hit the holder, unless a server claims to lead.
// It is exported for schism's own packages only.
func WatchLease(r *Run, m *lease.Monitor) { r.lease = m }

// LeaseOf returns the monitor of a finished run, or nil. It is exported for schism's own packages only.
func LeaseOf(r *Report) *lease.Monitor { return r.lease }

// leaseCheck judges the workers that share a lease; see programs.Lease.
type leaseCheck struct {
	checkBase
	monitor *lease.Monitor
	// isWatching is set unless the run is under Outside.
	isWatching bool
}

func startLease(h *host, o *Options) check {
	if h.Run.lease == nil {
		return nil
	}
	return &leaseCheck{checkBase{h}, h.Run.lease, !o.Outside}
}

func (c *leaseCheck) observers() []sim.Observer {
	if !c.isWatching {
		return nil
	}
	return []sim.Observer{c.monitor}
}

func (c *leaseCheck) pending(v sim.View) string { return c.monitor.Pending(v) }

func (c *leaseCheck) measure(r *Report) { r.lease = c.monitor }

func (c *leaseCheck) judge(f finished) []Judgement {
	return judgements(c.monitor.Reports(f.view, !c.host.y.SafetyOnly)...)
}

func (*leaseCheck) examines(*Report) subject { return subject{states: true} }

func (c *leaseCheck) declare(log *checklist.Log, _ *Report) {
	if m := c.monitor; c.isWatching {
		log.DeclareIf(m.Acts != nil, checklist.LeaseActs)
		log.DeclareIf(m.Accepted != nil, checklist.LeaseAccepted)
		log.DeclareIf(m.Done != nil && !m.MayRepeat, checklist.LeaseDone)
		log.DeclareIf(m.Due != nil, checklist.LeaseDue)
		log.DeclareIf(m.Takeover > 0 && !c.host.y.SafetyOnly, checklist.LeaseTakeover)
	}
}
