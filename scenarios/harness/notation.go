package harness

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// Notation explains an abbreviation in the texts of messages, operations or faults.
type Notation struct {
	// Pattern is a regular expression that matches the abbreviation.
	Pattern string
	// Meaning describes the first match that is no key or value of an operation. $1 and ${1} stand for its first group.
	Meaning string
}

// commonNotation covers the texts of the harness, and the faults whose names do not explain them.
var commonNotation = []Notation{
	{`<- ([nc]\d+)`, "receives a message from $1"},
	{`\b(c\d+) asks (n\d+)`, "the client $1 sends an operation to the server $2"},
	{`  (c\d+): (put|get|set|create|delete)\b`, "the client $1 gets the result of its $2, or gives up"},
	{`\b(?:put|set|create|write) (\S+) (\d+\.\d+)\b`, `writes the value "$2" to $1`},
	{`\bprobe\.\d+`, "the value of a write that schism adds to the workload, to see whether the servers answer"},
	{`\B#(\d+)`, "request $1 of its client"},
	{`\bsplit\b`, "cuts the links between the groups; clients in no group still reach every server"},
	{`\bleader\+(\d+)`, "the leader and $1 more of the servers"},
	{`\bcut (\w+) -> (\w+)`, "no message from $1 reaches $2"},
	{`\bclog (\S+) -> (\S+)`, "holds back the messages from $1 to $2"},
	{`\bblackhole\b`, "connections stay open, and lose their data"},
	{`\bdrag (\w+) (\S+s)`, "$1 is busy for $2 after each step"},
	{`\bslow (\w+) (\S+)\.\.(\S+s)`, "each of its background tasks waits $2 to $3"},
	{`\blosing (\d+%)`, "the power fails, and each unsynced write is lost with a chance of $1"},
	{`\bbreak (\w+) sectors (\d+)`, "reading fails for $2 of the sectors on the disk of $1"},
	{`\brot (\w+) bits (\d+)`, "flips $2 of the bits on the disk of $1"},
	{`\bstall disk (\w+)`, "the syncs of $1 do not end"},
	{`\bdisk (\w+) capacity (\d+)`, "the disk of $1 is full at $2 bytes"},
	{`\bjump (\w+) by (\S+s)`, "moves its wall clock by $2"},
	{`\bfreeze (\w+)`, "stops its clocks"},
	{`(?m)  heal$`, "ends all partitions, but not the loss or latency of links"},
	{`(?m)  recover$`, "ends all faults, and restarts crashed nodes"},
}

// Legend returns a line for each abbreviation in text. It is exported for schism's own packages only.
func (p *Protocol) Legend(text string) (lines []string) {
	faults := settingLine.ReplaceAllString(text, "") // a setting may have the name of a fault, as split does
	faults = foreignText.ReplaceAllString(faults, "")
	faults = prose.ReplaceAllString(faults, "")

	data := keysAndValues(text)
	return slices.Concat(legend(commonNotation, heldNumbers.ReplaceAllString(faults, ""), data),
		legend(heldNotation, faults, data), legend(p.Notation, text, data))
}

// A held message has a number as a request has, but with another meaning. heldNumbers matches such numbers, also in a
// line that is wrapped or cut off.
var (
	heldNotation = []Notation{{`\b(?:hold|deliver|drop) ("[^"]*"|\S+) #(\d+)(?:-\d+)?`,
		"a hold numbers the messages of each kind, here $1, on each link from 1"}}
	heldNumbers = regexp.MustCompile(`\b(?:hold|deliver|drop|to\s+\w+\s+and)\s+(?:"[^"]*"|\S+)(?:\s+#[\d-]+)+|` +
		`(?:\s+#[\d-]+)+\s+from\s+\w+\s+to\b`)
)

// keysAndValues returns the arguments of the operations in text. A user chooses them freely, so "put s1 t5" has neither
// a session nor a term.
func keysAndValues(text string) map[string]bool {
	words := map[string]bool{}
	for _, m := range usersOperation.FindAllStringSubmatch(text, -1) {
		for _, word := range m[1:] {
			words[strings.Trim(word, `":;,)`)] = true
		}
	}
	return words
}

// usersOperation matches an operation, unless its arguments are schism's own, such as "probe.1" or an escaped key.
var usersOperation = regexp.MustCompile(
	`\b(?:put|set|create) ([^\s\\]+) (?:probe\.|([^\s\\]+))|\b(?:get|delete) ([^\s\\]+)`)

var settingLine = regexp.MustCompile(`(?m)^setting .*`)

// prose matches the words of the notation where they have their plain meaning, as in "the write of 1.6" or
// "split-brain", or are the name of an operator's request, as in "provoke n1 split".
var prose = regexp.MustCompile(`\b(?:put|set|create|write|freeze) (?:of|to|at|in|on|by|for|from|with|is|was)\b|` +
	`\bsplit(?:-\w| (?:brain|vote))|\b(?:provoke \S+|the request|operator's request) "?[\w-]+`)

// foreignText matches text that comes from a program, in which words such as "write" and "split" are not schism's
// notation: a quotation from a log, up to the end of its wrapped line, and an IP address, which begins like a value.
var foreignText = regexp.MustCompile(
	`(?m)(?:(?:^|[ ;:] )log(?:\s+->|:)|\blog\s+line:).*(?:\n {5}.*)*|\b\d+(?:\.\d+){3}\b`)

// legend returns a line for each of the given abbreviations that text has. It passes over the words in data.
func legend(notation []Notation, text string, data map[string]bool) (lines []string) {
	for _, n := range notation {
		if !strings.Contains(text, literalOf(n.Pattern)) {
			continue
		}

		pattern, err := regexp.Compile(n.Pattern)
		if err != nil {
			lines = append(lines, "Protocol.Notation: "+err.Error())
			continue
		}

		// The first match is nearly always the right one, and the search for further ones reads the whole text.
		wordOf := func(m []int) string { return strings.TrimSpace(text[m[0]:m[1]]) }
		matches := pattern.FindAllStringSubmatchIndex(text, 1)
		if matches != nil && data[wordOf(matches[0])] {
			matches = pattern.FindAllStringSubmatchIndex(text, maxMatches)
		}

		for _, m := range matches {
			if word := wordOf(m); !data[word] {
				lines = append(lines, fmt.Sprintf(`"%s": %s`, word, pattern.ExpandString(nil, n.Meaning, text, m)))
				break
			}
		}
	}
	return lines
}

// literalOf returns a text with which each match of a pattern begins, or "". Package regexp skips ahead to such a text
// itself, but not if the pattern begins with \b: for `\bfreeze (\w+)` it would try each position of a long story.
func literalOf(pattern string) string {
	wider, err := regexp.Compile(strings.TrimPrefix(pattern, `\b`))
	if err != nil {
		return ""
	}
	literal, _ := wider.LiteralPrefix()
	return literal
}

// maxMatches bounds the search for an abbreviation that is no key or value.
const maxMatches = 100

// Guide returns the legend of a text as whole lines, or "". It is exported for schism's own packages only.
func (p *Protocol) Guide(text string) string {
	lines := p.Legend(text)
	if lines == nil {
		return ""
	}
	return "notation " + strings.Join(lines, "\n         ") + "\n"
}
