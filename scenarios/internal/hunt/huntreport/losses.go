package huntreport

import (
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/hunt/result"
	"schism/sim/printable"
)

// A hunt tests its own checks. A passing run proves little if a lost update would have passed too, and a weak level, a
// wide promise or a known finding can each bring that about. So the hunt plants a loss in a copy of the history of each
// passing or known run of a ready workload, and judges that copy as it has judged the run.
//
// This tests the judge, and not the search: it cannot show that the faults would have provoked a loss. A judge of the
// user's never gets such a copy, so the hunt tests the workload's own judge in its place, and says so.

// plantLoss returns the tally of the run r, which is valid or known. It returns nil unless r has a ready workload. The
// runner of r must not have made another run since.
func plantLoss(r *harness.Report) promise.Tally {
	run := harness.ReadyRunOf(r)
	if run == nil {
		return nil
	}
	t := promise.ClassTally{Class: run.Class(), Runs: 1, IsWrapped: run.IsWrapped}
	owed := run.Enforced()
	switch {
	case !run.IsJudged():
		// The run may have ended before its faults. If it counted as a run without faults, that class could fill up
		// with the early ends of all other classes.
		t.Class = max(t.Class, run.Planned)
		t.Unjudged = 1
	case owed.Level == promise.Convergent:
		t.Unchecked = 1
	case !run.RestsOnOwnJudge():
		t.Untested = 1
		if corpus.IsRefuted(r) && hidesEveryLoss(r.Known, t.Class, r) { // the run itself shows that the test is blind
			t.Untested = 0
			t.Hidden = 1
			t.BlindedBy = r.Known.ID
		}
	default:
		if planted := run.WithLoss(); planted != nil {
			countLoss(&t, r, planted, owed)
		} else if corpus.IsRefuted(r) {
			// A server that deletes all its data leaves nothing to remove. The run has the loss already.
			countLoss(&t, r, r, owed)
		}
	}
	return promise.Tally{t}
}

// countLoss adds the result of a planted loss to t. r is the report of the run, and planted that of the copy.
func countLoss(t *promise.ClassTally, r, planted *harness.Report, owed promise.Promise) {
	switch {
	case harness.AnswerOf(planted) == harness.NewViolation:
		t.Shown = 1
	case corpus.IsRefuted(planted):
		t.Hidden = 1
		t.HiddenBy = planted.Known.ID
		if hidesEveryLoss(planted.Known, t.Class, r) {
			t.BlindedBy = planted.Known.ID
		}
	case planted.Known != nil && len(planted.Judgements) == 0: // a known exit has kept a server down
		t.Unjudged = 1
	case planted.Verdict == checker.Unknown:
		t.Undecided = 1
	case owed.AllowsLoss():
		t.Excused = 1
	default:
		t.Accepted = 1
	}
}

// lossSubkinds lists the subkinds with which a known finding matches the violation of a lost update. A finding for
// another one, such as diverged, hides a loss only in the runs that have its own violation as well.
var lossSubkinds = []string{"", "lost", "order"}

// hidesEveryLoss reports whether the known finding k, which has hidden the loss that was planted in the run r, is
// certain to hide a loss in any other run of the class. Then one run proves the hunt blind. For any other finding the
// counts decide; see leastHiddenInClass.
func hidesEveryLoss(k *harness.KnownFinding, class promise.Class, r *harness.Report) bool {
	hasOtherSizes := slices.ContainsFunc(r.Scenario.System.Sizes, func(n int) bool { return n != k.Servers })
	isNarrow := k.Detail != "" || k.If != nil || len(k.Settings)+len(k.Marks)+len(k.NodeMarks) > 0 ||
		k.Takes&^class.Needs() != 0 || k.Servers != 0 && hasOtherSizes
	return promise.IsWrongAnswer(k.ID) && slices.Contains(lossSubkinds, k.Subkind) && !isNarrow
}

// leastUnjudged is the number of runs of a class from which it has no verdict if known findings have ended them all.
const leastUnjudged = 10

