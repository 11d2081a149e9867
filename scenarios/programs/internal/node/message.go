package node

import (
	"slices"
	"strings"

	"schism/sim/lazyregexp"
)

// Many programs pass every error of their start to one call of log.Fatal. The place of such an exit does not identify
// the bug, but its message does: "open: file missing" and "open: manifest corrupted" are two bugs. So the constant
// words of the message become the subkind of the violation, by which hunts group runs, and which the shrinker keeps.

// maxConstantWords bounds the length of a subkind.
const maxConstantWords = 24

var (
	// quoted matches a text in quotes. An opening single quote follows no letter, unlike the apostrophe in "can't".
	quoted = lazyregexp.New(`"(?:[^"\\]|\\.)*"|\B'[^'\s]*'`)
	// fileError matches the text of an fs.PathError or an os.LinkError, whose file may have a name such as CURRENT.
	fileError = lazyregexp.New(`\b(open|read|write|sync|close|stat|seek|truncate|remove|mkdir|rename)` +
		`( [^\s:]+){1,2}: (no such file|file exists|file already closed|is a directory|not a directory|` +
		`directory not empty|permission denied|input/output error|no space left|invalid argument|bad file descriptor)`)
	// networkError matches the rest of a message from an error of the network on. One fault causes any of these errors,
	// depending on the instant at which it strikes.
	networkError = lazyregexp.New(`\b((dial|read|write) (tcp|udp)|connection (refused|reset)|i/o timeout|` +
		`context deadline exceeded|broken pipe|no route to host).*`)
	// errorAttribute matches the names under which a structured log has the message and the error.
	errorAttribute = lazyregexp.New(`\b(msg|err|error)=`)
	// constantWord matches a word of at least two letters. Numbers, addresses, paths, names with an extension and other
	// attributes all contain further characters. A single letter is mostly a key of the workload.
	constantWord = lazyregexp.New(`^\pL[\pL'_-]*\pL$`)
)

// constantWords returns the words of a message that are the same in all runs of one bug, with the colons between its
// clauses. For "08:00:01 open: data/000012.log: bad block at 512", these are "open: bad block at".
func constantWords(message string) string {
	message = withoutQuotes(color.ReplaceAllString(message, ""))
	message = fileError.ReplaceAllString(message, "$1: $3")
	message = networkError.ReplaceAllString(message, "network error")
	message = errorAttribute.ReplaceAllString(message, ": ")
	isSeparator := func(r rune) bool { return strings.ContainsRune(" \t,;()[]{}", r) }
	var clauses []string
	left := maxConstantWords
	for clause := range strings.SplitSeq(message, ": ") {
		var words []string
		for word := range strings.FieldsFuncSeq(clause, isSeparator) {
			word = strings.TrimRight(word, ".:!?")
			if left > 0 && constantWord.MatchString(word) {
				words = append(words, word)
				left--
			}
		}
		if words != nil {
			clauses = append(clauses, strings.Join(words, " "))
		}
	}
	return strings.Join(clauses, ": ")
}

// withoutQuotes removes each single word in quotes, which is a name or a value. Longer texts become clauses, since
// structured logs put their messages in quotes.
func withoutQuotes(message string) string {
	return quoted.ReplaceAllStringFunc(message, func(text string) string {
		if !strings.Contains(text, " ") {
			return " "
		}
		return " : " + withoutQuotes(strings.ReplaceAll(text[1:len(text)-1], `\"`, `"`)) + " : "
	})
}

// exitSubkind returns the subkind of an exit with the stack s. It is "" unless the last log line is about the exit. An
// earlier line may be about anything, and would split the runs of one bug.
func (p *process) exitSubkind(s stack) string {
	isLogger := func(f frame) bool { return fatalCall.MatchString(f.Function) }
	if len(p.tail.lines) == 0 || p.loggedAt != p.host.View().Now() && !slices.ContainsFunc(s, isLogger) {
		return ""
	}
	return constantWords(p.lastWords())
}

// panicSubkind returns the subkind of a panic with the stack s. Only main.main panics with all kinds of errors in place
// of an exit. Elsewhere the line identifies the bug, and the value of the panic may contain any data.
func panicSubkind(value string, s stack) string {
	if s.culprit() != "main.main" {
		return ""
	}
	firstLine, _, _ := strings.Cut(value, "\n")
	return constantWords(firstLine)
}
