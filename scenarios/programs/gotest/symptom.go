package gotest

import (
	"slices"
	"strings"

	"schism/scenarios/internal/cases/sites"
)

// symptom identifies a failure of a test across edits of the code. It must not change if the user adds a check, and it
// must differ for another bug, even at an equal line or at the same one. So it has three parts beside its kind: the
// text of the line, the statements that lead to it, and the gist of its message. In
//
//	if err := s.Open(); err != nil {
//		t.Fatal(err)
//	}
//	if err := s.Load(); err != nil {
//		t.Fatal(err)
//	}
//
// the second failure is the one at "t.Fatal(err)" after "if err := s.Load(); err != nil {". The statements only choose
// among equal lines, and the nearest match wins. So they may change too, as long as no other line fits them better.
type symptom struct {
	kind kind
	// The repetition of the site counts the equal lines before it that fit after equally well.
	site
	// after holds the statements that guard or precede the line, the nearest first, each on a line.
	after   string
	message gist
	// isCounted is set in a case of schema 1. Its site counts all equal lines, an exit has no site, and each message
	// matches. In a bubble of testing/synctest, it names the line in a helper, and not the call of the helper.
	isCounted bool
}

// String returns the kind and the site.
func (y symptom) String() string { return strings.TrimSpace(string(y.kind) + " " + y.site.String()) }

// A symptom has up to maxAfter statements, even if its line has no equal yet, since the user may add one. They are
// looked for among the first afterReach statements that lead to a line.
const maxAfter, afterReach = 4, 12

// symptomOf returns the symptom of a failure.
func (s *sources) symptomOf(f *finding) symptom {
	y := symptom{kind: f.kind, site: s.siteOf(f.location), message: f.message}
	equal := s.linesLike(y.Function, f.location, y.isEqual)
	i := slices.IndexFunc(equal, func(line sites.Line) bool { return line.Place == f.location.place })
	if i < 0 {
		return y
	}
	y.after = strings.Join(equal[i].LeadingStatements(maxAfter), "\n")
	y.Repetition = max(0, slices.Index(y.closest(equal), equal[i]))
	return y
}

// linesLike returns the lines of a function for which keep is true. Files for several systems may each declare the
// function, so only those in the file of at count, if it has any.
func (s *sources) linesLike(function string, at location, keep func(sites.Line) bool) []sites.Line {
	if function == "" {
		return nil
	}
	lines := s.Function(function)
	isElsewhere := func(line sites.Line) bool { return !isInFileOf(line, at) }
	if own := slices.DeleteFunc(slices.Clone(lines), isElsewhere); len(own) > 0 {
		lines = own
	}
	return slices.DeleteFunc(lines, func(line sites.Line) bool { return !keep(line) })
}

func (y symptom) isEqual(line sites.Line) bool { return line.Statement == y.Statement }

// isSimilar reports whether line may be an edited form of the line of y.
func (y symptom) isSimilar(line sites.Line) bool {
	words := strings.FieldsFunc(y.Statement, isSeparator)
	return similarity(words, strings.FieldsFunc(line.Statement, isSeparator)) >= 0.5
}

// featuresOf returns the words of a statement, and the statement itself, which also has its operators.
func featuresOf(statement string) []string {
	return append(strings.FieldsFunc(statement, isSeparator), statement)
}

// closest returns those of the lines that fit y best, together with the statements that lead to them.
func (y symptom) closest(lines []sites.Line) (closest []sites.Line) {
	if len(lines) < 2 {
		return lines
	}
	frequencies := map[string]int64{}
	counted := map[*sites.Lineage]bool{}
	for _, line := range lines {
		for _, feature := range featuresOf(line.Statement) {
			frequencies[feature]++
		}
		for at := line.Leading; at != nil && !counted[at]; at = at.Before {
			counted[at] = true
			for _, feature := range featuresOf(at.Statement) {
				frequencies[feature]++
			}
		}
	}
	best := int64(-1)
	for _, line := range lines {
		switch fit := y.fit(line, frequencies); {
		case fit > best:
			best = fit
			closest = []sites.Line{line}
		case fit == best:
			closest = append(closest, line)
		}
	}
	return closest
}

