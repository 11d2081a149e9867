package programs

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/lease"
	"schism/scenarios/internal/plans/deployment"
	"schism/sim"
)

// leaseProblem describes a Cluster.Lease that does not fit the logs, so that a hunt would check nothing, or returns "".
func (t *trial) leaseProblem() string {
	m := t.monitor()
	switch v := t.report.Violation; {
	case m == nil:
		return ""
	case v == nil:
	case v.ID == "log-pattern":
		return v.Detail
	case m.KeepsFailing() && t.report.Known == nil:
		return t.describeViolation(v) + "\nCheck whether a holder can renew its lease. If it exits with an error by " +
			"design, set Program.MayExit."
	default: // the run has ended early, and the hunt will show why
		return ""
	}
	nodes := slices.Clone(t.servers)
	for _, d := range t.dependencies {
		nodes = append(nodes, d.nodes...)
	}
	if pattern, field := m.Unmatched(); pattern != nil {
		return fmt.Sprintf("No line has matched Lease.%s, `%s`, by %v. If such lines are rarer than that, raise "+
			"Lease.Takeover. The programs have logged:%s", field, pattern, t.report.End, t.logs(nodes...))
	}
	switch {
	case m.CanOverlap() || m.Accepted != nil || m.Done != nil:
		return ""
	case m.Actions() == 0:
		return "No process has logged both Lease.Holds and Lease.Acts for the same lock. If the patterns are right, " +
			"the server has a bug. The servers have logged:" + t.logs(t.servers...)
	case m.LongestWork == 0:
		return "No holder has acted at two different times, so two holders would pass. If a line stands for a whole " +
			"job, set Lease.Done instead, or let Lease.Acts match both the beginning and the end of the job. If the " +
			"holder acts seldom, raise Lease.Takeover."
	}
	return fmt.Sprintf("No holder has acted for longer than Lease.Overlap, %v, so two holders would pass. Lower it "+
		"well below %v, which is the longest that one has acted, or set Lease.Done.", m.Overlap, m.LongestWork)
}

// takeoverProblem repeats the case c of the trial with a crash of the holder. It describes a takeover that comes too
// late for the default faults, or returns "". For example, a lock of 30 s outlasts the cuts for a Duration of 5 s, so
// that even a worker that ignores its loss would pass.
func (t *trial) takeoverProblem(c harness.Case) string {
	if t.lease == nil || t.report.Violation != nil || len(t.servers) < 2 {
		return ""
	}
	if c.Scenario.System.Assumes&nemesis.TakesProcesses != 0 { // a lock need not expire if no holder ever crashes
		return ""
	}
	action, ok := t.monitor().ActionAfter(sim.Time(c.Scenario.HealTime()))
	if !ok {
		return ""
	}
	crash := time.Duration(action.At) + time.Microsecond
	bound := deployment.LongestAbsence(t.lease.Duration)
	s := *c.Scenario
	s.HealAt = crash + bound
	c.Scenario = &s
	c.Schedule = nemesis.Schedule{
		{When: sim.Trigger{After: crash}, Do: nemesis.Crash{Target: nemesis.Nodes(action.Node)}},
	}
	crashed, err := t.survey(c)
	if err != nil || crashed.report.Violation != nil { // the hunt will show the violation
		return ""
	}
	for _, notice := range harness.NoticesIn(crashed.report) { // a takeover may need further commands
		harness.AddNotice(t.report, notice.Kind, notice.Subject)
	}
	// With several locks, the other servers may be busy with those that they have. So any action counts.
	next, ok := crashed.monitor().ActionAfter(sim.Time(crash))
	opening := fmt.Sprintf("In a trial run, the holder %s has crashed, and ", action.Node)
	if !ok {
		others := slices.DeleteFunc(slices.Clone(t.servers), func(id sim.NodeID) bool { return id == action.Node })
		return opening + fmt.Sprintf("no other server has acted in the next %v.\nEither the lease never expires, or "+
			"it is far longer than Lease.Duration, %v, or the others do not try to take it. They have logged:%s",
			crashed.report.End.Sub(action.At).Truncate(time.Second), t.lease.Duration, crashed.logs(others...))
	}
	// A holder that acts once a minute takes the lease long before its first action.
	isPrompt := func(t *lease.Tenure) bool { return t.At > sim.Time(crash) && t.At.Sub(action.At) <= bound }
	if delay := next.At.Sub(action.At); delay > bound && !slices.ContainsFunc(crashed.monitor().Tenures, isPrompt) {
		return opening + fmt.Sprintf("%s has acted only %v later.\nMost faults for a Lease.Duration of %v end sooner, "+
			"so two holders could pass. Set it to the length of the lease, plus the time between two attempts to "+
			"take it.", next.Node, delay.Round(time.Millisecond), t.lease.Duration)
	}
	return ""
}

// rareWorkWarnings warns of work that the default faults would miss, such as a job each minute under a lease of 5 s.
func (t *trial) rareWorkWarnings(c *harness.Case) []string {
	if t.lease == nil {
		return nil
	}
	begin := sim.Time(c.Scenario.HealTime())
	length := deployment.EpisodeLength(t.lease.Duration)
	i := slices.IndexFunc(t.report.Reached, func(r sim.Reached) bool {
		return r.Mark == lease.MarkActs && r.At > begin.Add(t.lease.Duration)
	})
	if i < 0 || t.report.Reached[i].At < begin.Add(length) {
		return nil
	}
	return []string{fmt.Sprintf("Most default faults end within %v, but the servers are idle until %v. So few faults "+
		"hit them at work.\nLet them work more often in the test, or add the time between two jobs to Lease.Duration.",
		length, time.Duration(t.report.Reached[i].At).Round(time.Second))}
}

// monitor returns the checks of the lease in the run of the trial, or nil.
func (t *trial) monitor() *lease.Monitor { return harness.LeaseOf(t.report) }

// exitAdvice returns the advice for a worker that has exited without a fault, or "". Workers that start at once often
// race to create their lock, and the losers exit.
func (t *trial) exitAdvice() string {
	v := t.report.Violation
	if t.lease == nil || t.startProblem() == "" || v.Node.IsDependency() || !strings.HasPrefix(v.ID, "exit:") {
		return ""
	}
	return "If the server may exit before it has held the lease, as after a race with another one, set Program.MayExit."
}
