//go:build expensive

package systemtest

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/sim"
)

// forgetfulStore is a single server that saves nothing, and refuses the key "locked". It never answers for "silent".
type forgetfulStore map[string]string

func (s forgetfulStore) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	r, isRequest := ev.Msg.(*scenarios.Request[scenarios.KVOp])
	switch {
	case !isRequest || r.Op.Key == "silent":
	case r.Op.Key == "locked":
		out.Send(r.Client, r.Refuse())
	case r.Op.Put:
		s[r.Op.Key] = r.Op.Value
		out.Send(r.Client, r.Answer(""))
	default:
		out.Send(r.Client, r.Answer(s[r.Op.Key]))
	}
}

func tableWithForgetfulStore() scenarios.Table {
	own := scenarios.Usual("forgetful", scenarios.System{Sizes: []int{1}, Service: scenarios.KV(3),
		Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return forgetfulStore{} }})
	return append(own, scenarios.All...)
}

// fullStory returns the text that the subcommand run prints.
func fullStory(t *testing.T, r *scenarios.Report) string {
	t.Helper()
	var b strings.Builder
	if err := r.WriteStory(&b); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestStoriesWordEachEventOnce(t *testing.T) {
	const (
		deletes   = "1s call put x 1; 2s call delete x; 3s call delete x"
		refused   = "1s call put x 1 at n5 by c1; 2s call put x 2 at n1 by c1; 3s call get x at n1"
		cutOff    = "1s call put x 1 by c1; 2s split {c1} | rest; 3s call put x 2 by c1; 9s heal"
		halfSplit = "1s call put x 1; 2s split {n1 n5} | rest; 2.1s call put x 2 at n5"
		lostWrite = `1s call put "a b" " 1\n"; 2s call get "a b"; 3s crash all; 4s restart all; 5s call get "a b"`
	)
	tests := []struct {
		name, scenario, setting, script string
		// want lists regular expressions that the story must match, and unwanted is one that it must not match.
		want     []string
		unwanted string
	}{
		{name: "delete of nothing", scenario: "raft/kv/calm", script: deletes,
			want: []string{`"delete x": 1 deleted \(r3 n5\)`, `"delete x": 0 deleted \(r3 n5\)`}},
		{name: "delete of nothing in a short story", scenario: "raft/kv/update-delete", script: deletes,
			want: []string{`delete x -> 1 deleted \(from n5\)`, `delete x -> 0 deleted \(from n5\)`}},
		{name: "timeline, causes and counterexample", scenario: "raft/kv/split-brain",
			want:     []string{`(?s)(delete color -> 1 deleted.*){3}`, `(?s)(get color -> \[color=green\].*){4}`},
			unwanted: `delete color -> (ok|no effect)|-> green`},
		{name: "timeline, causes and counterexample of ZAB", scenario: "zab/zk/split-brain",
			want: []string{`(?s)(set /color green -> ok version 1.*){3}`}, unwanted: `green -> ok( \(|;|\n)`},
		{name: "read of empty data", scenario: "zab/zk/calm", script: `1s call create /x ""; 2s call get /x`,
			want: []string{`"get /x": "" version 0 \(`}},

		{name: "refusal", scenario: "raft/kv/calm", script: refused, want: []string{
			`c1 gives up "put x 2" after "ErrNotLeader": the only`, `gives up "get x" after "ErrNotLeader"\n`}},
		{name: "refusal in a short story", scenario: "raft/kv/update-delete", script: refused,
			want: []string{`c1: put x 2 -> no result after "ErrNotLeader": the only`}, unwanted: `a timeout`},
		{name: "refusal by a user's machine", scenario: "forgetful/calm", script: "1s call put locked 1 at n1",
			want: []string{`gives up "put locked 1" after a refusal: no server has accepted it`}},
		{name: "timeout", scenario: "raft/kv/calm", script: cutOff,
			want: []string{`c1 gives up "put x 2" after a timeout: it may or may not take effect`}},
		{name: "timeout in a short story", scenario: "raft/kv/update-delete",
			want: []string{`c1: put color green -> no result after a timeout: it may or may not take effect`}},
		{name: "timeout at a user's machine", scenario: "forgetful/calm", script: "1s call put silent 1 at n1",
			want: []string{`gives up "put silent 1" after a timeout: it may`}},
		{name: "lost connection", scenario: "zab/zk/update-delete",
			want: []string{`set /color green -> no result after the loss of its connection`}},
		{name: "open operation", scenario: "raft/kv/calm", setting: "half-is-enough", script: halfSplit,
			want: []string{`"put x 2" of c1 is still open when the run ends`}, unwanted: `gives up "`},
		{name: "open operation in a short story", scenario: "raft/kv/update-delete", setting: "half-is-enough",
			want:     []string{`t=2\.\d+s +c1: put color green -> still open when the run ends`},
			unwanted: `t=never|no result`},
		{name: "open operation of ZAB", scenario: "zab/zk/update-delete", setting: "half-is-enough",
			want: []string{`set /color green -> still open when the run ends`}, unwanted: `t=never|no result`},
		{name: "cause before effect", scenario: "raft/kv/update-delete",
			script: "2s crash all; 2.2s restart all; 2.3s pause c1; 9s resume c1",
			want:   []string{`resume c1\n +t=9\.000000s +c1: put color green -> no result`}},
		{name: "repeated request", scenario: "raft/kv/calm",
			script: "1s call put x 1; 2s isolate leader; 2.001s call put x 2 at n5; 6s heal",
			want:   []string{`n5 cannot finish a write of c1`}, unwanted: `(?s)(n5 cannot finish.*){2}`},

		{name: "value with white space", scenario: "forgetful/calm", script: lostWrite,
			want: []string{`asks n1: put "a b" " 1\\n"\n`, `the answer to "get "a b"": " 1\\n"\n`,
				`(?s)VIOLATION.*put "a b" " 1\\n" -> ok`}, unwanted: `a b  1\n`},
		{name: "value that is written twice", scenario: "forgetful/calm",
			script: `0.5s call put "a b" " 1\n"; ` + lostWrite,
			want:   []string{`VIOLATION linearizability: .*get "a b" -> "" by`, `; state: " 1\\n"\n`}},
	}
	table := tableWithForgetfulStore()
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			s := table.Must(test.scenario)
			if test.setting != "" {
				s = s.WithSetting(test.setting, "true")
			}
			if test.script != "" {
				s = s.WithFaults(test.script)
			}

			story := fullStory(t, s.Run(1, scenarios.Options{Story: true}))
			for _, want := range test.want {
				if !regexp.MustCompile(want).MatchString(story) {
					t.Errorf("no match for %s", want)
				}
			}
			if test.unwanted != "" && regexp.MustCompile(test.unwanted).MatchString(story) {
				t.Errorf("a match for %s", test.unwanted)
			}
			if t.Failed() {
				t.Log(story)
			}
		})
	}
}

