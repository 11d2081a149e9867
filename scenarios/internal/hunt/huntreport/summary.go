package huntreport

import (
	"cmp"
	"slices"
	"time"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/remark"
	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/internal/faults/crashlines"
	"schism/scenarios/internal/faults/ranges"
	"schism/scenarios/internal/hunt/result"
	"schism/scenarios/internal/observe/writegap"
	"schism/scenarios/internal/plans/usual"
	"schism/sim"
	"schism/sim/printable"
)

// HuntSummary adds up runs of one scenario. It can be stored as JSON, and its size does not grow with the number of
// runs. Processes that divide a hunt exchange summaries, and [MergeHunts] turns them into one report.
type HuntSummary struct {
	Scenario string `json:"scenario"`
	Runs     int    `json:"runs"`
	// FirstSeed is the lowest seed of the runs.
	FirstSeed uint64 `json:"first_seed,string"`
	// SeedStep is the greatest common divisor of the distances between the seeds. It is 0 for a single run, and in the
	// results of earlier releases.
	SeedStep   uint64         `json:"seed_step,string,omitempty"`
	Events     uint64         `json:"events"`
	Virtual    time.Duration  `json:"virtual_ns"`
	Operations Operations     `json:"operations"`
	Activity   Activity       `json:"activity,omitzero"`
	Audits     harness.Audits `json:"porcupine,omitzero"`
	Elections  Elections      `json:"elections,omitempty"`
	// Used and Obligations cover the valid runs, as in [Tally].
	Used        checker.Used      `json:"used,omitzero"`
	Obligations []ObligationTally `json:"obligations,omitempty"`
	// Groups covers the other runs. Each subkind and each place of a violation has a group of its own.
	Groups []FindingGroup `json:"groups,omitempty"`
	// Reached lists the marks in Scenario.Want that a run reached.
	Reached []string `json:"reached,omitempty"`
	// Sometimes is opaque. It records which assertions of that kind the runs have evaluated, and which have held.
	Sometimes sometimesTally `json:"sometimes,omitempty"`
	// Exercised is opaque. It records which checks have applied, which operations have met a fault, and which
	// operator's requests have succeeded.
	Exercised sometimesTally `json:"exercised,omitempty"`
	// Notices lists the first texts of Run.Notice in sorted order.
	Notices []string `json:"notices,omitempty"`
	// Silent counts the runs with a server that has stayed silent, perhaps on purpose.
	Silent int `json:"silent,omitempty"`
	// ChecksOff lists the texts of Run.CheckOff that all runs have recorded.
	ChecksOff []string `json:"checks_off,omitempty"`
	// Off is opaque. It holds ChecksOff as values, except in the results of earlier releases.
	Off []remark.Remark `json:"off,omitempty"`
	// EndedEarly counts the runs that a known finding has ended before they could be judged.
	EndedEarly int `json:"ended_early,omitempty"`
	// Unchecked counts the successful operations of the runs without any check of safety.
	Unchecked int `json:"unchecked,omitempty"`
	// Losses is opaque. It counts, by class of faults, the runs in which a lost update would have shown.
	Losses promise.Tally `json:"planted_losses,omitempty"`
	// Excuses is opaque. It counts the duties that the valid and known runs have waived.
	Excuses promise.Excuses `json:"excuses,omitzero"`
	// Raft is opaque. It counts the messages that Raft's rules have judged, and the runs in which rules were off.
	Raft raftTally `json:"raft_rules,omitzero"`
	// Checked is opaque. It records the claims by which the runs were judged, and under which faults.
	Checked promise.Checked `json:"checked,omitempty"`
	// TimeScale is the line on the time scale of the system, or "" if it has none; see System.TimeScale.
	TimeScale string `json:"time_scale,omitempty"`
	// Scale is opaque. It holds the facts of that line, except in the results of earlier releases.
	Scale scaleFacts `json:"scale,omitzero"`
	// Lines is opaque. It records the lines that change files, and those at which the scenario every-line has crashed.
	Lines crashlines.Tally `json:"file_lines,omitzero"`
	// Faults is opaque. HuntReport.NeverFired follows from it.
	Faults firingTally `json:"faults"`
	// Written is opaque. It records which lines of a script have had an effect, and how often the others have missed.
	Written writtenTally `json:"written_faults,omitempty"`
	// Spread is opaque. It counts the outcomes by ranges of seeds, for the page of the hunt.
	Spread result.Spread `json:"spread,omitzero"`
	// WriteGaps is opaque. It holds the distribution of Report.WriteGap if the scenario is a user's own experiment.
	WriteGaps writegap.Tally `json:"write_gaps,omitzero"`
	// Unrun counts the planned seeds that were not run.
	Unrun int `json:"unrun_seeds,omitempty"`
	// Trial is the error of a trial run that has ended the hunt, or "".
	Trial string `json:"failed_trial,omitempty"`
	// Refusal is the reason why the seed RefusedSeed could not be swept, or "".
	Refusal     string `json:"refusal,omitempty"`
	RefusedSeed uint64 `json:"refused_seed,string,omitempty"`
	// Sweeps is opaque. It has a table for each seed if the faults of the scenario have a range.
	Sweeps []ranges.Table `json:"sweeps,omitempty"`
	// Folded is opaque. It counts the sweeps whose tables [FoldSweeps] has dropped.
	Folded foldedSweeps `json:"folded_sweeps,omitzero"`
}

