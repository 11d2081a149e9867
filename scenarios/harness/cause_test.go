package harness

import (
	"slices"
	"strings"
	"testing"

	"schism/sim"
)

func TestViolationsUseTheTermsOfTheProtocolAndHaveAStep(t *testing.T) {
	s := &Scenario{System: System{Protocol: Protocol{Reign: "epoch"}}}
	r := &Report{Result: &sim.Result{Events: 7, End: 9}, Scenario: s}
	r.add(r.ownViolation(sim.Violatef("double-vote", "a reign, 3 reigns, few-reigns, foreign")))
	r.add(r.ownViolation(sim.Violatef("mine", "a reign")))
	want := "A server voted for two candidates in one epoch\n" +
		"VIOLATION double-vote: an epoch, 3 epochs, few-reigns, foreign   step 7  t=0.000000s\n" +
		"  rule: A server must vote for at most one candidate in an epoch.\n" +
		"VIOLATION mine: a reign   step 7  t=0.000000s\n"
	if got := r.Opening(nil); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
	if k := (KnownFinding{ID: "double-vote", Detail: "3 reigns"}); !k.matches(r.Violations[0], r, nil) {
		t.Error("a known finding with the generic word no longer matches")
	}
}

func TestLegendHasOnlyTheNotationOfItsText(t *testing.T) {
	p := Protocol{Notation: []Notation{{`b(\d)`, "ballot $1"}, {`z(\d)`, "zxid $1"}}}
	if got := p.Legend("Prepare b4, Prepare b5"); !slices.Equal(got, []string{`"b4": ballot 4`}) {
		t.Errorf("the legend is %q", got)
	}
	p.Notation[0].Pattern = "("
	if got := p.Legend(""); len(got) != 1 || !strings.HasPrefix(got[0], "Protocol.Notation: ") {
		t.Errorf("the legend of a bad pattern is %q", got)
	}
}

func TestLegendGivesEachWordItsTrueMeaning(t *testing.T) {
	const held = ": a hold numbers the messages of each kind, here "
	p := Protocol{Notation: []Notation{{`\bt(\d+)\b`, "term $1"}, {`\\x00`, "the least key"}}}
	for _, tt := range []struct {
		text string
		want []string
	}{
		{"hold TCP #1 #3-4 from n1 to n2 and Request #2 from c1 to n2",
			[]string{`"hold TCP #1"` + held + "TCP, on each link from 1"}},
		{"hold Ack #1-4\n      #6 from n1 to n2 and Ack #2 #…",
			[]string{`"hold Ack #1-4"` + held + "Ack, on each link from 1"}},
		{`drop "pre vote" #2 from n1 to n2`,
			[]string{`"drop "pre vote" #2"` + held + `"pre vote", on each link from 1`}},
		{"deliver Request #1 from c1 to n2\nRequest #7 get x",
			[]string{`"#7": request 7 of its client`, `"deliver Request #1"` + held + "Request, on each link from 1"}},
		{"still held: Ack #2 from n1 to n2", nil},
		{`the answer to "get t1": [t1=#4]` + "\nput t1 #4: appends 2\nput x t5", nil},
		{"put x t5\nRequestVote t2", []string{`"t2": term 2`}},
		{`get \x00 on`, []string{`"\x00": the least key`}},
		{"put x probe.1", []string{`"probe.1": the value of a write that schism adds to the workload, to see whether ` +
			"the servers answer"}},
		{"raft/kv/split-brain has a split vote", nil},
	} {
		t.Run(tt.text, func(t *testing.T) {
			if got := p.Legend(tt.text); !slices.Equal(got, tt.want) {
				t.Errorf("the legend is %q, want %q", got, tt.want)
			}
		})
	}
}

func TestLegendFindsMatchesWithoutTheFirstWordOfTheirPattern(t *testing.T) {
	for _, pattern := range []string{`\bacc|vote`, `\b(?i)VOTE`, `\b(?:acc)?vote`, `\b?vote`} {
		t.Run(pattern, func(t *testing.T) {
			p := Protocol{Notation: []Notation{{pattern, "a vote"}}}
			if got := p.Legend("n1 sends vote"); !slices.Equal(got, []string{`"vote": a vote`}) {
				t.Errorf("the legend is %q", got)
			}
		})
	}
}

func TestLegendIgnoresTheTextOfPrograms(t *testing.T) {
	const operation = "\n  t=2s  c1  calls put x 1.2\n"
	want := []string{`"put x 1.2": writes the value "1.2" to x`}
	for _, text := range []string{
		"  t=1s  n1  log -> write tcp 10.0.0.1:80: broken pipe",
		"  t=1s  n1  syncs data; log -> retry #3\n              after a split vote",
		"  1. at 1s n1: log -> set timeout 1.5",
		"exit status 1 after the log line: freeze failed\n    log: freeze failed",
		"panic: write tcp 10.0.0.1:80: broken pipe",
		"the write of 1.6 was lost",
		"  t=1s  provoke n1 split\n  t=1s  c5: the request freeze for n1: succeeds at n1",
	} {
		if got := new(Protocol).Legend(text + operation); !slices.Equal(got, want) {
			t.Errorf("the legend of %q is %q, want %q", text, got, want)
		}
	}
}

