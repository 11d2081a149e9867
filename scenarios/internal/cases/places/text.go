package places

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"schism/nemesis"
	"schism/scenarios/internal/cases/casetext"
	"schism/scenarios/internal/cases/sites"
	"schism/sim/printable"
)

// maxItems bounds the places and the needs in a text, since each costs a search of the source or of the schedule.
const maxItems = 5000

// String returns s as a part of a case file:
//
//	place store.go:31 in Store.put at f.Sync()
//	  after f.Write(value)
//	  elsewhere 2
//	needs 1s stall goroutine n1 at store.go:31 for 1ms then crash; called from main.go:7
//	hits 2s stall goroutine n1 draw 7 for 1s; it became stall goroutine n1 at store.go:31 pass 3 for 1s
//	violation exit:main.(*Store).put at store.go:31
func (s Set) String() string {
	var b strings.Builder
	for _, t := range s.statements {
		fmt.Fprintln(&b, "place", t.place, t.anchor.Site)
		for _, after := range t.anchor.After {
			fmt.Fprintln(&b, "  after", after)
		}
		if t.anchor.Elsewhere > 0 {
			fmt.Fprintln(&b, "  elsewhere", t.anchor.Elsewhere)
		}
	}
	for _, h := range s.hits {
		fmt.Fprintln(&b, h)
	}
	if s.violation != "" {
		fmt.Fprintln(&b, "violation", s.violation, "at", s.endsAt)
	}
	return b.String()
}

// became separates a stall that draws its place from the stall that has happened. calledFrom separates a stall that
// names no caller from the place of the caller.
const became, calledFrom = "; it became ", "; called from "

// String returns the line of h in a case file.
func (h hit) String() string {
	line := "needs " + h.entry.String()
	if h.isTentative {
		line = "hits " + h.entry.String()
	}
	switch planned, _ := StallOf(h.entry); {
	case planned.At == "":
		line += became + WithStall(h.entry, h.stall).Do.String()
	case planned.From != h.stall.From:
		line += calledFrom + h.stall.From
	}
	return line
}

// Parse reads the result of [Set.String]. The set has yet to be resolved.
func Parse(text string) (s Set, err error) {
	for number, line := range casetext.Lines(text) {
		word, rest, _ := strings.Cut(sites.SingleSpaced(line), " ")

		switch word = strings.ToLower(word); word {
		case "place":
			err = s.parsePlace(rest)
		case "after", "elsewhere":
			err = s.parseDetail(word, rest)
		case "needs", "hits":
			err = s.parseHit(word, rest)
		case "violation":
			s.violation, s.endsAt, _ = strings.Cut(rest, " at ")
			if s.at(s.endsAt) == nil {
				err = errors.New(`violation: want an ID, "at", and a place from an earlier line`)
			}
		default:
			err = fmt.Errorf("want place, after, elsewhere, needs, hits or violation, not %s", printable.Excerpt(word))
		}
		if len(s.statements)+len(s.hits) > maxItems {
			err = fmt.Errorf("more than %d places and needs", maxItems)
		}
		if err != nil {
			return Set{}, fmt.Errorf("line %d: %w", number, err)
		}
	}
	return s, nil
}

func (s *Set) parsePlace(text string) error {
	place, rest, _ := strings.Cut(text, " ")
	site, ok := sites.Parse(rest)
	if !ok || site.Function == "" || site.Statement == "" {
		return fmt.Errorf(`place: want a text such as "store.go:31 in put at f.Sync()", not %s`,
			printable.Excerpt(text))
	}
	if s.at(place) != nil {
		return fmt.Errorf("a second place %s", printable.Excerpt(place))
	}

	unmoved := sites.Match{Line: sites.Line{Site: site, Place: place}, IsExact: true, HasFunction: true}
	s.statements = append(s.statements, statement{place, sites.Anchor{Site: site}, unmoved})
	return nil
}

// parseDetail reads a line that belongs to the place above it.
func (s *Set) parseDetail(word, text string) (err error) {
	if len(s.statements) == 0 {
		return fmt.Errorf("want a place before %q", word)
	}
	anchor := &s.statements[len(s.statements)-1].anchor

	if word == "after" {
		if len(anchor.After) == sites.MaxAfter {
			return fmt.Errorf(`want at most %d lines with "after" for one place`, sites.MaxAfter)
		}
		anchor.After = append(anchor.After, text)
		return nil
	}
	if anchor.Elsewhere, err = strconv.Atoi(text); err != nil || anchor.Elsewhere < 0 {
		return fmt.Errorf("elsewhere: want a number of functions, not %s", printable.Excerpt(text))
	}
	return nil
}

func (s *Set) parseHit(word, text string) error {
	invalid := fmt.Errorf(`%s: want a stall such as "1s stall goroutine n1 at store.go:31 for 1s", not %s`,
		word, printable.Excerpt(text))
	text, caller, hasCaller := strings.Cut(text, calledFrom)
	planned, actual, isDrawn := strings.Cut(text, became)
	schedule, err := nemesis.ParseSchedule(planned)
	if err != nil || len(schedule) != 1 {
		return invalid
	}
	stall, ok := StallOf(schedule[0])
	if !ok || isDrawn != (stall.At == "") {
		return invalid
	}

	if isDrawn {
		fault, err := nemesis.ParseFault(actual)
		if err != nil {
			return invalid
		}
		if stall, _ = StallOf(nemesis.Entry{Do: fault}); stall.At == "" {
			return invalid
		}
	}
	if hasCaller {
		if isDrawn || stall.From != "" || s.at(caller) == nil {
			return fmt.Errorf(`%s: want "called from" after a stall without a caller, and with a listed place`, word)
		}
		stall.From = caller
	}
	s.hits = append(s.hits, hit{entry: schedule[0], stall: stall, isTentative: word == "hits"})
	return nil
}
