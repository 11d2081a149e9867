// Package sites names the lines of Go programs by their function and statement, and finds them again after the code has
// been edited. The cases of whole programs and those of schism test both record their places in this way.
//
// The package reads only syntax. It does not check types, so it also works on code whose dependencies are missing.
package sites

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// Site names a line without its number, so that the name survives edits elsewhere.
type Site struct {
	// Function is the top-level declaration, such as "Cache.Get". Outside the home package, the import path precedes
	// it. Declarations without a name of their own have that of their file. It is "" if the source is not available.
	Function string
	// Statement is the text of the line, without comments.
	Statement string
	// Repetition counts the equal lines before it in the function.
	Repetition int
}

// String returns a text such as "in Cache.Get #2 at c.mu.Lock()", or "".
func (s Site) String() string {
	var words []string
	if s.Function != "" {
		words = append(words, "in", s.Function)
	}
	if s.Repetition > 0 {
		words = append(words, fmt.Sprint("#", s.Repetition+1))
	}
	if s.Statement != "" {
		words = append(words, "at", s.Statement)
	}
	return strings.Join(words, " ")
}

// ShortName returns the name of the function without its package and its receiver, as it stands in a call.
func (s Site) ShortName() string { return s.Function[strings.LastIndex(s.Function, ".")+1:] }

var sitePattern = regexp.MustCompile(`^(?:in (\S+)(?: #([1-9]\d{0,5}))?(?: |$))?(?:at (.+))?$`)

// Parse reads the result of [Site.String].
func Parse(text string) (_ Site, ok bool) {
	m := sitePattern.FindStringSubmatch(text)
	if m == nil {
		return Site{}, false
	}
	number, _ := strconv.Atoi(cmp.Or(m[2], "1"))
	return Site{Function: m[1], Statement: m[3], Repetition: number - 1}, true
}

// SingleSpaced returns text as a statement is recorded: trimmed, and with one space for each run of white space.
func SingleSpaced(text string) string { return strings.Join(strings.Fields(text), " ") }
