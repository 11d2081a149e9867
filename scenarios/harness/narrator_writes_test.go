package harness

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/sim"
)

// rigNarrator returns the narrator of three servers, while c1 waits for the answer to an operation.
func rigNarrator(text string, writes bool) *narrator {
	c := &narrator{servers: 3, ops: opTale{replica: rigReplica, told: map[int]bool{},
		open: []openOp{{number: 1, client: sim.Client(1), text: text, writes: writes, copies: -1}}}}
	if writes {
		c.trackWrites(sim.View{}, &sim.StepInfo{Seq: 1, Node: sim.Client(1), Event: &sim.Event{},
			Effects: []sim.Effect{{Kind: sim.EffectInvoke, Value: text}}})
		c.ops.open[0].write = c.ops.tracker.CalledIn(1)
	}
	return c
}

// rigStep shows the step of a server to the parts of c that read its log.
func rigStep(c *narrator, s *sim.StepInfo) {
	c.trackWrites(sim.View{}, s)
	c.watchCopies(s)
}

// rigWrite returns a step in which a server changes a file, and then has the given log.
func rigWrite(server int, kind sim.EffectKind, reign sim.Reign, entries ...string) *sim.StepInfo {
	return &sim.StepInfo{Node: sim.Server(server), Machine: &rigLog{reign: reign, entries: entries},
		Event: &sim.Event{}, Effects: []sim.Effect{{Kind: kind}}}
}

// rigStory returns the lines of the story so far.
func rigStory(c *narrator) string {
	var lines []string
	for _, m := range c.story(&sim.Result{}) {
		lines = append(lines, m.Text)
	}
	return strings.Join(lines, "\n")
}

func TestStoryCountsTheServersThatHaveWrittenAnEntry(t *testing.T) {
	const (
		put   = "put x 1.1"
		alone = `n1 has "put x 1.1": 1 of 3, 1 short of a majority`
	)
	type steps = []*sim.StepInfo
	stores := func(server int, reign sim.Reign) *sim.StepInfo { return rigWrite(server, sim.EffectAppend, reign, put) }
	for _, tt := range []struct {
		name  string
		steps steps
		want  string
	}{
		{"an append", steps{stores(1, 1)}, alone},
		{"a replaced file", steps{rigWrite(1, sim.EffectReplace, 1, put)}, alone},
		{"no write", steps{rigWrite(1, sim.EffectSync, 1, put)}, ""},
		{"a majority", steps{stores(1, 1), stores(2, 1)}, `n1 and n2 have "put x 1.1": 2 of 3`},
		{"an entry of an earlier leader", steps{stores(1, 2), stores(2, 1)}, alone},
		{"an entry of a later leader", steps{stores(2, 1), stores(1, 2)}, alone},
		{"a removed entry", steps{stores(2, 1), rigWrite(2, sim.EffectTruncate, 1), stores(1, 1)}, alone},
	} {
		c := rigNarrator(put, true)
		for _, s := range tt.steps {
			rigStep(c, s)
		}
		c.tell(sim.Client(1))
		rigWant(t, tt.name, rigStory(c), tt.want)
	}
}

func TestFateOnADiskOfAnotherSystemIsUnknownUntilTheRestart(t *testing.T) {
	crash := &sim.StepInfo{Node: sim.Server(1), Event: &sim.Event{Kind: sim.Crashed}}
	holds, lacks := rigWrite(1, sim.EffectSync, 1, "put x"), rigWrite(1, sim.EffectSync, 1)
	const undecided = `"put x" has not been committed when the run ends`
	for _, tt := range []struct {
		name  string
		steps []*sim.StepInfo
		want  string
	}{
		{"no restart", []*sim.StepInfo{holds, crash},
			undecided + "; only a restart would show whether it is still in the log of n1"},
		{"a restart with the entry", []*sim.StepInfo{holds, crash, holds}, undecided},
		{"a restart without it", []*sim.StepInfo{holds, crash, lacks},
			`"put x" has been removed from the log of n1: it was never committed`},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c := rigNarrator("put x", true)
			c.ops.open[0].isShown = true
			for _, s := range tt.steps {
				rigStep(c, s)
			}
			_, fate, _ := strings.Cut(rigStory(c), "\n")
			rigWant(t, "the fate", fate, tt.want)
		})
	}
}

func TestCopiesAreCountedOnlyForWritesWithAText(t *testing.T) {
	for name, c := range map[string]*narrator{"a read": rigNarrator("get x", false), "no text": rigNarrator("", true)} {
		rigStep(c, rigWrite(1, sim.EffectAppend, 1, "get x", ""))
		rigWant(t, name, len(c.moments), 0)
	}
}

func TestAdapterGetsNoStepWithoutAMachine(t *testing.T) {
	c := rigNarrator("put x 1.1", true)
	c.ops.replica = func(m sim.Machine) checker.Replica { return m.(checker.Replica) }
	step := rigWrite(1, sim.EffectAppend, 1)
	step.Machine = nil
	rigRefuses(t, "an adapter that asserts the type", "", func() { rigStep(c, step) })
}

func TestMajorityIsNotNamedIfTheMembershipCanChange(t *testing.T) {
	c := rigNarrator("put x 1.1", true)
	c.membership = func() checker.Membership { return checker.MajorityOf(0b111) }
	rigWant(t, "the count", c.countCopies(&openOp{text: "put x", holders: 1}), `n1 has "put x": 1 of 3`)
}

func TestEntryOfAWriteMayLackItsConditions(t *testing.T) {
	followedBy := func(n int) []string { return append([]string{"put x"}, slices.Repeat([]string{"put y"}, n)...) }
	for _, tt := range []struct {
		name, op string
		entries  []string
		want     bool
	}{
		{"the same text", "put x", followedBy(0), true},
		{"without the condition", "put x if absent", followedBy(0), true},
		{"another key", "put xy", followedBy(0), false},
		{"an entry without a text", " put x", []string{""}, false},
		{"far from the end", "put x", followedBy(100), true},
	} {
		c := rigNarrator(tt.op, true)
		rigStep(c, rigWrite(1, sim.EffectAppend, 1, tt.entries...))
		_, has := c.ops.open[0].write.ReignAt(sim.Server(1))
		rigWant(t, tt.name, has, tt.want)
	}
}

func TestAnswerIsShownIfEveryOperationIs(t *testing.T) {
	for _, tt := range []struct {
		every   bool
		outcome sim.Outcome
		want    int
	}{{true, sim.OK, 1}, {true, sim.Unknown, 0}, {false, sim.OK, 0}} {
		c := rigNarrator("get x", false)
		c.ops.every = tt.every
		c.watchReturns(sim.View{}, &sim.StepInfo{Node: sim.Client(1),
			Effects: []sim.Effect{{Kind: sim.EffectReturn, Outcome: tt.outcome, Value: "1.1"}}})
		rigWant(t, fmt.Sprintf("every %v, outcome %v", tt.every, tt.outcome), len(c.moments), tt.want)
	}
}

func TestStoryLeavesOutOperationsWhoseOutcomeItDoesNotShow(t *testing.T) {
	c := &narrator{ops: opTale{told: map[int]bool{1: true}},
		moments: []TimelineEvent{{Text: "a fault"}, {Text: ""}, {Text: "shown", Op: 1}, {Text: "hidden", Op: 2}}}
	rigWant(t, "by default", rigStory(c), "a fault\nshown")
	c.ops.every = true
	rigWant(t, "every operation", rigStory(c), "a fault\nshown\nhidden")
}