// scaleFacts holds the parts of a [timescale.Scale] by which a hunt decides. It is zero if the system has none.
type scaleFacts struct {
	Factor       int  `json:"factor"`
	IsUnmeasured bool `json:"unmeasured,omitempty"`
}

// FindingGroup counts the runs that have the same violation, or no verdict.
type FindingGroup struct {
	// Best is the finding of the shortest run, which has the given number of Events. Ties go to the lower seed.
	Best   Finding `json:"finding"`
	Events uint64  `json:"events"`
	Runs   int     `json:"runs"`
}

// SummaryOf returns the summary of one run, which the given seed repeats. Its finding is nil if the run is valid.
// The runner of r must not have made another run since.
func SummaryOf(r *harness.Report, seed uint64, finding *Finding) *HuntSummary {
	notices := harness.NoticesIn(r)
	s := &HuntSummary{Scenario: harness.KeyOf(r.Scenario), Runs: 1, FirstSeed: seed, Events: r.Events,
		Virtual: r.Virtual, Operations: operationsOf(r), Activity: activityOf(r, seed), Audits: r.Audits,
		Faults: firingOf(r), Lines: usual.LinesOf(r), Notices: addNotices(nil, applicableNotices(r.Scenario, notices)),
		ChecksOff: r.ChecksOff, Off: harness.ChecksOffIn(r), TimeScale: usual.ScaleTextOf(r)}
	if s.TimeScale != "" {
		scale := harness.ToolsOf(r.Scenario).Scale()
		s.Scale = scaleFacts{scale.Factor, scale.IsUnmeasured}
	}
	if finding != nil && finding.Known && len(r.Judgements) == 0 {
		s.EndedEarly = 1
	}
	if remark.Has(notices, remark.Silence) {
		s.Silent = 1
	}
	if harness.ChecksNoSafety(r) {
		s.Unchecked = s.Operations.Succeeded
	}
	s.Written = writtenTallyOf(r, finding == nil)
	s.Raft = raftTallyOf(r)
	if !harness.ChangesOf(r.Scenario).IsZero() {
		s.WriteGaps = harness.GapsOf(r, seed)
	}
	if finding == nil || finding.Known {
		s.Losses = plantLoss(r)
		s.Excuses.Add(r.Excuses)
	}
	s.Checked = checkedBy(r, s.Losses)
	for _, gap := range r.Gaps {
		s.Elections.add(gap)
	}
	s.Sometimes = s.Sometimes.add(harness.SometimesOf(r))
	s.Exercised = s.Exercised.add(exercisedBy(r))
	for _, m := range r.Scenario.Want {
		if slices.ContainsFunc(r.Reached, func(x sim.Reached) bool { return x.Mark == m }) {
			s.Reached = append(s.Reached, m)
		}
	}
	if finding != nil {
		s.Groups = []FindingGroup{{Best: *finding, Events: r.Events, Runs: 1}}
	} else {
		s.Used, s.Obligations = r.Used, obligationsOf(r, seed)
	}
	return s
}

