package harness

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"schism/checker"
	"schism/checker/model"
	"schism/nemesis"
	"schism/scenarios/internal/cases/recorded"
	"schism/sim"
)

// A run passes a panic or an exit of a whole program that is a known finding: the server starts again, and the run is
// judged. Otherwise a frequent known bug would hide all others.
//
// A case must not depend on Scenario.Known, which changes. So recorded.KnownExits lists the IDs that it passes, and
// it passes no others. A number after an ID limits how often, for a run that later fails with that same ID:
//
//	setting known-exits panic:main.metrics exit:main.load 2

// asListed is the value of that setting in a case that was drawn, and has not been run yet.
const asListed = "as-listed"

// recentExit is the time after its restart for which a server still counts as kept down, since it may exit again.
const recentExit = 2 * time.Second

// hopelessExits is the number of known exits after the last fault from which a server is not expected to recover.
const hopelessExits = 5

// passedExit is a known panic or exit that has not ended its run.
type passedExit struct {
	violation *sim.Violation
	// finding is nil if the run has passed the exit because its case lists the ID.
	finding *KnownFinding
	// restart is the time at which the server starts again, or 0 if it has kept running.
	restart sim.Time
}

// exitLog decides which exits a run passes, and records them.
type exitLog struct {
	scenario *Scenario
	seed     uint64
	schedule nemesis.Schedule
	// listed is set if Scenario.Known decides. Otherwise allowed holds the words of the case's setting.
	listed  bool
	allowed []string
	passed  []passedExit
	// endsEarly ends the run once a known finding keeps a server down. Its recovery would not be judged, and minutes
	// of waiting can cost as much as ten other runs.
	endsEarly bool
}

// newExitLog returns the log for a run of s. given holds the settings of its case, and is nil if it has no case.
func newExitLog(s *Scenario, given []Setting) exitLog {
	switch value, isGiven := valueOf(given, recorded.KnownExits); {
	case given == nil, value == asListed:
		return exitLog{scenario: s, listed: s.passesExits()}
	case isGiven:
		return exitLog{scenario: s, allowed: strings.Fields(value)}
	}
	return exitLog{scenario: s}
}

// passesExits reports whether a known finding of s can restart a server. A system that assumes lasting processes may
// lose its guarantees by a restart, so its runs end at the finding.
func (s *Scenario) passesExits() bool {
	isExit := func(k KnownFinding) bool { return hasPrefix(k.ID, "panic:", "exit:", "fatal:") }
	return s.System.isWholeProgram() && s.System.Assumes&nemesis.TakesProcesses == 0 &&
		slices.ContainsFunc(s.Known, isExit)
}

func hasPrefix(text string, prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(text, prefix) })
}

// PassExit reports whether the run continues after v, a panic or an exit of the server v.Node in the current step. If
// so, the caller must start the server again after the duration down, which is 0 for a server that keeps running.
// It is exported for schism's own packages only.
func PassExit(r *Run, v *sim.Violation, down time.Duration) bool {
	view := r.stage.view
	log := &r.exits
	v.At = view.Now()
	v.Seq = view.Seq()
	exit := passedExit{violation: v}
	if down > 0 {
		exit.restart = v.At.Add(down)
	}
	if log.listed {
		exit.finding = r.findingSoFar(v)
	}
	isSurveyed := r.promises != nil && r.promises.PassesExit != nil && r.promises.PassesExit(v)
	if exit.finding == nil && !log.allows(v.ID) && !isSurveyed {
		return false
	}
	log.passed = append(log.passed, exit)
	return true
}

// allows reports whether the case of the run passes one more exit with the given ID.
func (l *exitLog) allows(id string) bool {
	i := slices.Index(l.allowed, id)
	if i < 0 || i == len(l.allowed)-1 {
		return i >= 0
	}
	limit, err := strconv.Atoi(l.allowed[i+1])
	return err != nil || countExits(l.passed, id) < limit
}

func countExits(passed []passedExit, id string) (n int) {
	for _, e := range passed {
		if e.violation.ID == id {
			n++
		}
	}
	return n
}

// downAfter reports whether a passed exit has kept a server down at any time after t.
func (l *exitLog) downAfter(t sim.Time) bool {
	return slices.ContainsFunc(l.passed, func(e passedExit) bool { return e.restart > max(t, 0) })
}

// isHopeless reports whether a server is down at the time now, after at least hopelessExits exits since healed.
func (l *exitLog) isHopeless(healed, now sim.Time) bool {
	return slices.ContainsFunc(l.passed, func(last passedExit) bool {
		if last.restart <= now {
			return false
		}
		exits := 0
		for _, e := range l.passed {
			if e.violation.Node == last.violation.Node && e.violation.At >= healed && e.restart > 0 {
				exits++
			}
		}
		return exits >= hopelessExits
	})
}

// waitsInVain reports whether the run only waits for a server that a known finding keeps down. The clients must have
// finished, so that the final reads of the other servers are still judged.
func (r *Run) waitsInVain(v sim.View) bool {
	log := &r.exits
	if !log.endsEarly || !log.isHopeless(r.Healed, v.Now()) {
		return false
	}
	return allDone(v) || (r.stage.turns.areWaiting && r.stage.othersDone())
}

