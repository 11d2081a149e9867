//go:build expensive && linux

package programs_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/internal/hunt/huntreport"
	"schism/scenarios/programs"
	"schism/scenarios/services"
	"schism/scenarios/tool/recording"
	"schism/sim"
)

// journal returns the key-value store of examples/journal, which an operator compacts.
func journal(bug string) programs.Cluster {
	return programs.Cluster{
		Sizes:  []int{1},
		Server: programs.Program{Package: "./examples/journal", Args: []string{"-bug", bug}},
		Clients: programs.HTTP{Port: 8080, Get: "GET /kv/{key}", Put: "PUT /kv/{key}/{value}",
			Requests: map[string]string{"delete": "DELETE /kv/{key}"}},
		Operator: map[string]programs.OperatorRequest{"compact": {Send: "POST /compact"}},
	}
}

// members returns the cluster of testdata/members.
func members(args ...string) programs.Cluster {
	return programs.Cluster{
		LocalRead: "GET /kv/{key}", Settings: map[string][]string{"lag": {"0s"}},
		Server: programs.Program{Package: "./testdata/members", Args: args,
			Log: programs.Log{Leads: "leads", Follows: "follows"}},
		Clients: programs.HTTP{Port: 8080, Get: "GET /kv/{key}", Put: "PUT /kv/{key}/{value}", Refused: []int{409}},
		Operator: map[string]programs.OperatorRequest{
			"remove": {Send: "DELETE /members/{name}", Removes: true},
			"add":    {Send: "PUT /members/{name}", Adds: true},
			"freeze": {Send: "POST /freeze", Disrupts: true},
		},
	}
}

// operate runs a schedule whose entries are separated by semicolons.
func operate(y scenarios.System, faults string) *scenarios.Report {
	plan := scenarios.Scripted(strings.ReplaceAll(faults, ";", "\n"))
	return scenarios.Hosting(scenarios.Scenario{Name: "script", Servers: y.Sizes[0], Clients: 4, Plan: plan,
		HealAt: 10 * time.Second, Settle: time.Minute}, y).Run(1, scenarios.Options{Story: true, Attachments: true})
}

func successes(r *scenarios.Report, name string) int {
	isOther := func(m sim.Reached) bool { return m.Mark != name+"-succeeded" }
	return len(slices.DeleteFunc(slices.Clone(r.Reached), isOther))
}

// oneLine returns a text without its line breaks and indentation.
func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

func TestEveryKindOfClientSendsRequests(t *testing.T) {
	overRedis := objects("kv", programs.Redis{Port: 6379})
	secure := objectsHTTP(services.Workload{Model: "kv", PerClient: []int{10}})
	secure.TLS = true
	overTLS := objects("kv", secure, "-cert", "{tls-cert}", "-key", "{tls-key}")
	for name, tt := range map[string]struct {
		cluster   programs.Cluster
		good, bad string
	}{
		"HTTP":              {journal(""), "POST /compact", "POST /missing"},
		"HTTPS":             {overTLS, "POST /read", "GET /a/b"},
		"Redis":             {overRedis, "GET other", "GET :1/closed"},
		"HTTP beside Redis": {overRedis, "GET :7000/log?name={name}", "GET :7000/missing"},
		"a program":         {counter(""), "read", "GET :1/closed"},
	} {
		t.Run(name, func(t *testing.T) {
			c := tt.cluster
			c.Operator = map[string]programs.OperatorRequest{"good": {Send: tt.good}, "bad": {Send: tt.bad},
				"harmless": {Send: tt.bad, Accept: "."}}
			r := operate(c.System(t), "1s provoke n1 good;1s provoke n1 bad;2s provoke n1 harmless;3s provoke n1 good")
			got := []int{successes(r, "good"), successes(r, "bad"), successes(r, "harmless")}
			if r.Verdict != checker.Valid || !slices.Equal(got, []int{2, 0, 1}) {
				t.Errorf("%v successes:\n%s", got, r.Story())
			}
			if slices.ContainsFunc(r.History, func(op sim.Op) bool { return op.Client.Number() > 4 }) {
				t.Error("a request is in the history")
			}
		})
	}
}

