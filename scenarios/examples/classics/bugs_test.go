package classics

import (
	"flag"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	raftcore "schism/raft"
	"schism/raft/kvapi"
	"schism/raft/kvserver"
	"schism/raft/quorum"
	"schism/scenarios"
	"schism/scenarios/internal/builtin/raftkv"
	"schism/scenarios/internal/builtin/variant"
	"schism/scenarios/internal/builtin/zabzk"
	"schism/scenarios/steps"
	"schism/sim"
	zabcore "schism/zab"
	"schism/zab/zkapi"
	"schism/zab/zkserver"
)

// This file shows that each classic can fail. Unlike the classics, it needs schism's internal packages, to plant bugs.

func init() {
	run = func(t *testing.T, s *scenarios.Scenario, test func(*testing.T, *steps.Cluster), o ...scenarios.Option) {
		t.Helper()
		steps.Run(t, withPlantedBug(t, s), test, append(optionsForBug(), o...)...)
	}
	if os.Getenv("CLASSICS_BUG") == wrongRecipe {
		unanswered = failed
	} else if os.Getenv("RAPID_CHECKS") == "" {
		flag.Set("rapid.checks", "10") // like the other classics, the counters make few runs unless a flag asks
	}
}

// wrongRecipe is a bug of the clients of the counters. Their servers are correct.
const wrongRecipe = "no-answer-is-failure"

// bug breaks one rule. It is a setting, or else a change of the servers.
type bug struct {
	name string
	// raft and zab are nil if the bug has no form in that protocol, or is the setting with its name.
	raft func(*raftkv.RaftSetup)
	zab  func(*zabzk.ZabSetup)
	// breaks maps the classics that the bug fails to a part of the message of their assertion.
	breaks map[string]string
}

// notInTime is the message of a condition that never holds.
const notInTime = "the condition has not held"

// hasWon is the message of an election that a stale server has won.
const hasWon = "has won without the committed entry"