// A hunt has no verdict if known findings have hidden this many planted losses, and none has shown: in one class of
// faults, or in all of them together. Fewer prove nothing, since a narrow finding may match all runs of a short hunt.
const (
	leastHiddenInClass = 10
	leastHiddenInAll   = 5
)

// blindingFinding returns the ID of a known finding that would hide every loss in the runs of c, or "".
func (s *systemRuns) blindingFinding(c promise.ClassTally) string {
	var shown, hidden int
	for _, other := range s.sum.Losses {
		shown += other.Shown
		hidden += other.Hidden
	}
	isMeasured := c.Hidden >= leastHiddenInClass || shown == 0 && hidden >= leastHiddenInAll
	haveAllRun := len(s.tallies) == len(s.scenarios)
	switch {
	case c.Shown > 0:
		return ""
	case s.allList(c.BlindedBy):
		return c.BlindedBy
	case isMeasured && (haveAllRun || s.allList(c.HiddenBy)):
		return c.HiddenBy
	}
	return ""
}

// blindness returns the reason why the hunt could not have seen a loss in some class of faults, or "".
func (s *systemRuns) blindness() string {
	for _, c := range s.sum.Losses {
		switch id := s.blindingFinding(c); {
		case id != "":
			return fmt.Sprintf("with %s, the known finding %s hides every lost update (%d of %d planted). Remove it, "+
				"and state in Workload.Promises what the documentation of the system allows%s", c.Class, id,
				c.Hidden, c.Hidden, orAssume(c.Class))
		case c.Unjudged == c.Runs && c.Runs >= leastUnjudged:
			return fmt.Sprintf("with %s, known findings kept each of %d runs from being judged. Fix their bugs%s",
				c.Class, c.Runs, orAssume(c.Class))
		}
	}
	return ""
}

// orAssume returns the end of an advice: the way to leave out the faults of a class. There is none for the milder
// classes, since a test without them would leave out the crashes too.
func orAssume(class promise.Class) string {
	if classify.AssumptionOf(class) == 0 {
		return ""
	}
	return "; or leave these faults untested: " + promise.AssumeLine(classify.AssumptionOf(class))
}

// allList reports whether every scenario of the system lists a known finding with the given ID. If one does not, its
// runs can show a loss, although this part of the hunt may not have reached it.
func (s *systemRuns) allList(id string) bool {
	return !slices.ContainsFunc(s.scenarios, func(scenario *harness.Scenario) bool {
		return !slices.ContainsFunc(scenario.Known, func(k harness.KnownFinding) bool { return k.ID == id })
	})
}

// plantedLosses returns the part of a result that describes the planted losses of each system.
func (r *HuntReport) plantedLosses() *result.Result {
	res := new(result.Result)
	systems := slices.DeleteFunc(r.systems(), func(s *systemRuns) bool { return len(s.sum.Losses) == 0 })
	for _, s := range systems {
		prefix := ""
		if len(systems) > 1 {
			prefix = s.name + ": "
		}
		if figure := s.lossFigure(); figure != "" {
			res.Figures = append(res.Figures, prefix+figure)
			if !slices.ContainsFunc(s.sum.Losses, isAlwaysExcused) { // other low counts have their notices
				res.Statistics = append(res.Statistics, prefix+figure)
			}
		}
		if s.hasUserJudge() {
			res.NotTested = append(res.NotTested,
				prefix+"whether your own Judge reports a lost update: it only gets histories that have happened")
		}
		for _, text := range s.lossNotices() {
			res.Notices = append(res.Notices, prefix+text)
		}
		for _, text := range s.untestedClasses() {
			res.NotTested = append(res.NotTested, prefix+text)
		}
	}
	return res
}

// isAlwaysExcused reports whether a promise has excused losses in the runs of c, and none would have shown.
func isAlwaysExcused(c promise.ClassTally) bool { return c.Excused > 0 && c.Shown == 0 }

// hasUserJudge reports whether the user has wrapped or replaced the judge of the workload.
func (s *systemRuns) hasUserJudge() bool {
	return slices.ContainsFunc(s.sum.Losses, func(c promise.ClassTally) bool { return c.IsWrapped })
}

