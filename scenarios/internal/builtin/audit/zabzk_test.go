//go:build expensive

package audit

import (
	"slices"
	"testing"

	"schism/checker"
	"schism/checker/zkspec"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/zabzk"
	"schism/sim"
	"schism/zab/zkapi"
	"schism/zab/zkserver"
	"schism/zab/ztree"
)

// TestSessionExpiryFindsNodesThatStay plants a bug: the nodes of a session stay when it is closed.
func TestSessionExpiryFindsNodesThatStay(t *testing.T) {
	setup := zabzk.SessionExpiry()
	setup.Tune = func(c *zkserver.Config) {
		c.Tree = &ztree.Rules{
			ClosedPaths: func(*ztree.Tree, zkapi.SessionID, []string) []string { return nil },
		}
	}
	finds(t, "zab/zk/session-expiry", setup, zkspec.SessionEnd)
}

// TestLockFindsClientsThatDoNotWait plants a bug in the recipe of the clients: a client holds the lock as soon as it
// is in the queue.
func TestLockFindsClientsThatDoNotWait(t *testing.T) {
	anybody := func(w *zkserver.LockWork) { w.Owns = func(_, _ string) bool { return true } }
	finds(t, "zab/zk/lock", zabzk.Locking(true, anybody), checker.MutualExclusion)
}

// TestSequentialQueueFindsTakersOfTheLast plants a bug in the recipe of the clients: they take the last item instead
// of the first.
func TestSequentialQueueFindsTakersOfTheLast(t *testing.T) {
	last := func(w *zkserver.QueueWork) { w.Choose = func(items []string) int { return len(items) - 1 } }
	finds(t, "zab/zk/sequential-queue", zabzk.SequentialQueue(last), zkspec.QueueOrder)
}

// finds checks that the scenario, with a system made from setup, finds the violation id within 50 seeds.
func finds(t *testing.T, name string, setup zabzk.ZabSetup, id string) {
	t.Helper()
	s := *scenarios.Must(name)
	s.System = zabzk.NewZabZK(setup)
	s.System.HarmOnly = true
	const within = 50
	runner := harness.NewRunner(&s)
	for seed := uint64(1); seed <= within; seed++ {
		r := runner.Run(seed, harness.Options{})
		if slices.ContainsFunc(r.Violations, func(v *sim.Violation) bool { return v.ID == id }) {
			return
		}
	}
	t.Errorf("%d seeds of %s do not find %s", within, name, id)
}
