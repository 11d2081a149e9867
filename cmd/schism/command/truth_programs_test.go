//go:build expensive && linux

package command_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/cmd/schism/command/testdata/truth"
	"schism/scenarios"
	"schism/scenarios/programs"
	"schism/scenarios/services"
	"schism/sim"
)

const programExit = "exit:main.(*server).use"

// programDraws is the number of drawn programs. The build tag nightly raises it.
var programDraws = 4

// This test also draws the wording of the store's replies, the behaviour of its followers, and its shutdown. A store
// that breaks the claim must not pass if the test declares its replies, and a saved case must keep its result if the
// replies are reworded.
func TestVerdictsOnProgramsAreTrue(t *testing.T) {
	seen := checkVerdicts(t, programDraws, func(c chance) (*subject, scenarios.System, string) {
		s := drawSubject(c, true)
		return s, clusterOf(s).System(c), programExit
	}, (*examination).checkOtherReplies)
	seen.require(t, "kept: valid", "allowed mistake: valid")
}

// rareSeeds is the number of runs of each rare subject. The build tag nightly raises it.
var rareSeeds uint64 = 1

// TestVerdictsOnRareSubjectsAreTrue checks the property for subjects that a few draws would seldom reach.
func TestVerdictsOnRareSubjectsAreTrue(t *testing.T) {
	const restart = "3s crash n1\n3100ms restart n1\n"
	afterCrash := func(m truth.Mistake) truth.Switches { return truth.Switches{Mistake: m, After: truth.Crash} }
	one := []int{1}
	graceful := services.Workload{Keys: []int{20},
		Promises: []services.Promise{{UpTo: services.Pauses, GracefulRestarts: true}}}
	checkRareSubjects(t, []rareSubject{
		{"a damaged value", subject{Switches: afterCrash(truth.Damages), Sizes: one, Script: restart},
			"damaged value: invalid"},
		{"a damaged value after an answer", subject{Switches: afterCrash(truth.Damages), Sizes: one, Script: restart,
			HasAnswered: true}, "damaged value: invalid"},
		{"a server that never rejoins", subject{Copies: true, CopyMistake: truth.NeverRejoins, ChangesMembers: true,
			Script: rejoining}, "outdated copy: invalid"},
		{"a reworded absence", subject{Switches: afterCrash(truth.Forgets), Sizes: one, Script: restart,
			Absent: "500 not found"}, "reworded: invalid"},
		{"one dropped element", subject{Switches: truth.Switches{Model: "queue", Mistake: truth.DropsOne},
			Forwards: true, Workload: services.Workload{Level: "total-queue"}}, "loss: unknown"},
		{"a loss in a graceful restart", subject{Switches: afterCrash(truth.Forgets), Sizes: one, Script: restarting,
			Workload: graceful}, "loss: invalid"},
		{"a slow stop that saves", subject{Switches: truth.Switches{Mistake: truth.FlushesLate}, Sizes: one,
			Script: restarting, Workload: graceful, Stop: truth.SavesSlowly, StopsWithin: 2 * truth.SlowStop},
			"allowed mistake: valid"},
		{"a hang", subject{Sizes: one, Script: restarting, Stop: truth.Hangs, StopsWithin: truth.SlowStop},
			"hang: invalid"},
		{"two leaders", subject{Script: restarting, HasRival: true, LeaderOverlap: truth.Rivalry / 2},
			"two leaders: invalid"},
		{"two leaders while the clocks stand still", subject{Script: restarting, HasRival: true,
			LeaderOverlap: 2 * truth.Rivalry, Startup: time.Minute}, "kept: valid"},
		{"declared refusals for ever", subject{Switches: truth.Switches{Mistake: truth.NeverRecovers},
			declaresReplies: true,
			Forwards:        true, Script: "20s recover", Workload: services.Workload{PerClient: []int{5}}},
			"outage: invalid"},
		{"clients that outlast the faults", subject{SafetyOnly: true, Sizes: one, Script: "1s pause n1\n24s recover"},
			"kept: valid"},
	})
}

// rareSubject is a subject with the situation that its runs must reach.
type rareSubject struct {
	name string
	subject
	want string
}

func checkRareSubjects(t *testing.T, subjects []rareSubject) {
	for _, tt := range subjects {
		t.Run(tt.name, func(t *testing.T) {
			s := tt.withDefaults()
			checkVerdicts(t, 1, func(c chance) (*subject, scenarios.System, string) {
				return s, clusterOf(s).System(c), programExit
			}, (*examination).checkOtherReplies).require(t, tt.want)
		})
	}
}

// withDefaults completes a subject, which has learned replies unless it declares them.
func (s subject) withDefaults() *subject {
	s.Model = cmp.Or(s.Model, "kv")
	s.Mistake = cmp.Or(s.Mistake, truth.Correct)
	s.After = cmp.Or(s.After, truth.Always)
	s.Workload.Model = s.Model
	s.Workload.Level = cmp.Or(s.Workload.Level, "linearizable")
	if s.Sizes == nil {
		s.Sizes = []int{3}
	}

	s.Judge = "own"
	s.Known = "none"
	s.TimeScale = 1
	if !s.declaresReplies {
		s.ErrorStatus = 500
	}
	s.Seeds = scenarios.Seeds{First: 1, Last: rareSeeds}
	return &s
}