// Add adds other runs of the same scenario to s. It keeps no reference to other.
func (s *HuntSummary) Add(other *HuntSummary) {
	s.Sweeps = ranges.Merge(s.Sweeps, other.Sweeps)
	s.Folded.Seeds += other.Folded.Seeds
	s.Folded.Valid += other.Folded.Valid
	s.Unrun += other.Unrun
	s.Trial = cmp.Or(s.Trial, other.Trial)
	if other.Refusal != "" && (s.Refusal == "" || other.RefusedSeed < s.RefusedSeed) {
		s.Refusal = other.Refusal
		s.RefusedSeed = other.RefusedSeed
	}
	if other.Runs == 0 {
		return
	}
	s.Spread = s.spread()
	s.Spread.Add(other.spread())
	s.addSeeds(other)
	switch {
	case other.Events == 0: // the process of the run has died, so its checks are not known
	case s.Events == 0:
		s.Off = slices.Clone(other.off())
		s.ChecksOff = slices.Clone(other.ChecksOff)
	default:
		s.Off = slices.DeleteFunc(s.off(), func(check remark.Remark) bool { return !other.isOff(check) })
		if len(s.Off) < len(s.ChecksOff) {
			s.Off = append([]remark.Remark(nil), s.Off...) // nil if it is empty, as after JSON
			s.ChecksOff = remark.Texts(s.Off)
		}
	}
	s.Runs += other.Runs
	s.EndedEarly += other.EndedEarly
	s.Unchecked += other.Unchecked
	s.Events += other.Events
	s.Virtual += other.Virtual
	s.Operations.add(other.Operations)
	s.Activity.add(other.Activity)
	s.Audits.Add(other.Audits)
	s.Elections.merge(other.Elections)
	s.Used = s.Used.Max(other.Used)
	s.Obligations = addObligations(s.Obligations, other.Obligations)
	s.Groups = addGroups(s.Groups, other.Groups, compareSubkinds)
	s.Losses = s.Losses.Add(other.Losses)
	s.Excuses.Add(other.Excuses)
	s.Checked = s.Checked.Add(other.Checked)
	s.Raft.add(other.Raft)
	s.Faults.add(other.Faults)
	s.Written = s.Written.add(other.Written)
	s.Lines.Add(other.Lines)
	s.WriteGaps.Add(other.WriteGaps)
	if other.TimeScale > s.TimeScale { // they are equal, unless one has no runs
		s.TimeScale = other.TimeScale
		s.Scale = other.scale()
	}
	s.Notices = addNotices(s.Notices, other.Notices)
	s.Silent += other.Silent
	s.Sometimes = s.Sometimes.add(other.Sometimes)
	s.Exercised = s.Exercised.add(other.Exercised)
	for _, m := range other.Reached {
		if i, found := slices.BinarySearch(s.Reached, m); !found {
			s.Reached = slices.Insert(s.Reached, i, m)
		}
	}
}

// addSeeds updates FirstSeed and SeedStep for the runs of other. It must be called before these runs are counted.
func (s *HuntSummary) addSeeds(other *HuntSummary) {
	if s.Runs == 0 {
		s.FirstSeed = other.FirstSeed
	}
	first := min(s.FirstSeed, other.FirstSeed)
	distance := max(s.FirstSeed, other.FirstSeed) - first
	s.SeedStep = gcd(distance, gcd(s.seedStep(), other.seedStep()))
	s.FirstSeed = first
}

// seedStep returns s.SeedStep, or 1 if an earlier release has not recorded it.
func (s *HuntSummary) seedStep() uint64 {
	if s.Runs > 1 {
		return max(s.SeedStep, 1)
	}
	return 0
}

// gcd returns the greatest common divisor of a and b. That of a and 0 is a.
func gcd(a, b uint64) uint64 {
	for b != 0 {
		a, b = b, a%b
	}
	return a
}

// seeds returns the smallest range that has the seeds of all runs, such as 1-37/4.
func (s *HuntSummary) seeds() harness.Seeds {
	seeds := harness.Seeds{First: s.FirstSeed, Last: max(s.FirstSeed, s.spread().High)}
	if s.SeedStep > 1 {
		seeds.Step = s.SeedStep
	}
	return seeds
}

