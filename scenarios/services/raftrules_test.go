package services_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/hunt/huntreport"
	"schism/scenarios/internal/observe/raftrules"
	"schism/scenarios/services"
	"schism/sim"
)

// These tests are about the effect of Raft's rules on verdicts, reports and cases. The servers are no Raft, so an
// observer invents the messages.

// voting describes a system whose server n1 grants a vote at each start: twice in term 4, and then in term 5.
type voting struct {
	variant
	workload services.Workload
	assumes  nemesis.Takes
	// isFickle makes n1 vote for another candidate after a restart.
	isFickle, isSilent, lacksRules bool
	// exitsAt, if not 0, is the time at which another violation ends the run.
	exitsAt time.Duration
}

type voter struct {
	voting
	transcript *raftrules.Transcript
}

func (o voter) Observe(v sim.View, s *sim.StepInfo) error {
	if o.exitsAt > 0 && s.At >= sim.Time(o.exitsAt) {
		return sim.Violatef("ended", "the run ends here")
	}
	if s.Event.Kind != sim.Start || s.Node != sim.Server(1) || o.isSilent {
		return nil
	}
	request := &raftrules.Message{Kind: raftrules.Vote, From: sim.Server(2), To: s.Node, Term: 4}
	if v.Incarnation(s.Node) > 2 {
		request.Term++
	}
	if o.isFickle && v.Incarnation(s.Node)%2 == 0 {
		request.From = sim.Server(3)
	}
	reply := &raftrules.Message{Kind: raftrules.Reply, From: s.Node, To: request.From, Request: request, OK: true}
	at := raftrules.Moment{Seq: s.Seq, At: s.At}
	o.transcript.Send(request, at)
	o.transcript.Send(reply, at)
	o.transcript.Arrive(reply)
	return nil
}

// must returns the result of a call that the test expects to succeed.
func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func (o voting) scenario(faults string, known ...string) *scenarios.Scenario {
	y := system(o.workload, o.variant)
	y.Assumes = o.assumes
	y.Setup = func(r *scenarios.Run) (parts scenarios.System) {
		if !o.lacksRules {
			observer := voter{o, harness.RaftRules(r)}
			parts.Observers = func() []sim.Observer { return []sim.Observer{observer} }
		}
		return parts
	}
	schedule := must(nemesis.ParseSchedule(strings.ReplaceAll(faults, "; ", "\n")))
	s := scenarios.Scenario{Name: "s/votes", Servers: 3, Clients: 2, Plan: nemesis.Script(schedule)}
	for _, id := range known {
		s.Known = append(s.Known, scenarios.KnownFinding{ID: id, Reason: "listed"})
	}
	return scenarios.Hosting(s, y)
}

const (
	withRestart = "1s pause n2; 2s resume n2; 3s crash n1; 4s restart n1; 6s recover"
	withWipe    = "3s crash n1; 3500ms wipe n2; 4s restart n1; 6s recover"
)

var (
	fickle  = voting{isFickle: true}
	harmful = voting{isFickle: true, variant: variant{wipes: true}}
)

func TestRulesAndOtherChecksDoNotHideEachOther(t *testing.T) {
	for _, c := range []struct {
		system            voting
		known, want, text string
	}{
		{voting{}, "", "valid", "checked on 4 messages"},
		{voting{isSilent: true}, "", "unknown", "no message between the servers"},
		{fickle, "", "invalid raft:one-vote", "no client was harmed"},
		{harmful, "", "invalid raft:one-vote linearizability", "a client was harmed"},
		{voting{isFickle: true, exitsAt: 5 * time.Second}, "", "invalid raft:one-vote ended", "were not judged"},
		{fickle, "raft:one-vote", "invalid raft:one-vote known", "listed"},
		{harmful, "raft:one-vote", "invalid linearizability raft:one-vote", "also breaks raft:one-vote"},
		{harmful, "linearizability", "invalid raft:one-vote linearizability", "a client was harmed"},
		{harmful, "raft:one-vote linearizability", "invalid linearizability raft:one-vote known", "listed"},
		{voting{isFickle: true, assumes: nemesis.TakesProcesses}, "", "valid", "exceeded the claim"},
		{voting{isFickle: true, workload: mayLose("kv")}, "", "valid", "lets a crash lose"},
	} {
		r := c.system.scenario(withRestart, strings.Fields(c.known)...).Run(1, scenarios.Options{Story: true})
		got := r.Verdict.String()
		for _, v := range r.Violations {
			got += " " + v.ID
		}
		if r.Known != nil {
			got += " known"
		}
		if got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
		wantText(t, r.Story(), c.text)
	}
}

func TestNarrowKnownFindingHidesNoLaterBreachOfItsRule(t *testing.T) {
	const faults = "1s crash n1; 2s restart n1; 3s crash n1; 4s restart n1; 5s crash n1; 6s restart n1; 7s recover"
	for detail, want := range map[string]string{
		"in term 4": "2 false n1 voted for both n2 and n3 in term 5",
		"in term 5": "1 false n1 voted for both n2 and n3 in term 4",
		"in term":   "1 true n1 voted for both n2 and n3 in term 4",
	} {
		s := fickle.scenario(faults, raftrules.OneVote)
		s.Known[0].Detail = detail
		r := s.Run(1, scenarios.Options{})
		wantText(t, fmt.Sprintln(len(r.Violations), r.Known != nil, harness.BrokenRuleOf(r).Text), want)
	}
}

