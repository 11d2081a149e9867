package survey

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/internal/failure/waypast"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// Result is the result of a survey, in the form in which it is printed as JSON.
type Result struct {
	System string `json:"system"`
	Model  string `json:"model"`
	Runs   int    `json:"runs"`
	// Interrupted is set if the time limit or the context has left out runs.
	Interrupted bool `json:"interrupted"`
	// Rows has an element for each class of faults.
	Rows []*Row `json:"rows"`
	// Promises holds the elements of Workload.Promises, in Go: the claim of the test, weakened for those broken rows
	// whose losses have a bound. Statements holds further lines for the test.
	Promises   []string `json:"promises"`
	Statements []string `json:"statements,omitempty"`
	// Known holds the known findings, in Go, with which a hunt under these promises gets past the panics and exits.
	Known []string `json:"known,omitempty"`
	// Notices lists facts about the system that are no violations, such as a loop that polls.
	Notices []string `json:"notices,omitempty"`

	// isTooShort is set if the survey has ended too early for any promise.
	isTooShort bool
	// claim is the workload of the test, and offered holds Promises as values.
	claim   *promise.Workload
	offered []promise.Promise
}

// The values of Row.Status.
const (
	// measured means that most runs were judged. The level may still be "", if none has held.
	measured = "measured"
	// unjudged means that most runs ended before their final reads, and unexposed that no run has read an update back.
	unjudged  = "too few runs judged"
	unexposed = "no update read back"
	// inDoubt means that the result of a run depends on the meaning of a reply.
	inDoubt = "a reply is in doubt"
	assumed = "assumed away"
	notRun  = "no runs"
)

// The values of Row.ClaimStatus.
const (
	held      = "held"
	broken    = "broken"
	undecided = "no verdict"
	unclaimed = "not claimed"
	untested  = "not tested"
)

// Row describes the runs in which the faults of one class were the harshest.
type Row struct {
	Class  promise.Class `json:"class"`
	Status string        `json:"status"`
	Runs   int           `json:"runs"`
	Judged int           `json:"judged"`
	// Claim is the promise of the test for the class, in words, or "" if it has none. ClaimStatus says whether it held.
	Claim       string `json:"claim"`
	ClaimStatus string `json:"claim_status"`
	// Reason says why one of the runs has no verdict, if most have none or a reply is in doubt. It is "" if
	// failures have ended them.
	Reason string `json:"reason,omitempty"`
	// Level is the strongest level that has held, apart from the losses below. It is never stronger than that of an
	// earlier row.
	Level string `json:"level"`
	// OldestLoss is a lower bound on the age of the oldest update that a crash has lost, and RunsWithLoss counts the
	// runs with any. OldestTried is the greatest age that a crash has met. AnyAge is set if the two are about equal.
	OldestLoss   time.Duration `json:"oldest_loss_ns"`
	OldestTried  time.Duration `json:"oldest_tried_ns"`
	RunsWithLoss int           `json:"runs_with_loss"`
	AnyAge       bool          `json:"any_age"`
	// LosesSaved is set if a crash has lost updates that the server had recovered after an earlier one.
	LosesSaved bool `json:"loses_saved,omitempty"`
	// DirtyReads is set if crashes have lost only updates that were read, but never acknowledged.
	DirtyReads bool `json:"dirty_reads"`
	// Failovers counts the runs that took each server down in turn, and FailoversStopped those in which no write
	// succeeded meanwhile.
	Failovers        int `json:"failovers"`
	FailoversStopped int `json:"failovers_stopped"`
	// KeptDown counts the runs in which exits kept a server down, so that its state could not be read.
	KeptDown int `json:"kept_down"`
	// Weaknesses describes why the row has less than the strongest level without a loss, or less than the row before
	// it. Failures lists the panics, exits and other violations.
	Weaknesses []Example `json:"weaknesses,omitempty"`
	Failures   []Example `json:"failures,omitempty"`

	// brokenRuns counts the runs that have broken the claim. isAllowed is set if the offered promises allow them.
	brokenRuns int
	isAllowed  bool
	// showsRefused is set if a run has read a refused update.
	showsRefused bool
}

// Example is something that runs have shown, with the command that shows one of them.
type Example struct {
	What    string `json:"what"`
	Runs    int    `json:"runs"`
	Command string `json:"command"`
	// Detail is the first line of the violation in that run, and Place that of a panic or an exit, such as
	// "store.go:31". A weakness has neither.
	Detail string `json:"detail,omitempty"`
	Place  string `json:"place,omitempty"`
}

// rowBuilder computes a row from its runs.
type rowBuilder struct {
	*Row
	samples []*sample
	levels  []string
	command func(reference string) string
}

// leastRuns is the number of runs that each class needs if a survey that has ended early is to offer promises. With
// fewer, a level or a window would rest on chance.
const leastRuns = 3

