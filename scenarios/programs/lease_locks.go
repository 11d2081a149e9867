package programs

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"schism/scenarios/harness"
	"schism/scenarios/internal/plans/calibrate"
	"schism/scenarios/internal/plans/deployment"
	"schism/sim"
	"schism/sim/printable"
)

// lockUse is the result of lease.Monitor.LocksByUse for a long trial run.
type lockUse struct{ steady, others []string }

// surveyLocks sets b.lockUse if the patterns of the lease leave open which work must go on for ever. That is so if they
// name locks, or lack Acts.
//
// A single run and the replay of a case must judge the same locks as a hunt, but have no System.Trial. So the first run
// of any kind makes this trial run. Its result depends only on the cluster.
func (b *blueprint) surveyLocks(y harness.System) {
	if b.lease == nil || b.lease.Takeover == 0 || b.lease.Acts != nil && !namesLocks(b.lease.Acts) {
		return
	}
	b.lockUse = sync.OnceValues(func() (use lockUse, _ error) {
		plain := *b
		plain.lockUse = nil
		plain.healthy = nil
		y.Setup = plain.setUp
		// A lock must outlast the default runs. A single use must not count as steady, however late it comes.
		until := max(2*b.lease.Takeover, deployment.LongestPlan(b.lease.Duration)+b.lease.Watch())
		calm := harness.Scenario(deployment.Calm(&y))
		calm.Servers = b.sizes[0]
		if b.clients != nil {
			calm.Clients = 1
		}
		c := calibrate.CalmCase(calm.WithSystem(y))
		c.Scenario.Whole = true
		c.Scenario.Settle = until + b.lease.Takeover
		report, err := calibrate.Run(c, harness.Options{Outside: true, NoChecks: true})
		if errors.Is(err, calibrate.ErrAborted) {
			return use, fmt.Errorf("the locks that need progress are unknown, since %w", err)
		}
		if err == nil {
			use.steady, use.others = harness.LeaseOf(report).LocksByUse(sim.Time(y.Startup + until))
		}
		return use, nil
	})
}

func namesLocks(pattern *regexp.Regexp) bool { return pattern.SubexpIndex("lock") >= 0 }

// listChecksOff records the work whose progress is not judged.
func (u lockUse) listChecksOff(r *harness.Run) {
	const maxNames = 3
	const reason = ": a trial run without faults has a gap above Lease.Takeover in that work, or fails"
	var names []string
	for _, lock := range u.others {
		names = append(names, "the lock "+printable.Excerpt(lock))
	}
	switch {
	case len(names) > 0:
		r.CheckOff("progress under " + strings.Join(firstOf(names, maxNames), ", ") + reason)
	case !slices.Contains(u.steady, ""):
		r.CheckOff("progress under each lock" + reason)
	}
}
