package harness

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"schism/scenarios/internal/observe/sides"
	"schism/sim"
)

// splitOffN3 leaves n1 and n2 with a quorum, and n3 without one.
const splitOffN3 = "1s split {n1 n2} | {n3}"

// claiming is a server that shows its role, but no log.
type claiming struct {
	idleMachine
	reign sim.Reign
	leads bool
}

func (c claiming) Reign() (sim.Reign, bool) { return c.reign, c.leads }

// newNarrator returns the narrator of three servers at the start of a run.
func newNarrator(isTelling bool) *narrator {
	c := new(narrator)
	c.begin(new(Protocol), 3, isTelling)
	c.ops = opTale{replica: rigReplica, told: map[int]bool{}}
	return c
}

// marksOfNarrator returns the names of the marks that c has recorded.
func marksOfNarrator(c *narrator) string {
	var names []string
	for _, m := range c.reached {
		names = append(names, m.Mark)
	}
	return strings.Join(names, " ")
}

// answeringStep returns a step in which a server sends the reply to c1.
func answeringStep(server int, reply *Reply) *sim.StepInfo {
	return &sim.StepInfo{Node: sim.Server(server), Machine: idleMachine{}, Event: &sim.Event{Kind: sim.Timeout},
		Effects: []sim.Effect{{Kind: sim.EffectSend, To: sim.Client(1), Msg: reply}}}
}

func TestFaultShowsTheSidesIfItChangesThemAndDoesNotNameThem(t *testing.T) {
	v := rigWorld{faults: splitOffN3}.view(t)
	const sides = "{n1 n2} | {n3}"
	for _, tt := range []struct {
		fault, before string
		want          int
	}{
		{"1s cut n1 -> n3", "", 1},
		{"1s cut n1 -> n3", ": " + sides, 0},
		{splitOffN3, "", 1},
	} {
		c := newNarrator(true)
		c.cuts = true
		c.split = tt.before
		c.noteFault(v, &sim.StepInfo{Action: rigSchedule(t, tt.fault)[0].Do})
		rigWant(t, tt.fault+" after "+tt.before, strings.Count(rigStory(c), sides), tt.want)
	}
}

func TestEveryTimeIsKeptForEachMarkAndNode(t *testing.T) {
	c := newNarrator(false)
	c.markAgain(&sim.StepInfo{Node: sim.Server(1), Seq: 1}, "a")
	c.markAgain(&sim.StepInfo{Node: sim.Server(2), Seq: 2}, "a")
	c.markAgain(&sim.StepInfo{Node: sim.Server(1), Seq: 3}, "b")
	c.markAgain(&sim.StepInfo{Node: sim.Server(1), Seq: 4}, "a")
	var steps []uint64
	for _, m := range c.observed {
		steps = append(steps, m.Seq)
	}
	rigWant(t, "steps", fmt.Sprint(steps), "[1 2 3 4]")
}

func TestLeaderIsMissedIfItIsNeitherTheLatestNorKnownToLead(t *testing.T) {
	v := rigWorld{server: claiming{leads: true}, faults: "1s crash {n2 n3}"}.view(t)
	for _, tt := range []struct {
		name          string
		latest        int
		isKnown, want bool
	}{
		{"a new leader", 2, false, true},
		{"the latest leader again", 1, false, false},
		{"an old leader", 2, true, false},
	} {
		c := newNarrator(false)
		c.leader = sim.Server(tt.latest)
		c.roles[0].Leads = tt.isKnown
		rigWant(t, tt.name, c.missedLeader(v), tt.want)
	}
}

func TestTwoLeadersLeadDifferentReignsAtOnce(t *testing.T) {
	c := newNarrator(true)
	for _, step := range []struct {
		name    string
		server  int
		role    claiming
		moments int
		marks   string
	}{
		{"n1 begins to lead", 1, claiming{reign: 1, leads: true}, 1, ""},
		{"n1 keeps leading", 1, claiming{reign: 1, leads: true}, 1, ""},
		{"n1 steps down", 1, claiming{reign: 1}, 2, ""},
		{"n2 follows it", 2, claiming{reign: 2, leads: true}, 3, ""},
		{"n3 leads beside n2", 3, claiming{reign: 3, leads: true}, 4, MarkTwoLeaders},
	} {
		c.watchLeader(&sim.StepInfo{Seq: 1, Node: sim.Server(step.server), Machine: step.role, Event: new(sim.Event)})
		rigWant(t, step.name+": moments", len(c.moments), step.moments)
		rigWant(t, step.name+": marks", marksOfNarrator(c), step.marks)
	}
}

