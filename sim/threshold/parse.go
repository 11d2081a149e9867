package threshold

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"schism/sim/printable"
)

// The limits of a rule. One with a list is analysed by trying all sets of servers.
const (
	MaxBytes   = 1_000
	MaxDepth   = 5 // of lists within lists
	MaxServers = 16
	MaxWeight  = 100
)

// Parse reads a rule for a number of servers:
//
//	rule  = count [ "of" "(" part { [","] part } ")" ]      without a list, the parts are all servers
//	count = number | "majority" | "all" | "any"
//	part  = rule | server [ ":w" number ]
func Parse(text string, servers int) (*Rule, error) {
	if len(text) > MaxBytes {
		return nil, fmt.Errorf("the rule has more than the limit of %d bytes", MaxBytes)
	}

	p := parser{text: []rune(text), servers: servers}
	p.next()
	r, err := p.rule(0)
	switch {
	case err != nil:
		return nil, err
	case p.word != "":
		return nil, p.want(`the end of the rule, or "of" and a list`)
	case !r.IsPlain && servers > MaxServers:
		return nil, fmt.Errorf("a rule with a list needs at most %d servers, and the run has %d", MaxServers, servers)
	}
	r.Text = strings.Join(strings.Fields(strings.ToLower(text)), " ")
	return r, nil
}

type parser struct {
	text    []rune
	servers int
	// word is the next word in lower case, or "" at the end. It is text[start:end].
	word       string
	start, end int
}

// next moves on to the following word. A bracket is a word of its own, and a comma counts as a space.
func (p *parser) next() {
	isSpace := func(c rune) bool { return unicode.IsSpace(c) || c == ',' }
	p.start = p.end
	for p.start < len(p.text) && isSpace(p.text[p.start]) {
		p.start++
	}

	rest := p.text[p.start:]
	length := slices.IndexFunc(rest, func(c rune) bool { return isSpace(c) || c == '(' || c == ')' })
	if length < 0 {
		length = len(rest)
	}
	p.end = p.start + min(max(length, 1), len(rest))
	p.word = strings.ToLower(string(p.text[p.start:p.end]))
}

// want returns the error for the next word.
func (p *parser) want(format string, args ...any) error {
	found := "not " + printable.Excerpt(p.word)
	if p.word == "" {
		found = "but the rule ends"
	}
	return fmt.Errorf("column %d: want %s, %s", p.start+1, fmt.Sprintf(format, args...), found)
}

func (p *parser) rule(depth int) (*Rule, error) {
	count := *p
	number, err := strconv.Atoi(p.word)
	if (err != nil || number < 1) && !slices.Contains([]string{"majority", "all", "any"}, p.word) {
		if depth > 0 {
			return nil, p.want(`a server such as n1 or n1:w2, a further rule, or ")"`)
		}
		return nil, p.want("a number from 1, or majority, all or any")
	}
	p.next()

	r := &Rule{IsPlain: p.word != "of"}
	if r.IsPlain {
		for i := range p.servers {
			r.Parts = append(r.Parts, Part{Server: 1 << i, Weight: 1})
		}
	} else if r.Parts, err = p.list(depth + 1); err != nil {
		return nil, err
	}

	total := 0
	for _, part := range r.Parts {
		total += part.Weight
	}
	r.Need = number + map[string]int{"majority": total/2 + 1, "all": total, "any": 1}[count.word]
	switch {
	case total == 0:
		return nil, fmt.Errorf("column %d: the list of this rule has no server with a weight", count.start+1)
	case r.Need > total && r.IsPlain:
		return nil, count.want("at most %d, since a run has %s (%s)", total, printable.Count(total, "server"),
			sizeAdvice)
	case r.Need > total:
		return nil, count.want("at most %d, which is the weight of its list", total)
	}
	return r, nil
}

const sizeAdvice = "--servers or WithServers chooses their number"

// list reads the word "of", and the parts in the brackets after it.
func (p *parser) list(depth int) (parts []Part, err error) {
	if depth > MaxDepth {
		return nil, fmt.Errorf("column %d: lists are nested beyond the limit of %d", p.start+1, MaxDepth)
	}
	p.next()
	if p.word != "(" {
		return nil, p.want(`"("`)
	}

	var listed uint64
	for p.next(); p.word != ")"; {
		part := Part{Weight: 1}
		switch {
		case p.word == "":
			err = p.want(`")"`)
		case p.word[0] == 'n':
			part, err = p.server(listed)
		default:
			part.Rule, err = p.rule(depth)
		}
		if err != nil {
			return nil, err
		}
		listed |= part.Server
		parts = append(parts, part)
	}
	p.next()
	return parts, nil
}

// server reads a server with its weight. It must be none of those that its list already has.
func (p *parser) server(listed uint64) (Part, error) {
	name, weightText, hasWeight := strings.Cut(p.word[1:], ":w")
	if !hasWeight {
		weightText = "1"
	}
	n, badName := strconv.ParseUint(name, 10, 16)
	weight, badWeight := strconv.ParseUint(weightText, 10, 16)

	switch {
	case badName != nil || badWeight != nil || weight > MaxWeight:
		return Part{}, p.want("a server such as n1, or n1:w2 with a weight up to %d", MaxWeight)
	case n < 1 || int(n) > p.servers:
		return Part{}, p.want("one of n1 to n%d (%s)", p.servers, sizeAdvice)
	case listed>>(n-1)&1 != 0:
		return Part{}, p.want("each server once in a list, with a weight such as n%d:w2 if it counts twice", n)
	}
	p.next()
	return Part{Server: 1 << (n - 1), Weight: int(weight)}, nil
}
