package nemesis

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"

	"schism/sim/printable"
)

// MaxFaultBytes bounds the faults that are parsed.
const MaxFaultBytes = 128 << 10

// ParseFault reads what [Fault.String] writes, and other spellings of it: see [ParseSchedule]. Options may stand in
// any order. [Fault] has the limits of durations; ratios are percentages with up to four decimals.
func ParseFault(s string) (Fault, error) {
	p, err := newParser(s, nil)
	if err != nil {
		return nil, fmt.Errorf("nemesis: fault: %w", err)
	}
	f := p.fault()
	if err := p.end(); err != nil {
		return nil, fmt.Errorf("nemesis: fault: %w", err)
	}
	return f, nil
}

// A SyntaxError is an error in a schedule, with its place.
type SyntaxError struct {
	// Line and Column are counted from 1, and columns in characters. Column is 0 if the error is about a whole line.
	Line, Column int
	Err          error
}

// Error returns "line 3, column 14: want a node, not "x"".
func (e *SyntaxError) Error() string {
	if e.Column == 0 {
		return fmt.Sprintf("line %d: %v", e.Line, e.Err)
	}
	return fmt.Sprintf("line %d, column %d: %v", e.Line, e.Column, e.Err)
}

// Unwrap returns the error without its place.
func (e *SyntaxError) Unwrap() error { return e.Err }

// parseSchedule reads a schedule. If names is not nil, it refuses faults that cannot happen in that run.
func parseSchedule(text string, names *Names) (Schedule, error) {
	if len(text) > MaxScheduleBytes {
		return nil, fmt.Errorf("schedule of %d bytes, more than %d", len(text), MaxScheduleBytes)
	}
	if strings.Contains(text, "\r") { // some editors end lines with it alone, and a comment would go on to the end
		text = strings.ReplaceAll(strings.ReplaceAll(text, "\r\n", "\n"), "\r", "\n")
	}
	var s Schedule
	number := 0
	for line := range strings.Lines(text) {
		number++
		p, err := newParser(line, names)
		if err == nil && len(p.words) == 0 {
			continue
		}
		if len(s) == MaxScheduleEntries {
			return nil, &SyntaxError{Line: number, Err: fmt.Errorf("more than %d entries", MaxScheduleEntries)}
		}
		var e Entry
		if err == nil {
			e, err = p.entry(s)
		}
		if err != nil {
			column := 0
			if at, isPlaced := errors.AsType[*placed](err); isPlaced {
				column = at.column
				err = at.error
			}
			return nil, &SyntaxError{number, column, fmt.Errorf("%w (a valid line: %s)", err, exampleFor(line, names))}
		}
		s = append(s, e)
	}
	if err := checkOverlaps(s); err != nil {
		return nil, err
	}
	return s, nil
}

// entry reads the text of an Entry, to the end of the line. earlier holds the entries before it.
func (p *parser) entry(earlier Schedule) (Entry, error) {
	var e Entry
	p.hasTime = true
	p.checkTime()
	relative := p.relative()
	e.When.After = p.instant()
	switch {
	case p.peek() == "..":
		if relative {
			p.fail("a range counts from the start of the run, as in %q", rangeExample)
		}
		p.word("..")
		p.rangeEnd(&e, earlier)
	case p.take("after"):
		e.When.Mark, e.When.Nth = p.mark("mark")
	case p.take("when"):
		e.When.State, e.When.Nth = p.mark("state")
		if p.take("on") {
			e.When.On = p.watched()
		}
	case relative && len(earlier) > 0:
		last := earlier[len(earlier)-1]
		last.When.After = max(last.When.After, last.Until)
		e.When = p.delayed(last.When, e.When.After)
	}
	if e.When.Waits() && p.take("since") {
		p.absolute()
		e.When.Since = p.length()
	}
	e.Do = p.fault()
	p.checkBefore(e)
	p.sweepInstant(&e, earlier)
	p.checkRange(e)
	return e, p.end()
}

