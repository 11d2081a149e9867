package sites

import (
	"go/token"
	"regexp"
	"slices"
	"strings"
)

var tokenPattern = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|[\pL\pN_]+|\S`)

// tokensOf divides a statement into words, string literals and single other characters.
func tokensOf(statement string) []string { return tokenPattern.FindAllString(statement, -1) }

// mentions reports whether one of the lines has an identifier.
func mentions(lines []Line, identifier string) bool {
	return slices.ContainsFunc(lines, func(l Line) bool {
		return strings.Contains(l.Statement, identifier) && slices.Contains(tokensOf(l.Statement), identifier)
	})
}

// renamedIn returns a function that reports whether a line is the statement of a with renamed identifiers. An
// identifier can only have been renamed if it no longer occurs in scope. For example, "compactLog()" may be the former
// "compact()", but not while another line still calls compact.
func (a Anchor) renamedIn(scope []Line) func(Line) bool {
	recorded := tokensOf(a.Statement)
	var gone, kept []string
	for _, t := range recorded {
		if token.IsIdentifier(t) && !mentions(scope, t) {
			gone = append(gone, t)
		} else {
			kept = append(kept, t)
		}
	}

	isRenamed := func(was, now string) bool {
		return was == now || (slices.Contains(gone, was) && token.IsIdentifier(now))
	}
	return func(l Line) bool {
		// Splitting a line takes far longer than this test, and a large program has many lines.
		lacksToken := slices.ContainsFunc(kept, func(t string) bool { return !strings.Contains(l.Statement, t) })
		return len(gone) > 0 && !lacksToken && slices.EqualFunc(recorded, tokensOf(l.Statement), isRenamed)
	}
}

// renamedWithLeadingIn is like renamedIn, but the statement before the line must agree too. If the function is gone as
// well, the form of one line is too little evidence: any call without arguments would pass for "compact()".
func (a Anchor) renamedWithLeadingIn(scope []Line) func(Line) bool {
	isRenamed := a.renamedIn(scope)
	isLeading := Anchor{Site: Site{Statement: a.After[0]}}.renamedIn(scope)
	return func(l Line) bool {
		if !isRenamed(l) {
			return false
		}
		before := strings.Join(l.LeadingStatements(1), "")
		return withoutName(before) == withoutName(a.After[0]) || isLeading(Line{Site: Site{Statement: before}})
	}
}

// sharesWordsWith reports whether the statement before a line differs from the recorded one only in identifiers, and
// keeps some of them. That is so if the functions or the variables in it were renamed together with its own function.
func (a Anchor) sharesWordsWith(l Line) bool {
	isShared := false
	before := tokensOf(strings.Join(l.LeadingStatements(1), ""))
	hasSameForm := slices.EqualFunc(tokensOf(a.After[0]), before, func(was, now string) bool {
		isWord := token.IsIdentifier(was) || was[0] == '"'
		isShared = isShared || (was == now && isWord)
		return was == now || (token.IsIdentifier(was) && token.IsIdentifier(now))
	})
	return hasSameForm && isShared
}
