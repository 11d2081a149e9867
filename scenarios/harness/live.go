package harness

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/internal/cases/declared"
	"schism/scenarios/internal/cases/experiment"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/clients/calls"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/faults/ranges"
	"schism/scenarios/internal/observe/sides"
	"schism/scenarios/internal/observe/stall"
	"schism/sim"
)

// liveRun is a run whose script is written while it runs, by package steps.
//
// It checks the invariants. Many systems must know the time of the heal beforehand, so in general the verdict comes
// from a second, ordinary run of the finished script; see Judge. That run must repeat all events of this one. Only a
// brief run may continue into its recovery instead; see live_recovery.go.
type liveRun struct {
	// base is the scenario of the test, and open the case of the run, whose heal is as late as a script allows.
	base *Scenario
	seed uint64
	open *Case
	// model, if not nil, is a case from which the run takes everything but its schedule. It replaces the seed.
	model *Case
	// hasProbes is Case.Probe. Clients without a desk would plan their probes by the time of the heal.
	hasProbes bool
	// siteTrip is the value of recorded.SiteTrip, or 0.
	siteTrip time.Duration
	// isBrief is set while the run may continue into its recovery, with the short wait, and hasProceeded once it has.
	isBrief, hasProceeded bool

	runner *Runner
	pinned *sim.Pinned
	script experiment.Script
	size   experiment.Size
	damage nemesis.Damage
	// awaited lists the marks and the states for which steps have waited, as triggers without their other fields.
	awaited []sim.Trigger
	// swept has the fault of a sweep, or is nil. It is no step, so the run has it from its start.
	swept   experiment.Script
	moments sim.Moments
	// waits lists those of the test. The first olderWaits of them ended before the script had linesAtWait lines.
	waits                   experiment.Waits
	olderWaits, linesAtWait int
	// planned lists the lines of the script that are from the scenario's plan, with the times of the run.
	planned nemesis.Schedule
	// latest has the last event that the observers have seen.
	latest   digestProbe
	lookouts lookouts
	// selections lists the calls of Hold. overflow is set once their numbers fit into no case.
	selections []*selection
	overflow   error
	// violation is the one that has ended the run, or nil.
	violation error
	// now is the time that the run has reached. No event before it is left.
	now sim.Time
	// stretchBegin is the time at which the world was last allowed further events.
	stretchBegin sim.Time
	// hurriesUntil is the end of the time in which lines do not wait for a whole millisecond; see Hurry.
	hurriesUntil sim.Time
}

// LiveStarter returns a function that starts a run of s without faults and operations. The caller must close that run.
// If isBrief is set, the run may end its wait after the recovery early. The runs of a script never do. of is
// nil unless the run is that of a sweep.
//
// LiveStarter is a method of the host, which may be nil, so that only schism's own packages see it.
func (*host) LiveStarter(s *Scenario) func(seed uint64, isBrief bool, of *ranges.Run) (*liveRun, error) {
	h := s.sampleHost()
	takesCalls := h.board.TakesCalls()
	mayBeBrief := takesCalls && h.learnsHealLate() && s.changes.Script == nil
	siteTrip := s.plannedSiteTrips(&h.Run)
	return func(seed uint64, isBrief bool, of *ranges.Run) (*liveRun, error) {
		l := &liveRun{base: s, seed: seed, hasProbes: takesCalls, isBrief: isBrief && mayBeBrief}
		l.script = declared.Lines(s.changes.Script)
		l.siteTrip = siteTrip(seed)
		l.moments = sim.Moments{From: sim.Never, Until: sim.Never}
		if of != nil {
			l.isBrief = false
			l.swept = experiment.Script{of.Line}
			l.moments.Until = of.At
		}
		if err := l.boot(); err != nil {
			return nil, err
		}
		return l, nil
	}
}

// caseEndingAfter is caseEndingAt for the next whole millisecond after the given time.
func (l *liveRun) caseEndingAfter(end time.Duration) *Case {
	return l.caseEndingAt((end + time.Millisecond).Truncate(time.Millisecond))
}

