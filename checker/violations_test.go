package checker

import (
	"errors"
	"os"
	"strings"
	"testing"

	"schism/checker/internal/raised"
	"schism/sim"
)

// provocation runs a check on an example, and returns the ID of the violation, or "".
type provocation func(t *testing.T) string

func violationID(r Report) string {
	if v := r.Violation(); v != nil {
		return v.ID
	}
	return ""
}

func deciding(script ...string) provocation {
	return func(t *testing.T) string { return agreementOn(t, script, false) }
}

func acknowledgeUndecided(*testing.T) string {
	a := NewAgreement(Decisions{}, asReply)
	reply := sim.Effect{Kind: sim.EffectReturn, Outcome: sim.OK, Value: Reply{Position: 1}}
	var found *sim.Violation
	if errors.As(a.client(&sim.StepInfo{Node: sim.Client(1), Effects: []sim.Effect{reply}}), &found) {
		return found.ID
	}
	return ""
}

// readingStale judges a history of casRegister in which one process writes 1, reads 1, and then reads 0.
func readingStale(judge func([]sim.Op) Report) provocation {
	return func(*testing.T) string {
		return violationID(judge([]sim.Op{
			{Input: [3]int{1, 1}, Output: 0, Outcome: sim.OK, CallSeq: 1, ReturnSeq: 2},
			{Input: [3]int{}, Output: 1, Outcome: sim.OK, CallSeq: 3, ReturnSeq: 4},
			{Input: [3]int{}, Output: 0, Outcome: sim.OK, CallSeq: 5, ReturnSeq: 6},
		}))
	}
}

func orderedBy(o Ordering) func([]sim.Op) Report {
	return func(history []sim.Op) Report { return JudgeOrdering(&casRegister, history, o, DefaultBudget) }
}

// refuteDirectly judges by a specification whose Step allows every reply, so that only its Decide can object.
func refuteDirectly(history []sim.Op) Report {
	spec := casRegister
	spec.Step = func(s [2]int, _ *[3]int, _ *int) ([2]int, bool) { return s, true }
	spec.Decide = func(_ *Spec[[2]int, [3]int, int], ops []sim.Op, _ Options) Report {
		return Report{Verdict: Invalid, Core: ops}
	}
	return Judge(&spec, history, DefaultBudget)
}

var registerSessions = Sessions{
	IsUpdate: func(op *sim.Op) bool { return op.Input != [3]int{} },
	Of:       func(op *sim.Op) int { return op.Process },
	Sees: func(read, update *sim.Op) Visibility {
		if read.Output == update.Input.([3]int)[1] {
			return Visible
		}
		return Invisible
	},
}

// fencedBy judges the writes of two clients with the given tokens.
func fencedBy(first, second uint64) provocation {
	return func(*testing.T) string {
		return violationID(JudgeFencing([]Access{
			{Op: &sim.Op{Client: sim.Client(1)}, Place: 1, Token: first},
			{Op: &sim.Op{Client: sim.Client(2)}, Place: 2, Token: second},
		}))
	}
}

func holdingTwice(check string) provocation {
	return func(*testing.T) string {
		return violationID(JudgeMutex(check, []Holding{
			{Holder: sim.Client(1), Since: 1, Until: 3, Op: &sim.Op{}},
			{Holder: sim.Client(2), Since: 2, Until: 4, Op: &sim.Op{}},
		}))
	}
}

// hollowLog is a replica that claims a range of positions, and has no entries.
type hollowLog struct {
	Replica
	first, last Position
}

func (l hollowLog) FirstPosition() Position { return l.first }
func (l hollowLog) LastPosition() Position  { return l.last }

func claimingLog(first, last Position) provocation {
	return func(t *testing.T) string {
		hollow := func(m sim.Machine) Replica { return hollowLog{asReplica(m), first, last} }
		if found := newStage(t, NewSplitBrain(hollow, asReply)).found; found != nil {
			return found.ID
		}
		return ""
	}
}

// violationExamples holds the examples that are no stories on a stage.
var violationExamples = []struct {
	id, name string
	provoke  provocation
}{
	{"agreement", "two values at a position", deciding("n1 decided 1 x", "n2 decided 1 y")},
	{"apply-order", "a position is applied twice", deciding("n1 applied 1 x", "n1 applied 1 x")},
	{"decision-lost", "the only copy is lost", deciding("n1 decided 1 x", "n1 crash")},
	{ConvergenceCheck, "a server lacks a decision", deciding("n1 decided 1 x")},
	{InvalidView, "the decisions shrink", deciding("n1 decided 1 x", "n1 forget")},
	{InvalidView, "a log ends before its beginning", claimingLog(3, 1)},
	{InvalidView, "a log lacks an entry", claimingLog(1, 1)},
	{"ack-undecided", "a reply without a decision", acknowledgeUndecided},
	{Linearizability, "a stale read", readingStale(orderedBy(Linearizable))},
	{Linearizability, "a direct check objects", readingStale(refuteDirectly)},
	{"osc", "a stale read", readingStale(orderedBy(OrderedSequential))},
	{"sequential", "a stale read", readingStale(orderedBy(Sequential))},
	{"read-your-writes", "a stale read", readingStale(registerSessions.ReadYourWrites)},
	{"monotonic-reads", "a stale read", readingStale(registerSessions.MonotonicReads)},
	{Fencing, "a lower token", fencedBy(2, 1)},
	{Fencing, "a shared token", fencedBy(1, 1)},
	{MutualExclusion, "two holders", holdingTwice(MutualExclusion)},
	{BelievedExclusion, "two holders", holdingTwice(BelievedExclusion)},
}

func TestViolationsFire(t *testing.T) {
	for _, example := range violationExamples {
		t.Run(example.id+"/"+example.name, func(t *testing.T) {
			if got := example.provoke(t); got != example.id {
				t.Errorf("got %q", got)
			}
		})
	}
}

func TestEveryViolationHasAnExample(t *testing.T) {
	// This package only names the family of levels. The packages model and txn raise it.
	shown := []string{LevelCheck("")}
	for _, example := range violationExamples {
		shown = append(shown, example.id)
	}
	for _, story := range violations {
		shown = append(shown, story.id)
	}
	for _, story := range quorumStories {
		shown = append(shown, story.id)
	}

	missing, err := raised.Except(os.DirFS("."), shown)
	if err != nil {
		t.Fatal(err)
	}
	for _, id := range missing {
		isLiveness := strings.HasPrefix(id, LivenessCheck) || strings.HasPrefix(id, ServiceCheck)
		if !isLiveness {
			t.Errorf("%s has no row in violationExamples, violations or quorumStories", id)
		}
	}
}