func TestAnswerDuringAPartitionIsMarkedIfItFitsTheSide(t *testing.T) {
	v := rigWorld{faults: splitOffN3}.view(t)
	for _, tt := range []struct {
		name            string
		server          int
		isRefused, cuts bool
		want            string
	}{
		{"the majority acknowledges", 1, false, true, MarkMajorityAcked},
		{"the majority refuses", 1, true, true, ""},
		{"the minority acknowledges", 3, false, true, ""},
		{"the minority refuses", 3, true, true, MarkMinorityRefused},
		{"no partition", 1, false, false, ""},
	} {
		c := newNarrator(true)
		c.cuts = tt.cuts
		rigFails(t, tt.name, c.Observe(v, answeringStep(tt.server, &Reply{Refused: tt.isRefused})), "")
		rigWant(t, tt.name, marksOfNarrator(c), tt.want)
	}
}

func TestOnlyAMessageThatMayGoToAClientIsAnAnswer(t *testing.T) {
	v := rigWorld{faults: splitOffN3}.view(t)
	for _, tt := range []struct {
		name   string
		effect sim.Effect
		want   int
	}{
		{"to a client", sim.Effect{Kind: sim.EffectSend, To: sim.Client(1), Msg: new(Reply)}, 1},
		{"on a channel", sim.Effect{Kind: sim.EffectSendOn, Msg: new(Reply)}, 1},
		{"to a server", sim.Effect{Kind: sim.EffectSend, To: sim.Server(2), Msg: new(Reply)}, 0},
		{"no message", sim.Effect{Kind: sim.EffectDial, To: sim.Client(1)}, 0},
	} {
		c := newNarrator(false)
		c.replyOf = func(sim.Message) sim.Outcome { return sim.OK }
		c.watchReplies(v, &sim.StepInfo{Node: sim.Server(1), Effects: []sim.Effect{tt.effect}})
		rigWant(t, tt.name, c.acked[Majority], tt.want)
	}
}

func TestStoryTellsOnlyTheFirstAnswersOfAKindUnlessItTellsAll(t *testing.T) {
	const answers = toldPerCut + 1
	v := rigWorld{faults: splitOffN3}.view(t)
	reason := func(sim.Message) string { return "it has timed out" }
	undecided := &Reply{reads: true}
	for _, tt := range []struct {
		name                string
		reply               *Reply
		resultOf            func(sim.Message) string
		isTelling, tellsAll bool
		want                int
	}{
		{"acknowledged", new(Reply), nil, true, false, toldPerCut},
		{"acknowledged, every operation", new(Reply), nil, true, true, answers},
		{"acknowledged, no story", new(Reply), nil, false, false, 0},
		{"undecided", undecided, reason, true, false, toldPerCut},
		{"undecided, every operation", undecided, reason, true, true, answers},
		{"undecided, no story", undecided, reason, false, false, 0},
		{"no WriteResult", undecided, nil, true, false, 0},
		{"no answer to a write", undecided, func(sim.Message) string { return "" }, true, false, 0},
	} {
		c := newNarrator(tt.isTelling)
		c.resultOf = tt.resultOf
		c.ops.every = tt.tellsAll
		for seq := range uint64(answers) {
			step := answeringStep(1, tt.reply)
			step.Seq = seq
			c.watchReplies(v, step)
		}
		rigWant(t, tt.name, len(c.moments), tt.want)
	}
}

func TestStoryTellsTheFirstOperationsThatAreGivenUpDuringAPartition(t *testing.T) {
	const operations = toldPerCut + 1
	v := rigWorld{}.view(t)
	givesUp := sim.Effect{Kind: sim.EffectReturn, Outcome: sim.Unknown}
	for _, tt := range []struct {
		name           string
		effect         sim.Effect
		cuts, tellsAll bool
		want           int
	}{
		{"a partition", givesUp, true, false, toldPerCut},
		{"no partition", givesUp, false, false, 0},
		{"every operation", givesUp, false, true, operations},
		{"a refusal", sim.Effect{Kind: sim.EffectReturn, Outcome: sim.Failed}, true, false, 0},
		{"no return", sim.Effect{Kind: sim.EffectSetTimer, Outcome: sim.Unknown}, true, false, 0},
	} {
		c := newNarrator(true)
		c.cuts = tt.cuts
		c.ops.every = tt.tellsAll
		effects := slices.Repeat([]sim.Effect{tt.effect}, operations)
		c.watchClient(v, &sim.StepInfo{Node: sim.Client(1), Event: &sim.Event{Kind: sim.Timeout}, Effects: effects})
		rigWant(t, tt.name, len(c.moments), tt.want)
	}
}

func TestServerReachesRunningServersWithLinksInBothDirections(t *testing.T) {
	for faults, want := range map[string]int{"": 3, "1s crash n2": 2, "1s cut n1 -> n2": 2, "1s cut n2 -> n1": 2} {
		count := sides.Reach(rigWorld{faults: faults}.view(t), sim.Server(1)).Len()
		rigWant(t, faults, count, want)
	}
}