// caseEndingAt returns the script as a case with the line "end" at the given time. Its scenario has only that line,
// since the head of even a shrunk case would otherwise repeat all steps of the test.
func (l *liveRun) caseEndingAt(at time.Duration) *Case {
	last := endAt(at)
	s := l.base.withScript(experiment.Script{last})
	schedule := slices.Concat(l.script, l.swept, experiment.Script{last}).Schedule()
	if l.model != nil {
		c := *l.model
		c.Scenario = s.atScale(l.base.factor())
		c.Schedule = s.Postpone(schedule)
		return &c
	}

	planned := s.Plan
	s.Plan = nemesis.Script(schedule)
	c := DrawCase(s, l.seed, sim.NewSeeded(l.seed))
	c.Scenario.Plan = planned
	c.Probe = l.hasProbes
	c.Waits = l.waits
	if l.siteTrip > 0 {
		c.recordOnce(recorded.SiteTrip, l.siteTrip.String())
	}
	c.provenance = provenance{} // the seed has none of the steps
	return c
}

// boot makes a new world for the script so far.
func (l *liveRun) boot() error {
	l.open = l.caseEndingAt(experiment.MaxLength)
	l.open.isLive = true
	if l.isBrief {
		l.open.recordOnce(recorded.ShortWait, "true")
	}
	r := l.open.Runner()
	chooser, pinned, err := r.beginCase(l.open, Options{})
	if err != nil {
		return err
	}

	if l.lookouts.versions == nil {
		l.lookouts.versions = make([]uint64, len(r.servers))
	}
	l.latest = digestProbe{until: math.MaxUint64, next: &l.lookouts}
	o := Options{Watch: &l.latest, Coverage: l.isBrief, Moments: &l.moments}
	o.NoPhases = !l.isBrief // only a brief run can get a report; see proceed
	r.start(chooser, l.open.Schedule, &o)
	r.origin.options.Watch = nil // a rerun must not move it
	if r.Scenario.System.isWholeProgram() {
		r.meter = r.newMeter()
	}
	l.runner = r
	l.pinned = pinned
	l.now = 0
	l.stretchBegin = 0
	return r.obstacle()
}

// Close ends the processes of the run.
func (l *liveRun) Close() { l.runner.world.Close() }

// Now returns the time that the steps have reached. Within an event, the world is ahead of the field now.
func (l *liveRun) Now() sim.Time {
	if l.hasProceeded {
		return l.now
	}
	return max(l.now, l.View().Now())
}

// View returns the present state of the world.
func (l *liveRun) View() sim.View { return l.runner.world.View() }

// Board returns the clients and their orders. Add may replace it by an equal one.
func (l *liveRun) Board() *calls.Board { return l.runner.Host.board }

// Leader returns a server that claims to lead, and reaches a quorum that has not seen a later reign; or else 0.
func (l *liveRun) Leader() sim.NodeID {
	v := l.View()
	leader, ok := v.Leader()
	allegianceOf := func(n sim.NodeID) (a sides.Allegiance) {
		if m, ok := v.Machine(n).(sim.Leader); ok {
			a.Reign, _ = m.Reign()
		}
		return a
	}
	if !ok || !sides.HasQuorum(v, leader, allegianceOf, l.runner.Host.tale.countsAsQuorum) {
		return 0
	}
	return leader
}

// Advance runs the world until the time end, or until isDone holds, which may be nil. If an invariant breaks, the error
// is a [*sim.Violation].
func (l *liveRun) Advance(end sim.Time, isDone func() bool) error {
	r := l.runner
	var watch *stall.Watch
	if r.meter == nil {
		watch = stall.Start(KeyOf(r.Scenario))
		defer watch.Stop()
	}

	limit := sim.Time(experiment.MaxLength - time.Second)
	for isDone == nil || !isDone() {
		hasStepped := r.world.StepBefore(min(end, limit))
		l.now = max(l.now, l.View().Now())
		watch.Pulse()
		if err := l.check(); err != nil {
			return err
		}
		if hasStepped {
			continue
		}

		l.now = max(l.now, min(end, limit))
		if end > limit {
			return experiment.ErrTooLong
		}
		return nil
	}
	return nil
}