// needsAllServers reports whether the check with the given ID can fail merely because a server is down.
func needsAllServers(id string) bool {
	return hasPrefix(id, checker.LivenessCheck, "service-") ||
		slices.Contains([]string{checker.ConvergenceCheck, "not-ready", "settled"}, id)
}

// restsOnFinalReads reports whether j may have failed because a server had no time to catch up. The weak levels of a
// workload judge the final reads, and have the same ID for that as for wrong answers.
func restsOnFinalReads(j Judgement) bool {
	isFinal := func(op sim.Op) bool {
		in, _ := op.Input.(model.Request)
		return in.Server != ""
	}
	isLevel := strings.HasPrefix(j.Check, checker.LevelCheck(""))
	return isLevel && (len(j.Core) == 0 || slices.ContainsFunc(j.Core, isFinal))
}

// isDownAtFinalReads reports whether a passed exit has kept a server down after the faults, and so late that the server
// has had less than the time of the final reads to catch up.
func (run *Run) isDownAtFinalReads(r *Report) bool {
	return run.exits.downAfter(max(run.Healed, r.End.Add(-run.stage.window)))
}

// excuseExits removes the failures from the report of a finished run that a server may have caused which a known
// finding kept down. It reports whether too little is left for a verdict.
func (run *Run) excuseExits(r *Report) (unjudged bool) {
	log := &run.exits
	if v := r.Violation; v != nil {
		return needsAllServers(v.ID) && log.downAfter(v.At.Add(-recentExit))
	}
	if !log.downAfter(run.Healed) {
		return false
	}
	left := slices.DeleteFunc(slices.Clone(r.Judgements), func(j Judgement) bool {
		switch {
		case j.Verdict == checker.Valid:
			return false
		case restsOnFinalReads(j) && run.isDownAtFinalReads(r):
			unjudged = true
			return true
		}
		return needsAllServers(j.Check)
	})
	if len(left) == len(r.Judgements) {
		return false
	}
	r.notice("the recovery after the faults is not judged if a known finding keeps a server down")
	r.conclude(left)
	return len(left) == 0 || unjudged && r.Verdict != checker.Invalid
}

// concludeKnown matches the violations of r with the known findings. It also adds the first exit that the run has
// passed because of Scenario.Known, so that hunts count a run without any other violation.
func (run *Run) concludeKnown(r *Report) {
	log := &run.exits
	r.passed = log.passed
	isUnjudged := run.excuseExits(r)
	if isUnjudged {
		r.beginAnew(nil)
	}
	r.matchKnown(run.settings)

	switch {
	case log.listed && len(log.passed) > 0:
		first := metViolation{Violation: log.passed[0].violation, source: ofExit, known: log.passed[0].finding}
		if isUnjudged { // this exit is the reason why there is no other verdict, as if it had ended the run
			first.source = ofRun
		}
		r.add(first)
	case isUnjudged:
		r.withhold(settledCheck, "a known finding has kept a server down")
	}
}

// noteUnlisted adds notices for the known violations that are not the result of the run.
func (r *Report) noteUnlisted() {
	for _, e := range r.passed {
		if r.Known == nil || r.ID() != e.violation.ID || r.Violations[0].Place != e.violation.Place {
			r.noteContinued(e.violation)
		}
	}
	isRule := func(m metViolation) bool { return m.source == ofRule }
	if i := slices.IndexFunc(r.met, isRule); i >= 0 && r.Verdict == checker.Unknown {
		r.noteContinued(r.met[i].Violation)
	}
}

// noteContinued adds a notice about a known violation that is not the result of the run.
func (r *Report) noteContinued(v *sim.Violation) {
	text := "a run has continued after the known finding " + v.ID
	if v.Place != "" {
		text += " at " + v.Place
	}
	r.notice(text)
}

// isPassedExit reports whether the violation of r is an exit that the run has passed.
func (r *Report) isPassedExit() bool {
	return len(r.passed) > 0 && len(r.Violations) > 0 && r.Violations[0] == r.passed[0].violation
}

// passesListedExits reports whether c was drawn, and so passes the exits that Scenario.Known lists.
func (c *Case) passesListedExits() bool { return c.states(recorded.KnownExits, asListed) }

// listOwnExits makes c pass the exits that its run r has passed, whatever Scenario.Known lists.
func (c *Case) listOwnExits(r *Report) {
	c.dropSetting(recorded.KnownExits)
	var words []string
	for _, e := range r.passed {
		id := e.violation.ID
		if r.isPassedExit() || slices.Contains(words, id) {
			continue
		}
		words = append(words, id)
		if id == r.ID() {
			words = append(words, fmt.Sprint(countExits(r.passed, id)))
		}
	}
	if len(words) > 0 {
		c.Settings = append(c.Settings, Setting{Name: recorded.KnownExits, Value: strings.Join(words, " ")})
	}
}