// checkOtherReplies repeats the first run of a subject with learned replies twice: with declared replies, and as a case
// for a server that has been reworded. Neither may turn a violation into a pass.
func (e *examination) checkOtherReplies() {
	learned := e.runs[0].report

	declared := *e.subject
	declared.ErrorStatus = 0
	declared.HasAnswered = false
	declared.Absent = ""
	declared.Seeds.Last = declared.Seeds.First
	cluster := clusterOf(&declared)
	cluster.Settings = map[string][]string{"client.replies": {"strict"}}
	twin := e.twin(&declared, cluster)
	twin.checkRuns()
	// With other replies the timing differs, so the two runs are compared only if both have met the damage.
	if twin.runs[0].breach() == damage && learned.Verdict == checker.Valid && e.Script != "" &&
		strings.Contains(e.runs[0].log, truth.LogDamaged) {
		e.Fatalf("learned replies pass what declared ones refute: %v", twin.runs[0].report.Violations)
	}

	if !strings.HasSuffix(e.Absent, "not found") {
		return
	}
	reworded := *e.subject
	reworded.Absent = strings.Replace(e.Absent, "not found", "is absent", 1) // the same length keeps the timing
	c := scenarios.DrawCase(e.scenario, e.Seeds.First, sim.NewSeeded(e.Seeds.First))
	c.Scenario = e.twin(&reworded, clusterOf(&reworded)).scenario
	r, err := c.Run(scenarios.Options{})
	if err != nil {
		e.Fatal(err)
	}
	if r.ID() != learned.ID() {
		e.Fatalf("the result %s becomes %s once the server is reworded", learned.ID(), r.ID())
	}
	e.seen["reworded: "+statusOf(r)]++
}

// twin returns the examination of a changed subject.
func (e *examination) twin(s *subject, c programs.Cluster) *examination {
	twin := &examination{chance: e.chance, subject: s, seen: coverage{}}
	twin.host(c.System(e.chance), programExit)
	return twin
}

// operations holds the update and the read of each model.
var operations = map[string][2]string{"kv": {"write", "read"}, "log": {"append", "read"}, "set": {"add", "read"},
	"counter": {"add", "read"}, "queue": {"enqueue", "dequeue"}}

// clusterOf returns the store as a cluster of whole programs.
func clusterOf(s *subject) programs.Cluster {
	update, read := operations[s.Model][0], operations[s.Model][1]
	clients := programs.HTTP{Port: 8080, Workload: s.Workload, Requests: map[string]string{
		update: "POST /" + update + "/{key}?v={value}", read: "POST /" + read + "/{key}"}}
	if s.ErrorStatus == 0 {
		clients.Refused = []int{503}
	}
	if s.HasAnswered {
		clients.Replies.Successes = "200 | 200 " + truth.Noted
	}
	c := programs.Cluster{
		Server: programs.Program{Package: "./testdata/truth/server", Args: []string{"-name={name}", "-model=" + s.Model,
			"-mistake=" + string(s.Mistake), "-after=" + string(s.After), fmt.Sprint("-redis=", s.UsesRedis),
			fmt.Sprint("-error-status=", cmp.Or(s.ErrorStatus, 503)), fmt.Sprint("-rewords=", s.Rewords),
			"-absent=" + cmp.Or(s.Absent, "200"), fmt.Sprint("-copies=", s.Copies),
			fmt.Sprint("-forwards=", s.Forwards), fmt.Sprint("-reads-copy=", s.ReadsCopy),
			"-copy-mistake=" + string(s.CopyMistake), "-stop=" + string(s.Stop), fmt.Sprint("-rival=", s.HasRival)},
			StopsWithin: s.StopsWithin, MayIgnoreSIGTERM: s.StopsWithin == 0},
		Clients: clients,
		Sizes:   s.Sizes,
		// The first server holds the data, and the others have copies only in some draws.
		MayNotReplicate: true,
	}
	if s.Workload.Operations != nil {
		clients.Requests["delete"] = "POST /delete/{key}"
	}
	if s.HasRival {
		c.Server.Log = programs.Log{Leads: `leads in term (\d+)`, Follows: "follows"}
		c.LeaderOverlap = s.LeaderOverlap
	}
	if s.Copies {
		c.LocalRead = "GET /hash"
	}
	c.Operator = map[string]programs.OperatorRequest{}
	if s.Provokes {
		c.Operator["snapshot"] = programs.OperatorRequest{Send: "POST /snapshot"}
	}
	if s.ChangesMembers {
		c.Operator["remove"] = programs.OperatorRequest{Send: "DELETE /members?name={name}", Removes: true}
		c.Operator["add"] = programs.OperatorRequest{Send: "PUT /members?name={name}", Adds: true}
	}
	switch {
	case s.UsesRedis:
		c.Dependencies = []programs.Dependency{programs.RedisDependency()}
		c.Dependencies[0].Within = s.Startup
	case s.Startup > 0:
		c.Formation = &programs.Formation{Within: s.Startup, ReadyLog: "serves"}
	}
	return c
}
