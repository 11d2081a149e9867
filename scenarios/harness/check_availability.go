package harness

import (
	"slices"

	"schism/checker"
	"schism/scenarios/internal/cases/remark"
	"schism/scenarios/internal/clients/checklist"
	"schism/sim"
)

var availabilityOff = remark.Offer("service during faults", "set System.Availability")

var quorumSearchOff = remark.Plain("service during some faults, whose links are too irregular to search for a " +
	"healthy quorum: use at most 24 servers")

// availabilityCheck requires a leader and answers during faults, by the deadlines of System.Availability.
type availabilityCheck struct{ checkBase }

func startAvailability(h *host, o *Options) check {
	promises := h.y.Availability.Promises()
	if !promises && h.isClusterOfMachines() {
		h.offer(availabilityOff)
	}
	if !promises || o.Outside {
		return nil
	}
	return &availabilityCheck{checkBase{h}}
}

func (c *availabilityCheck) observers() []sim.Observer { return []sim.Observer{c.host.service} }

func (c *availabilityCheck) measure(r *Report) {
	r.Used = c.host.service.Used()
	r.Gaps = slices.Clone(c.host.service.Gaps())
	if c.host.service.MayHaveMissedQuorum() { // a hunt lists a check only if it was off in all runs, but every notice
		r.checksOff = append(r.checksOff, quorumSearchOff)
		r.ChecksOff = remark.Texts(r.checksOff)
		r.notice("a check was off: " + quorumSearchOff.String())
	}
}

func (c *availabilityCheck) judge(finished) []Judgement {
	if c.host.forced.HasBegun() || c.host.forced.HasHadOutsider() { // the observer has missed the later events
		return nil
	}
	return []Judgement{{checker.ServiceCheck, c.host.service.Report()}}
}

// The deadlines usually follow from the system's timeouts, which a fix may change, so they are not declared as
// tolerances.
func (c *availabilityCheck) declare(log *checklist.Log, _ *Report) {
	a := &c.host.y.Availability
	log.DeclareIf(a.Leader != checker.Allowance{}, checklist.ServiceLeader)
	log.DeclareIf(a.Answer != checker.Allowance{}, checklist.ServiceAnswer)
	log.DeclareIf(a.Lag > 0, checklist.ServiceLag)
	log.DeclareIf(!a.Moves, checklist.SteadyLeader)
}

// availability returns the Availability of the run. The cluster owes no answer to a call that insists on one server,
// since that server may be a follower, or cut off.
func (h *host) availability() checker.Availability {
	a := h.y.Availability
	// The deadlines suit the scenario's network. A write through a follower takes two round trips between sites, and
	// may wait for two more; an election with its synchronization takes up to six.
	roundTrip := h.Run.siteTrip
	if a.Answer != (checker.Allowance{}) {
		a.Answer.Usual += 4 * roundTrip
	}
	if a.Leader != (checker.Allowance{}) {
		a.Leader.Usual += 6 * roundTrip
	}

	a.Disrupts = eitherInput(a.Disrupts, h.Run.disrupts)
	if h.board != nil {
		a.Except = eitherInput(func(any) bool { return h.board.IsPinning() }, a.Except)
	}
	return a
}
