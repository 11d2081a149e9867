package harness

import (
	"testing"
	"time"

	"schism/checker"
	"schism/checker/model"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/clients/promise"
	"schism/sim"
)

// stating returns a workload that promises the given level under all faults.
func stating(level string, mayLose time.Duration) *promise.Workload {
	return &promise.Workload{Model: "kv", IsStated: true, Levels: []string{level},
		Promises: []promise.Promise{{UpTo: promise.DiskErrors, Level: level, MayLose: mayLose}}}
}

func TestOnlyTheSettingOfACaseGivesTheLeastClass(t *testing.T) {
	for _, tt := range []struct {
		setting  Setting
		least    promise.Class
		isStruck bool
	}{
		{Setting{Name: recorded.PromisedClass, Value: "crashes"}, promise.Crashes, false},
		{Setting{Name: recorded.PromisedClass, Value: asStruck}, 0, true},
		{Setting{Name: "other", Value: "crashes"}, 0, false},
		{Setting{Name: "other", Value: asStruck}, 0, false},
	} {
		r := &Run{}
		r.given = []Setting{tt.setting}
		if least := PromisesOf(r).Least; least != tt.least || isClassAsStruck(tt.setting) != tt.isStruck {
			t.Errorf("%v: the least class is %v", tt.setting, least)
		}
	}
}

func TestWorkloadOfClientsComesBeforeThatOfTheService(t *testing.T) {
	ofService, ofClients := stating("a", 0), stating("b", 0)
	y := &System{}
	if got := WorkloadOf(y); got != nil {
		t.Errorf("without a service: %v", got)
	}
	y.Service = ServiceOf[string, string]{Ready: ofService}
	if got := WorkloadOf(y); got != ofService {
		t.Errorf("with a service: %v", got)
	}
	y.Protocol.Deployment.Workload = ofClients
	if got := WorkloadOf(y); got != ofClients {
		t.Errorf("with clients: %v", got)
	}
}

func TestPromisesNeedTheSetupOfTheirWorkload(t *testing.T) {
	for w, want := range map[*promise.Workload]bool{nil: false, {}: false, stating("a", 0): true} {
		func() {
			defer func() {
				if got := recover() != nil; got != want {
					t.Errorf("%+v panics: %t", w, got)
				}
			}()
			r := &Run{}
			PromisesOf(r) // as in a survey
			r.checkReady(w, nil)
		}()
	}
}

func TestRunMayLoseOnlyUnderAWindow(t *testing.T) {
	for run, want := range map[*promise.Run]bool{
		nil: false, {}: false, {Workload: stating("a", 0)}: false, {Workload: stating("a", time.Second)}: true,
	} {
		r := &Run{}
		r.promises = run
		if got := r.mayLose(); got != want {
			t.Errorf("%+v: got %t", run, got)
		}
	}
}

func TestHistoryFileNamesTheLevelThatWasOwed(t *testing.T) {
	unstated := stating("eventual", 0)
	unstated.IsStated = false
	for _, tt := range []struct {
		workload    *promise.Workload
		model, want string
	}{
		{stating("eventual", 0), "kv linearizable", "kv eventual"},
		{stating("eventual", 0), "kv", "kv"},
		{unstated, "kv linearizable", "kv linearizable"},
	} {
		h := &host{}
		h.Run.promises = &promise.Run{Workload: tt.workload}
		r := &Report{Result: &sim.Result{}, model: tt.model}
		h.Run.stage = &h.stage
		h.addPromises(r)
		if r.model != tt.want {
			t.Errorf("got %q, want %q", r.model, tt.want)
		}
	}
}

// readyRun returns a valid run that has written and read the keys x, y and z. Its own judge reports the first empty
// read as a violation, except that it has no verdict on y.
func readyRun(known ...KnownFinding) *ReadyRun {
	var history []sim.Op
	for _, do := range []string{"write", "read"} {
		for _, key := range []string{"x", "y", "z"} {
			seq := uint64(2*len(history) + 1)
			history = append(history, sim.Op{Input: model.Request{Do: do, Key: key, Value: "v"}, Outcome: sim.OK,
				Output: model.Reply{Value: "v"}, CallSeq: seq, ReturnSeq: seq + 1})
		}
	}
	judge := func(history []sim.Op, _ checker.Budget) []checker.Report {
		for _, op := range history {
			switch key := op.Input.(model.Request).Key; {
			case op.Output.(model.Reply).Value != "":
			case key == "y":
				return []checker.Report{checker.NotTold("own", "too hard")}
			default:
				return []checker.Report{{Check: "own", Verdict: checker.Invalid, Blocked: -1, Reason: "lost " + key}}
			}
		}
		return []checker.Report{checker.Passed("own", 1)}
	}
	h := &host{}
	h.Run.promises = &promise.Run{Workload: stating("a", 0), OwnJudge: judge}
	r := &Report{Scenario: &Scenario{Known: known}, Result: &sim.Result{History: history}}
	r.conclude([]Judgement{{"own", checker.Passed("own", 1)}})
	h.Run.stage = &h.stage
	h.addPromises(r)
	return r.ready
}

func TestRunIsJudgedIfNoViolationHasEndedIt(t *testing.T) {
	ended, unchecked := readyRun(), readyRun()
	ended.report.Violation = &sim.Violation{}
	unchecked.report.Judgements = nil
	for run, want := range map[*ReadyRun]bool{readyRun(): true, ended: false, unchecked: false} {
		if got := run.IsJudged(); got != want {
			t.Errorf("%+v: got %t", run.report, got)
		}
	}
}

func TestOwnJudgeStandsInForAWrapperThatAgrees(t *testing.T) {
	for _, tt := range []struct {
		report checker.Report
		want   bool
	}{
		{checker.Passed("own", 1), true},
		{checker.Passed("mine", 1), false},
		{checker.NotTold("own", "no time"), false},
	} {
		run := readyRun()
		run.IsWrapped = true
		run.report.Judgements = []Judgement{{"", tt.report}}
		if got := run.RestsOnOwnJudge(); got != tt.want {
			t.Errorf("%+v: got %t", tt.report, got)
		}
	}
}

func TestHiddenLossIsPlantedAgainInOtherKeys(t *testing.T) {
	for detail, isHidden := range map[string]bool{"other": false, "lost x": false, "lost": true} {
		r := readyRun(KnownFinding{ID: "own", Detail: detail}).WithLoss()
		if r.Verdict != checker.Invalid || (r.Known != nil) != isHidden {
			t.Errorf("with a finding for %q: %v, %v", detail, r.Verdict, r.Violations)
		}
	}
}