var bugs = []bug{
	{name: "half-is-enough", breaks: map[string]string{
		"TestMinorityCannotCommit":          "two of five servers have accepted",
		"TestHalfIsNoQuorum":                "with two of four servers",
		"TestNoMajorityElectsNoLeader":      "leads without a majority",
		"TestBridgeSupportsOneLeader":       "the far side of the bridge",
		"TestFourServersSurviveOneFailure":  "two of four servers have accepted",
		"TestOneLeaderInATerm":              "have both led term",
		"TestAddedServerCatchesUpAndCounts": "two of four members have accepted",
	}},
	{name: "no-pre-vote", breaks: map[string]string{"TestPreVoteKeepsTheLeader": "has stepped down"}},
	{name: "commit-old-terms", breaks: map[string]string{
		"TestFigure8":          "is committed by its three copies",
		"TestFigure8FromState": "is committed by its three copies",
	}},
	{
		name: "longest-log-wins",
		raft: raftRules(raftcore.Rules{
			UpToDate: func(a, own raftcore.Position) bool { return a.Index >= own.Index },
		}),
		breaks: map[string]string{"TestLongerLogOfAnOlderTermLoses": hasWon},
	},
	{
		name: "either-term-or-length-wins",
		raft: raftRules(raftcore.Rules{
			UpToDate: func(a, own raftcore.Position) bool { return own.Term <= a.Term || own.Index <= a.Index },
		}),
		breaks: map[string]string{"TestShorterLogOfTheSameTermLoses": hasWon},
	},
	{
		name:   "compacted-log-has-no-term",
		raft:   forgetsCompactedTerm,
		breaks: map[string]string{"TestCompactedLogKeepsItsLastTerm": hasWon},
	},
	{
		name:   "trunc-only-if-ahead",
		zab:    zabRules(zabcore.Rules{ChooseSync: truncOnlyIfAhead}),
		breaks: map[string]string{"TestOrphanOfAnOldEpochIsDropped": notInTime},
	},
	{
		name: "no-wait-for-the-disk",
		raft: raftRules(raftcore.Rules{
			WaitsForDisk: func(sim.Message) bool { return false },
			LeaderAck:    func(_, last raftcore.Index) raftcore.Index { return last },
		}),
		zab: zabRules(zabcore.Rules{Waits: func(zabcore.Duty) bool { return false }}),
		breaks: map[string]string{
			"TestWritesSurviveARestartOfAll":       `"x" is "", want "1"`,
			"TestLeadersCopyCountsOnceItIsDurable": "one durable copy has committed",
		},
	},
	{
		name:   "leader-needs-no-quorum",
		raft:   raftConfig(func(c *kvserver.Config) { c.Raft.CheckQuorum = false }),
		zab:    zabRules(zabcore.Rules{MayLead: func(*zabcore.Ensemble, zabcore.Servers) bool { return true }}),
		breaks: map[string]string{"TestIsolatedLeaderStepsDown": notInTime},
	},
	{
		name:   "no-reply-to-an-old-leader",
		raft:   raftRules(raftcore.Rules{TellsTerm: func() bool { return false }}),
		breaks: map[string]string{"TestDeposedLeaderLearnsOfTheLaterTerm": notInTime},
	},
	{
		name: "any-log-wins",
		raft: raftRules(raftcore.Rules{UpToDate: func(_, _ raftcore.Position) bool { return true }}),
		zab: zabRules(zabcore.Rules{
			Supersedes: func(a, b zabcore.Vote, _ int) bool { return a.Leader > b.Leader },
			Ahead:      func(zabcore.Epoch, zabcore.Zxid, zabcore.Epoch, zabcore.Zxid) bool { return false },
		}),
		breaks: map[string]string{
			"TestLatestLogWins":            "has won without the write",
			"TestStaleServerGetsNoPreVote": "has raised its term",
		},
	},
	{
		name:   "last-request-wins",
		raft:   raftRules(raftcore.Rules{VoteFree: func(_, _ sim.NodeID) bool { return true }}),
		breaks: map[string]string{"TestFirstRequestGetsTheVote": "the vote has moved"},
	},
	{
		name:   "learners-never-vote",
		raft:   raftRules(raftcore.Rules{MayVote: func(isVoter bool) bool { return isVoter }}),
		breaks: map[string]string{"TestLearnerVotesBeforeItKnowsOfItsPromotion": notInTime},
	},
	{
		name:   "one-probe-only",
		raft:   raftRules(raftcore.Rules{ProbePaused: func(isPaused bool) bool { return isPaused }}),
		breaks: map[string]string{"TestLostProbeIsRepeated": notInTime},
	},
	{
		name:   "hints-are-ignored",
		raft:   raftFilter(withoutHint),
		breaks: map[string]string{"TestRejectionShortensTheSearch": "has rejected probes at"},
	},
	{
		name:   "leader-is-out-of-the-election",
		zab:    zabFilter(outOfTheElection),
		breaks: map[string]string{"TestLeadingNotificationCompletesTheQuorum": "have not ended the election"},
	},
	{
		name:   "timeout-now-is-ignored",
		raft:   raftIgnores("TimeoutNow"),
		breaks: map[string]string{"TestLeadershipTransfer": "should lead term"},
	},
	{
		name:   "hasty-heartbeats",
		raft:   raftConfig(func(c *kvserver.Config) { c.Raft.Heartbeat = 10 * time.Millisecond }),
		zab:    zabConfig(func(c *zkserver.Config) { c.Zab.Tick = 40 * time.Millisecond }),
		breaks: map[string]string{"TestIdleClusterIsQuiet": "messages in two idle seconds"},
	},
	{
		name: "no-truncation",
		raft: raftRules(raftcore.Rules{Conflicts: func(_, _ raftcore.Term) bool { return false }}),
		zab: zabRules(zabcore.Rules{ChooseSync: func(last zabcore.Zxid, _ zabcore.LogView) zabcore.SyncChoice {
			return zabcore.SyncChoice{Mode: zabcore.Diff, Keep: last}
		}}),
		breaks: map[string]string{"TestRejoiningLeaderLosesItsEntries": notInTime, "TestFigure7": notInTime},
	},
	{
		name:   "snapshots-are-ignored",
		raft:   raftIgnores("InstallSnapshot"),
		zab:    zabIgnores("Snap"),
		breaks: map[string]string{"TestFollowerCatchesUpByASnapshot": notInTime},
	},
	{
		name:   "leader-reads-alone",
		raft:   storeRules(kvserver.Rules{Confirms: func(*kvapi.Op) bool { return false }}),
		zab:    zabConfig(func(c *zkserver.Config) { c.QuorumSync = false }),
		breaks: map[string]string{"TestDeposedLeaderServesNoStaleRead": `has answered "old"`},
	},
	{
		name:   "lease-is-too-long",
		raft:   raftRules(raftcore.Rules{LeaseLength: func(d time.Duration, _ int32) time.Duration { return 4 * d }}),
		breaks: map[string]string{"TestLeaseEndsBeforeTheNextLeader": "has outlived the election"},
	},
	{
		name:   "watch-resumes-at-the-present",
		raft:   storeRules(kvserver.Rules{Begins: func(_, now kvapi.Revision) kvapi.Revision { return now + 1 }}),
		breaks: map[string]string{"TestWatchResumesAfterAPartition": "the watch has seen"},
	},
	{
		name:   "watch-events-are-dropped",
		zab:    treeRules(zkserver.Rules{Tells: func(e zkapi.WatchEvent) (zkapi.WatchEvent, bool) { return e, false }}),
		breaks: map[string]string{"TestWatchFiresAfterAReconnect": notInTime},
	},
	{
		name:   "revision-is-ignored",
		raft:   raftFilter(withoutRevision),
		breaks: map[string]string{"TestReadAtAnOldRevision": "revision 2 has"},
	},
	{
		name:   "sessions-never-expire",
		zab:    treeRules(zkserver.Rules{Lasts: func(timeout zkapi.Millis) zkapi.Millis { return 1000 * timeout }}),
		breaks: map[string]string{"TestEphemeralNodeDiesWithItsSession": `"lock" is "c2", want ""`},
	},
	{
		name:   "leases-never-expire",
		raft:   raftConfig(func(c *kvserver.Config) { c.LeaseEvery = time.Hour }),
		breaks: map[string]string{"TestKeyDiesWithItsLease": `"lock" is "c1", want ""`},
	},
	{
		name: "removed-servers-count",
		raft: raftRules(raftcore.Rules{Counts: func(*raftcore.Membership) quorum.Joint {
			return quorum.Joint{Incoming: 0b11111}
		}}),
		zab: zabRules(zabcore.Rules{Committed: func(_ *zabcore.Ensemble, acked []zabcore.Index) zabcore.Index {
			return slices.Sorted(slices.Values(acked[:5]))[2]
		}}),
		breaks: map[string]string{
			"TestRemovalShrinksTheQuorum": "two of three members cannot commit",
			"TestForcedRecovery":          "the only member cannot commit",
		},
	},
	{
		name: "one-voter-and-a-learner-are-enough",
		raft: raftRules(raftcore.Rules{Counts: func(*raftcore.Membership) quorum.Joint {
			return quorum.Joint{Incoming: 0b111}
		}}),
		zab: zabRules(zabcore.Rules{ // an observer acknowledges nothing, so the leader has to commit alone
			Committed: func(_ *zabcore.Ensemble, acked []zabcore.Index) zabcore.Index { return slices.Max(acked) },
			MayLead:   func(*zabcore.Ensemble, zabcore.Servers) bool { return true },
		}),
		breaks: map[string]string{"TestLearnerDoesNotCount": "one of two voters has accepted"},
	},
	{
		name: "removed-leader-stays",
		raft: raftRules(raftcore.Rules{Retires: func(bool) bool { return false }}),
		zab: zabRules(zabcore.Rules{
			Remains: func(*zabcore.Ensemble, zabcore.Slot) bool { return true },
			MayLead: func(*zabcore.Ensemble, zabcore.Servers) bool { return true },
		}),
		breaks: map[string]string{"TestRemovedLeaderStepsDown": notInTime},
	},
}