// fit rates how well a line and the statements that lead to it agree with those of y. frequencies counts the features
// in all candidates and in the statements before them.
//
// All checks of a test look alike, so a rare word such as "Load" counts for more than "err". A word counts for less if
// it has moved, as it does when a statement is added, and each further statement counts a quarter of the one before.
// The arithmetic is in integers, so that each processor makes the same choice.
func (y symptom) fit(line sites.Line, frequencies map[string]int64) (sum int64) {
	const unit = 1 << 20
	var found [][]string
	for _, statement := range append([]string{line.Statement}, line.LeadingStatements(afterReach)...) {
		found = append(found, featuresOf(statement))
	}
	for i, wanted := range strings.Split(y.Statement+"\n"+y.after, "\n") {
		var met, possible int64
		for _, feature := range featuresOf(wanted) {
			n := frequencies[feature]
			if n == 0 { // it has been edited away
				continue
			}
			rarity := 1 + unit/(n*n)
			var best int64
			for j, features := range found {
				if slices.Contains(features, feature) {
					best = max(best, 2*rarity/int64(2+max(i-j, j-i)))
				}
			}
			met += best
			possible += rarity
		}
		sum += (unit * met / max(1, possible)) >> (2 * i)
	}
	return sum
}

// choose returns the place of the line that y names among the given ones, or "".
func (y symptom) choose(lines []sites.Line) string {
	closest := y.closest(lines)
	if len(closest) == 0 {
		return ""
	}
	return closest[min(y.Repetition, len(closest)-1)].Place
}

// placeOf returns the place of the line of y in the code of this build, or "" if its function has no such line. at is a
// location in the binary, which selects among several files.
func (s *sources) placeOf(y symptom, at location) string {
	equal := s.linesLike(y.Function, at, y.isEqual)
	if !y.isCounted {
		return y.choose(equal)
	}
	if y.Repetition < len(equal) {
		return equal[y.Repetition].Place
	}
	return ""
}

// hasLineOf reports whether the line of y still exists.
func (s *sources) hasLineOf(y symptom) bool {
	return y.Function == "" || s.placeOf(y, location{}) != ""
}

// isAt reports whether a failure is of the kind of y, and at its line.
//
// If that line is gone, it may have moved to another function, or have been edited. A fix often removes it too, so the
// new line counts only if the message can confirm it, or if the function was only renamed.
func (s *sources) isAt(y symptom, f *finding) bool {
	if y.kind != f.kind {
		return false
	}
	if y.isCounted && f.isExit {
		return y.site == site{}
	}
	if y.isCounted && y.Function != "" && s.siteOf(f.inner) == y.site {
		return true
	}
	at := s.siteOf(f.location)
	if y.isCounted || y.Function == "" || at.Function == "" {
		return at == y.site
	}
	if place := s.placeOf(y, f.location); place != "" {
		return at.Function == y.Function && place == f.location.place
	}
	isRenamed := s.Function(y.Function) == nil
	keep := y.isEqual
	switch {
	case isRenamed:
		keep = y.isUnchanged
	case !y.message.hasWords():
		return false
	case at.Function == y.Function:
		keep = y.isSimilar
	}
	return y.choose(s.linesLike(at.Function, f.location, keep)) == f.location.place
}

// isUnchanged reports whether line, and the statements that lead to it, are those of y, apart from the function's name.
// An equal line is not enough: the case of a deleted test would cover a deadlock at wg.Wait() in each other test.
func (y symptom) isUnchanged(line sites.Line) bool {
	isSame := func(a, b string) bool {
		return a == b || strings.HasPrefix(a, "func ") && strings.HasPrefix(b, "func ")
	}
	return y.isEqual(line) && slices.EqualFunc(strings.Split(y.after, "\n"), line.LeadingStatements(maxAfter), isSame)
}

// matches reports whether f has the symptom y.
func (s *sources) matches(y symptom, f *finding) bool {
	return y.kind == f.kind && y.message.covers(f.message) && s.isAt(y, f)
}

// covers reports whether each failure with the symptom other has the symptom y too.
func (s *sources) covers(y, other symptom) bool {
	if y == other {
		return true
	}
	if y.kind != other.kind || y.Function != other.Function || y.Statement != other.Statement ||
		y.isCounted || other.isCounted {
		return false
	}
	return y.message.covers(other.message) && s.placeOf(y, location{}) == s.placeOf(other, location{})
}
