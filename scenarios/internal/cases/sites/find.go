package sites

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// Anchor is a site with enough of its surroundings to recognize the line in another function.
type Anchor struct {
	Site
	// After holds up to MaxAfter statements that lead to the line, the nearest first.
	After []string
	// Elsewhere is the number of other functions that had the same statement. It distinguishes a function that was
	// renamed from one that was deleted: in both cases, other functions may have a line "mu.Lock()".
	Elsewhere int
}

// MaxAfter is the greatest length of Anchor.After.
const MaxAfter = 2

// Match is the result of the search for an anchor.
type Match struct {
	// Line is the present line of the statement. It is zero if the statement is gone.
	Line
	// IsExact is set if that line has the recorded statement, function and leading statements, and no other line has.
	IsExact bool
	// IsExtracted is set if the statement has moved to another function, and the recorded one still exists.
	IsExtracted bool
	// Neighbours lists the other lines that may be meant, unless the match is exact. These are the equal lines of the
	// function, and then those that may have a scheduling point, the nearest first.
	Neighbours []Line
	// HasFunction is set if the recorded function exists, or the statement was found in another one.
	HasFunction bool
}

// anchorOf returns the anchor of a line.
func (s *Source) anchorOf(line Line) Anchor {
	a := Anchor{Site: line.Site, After: line.LeadingStatements(MaxAfter)}
	a.Elsewhere = len(functionsOf(s.elsewhere(a, a.isEqual)))
	return a
}

// Find returns the present line of an anchor. It looks for the statement in the recorded function, and then in a
// function to which it has moved. Last, it looks for the statement with a renamed identifier.
func (s *Source) Find(a Anchor) Match {
	function := s.Function(a.Function)
	line, isCertain := a.choose(filter(function, a.isEqual))
	if isCertain {
		return Match{Line: line, IsExact: true, HasFunction: true}
	}

	if line.Place == "" {
		if moved := s.findMoved(a, function, a.isEqual); moved.Place != "" {
			// The line may also have been reworded, while a new function happens to have its former text.
			others := a.neighbours(function, Line{})
			return Match{Line: moved, IsExtracted: function != nil, Neighbours: others, HasFunction: true}
		}
	}
	if line.Place == "" && function != nil {
		line, _ = a.choose(filter(function, a.renamedIn(function)))
	}
	if line.Place == "" && function == nil && len(a.After) > 0 {
		program := s.elsewhere(a, func(Line) bool { return true })
		line = s.findMoved(a, nil, a.renamedWithLeadingIn(program))
		function = s.Function(line.Function)
	}
	return Match{Line: line, Neighbours: a.neighbours(function, line), HasFunction: function != nil}
}

func (a Anchor) isEqual(l Line) bool { return l.Statement == a.Statement }

// choose returns the line that a names among the candidates of one function, or no line if there are none. An equal
// line may have been added above the recorded one, so the leading statements count for more than the repetition.
func (a Anchor) choose(candidates []Line) (_ Line, isCertain bool) {
	if len(candidates) == 0 {
		return Line{}, false
	}

	fittest := a.fittest(candidates)
	line := fittest[0]
	if i := slices.IndexFunc(fittest, func(l Line) bool { return l.Repetition == a.Repetition }); i >= 0 {
		line = fittest[i]
	}
	return line, len(fittest) == 1 && slices.Equal(a.After, line.LeadingStatements(len(a.After)))
}

// fittest returns those of the lines that have the greatest fit. There must be some lines.
func (a Anchor) fittest(lines []Line) []Line {
	best := a.fit(slices.MaxFunc(lines, func(x, y Line) int { return cmp.Compare(a.fit(x), a.fit(y)) }))
	return filter(lines, func(l Line) bool { return a.fit(l) == best })
}