// withPlantedBug returns s with the bug of CLASSICS_BUG, and without the invariants. Without that variable, it returns
// s.
func withPlantedBug(t *testing.T, s *scenarios.Scenario) *scenarios.Scenario {
	name := os.Getenv("CLASSICS_BUG")
	if name == "" || name == wrongRecipe {
		return s
	}
	i := slices.IndexFunc(bugs, func(b bug) bool { return b.name == name })
	if i < 0 {
		t.Fatalf("CLASSICS_BUG=%q: bugs_test.go has no such bug", name)
	}

	broken := *s
	isRaft := strings.HasPrefix(s.Name, "raft/")
	switch b := bugs[i]; {
	case isRaft && b.raft != nil:
		broken.System = variant.SystemWith(s, b.raft)
	case !isRaft && b.zab != nil:
		broken.System = variant.SystemWith(s, b.zab)
	case b.raft == nil && b.zab == nil && (isRaft || name == "half-is-enough"):
		broken = *s.WithSetting(name, "true")
	}
	broken.System.Protocol.Deployment.IsBuiltIn = true
	broken.System.Outside = true
	return &broken
}

// optionsForBug spares a run with a bug the shrinking of its violation.
func optionsForBug() []scenarios.Option {
	if os.Getenv("CLASSICS_BUG") == "" {
		return nil
	}
	return []scenarios.Option{scenarios.WithShrinking(1)}
}

func raftConfig(change func(*kvserver.Config)) func(*raftkv.RaftSetup) {
	return func(s *raftkv.RaftSetup) { s.Mutate = change }
}

func zabConfig(change func(*zkserver.Config)) func(*zabzk.ZabSetup) {
	return func(s *zabzk.ZabSetup) { s.Mutate = change }
}

