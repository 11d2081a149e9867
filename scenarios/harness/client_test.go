package harness

import (
	"runtime"
	"strings"
	"testing"
	"time"

	"schism/sim"
	"schism/sim/recipe"
)

func TestPanicOfTheDefaultClientIsNoViolation(t *testing.T) {
	for _, exitOnPanic := range []bool{false, true} {
		var y ServiceOf[string, string]
		script := Script[Call[string], string, string]{Ops: []Call[string]{{Op: "write"}}}
		client := y.DefaultClient(sim.Client(1), []sim.NodeID{sim.Server(1)}, script)
		client.(*readyClient).servers = nil // a stand-in for a bug: it has no server to ask
		w := sim.NewWorld(sim.Config{Clients: 1, NewClient: func(sim.NodeID) sim.Machine { return client },
			Chooser: sim.NewSeeded(1), Limit: sim.Time(time.Second), ExitOnPanic: exitOnPanic})
		func() {
			defer func() {
				if _, isOriginal := recover().(runtime.Error); !isOriginal {
					t.Errorf("with ExitOnPanic %v, the world has recovered: %v", exitOnPanic, w.Result().Violation)
				}
			}()
			w.Run()
		}()
	}
}

// rigSteps passes the named events to c at the time 0, and describes the effects of the last one.
func rigSteps(c *readyClient, events string) string {
	var out sim.Effects
	var number uint64
	for _, name := range strings.Fields(events) {
		if c.open != nil {
			number = c.open.Number
		}
		reply := func(from int, r *Reply) sim.Event {
			return sim.Event{Kind: sim.Receive, From: sim.Server(from), Msg: r}
		}
		ev, ok := map[string]sim.Event{
			"start":         {Kind: sim.Start},
			"call":          {Kind: sim.Timeout, Timer: timerPause},
			"patience":      {Kind: sim.Timeout, Timer: timerPatience},
			"give-up":       {Kind: sim.Timeout, Timer: timerGiveUp},
			"opened":        {Kind: sim.Opened, Token: c.dial, Chan: 7},
			"old-opened":    {Kind: sim.Opened, Token: c.dial - 1, Chan: 6},
			"closed":        {Kind: sim.Closed, Chan: c.channel},
			"old-closed":    {Kind: sim.Closed, Chan: 6},
			"other-message": {Kind: sim.Receive, Msg: new(Request[string])},
			"answer":        reply(1, &Reply{Number: number, Output: "1.1"}),
			"empty-answer":  reply(1, &Reply{Number: number}),
			"old-answer":    reply(1, &Reply{Number: number - 1}),
			"refusal":       reply(1, &Reply{Number: number, Refused: true}),
			"n3-refuses":    reply(3, &Reply{Number: number, Refused: true}),
		}[name]
		if !ok {
			panic("no event " + name)
		}
		out.Reset()
		c.Step(0, ev, &out)
	}
	return rigEffects(&out)
}

func TestWriteIsSentAgainOnlyIfThatIsSafe(t *testing.T) {
	const retry, next = "retry in 20ms", "close, dial n2"
	for _, tt := range []struct {
		events string
		// repeatable is the reaction to a write if servers recognise repeated requests.
		read, write, repeatable string
	}{
		{"opened", "send", "send", "send"},
		{"patience", "dial n2", "dial n2", "dial n2"},
		{"opened patience", next, "", next},
		{"opened closed", retry, "", retry},
		{"opened refusal", retry, retry, retry},
		{"opened refusal patience", next, next, next},
		// The refusal of an earlier server does not show that the current one has not done the write.
		{"opened n3-refuses", retry, "", retry},
	} {
		rigWant(t, "a read, "+tt.events, rigSteps(rigClient(nil, "get x"), "call "+tt.events), tt.read)
		rigWant(t, "a write, "+tt.events, rigSteps(rigClient(nil, "put x"), "call "+tt.events), tt.write)
		c := rigClient(nil, "put x")
		c.service.Repeats = true
		rigWant(t, "a repeatable write, "+tt.events, rigSteps(c, "call "+tt.events), tt.repeatable)
	}
}