// parser reads one line from left to right. After the first error, all further values are zero.
type parser struct {
	words []word
	// last is the word that was read last, for messages.
	last word
	// possible has the words that were tried in the place of the next word.
	possible []string
	// names, if not nil, has everything that the line can name.
	names *Names
	// drawn allows faults without an effect, which nobody has typed.
	drawn bool
	// endsWithName is set if the last word is a name from the system, even if it looks like a node or a role.
	endsWithName bool
	// isInSplit is set if the counts of the line are checked together; see checkSizes.
	isInSplit bool
	// unlisted has the names that are not in an incomplete list; see Names.Unlisted.
	unlisted []string
	err      error

	// The remaining fields serve the suggestion for err; see parse_advice.go. hasTime is set if line is an entry, and
	// not only a fault. That begins at faultColumn.
	line        string
	hasTime     bool
	faultColumn int
	guesses     []guess
	// hint is the advice if no guess is right, or "".
	hint string
	// isTrial is set if the line is itself a guess.
	isTrial bool
}

// newParser returns the parser of one line.
func newParser(line string, names *Names) (*parser, error) {
	if len(line) > MaxFaultBytes {
		return nil, fmt.Errorf("%d bytes, more than %d", len(line), MaxFaultBytes)
	}
	words, err := wordsOf(line)
	return &parser{words: words, names: names, line: line, faultColumn: 1}, err
}

// fail records an error at the word that was read last, unless there was one before.
func (p *parser) fail(format string, args ...any) { p.failAt(max(1, p.last.column), format, args...) }

// failAt records an error at a column, unless there was one before.
func (p *parser) failAt(column int, format string, args ...any) {
	if p.err == nil {
		p.err = &placed{column, fmt.Errorf(format, args...)}
	}
}

// want records that the word got is not the wanted thing.
func (p *parser) want(thing, got string) { p.fail("want %s, not %s", thing, printable.Excerpt(got)) }

// peek returns the next word, "" at the end or after an error.
func (p *parser) peek() string {
	if p.err != nil || len(p.words) == 0 {
		return ""
	}
	return p.words[0].text
}

// word reads the next word, which is the wanted thing.
func (p *parser) word(want string) string {
	w := p.peek()
	if w == "" {
		p.failAt(p.last.column+utf8.RuneCountInString(p.last.text), "%s is missing after %s", want,
			printable.Excerpt(p.last.text))
		return ""
	}
	p.words, p.last, p.possible = p.words[1:], p.words[0], p.possible[:0]
	return w
}

// take reads the next word if it is w, in upper or lower case.
func (p *parser) take(w string) bool {
	if !strings.EqualFold(p.peek(), w) {
		p.possible = append(p.possible, w)
		return false
	}
	p.word(w)
	return true
}

// expect reads the next word, which must be w.
func (p *parser) expect(w string) {
	if got := p.word(w); p.err == nil && !strings.EqualFold(got, w) {
		p.guess(instead(p.last, similar(got, []string{w})...)...)
		p.guess(instead(p.last, w+" "+got)...)
		p.want(strconv.Quote(w), got)
	}
}

// end returns the first error, or one about words that are left.
func (p *parser) end() error {
	if p.err == nil && len(p.words) > 0 {
		p.unexpected(p.words[0], p.possible, " after "+printable.Excerpt(p.last.text))
	}
	p.advise()
	return p.err
}

// wordBefore begins a [Before].
const wordBefore = "before"

// fault reads a fault.
func (p *parser) fault() Fault {
	verb := p.word("a fault")
	if p.err == nil {
		p.faultColumn = p.last.column
	}
	if !strings.EqualFold(verb, wordBefore) {
		return p.faultOf(verb)
	}
	p.absolute()
	at := p.instant()
	if verb = p.word("a fault"); strings.EqualFold(verb, wordBefore) {
		p.fail("a second %q", verb)
	}
	return Before{at, p.faultOf(verb)}
}

// faultOf reads the rest of a fault that begins with verb.
func (p *parser) faultOf(verb string) Fault {
	if strings.EqualFold(verb, "partition") {
		verb = "split"
	}

	var seconds []string
	for _, family := range families {
		for _, f := range family.forms {
			first, second, two := strings.Cut(f.words, " ")
			if !strings.EqualFold(first, verb) {
				continue
			}
			if !two || p.take(second) {
				return p.withDuration(f)
			}
			seconds = append(seconds, second)
		}
	}
	switch last := len(seconds) - 1; last {
	case -1:
		p.unknownFault()
	case 0:
		p.expect(seconds[0])
	default:
		list := strings.Join(seconds[:last], ", ") + " or " + seconds[last]
		got := p.word(list)
		p.guess(instead(p.last, similar(got, seconds)...)...)
		p.want(list, got)
	}
	return nil
}
