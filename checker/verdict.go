package checker

import (
	"fmt"
	"io"
	"strings"

	"schism/sim"
	"schism/sim/printable"
)

// Verdict is what a check says about a run. The zero value is Unknown, so that a verdict that nobody
// reached never passes for a good one.
type Verdict uint8

// The verdicts. Unknown is never success.
const (
	// Unknown means that the check could not tell, within its budget or from what it was given.
	Unknown Verdict = iota
	// Valid means that what must hold was shown to hold.
	Valid
	// Invalid means that what must hold was shown not to hold.
	Invalid
)

// String returns "unknown", "valid" or "invalid".
func (v Verdict) String() string {
	switch v {
	case Valid:
		return "valid"
	case Invalid:
		return "invalid"
	}
	return "unknown"
}

// And returns the verdict on two things that must both hold: the worse one, where Invalid is worse than
// Unknown and Unknown is worse than Valid.
func (v Verdict) And(w Verdict) Verdict {
	switch {
	case v == Invalid || w == Invalid:
		return Invalid
	case v == Valid && w == Valid:
		return Valid
	}
	return Unknown
}

// Report is a verdict with its reasons. It is a pure function of what was judged: equal runs have equal
// reports, byte by byte.
type Report struct {
	// Check names what was checked and is the ID of the violation if it does not hold:
	// "linearizability", "liveness".
	Check string
	// Subkind and Nodes are those of the violation; see [sim.Violation]. The clients in Core are added to its nodes.
	Subkind string
	Nodes   []sim.NodeID
	// Title names the check in stories if that is not Check.
	Title   string
	Verdict Verdict
	// Reason is one line for people.
	Reason string
	// Cause is the end of Reason if a direct check has found the violation: a clause in which "it" is the blocked
	// operation, such as "it shows 5 twice".
	Cause string
	// Key is the key whose operations cannot be explained, if the specification has keys.
	Key string
	// Core is the smallest part of the history that was found to be inexplicable by itself, in order of
	// calls. An operation that was still open when the blocked one returned has Outcome Unknown here. It has an Output
	// if the verdict relies on that reply, as with [SpecOf] and [JudgeApplied].
	Core []sim.Op
	// Blocked is the index in Core of the operation that could not be placed: everything that had
	// returned before it has an explanation, and with it there is none. It is -1 if Core is empty, or if
	// no single operation is to blame, as under sequential consistency.
	Blocked int
	// Answer describes the blocked operation with its reply and its client, or is "". It is exported for schism's own
	// packages only.
	Answer string `json:"-"`
	// Order holds indexes into Core: a linearization that would be legal without the reply of the blocked operation. It
	// is empty if there is none, or if the check does not search for one.
	Order []int
	// Evidence lists further facts on which the violation rests; see [sim.Violation].
	Evidence []sim.Fact
	// Indirect is set if the operations in Core contradict each other only in their versions, such as revisions, and
	// not in their values. The shrinker does not replace a direct witness by an indirect one.
	Indirect bool
	// Seen is the event at which it was seen that something is wrong, if Core does not say that, with the true time:
	// that a client was told what it must not be told. It is sim.StillOpen if something was missing in the end, and 0
	// if Core says it all.
	Seen   uint64
	SeenAt sim.Time
	// Explanation is several lines for people: the core, and why it cannot be explained.
	Explanation string
	// By has the checks that reached the verdict: one for each key. Agreed has those that reached it, too, and
	// Disagreed those that reached another one. Then Verdict is Unknown, and package checker has a fault. All three are
	// empty if a report does not come from [Judge] or [JudgeRegisters].
	By, Agreed, Disagreed Checks
	// Confirmed is set if the history is valid, and an [Audit] has found each of its keys linearizable.
	Confirmed bool
	// SecondOpinionOn names another check of the same history, which has failed, if this report only shows the
	// consequences of that failure. For example, a stale read breaks fresh-reads, and may break linearizability too.
	SecondOpinionOn string `json:",omitempty"`
	// Rejected, if not nil, is the place at which the log of [JudgeApplied] fails. It is exported for schism's own
	// packages only.
	Rejected *Rejection `json:"-"`
	// Effort says what the verdict cost.
	Effort Effort
	// Visualize writes porcupine's own page about the history, with notes as annotations. It is nil unless the judge
	// had [VisualBudget]. It returns an error if porcupine decides no key within that budget.
	Visualize func(w io.Writer, notes []Note) error `json:"-"`
}