func TestOperationEndsOnceWithTheOutcomeThatIsCertain(t *testing.T) {
	for _, tt := range []struct{ events, want string }{
		{"opened answer", "ok, close"},
		{"opened empty-answer", "ok, close"},
		{"give-up", "failed"},
		{"opened give-up", "unknown, close"},
		// Events that belong to other requests change nothing.
		{"opened old-answer", ""},
		{"opened other-message", ""},
		{"opened old-closed", ""},
		{"old-opened", "close"},
		{"give-up opened", "close"},
		{"give-up closed", ""},
		{"give-up answer", ""},
	} {
		for _, op := range []string{"get x", "put x"} {
			rigWant(t, op+", "+tt.events, rigSteps(rigClient(nil, op), "call "+tt.events), tt.want)
		}
	}
}

func TestOperationOfATurnStaysWithItsServer(t *testing.T) {
	for _, tt := range []struct {
		op, events string
		repeats    bool
		want       string
	}{
		// A read has no effect, so it has failed even if it was sent.
		{op: "get x", events: "opened closed", want: "failed"},
		{op: "get x", events: "opened patience", want: "failed, close"},
		{op: "get x", events: "opened give-up", want: "failed, close"},
		{op: "put x", events: "patience", want: "failed"},
		{op: "put x", events: "opened closed", want: ""},
		{op: "put x", events: "opened patience", repeats: true, want: "unknown, close"},
		{op: "put x", events: "opened give-up", want: "unknown, close"},
	} {
		c := rigClient(nil)
		c.service.Repeats = tt.repeats
		c.turns = rigTaker(rigWorld{}.view(t))
		c.turns.phase = nil
		c.invoke(tt.op, new(sim.Effects))
		rigWant(t, tt.op+", "+tt.events, rigSteps(c, tt.events), tt.want)
	}
}

func TestAnswerOfAnotherTypeIsAViolationOfTheServer(t *testing.T) {
	s := rigScenario()
	s.System.Server = func(sim.NodeID, []sim.NodeID) sim.Machine { return &rigServer{output: 7} }
	if r := s.Run(1, Options{}); r.Violation == nil || !strings.Contains(r.Violation.Detail, "another type") {
		t.Errorf("the violation is %v, want one about the type of the answer", r.Violation)
	}
}

func TestPanicInAFunctionOfTheServiceIsAViolation(t *testing.T) {
	c := rigClient(nil, "get x")
	c.service.reads = func(any) bool { panic("a bug of the test") }
	w := sim.NewWorld(sim.Config{Clients: 1, NewClient: func(sim.NodeID) sim.Machine { return c },
		Chooser: sim.NewSeeded(1), Limit: 2 * rigSecond})
	rigWant(t, "the end of the run", w.Run().Stop, sim.StopViolation)
}

func TestOnlyTheFirstClientReadsFinally(t *testing.T) {
	for _, tt := range []struct {
		name   string
		client int
		window time.Duration
		final  FinalReads[string]
		want   bool
	}{
		{"c1", 1, time.Minute, rigFinalReads(), true},
		{"c2", 2, time.Minute, rigFinalReads(), false},
		{"a run without final reads", 1, 0, rigFinalReads(), false},
		{"a service without final reads", 1, time.Minute, FinalReads[string]{}, false},
	} {
		y := ServiceOf[string, string]{Final: tt.final}
		script := Script[Call[string], string, string]{stage: &stage{window: tt.window}}
		c := y.ready(sim.Client(tt.client), []sim.NodeID{sim.Server(1)}, script).(*readyClient)
		rigWant(t, tt.name, !c.Done(), tt.want)
	}
}

func TestFinalReadsFollowTheScriptAndPrecedeTheTurns(t *testing.T) {
	turns := rigTaker(rigWorld{}.view(t))
	turns.readable = func(v sim.View) []sim.NodeID { return v.Servers() }
	turns.recovered = 12 * rigSecond
	c := rigClient(turns.stage, "put x 1.1")
	c.final = &finalReader{FinalReads: rigUntypedFinalReads(), stage: turns.stage}
	rigWant(t, "the script", rigSteps(c, "call"), "call put x 1.1, dial n1")
	rigWant(t, "the wait for the recovery", rigSteps(c, "answer call"), "pause 2s")
	turns.recovered = 0
	rigWant(t, "the first read", rigSteps(c, "call"), "call get x, dial n1")
	rigWant(t, "the last read", rigSteps(c, "answer call answer call"), "call get x, dial n3")
	rigWant(t, "the turns", rigSteps(c, "answer call"), "call put x 0.7, dial n1")
	c.turns.phase = nil
	rigWant(t, "after the turns, the client is done", c.Done(), true)
	rigWant(t, "and calls nothing", rigSteps(c, "answer call"), "")
}

