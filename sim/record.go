package sim

import (
	"fmt"
	"time"
)

// choiceKind tells the three questions of a Chooser apart.
type choiceKind uint8

const (
	choiceIndex choiceKind = iota
	choiceChance
	choiceSpan
)

var choiceNames = [...]string{"index", "chance", "span"}

// Choice is one decision of a run: what was asked and what was answered.
type Choice struct {
	Key  Key
	kind choiceKind
	// lo and hi bound the answer, both included.
	lo, hi int64
	// Value is the answer: an index, 0 or 1 for a chance, nanoseconds for a span.
	Value int64
}

// String returns "latency n1 n2 span 500000..10000000 = 731442".
func (c Choice) String() string {
	return fmt.Sprintf("%s %s %s %s %d..%d = %d", c.Key.Decision, c.Key.From, c.Key.To,
		choiceNames[c.kind], c.lo, c.hi, c.Value)
}

// Recorder answers as another chooser does and keeps every answer.
type Recorder struct {
	inner   Chooser
	choices []Choice
}

// NewRecorder returns a chooser that answers as inner does.
func NewRecorder(inner Chooser) *Recorder { return &Recorder{inner: inner} }

// Choices returns the answers so far, in order. The slice is r's own.
func (r *Recorder) Choices() []Choice { return r.choices }

func (r *Recorder) keep(k Key, kind choiceKind, lo, hi, v int64) {
	r.choices = append(r.choices, Choice{Key: k, kind: kind, lo: lo, hi: hi, Value: v})
}

// Index implements [Chooser].
func (r *Recorder) Index(k Key, n int) int {
	v := r.inner.Index(k, n)
	r.keep(k, choiceIndex, 0, int64(n-1), int64(v))
	return v
}

// Chance implements [Chooser].
func (r *Recorder) Chance(k Key, p Ratio) bool {
	v := r.inner.Chance(k, p)
	r.keep(k, choiceChance, 0, int64(p), int64(Bit(v)))
	return v
}

// Span implements [Chooser].
func (r *Recorder) Span(k Key, lo, hi time.Duration) time.Duration {
	v := r.inner.Span(k, lo, hi)
	r.keep(k, choiceSpan, int64(lo), int64(hi), int64(v))
	return v
}

// Replay answers from recorded choices. It expects the same questions in the same order, and Err returns the first that
// differs. From then on, each question gets the simplest answer.
type Replay struct {
	choices []Choice
	next    int
	asked   int
	err     error
}

// NewStrictReplay returns a chooser that gives the answers in order and accepts no other question.
func NewStrictReplay(choices []Choice) *Replay { return &Replay{choices: choices} }

// Err returns nil if every question so far was the recorded one, and otherwise says which was not.
func (r *Replay) Err() error { return r.err }

// Left is the number of recorded answers that nobody has asked for.
func (r *Replay) Left() int { return len(r.choices) - r.next }

// answer returns the recorded answer to the question asked, or its dullest answer.
func (r *Replay) answer(asked Choice) int64 {
	r.asked++
	if r.err != nil {
		return dullest(asked)
	}
	if r.next == len(r.choices) {
		r.err = fmt.Errorf("replay: choice %d: nothing is recorded for %v", r.asked, asked)
		return dullest(asked)
	}
	c := r.choices[r.next]
	if c.Key != asked.Key || c.kind != asked.kind || c.lo != asked.lo || c.hi != asked.hi {
		r.err = fmt.Errorf("replay: choice %d: recorded %v, asked %v", r.asked, c, asked)
		return dullest(asked)
	}
	r.next++
	return c.Value
}

// dullest returns the answer that changes least: the first, no, the shortest.
func dullest(asked Choice) int64 {
	if asked.kind == choiceSpan {
		return asked.lo
	}
	return 0
}

// Index implements [Chooser].
func (r *Replay) Index(k Key, n int) int {
	return int(r.answer(Choice{Key: k, kind: choiceIndex, hi: int64(n - 1)}))
}

// Chance implements [Chooser].
func (r *Replay) Chance(k Key, p Ratio) bool {
	return r.answer(Choice{Key: k, kind: choiceChance, hi: int64(p)}) == 1
}

// Span implements [Chooser].
func (r *Replay) Span(k Key, lo, hi time.Duration) time.Duration {
	return time.Duration(r.answer(Choice{Key: k, kind: choiceSpan, lo: int64(lo), hi: int64(hi)}))
}