func TestKnownRuleLeavesARunWithoutAVerdictSo(t *testing.T) {
	s := fickle.scenario(withRestart, raftrules.OneVote)
	s.System.Judge = func([]sim.Op, checker.Budget) []checker.Report {
		return []checker.Report{checker.NotTold("mine", "it has no time")}
	}
	if r := s.Run(1, scenarios.Options{}); r.Verdict != checker.Unknown || r.Known != nil {
		t.Errorf("got %v, with the known finding %v", r.Verdict, r.Known)
	}
}

func TestKnownRuleHidesNoPlantedLoss(t *testing.T) {
	r := huntAll(t, scenarios.Table{fickle.scenario(withRestart, raftrules.OneVote)}, 3)
	want := lossesOf(huntAll(t, scenarios.Table{voting{lacksRules: true}.scenario(withRestart)}, 3))[0]
	if r.Verdict() != checker.Valid || r.Known != 3 || lossesOf(r)[0] != want || want.Shown == 0 {
		t.Errorf("%+v\n%s", lossesOf(r), summary(r))
	}
}

func TestShardsCountMessagesAndGaps(t *testing.T) {
	table := scenarios.Table{fickle.scenario(withWipe)}
	var parts []scenarios.HuntSummary
	if err := json.Unmarshal(must(json.Marshal(huntAll(t, table, 2).Summaries)), &parts); err != nil {
		t.Fatal(err)
	}
	r := huntreport.MergeHunts(table, append(parts, parts...), huntreport.MergeOptions{})
	result := r.Result(huntreport.ResultOptions{})
	wantText(t, fmt.Sprint(result.Verdict, result.Figures, result.NotTested), "8 messages in 4 runs",
		"4 of 4 runs: all rules, because a disk was wiped")
	if r.Verdict() != checker.Valid {
		t.Error(summary(r))
	}
}

func TestOnlyAHuntWithoutAnyMessageHasNoVerdict(t *testing.T) {
	silent := voting{isSilent: true}.scenario(withWipe)
	silent.Name = "s/silent"
	r := huntAll(t, scenarios.Table{silent}, 2)
	wantText(t, summary(r), "no message of Raft was judged in 2 runs")
	both := huntAll(t, scenarios.Table{silent, voting{}.scenario(withRestart)}, 2)
	if r.Verdict() != checker.Unknown || both.Verdict() != checker.Valid {
		t.Errorf("got %v and %v", r.Verdict(), both.Verdict())
	}
}

// savedFor returns c as a file that a test of the given system has read.
func savedFor(o voting, c *scenarios.Case) *scenarios.CorpusCase {
	return &scenarios.CorpusCase{Case: must(scenarios.Table{o.scenario(withRestart)}.ParseCase(c.Text()))}
}

func TestCaseGainsTheRulesOfItsTest(t *testing.T) {
	before := harmful
	before.lacksRules = true
	old := must(scenarios.CaseOf(before.scenario(withRestart), 1))
	r := must(savedFor(harmful, old).Check(t.Context(), true))
	wantText(t, r.Summary(), "raft:one-vote instead of linearizability")
	if now := must(scenarios.CaseOf(harmful.scenario(withRestart), 1)); now.Digest != old.Digest {
		t.Error("the rules have changed the run")
	}
}

func TestBrokenRuleIsShrunkExplainedAndGuarded(t *testing.T) {
	s := harmful.scenario(withRestart)
	large := must(scenarios.CaseOf(s, 1))
	small := must(scenarios.Shrink(t.Context(), large, scenarios.ShrinkBudget(s))).Case
	if small.Workload.Ops() > 0 || strings.Contains(small.Schedule.String(), "pause") {
		t.Errorf("the case is not minimal:\n%s", small.Text())
	}
	wantText(t, small.Settled.Opening(small.Needed), "n1 voted for both n2 and n3 in term 4 (Raft §5.2)   step",
		"1. at 0.000000s n1 grants n2's RequestVote term=4", "fault: crash", "n1 restarts; n1 grants n3's")
	advice := small.Settled.WayPast(large.Settled)
	wantText(t, advice, `KnownFinding{ID: "raft:one-vote", Subkind: "across-restart"`)
	if strings.Contains(advice, "linearizability") {
		t.Errorf("the advice hides wrong answers:\n%s", advice)
	}

	fixed := savedFor(voting{}, small)
	must(fixed.Accept(t.Context()))
	for want, o := range map[string]voting{
		"runs are valid":                    {},
		"regression: raft:one-vote is back": fickle,
		"weakened: it needs the rule":       {isFickle: true, lacksRules: true},
		"it needs the rule raft:one-vote":   {isFickle: true, workload: mayLose("kv")},
	} {
		saved := savedFor(o, fixed.Case)
		wantText(t, must(saved.Check(t.Context(), false)).Summary(), want)
	}
}

func TestRuleThatEveryRunBreaksHidesNoFix(t *testing.T) {
	lost := must(scenarios.CaseOf(voting{variant: harmful.variant}.scenario(withRestart), 1))
	for _, c := range []struct {
		system      voting
		known, want string
	}{
		{fickle, "", "the saved failure is gone: "},
		{fickle, raftrules.OneVote, "no longer fails: "},
		{harmful, "", "still fails: linearizability"},
	} {
		s := c.system.scenario(withRestart, strings.Fields(c.known)...)
		s.System.Cost = 10
		review := (&scenarios.CorpusCase{Case: must(scenarios.Table{s}.ParseCase(lost.Text()))}).Review()
		review.Concludes = true
		review.Triage.Dir = t.TempDir()
		wantText(t, must(review.Check(t.Context())).Summary(), c.want)
	}
}