// rigRecipe is a recipe that reads once.
type rigRecipe struct {
	recipe.Recipe[string, string]
	hasRead bool
}

func (r *rigRecipe) Next(recipe.Ended[string]) (recipe.Move[string], bool) {
	more := !r.hasRead
	r.hasRead = true
	return recipe.Move[string]{Op: "get x"}, more
}

func (r *rigRecipe) Clone() recipe.Recipe[string, string] { return &rigRecipe{hasRead: r.hasRead} }

func TestClientWithARecipeIsDoneAfterItsLastMove(t *testing.T) {
	c := rigClient(nil)
	c.player = untypePlayer[string, string](new(rigRecipe))
	rigWant(t, "before the start", c.Done(), false)
	rigSteps(c, "start call")
	rigWant(t, "during the move", c.Done(), false)
	rigSteps(c, "answer")
	rigWant(t, "after the move", c.Done(), true)
}

func TestPauseWaitsForTheStartupAndForTheTimeOfAProbe(t *testing.T) {
	for _, tt := range []struct {
		name  string
		stage *stage
		now   sim.Time
		next  int
		want  string
	}{
		{name: "no stage", want: "pause 1s"},
		{name: "the cluster forms", stage: &stage{begin: 5 * rigSecond}, want: "pause 6s"},
		{name: "it has formed", stage: &stage{begin: 5 * rigSecond}, now: 7 * rigSecond, want: "pause 1s"},
		{name: "only the first operation waits for it", stage: &stage{begin: 5 * rigSecond}, next: 1, want: "pause 1s"},
		{name: "a probe", stage: &stage{}, next: 2, want: "pause 20s"},
		{name: "a probe without a stage", next: 2, want: "pause 20s"},
		{name: "a probe after a proven recovery", stage: &stage{isProven: true}, next: 2, want: "pause 1s"},
	} {
		c := rigClient(tt.stage, "get x", "get x", "put x")
		c.script.NotBefore = []sim.Time{20 * rigSecond}
		c.next = tt.next
		var out sim.Effects
		c.pause(tt.now, &out)
		rigWant(t, tt.name, rigEffects(&out), tt.want)
	}
}

func TestLastWriteAmongTheProbesWaitsForTheHeal(t *testing.T) {
	s := &stage{view: rigWorld{}.view(t), healed: 12 * rigSecond}
	for _, tt := range []struct {
		name         string
		ops          []string
		probes, next int
		want         time.Duration
	}{
		{"the last operation", []string{"put"}, 1, 0, 2 * time.Second},
		{"a write before the reads", []string{"put", "get"}, 2, 0, 2 * time.Second},
		{"an earlier write", []string{"put", "put"}, 2, 0, 0},
		{"a read", []string{"put", "get"}, 2, 1, 0},
		{"a write that is no probe", []string{"put", "get"}, 1, 0, 0},
		{"after the script", []string{"put"}, 1, 1, 0},
	} {
		c := rigClient(s, tt.ops...)
		c.script.NotBefore = make([]sim.Time, tt.probes)
		c.next = tt.next
		rigWant(t, tt.name, c.probeIsEarly(), tt.want)
	}
	c := rigClient(nil, "put")
	c.script.NotBefore = make([]sim.Time, 1)
	rigWant(t, "a client without a stage", c.probeIsEarly(), 0)
}

func TestOnlyAnAnsweredWriteIsRememberedAndProvesTheRecovery(t *testing.T) {
	for _, tt := range []struct {
		op, end string
		want    bool
	}{{"put x", "answer", true}, {"put x", "give-up", false}, {"get x", "answer", false}} {
		s := &stage{view: rigWorld{}.view(t), busyUntil: rigSecond, returns: func(sim.NodeID) bool { return true },
			clientHabits: clientHabits{rechecks: true}}
		c := rigClient(s, tt.op)
		c.script.NotBefore = make([]sim.Time, 1)
		rigSteps(c, "call opened "+tt.end)
		rigWant(t, tt.op+", "+tt.end+": remembered", len(s.acknowledged) > 0, tt.want)
		rigWant(t, tt.op+", "+tt.end+": proven", s.isProven, tt.want)
	}
}
