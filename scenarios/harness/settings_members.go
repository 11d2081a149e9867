package harness

import (
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/scenarios/internal/clients/calls"
	"schism/scenarios/internal/observe/sides"
	"schism/sim"
)

// This file has the parts of a run that follow the member list of a built-in system.

// membersSetting is the name of the setting with that list.
const membersSetting = "members"

// AimAtVoters makes the roles in faults go by the voters, for a system that has been given its first members.
func (q requests) AimAtVoters() { q.run.hasMemberList = true }

// aimAtVoters applies AimAtVoters to the world of the run. It also applies to a user's faults if the membership can
// change, since "follower" could otherwise mean a learner, and "minority" two of three voters. Drawn faults are meant
// to hit the servers without a vote too.
func (h *host) aimAtVoters(config *sim.Config) {
	canChange := h.forces || h.Run.needs.Has(calls.Members) || h.system.Members != nil
	goesByVoters := h.Run.hasMemberList || config.AsWritten && canChange
	if goesByVoters && h.system.Protocol.Deployment.Forced != nil {
		config.Voters = h.voters
		config.Minority = h.minorityOfVoters
	}
}

// aimedMembership returns the membership of the leader, or else of the running server with the most commits. It must
// not come from an observer, since a run has the same events without its observers.
func (h *host) aimedMembership(v sim.View) checker.Membership {
	membersOf := h.system.Protocol.Deployment.Forced.Membership
	if leader, ok := v.Leader(); ok {
		return membersOf(v.Machine(leader))
	}

	members := h.firstMembership()
	var most checker.Position
	for _, n := range v.Servers() {
		if !v.Up(n) {
			continue
		}
		if r := h.Replica(v.Machine(n)); r != nil && r.CommittedPosition() > most {
			most = r.CommittedPosition()
			members = membersOf(v.Machine(n))
		}
	}
	return members
}

// voters is sim.Config.Voters.
func (h *host) voters(v sim.View) []sim.NodeID {
	set := sides.Voters(h.aimedMembership(v), len(v.Servers()))
	return slices.DeleteFunc(slices.Clone(v.Servers()), func(n sim.NodeID) bool { return set>>(n.Number()-1)&1 == 0 })
}

// minorityOfVoters takes voters for as long as the others are a quorum. It begins with the usual minority, and within
// that with the leader.
func (h *host) minorityOfVoters(v sim.View) (minority []sim.NodeID) {
	preferred := h.minority(v)
	if leader, _ := v.Leader(); slices.Contains(preferred, leader) {
		preferred = append([]sim.NodeID{leader}, preferred...)
	}

	members := h.aimedMembership(v)
	left := sides.Voters(members, len(v.Servers()))
	for _, n := range slices.Concat(preferred, v.Servers()) {
		if others := left &^ (1 << (n.Number() - 1)); others != left && members.Quorum(others) {
			left = others
			minority = append(minority, n)
		}
	}
	slices.Sort(minority)
	return minority
}

// noticeStrangers adds a notice if a user's operation names a server that the run lacks. The answer then shows a limit
// of the simulation, and not the behaviour of the real system. Drawn workloads name such servers on purpose.
func (h *host) noticeStrangers(r *Report) {
	system, ok := h.Run.Reuse.(interface{ ServersNamedBy(input any) []sim.NodeID })
	isWritten := h.hasCalls || h.showsAll || h.Run.needs.Has(calls.Members|calls.Moves)
	if !ok || !isWritten {
		return
	}

	last := 0
	for i := range r.History {
		for _, n := range system.ServersNamedBy(r.History[i].Input) {
			if !n.IsClient() {
				last = max(last, n.Number())
			}
		}
	}
	if last <= len(h.Run.Servers) {
		return
	}

	text := fmt.Sprintf("an operation names %v, but the run has no such server, so a real cluster may answer "+
		"differently", sim.Server(last))
	if list := h.listForSpares(); list != "" && last <= maxBuiltInServers {
		text += fmt.Sprintf("; for a spare server, use --servers %d --set members=%s (in Go, WithServers and "+
			"WithSetting)", last, list)
	}
	r.notice(text)
}

// listForSpares returns the value of the setting members that keeps the members of the run among more servers. It
// returns "" if the scenario does not take that setting.
func (h *host) listForSpares() string {
	if h.Run.hasMemberList {
		return h.Run.Setting(membersSetting)
	}
	if offers, _ := h.scenario.sampleOffers(0, nil); offers[membersSetting].values == nil {
		return ""
	}

	return strings.ReplaceAll(Names(h.Run.Servers), " ", ",")
}
