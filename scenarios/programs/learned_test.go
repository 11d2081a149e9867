//go:build expensive && linux

package programs_test

import (
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/checker/model"
	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/internal/hunt/huntreport"
	"schism/scenarios/internal/hunt/survey"
	"schism/scenarios/programs"
	"schism/scenarios/services"
	"schism/scenarios/steps"
	"schism/scenarios/tool"
	"schism/sim"
)

// undeclared returns three servers of a model, whose test says nothing about replies.
func undeclared(model string, args ...string) programs.Cluster {
	w := services.Workload{Model: model, PerClient: []int{14}, Keys: map[string][]int{"kv": {12}}[model]}
	c := objects(model, programs.HTTP{Port: 8080, Requests: requests[model], Workload: w}, args...)
	c.Sizes = []int{3}
	c.Settings = map[string][]string{"lag": {"0s"}}
	return c
}

// withHTTP returns a cluster after a change of its clients.
func withHTTP(c programs.Cluster, change func(*programs.HTTP)) programs.Cluster {
	h := c.Clients.(programs.HTTP)
	change(&h)
	c.Clients = h
	return c
}

// settling returns a scenario with the given faults, whose runs have time for all probes.
func settling(t *testing.T, c programs.Cluster, faults string) *scenarios.Scenario {
	s := scripted(t, c, faults)
	s.Settle = time.Minute
	return s
}

const (
	leaderAlone   = "0s split {n1} | {n2 n3}\n9s heal"
	leaderCrashes = "5s crash n1\n6s restart n1"
)

// outcomeOf returns "valid", the ID of the violation with its detail, or the reasons why a run has no verdict.
func outcomeOf(r *scenarios.Report) string {
	switch r.Verdict {
	case checker.Valid:
		return "valid"
	case checker.Invalid:
		return "violation " + r.ID() + ": " + r.Violations[0].Detail
	}
	return r.Reasons()
}

func TestVerdictsWithLearnedReplies(t *testing.T) {
	const wrongAnswer = "^violation linearizability"
	for _, tt := range []struct{ name, model, args, faults, want string }{
		{"a refusal and an open outcome look alike", "kv", "-follower=503 no, -alone=503 no", leaderAlone,
			"^valid"},
		{"the two replies differ", "kv", "-follower=503 no, -alone=504 open", leaderAlone, "^valid"},
		{"an acknowledged write is dropped", "kv",
			`-alone=200 {"ok":true,"result":{"value":"","values":null}}, -loses`, leaderAlone, wrongAnswer},
		{"a fault brings out an error with the status 200", "kv", "-alone=200 majority lost", leaderAlone,
			`^valid|^replies: what does the reply "200 majority lost" mean`},
		{"writes that are acknowledged in new words are dropped", "kv", "-alone=200 stored here, -loses", leaderAlone,
			`^replies: what does the reply "200 stored here" mean`},
		{"a follower acknowledges and drops writes", "kv", "-follower=200 forwarded", "",
			`^replies: what does the reply "200 forwarded" mean\? Updates that get it are lost`},
		{"a follower acknowledges and drops additions", "counter", `-follower=200 sent`, "",
			`^replies: what does the reply .* Updates that get it are lost`},
		{"acknowledgements vary", "kv", "-untidy", leaderCrashes, "^valid"},
		{"varying acknowledgements are lost", "kv", "-untidy, -forgets", leaderCrashes, wrongAnswer},
		{"an error says that a key has no value", "kv", "-absent=500 no such key", leaderCrashes, "^valid"},
		{"that error shows a loss", "kv", "-absent=500 no such key, -forgets", leaderCrashes, wrongAnswer},
		{"followers answer as for an absent key", "kv", "-absent=500 , -follower=500 ", leaderCrashes, "^valid"},
		{"a loss hides behind that reply", "kv", "-absent=500 , -follower=500 , -forgets", leaderCrashes, "^violation"},
		{"an error says that a queue is empty", "queue", "-absent=400 try later", leaderCrashes, "^valid"},
		{"the leader fails every update for ever", "kv", "-sulks=n1", leaderCrashes,
			`^violation liveness-answer: .* gave up .* has answered "50`},
		{"so does the leader of a counter", "counter", "-sulks=n1", leaderCrashes, `^violation liveness-`},
		{"a follower fails every update for ever", "kv", "-sulks=n2", "5s crash n2\n6s restart n2",
			`^violation liveness-answer: .* gave up .* n2 has answered "503 sulking"`},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c := undeclared(tt.model, strings.Split(tt.args, ", ")...)
			c = withHTTP(c, func(h *programs.HTTP) {
				switch tt.model {
				case "kv":
					h.Workload.Operations = []string{"read", "write"}
				case "counter": // without a path, any reply to an addition looks like success
					h.Requests = map[string]string{"read": h.Requests["read"], "add": "POST /add value={value}"}
				}
			})
			contains(t, outcomeOf(settling(t, c, tt.faults).Run(1, scenarios.Options{})), tt.want)
		})
	}
}

