package sim

import "slices"

// Fact identifies something that happened in a run and on which a [Violation] rests. A check only names its facts. The
// report of a failure repeats the run to find the steps that produced them, so passing runs record nothing.
type Fact struct {
	Kind   FactKind
	Number uint64
	Text   string
}

// FactKind defines the meaning of the other fields of a [Fact]. The zero value is no fact.
type FactKind uint8

// The kinds of facts.
const (
	// FactStep is the event Number. Text may describe it, following the name of its node: "takes the lock".
	FactStep FactKind = iota + 1
	// FactEntry is the log entry at the position Number: its commit, and its way into and out of the logs.
	FactEntry
	// FactReign is the reign Number: the election of its leader, and the votes in it.
	FactReign
	// FactMark is the last step before the event Number that reached the mark Text.
	FactMark
)

// Fact returns r as evidence; see [Violatef].
func (r Reign) Fact() Fact { return Fact{Kind: FactReign, Number: uint64(r)} }

// Cite adds facts to the evidence of v, as far as there is room, and returns v. It skips duplicates, and facts with the
// number 0.
func (v *Violation) Cite(facts ...Fact) *Violation {
	for _, f := range facts {
		free := slices.Index(v.Evidence[:], Fact{})
		if free >= 0 && f.Number != 0 && !slices.Contains(v.Evidence[:], f) {
			v.Evidence[free] = f
		}
	}
	return v
}
