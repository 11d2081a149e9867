package huntreport

import (
	"fmt"
	"math"
	"slices"
	"time"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/attempts"
	"schism/scenarios/internal/observe/cover"
	"schism/scenarios/internal/observe/overlap"
	"schism/scenarios/tool/wholefile"
	"schism/sim"
	"schism/sim/printable"
)

// Activity counts the events that test a replicated system. A clean hunt with few of them proves little.
type Activity struct {
	// Runs is the number of runs that were counted. The results of earlier releases have none.
	Runs int `json:"runs"`
	// RunsWithLeader is the number of runs in which a server has claimed to lead.
	RunsWithLeader int `json:"runs_with_leader"`
	// LeaderChanges counts the times that a server began to lead, and the previous leader of its run was another one.
	LeaderChanges int `json:"leader_changes"`
	// Restarts counts the starts of servers after their first.
	Restarts int `json:"restarts"`
	// LossyOutages counts the times that a server lost power, and with it an unsynced change of its disk.
	LossyOutages int `json:"lossy_outages"`
	// Isolations and IsolationsWithElection add up the fields of [harness.Report] with these names.
	Isolations             int `json:"isolations,omitempty"`
	IsolationsWithElection int `json:"isolations_with_election,omitempty"`
	// Tenures counts the times that a server took a programs.Lease, and Actions the actions of the holders.
	Tenures int `json:"tenures,omitempty"`
	Actions int `json:"actions,omitempty"`
	// Excused is the part of the virtual time Watched in which a fault allowed some server to overlap with the holder.
	Watched time.Duration `json:"watched_ns,omitempty"`
	Excused time.Duration `json:"excused_ns,omitempty"`
	// LeaderOverlap has the Length, the Scenario and the Seed of the greatest Report.LeaderOverlap.
	LeaderOverlap overlap.Record `json:"leader_overlap,omitzero"`
}

// activityOf counts the events of one run, which the given seed repeats.
func activityOf(r *harness.Report, seed uint64) Activity {
	a := Activity{Runs: 1, RunsWithLeader: min(r.Leaders, 1), LeaderChanges: max(r.Leaders-1, 0),
		Restarts: r.Restarts, LossyOutages: r.LossyOutages,
		Isolations: r.Isolations, IsolationsWithElection: r.IsolationsWithElection}
	name := harness.KeyOf(r.Scenario)
	if kinds := harness.ChangesOf(r.Scenario).Without; kinds != 0 { // the seed alone would give another run
		name += " --without " + kinds.Words()
	}
	a.LeaderOverlap.Add(overlap.Record{Length: r.LeaderOverlap, Scenario: name, Seed: seed})
	if m := harness.LeaseOf(r); m != nil && m.Acts != nil {
		a.Tenures = len(m.Tenures)
		a.Actions = m.Actions()
		a.Watched = m.Observed
		a.Excused = m.Excused
	}
	return a
}

// add adds the counts of other to a.
func (a *Activity) add(other Activity) {
	a.Runs += other.Runs
	a.RunsWithLeader += other.RunsWithLeader
	a.LeaderChanges += other.LeaderChanges
	a.Restarts += other.Restarts
	a.LossyOutages += other.LossyOutages
	a.Isolations += other.Isolations
	a.IsolationsWithElection += other.IsolationsWithElection
	a.Tenures += other.Tenures
	a.Actions += other.Actions
	a.Watched += other.Watched
	a.Excused += other.Excused
	a.LeaderOverlap.Add(other.LeaderOverlap)
}

// String returns the counts on one line: "9 leader changes, 30 restarts, 2 power losses that undid changes". It omits
// the first if no server has claimed to lead, since the system may not show its leaders.
func (a Activity) String() string {
	text := printable.Count(a.Restarts, "restart") + ", " + printable.Count(a.LossyOutages, "power loss") +
		" that undid changes"
	if percent := a.Watched / 100; percent > 0 {
		text += fmt.Sprintf("; %s in %s of the lease; faults excused an overlap for %d %% of the time",
			printable.Count(a.Actions, "action"), printable.Count(a.Tenures, "tenure"), int(a.Excused/percent))
	}
	if a.RunsWithLeader == 0 {
		return text
	}
	return printable.Count(a.LeaderChanges, "leader change") + ", " + text
}