// The followers of these clusters answer with an error that no test declares.
func TestLearnedRepliesInEveryModel(t *testing.T) {
	for model := range requests {
		t.Run(model, func(t *testing.T) {
			r := settling(t, undeclared(model), leaderCrashes).Run(1, scenarios.Options{})
			contains(t, outcomeOf(r), "^valid")
			if ok, _, unknown := r.Outcomes(); ok < 2*unknown || 3*r.UpdatesSucceeded < 2*r.Updates {
				t.Errorf("%d calls succeed, %d are unknown; %d of %d updates", ok, unknown,
					r.UpdatesSucceeded, r.Updates)
			}
			lossy := settling(t, undeclared(model, "-forgets"), leaderCrashes)
			for seed := uint64(1); lossy.Run(seed, scenarios.Options{}).Verdict == checker.Valid; seed++ {
				if seed == 8 {
					t.Fatal("a server that loses updates passes")
				}
			}
		})
	}
}

func TestRedisClientsLearnReplies(t *testing.T) {
	for args, want := range map[string]string{"-follower=-ERR no": "^valid", "-follower=+queued": `"\+queued" mean`} {
		c := undeclared("kv", args)
		c.Clients = programs.Redis{Port: 6379, Workload: services.Workload{PerClient: []int{14}}}
		contains(t, outcomeOf(settling(t, c, leaderCrashes).Run(1, scenarios.Options{})), want)
	}
}

func TestRedisClientsReadAValueThatLooksLikeAnError(t *testing.T) {
	for _, replies := range []string{"learned", "strict"} {
		c := objects("kv", programs.Redis{Port: 6379})
		c.Settings = map[string][]string{"client.replies": {replies}}
		s := steps.Start(t, settling(t, c, ""))
		s.Must(s.Put("status", "error: disk full"))
		s.Want("status", "error: disk full")
	}
}

func TestClientProgramsMoveOn(t *testing.T) {
	client := programs.Program{Package: "./testdata/objects/client"}
	text := scenarios.ServiceOf[string, model.Reply]{PerClient: 5,
		Op: func(_ func(int) int, unique string) string { return "write x " + unique },
		Judge: func(history []sim.Op, _ checker.Budget) []checker.Report {
			for i, op := range history {
				if slices.ContainsFunc(history[:i], func(other sim.Op) bool { return other.Input == op.Input }) {
					t.Errorf("%v is repeated", op.Input)
				}
			}
			return nil
		}}
	for _, clients := range []programs.Clients{programs.Client(client, text),
		programs.Client(client, services.Workload{Model: "kv", PerClient: []int{5}}.Service())} {
		c := undeclared("kv")
		c.Clients = clients
		r := settling(t, c, leaderCrashes).Run(1, scenarios.Options{})
		if outcomeOf(r) != "valid" || 2*r.UpdatesSucceeded < r.Updates {
			t.Errorf("%s, and %d of %d updates succeed", outcomeOf(r), r.UpdatesSucceeded, r.Updates)
		}
	}
}

