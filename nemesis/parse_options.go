package nemesis

import (
	"slices"

	"schism/sim/printable"
)

// options reads named options in any order, each at most once, and returns the names that it has met. It calls read
// after each name, for the words that belong to that option.
func (p *parser) options(required, optional []string, read func(name string)) (seen []string) {
	names := slices.Concat(required, optional)
	for i := slices.IndexFunc(names, p.take); i >= 0; i = slices.IndexFunc(names, p.take) {
		if slices.Contains(seen, names[i]) {
			p.failSecond(p.last)
		}
		seen = append(seen, names[i])
		read(names[i])
	}

	for _, name := range required {
		if slices.Contains(seen, name) {
			continue
		}
		if p.peek() != "" { // the next word may be a mistyped option that stands before the required one
			p.guess(instead(p.words[0], similar(p.peek(), optional)...)...)
		}
		p.expect(name)
	}
	return seen
}

// failSecond reports that w repeats an option.
func (p *parser) failSecond(w word) { p.failAt(w.column, "a second %s", printable.Excerpt(w.text)) }

// choose records the option that was read last as the choice among some that exclude each other.
func (p *parser) choose(choice *string, name string) {
	if *choice != "" {
		p.fail("%q contradicts %q", name, *choice)
	}
	*choice = name
}