// isolations returns "22 of 24 long isolations of the leader led to an election", or "" if there were none.
func (a Activity) isolations() string {
	if a.Isolations == 0 {
		return ""
	}
	return fmt.Sprintf("%d of %s of the leader led to an election", a.IsolationsWithElection,
		printable.Count(a.Isolations, "long isolation"))
}

// linesLeft returns the texts that name the lines at which the scenario every-line has not crashed.
func (r *HuntReport) linesLeft() []string {
	return r.bySystem(func(sum *HuntSummary) []string { return sum.Lines.Gaps() })
}

// bySystem returns the texts that are not "" for the sum of each system. If the hunt has several systems, each text
// begins with the name of its system.
func (r *HuntReport) bySystem(textsOf func(sum *HuntSummary) []string) (lines []string) {
	systems := r.systems()
	for _, s := range systems {
		for _, text := range textsOf(&s.sum) {
			switch {
			case text == "":
			case len(systems) > 1:
				lines = append(lines, s.name+": "+text)
			default:
				lines = append(lines, text)
			}
		}
	}
	return lines
}

// Operations counts the operations that clients called in several runs.
type Operations struct {
	Called    int `json:"called"`
	Succeeded int `json:"succeeded"`
	// NotJudged counts the successful operations of systems that have no judge for their answers.
	NotJudged int `json:"not_judged"`
	// Dropped counts the operations that the partition of a porcupine model has kept from its judge.
	Dropped int `json:"dropped,omitempty"`
	// Updates and Reads divide Called, and UpdatesSucceeded and ReadsSucceeded divide Succeeded. The results of earlier
	// releases have none of them.
	Updates          int `json:"updates,omitempty"`
	UpdatesSucceeded int `json:"updates_succeeded,omitempty"`
	Reads            int `json:"reads,omitempty"`
	ReadsSucceeded   int `json:"reads_succeeded,omitempty"`
	// ReadyReads counts the reads of built-in workloads, whose answers schism understands. ReadsWithData counts those
	// that returned something other than the initial state.
	ReadyReads    int `json:"ready_reads,omitempty"`
	ReadsWithData int `json:"reads_with_data,omitempty"`
}

// operationsOf counts the operations of one run.
func operationsOf(r *harness.Report) Operations {
	calls := attempts.Calls(r.History)
	o := Operations{Called: len(calls), Updates: r.Updates, UpdatesSucceeded: r.UpdatesSucceeded}
	o.Succeeded, _, _ = r.Outcomes()
	if r.NotJudged {
		o.NotJudged = o.Succeeded
	}
	for _, j := range r.Judgements {
		o.Dropped = max(o.Dropped, j.Effort.Dropped)
	}
	o.Reads = o.Called - o.Updates
	o.ReadsSucceeded = o.Succeeded - o.UpdatesSucceeded
	o.ReadyReads, o.ReadsWithData = countReads(calls)
	return o
}

// add adds the counts of other to o.
func (o *Operations) add(other Operations) {
	o.Called += other.Called
	o.Succeeded += other.Succeeded
	o.NotJudged += other.NotJudged
	o.Dropped += other.Dropped
	o.Updates += other.Updates
	o.UpdatesSucceeded += other.UpdatesSucceeded
	o.Reads += other.Reads
	o.ReadsSucceeded += other.ReadsSucceeded
	o.ReadyReads += other.ReadyReads
	o.ReadsWithData += other.ReadsWithData
}

// droppedLines returns the line on o.Dropped, or nil.
func (o Operations) droppedLines() []string {
	if o.Dropped == 0 {
		return nil
	}
	return []string{fmt.Sprintf("%d of %s, which the model's Partition has left out", o.Dropped,
		printable.Count(o.Called, "operation"))}
}

// noneSucceeded reports whether clients called operations and none succeeded.
func (o Operations) noneSucceeded() bool { return o.Called > 0 && o.Succeeded == 0 }

// isDivided reports whether every operation was counted as an update or as a read.
func (o Operations) isDivided() bool { return o.Updates+o.Reads == o.Called }