// check returns an error if the run cannot continue. It applies the bounds of [Runner.run].
func (l *liveRun) check() error {
	r := l.runner
	if l.overflow != nil {
		return l.overflow
	}
	if r.meter.Check(l.View()) {
		return errors.New(r.meter.Reason())
	}
	if r.world.Advance(0) {
		return nil
	}

	result := r.world.Result()
	a := r.Scenario.allowance(0)
	switch abort := r.abortOf(result); {
	case abort != nil:
		return errors.New(abort.Detail)
	case result.Violation != nil:
		l.violation = result.Violation
		return l.violation
	case result.Stop != sim.StopEvents:
		return errors.New("the run has ended")
	case result.End.Sub(l.stretchBegin) <= usualLength && !a.answering(result):
		l.violation = sim.Violatef(Livelock, "%d events without progress", a.stretch)
		return l.violation
	}
	l.stretchBegin = result.End
	r.world.Extend(result.Events + a.stretch)
	return nil
}

// Parse reads one line of a schedule without its time, and checks that it can happen.
func (l *liveRun) Parse(text string) (nemesis.Entry, error) {
	line, err := experiment.ParseLine(text, l.runner.names(l.open))
	if err != nil {
		return nemesis.Entry{}, err
	}
	if _, isSites := line.Do.(nemesis.Sites); isSites {
		return line, errors.New(`the deadlines of a run must know its sites before it begins; in a step, use "links"`)
	}
	if declared.IsLine(line) {
		return line, errors.New("the servers have already started; give the state to the scenario with WithState")
	}
	if call := classify.CallOf(line.Do); call != nil {
		return line, l.Board().Check(call)
	}
	return line, l.base.checkForced(nemesis.Schedule{line}, l.open.Servers)
}

// Add appends a line to the script, and lets it happen at about the next whole millisecond, or at once after Hurry.
// Each line has an instant of its own.
func (l *liveRun) Add(e nemesis.Entry) error {
	if err := l.plan(e); err != nil {
		return err
	}
	return l.Advance(l.now+1, nil)
}

// plan is Add up to the instant of the line, which has not happened yet.
func (l *liveRun) plan(e nemesis.Entry) error {
	begin := l.base.faultsBegin()
	if l.now.Sub(0)+(experiment.Script{e}).End()+time.Second > experiment.MaxLength {
		return experiment.ErrTooLong
	}
	if err := l.admit(experiment.StartingAt(e, l.now.Sub(0)-begin)); err != nil {
		return err
	}

	needsForesight := l.needsForesight(e)
	var do sim.Action = postponed(e.Do, begin)
	if l.isBrief {
		do = l.runner.watched(do, len(l.script))
	}
	for at, retry := l.nextInstant(); ; at = at.Add(retry) {
		if err := l.Advance(at, nil); err != nil {
			return err
		}
		if needsForesight || e.When.Waits() || l.runner.world.Plan(at, do) {
			break
		}
	}

	line := experiment.StartingAt(e, l.now.Sub(0)-begin)
	scheduled := l.base.Postpone(nemesis.Schedule{line})
	if needsForesight || e.When.Waits() && !l.runner.world.PlanWait(scheduled.Planned()[0]) {
		return l.addWithForesight(line)
	}
	l.extendScript(line)
	r := l.runner // its reruns need the schedule
	r.origin.schedule = append(r.origin.schedule, scheduled...)
	r.Host.Run.exits.schedule = r.origin.schedule
	return nil
}

// admit counts a further line, and returns an error if no case could have it.
func (l *liveRun) admit(line nemesis.Entry) error {
	if err := l.size.Add(line); err != nil {
		return err
	}
	if line.Do.Takes()&(nemesis.TakesDurable|nemesis.TakesWall) == 0 { // no other line is limited by earlier ones
		return nil
	}

	if err := l.runner.names(l.open).Check(nemesis.Schedule{line}); err != nil {
		return err
	}
	_, err := l.damage.With(l.now.Sub(0)-l.base.faultsBegin(), line)
	return err
}

// extendScript appends lines that admit or the plan has vouched for.
func (l *liveRun) extendScript(lines ...nemesis.Entry) {
	l.script = append(l.script, lines...)
	l.damage, _ = l.damage.With(l.now.Sub(0)-l.base.faultsBegin(), lines...)
}