func TestFaultsWaitForRequests(t *testing.T) {
	r := operate(journal("").System(t),
		"0s when compact-in-flight on n1 crash n1;2s provoke n1 compact;3s recover;4s provoke n1 compact")
	crash := slices.IndexFunc(r.Applied, func(f sim.AppliedFault) bool { return f.When.State != "" })
	if crash < 0 || r.Applied[crash].At.Sub(0).Truncate(time.Second) != 2*time.Second || successes(r, "compact") != 1 {
		t.Error(r.Story())
	}
}

func TestOnlyADeclaredRequestMayStopTheService(t *testing.T) {
	for disrupts, want := range map[bool]string{true: "clean", false: "service-answer"} {
		c := members()
		c.Operator["freeze"] = programs.OperatorRequest{Send: "POST /freeze", Disrupts: disrupts}
		y := c.System(t)
		y.Availability = checker.Availability{Answer: checker.Allowance{Usual: time.Second}}
		if r := operate(y, "3s provoke n1 freeze"); r.ID() != want || want == "clean" && successes(r, "freeze") != 1 {
			t.Errorf("want %s:\n%s", want, r.Story())
		}
	}
}

func TestServiceIsOwedAgainOnceARemovalHasEnded(t *testing.T) {
	c := members()
	c.Operator["freeze"] = programs.OperatorRequest{Send: "POST /freeze"}
	y := c.System(t)
	y.Availability = checker.Availability{Answer: checker.Allowance{Usual: time.Second}}
	for script, want := range map[string]string{"1s provoke n2 remove": "clean",
		"1s provoke n2 remove;2s provoke n1 freeze": "service-answer"} {
		if r := operate(y, script); r.ID() != want || successes(r, "remove") != 1 {
			t.Errorf("want %s:\n%s", want, r.Story())
		}
	}
}

func TestOnlyARemovedServerMayExitOrBeSilent(t *testing.T) {
	for _, args := range []string{"", "-exits", "-silent", "-silent -exits"} {
		for _, isDeclared := range []bool{true, false} {
			c := members(strings.Fields(args)...)
			c.Operator = map[string]programs.OperatorRequest{
				"remove": {Send: "DELETE /members/{name}", Removes: isDeclared}}
			if r := operate(c.System(t), "2s provoke n2 remove"); (r.Verdict == checker.Valid) != isDeclared {
				t.Errorf("%q, declared: %t:\n%s", args, isDeclared, r.Story())
			}
		}
	}
}

func TestAddedServerHasItsDutiesAgain(t *testing.T) {
	const script = "2s provoke n2 remove;6s provoke n2 add"
	for _, tt := range []struct {
		args, joinArgs []string
		lastStart      string
	}{
		{nil, nil, "joins=false used=false"},
		{[]string{"-exits"}, nil, "joins=false used=true"},
		{nil, []string{"-joins"}, "joins=true used=false"},
	} {
		c := members(tt.args...)
		c.Server.JoinArgs = tt.joinArgs
		r := operate(c.System(t), script)
		log := fmt.Sprint(r.Attachments["n2.log"])
		if r.Verdict != checker.Valid || !strings.Contains(log[strings.LastIndex(log, "starts: "):], tt.lastStart) {
			t.Errorf("%+v:\n%s%s", tt, r.Story(), log)
		}
		c.Operator["add"] = programs.OperatorRequest{Send: "GET /members/{name}", Adds: true} // it has no effect
		if r := operate(c.System(t), script); r.Verdict != checker.Invalid {
			t.Errorf("%+v: a server that stays removed has passed:\n%s", tt, r.Story())
		}
	}
}

func TestServerWhoseRemovalIsInDoubtMayStillLead(t *testing.T) {
	c := members("-refuses")
	c.LocalRead = ""
	r := operate(c.System(t), "2s provoke n1 remove")
	if r.Verdict != checker.Valid || !strings.Contains(oneLine(r.Story()), "final reads valid: answered by n1") {
		t.Error(r.Story())
	}
}

