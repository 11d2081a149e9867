package attempts

import (
	"slices"

	"schism/sim"
)

// QuestionCheck names the judgement of a run that has no verdict until the user has said what a reply means.
const QuestionCheck = "replies"

// Doubt is the probable meaning of a reply that nothing has proven.
//
// The operation has an unknown outcome, so a doubt never blames a correct server. But an unknown outcome excuses much:
// a write that was acknowledged in new words may be lost, and a dequeue that a follower has refused may have taken any
// element. So a history is judged both ways, and has no verdict if only its doubts keep it from being invalid.
type Doubt struct {
	// Outcome is OK or Failed. Output belongs to OK, and Seq is the event of the reply.
	Outcome sim.Outcome
	Output  any
	Seq     uint64
	// Question asks the user what the reply means. It is the same for all replies that are worded alike. It is "" if
	// the unknown outcome excuses nothing, as for a write whose unique value no read returns.
	Question string
	// IsRefuted is set if the reply looks like success, but a run without faults has lost the updates that got it. The
	// server then either refuses in these words or has a bug, so every run with the reply asks the question.
	IsRefuted bool
}

// Doubts holds the doubts of a history, by the CallSeq of their operations.
type Doubts struct {
	byCall map[uint64]*Doubt
	// questions lists the distinct questions in the order of the history. refuted is the first one with IsRefuted.
	questions []string
	refuted   string
}

// DoubtsOf returns the doubts in the history of a run, or nil if it has none.
func DoubtsOf(history []sim.Op) *Doubts {
	var d *Doubts
	for i := range history {
		u, _ := history[i].Output.(*Unknown)
		if u == nil || u.Doubt == nil {
			continue
		}
		if d == nil {
			d = &Doubts{byCall: map[uint64]*Doubt{}}
		}
		d.byCall[history[i].CallSeq] = u.Doubt
		if q := u.Doubt.Question; q != "" && !slices.Contains(d.questions, q) {
			d.questions = append(d.questions, q)
		}
		if u.Doubt.IsRefuted && d.refuted == "" {
			d.refuted = u.Doubt.Question
		}
	}
	return d
}

// Resolve returns a copy of a history in which each doubtful reply has its probable meaning. An unknown outcome allows
// that meaning, so the history is valid if the copy is.
func (d *Doubts) Resolve(history []sim.Op) []sim.Op {
	return d.resolve(history, func(*Doubt) bool { return true })
}

func (d *Doubts) resolve(history []sim.Op, selects func(*Doubt) bool) []sim.Op {
	history = slices.Clone(history)
	for i := range history {
		op := &history[i]
		if doubt := d.byCall[op.CallSeq]; doubt != nil && selects(doubt) {
			op.Outcome = doubt.Outcome
			op.Output = doubt.Output
			op.ReturnSeq = doubt.Seq
		}
	}
	return history
}

// MayExcuse reports whether the unknown outcome of one of the doubts could hide a violation.
func (d *Doubts) MayExcuse() bool { return len(d.questions) > 0 }

// Question returns the question on which the verdict of a history depends, or "". The history itself must have no
// violation. d may be nil.
func (d *Doubts) Question(history []sim.Op, isInvalid func([]sim.Op) bool) string {
	if d == nil || !d.MayExcuse() || d.refuted != "" {
		return d.Refuted()
	}
	// A violation may need several doubts together. It is put down to the one that completes it.
	upTo := func(n int) bool {
		return isInvalid(d.resolve(history, func(doubt *Doubt) bool {
			return slices.Contains(d.questions[:n], doubt.Question)
		}))
	}
	if !upTo(len(d.questions)) {
		return ""
	}
	n := 1
	for n < len(d.questions) && !upTo(n) {
		n++
	}
	return d.questions[n-1]
}

// Refuted returns the question of the first doubt with IsRefuted, or "". d may be nil.
func (d *Doubts) Refuted() string {
	if d == nil {
		return ""
	}
	return d.refuted
}