func TestOutputsShowTheFieldsThatAreSet(t *testing.T) {
	type reply struct {
		No    bool
		Value string
		next  *int
	}
	for want, output := range map[string]any{
		"ok": reply{}, "Value:7": &reply{Value: "7"}, "No:true next:3": reply{No: true, next: new(3)}, "5": 5,
	} {
		if got := outputText(output, false); got != want {
			t.Errorf("%+v is printed as %q, want %q", output, got, want)
		}
	}
}

func TestWideLinesContinueOnTheNext(t *testing.T) {
	s := &Slice{Width: 30}
	for text, want := range map[string]string{
		"short\n":                               "short\n",
		"n1 <- n2 Vote Term=1: saves a file\n":  "n1 <- n2 Vote Term=1:\n  saves a file\n",
		"n1 <- n2 Vote Term=1 -> OK=true yes\n": "n1 <- n2 Vote Term=1\n  -> OK=true yes\n",
		strings.Repeat("ä", 60):                 strings.Repeat("ä", 30) + "\n  " + strings.Repeat("ä", 28) + "\n  ää",
	} {
		if got := s.wrap(text, 2); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestReportsOfProgramsFitTheTerminal(t *testing.T) {
	line := SliceLine{Nodes: []sim.NodeID{sim.Server(1)}, Text: strings.Repeat("writes a file; ", 12)}
	for columns, want := range map[int]int{0: 2, 70: 4, 250: 1} {
		text := (&Slice{Width: 120, Lines: []SliceLine{line}}).Within(columns).String()
		if got := strings.Count(text, "\n") - 1; got != want {
			t.Errorf("%d columns: got %d lines, want %d:\n%s", columns, got, want, text)
		}
	}
}

func TestASettingIsNotExplainedAsAFault(t *testing.T) {
	if lines := new(Protocol).Legend("setting  split 4\n"); lines != nil {
		t.Errorf("got %q", lines)
	}
}

func TestCausesNeedARepetitionWithTheSameViolation(t *testing.T) {
	failure := func(id string, digest sim.Digest) *Report {
		return &Report{Result: &sim.Result{Digest: digest}, Violations: []*sim.Violation{{ID: id}}}
	}
	for _, tt := range []struct {
		name   string
		again  *Report
		change func(r *Report)
		want   bool
	}{
		{"a case", failure("lost", 1), func(*Report) {}, true},
		{"a seed", failure("lost", 1), func(r *Report) { r.of, r.Seeded = nil, true }, true},
		{"neither", failure("lost", 1), func(r *Report) { r.of = nil }, false},
		{"no violation", failure(UnknownID, 1), func(r *Report) { r.Violations = nil }, false},
		{"an error", nil, func(*Report) {}, false},
		{"another violation", failure("stale", 1), func(*Report) {}, false},
		{"another digest", failure("lost", 2), func(*Report) {}, false},
		{"a repetition that ends at a passed exit", failure("lost", 2),
			func(r *Report) { r.passed = []passedExit{{violation: r.Violations[0]}} }, true},
	} {
		r := failure("lost", 1)
		r.Scenario = rigScenario()
		r.Scenario.tools.Explain = func(*Case) (*Report, *Slice, error) {
			if tt.again == nil {
				return nil, nil, ErrClean
			}
			return tt.again, new(Slice), nil
		}
		r.of = &Case{Scenario: r.Scenario}
		tt.change(r)
		rigWant(t, tt.name, r.Causes() != nil, tt.want)
	}
}

func TestHeadlineOfTheCausesPrecedesThatOfTheID(t *testing.T) {
	r := &Report{Scenario: rigScenario(), Violations: []*sim.Violation{{ID: "double-vote"}}}
	rigWant(t, "with a headline", r.Headline(&Slice{Headline: "Mine"}), "Mine")
	rigWant(t, "without one", r.Headline(new(Slice)), r.Headline(nil))
}

func TestWordsOfAProgramOrOfAUsersCheckAreNotTranslated(t *testing.T) {
	for _, id := range []string{"one reign", "panic:reign"} {
		r := &Report{Result: new(sim.Result), Scenario: rigScenario()}
		r.Scenario.System.Protocol.Reign = "epoch"
		r.add(r.ownViolation(sim.Violatef(id, "a reign")))
		rigWant(t, id, r.Violations[0].Detail, "a reign")
		rigMentions(t, id, r.Headline(nil), "epoch", false)
	}
}

func TestExitIsNamedAfterTheFunctionAtItsPlace(t *testing.T) {
	const frame = "at main.load (store/store.go:31)"
	for _, tt := range []struct{ id, detail, want string }{
		{"exit:log.hook", "at log.hook (log.go:9)\n" + frame, "exit:main.load"},
		{"exit", frame, "exit"},
		{"race:main.save", frame, "race:main.save"},
		{"exit:log.hook", "in main.load (store.go:31)", "exit:log.hook"},
		{"exit:log.hook", frame + " and more", "exit:log.hook"},
	} {
		v := &sim.Violation{ID: tt.id, Detail: tt.detail, Place: "store.go:31"}
		rigWant(t, tt.id+" "+tt.detail, idAtPlace(v), tt.want)
	}
}

func TestTheRuleOnExitsMentionsLeasesOnlyIfThereAreAny(t *testing.T) {
	for _, p := range []Protocol{{}, {Lease: 1}} {
		e, _ := p.Reference("exit:main.run")
		if strings.Contains(e.Rule, "lease") != (p.Lease > 0) || !strings.Contains(e.Rule, "Log.Exits") {
			t.Errorf("with a lease of %v, the rule is %q", p.Lease, e.Rule)
		}
	}
}