// Checks is a set of ways in which [Judge] can reach a verdict on linearizability.
type Checks uint8

// The checks.
const (
	// ByPositions replays the operations in the order of their positions; see [Spec].Position.
	ByPositions Checks = 1 << iota
	// ByChains compares the times in which a register had its values; see [JudgeRegisters].
	ByChains
	// ByFrontier is a search along the calls and returns.
	ByFrontier
	// ByWindows is a search by porcupine in short sections of the history, which follow from the positions.
	ByWindows
	// ByPorcupine is a search by porcupine.
	ByPorcupine
	// ByDirect applies the rules of a data type; see [Spec].Decide.
	ByDirect
)

// String returns the names of the checks, such as "chains, porcupine".
func (c Checks) String() string {
	var names []string
	for i, name := range [...]string{"positions", "chains", "frontier", "windows", "porcupine", "direct"} {
		if c>>i&1 != 0 {
			names = append(names, name)
		}
	}
	return strings.Join(names, ", ")
}

// Passed returns a report on so many replies, those that its check has looked at, with which nothing is wrong.
func Passed(check string, replies int) Report {
	r := Report{Check: check, Verdict: Valid, Reason: printable.Count(replies, "reply"), Blocked: -1}
	r.Effort.Operations = replies
	return r
}

// Examined records that the check has examined n items. what describes them, beginning with a plural noun.
func (r *Report) Examined(n int, what string) {
	r.Effort.Operations = n
	if r.Verdict == Valid {
		r.Reason = printable.Plural(n, what+" (1 examined)", fmt.Sprintf("%d %s", n, what))
	}
}

// NotTold returns a report that is Unknown, for a reason.
func NotTold(check, reason string) Report { return Report{Check: check, Reason: reason, Blocked: -1} }

// Contradict makes r Invalid because b contradicts a, in the words of reason, unless it is not Valid any more: the
// first contradiction counts.
func (r *Report) Contradict(a, b *sim.Op, reason string) {
	if r.Verdict == Valid {
		r.Verdict, r.Reason, r.Core, r.Blocked = Invalid, reason, []sim.Op{*a, *b}, 1
	}
}

// Effort is what a judgement took.
type Effort struct {
	// Operations counts what was judged, mostly operations; failed ones and unknown reads are left out, they say
	// nothing. A check that has looked at nothing has 0. Keys counts the parts into which the specification divides
	// them.
	Operations, Keys int
	// Dropped counts the operations that the partition of a porcupine model has left out of all parts.
	Dropped int `json:",omitempty"`
	// Witnessed counts the parts that the servers' own order proved valid, Searched those that needed a search.
	Witnessed, Searched int
	// Steps counts the steps of the specification that the searches took, AuditSteps those of an [Audit].
	Steps, AuditSteps int
}

// String returns the check, the verdict, the reason and the explanation.
func (r Report) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s: %s", r.Check, r.Verdict)
	if r.Reason != "" {
		b.WriteString(": " + r.Reason)
	}
	if r.Explanation != "" {
		b.WriteString("\n" + r.Explanation)
	}
	return b.String()
}

// Violation returns r as a finding, or nil unless its verdict is Invalid. The finding is dated at the last event of its
// evidence. It has no date if something was missing in the end, since only the end of the run shows that.
func (r Report) Violation() *sim.Violation {
	if r.Verdict != Invalid {
		return nil
	}
	v := sim.Violatef(r.Check, "%s", r.Reason).Cite(r.Evidence...).Involve(r.Nodes...)
	v.Subkind = r.Subkind
	for i := range r.Core {
		v.Involve(r.Core[i].Client)
	}
	if r.Blocked >= 0 && r.Blocked < len(r.Core) {
		op := &r.Core[r.Blocked]
		v.Node, v.At, v.Seq = op.Client, op.Return, op.ReturnSeq
		if v.Seq == sim.StillOpen {
			v.At, v.Seq = op.Call, op.CallSeq
		}

		// The blocked operation need not return last. Two writes with one revision conflict only at the second answer.
		for i := range r.Core {
			if other := &r.Core[i]; other.ReturnSeq != sim.StillOpen && other.ReturnSeq > v.Seq {
				v.Node, v.At, v.Seq = other.Client, other.Return, other.ReturnSeq
			}
		}
	}
	if r.Seen == sim.StillOpen {
		v.At, v.Seq = 0, 0
	} else if r.Seen != 0 {
		v.At, v.Seq = r.SeenAt, r.Seen
	}
	return v
}