// String returns the counts on one line: "950 of 1000 operations succeeded (95.0 %): 450 of 500 updates, 500 of 500
// reads". The share is rounded down. Updates and reads are left out unless there are both, since a service need not
// distinguish them.
func (o Operations) String() string {
	perMille := 1000 * int64(o.Succeeded) / int64(max(1, o.Called))
	text := fmt.Sprintf("%d of %s succeeded (%d.%d %%)", o.Succeeded, printable.Count(o.Called, "operation"),
		perMille/10, perMille%10)
	if o.Updates > 0 && o.Reads > 0 && o.isDivided() {
		text += fmt.Sprintf(": %d of %s, %d of %s", o.UpdatesSucceeded, printable.Count(o.Updates, "update"),
			o.ReadsSucceeded, printable.Count(o.Reads, "read"))
	}
	if o.NotJudged > 0 {
		text += "; " + printable.Count(o.NotJudged, "answer") + " not judged, since the system has no Judge"
	}
	return text
}

// ObligationTally adds up the obligations of one kind over the valid runs of a scenario.
type ObligationTally struct {
	Scenario string `json:"scenario"`
	checker.Obligations
	// Runs is the number of runs that had such obligations, SlowRuns the number of those that missed one.
	Runs     int `json:"runs"`
	SlowRuns int `json:"slow_runs"`
	// Seed is the seed of the first slow run, which FirstMiss describes.
	Seed uint64 `json:"seed_text,string"`
	// Cause names the timeouts that are too short for the sites of that run, or is "".
	Cause string `json:"cause,omitempty"`
}

// significance bounds the probability that a system which just keeps its baseline is found to exceed it.
const significance = 1e-6

// Exceeds reports whether the share of slow runs is significantly above the baseline. It counts runs because they are
// independent, which the obligations of one run are not. The test is the Chernoff bound of the binomial distribution.
func (t ObligationTally) Exceeds() bool {
	n, k, p := float64(t.Runs), float64(t.SlowRuns), float64(t.Baseline)/float64(sim.Always)
	if k <= n*p {
		return false
	}
	surprise := k * math.Log(k/(n*p))
	if k < n {
		surprise += (n - k) * math.Log((n-k)/(n*(1-p)))
	}
	return surprise > -math.Log(significance)
}

// String compares the slow runs with the baseline, and describes the first of them.
func (t ObligationTally) String() string {
	if t.SlowRuns == 0 {
		return fmt.Sprintf("%s: %s: %v", t.Scenario, t.ID, t.Obligations)
	}
	cause := ""
	if t.Cause != "" {
		cause = printable.Text(t.Cause) + "; "
	}
	return fmt.Sprintf("%s: %s%s is missed in %d of %d runs, and the baseline is %v; first with seed %d: %s",
		t.Scenario, cause, t.ID, t.SlowRuns, t.Runs, t.Baseline, t.Seed, printable.Text(t.FirstMiss))
}

// obligationsOf returns the tallies of the valid run r, which has the given seed.
func obligationsOf(r *harness.Report, seed uint64) []ObligationTally {
	tallies := make([]ObligationTally, len(r.Obligations))
	for i, o := range r.Obligations {
		tallies[i] = ObligationTally{Scenario: harness.KeyOf(r.Scenario), Obligations: o, Runs: 1}
		if o.Missed > 0 {
			tallies[i].SlowRuns, tallies[i].Seed = 1, seed
			tallies[i].Cause = harness.SitesCauseOf(r)
		}
	}
	return tallies
}

// addObligations adds more to sums, and returns the result. The slow run with the lowest seed counts as the first.
func addObligations(sums, more []ObligationTally) []ObligationTally {
	for _, o := range more {
		i := slices.IndexFunc(sums, func(sum ObligationTally) bool { return sum.ID == o.ID })
		if i < 0 {
			i = len(sums)
			sums = append(sums, ObligationTally{Scenario: o.Scenario, Obligations: checker.Obligations{ID: o.ID}})
		}
		sum := &sums[i]
		sum.Add(o.Obligations)
		if o.SlowRuns > 0 && (sum.SlowRuns == 0 || o.Seed < sum.Seed) {
			sum.Seed, sum.FirstMiss = o.Seed, o.FirstMiss
			sum.Cause = o.Cause
		}
		sum.Runs += o.Runs
		sum.SlowRuns += o.SlowRuns
	}
	return sums
}