// spread returns s.Spread. The summary of a single run need not have one, since it follows from the other fields.
func (s *HuntSummary) spread() result.Spread {
	if s.Runs != 1 {
		return s.Spread
	}
	var outcome result.Outcome
	for _, g := range s.Groups {
		outcome = result.Outcome{Kind: KindOfFinding(&g.Best), IsAccepted: g.Best.Known || g.Best.Expected}
	}
	return result.SpreadOf(s.FirstSeed, outcome)
}

// isOff reports whether s has a check, whatever its kind: that of an earlier release is only read from its words.
func (s *HuntSummary) isOff(check remark.Remark) bool {
	isSame := func(c remark.Remark) bool { return c.Subject == check.Subject && c.Remedy == check.Remedy }
	return slices.ContainsFunc(s.off(), isSame)
}

// silentLines returns the line on s.Silent, or nil.
func (s *HuntSummary) silentLines() []string {
	if s.Silent == 0 {
		return nil
	}
	return []string{"whether a silent server has hung or halted on purpose: " + printable.Count(s.Silent, "run") +
		" had one"}
}

// maxNotices bounds the notices of a hunt.
const maxNotices = 20

// addNotices returns the first texts of both lists in sorted order, so that the order of the runs has no effect.
func addNotices(notices, more []string) []string {
	if len(more) == 0 {
		return notices
	}
	all := slices.Compact(slices.Sorted(slices.Values(slices.Concat(notices, more))))
	return all[:min(len(all), maxNotices)]
}

// tally returns the counts of s, without Seeds and Spent.
func (s *HuntSummary) tally(of *harness.Scenario) Tally {
	t := Tally{Scenario: of, Runs: s.Runs, Operations: s.Operations, Used: s.Used, Obligations: s.Obligations}
	for _, g := range s.Groups {
		switch {
		case g.Best.Unknown():
			t.Unknown += g.Runs
		case g.Best.Expected:
			t.Mutants += g.Runs
		case g.Best.Known:
			t.Known += g.Runs
		default:
			t.Violations += g.Runs
		}
	}
	return t
}

// Groups returns the findings of all scenarios, grouped and sorted by violation ID. Each mutant and each known finding
// has a group of its own, and so has each place in the code at which a known finding has matched.
func (r *HuntReport) Groups() (groups []FindingGroup) {
	for i := range r.Summaries {
		groups = addGroups(groups, r.Summaries[i].Groups, compareGroups)
	}
	return groups
}

// addGroups adds more to groups, which is sorted by compare, and returns the result.
func addGroups(groups, more []FindingGroup, compare func(a, b FindingGroup) int) []FindingGroup {
	for _, g := range more {
		i, found := slices.BinarySearchFunc(groups, g, compare)
		if !found {
			groups = slices.Insert(groups, i, g)
			continue
		}
		sum := &groups[i]
		sum.Runs += g.Runs
		if cmp.Or(cmp.Compare(g.Events, sum.Events), cmp.Compare(g.Best.Seed, sum.Best.Seed)) < 0 {
			sum.Best = g.Best
			sum.Events = g.Events
		}
	}
	return groups
}

// compareGroups orders groups, and returns 0 for those that belong together.
func compareGroups(a, b FindingGroup) int {
	x, y := a.Best.groupKey(), b.Best.groupKey()
	return cmp.Or(cmp.Compare(x.ID, y.ID), cmp.Compare(x.Reason, y.Reason), cmp.Compare(x.Scenario, y.Scenario),
		cmp.Compare(x.Place, y.Place))
}

// groupKey returns those fields of f that all findings of its group share.
func (f *Finding) groupKey() Finding {
	key := Finding{ID: f.ID}
	if !f.Unknown() { // the reason for a missing verdict names keys and times, which differ in each run
		key.Reason = f.Reason
	}
	if f.Expected {
		key.Scenario = f.Scenario
	}
	if f.Known { // a second place may be a second bug, which the finding hides
		key.Place = f.Place
	}
	return key
}

// compareSubkinds is compareGroups, but keeps the subkinds and the places of a violation apart.
func compareSubkinds(a, b FindingGroup) int {
	return cmp.Or(compareGroups(a, b), cmp.Compare(a.Best.Subkind, b.Best.Subkind),
		cmp.Compare(a.Best.Place, b.Best.Place))
}
