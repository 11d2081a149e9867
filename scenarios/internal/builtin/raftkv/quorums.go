package raftkv

import (
	"errors"
	"fmt"
	"slices"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/tuning"
	"schism/scenarios/internal/cases/quorums"
	"schism/scenarios/internal/faults/classify"
	"schism/sim/printable"
)

// This file has the settings election-quorum and commit-quorum.

// ForAnyQuorums names the scenarios whose description and faults are right for any quorums.
var ForAnyQuorums = []string{
	"raft/kv/calm", "raft/kv/one-way", "raft/kv/bridge", "raft/kv/crash-storm", "raft/kv/clock-skew", "raft/kv/swarm",
	"raft/kv/core", "raft/kv/catalogue", "raft/kv/rare", "raft/kv/power-cuts", "raft/kv/standard", "raft/kv/survivors",
	"etcd/swarm", "etcd/crowd", "etcd/watch", "etcd/bank", "etcd/linearizable-reads", "etcd/lease-reads",
	"etcd/move-leader", "etcd/late-messages", "raft/kv/update-delete",
}

// followQuorums reads the two settings, and declares them to the checks. It must follow followMembers.
func (k *RaftKV) followQuorums() {
	user := harness.RequestsOf(k.run)
	k.quorums = nil
	if reason := k.reasonForMajorities(); reason != "" {
		user.Decline(quorums.Settings, reason)
		return
	}

	q, err := quorums.Parse(len(k.run.Servers), func(name string) string {
		return user.Text(name, k.Setup.usualQuorum(name), "2")
	})
	if q != nil {
		err = k.conflictWithQuorums()
	}
	if err != nil {
		harness.Refuse(err)
	}
	if q == nil {
		return
	}

	k.rejectIgnoredQuorums()
	k.quorums = q
	k.parts.Members = quorums.Membership{Quorums: q}
	k.noticeTheory(quorums.Membership{Quorums: q})
}

// noticeTheory adds the notice on what theory predicts for the quorums of the run. It ends with these, since a hunt may
// list the notices of several.
func (k *RaftKV) noticeTheory(m quorums.Membership) {
	rules := fmt.Sprintf(" (%s: %v)", printable.Count(m.Servers, "server"), m.Quorums)
	gap, isUnsafe := quorums.FindGap(m)
	if !isUnsafe {
		k.run.Notice(fmt.Sprintf("these quorums are safe; the smallest loss that stops elections is, for example, "+
			"{%v}, and for commits {%v}", quorums.SmallestLoss(m, m.Elects), quorums.SmallestLoss(m, m.Quorum)) + rules)
		return
	}

	text := "these quorums are unsafe, so a violation need not be a bug; for example, " + gap.String()
	switch quorums.Majority {
	case m.Election.Text:
		text += "; only " + quorums.Commit + " was changed"
	case m.Commit.Text:
		text += "; only " + quorums.Election + " was changed"
	}
	harness.RequestsOf(k.run).Warn(text + rules)
}

// rejectIgnoredQuorums rejects the user's quorums if the scenario's planted bug counts the servers by its own rule.
func (k *RaftKV) rejectIgnoredQuorums() {
	if k.Setup.Mutate == nil {
		return
	}
	c := k.config(k.run.Servers[0], k.run.Servers)
	k.Setup.Mutate(&c)
	if rules := c.Raft.Rules; rules == nil || rules.VoteResult == nil && rules.Committed == nil {
		return
	}

	for _, name := range quorums.Settings {
		if k.run.Setting(name) != "" {
			harness.RequestsOf(k.run).Reject(name, "the planted bug of this scenario replaces the quorums"+useOthers)
		}
	}
}

// useOthers ends the refusals of the two settings.
const useOthers = "; use raft/kv/swarm, or raft/kv/calm with your own faults"

// usualQuorum returns the default of one of the two settings.
func (s *RaftSetup) usualQuorum(name string) string {
	switch {
	case s.Quorums == nil:
		return quorums.Majority
	case name == quorums.Election:
		return s.Quorums.Election.Text
	}
	return s.Quorums.Commit.Text
}

// reasonForMajorities returns the reason why the scenario does not offer the settings, or "".
func (k *RaftKV) reasonForMajorities() string {
	switch s := k.Setup; {
	case s.hasEtcdDefaults:
		return "etcd has only majorities" + useOthers
	case s.members.Ops > 0:
		return "this scenario changes the membership, which needs majorities" + useOthers
	case harness.RequestsOf(k.run).AssumesMajorities():
		return "this scenario assumes majorities" + useOthers
	}
	return ""
}

// conflictWithQuorums returns an error if another wish of the user needs majorities.
func (k *RaftKV) conflictWithQuorums() error {
	forces := func(e nemesis.Entry) bool { return classify.ForcedMembers(e.Do) != "" }
	var other error
	switch {
	case k.settings.Has(tuning.HalfIsEnough):
		other = errors.New(tuning.HalfIsEnough + ", which replaces both quorums")
	case k.settings.HasMembers():
		other = errors.New("the setting " + tuning.Members + ", since they count all servers as voters")
	case k.changesMembers():
		other = errors.New("a change of the membership, which is safe only with majorities")
	case slices.ContainsFunc(harness.RequestsOf(k.run).Schedule(), forces):
		other = errors.New("a forced member list")
	default:
		return nil
	}
	return fmt.Errorf("the settings %s and %s cannot be combined with %w", quorums.Election,
		quorums.Commit, other)
}