func TestLocalReadsGoThroughClientPrograms(t *testing.T) {
	for flag, want := range map[string]string{"-local-reads": "^valid", "-untidy": "n2 shows no state for read x"} {
		c := undeclared("kv", flag)
		c.Clients = programs.Client(programs.Program{Package: "./testdata/objects/client"},
			services.Workload{Model: "kv", Level: "local-reads", Keys: []int{1}, PerClient: []int{5},
				Operations: []string{"read", "write"}}.Service())
		c.LocalRead = "read {key}"
		contains(t, outcomeOf(settling(t, c, "").Run(1, scenarios.Options{Hasty: true})), want)
	}
}

func TestOperatorMovesOnAfterAnErrorWithTheStatusOfSuccess(t *testing.T) {
	c := undeclared("log", "-follower=200 ask the leader")
	c = withHTTP(c, func(h *programs.HTTP) { h.Replies.Successes = "200 done" })
	c.Operator = map[string]programs.OperatorRequest{"ping": {Send: "POST /read"}}
	contains(t, settling(t, c, "2s provoke n2 ping").Run(1, scenarios.Options{Story: true}).Story(), "succeeds at n1")
}

func TestSurveyAsksWhatAReplyMeans(t *testing.T) {
	y := undeclared("log", "-alone=200 stored here", "-loses").System(t)
	y.TimeScale = 1
	y.Assumes = nemesis.TakesProcesses | nemesis.TakesUnsynced | nemesis.TakesDiskSuccess | nemesis.TakesRunning
	subject, trialError, err := tool.SubjectOfSurvey(scenarios.Table(scenarios.Usual("s", y)), io.Discard)
	if trialError != nil || err != nil {
		t.Fatal(trialError, err)
	}
	r, err := subject.Survey(t.Context(), survey.Options{Runs: 3, Workers: 1, Command: strings.TrimSpace})
	if err != nil {
		t.Fatal(err)
	}
	contains(t, r.Text(), `network .*a reply is in doubt`, `"200 stored here" mean\?.*Errors: "200 stored here"`)
}

func TestEachAnswerToTheQuestionGivesAVerdict(t *testing.T) {
	for _, args := range [][]string{{"-alone=200 stored here", "-loses"}, {"-follower=200 forwarded", "-local-reads"}} {
		c := withHTTP(undeclared("kv", args...), func(h *programs.HTTP) {
			h.Workload.Operations = []string{"read", "write"}
			h.Workload.Level = "local-reads"
		})
		question := settling(t, c, leaderAlone).Run(1, scenarios.Options{}).Reasons()
		answers := regexp.MustCompile("Successes: `([^`]*)`.*Errors: \"([^\"]*)\"").FindStringSubmatch(question)
		if answers == nil {
			t.Fatalf("%s: want two answers in %q", args, question)
		}
		const passes = `^valid.*"200 \w+[^"]*" counts as an error`
		for _, tt := range []struct {
			programs.Replies
			want, caveat string
		}{
			{programs.Replies{Successes: answers[1]}, "^violation level:local-reads", ""},
			{programs.Replies{Errors: "200 another reply"}, "^replies: what does", ""},
			{programs.Replies{Errors: answers[2]}, passes, promise.ErrorsCaveat},
			{programs.Replies{Successes: "200 another reply"}, passes, promise.SuccessesCaveat},
		} {
			s := settling(t, withHTTP(c, func(h *programs.HTTP) { h.Replies = tt.Replies }), leaderAlone)
			r := s.Run(1, scenarios.Options{})
			contains(t, fmt.Sprint(outcomeOf(r), r.Notices), tt.want)
			if tt.caveat == "" {
				continue
			}

			// A store that loses writes has passed. The line and the verdict must both say so.
			contains(t, question, regexp.QuoteMeta("} /* "+tt.caveat+" */"))
			hunt := huntTable(t, scenarios.Table{s}, 1)
			contains(t, hunt.Result(huntreport.ResultOptions{}).Sentence(), tt.caveat+": valid$")
		}
	}
}

