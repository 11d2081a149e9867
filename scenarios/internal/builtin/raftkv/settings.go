package raftkv

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/raft"
	"schism/raft/kvserver"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/tuning"
	"schism/scenarios/internal/clients/calls"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// drawSettings draws the settings of the run.
func (k *RaftKV) drawSettings() {
	others := func(drawn bool) []bool {
		if drawn {
			return []bool{true}
		}
		return nil
	}

	k.settings.Reset()
	for i := range tuning.Raft {
		row := &tuning.Raft[i]
		if row.IsLimit {
			isOn := harness.Pick(k.run, row.Name, false, others(k.Setup.drawLimits)...)
			k.settings.AddDrawn(row, isOn, harness.RequestsOf(k.run))
		}
	}
	k.applyConfigAt = raft.AtAppend
	if harness.Pick(k.run, "config-at-apply", k.Setup.hasEtcdDefaults, others(k.Setup.members.Ops > 0)...) {
		k.applyConfigAt = raft.AtApply
	}
	k.snapshotEvery = harness.Pick(k.run, harness.SnapshotEvery, k.Setup.SnapshotEvery)
	k.drawVariants()
	if p := k.Setup.prefixes; len(p) > 0 {
		k.prefix = harness.Pick(k.run, "key-prefix", p[0], p[1:]...)
	}
}

// drawVariants draws the switches of a varied scenario that are no limits, and offers all other settings to the user.
func (k *RaftKV) drawVariants() {
	for i := range tuning.Raft {
		switch row := &tuning.Raft[i]; {
		case row.IsLimit:
		case k.Setup.varied && row.OneIn > 0:
			var others []bool
			if k.hindrance(row.Name) == "" && (row.Name != tuning.UnconfirmedLeases || k.Setup.journal) {
				others = row.Draws()
			}
			k.settings.AddDrawn(row, harness.Vary(k.run, row.Name, false, others...), harness.RequestsOf(k.run))
		case k.Setup.hasEtcdDefaults:
			k.offerEtcdDefault(row)
		case k.Setup.offers(row):
			k.settings.Offer(row, harness.RequestsOf(k.run))
		}
	}
	if k.Setup.Mutate == nil && k.Setup.members.Ops == 0 { // a planted bug may count all servers as voters
		k.settings.OfferMembers(harness.RequestsOf(k.run))
	}

	// Check-quorum counts a true majority, so a leader with half of the servers would step down again and again.
	if k.settings.Has(tuning.HalfIsEnough) {
		k.settings.Imply(tuning.Raft.Find(tuning.NoCheckQuorum))
	}
}

// offers reports whether a user can give the scenario a setting that it does not draw.
func (s *RaftSetup) offers(row *tuning.Row[kvserver.Config]) bool {
	switch {
	case s.badElections: // it sets the timeouts and the rules of elections itself
		return false
	case row.Breaks: // a planted bug replaces the rules, and half-is-enough counts all servers as voters
		return s.Mutate == nil && s.members.Ops == 0
	}
	return row.Name != tuning.LeaseReads || !s.corners // cornerSettings has it
}

// hindrance returns the reason why the named switch may keep the cluster from serving in this run, or "".
//
// Forwarding loses writes on the way from a follower to the leader, and those for which a leader with small queues has
// no room. Only a client with a session can repeat them. It asks another server each time, and gives up if too many of
// them are gone.
func (k *RaftKV) hindrance(name string) string {
	allReturn := k.run.Core == 0
	switch {
	case name == tuning.NoPreVote && !allReturn:
		return "a server that stays broken can depose leaders again and again"
	case name == tuning.NoCheckQuorum && !allReturn:
		return "a server that stays broken can lead for ever"
	case name == tuning.NoPreVote && k.settings.Has(tuning.NoCheckQuorum) && k.Setup.members.Ops > 0:
		return disruptionByRemoved
	case name != tuning.Forwarding:
	case !k.Setup.Sessions:
		return "clients without sessions cannot repeat a write that gets lost"
	case !allReturn && !k.Setup.hasEtcdDefaults: // those clients stay with a server that answers
		return "clients give up if too many servers are gone"
	case k.settings.Has(tuning.SmallQueues):
		return "a leader with small queues drops writes without an answer"
	}
	return ""
}

const disruptionByRemoved = "and without check-quorum, a removed server can depose leaders again and again"

// followSettings fits the deadlines and the checks of the run to its settings.
func (k *RaftKV) followSettings() {
	k.followMembers()
	k.followQuorums()
	k.election = k.Setup.longestElection()
	k.heartbeat = raftHeartbeat
	if k.settings.HasRequests() {
		k.followRequests()
	}
	k.followTimeouts()

	k.parts.HarmOnly = k.settings.Breaks()
	k.parts.SafetyOnly = k.Setup.badElections
	for _, name := range []string{tuning.NoPreVote, tuning.NoCheckQuorum, tuning.Forwarding} {
		if reason := k.hindrance(name); reason != "" && k.settings.Has(name) && harness.RequestsOf(k.run).Any() {
			k.parts.SafetyOnly = true
			k.run.Notice("progress is not judged: with the setting " + name + ", " + reason)
		}
	}

	if k.needs.Has(calls.Members) && k.settings.Has(tuning.NoPreVote) && k.settings.Has(tuning.NoCheckQuorum) {
		k.parts.SafetyOnly = true
		k.run.Notice("progress is not judged: with the setting " + tuning.NoPreVote + ", " + disruptionByRemoved)
	}

	k.parts.Bounds = k.bounds()
	k.parts.Availability = k.availability()
}