func raftRules(r raftcore.Rules) func(*raftkv.RaftSetup) {
	return raftConfig(func(c *kvserver.Config) { c.Raft.Rules = &r })
}

func storeRules(r kvserver.Rules) func(*raftkv.RaftSetup) {
	return raftConfig(func(c *kvserver.Config) { c.Rules = &r })
}

func zabRules(r zabcore.Rules) func(*zabzk.ZabSetup) {
	return zabConfig(func(c *zkserver.Config) { c.Zab.Rules = &r })
}

func treeRules(r zkserver.Rules) func(*zabzk.ZabSetup) {
	return zabConfig(func(c *zkserver.Config) { c.Rules = &r })
}

// filter returns the message that a server gets in the place of m, or nil for none.
type filter func(m sim.Message) sim.Message

func ignoring(kind string) filter {
	return func(m sim.Message) sim.Message {
		if m.Kind() == kind {
			return nil
		}
		return m
	}
}

func withoutRevision(m sim.Message) sim.Message {
	r, ok := m.(*kvapi.Request)
	if !ok || r.Op.Kind != kvapi.Range {
		return m
	}
	changed := *r
	changed.Op.Revision = 0
	return &changed
}

// withoutHint makes a leader step back by one entry after each rejection.
func withoutHint(m sim.Message) sim.Message {
	r, ok := m.(*raftcore.AppendEntriesResponse)
	if !ok || r.Success || r.Prev == 0 {
		return m
	}
	changed := *r
	changed.Hint = raftcore.Position{Term: r.Term, Index: r.Prev - 1}
	return &changed
}

// forgetsCompactedTerm makes a server without entries behind its snapshot take 0 for its last term. Each candidate
// with an entry is then ahead of it.
func forgetsCompactedTerm(setup *raftkv.RaftSetup) {
	setup.Decorate = func(s *kvserver.Server) raftkv.RaftDecorator {
		return &filteredRaft{s, func(m sim.Message) sim.Message {
			r, ok := m.(*raftcore.RequestVote)
			log := s.Raft().Log()
			if !ok || r.Last.Term == 0 || log.Base() != log.Last() {
				return m
			}
			changed := *r
			changed.Last = log.Last()
			return &changed
		}}
	}
}

// truncOnlyIfAhead leaves the extra transactions of a follower in place unless its zxid exceeds the leader's.
func truncOnlyIfAhead(last zabcore.Zxid, h zabcore.LogView) zabcore.SyncChoice {
	choice := zabcore.DefaultRules().ChooseSync(last, h)
	if choice.Mode == zabcore.Trunc && last < h.Last {
		return zabcore.SyncChoice{Mode: zabcore.Diff, Keep: last}
	}
	return choice
}

// outOfTheElection makes a server count a leader's notification only among the votes of other rounds.
func outOfTheElection(m sim.Message) sim.Message {
	n, ok := m.(*zabcore.Notification)
	if !ok || n.State != zabcore.Leading {
		return m
	}
	changed := *n
	changed.Round++
	return &changed
}

// step steps a server with the filtered event.
func (f filter) step(server sim.Machine, now sim.Time, ev sim.Event, out *sim.Effects) {
	if ev.Kind == sim.Receive {
		ev.Msg = f(ev.Msg)
	}
	if ev.Kind != sim.Receive || ev.Msg != nil {
		server.Step(now, ev, out)
	}
}

type filteredRaft struct {
	*kvserver.Server
	filter filter
}

func (s filteredRaft) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	s.filter.step(s.Server, now, ev, out)
}

func (s filteredRaft) Decorated() *kvserver.Server { return s.Server }

type filteredZAB struct {
	*zkserver.Server
	filter filter
}

func (s filteredZAB) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	s.filter.step(s.Server, now, ev, out)
}

func (s filteredZAB) Decorated() *zkserver.Server { return s.Server }

func raftFilter(f filter) func(*raftkv.RaftSetup) {
	return func(setup *raftkv.RaftSetup) {
		setup.Decorate = func(s *kvserver.Server) raftkv.RaftDecorator { return &filteredRaft{s, f} }
	}
}

func raftIgnores(kind string) func(*raftkv.RaftSetup) { return raftFilter(ignoring(kind)) }

func zabIgnores(kind string) func(*zabzk.ZabSetup) { return zabFilter(ignoring(kind)) }

func zabFilter(f filter) func(*zabzk.ZabSetup) {
	return func(setup *zabzk.ZabSetup) {
		setup.Decorate = func(s *zkserver.Server) zabzk.Decorator { return &filteredZAB{s, f} }
	}
}