// addWithForesight appends a line to the script, and continues in a world that has had it from its start.
func (l *liveRun) addWithForesight(line nemesis.Entry) error {
	script, damage := l.script, l.damage
	l.extendScript(line)

	// The system may refuse the line, as Raft with other quorums refuses a change of the membership. The steps so far
	// must still be judged, so the line leaves the script.
	if err := refusalOf(func() { l.caseEndingAt(experiment.MaxLength) }); err != nil {
		l.script, l.damage = script, damage
		return err
	}
	if line.When.Waits() {
		l.awaited = append(l.awaited, subjectOf(line.When))
	}
	return l.repeatPast()
}

func subjectOf(when sim.Trigger) sim.Trigger { return sim.Trigger{Mark: when.Mark, State: when.State} }

// needsForesight reports whether a world must have a line from its start. For example, it can restore a disk only if it
// has made a backup, and it follows the written values only if some fault aims by them.
func (l *liveRun) needsForesight(e nemesis.Entry) bool {
	fault, _ := classify.Fault(e.Do)
	_, rewinds := fault.(sim.Rewinder)
	isNewWait := e.When.Waits() && !slices.Contains(l.awaited, subjectOf(e.When))
	if rewinds || isNewWait || e.When.Mark == nemesis.MarkTurn {
		return true
	}
	line := l.runner.forecast(nemesis.Schedule{e})
	run := &l.runner.Host.runConditions
	isFirstProvocation := line.takes&^run.takes&nemesis.TakesCause != 0
	addsChecks := line.needs&^run.needs != 0 || line.forces && !run.forces
	return (line.aims.minority && !run.aims.minority) || isFirstProvocation || addsChecks
}

// repeatPast replaces the world by one that has had the last line from its start.
//
// The backup for a restored disk is no event, but it has a place in the order of its instant. If events are due at that
// instant too, as the polls of all desks are at each half second, the chooser is offered a larger tie, and the past
// goes differently. The backup then moves to the next nanosecond.
func (l *liveRun) repeatPast() error {
	const maxShifts = 3
	now := l.now
	past := l.View().Digest()
	line := &l.script[len(l.script)-1]
	_, needsBackup := diskTime(line.Do)

	for shifts := 0; ; shifts++ {
		l.Close()
		if err := l.bootAndReach(now); err != nil {
			return err
		}

		if l.View().Digest() == past {
			return nil
		}
		if !needsBackup || shifts == maxShifts {
			return l.errOfOtherPast()
		}
		line.Do = postponed(line.Do, time.Nanosecond)
	}
}

// errOfOtherPast returns the error for a line with which the earlier steps do not repeat.
func (l *liveRun) errOfOtherPast() error {
	remedy := "test it without steps, with scenarios.Hunt and Scenario.WithFaults"
	type preparer interface {
		PreparingSetting() (name, value string, ok bool)
	}
	if system, isPreparer := l.runner.Host.Run.Reuse.(preparer); isPreparer {
		if name, value, ok := system.PreparingSetting(); ok {
			remedy = fmt.Sprintf("give the scenario WithSetting(%q, %q)", name, value)
		}
	}
	return errors.New("a run must be prepared for this step from its start, and the earlier steps then go " +
		"differently; " + remedy)
}

// bootAndReach makes a new world, and runs it until the given time without showing it to the test.
func (l *liveRun) bootAndReach(now sim.Time) error {
	l.lookouts.isMuted = true
	defer func() { l.lookouts.isMuted = false }()
	if err := l.boot(); err != nil {
		return err
	}
	l.resumeSelections()
	return l.Advance(now, nil)
}

// Steps returns the number of lines in the script so far.
func (l *liveRun) Steps() int { return len(l.script) }