// isRoundRobin reports whether the clients begin each operation at another server, which exercises forwarding. etcd's
// balancer skips a server that is down, but these clients would wait for it, which would distort the times of outages.
func (k *RaftKV) isRoundRobin() bool {
	return k.settings.Has(tuning.Forwarding) && !k.Setup.hasEtcdDefaults
}

// followMembers sets the first membership of the run.
func (k *RaftKV) followMembers() {
	k.listed = raft.Membership{}
	k.parts.Members = nil
	if !k.settings.HasMembers() {
		if k.needs.Has(calls.Members) {
			k.parts.Members = raftMembership{incoming: 1<<len(k.run.Servers) - 1}
		}
		return
	}

	listed, err := tuning.FirstMembers(&k.settings, k.run.Servers, tuning.ParseRaftMembers)
	if err != nil {
		harness.Refuse(err)
	}
	k.listed = listed
	k.parts.Members = checkedMembership(listed)
	harness.RequestsOf(k.run).AimAtVoters()
}

// membershipOf implements Deployment.MembershipOf.
func membershipOf(list string, servers []sim.NodeID) checker.Membership {
	listed, err := tuning.ParseRaftMembers(list, servers)
	if err != nil {
		return nil
	}
	return checkedMembership(listed)
}

// checkedMembership returns m in the form that the checks use.
func checkedMembership(m raft.Membership) raftMembership {
	return raftMembership{
		incoming: checker.ServerSet(m.Voters.Incoming),
		outgoing: checker.ServerSet(m.Voters.Outgoing),
		learners: checker.ServerSet(m.Learners),
		demoted:  checker.ServerSet(m.LearnersNext),
		leaves:   m.AutoLeave,
	}
}

// The lengths of the scenarios suit an ElectionMax of up to suitedElection. A forwarded write is answered after the
// next heartbeat, which must come well before its client asks elsewhere, so raftPatience suits suitedHeartbeat.
const (
	suitedElection  = 4 * time.Second
	suitedHeartbeat = 200 * time.Millisecond
)

// followTimeouts fits the waits of the clients and of the harness to the timeouts of the servers, and to the sites.
func (k *RaftKV) followTimeouts() {
	stretch := tuning.Stretch(k.heartbeat, suitedHeartbeat)
	patience, giveUp := k.run.ClientTimeouts(stretch*raftPatience, stretch*cmp.Or(k.Setup.GiveUp, raftTimeout))
	k.giveUp = giveUp
	if patience != k.patience {
		k.patience = patience
		k.parts.Service = k.clients()
	}

	if k.election > k.Setup.longestElection() || stretch > 1 {
		harness.RequestsOf(k.run).AllowLongTimeouts(max(stretch, tuning.Stretch(k.election, suitedElection)))
	}
}

// DescribeTimeouts returns the timeouts of the run, for the result of an experiment.
func (k *RaftKV) DescribeTimeouts() string {
	if k.Setup.badElections { // each server draws its own
		return ""
	}
	c := k.config(k.run.Servers[0], k.run.Servers).Raft
	return fmt.Sprintf("election timeout %v, heartbeat %v", c.ElectionMin, c.Heartbeat)
}

// followRequests checks the configuration that results from the user's settings, and takes the timeouts from it.
func (k *RaftKV) followRequests() {
	c := k.config(k.run.Servers[0], k.run.Servers)
	user := harness.RequestsOf(k.run)
	k.settings.RejectIgnored(c, k.Setup.Mutate, user)
	if user.HasChosen(harness.SnapshotEvery) && user.HasChosen(tuning.FrequentSnapshots) &&
		c.SnapshotEvery != k.snapshotEvery {
		user.Reject(harness.SnapshotEvery, "it cannot be combined with "+tuning.FrequentSnapshots)
	}
	if c.Raft.Heartbeat*tuning.HeartbeatsPerTimeout > c.Raft.ElectionMin {
		harness.Refuse(fmt.Errorf("setting heartbeat: want at most a third of the election-timeout of %v, not %v",
			c.Raft.ElectionMin, c.Raft.Heartbeat))
	}

	// Shorter timeouts leave the deadlines as they are, since the network and the clients get no faster.
	k.election = max(k.election, c.Raft.ElectionMax)
	k.heartbeat = max(k.heartbeat, c.Raft.Heartbeat)

	switch {
	case !k.settings.Has(tuning.LeaseReads):
	case !c.Raft.CheckQuorum:
		k.run.Notice("the setting lease-reads has no effect with no-check-quorum: leaders then trust no lease")
	case disturbsClocks(user.Schedule(), c.Raft.MaxDriftPPM):
		user.Warn(fmt.Sprintf("lease reads are safe only if no clock stops or drifts by more than %v; "+
			"the faults go beyond that, so a violation need not be a bug", sim.Ratio(c.Raft.MaxDriftPPM)))
	}
}

// disturbsClocks reports whether a schedule stops a monotonic clock, or changes its rate by more than maxDriftPPM.
func disturbsClocks(schedule nemesis.Schedule, maxDriftPPM int32) bool {
	return slices.ContainsFunc(schedule, func(e nemesis.Entry) bool {
		fault, _ := classify.Fault(e.Do)
		if drift, ok := fault.(nemesis.Drift); ok {
			return max(drift.PPM, -drift.PPM) > maxDriftPPM
		}
		return fault.Takes()&(nemesis.TakesRate|nemesis.TakesRunning) != 0
	})
}
