package kvspec_test

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/checker/internal/raised"
	"schism/checker/kvspec"
	"schism/raft/kvapi"
	"schism/sim"
)

// violationExample holds the reports on a small history that has the violation id.
type violationExample struct {
	id      string
	reports []checker.Report
}

func historyExamples(t *testing.T) []violationExample {
	history := func(acts ...act) []sim.Op { return inSeconds(historyOf(t, acts)) }
	store := func(acts ...act) []checker.Report { return kvspec.Judge(history(acts...), checker.DefaultBudget) }
	only := func(r checker.Report) []checker.Report { return []checker.Report{r} }
	put := act{1, 1, 2, "put x 1", ok(2)}
	stale := act{1, 3, 4, "get x", at(1, keys(t))}
	hashes := history(act{1, 1, 2, "hash", at(1, result{Hash: 7})}, act{1, 3, 4, "hash", at(1, result{Hash: 8})})
	twoCoins := act{1, 1, 2, "get b/ to b0", at(2, keys(t, "b/x/1=1 c2 m2 v1", "b/x/2=1 c2 m2 v1"))}
	noLeader := act{3, 9, 10, "get election/ to election0 sort create ascend limit 1", at(4, keys(t))}
	deposed := history(append(elected(1, 1), noLeader, proclaims(1, 13, 5))...)
	twoMembers := history(act{1, 1, 2, "member-list", has(3, "n1 n2")})

	const keep = "lease-keep-alive lease 1"
	grant := act{1, 1, 2, "lease-grant lease 1 ttl 10", at(1, result{Lease: 1, TTL: 10})}
	log := kvspec.NewLog()
	log.Add(parse(t, grant.op), 0)
	leases := func(acts ...act) []checker.Report { return kvspec.JudgeLeases(history(acts...), log, drift) }

	return []violationExample{
		{kvspec.RevisionOrder, store(put, act{2, 3, 4, "put y 1", ok(2)})},
		{kvspec.FreshReads, store(put, stale)},
		{kvspec.ClientOrder, store(put, stale)},
		{checker.Linearizability, store(put, act{2, 3, 4, "get x", at(2, keys(t))})},
		{kvspec.SerializableReads, store(put, act{2, 3, 4, "get x serializable", at(2, keys(t))})},
		{kvspec.SerializableReads, store(put, act{2, 1, 2, "get y serializable", at(2, keys(t))}, stale)},
		{kvspec.SameHash, only(kvspec.JudgeHashes(hashes))},
		{kvspec.BankWhole, only(kvspec.JudgeBank(history(twoCoins), kvapi.Prefix("b/"), 1))},
		{kvspec.DeposedProclaim, only(kvspec.JudgeProclaims(deposed, kvspec.Contest{Prefix: "election/"}))},
		{kvspec.Members, only(kvspec.JudgeMembers(twoMembers, kvspec.FirstMembers(1, 2, 3), checker.DefaultBudget))},
		{kvspec.LeaseKept, leases(grant, act{1, 3, 4, keep, fails(1, kvapi.ErrLeaseNotFound)})},
		{kvspec.LeaseGone, leases(grant, act{1, 3, 4, "lease-revoke lease 1", ok(1)}, act{1, 5, 6, keep, grant.out})},
		{kvspec.LeaseOver, only(kvspec.JudgeLeaseEnds(history(grant), log, kvspec.Calm{Until: sim.Time(time.Hour)}))},
	}
}

func watchExamples(t *testing.T) []violationExample {
	log := kvspec.NewLog()
	for _, text := range []string{"put x 1", "txn {} then {put x 2; put y 1} else {}", "delete x"} {
		log.Add(parse(t, text), 0)
	}
	watch := func(keys, responses string) []checker.Report {
		return watched(t, log, "watch "+keys+" rev 2 id 1", "created r1; "+responses, 4)
	}

	return []violationExample{
		{kvspec.WatchFilter, watch("y", "x=1/2.2,1")},
		{kvspec.WatchOrdered, watch("x", "x=1/2.2,1 -x/4 x=2/2.3,2")},
		{kvspec.WatchUnique, watch("x", "x=1/2.2,1; x=1/2.2,1")},
		{kvspec.WatchAtomic, watch("x to z", "x=1/2.2,1; x=2/2.3,2; y=1/3.3,1")},
		{kvspec.WatchAtomic, watch("x to z", "x=1/2.2,1; y=1/2.2,1")},
		{kvspec.WatchReliable, watch("x", "x=1/2.2,1; -x/4")},
		{kvspec.WatchResumable, watch("x", "x=2/2.3,2")},
		{kvspec.WatchBookmarkable, watch("x", "r3")},
		{kvspec.WatchBookmarkable, watch("x", "x=1/2.2,1; x=2/2.3,2; r3; x=1/2.2,1")},
		{kvspec.WatchFaithful, watch("x", "x=7/2.2,1")},
		{kvspec.WatchPrevKV, watch("x", "x=1/2.2,1 <x=2/2.3,2")},
		{kvspec.WatchCompacted, watch("x", "canceled compacted3")},
		{kvspec.WatchCanceled, watch("x", "canceled")},
		{kvspec.WatchComplete, watch("x", "x=1/2.2,1")},
	}
}

func TestEveryViolationHasAnExample(t *testing.T) {
	var shown []string
	for _, example := range append(historyExamples(t), watchExamples(t)...) {
		shown = append(shown, example.id)
		t.Run(example.id, func(t *testing.T) {
			if !slices.Contains(strings.Fields(brokenBy(example.reports)), example.id) {
				t.Errorf("got %v", example.reports)
			}
		})
	}

	missing, err := raised.Except(os.DirFS("."), shown)
	if err != nil {
		t.Fatal(err)
	}
	for _, id := range missing {
		t.Errorf("%s has no row in historyExamples or watchExamples", id)
	}
}