// Slow returns the kinds of obligations that exceed their baseline. A mutant has none, since its bug is known.
func (t *Tally) Slow() (slow []ObligationTally) {
	for _, o := range t.Obligations {
		if o.Exceeds() && !t.Scenario.Mutant() {
			slow = append(slow, o)
		}
	}
	return slow
}

// Slow returns the kinds of obligations that exceed their baseline, for all scenarios. They fail the hunt, although
// each of their runs is valid.
func (r *HuntReport) Slow() (slow []ObligationTally) {
	for i := range r.Tallies {
		slow = append(slow, r.Tallies[i].Slow()...)
	}
	return slow
}

// CodeCoverage counts how often each statement of whole programs has run, in all their processes. It can be stored as
// JSON. The zero value is empty.
//
// The counts of a process survive a simulated crash. They are lost if the process dies during its initialization, or
// from a fatal error of the Go runtime. In a sharded hunt, pass --coverprofile to each shard and to merge.
type CodeCoverage struct{ profile cover.Profile }

// Add adds the counts of other, which may be nil.
func (c *CodeCoverage) Add(other *CodeCoverage) {
	if other != nil {
		c.profile.Add(&other.profile)
	}
}

// AddProfile adds the counts of one run to c.
func AddProfile(c *CodeCoverage, run *cover.Profile) { c.profile.Add(run) }

// Save writes a profile that "go tool cover" reads.
func (c *CodeCoverage) Save(file string) error { return wholefile.Replace(file, c.profile.Text()) }

// MarshalJSON writes a list of blocks with their counts.
func (c *CodeCoverage) MarshalJSON() ([]byte, error) { return c.profile.MarshalJSON() }

// UnmarshalJSON reads the form of MarshalJSON.
func (c *CodeCoverage) UnmarshalJSON(b []byte) error { return c.profile.UnmarshalJSON(b) }

// maxUnreached is the number of functions in a summary.
const maxUnreached = 5

// summary returns a line with the share of the statements that have run.
func (c *CodeCoverage) summary() string {
	run, all := c.profile.Statements()
	if all == 0 {
		return "no statements were counted; check Program.CoverPackages"
	}
	perMille := 1000 * run / all
	line := fmt.Sprintf("%d of %s ran (%d.%d %%)", run, printable.Count(all, "statement"), perMille/10, perMille%10)
	if unreached := c.profile.Unreached(); len(unreached) > 0 {
		line += "; " + printable.Count(len(unreached), "function") + " never ran"
	}
	return line
}

// neverRan returns a line for each of the largest functions that have not run. c may be nil.
func (c *CodeCoverage) neverRan() (lines []string) {
	if c == nil {
		return nil
	}
	unreached := c.profile.Unreached()
	for _, f := range unreached[:min(len(unreached), maxUnreached)] {
		lines = append(lines, fmt.Sprintf("never ran: %v (%s)", f, printable.Count(f.Statements, "statement")))
	}
	return lines
}

// Elections counts the times that a hunt has waited for a new leader while a quorum of servers worked. The element i is
// the number of waits from i to i+1 times ElectionStep; the last of 6,000 elements also has all longer ones. A hunt of
// millions of runs keeps no more than these counts.
type Elections []int

// ElectionStep is the precision of [Elections].
const ElectionStep = 10 * time.Millisecond

// maxElectionSteps bounds the number of counts, and so the longest time that Elections can tell from longer ones.
const maxElectionSteps = 6000

// add counts a wait.
func (e *Elections) add(wait time.Duration) {
	i := min(int(wait/ElectionStep), maxElectionSteps-1)
	if i >= len(*e) {
		*e = append(*e, make([]int, i+1-len(*e))...)
	}
	(*e)[i]++
}

// merge adds the counts of other.
func (e *Elections) merge(other Elections) {
	*e = append(*e, make([]int, max(0, len(other)-len(*e)))...)
	for i, n := range other {
		(*e)[i] += n
	}
}

// Count returns the number of waits.
func (e Elections) Count() (n int) {
	for _, c := range e {
		n += c
	}
	return n
}

// Within returns the time within which the given share of the waits ended, rounded up to whole steps. A share is from 0
// to 1. Within returns 0 if there was no wait.
func (e Elections) Within(share float64) time.Duration {
	left := int(share * float64(e.Count()))
	i := slices.IndexFunc(e, func(c int) bool { left -= c; return left <= 0 })
	return time.Duration(i+1) * ElectionStep
}
