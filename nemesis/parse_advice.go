package nemesis

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"schism/sim/printable"
)

// This file makes the suggestions in errors. The parser only guesses; a guess is printed if the line then parses.

// A guess is a change that may correct a line.
type guess struct {
	// column and length select the characters that text replaces. The length may reach beyond the end of the line.
	column, length int
	text           string
}

// instead returns the guesses that replace the word w.
func instead(w word, texts ...string) (guesses []guess) {
	for _, text := range texts {
		guesses = append(guesses, guess{w.column, utf8.RuneCountInString(w.text), text})
	}
	return guesses
}

// fromOn returns the guess that replaces the word w and the rest of its line.
func fromOn(w word, text string) guess { return guess{w.column, MaxFaultBytes, text} }

func (g guess) applyTo(line string) string {
	runes := []rune(line)
	begin := min(g.column-1, len(runes))
	return string(runes[:begin]) + g.text + string(runes[min(begin+g.length, len(runes)):])
}

// textFrom returns a line from a column on, without its comment.
func textFrom(line string, column int) string {
	runes := []rune(line)
	text, _, _ := strings.Cut(string(runes[min(column-1, len(runes)):]), " # ")
	return strings.TrimSpace(text)
}

// guess records the guesses for the error that the caller is about to report, unless there was one before.
func (p *parser) guess(guesses ...guess) {
	if p.err == nil {
		p.guesses = append(p.guesses, guesses...)
	}
}

const (
	// maxCorrections is the number of mistakes that one suggestion corrects.
	maxCorrections = 5
	// maxAdvised is the length in bytes of the longest line that gets a suggestion.
	maxAdvised = 400
)

// advise adds a suggestion to the error of p. If one change corrects the line, it names the alternatives for that
// place. Otherwise it spells out the line from there on.
func (p *parser) advise() {
	at, isPlaced := p.err.(*placed)
	if !isPlaced || p.isTrial || len(p.line) > maxAdvised {
		return
	}

	if hint := p.topicHint(); hint != "" {
		at.error = fmt.Errorf("%w; %s", at.error, hint)
		return
	}

	var texts []string
	for _, g := range p.guesses {
		if p.corrected(g.applyTo(p.line), 0) != "" && !slices.Contains(texts, g.text) {
			texts = append(texts, g.text)
		}
	}
	for _, g := range p.guesses {
		if texts != nil {
			break
		}
		if line := p.corrected(g.applyTo(p.line), maxCorrections-1); line != "" {
			texts = []string{textFrom(line, min(g.column, p.faultColumn))}
		}
	}

	if texts != nil {
		at.error = fmt.Errorf("%w; did you mean %s?", at.error, printable.Text(strings.Join(texts, ", ")))
	} else if p.hint != "" {
		at.error = fmt.Errorf("%w; %s", at.error, p.hint)
	}
}

// corrected returns a valid line that up to the given number of guesses make of a line, or "".
func (p *parser) corrected(line string, changes int) string {
	trial, err := newParser(line, p.names)
	if err != nil {
		return ""
	}
	trial.isTrial = true
	if p.hasTime {
		_, err = trial.entry(nil)
	} else {
		trial.fault()
		err = trial.end()
	}
	if err == nil {
		return line
	}

	for i := 0; changes > 0 && i < len(trial.guesses); i++ {
		if valid := p.corrected(trial.guesses[i].applyTo(line), changes-1); valid != "" {
			return valid
		}
	}
	return ""
}

// negations lists the prefixes that turn a word into its opposite.
var negations = []string{"non-", "not-", "un-", "no-", "non", "not", "dis", "un", "no", "de"}

// opposites lists the pairs of words that are spelled alike, and mean the opposite.
var opposites = [][2]string{{"minority", "majority"}, {"slow", "unslow"}, {"drag", "undrag"}, {"drift", "undrift"},
	{"hold", "heal"}, {wordFor, "forever"}}

// similar returns the known words that a mistyped one may mean. It returns none if the spelling could as well lead to
// the opposite, as that of "manority" or "nonblocking" does.
func similar(typed string, known []string) []string {
	typed = strings.ToLower(typed)
	near := nearest(typed, known)
	for _, pair := range opposites {
		if slices.Contains(near, pair[0]) && slices.Contains(near, pair[1]) {
			near = slices.DeleteFunc(near, func(w string) bool { return w == pair[0] || w == pair[1] })
		}
	}

	return slices.DeleteFunc(near, func(w string) bool {
		isNegated := slices.ContainsFunc(negations, func(prefix string) bool {
			rest, hasPrefix := strings.CutPrefix(typed, prefix)
			return hasPrefix && w[0] != prefix[0] && (rest == w || oneSlip(rest, w) && !oneSlip(typed, w))
		})
		return isNegated || typed == wordFor || typed == "de"+w
	})
}

// nearest returns the known words that differ least from a typed one, if any is near.
func nearest(typed string, known []string) []string {
	known = slices.Compact(slices.Sorted(slices.Values(known)))
	near := slices.DeleteFunc(slices.Clone(known), func(w string) bool { return !oneSlip(typed, w) })
	if len(near) > 0 || len(typed) < 3 { // two letters resemble the beginning of too many words
		return near
	}
	near, _ = printable.Nearest(typed, known)
	return near
}

// unexpected reports the word w, in whose place the given words were possible.
func (p *parser) unexpected(w word, possible []string, after string) {
	p.guess(instead(w, similar(w.text, possible)...)...)
	if _, isDuration := parseDuration(w.text); isDuration {
		p.guess(instead(w, wordFor+" "+w.text)...)
	}
	p.failAt(w.column, "unexpected %s%s", printable.Excerpt(w.text), after)
}

// checkTime fails if the line begins with a word, and not with its time.
func (p *parser) checkTime() {
	if w := p.peek(); w == "" || strings.ContainsAny(w[:1], "0123456789+-.") {
		return
	}
	if _, isTime := parseDuration(p.peek()); isTime {
		return
	}

	first := p.words[0]
	for i, w := range p.words[:len(p.words)-1] { // as in "crash leader at 2s"
		next := p.words[i+1]
		_, isTime := parseDuration(next.text)
		if isTime && (strings.EqualFold(w.text, "at") || strings.EqualFold(w.text, "after")) {
			rest := guess{w.column, next.column + len(next.text) + 1 - w.column, ""}.applyTo(p.line)
			p.guess(fromOn(first, next.text+" "+textFrom(rest, 1)))
		}
	}
	p.guess(fromOn(first, "2s "+textFrom(p.line, 1)))
	p.failAt(first.column, "want a duration, not %s: a line begins with its time", printable.Excerpt(first.text))
}