// The servers of members do not survive the loss of n1, as if the number of replicas were 1.
func TestNoServerMayBeDownUntilARequestIsUndone(t *testing.T) {
	c := members()
	c.Operator = map[string]programs.OperatorRequest{
		"down": {Send: "GET /members/n2"}, "up": {Send: "GET /members/n3", Undoes: "down"}}
	y := c.System(t)
	y.Availability.MayBeDown = 1
	const turn = "0s after closing-turn isolate n1"
	for script, want := range map[string]string{
		"2s provoke n1 down;" + turn:                  "clean",
		"2s provoke n1 down;3s provoke n1 up;" + turn: "liveness-write",
	} {
		r := operate(y, script)
		wasRead := strings.Contains(oneLine(r.Story()), "final reads valid: answered by")
		if r.ID() != want || want == "clean" && !wasRead {
			t.Errorf("%s: want %s:\n%s", script, want, r.Story())
		}
	}
}

func TestOperatorKeepsAMajority(t *testing.T) {
	r := operate(members().System(t), "1s provoke n1 remove;2s provoke n2 remove;3s provoke n3 remove")
	if log := fmt.Sprint(r.Attachments["n2.log"]); r.Verdict != checker.Valid || successes(r, "remove") != 1 ||
		!strings.Contains(log, "ends: the operator has removed it") {
		t.Error(r.Story(), log)
	}
}

func TestTrialNamesARequestThatFails(t *testing.T) {
	c := journal("")
	c.Operator["backup"] = programs.OperatorRequest{Send: "POST /backup"}
	warnings, err := try(t, c)
	if err != nil || !strings.Contains(warnings, `Operator["backup"]`) || !strings.Contains(warnings, "n1: 404") ||
		strings.Contains(warnings, "compact") {
		t.Error(warnings, err)
	}
}

func TestHuntListsARequestThatNeverSucceeds(t *testing.T) {
	c := journal("")
	c.Operator["backup"] = programs.OperatorRequest{Send: "POST /backup"}
	r := huntTable(t, scenarios.Table{usual(t, c, "maintenance")}, 4)
	_, untested, _ := strings.Cut(r.Result(huntreport.ResultOptions{}).Summary(), "not tested")
	if r.Verdict() != checker.Valid || !strings.Contains(untested, `request "backup"`) ||
		strings.Contains(untested, `request "compact"`) || strings.Contains(untested, "the operation") {
		t.Error(r.Result(huntreport.ResultOptions{}).Summary())
	}
}

// journalQueue returns the queue of examples/journal.
func journalQueue(bug string) programs.Cluster {
	c := journal(bug)
	c.Clients = programs.HTTP{Port: 8080,
		Requests: map[string]string{"enqueue": "POST /push/{value} -> sequence", "dequeue": "POST /take"},
		Workload: services.Workload{Level: "total-queue", UniquePositions: true}}
	return c
}

func TestElementOfALateAnswerCountsAsDelivered(t *testing.T) {
	w := services.Workload{Model: "queue", Level: "total-queue", Redelivers: true,
		Operations: []string{"enqueue", "dequeue"}}
	for end, want := range map[string]string{"return": scenarios.Clean, "drop": "level:total-queue"} {
		c := journal("")
		c.Operator = nil
		c.Clients = programs.Client(programs.Program{Package: "./testdata/slowtaker", Args: []string{end}}, w.Service())
		r := operate(c.System(t), "9s recover")
		if _, _, unknown := r.Outcomes(); r.ID() != want || unknown == 0 {
			t.Errorf("%s: got %s with %d unknown outcomes, want %s: %v", end, r.ID(), unknown, want, r.Judgements)
		}
	}
}