// fit rates how well the statements that lead to a line agree with the recorded ones. It is 0 if they have nothing in
// common. A statement counts for less if it has moved, as it does when another is added.
func (a Anchor) fit(l Line) (sum int) {
	const reach = 4 * MaxAfter
	leading := l.LeadingStatements(reach)
	for i, wanted := range a.After {
		isSame := func(statement string) bool { return withoutName(statement) == withoutName(wanted) }
		if j := slices.IndexFunc(leading, isSame); j >= 0 {
			sum += (len(a.After) - i) * (reach - max(i-j, j-i))
		}
	}
	return sum
}

var functionName = regexp.MustCompile(`^func (\([^)]*\) )?[\pL\pN_]+`)

// withoutName returns the first line of a function without the function's name, and any other statement as it is.
func withoutName(statement string) string {
	return functionName.ReplaceAllString(statement, "func $1")
}

// elsewhere returns the lines of other functions for which keep is true. It searches the package of the anchor, and all
// packages that the user can edit.
func (s *Source) elsewhere(a Anchor, keep func(Line) bool) []Line {
	packages := slices.Concat(s.packagesFor(a.Function), s.own)
	slices.Sort(packages)
	return s.linesWhere(slices.Compact(packages), func(l Line) bool { return l.Function != a.Function && keep(l) })
}

// findMoved returns the line to which the statement of a has moved from its function, or no line. former holds the
// present lines of that function, and matches recognizes the statement.
//
// A wrong line is worse than none, since a case would then claim to test code that it never reaches. So the statement
// must be new in some function, and only one function may fit.
func (s *Source) findMoved(a Anchor, former []Line, matches func(Line) bool) Line {
	candidates := s.elsewhere(a, matches)
	isNew := len(functionsOf(candidates)) > a.Elsewhere

	candidates = filter(candidates, func(l Line) bool {
		switch {
		case len(a.After) == 0: // the cases of schism test record only the site
			return l.Repetition == a.Repetition
		case former != nil: // the lines may have been extracted, or moved into a caller
			isRelated := mentions(former, l.ShortName()) || (a.Elsewhere == 0 && a.fit(l) > 0)
			return isNew && isRelated
		}
		return isNew && (a.fit(l) > 0 || isAlike(l.ShortName(), a.ShortName()) || a.sharesWordsWith(l))
	})
	if len(candidates) == 0 {
		return Line{}
	}

	// A function that has moved to another package or type usually keeps its name, apart from a capital letter.
	candidates = prefer(candidates, func(l Line) bool { return strings.EqualFold(l.ShortName(), a.ShortName()) })
	candidates = a.fittest(candidates)
	candidates = prefer(candidates, func(l Line) bool { return isAlike(l.ShortName(), a.ShortName()) })
	if len(functionsOf(candidates)) > 1 {
		return Line{}
	}
	line, _ := a.choose(candidates)
	return line
}

// isAlike reports whether one name contains the other, as "putLocked" contains "put".
func isAlike(x, y string) bool {
	x, y = strings.ToLower(x), strings.ToLower(y)
	return strings.Contains(x, y) || strings.Contains(y, x)
}

// prefer returns the lines for which keep is true, or all lines if there are no such.
func prefer(lines []Line, keep func(Line) bool) []Line {
	if kept := filter(lines, keep); len(kept) > 0 {
		return kept
	}
	return lines
}

// functionsOf returns the names of the functions of the lines, each once.
func functionsOf(lines []Line) (names []string) {
	for _, line := range lines {
		names = append(names, line.Function)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// neighbours returns the value of Match.Neighbours. If no line was found, the statement stood below the one that led to
// it.
func (a Anchor) neighbours(function []Line, found Line) []Line {
	centre := slices.Index(function, found)
	if centre < 0 && len(a.After) > 0 {
		centre = 1 + slices.IndexFunc(function, func(l Line) bool { return l.Statement == a.After[0] })
	}

	near := filter(function, a.isEqual)
	for distance := range len(function) + 1 {
		for _, i := range []int{centre + distance, centre - distance - 1} {
			if 0 <= i && i < len(function) && function[i].MayYield && !a.isEqual(function[i]) {
				near = append(near, function[i])
			}
		}
	}
	return near
}
