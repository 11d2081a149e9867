package experiment

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"schism/scenarios/internal/cases/casetext"
	"schism/sim"
	"schism/sim/printable"
)

// Wait is a wait of a test in steps that has ended. The run of a case ignores its waits, since its lines have the times
// that resulted. In a variant, the lines after a wait are postponed until it has ended again.
type Wait struct {
	// At is the time of the run at which the wait has ended.
	At  time.Duration
	For Subject
	// Call is the number of the answered call among those of the schedule, from 1. IsOK is set if it has succeeded.
	Call int
	IsOK bool
	// Servers lists the servers that have caught up, or the leader if the test has seen its name.
	Servers []sim.NodeID
}

// Patience bounds each wait at the time scale 1. Clients give up long before, unless a fault has stopped them.
const Patience = 30 * time.Second

// Subject is the kind of event that ends a [Wait].
type Subject string

// The subjects of waits.
const (
	Answer  Subject = "answer"
	Leader  Subject = "leader"
	CatchUp Subject = "catch-up"
	// Condition is a function of the test, for which no variant can wait.
	Condition Subject = "condition"
)

// String returns "3.004s answer 1 ok", "3.004s leader n1" or "3.1s catch-up n2 n3".
func (w Wait) String() string {
	words := []string{strings.Replace(w.At.String(), "µ", "u", 1), string(w.For)}
	if w.For == Answer {
		words = append(words, strconv.Itoa(w.Call))
	}
	if w.IsOK {
		words = append(words, "ok")
	}
	for _, n := range w.Servers {
		words = append(words, n.String())
	}
	return strings.Join(words, " ")
}

// Waits lists the waits of a run, in the order of their ends.
type Waits []Wait

// String returns one line for each wait.
func (ws Waits) String() string {
	var b strings.Builder
	for _, w := range ws {
		fmt.Fprintln(&b, w)
	}
	return b.String()
}

// AreRepeatable reports whether there are waits, and a variant can repeat all of them.
func (ws Waits) AreRepeatable() bool {
	return len(ws) > 0 && !slices.ContainsFunc(ws, func(w Wait) bool { return w.For == Condition })
}

// Moved returns a copy of ws after applying move to each time. move must keep their order.
func (ws Waits) Moved(move func(time.Duration) time.Duration) Waits {
	ws = slices.Clone(ws)
	for i := range ws {
		ws[i].At = move(ws[i].At)
	}
	return ws
}

// ParseWaits reads the result of [Waits.String]. It skips empty lines and comments.
func ParseWaits(text string) (ws Waits, _ error) {
	for number, line := range casetext.Lines(text) {
		w, isValid := parseWait(strings.Fields(strings.ToLower(line)))
		if !isValid {
			return nil, fmt.Errorf(`line %d: want a wait such as "2s answer 1 ok" or "2s catch-up n2", not %s`, number,
				printable.Excerpt(line))
		}
		if len(ws) > 0 && w.At < ws[len(ws)-1].At {
			return nil, fmt.Errorf("line %d: want the waits in the order of their times", number)
		}
		ws = append(ws, w)
	}
	return ws, nil
}

func parseWait(words []string) (w Wait, isValid bool) {
	at, err := time.ParseDuration(words[0])
	if err != nil || at < 0 || sim.Time(at) > sim.MaxTime || len(words) < 2 {
		return w, false
	}
	w = Wait{At: at, For: Subject(words[1])}
	rest := words[2:]

	if w.For == Answer && len(rest) > 0 {
		w.Call, err = strconv.Atoi(rest[0])
		w.IsOK = slices.Equal(rest[1:], []string{"ok"})
		return w, err == nil && w.Call > 0 && (w.IsOK || len(rest) == 1)
	}
	for _, word := range rest {
		n, isNode := sim.ParseNodeID(word)
		if !isNode || n.IsClient() {
			return w, false
		}
		w.Servers = append(w.Servers, n)
	}
	return w, w.For == Leader && len(rest) <= 1 || w.For == CatchUp && len(rest) > 0 ||
		w.For == Condition && len(rest) == 0
}