func TestDeclaredRepliesWin(t *testing.T) {
	c := withHTTP(undeclared("log", "-alone=503 no", "-follower=503 no"), func(h *programs.HTTP) {
		h.Refused = []int{503}
	})
	contains(t, outcomeOf(settling(t, c, leaderAlone).Run(1, scenarios.Options{})), "^violation linearizability")
	c = undeclared("log", "-follower=200 forwarded")
	c = withHTTP(c, func(h *programs.HTTP) { h.Replies.Unknown = "forwarded" })
	contains(t, outcomeOf(settling(t, c, "").Run(1, scenarios.Options{})), "^valid")
}

func TestOnlyUpdatesWithFreshValuesAreRepeated(t *testing.T) {
	r := settling(t, undeclared("kv"), "").Run(1, scenarios.Options{Story: true, EveryOperation: true})
	ok, failed, unknown := r.Outcomes()
	written := map[string]bool{}
	repeats := 0
	for _, op := range r.History {
		in := op.Input.(model.Request)
		isRepeat := strings.Contains(in.Value, ".00")
		if written[in.Value] && in.Value != "" || isRepeat && in.Do != "write" {
			t.Errorf("%v is repeated", in)
		}
		written[in.Value] = true
		if isRepeat {
			repeats++
		}
	}
	story := r.Story()
	contains(t, story, `gives up "write \w+ \d\.\d+" after "500 not the leader"`, `asks n1: write \w+ \d\.001\d`,
		`the answer to "write \w+ \d\.001\d": ok`, `the answer to "cas \w+ \d\.00\d+ \S+": ok`)
	if repeats == 0 || ok+failed+unknown != len(r.History)-repeats {
		t.Errorf("%d attempts with %d repeats count as %d calls", len(r.History), repeats, ok+failed+unknown)
	}
}

func TestCaseKeepsItsShapes(t *testing.T) {
	const faults = leaderAlone
	c := undeclared("log", "-alone=200 stored here", "-loses")
	saved := scenarios.DrawCase(settling(t, c, faults), 1, sim.NewSeeded(1))
	at := slices.IndexFunc(saved.Settings, func(s scenarios.Setting) bool { return s.Name == "client.shapes" })
	for shapes, want := range map[string]string{
		saved.Settings[at].Value: `^replies: what does`,
		strings.Replace(saved.Settings[at].Value, `"append":[`, `"append":["200 stored here",`, 1): "^violation lin",
		"[": "setting client.shapes: want an object",
	} {
		saved.Settings[at].Value = shapes
		if r, err := saved.Run(scenarios.Options{}); err != nil {
			contains(t, err, want)
		} else {
			contains(t, outcomeOf(r), want)
		}
	}
}

func TestOnlyStrictClientsNeedPatterns(t *testing.T) {
	c := undeclared("kv", "-absent=500 no such key")
	if warnings, err := try(t, c); warnings != "" || err != nil {
		t.Errorf("with learned replies: %s %v", warnings, err)
	}
	c.Settings["client.replies"] = []string{"strict"}
	_, err := try(t, c)
	contains(t, err, `Refused: `)
	_, err = try(t, withHTTP(c, func(h *programs.HTTP) { h.Replies.Refused = "not the leader" }))
	contains(t, err, `Absent: `)
}

func TestTrialReportsAPanicBeforeAnyAdvice(t *testing.T) {
	c := undeclared("kv", "-needs-join", "-panics")
	_, err := try(t, c)
	contains(t, err, `(?s)^[^\n]*\n\nVIOLATION panic:.*That has ended the run.*take part in replication`)
}