// Effects returns the effect of each fault in a run of Judge with Options.Coverage or Options.Story. It leaves out
// those of the plan, since a random fault that misses is no mistake of the test.
func (l *liveRun) Effects(r *Report) []experiment.Effect {
	// The role of a single server is no guess, and neither is that of the holder of a lease.
	needsLeader := len(l.runner.servers) > 1 && l.runner.Host.Run.lease == nil

	type line struct {
		when sim.Trigger
		text string
	}
	steps := map[line]int{}
	for step, e := range slices.Backward(l.base.Postpone(nemesis.Schedule(l.script))) {
		if !classify.IsCall(e) {
			steps[line{e.When, e.Do.String()}] = step
		}
	}

	var effects []experiment.Effect
	for _, effect := range r.effects() {
		e := r.Schedule[effect.Step]
		if l.isPlanned(e.When, e.Do) {
			continue
		}
		step, isStep := steps[line{e.When, e.Do.String()}]
		if !isStep { // the final recovery is no step
			continue
		}
		effect.Step = step
		effect.IsLeaderless = effect.IsLeaderless && needsLeader
		effects = append(effects, effect)
	}
	return effects
}

// Judge gives the verdict on the script as a case: with the recovery, the probes, the final reads and all judges. It
// returns an error if the run of that case lacks the events of the live one, and has no violation.
//
// A brief run has the verdict of its own recovery only if that is valid. Otherwise the full wait decides, so that the
// seed alone repeats the failure. A violation that only the short wait shows still counts.
func (l *liveRun) Judge(o Options) (*Case, *Report, error) {
	end := max(l.now.Sub(0)-l.base.faultsBegin(), l.script.End(), l.swept.End())
	if !l.isBrief || o.Story || o.Watch != nil {
		return l.judgeFully(end, o)
	}

	l.isBrief = false
	brief, first := l.proceed(end, o)
	if first != nil && first.Verdict == checker.Valid {
		return brief, first, nil
	}
	c, report, err := l.judgeFully(end, o)
	fails := func(r *Report) bool { return r != nil && AnswerOf(r) == NewViolation }
	if err == nil && fails(first) && !fails(report) {
		l.violation = first.Violations[0]
		return l.judgeAs(brief, o)
	}
	return c, report, err
}

// judgeFully is Judge with the full wait, for a script that ends just after the given time.
func (l *liveRun) judgeFully(end time.Duration, o Options) (*Case, *Report, error) {
	c, report, err := l.judgeAs(l.caseEndingAfter(end), o)

	// A world forgets a datagram that would arrive after its time limit, so a full queue may lose another one than in
	// the live run. A later end keeps them all. It costs idle time, so it is only the second try.
	if delay := l.script.LongestDelay(); err != nil && delay > 0 {
		return l.judgeAs(l.caseEndingAfter(min(end+delay, experiment.MaxLength-time.Millisecond)), o)
	}
	return c, report, err
}

// judgeAs is Judge by a new run of c, which has the script.
func (l *liveRun) judgeAs(c *Case, o Options) (*Case, *Report, error) {
	probe := &digestProbe{until: l.latest.event, next: o.Watch}
	o.Watch = probe
	report, err := c.Run(o)
	if err != nil {
		return nil, nil, err
	}
	if probe.digest != l.latest.digest {
		if err := c.Repeats(report); err != nil {
			return nil, nil, err
		}
		// A violation may have ended the script before the last event of the steps. Its case repeats in any event.
		if report.Verdict != checker.Invalid {
			return nil, nil, fmt.Errorf("%s: the steps do not repeat as a script; the system must not depend on "+
				"Run.Healed or Run.Drift, or keep state between runs", c.Name())
		}
	}
	if l.violation != nil && report.Verdict != checker.Invalid {
		return nil, nil, fmt.Errorf("%s: the steps have a violation that their script lacks: %w", c.Name(), l.violation)
	}
	l.dropPlannedNotices(report)
	return c, report, nil
}

// digestProbe records the digest of a run at its last event, up to the event with the number until. The final digest
// of a live run would not do, since it also covers the messages that were lost after that event.
type digestProbe struct {
	until, event uint64
	digest       sim.Digest
	// next, if not nil, sees each step after the probe. A run has room for only one observer in Options.Watch.
	next sim.Observer
}

// Observe implements [sim.Observer].
func (p *digestProbe) Observe(v sim.View, s *sim.StepInfo) error {
	if p.event < s.Seq && s.Seq <= p.until {
		p.event = s.Seq
		p.digest = v.Digest()
	}
	if p.next == nil {
		return nil
	}
	return p.next.Observe(v, s)
}

// SeesDependencies makes the world show the events of dependencies too.
func (*digestProbe) SeesDependencies() {}
