package harness

import (
	"fmt"
	"reflect"
	"strings"

	"schism/checker"
	"schism/scenarios/internal/cases/remark"
	"schism/scenarios/internal/clients/checklist"
	"schism/sim"
	"schism/sim/printable"
)

// The checks that depend on the views of the servers.
var (
	leadersOff   = remark.Offer("one leader at a time, and faults aimed at it", "implement sim.Leader")
	viewsOff     = remark.Offer("equal replicas", "set System.Replica, Decisions or Eventual")
	positionsOff = remark.Offer("the positions of answers in the log", "set System.Replica or Decisions")
)

// splitBrainCheck requires one leader for each reign, and a quorum for each commit, as far as the servers show their
// roles and their logs.
type splitBrainCheck struct{ checkBase }

func startSplitBrain(h *host, o *Options) check {
	y := &h.y
	if h.isClusterOfMachines() && y.Replica == nil && y.Eventual.State == nil { // such a system may need no leader
		h.offer(leadersOff)
		if y.Decisions.Of == nil {
			h.offer(viewsOff)
		}
	}
	if !h.judged && !y.Availability.Promises() || o.Outside {
		return nil
	}
	return &splitBrainCheck{checkBase{h}}
}

func (c *splitBrainCheck) observers() []sim.Observer { return []sim.Observer{c.host.split} }

func (c *splitBrainCheck) examines(r *Report) subject {
	return subject{states: c.host.Run.showsLog || c.host.y.Replica != nil || !r.Leaderless}
}

func (c *splitBrainCheck) declare(log *checklist.Log, _ *Report) {
	hasReplicas := c.host.y.Replica != nil || c.host.Run.hasReplicas
	log.DeclareIf(hasReplicas, checklist.Replica)
	log.DeclareIf(hasReplicas || c.host.Run.hasLeaders, checklist.Leaders)
}

// newServer returns a new machine for the server id. The methods of the machine can turn checks on.
func (h *host) newServer(id sim.NodeID) sim.Machine {
	if h.stage.reprobes && h.stage.view != (sim.View{}) {
		h.stage.late.startedAt = h.stage.view.Now()
	}
	m := h.y.Server(id, h.Run.Servers)
	switch m.(type) {
	case checker.Replica:
		h.Run.showsLog = h.Run.showsLog || h.y.Replica == nil
		TurnOn(&h.Run, leadersOff)
		TurnOn(&h.Run, viewsOff)
		h.Run.hasReplicas = true
	case sim.Leader:
		TurnOn(&h.Run, leadersOff)
		h.Run.hasLeaders = true
	}
	return m
}

// claimant returns the server as the split-brain checks see it: with its log, or, if it shows none, with its role
// alone. It returns nil for a machine that has neither.
func (h *host) claimant(m sim.Machine) checker.Replica {
	if r := h.Replica(m); r != nil {
		h.Run.showsLog = h.Run.showsLog || hasLog(r)
		return r
	}
	if _, leads := m.(sim.Leader); leads {
		return checker.Plain(m)
	}
	return nil
}

// replicaReply is reply for the split-brain checks. It leaves out a position that refers to no visible log.
func (h *host) replicaReply(input, output any) (checker.Reply, bool) {
	reply, ok := h.y.reply(input, output)
	switch hasDecisions := h.y.Decisions.Of != nil; {
	case hasDecisions && (h.y.Replica == nil || !h.Run.showsLog):
		reply.Position = 0
	case ok && reply.Position > 0 && !h.Run.showsLog: // the checks would take a log that they cannot see for empty
		TurnOff(&h.Run, positionsOff)
		return checker.Reply{}, false
	}
	return reply, ok
}

// hasLog reports whether r shows more than a role, unlike a result of [checker.Plain].
func hasLog(r checker.Replica) bool {
	return reflect.TypeOf(r) != reflect.TypeOf(checker.Plain(struct{ sim.Machine }{}))
}

// splitBrainResult returns the value of r.SplitBrain.
func (h *host) splitBrainResult(r *Report) string {
	if h.forced.HasBegun() {
		isComplete := r.Violation == nil && r.kept == nil
		// A violation from before the forced restart may show a split-brain that the monitor does not.
		if line := h.forced.SplitBrainResult(isComplete); line != "" || h.tale.describeSplitBrain(r) == "" {
			return line
		}
	}
	switch evidence := h.tale.describeSplitBrain(r); {
	case evidence != "" && h.tale.servers == 1:
		// One server has no two sides. It has broken a rule, though, so the facts below do not hold either.
		return ""
	case evidence != "":
		return "invalid: " + evidence
	case len(r.Judgements) == 0:
		return ""
	}

	var facts []string
	isWatched := checkOf[*splitBrainCheck](h) != nil
	seesLogs := isWatched && (h.y.Replica != nil || h.tale.sight.hasLog)
	if seesLogs || (isWatched && h.tale.sight.hasReign) {
		facts = append(facts, "no "+h.tale.reign+" had two leaders")
	}
	if c := checkOf[*overlapCheck](h); c != nil && c.monitor.Bound > 0 && r.Leaders > 0 && !c.monitor.IsUndecided() {
		facts = append(facts, fmt.Sprintf("leaders kept to the allowed overlap of %v", c.monitor.Bound))
	}

	switch {
	case facts == nil:
		return ""
	case seesLogs:
		return "valid: " + strings.Join(facts, ", ") + ", each commit had a quorum, and no commits conflict"
	}
	return "valid: " + printable.List(facts) + "; this check sees only the roles, not the commits"
}
