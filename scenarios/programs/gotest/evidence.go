package gotest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"schism/scenarios/programs/internal/solo"
	"schism/sim/printable"
)

// evidence holds what the runs of a call have shown about a case.
//
// That a variant lacks the failure proves little: the test may have skipped itself, or another failure may have ended
// it before the line. So each variant without the failure counts as cleared, skipped or doubtful, or as none of them if
// its run has simply not had the subtest.
type evidence struct {
	tried, cleared, skipped, doubtful int
	// hasHitTarget is set once a variant has paused a goroutine for a [target]. Without that, a pass says nothing.
	hasHitTarget bool
	// shownBy is the first variant that has shown the known failure, or that has failed in a regression case; or 0.
	shownBy uint64
	// found holds the findings of the known failure, and seeds counts the seeds that have one.
	found []*failure
	seeds int
	// hasWorsened is set if the known failure was flaky, and now occurs in every seed. It then fails its test.
	hasWorsened bool
}

// isAbsent reports whether all variants of c have run without its failure.
func (c *savedCase) isAbsent() bool { return c.tried == c.variants && c.shownBy == 0 }

// isGone reports whether the failure of c is gone, as far as this call can tell.
func (c *savedCase) isGone() bool {
	return c.isAbsent() && c.cleared > 0 && c.doubtful == 0 && c.found == nil
}

// setKnownAside replaces the known failures of an attempt by findings that fail no test, and counts them.
func setKnownAside(a *attempt) {
	var counted []*savedCase
	for i, f := range a.findings {
		if f.known == nil {
			continue
		}
		for _, c := range f.known {
			seeds := 0
			if f.run.test.saved == nil && !slices.Contains(counted, c) {
				seeds = 1
				counted = append(counted, c)
			}
			c.seeds += seeds
			c.found = addFailure(c.found, f, seeds)
		}
		excused := *f
		excused.status = known
		a.findings[i] = &excused
	}
}

// addVariant adds an attempt of the test t of a case. The results that matter become those of its host, and the others
// are removed from a.
func (s *suite) addVariant(t *test, a *attempt) {
	c := t.saved
	c.tried++
	s.weigh(c, a)
	a.findings = slices.DeleteFunc(a.findings, func(f *finding) bool { return s.isBesideThePoint(t, f) })
	for _, f := range a.findings {
		isBack := c.fixed && f.test.name == c.test && f.status.isFailure()
		if c.shownBy == 0 && (isBack || slices.Contains(f.known, c)) {
			c.shownBy = a.seed
			t.stopped.Store(true)
		}
		if f.status >= known {
			t.host.addOfVariant(f)
		}
	}
}

// isBesideThePoint reports whether f, a finding in a variant of t, may exist only because the case has brought other
// flags than the call has. A user who passes -leaks none has not asked for the leaks of a test that has a case, for
// example. The failure of the case itself always counts.
func (s *suite) isBesideThePoint(t *test, f *finding) bool {
	c := t.saved
	if t.options.together && !s.together && topLevel(f.test.name) != topLevel(c.test) {
		return true
	}
	dependsOnFlags := f.kind == assertion || f.kind == leak || f.kind == hang
	if t.options.runRules == s.runRules || !f.status.isFailure() || !dependsOnFlags {
		return false
	}
	return !s.resembles(c, f) && (f.test.name != c.test || !s.sources.isAt(c.symptom, f))
}

// weigh counts a variant of c as cleared, skipped or doubtful.
func (s *suite) weigh(c *savedCase, a *attempt) {
	var own []*finding
	skips, hasOtherResult := false, false
	for _, f := range a.findings {
		if f.test.name == c.test {
			own = append(own, f)
		}
		if f.status == skipped {
			skips = skips || strings.HasPrefix(c.test+"/", f.test.name+"/")
		}
		hasOtherResult = hasOtherResult || f.status > passed
	}
	// The failure is not gone if it merely needs a pause now. One that needs a long pause says nothing, though.
	isExcused := slices.ContainsFunc(a.excused, func(f *finding) bool {
		return f.test.name == c.test && longest(f.before).Delay <= countedPause && s.sources.matches(c.symptom, f)
	})
	mayBeItself := slices.ContainsFunc(own, func(f *finding) bool {
		return f.status.isFailure() && f.kind == c.symptom.kind
	})
	isCleared := slices.ContainsFunc(own, func(f *finding) bool { return s.hasRunPast(c, f) })
	switch {
	case isCleared:
		c.cleared++
	case skips:
		c.skipped++
	}
	if isExcused || mayBeItself || !isCleared && !skips && hasOtherResult {
		c.doubtful++
	}
}

// hasRunPast reports whether the test of c, which has the finding f, has got far enough to show the failure of c.
func (s *suite) hasRunPast(c *savedCase, f *finding) bool {
	y := c.symptom
	if y.kind == leak { // leaks are not looked for in a run with a failure
		return f.status == passed && f.run.End == solo.Succeeded
	}
	if f.status != known && !f.status.isFailure() {
		return f.status == passed
	}
	var stop location
	switch t := f.test; {
	case f.blamed && f.kind != assertion && f.kind != dataRace || f.isExit:
		stop = f.location
	case t.stop != nil:
		stop = location{t.stop.Text, t.stop.File}
	default:
		return t.end != nil
	}
	if y.kind != assertion || y.Function == "" || s.sources.siteOf(stop).Function != y.Function {
		return false
	}
	_, line := splitPlace(s.sources.placeOf(y, stop))
	_, stopLine := splitPlace(stop.place)
	return 0 < line && line < stopLine
}

