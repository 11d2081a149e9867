package zabzk

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/checker/zkspec"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/locks"
	"schism/scenarios/internal/cases/recorded"
	"schism/sim"
	"schism/sim/printable"
	"schism/zab"
)

// searchFactor multiplies the budget of the search for the operations that the order of zxids leaves open, since the
// steps of that search are cheap. zab/zk/fuzzy-snapshots with seed 188034260418128 needs slightly more than a million
// steps.
const searchFactor = 4

// judge returns the reports on the history of a run.
func (k *ZabZK) judge(all []sim.Op, budget checker.Budget) []checker.Report {
	needsReference := k.Setup.corners
	if harness.IsForced(k.run) {
		needsReference = needsReference && k.run.Setting(recorded.Calls) == "" // calls are not pipelined
		k.forgetObservations()
		all = withWholeLists(all)
	}

	v, live := k.run.End()
	reports := []checker.Report{judgeOrphans(v)}
	if k.hasWatches() {
		reports = append(reports, k.watchEvents.Report())
	}
	history := locks.OfService(all)
	if needsReference {
		reports = append(reports, k.referenceReport())
	} else {
		reports = append(reports, zkspec.JudgeKnowing(history, k.Commits, searchFactor*budget)...)
	}
	reports = append(reports, zkspec.JudgeSameTree(history))
	if k.isObserved {
		reports = append(reports, zkspec.JudgeAccess(history, k.Commits),
			zkspec.JudgeLifetimes(k.Commits, k.containerEvery, k.calmFrom(), v.Now()))
	}
	if k.changesMembers() && !harness.IsForced(k.run) {
		reports = append(reports, zkspec.JudgeReconfigs(history, k.run.Servers))
	}
	if len(history) <= smallHistory && !k.Setup.corners && !slices.ContainsFunc(reports, refutesOrder) {
		again := zkspec.SearchOrdered(history, budget)
		again.Title = "the same by search"
		if again.Verdict == checker.Valid {
			again.Reason = "one order explains " + printable.Count(again.Effort.Operations, "operation") +
				", in which reads may be stale"
		}
		reports = append(reports, again)
	}
	if log := k.commonLog(v); live == checker.Valid && log != nil && !harness.IsForced(k.run) {
		reports = append(reports, zkspec.JudgeDurable(history, log))
	}
	reports = append(reports, locks.Judge(k.run, k.Setup.Checks, all)...)
	return reports
}

// refutesOrder reports whether r already shows that no order explains the replies with their zxids. A second search
// could only repeat that.
func refutesOrder(r checker.Report) bool {
	return r.Verdict == checker.Invalid && (r.Check == zkspec.ZxidOrder || r.Check == zkspec.OrderedSequential)
}

// referenceReport returns the report on the replies that were compared with the reference tree during the run.
func (k *ZabZK) referenceReport() checker.Report {
	const check = "reference-tree"
	if k.reference == nil {
		return checker.NotTold(check, "pipelined writes need the checks of conformance")
	}
	r := checker.Passed(check, 0)
	r.Examined(k.reference.Replies, "replies")
	return r
}

// calmFrom returns the time from which on nothing delays the leader any more.
func (k *ZabZK) calmFrom() sim.Time { return k.run.Healed.Add(k.parts.Bounds.Leader) }

// pending returns why a run must go on: events that a client waits for, or nodes that the leader may still delete.
func (k *ZabZK) pending(v sim.View) string {
	if k.containerEvery < time.Minute && v.Now() < k.calmFrom().Add(zkspec.LateAfter(k.containerEvery)+time.Second) {
		return "the leader has not looked for containers yet"
	}
	return k.watchEvents.Owes()
}

// commonLog returns the log of the servers that are up at the end, nil if they do not all have the same committed
// entries.
func (k *ZabZK) commonLog(v sim.View) zkspec.Log {
	var first *zab.Peer
	var log zkspec.Log
	for _, n := range k.run.Servers {
		if v.Dead(n) || !k.run.Returns(n) {
			continue
		}
		s := zabServerOf(v.Machine(n))
		if s == nil {
			return nil
		}
		if first == nil {
			first, log = s.Zab(), zabReplica{s}
		}
		last := first.History().LastIndex()
		if s.Zab().History().LastIndex() != last || s.Zab().CommittedIndex() != last {
			return nil
		}
	}
	return log
}

// smallHistory is the maximum number of operations for which a second, independent search checks the result of the
// first.
const smallHistory = 100

// OrphanNodes is the name of the check that no ephemeral node has outlived its session on any server at the end of a
// run.
const OrphanNodes = "no-orphans"

func judgeOrphans(v sim.View) checker.Report {
	r := checker.Report{Check: OrphanNodes, Verdict: checker.Valid, Blocked: -1,
		Reason: "every ephemeral node has a session"}
	for _, id := range v.Servers() {
		s := zabServerOf(v.Machine(id))
		if s == nil {
			continue
		}
		r.Effort.Operations++
		if orphans := s.Orphans(); len(orphans) > 0 {
			r.Verdict = checker.Invalid
			r.Reason = fmt.Sprintf("on %s the sessions of %s are over", id, strings.Join(orphans, ", "))
			break
		}
	}
	return r
}