// result returns the result of the given runs.
func (s *Subject) result(samples []*sample, isInterrupted bool, command func(string) string) *Result {
	r := &Result{System: s.name, Model: s.workload.Model, Runs: len(samples), Interrupted: isInterrupted,
		Promises: []string{}, claim: s.claim}
	r.Notices = s.noticesOf(samples)
	strongest := 0
	for _, class := range classify.Classes() {
		b := rowBuilder{Row: &Row{Class: class, Status: notRun}, levels: s.workload.Levels, command: command}
		b.samples = filter(samples, func(s *sample) bool { return s.struck == class })
		switch {
		case len(b.samples) > 0:
			strongest = b.build(strongest)
		case class.IsAssumedAway(s.system.Assumes):
			b.Status = assumed
		}
		b.compare(s.claim)
		r.Rows = append(r.Rows, b.Row)
	}
	hasFewRuns := func(row *Row) bool { return row.Status != assumed && row.Runs < leastRuns }
	if isInterrupted && slices.ContainsFunc(r.Rows[1:], hasFewRuns) {
		r.isTooShort = true
		return r
	}
	r.offered = offer(s.claim, r.Rows)
	for _, p := range r.offered {
		r.Promises = append(r.Promises, p.Source())
	}
	r.Known = waypast.KnownExits(claimedExits(r.Rows, samples))
	if s.system.Availability.MayBeDown > 0 && neverFailsOver(r.Rows) {
		r.Statements = append(r.Statements, "system.Availability.MayBeDown = 0")
	}
	return r
}

// noticesOf returns the first of the distinct notices of the runs, in sorted order.
func (s *Subject) noticesOf(samples []*sample) []string {
	const maxNotices = 10
	all := slices.Clone(s.notices)
	for _, run := range samples {
		all = append(all, run.notices...)
	}
	slices.Sort(all)
	all = slices.Compact(all)
	return all[:min(len(all), maxNotices)]
}

// claimedExits returns the panics and exits that a hunt would meet. It leaves out the classes in which they have ended
// most runs, since a hunt with these as known findings would judge hardly any.
func claimedExits(rows []*Row, samples []*sample) (exits []*sim.Violation) {
	for _, s := range samples {
		isHunted := slices.ContainsFunc(rows, func(row *Row) bool {
			return row.Class == s.struck && row.Claim != "" && row.Status != unjudged
		})
		for _, v := range s.failures {
			if isHunted && isExit(v.ID) {
				exits = append(exits, v)
			}
		}
	}
	return exits
}

func filter(samples []*sample, keep func(*sample) bool) []*sample {
	return slices.DeleteFunc(slices.Clone(samples), func(s *sample) bool { return !keep(s) })
}

// build fills in the row. strongest is the index of the first level to try. build returns that index for the next
// row, which is len(b.levels) if no level is left. A refuted level stays refuted even if the row has no verdict.
func (b *rowBuilder) build(strongest int) int {
	b.Runs = len(b.samples)
	b.countFailures()
	judged := filter(b.samples, func(s *sample) bool { return s.levels != nil })
	for _, s := range judged {
		b.OldestTried = max(b.OldestTried, s.oldest)
	}
	level := b.levelOf(judged, strongest)
	if level > strongest {
		refused := filter(judged, func(s *sample) bool { return s.showsRefused })
		b.showsRefused = b.addWeakness("a refused update was read", refused, level-1, 0) > 0
		others := filter(judged, func(s *sample) bool { return !s.showsRefused })
		b.addWeakness("not "+b.levels[level-1], others, level-1, 0)
	}
	if level < len(b.levels) {
		b.Level = b.levels[level]
		b.addLosses(judged, level)
	} else if level > strongest {
		// A run that keeps no level must not hide the losses of the others. The row states no age for them, since that
		// would not bound the losses of this run.
		others := filter(judged, func(s *sample) bool { return b.levelOf([]*sample{s}, strongest) < len(b.levels) })
		if kept := b.levelOf(others, strongest); kept < len(b.levels) {
			b.RunsWithLoss = b.addWeakness(lostUpdates, others, kept, promise.Unacknowledged)
		}
	}
	b.Judged = len(filter(judged, func(s *sample) bool {
		return s.isComplete && (level == len(b.levels) || s.levels[level].isProven)
	}))
	asking := filter(judged, func(s *sample) bool { return s.question != "" })
	switch {
	case len(asking) > 0:
		b.Status = inDoubt
		b.Level = ""
		b.Reason = asking[0].question
	case 2*b.Judged <= b.Runs:
		b.Status = unjudged
		b.Level = ""
		for _, s := range b.samples {
			b.Reason = cmp.Or(b.Reason, s.doubt)
		}
	case !slices.ContainsFunc(judged, func(s *sample) bool { return s.isExposed }) && len(b.Weaknesses) == 0:
		b.Status = unexposed
		b.Level = ""
	default:
		b.Status = measured
	}
	return level
}

