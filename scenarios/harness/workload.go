package harness

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"schism/scenarios/internal/cases/casetext"
	"schism/sim"
	"schism/sim/printable"
	"schism/sim/recipe"
)

// Workload has the operations of all clients as text, in order; the first element is for the client c1. A client that
// plays a recipe has a single line instead: "recipe", or "recipe for 7 moves" if it stops early. The seed draws which
// recipe it is. A client without lines does nothing.
//
// The line of an operation begins with the pause before it, as in "20ms put x 1" or "0s get x". For a ServiceOf, the
// server that is asked first may follow the pause: "20ms n3 put x 1".
type Workload [][]string

// The greatest workload that is parsed.
const (
	maxWorkloadClients = 1000
	maxWorkloadLines   = 1_000_000
)

// String returns one line for each operation, with the client before it: "c1 20ms put x 1.1", "c4 recipe".
func (w Workload) String() string {
	var b strings.Builder
	for i, lines := range w {
		for _, line := range lines {
			fmt.Fprintf(&b, "%s %s\n", sim.Client(i+1), line)
		}
	}
	return b.String()
}

// Ops returns the number of operations. A recipe counts as one.
func (w Workload) Ops() int {
	n := 0
	for _, lines := range w {
		n += len(lines)
	}
	return n
}

// Clone returns an independent copy.
func (w Workload) Clone() Workload {
	c := make(Workload, len(w))
	for i, lines := range w {
		c[i] = append([]string(nil), lines...)
	}
	return c
}

// ParseWorkload reads a workload that Workload.String has printed. It ignores empty lines and lines that begin with #.
// It does not parse the operations, which only the system can do. An error names the line, counted from 1.
//
// A line has the client, the pause and the operation: "c1 20ms put x 1".
func ParseWorkload(text string) (Workload, error) {
	var w Workload
	count := 0
	for number, line := range casetext.Lines(text) {
		client, operation := cutWord(line)
		id, ok := sim.ParseNodeID(strings.ToLower(client))
		if pause, rest := cutWord(operation); rest != "" && isPause(pause) {
			operation = withMicroSign(strings.ToLower(pause)) + " " + rest
		}
		count++
		switch {
		case !ok || !id.IsClient() || id.IsDependency() || id.Number() > maxWorkloadClients:
			return nil, fmt.Errorf("workload: line %d: want a client from c1 to c%d, not %s", number,
				maxWorkloadClients, printable.Excerpt(client))
		case operation == "":
			return nil, fmt.Errorf("workload: line %d: want an operation after the client", number)
		case count > maxWorkloadLines:
			return nil, fmt.Errorf("workload: line %d: more than %d operations", number, maxWorkloadLines)
		}
		for len(w) < id.Number() {
			w = append(w, nil)
		}
		w[id.Number()-1] = append(w[id.Number()-1], operation)
	}
	return w, nil
}

// cutWord returns the first word of a line, and the rest after it. Every kind of space separates them.
func cutWord(line string) (word, rest string) {
	line = strings.TrimSpace(line)
	if i := strings.IndexFunc(line, unicode.IsSpace); i >= 0 {
		return line[:i], strings.TrimSpace(line[i:])
	}
	return line, ""
}

// isPause reports whether a word of an operation is the pause before it.
func isPause(word string) bool {
	_, err := time.ParseDuration(strings.ToLower(word))
	return err == nil
}

// part is the work of one client: a list of operations, or a recipe.
type part[O fmt.Stringer, In, Out any] struct {
	ops []O
	// recipe is nil for a client with a list of operations. moves is the greatest number of moves that the client
	// plays; a negative number means all.
	recipe recipe.Recipe[In, Out]
	moves  int
}

// RecipeWord is the first word in the line of a client that plays a recipe. It is exported for schism's own packages
// only.
const RecipeWord = "recipe"

// lines returns the part as the lines of a [Workload].
func (p *part[O, In, Out]) lines(format func(O) string) []string {
	if p.recipe != nil {
		switch {
		case p.moves < 0:
			return []string{RecipeWord}
		case p.moves == 0:
			return nil
		}
		return []string{RecipeWord + " for " + strconv.Itoa(p.moves) + " moves"}
	}
	lines := make([]string, len(p.ops))
	for i, op := range p.ops {
		lines[i] = format(op)
	}
	return lines
}

// play replaces the part by the operations in lines; parse reads one operation. With an error, play returns the index
// of the wrong line.
func (p *part[O, In, Out]) play(lines []string, parse func(string) (O, error)) (int, error) {
	p.ops = nil
	p.moves = 0
	if p.recipe != nil {
		return len(lines) - 1, p.playRecipe(lines)
	}
	p.ops = slices.Grow(p.ops, len(lines))
	for i, line := range lines {
		op, err := parseOperation(line, parse)
		if err != nil {
			return i, err
		}
		p.ops = append(p.ops, op)
	}
	return 0, nil
}

// playRecipe sets the number of moves that the client plays.
func (p *part[O, In, Out]) playRecipe(lines []string) error {
	if len(lines) == 0 {
		return nil
	}
	words := strings.Fields(withoutComment(lines[0]))
	switch {
	case len(lines) > 1 || len(words) == 0 || words[0] != RecipeWord:
		return fmt.Errorf("this client plays a recipe: want %q or %q, not %s", RecipeWord, RecipeWord+" for 7 moves",
			printable.Excerpt(lines[len(lines)-1]))
	case len(words) == 1:
		p.moves = -1
		return nil
	case len(words) == 4 && words[1] == "for" && words[3] == "moves":
		if n, err := strconv.Atoi(words[2]); err == nil && n >= 0 {
			p.moves = n
			return nil
		}
	}
	return fmt.Errorf("want %q or %q, not %s", RecipeWord, RecipeWord+" for 7 moves", printable.Excerpt(lines[0]))
}

// played returns the recipe, cut off after the greatest number of moves; nil if the client has none.
func (p *part[O, In, Out]) played() recipe.Recipe[In, Out] {
	if p.recipe == nil || p.moves < 0 {
		return p.recipe
	}
	return recipe.AtMost(p.recipe, p.moves)
}