// lossFigure returns the line that counts the runs which would have shown a loss, or "" if no run was tested.
func (s *systemRuns) lossFigure() string {
	var counts []string
	for _, c := range s.sum.Losses {
		if tested := c.Runs - c.Untested; tested > 0 {
			counts = append(counts, fmt.Sprintf("%d of %d with %s", c.Shown, tested, c.Class))
		}
	}
	switch {
	case counts == nil:
		return ""
	case s.hasUserJudge():
		return "runs in which the workload's own judge would have shown a lost update: " + strings.Join(counts, ", ")
	}
	return "runs in which a lost update would have shown: " + strings.Join(counts, ", ")
}

// lossNotices returns a sentence for each reason why fewer than half of the runs of a class would have shown a loss.
// The window of a promise is no such reason, since most crashes follow their writes within seconds.
func (s *systemRuns) lossNotices() (notices []string) {
	var reasons []string
	classes := map[string][]string{}
	for _, c := range s.sum.Losses {
		reason := lossReason(c)
		if c.Hidden > 0 && c.Shown == 0 && reason != rarely+knownHides {
			// The other runs have other reasons, but the user must learn what the finding has done.
			reason = strings.TrimPrefix(reason+"; in some runs, a known finding hides a lost update", "; ")
		}
		if reason == "" {
			continue
		}
		if classes[reason] == nil {
			reasons = append(reasons, reason)
		}
		classes[reason] = append(classes[reason], c.Class.String())
	}
	for _, reason := range reasons {
		notices = append(notices, reason+" (with "+strings.Join(classes[reason], ", ")+")")
	}
	return notices
}

const rarely, knownHides = "most runs would not have shown a lost update, since ", "a known finding hides it"

// lossReason returns the main reason why the runs of c would rarely have shown a loss, or "" if they would.
func lossReason(c promise.ClassTally) string {
	tested := c.Runs - c.Untested
	unexposed := tested - c.Shown - c.Excused - c.Unchecked - c.Accepted - c.Undecided - c.Hidden - c.Unjudged
	switch most := max(unexposed, c.Accepted, c.Undecided, c.Hidden, c.Unjudged); {
	case c.Unchecked > 0:
		return "lost updates are not checked at the level convergent"
	case 2*(c.Shown+c.Excused) >= tested:
		return ""
	case most == unexposed && c.Class >= promise.Crashes:
		return rarely + "no update from before their last crash was read after it"
	case most == unexposed:
		return rarely + "no update of theirs was acknowledged and then read"
	case most == c.Accepted:
		return rarely + "their histories pass with one"
	case most == c.Undecided:
		return "it is not known whether most runs would have shown a lost update, since the judge could not decide that"
	case most == c.Hidden:
		return rarely + knownHides
	}
	return rarely + "a known finding kept them from being judged"
}

// untestedClasses returns a line for each reason why classes of faults have had no run that was judged.
func (s *systemRuns) untestedClasses() (lines []string) {
	y := &s.tallies[0].Scenario.System
	w := harness.WorkloadOf(y)
	var unpromised, assumed, unreached []string
	for _, class := range classify.Classes()[1:] {
		switch {
		case s.sum.Losses.Has(class):
		case s.sum.Checked.Has(class): // its faults have struck beside harsher ones, and the verdict names them
		case w != nil && class > w.Last().UpTo:
			unpromised = append(unpromised, class.String())
		case class.IsAssumedAway(y.Assumes):
			assumed = append(assumed, class.String())
		case !s.hasFound(): // a failing run is in no class
			unreached = append(unreached, class.String())
		}
	}
	add := func(classes []string, reason string) {
		if len(classes) > 0 {
			lines = append(lines, strings.Join(classes, ", ")+": "+reason)
		}
	}
	add(unpromised, "Workload.Promises ends before "+printable.Plural(len(unpromised), "this class", "these classes"))
	add(assumed, "left out by System.Assumes")
	add(unreached, "no judged run had these as its harshest faults")
	return lines
}
