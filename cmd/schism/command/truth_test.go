package command_test

import (
	"flag"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"schism/checker"
	"schism/checker/model"
	"schism/scenarios"
	"schism/scenarios/services"
	"schism/sim"
)

// The files truth_*_test.go test the whole verdict against a store whose true behaviour is known; see testdata/truth.
// Rapid draws the store together with a test of it, and four things must hold:
//
//  1. A run in which the store keeps the test's claim is never invalid, and schism never panics.
//  2. A run with a blatant breach is never valid. It is known only if a known finding describes that very bug, or if
//     the result says that the finding hides such losses.
//  3. All forms of the result agree with each other and with the runs, also after an interruption or a merge.
//  4. A run has a verdict unless the subject gives a reason why it cannot.
//
// -rapid.checks=20000 makes more draws, and -rapid.seed other ones.

type violation = sim.Violation

func TestVerdictsOnFewMachinesAreTrue(t *testing.T) {
	checkVerdicts(t, 20, drawMachine).require(t, "kept: valid", "loss: invalid")
}

func drawMachine(c chance) (*subject, scenarios.System, string) {
	s := drawSubject(c, false)
	return s, machineSystem(s), machineExit
}

// coverage counts the situations that the draws have reached.
type coverage map[string]int

// require fails unless the draws have reached all the given situations, without which the property would prove little.
func (seen coverage) require(t *testing.T, situations ...string) {
	for _, name := range slices.Sorted(maps.Keys(seen)) {
		t.Logf("%6d %s", seen[name], name)
	}
	for _, name := range situations {
		if seen[name] == 0 {
			t.Errorf("no draw has reached %q", name)
		}
	}
}

// setDraws makes rapid draw a fixed sample of the given size, unless its flags ask for another.
func setDraws(t *testing.T, draws int) {
	// Under -short, rapid makes a fifth of the draws, which would miss required situations. A fifth of one is none.
	if testing.Short() {
		draws *= 5
	}

	for name, value := range map[string]string{"rapid.checks": strconv.Itoa(draws), "rapid.seed": "1",
		"rapid.nofailfile": "true"} {
		if f := flag.Lookup(name); f.Value.String() == f.DefValue {
			f.Value.Set(value)
			t.Cleanup(func() { f.Value.Set(f.DefValue) })
		}
	}
}

// checkVerdicts checks the given number of draws. draw returns a subject, its system, and the ID of its exit. The
// functions in more make further checks.
func checkVerdicts(t *testing.T, draws int, draw func(chance) (*subject, scenarios.System, string),
	more ...func(*examination)) coverage {
	setDraws(t, draws)
	t.Setenv("GITHUB_ACTIONS", "")
	seen := coverage{}
	dir := t.TempDir()
	test := t
	t.Setenv("SCHISM_WATCH", "0")
	rapid.Check(t, func(t *rapid.T) {
		c := chance{t}
		s, system, exitID := draw(c)
		t.Logf("%+v", *s)
		e := &examination{chance: c, subject: s, seen: seen, dir: dir, test: test}
		e.host(system, exitID)
		e.checkRuns()
		for _, check := range more {
			check(e)
		}
		e.checkOutputs()
		*e = examination{} // the command's library keeps every table, whose functions would keep the reports alive
	})
	return seen
}

// examination is the check of one subject.
type examination struct {
	chance
	*subject
	seen     coverage
	dir      string
	test     *testing.T
	scenario *scenarios.Scenario
	// beforeRun, if not nil, is called before each run.
	beforeRun func()
	// alarms counts the violations that a wrapped judge has seen.
	alarms int
	// runs holds the facts about the run of each seed.
	runs []*facts
}

// host sets e.scenario, as a user's test would.
func (e *examination) host(y scenarios.System, exitID string) {
	y.Assumes |= e.Assumes
	y.SafetyOnly = e.SafetyOnly
	y.TimeScale = e.TimeScale
	y.Cost = 10_000 // which leaves few runs for shrinking
	setUp := y.Setup
	y.Service = e.withJudge(y.Service)
	y.Setup = func(r *scenarios.Run) scenarios.System {
		if e.beforeRun != nil {
			e.beforeRun()
		}
		parts := setUp(r)
		parts.Service = e.withJudge(parts.Service)
		return parts
	}
	table := scenarios.Table(scenarios.Usual("store", y))
	if e.Script != "" {
		table = scenarios.Table{scenarios.Hosting(scenarios.Scenario{Name: "store/scripted", Servers: e.Sizes[0],
			Clients: 3, Network: scenarios.LAN(), Disk: scenarios.SSD(), Plan: scenarios.Scripted(e.Script),
			HealAt: scriptLength}, y)}
	}
	table = table.WithKnown(e.knownFindings(exitID)...)
	e.scenario = table[e.Pick%len(table)]
	e.Logf("scenario %s", e.scenario.Name)
}

// withJudge returns the service with the judge that the subject has.
func (e *examination) withJudge(service scenarios.Service) scenarios.Service {
	s, ok := service.(scenarios.ServiceOf[model.Request, model.Reply])
	if !ok {
		return service
	}
	switch inner := s.Judge; e.Judge {
	case "borrowed":
		s.Judge = services.Workload{Model: e.Model}.Service().Judge
	case "wrapped":
		s.Judge = func(history []sim.Op, budget checker.Budget) []checker.Report {
			reports := inner(history, budget)
			if reports[0].Verdict == checker.Invalid {
				e.alarms++
			}
			return reports
		}
	}
	return s
}

// statusOf returns "valid", "unknown", "invalid" or "known".
func statusOf(r *scenarios.Report) string {
	if r.Known != nil {
		return "known"
	}
	return strings.ToLower(r.Verdict.String())
}

// checkRuns makes the run of each seed, and compares its verdict with the truth.
func (e *examination) checkRuns() {
	for seed := e.Seeds.First; seed <= e.Seeds.Last; seed++ {
		r := e.scenario.Run(seed, scenarios.Options{Attachments: true})
		f := factsOf(e.subject, r)
		e.runs = append(e.runs, f)
		status := statusOf(r)
		breach := f.breach()
		problem := ""
		switch {
		case f.keepsClaim() && breach != "":
			problem = "the test contradicts itself: the store has kept the claim, but has the breach " + breach
		case f.keepsClaim() && r.Verdict == checker.Invalid:
			problem = "false alarm: the store has kept the claim"
		case breach != "" && status == "valid":
			problem = "false pass: the run has the breach " + breach
		case breach == outage && status == "known" && !strings.HasPrefix(e.Known, "all") && e.Known != "power losses",
			breach != "" && status == "known" && (breach == exit) != (e.Known == "exit"):
			problem = fmt.Sprintf("the known finding %q does not describe the breach %s", e.Known, breach)
		case strings.Contains(r.Reasons(), "panic") && r.Verdict == checker.Unknown:
			problem = "schism has panicked"
		case strings.Contains(r.Reasons(), "malformed"):
			problem = "schism has spoiled the history"
		case r.Verdict == checker.Unknown && f.excuseForUnknown() == "":
			problem = "no verdict, and the subject gives no reason for that"
		}
		if problem != "" {
			story := e.scenario.Run(seed, scenarios.Options{Story: true}).Story()
			e.Logf("seed %d is %s: %s\n%s\n%s\n%s", seed, status, r.Reasons(), r.Schedule, story, f.log)
			e.Fatalf("%s", problem)
		}
		e.seen[f.situation()+": "+status]++
	}
}