// interpret gives c the reason for which its variants say nothing, if they do.
func (s *suite) interpret(c *savedCase) {
	// The variants of -case are the seeds of the call, and have their own report.
	isShown := c == s.shownCase && !s.tests[0].hasFailed
	remove := "; remove the cause, which " + s.Format("-case", c.file) + " shows"
	switch {
	case c.tried == 0 && !isShown || c.shownBy != 0 || c.unchecked != "":
	case c.missingVariables != nil:
		c.unchecked = "it was saved with variables that the call lacks; pass " +
			strings.Join(envFlags(c.missingVariables), " ")
	case isShown:
		if c.fixed && s.tests[0].seeds >= c.variants {
			c.unchecked = c.missedTargets()
		}
	case c.tried < c.variants:
		c.unchecked = "other results have ended its variants after " + printable.Count(c.tried, "run") + remove
	case c.cleared > 0 && c.fixed:
		c.unchecked = c.missedTargets()
	case c.cleared > 0 || c.found != nil:
	case c.doubtful > 0:
		c.unchecked = c.test + " has passed in none of its variants" + remove
	case c.skipped > 0 && (s.short || !c.fixed): // -short selects tests, as -skip does
		c.leftOut = c.test + " skips itself"
	case c.skipped > 0:
		c.unchecked = c.test + " skips itself; let it run, or pass -skip " + s.Quote(skipping([]string{c.test}, ""))
	default:
		c.gone = "the subtest " + c.test
	}
}

// concludeCase returns the lines about c at the end of its package.
func (s *suite) concludeCase(c *savedCase) (lines []string) {
	if c.hasWorsened {
		const format = "worse: %s has %s in all %d seeds, but passed %v when %s was saved; " +
			"look for a new bug, or accept it with -save"
		return []string{fmt.Sprintf(format, c.test, c.found[0].example.symptom(), c.seeds, c.rate, c.file)}
	}
	if c.found != nil {
		where := printable.Count(c.seeds, "seed")
		if c.seeds == 0 {
			where = "a variant"
		}
		f := c.found[0].example
		lines = append(lines, fmt.Sprintf("known: %s has %s in %s; see %s", f.test.name, f.symptom(), where, c.file))
		if s.isReplay { // the user may have pasted the replay command of the failure
			lines = append(lines, "    for its report, use -case "+printable.ShellWord(c.file)+" in place of -seed")
		}
	}
	const repair = "write its new name into the file, or delete that"
	var line string
	switch {
	case c.leftOut != "" && (s.verbose || s.json):
		line = fmt.Sprintf("left out: %s, since %s", c.file, c.leftOut)
	case c.gone != "" && c.fixed:
		line = fmt.Sprintf("stale: %s needs %s, which is gone; %s", c.file, c.gone, repair)
	case c.gone != "" && c.found != nil:
		line = fmt.Sprintf("warning: %s needs %s, which is gone; -save renews it", c.file, c.gone)
	case c.gone != "":
		line = fmt.Sprintf("warning: %s needs %s, which is gone; %s", c.file, c.gone, repair)
	case c.unchecked != "" && c.fixed:
		line = fmt.Sprintf("no verdict: %s was not checked, since %s", c.file, c.unchecked)
	case c.unchecked != "":
		line = fmt.Sprintf("warning: %s was not checked, since %s", c.file, c.unchecked)
	case c.fixed && c.shownBy != 0:
		line = fmt.Sprintf("regression: %s fails in variant %d of %s", c.test, c.shownBy, c.file)
	case c.fixed || !c.isAbsent() || c.leftOut != "" || s.save && (c.found != nil || c.isGone()):
		return lines
	case c.found != nil:
		line = fmt.Sprintf("warning: the variants of %s no longer show its failure; -save renews them", c.file)
	case c.isGone():
		line = fmt.Sprintf("warning: %s no longer shows its failure; if that is fixed, -save makes it a regression "+
			"case; or delete it", c.file)
	default:
		line = fmt.Sprintf("warning: %s no longer shows its failure, but other results may hide it in %d of its "+
			"variants; if it is fixed, write \"state fixed\" into the file", c.file, c.doubtful)
	}
	return append(lines, line)
}

// concludeCases prints the results of the cases.
func (s *suite) concludeCases() {
	for _, c := range slices.Concat(s.cases, s.misplaced) {
		s.interpret(c)
		if c.cleared > 0 { // its variants may be the only runs of this shard
			s.activity = tested
		}
		s.out.packageOutput(strings.Join(s.concludeCase(c), "\n"))
	}
}

// countCases returns the parts of a package's last line that are about its cases, and the status that the package has
// at least because of them. Only a regression case that has passed, or that the call has left out, allows a pass.
func (s *suite) countCases() (parts []string, least status) {
	var clean, stale, unchecked, leftOut int
	for _, c := range slices.Concat(s.cases, s.misplaced) {
		switch {
		case c.leftOut != "":
			leftOut++
		case !c.fixed:
		case c.gone != "":
			stale++
			least = failed
		case c.unchecked != "":
			unchecked++
			least = max(least, inconclusive)
		case c.shownBy != 0: // even if its test is not simulated, by the seeds
			least = max(least, late)
		case c.isAbsent():
			clean++
		}
	}
	add := func(n int, noun, predicate string) {
		if n > 0 {
			parts = append(parts, printable.Count(n, noun)+predicate)
		}
	}
	add(clean, "regression case", " passed")
	add(unchecked, "regression case", " not checked")
	add(stale, "stale case", "")
	add(leftOut, "case", " left out")
	add(s.furtherFailures, "further failure", " in variants")
	if s.furtherFailures > 0 {
		least = failed
	}
	return parts, cmp.Or(least, passed)
}