// handwrittenCase parses a case with the seed 1. rest is the text that follows the line of the seed.
func handwrittenCase(t *testing.T, scenario, rest string) *scenarios.Case {
	t.Helper()
	text := "-- case --\nschema 2\nscenario " + scenario + "\nseed 1\n" + rest
	c, err := tableWithForgetfulStore().ParseCase([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestStoryOfACaseDoesNotDenyItsFaults(t *testing.T) {
	for _, scenario := range []string{"raft/kv/calm", "forgetful/calm"} {
		t.Run(scenario, func(t *testing.T) {
			const inputs = "-- workload --\nc1 1s put x 1\n-- schedule --\n2s pause n1\n3s resume n1\n"
			c := handwrittenCase(t, scenario, inputs)
			if err := c.Settle(); err != nil {
				t.Fatal(err)
			}
			saved, err := tableWithForgetfulStore().ParseCase(c.Text())
			if err != nil {
				t.Fatal(err)
			}
			r, err := saved.Run(scenarios.Options{Story: true})
			if err != nil {
				t.Fatal(err)
			}
			for _, story := range []string{c.Story, fullStory(t, r)} {
				if !strings.Contains(story, "\nThe faults and operations of the case file") {
					t.Errorf("the story has the title of its scenario:\n%s", story)
				}
			}
		})
	}
}

func TestStoryCannotBecomeSyntaxOfItsCase(t *testing.T) {
	const foreign = "a\n-- case --\n  --  Schedule --\n-- --\n<<<<<<< a\n>>>>>>> b\r-- pins --\nb\n"
	c := handwrittenCase(t, "raft/kv/calm", "-- workload --\nc1 1s put x 1\n-- schedule --\n")
	c.Story = foreign
	c.Guard = &harness.Guard{Violation: checker.Linearizability, Story: foreign}

	read, err := scenarios.ParseCase(c.Text())
	if err != nil {
		t.Fatal(err)
	}
	if string(read.Text()) != string(c.Text()) || !strings.HasSuffix(read.Story, "-- pins --\nb\n") {
		t.Errorf("the case\n%s\nis read as\n%s", c.Text(), read.Text())
	}
}

func TestOtherSpellingsGiveTheSameRun(t *testing.T) {
	const calls = "-- workload --\n-- schedule --\n1s call put x 1\n2s isolate leader\n4s heal\n"
	tests := []struct{ name, plain, other string }{
		{"duration", "setting election-timeout 400ms\n" + calls, "setting election-timeout 0.4s\n" + calls},
		{"Boolean", "setting no-pre-vote true\n" + calls, "setting no-pre-vote True\n" + calls},
		{"no workload", calls, strings.TrimPrefix(calls, "-- workload --\n")},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			plain, err := handwrittenCase(t, "raft/kv/calm", test.plain).Run(scenarios.Options{Story: true})
			if err != nil {
				t.Fatal(err)
			}
			other, err := handwrittenCase(t, "raft/kv/calm", test.other).Run(scenarios.Options{Story: true})
			if err != nil {
				t.Fatal(err)
			}
			if plain.Story() != other.Story() {
				t.Errorf("got\n%s\nwant\n%s", other.Story(), plain.Story())
			}
		})
	}

	t.Run("WithSetting", func(t *testing.T) {
		calm := scenarios.Must("raft/kv/calm")
		plain := calm.WithSetting("no-pre-vote", "true").Run(1, scenarios.Options{})
		other := calm.WithSetting("no-pre-vote", "True").Run(1, scenarios.Options{})
		if other.Story() != plain.Story() {
			t.Errorf("got\n%s\nwant\n%s", other.Story(), plain.Story())
		}
	})
}

func TestCaseWithoutCallsNeedsAWorkload(t *testing.T) {
	const text = "-- case --\nschema 2\nscenario raft/kv/calm\nseed 1\n-- schedule --\n2s heal\n"
	_, err := scenarios.ParseCase([]byte(text))
	if err == nil || !strings.Contains(err.Error(), `no file "workload"`) {
		t.Errorf("got the error %v", err)
	}
}

func TestVerbOfACallIgnoresCase(t *testing.T) {
	tests := []struct{ scenario, read string }{
		{"raft/kv/calm", "GET x serializable"}, {"zab/zk/calm", "Get /x"}, {"forgetful/calm", "GET x"},
	}
	for _, test := range tests {
		t.Run(test.scenario, func(t *testing.T) {
			s := tableWithForgetfulStore().Must(test.scenario).WithFaults("1s call PUT x Blue; 2s call " + test.read)
			story := s.Run(1, scenarios.Options{Story: true}).Story()
			if !regexp.MustCompile(`the answer to "get [^"]*": .*Blue`).MatchString(story) {
				t.Errorf("the read has not returned the value:\n%s", story)
			}
		})
	}
}

func TestComparisonHasNoFigureAboutAScript(t *testing.T) {
	tests := []struct {
		name, script string
		hasGap       bool
		want         string
	}{
		{name: "compare/update-delete", want: `verdict +valid +valid`},
		{name: "compare/split-brain", want: `verdict +invalid +invalid`},
		{name: "compare/calm", script: "1s call put x 1", want: `notation +"\(r2 n5\)": n5 answered, at revision 2`},
		{name: "compare/calm", script: "2s isolate leader; 4s heal", hasGap: true, want: `verdict +valid +valid`},
	}
	for _, test := range tests {
		t.Run(test.name+" "+test.script, func(t *testing.T) {
			all := scenarios.Comparisons()
			i := slices.IndexFunc(all, func(c scenarios.Comparison) bool { return c.Name == test.name })
			if i < 0 {
				t.Fatal("there is no such comparison")
			}
			both := all[i]
			if test.script != "" {
				both.Raft = both.Raft.WithFaults(test.script)
				both.ZAB = both.ZAB.WithFaults(test.script)
			}

			var b strings.Builder
			if _, err := both.Write(&b, 1); err != nil {
				t.Fatal(err)
			}
			hasGap := strings.Contains(b.String(), " outage: ")
			if hasGap != test.hasGap || !regexp.MustCompile(test.want).MatchString(b.String()) {
				t.Errorf("want a match for %s, and the row of writes: %v; got\n%s", test.want, test.hasGap, &b)
			}
		})
	}
}