func TestStallAtANewPlaceHitsTheRequest(t *testing.T) {
	c := journal("")
	c.Clients = programs.HTTP{Port: 8080, Get: "GET /kv/{key}", Put: "PUT /kv/{key}/{value}",
		Workload: services.Workload{Operations: []string{"write"}}} // so the clients reach no new place
	y := c.System(t)
	if r := operate(y, "1s stall goroutine n1 new 1 after 2s for 10ms; 9s recover"); len(r.Stalls) > 0 {
		t.Errorf("without a request, there is the stall %+v", r.Stalls[0])
	}
	const stalls = "1s stall goroutine n1 new 1 after 2s for 3s; 1s stall goroutine n1 new 2 after 2s for 10ms; "
	r := operate(y, stalls+"3s provoke n1 compact; 9s recover")
	contains(t, r.Story(), `t=3.0\d+s +a goroutine of n1 stalls`, `t=6.\d+s +a goroutine of n1 stalls`)
	if r := operate(y, stalls+"5.5s provoke n1 compact; 9s recover"); len(r.Stalls) > 0 {
		t.Errorf("a later request has the stall %+v", r.Stalls[0])
	}
}

func TestBugsOfMaintenanceAreFoundShrunkAndExplained(t *testing.T) {
	for bug, tt := range map[string]struct {
		cluster func(string) programs.Cluster
		id      string
		// The search for the bug begins at this recorded seed.
		seed uint64
	}{
		"deleted-key-returns": {journal, checker.Linearizability, 18},
		"sequence-reset":      {journalQueue, "position-repeated", 71},
	} {
		t.Run(bug, func(t *testing.T) {
			s := usual(t, tt.cluster(bug), "maintenance")
			seeds := recordedFirst(tt.seed, 200)
			i := slices.IndexFunc(seeds, func(seed uint64) bool {
				return s.Run(seed, scenarios.Options{}).ID() == tt.id
			})
			if i < 0 {
				t.Fatal("no run has found the bug")
			}
			if bug == "sequence-reset" && !isNightly { // the other bug needs the same request
				return
			}
			seed := seeds[i]
			c := scenarios.DrawCase(s, seed, sim.NewSeeded(seed))
			c.Expect = tt.id
			// A run with random disk errors needs several hundred tries, since each removal moves the errors.
			shrunk, err := scenarios.Shrink(t.Context(), c, scenarios.ShrinkOptions{Runs: 600})
			if err != nil {
				t.Fatal(err)
			}
			story := shrunk.Case.Story
			t.Log("seed", seed, story)
			contains(t, oneLine(story), `the operator's request "compact"`, `\d\. at \S+ fault: provoke n1 compact`,
				`\d\. at \S+ n1 receives from c\d POST /compact: [^.]*segment`)
			if n := strings.Count(shrunk.Case.Schedule.String(), "provoke"); n == 0 || n > 2 {
				t.Errorf("%d requests are left:\n%v", n, shrunk.Case.Schedule)
			}
			saved, err := scenarios.Table{s}.ParseCase(shrunk.Case.Text())
			if err != nil {
				t.Fatal(err)
			}
			if drift := saved.Drift(mustRun(t, saved)); drift != nil {
				t.Error(drift)
			}
			film, err := recording.Report(saved, scenarios.Options{})
			if err != nil || !slices.Contains(film.Nodes, "c6") {
				t.Errorf("the recording lacks the sender: %v", err)
			}
			saved.Scenario = usual(t, tt.cluster(""), "maintenance")
			saved.Interruptions = nil
			if r := mustRun(t, saved); r.Verdict != checker.Valid {
				t.Error("without the bug:", r.Violations, r.Judgements)
			}
		})
	}
}

func TestHealthyServersPassWithRequests(t *testing.T) {
	for name, c := range map[string]programs.Cluster{"store": journal(""), "queue": journalQueue("")} {
		all := scenarios.Usual(name, c.System(t))
		aimed := scenarios.Table(all).Must(name + "/maintenance")
		for seed := *first; seed < *first+*seeds; seed++ {
			s := []*scenarios.Scenario{all[int(seed/2)%len(all)], aimed}[seed%2]
			if r := s.Run(seed, scenarios.Options{}); r.Verdict != checker.Valid {
				t.Errorf("%s seed %d: %v %v", s.Name, seed, r.Violations, r.Judgements)
			}
		}
	}
}