// compare records whether the runs have kept the claim of the test. One run suffices to break it. It holds only if most
// runs prove it, and some could have shown a loss.
func (b *rowBuilder) compare(claim *promise.Workload) {
	p, isCovered := claim.For(b.Class)
	if !isCovered {
		b.ClaimStatus = unclaimed
		return
	}
	b.Claim = claim.Claim(b.Class)
	level := slices.Index(b.levels, p.Level)
	refuting := filter(b.samples, func(s *sample) bool { return s.verdictOn(level, p.MayLose) == checker.Invalid })
	proving := filter(b.samples, func(s *sample) bool {
		return s.isComplete && s.verdictOn(level, p.MayLose) == checker.Valid
	})
	b.brokenRuns = len(refuting)
	switch {
	case b.Runs == 0:
		b.ClaimStatus = untested
	case len(refuting) > 0:
		b.ClaimStatus = broken
	case 2*len(proving) > b.Runs && b.Status != unexposed && b.Status != inDoubt:
		b.ClaimStatus = held
	default:
		b.ClaimStatus = undecided
	}
	// The weaknesses lack a level that a milder class has refuted already, and one that the survey does not measure.
	if len(refuting) > 0 && (len(b.Weaknesses) == 0 || level < 0) {
		b.Weaknesses = append(b.Weaknesses,
			Example{What: "not " + p.Level, Runs: len(refuting), Command: b.command(refuting[0].reference(p.Level))})
	}
}

// lostUpdates is the weakness of the runs that need a window.
const lostUpdates = "lost updates that were acknowledged or read"

// addLosses describes the updates that crashes have lost at the level with the given index.
func (b *rowBuilder) addLosses(judged []*sample, level int) {
	loss := oldestLoss(judged, level)
	if loss == promise.Unacknowledged {
		b.DirtyReads = true
		b.addWeakness("dirty reads (an update was read, never acknowledged, and then lost)", judged, level, 0)
		return
	}
	b.OldestLoss = loss
	b.AnyAge = b.isAnyAge(loss)
	b.RunsWithLoss = b.addWeakness(lostUpdates, judged, level, promise.Unacknowledged)
	if !b.AnyAge {
		const what = "lost updates that had survived an earlier crash, which no flush period explains"
		saved := filter(judged, func(s *sample) bool { return s.losesSaved })
		b.LosesSaved = b.addWeakness(what, saved, level, promise.Unacknowledged) > 0
	}
}

// levelOf returns the index of the level of the row, or len(b.levels) if none holds.
//
// A window comes before a weaker level, even one of any age. The weaker levels accept many real losses, so they would
// understate them: local-reads takes a loss for a stale read if the key is written again.
func (b *rowBuilder) levelOf(judged []*sample, strongest int) int {
	level := strongest
	for level < len(b.levels) && oldestLoss(judged, level) == promise.Forever {
		level++
	}
	return level
}

// oldestLoss returns the least window with which all runs keep the level with the given index.
func oldestLoss(judged []*sample, level int) (loss time.Duration) {
	for _, s := range judged {
		loss = max(loss, s.levels[level].window)
	}
	return loss
}

// isAnyAge reports whether a loss reaches back so far that the survey has seen no sign of a limit. That is so if the
// late crash has lost any update, even only the last one. Clients write for about the first 15 s of a run, so that one
// is younger than the oldest by this time.
func (b *rowBuilder) isAnyAge(loss time.Duration) bool {
	const old, writing = 25 * time.Second, 20 * time.Second
	return loss >= max(old, b.OldestTried-writing)
}

// addWeakness adds the runs that need more than the given window at the level with the given index, and returns their
// number. The run with the greatest window is the example.
func (b *rowBuilder) addWeakness(what string, judged []*sample, level int, window time.Duration) int {
	runs := filter(judged, func(s *sample) bool { return s.levels[level].window > window })
	if len(runs) > 0 {
		worst := slices.MaxFunc(runs, func(a, b *sample) int {
			return cmp.Compare(a.levels[level].window, b.levels[level].window)
		})
		b.Weaknesses = append(b.Weaknesses,
			Example{What: what, Runs: len(runs), Command: b.command(worst.reference(b.levels[level]))})
	}
	return len(runs)
}

// countFailures counts the violations other than wrong answers, and the runs of the scenario failover.
func (b *rowBuilder) countFailures() {
	for _, s := range b.samples {
		if s.isKeptDown {
			b.KeptDown++
		}
		isStopped := s.hasFailure(noWrite)
		if s.title() == failover && s.struck == s.class && (isStopped || s.isComplete) {
			b.Failovers++
			if isStopped {
				b.FailoversStopped++
			}
		}
		for _, v := range s.failures {
			if slices.ContainsFunc(b.Failures, func(e Example) bool { return e.What == v.ID }) {
				continue
			}
			runs := filter(b.samples, func(other *sample) bool { return other.hasFailure(v.ID) })
			detail, _, _ := strings.Cut(v.Detail, "\n")
			b.Failures = append(b.Failures, Example{What: v.ID, Runs: len(runs), Command: b.command(s.reference(v.ID)),
				Detail: detail, Place: v.Place})
		}
	}
}

// neverFailsOver reports whether writes have stopped in each run that took the servers down in turn. If they have
// stopped only in some, the system does fail over, and has a bug that the hunt should report.
func neverFailsOver(rows []*Row) bool {
	var runs, stopped int
	for _, row := range rows {
		runs += row.Failovers
		stopped += row.FailoversStopped
	}
	return runs > 0 && stopped == runs
}
