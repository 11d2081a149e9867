package harness

import (
	"fmt"
	"strings"
	"testing"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/clients/attempts"
	"schism/sim"
)

// storyReport returns the report of a valid run in which nothing has happened.
func storyReport() *Report {
	return &Report{Result: new(sim.Result), Scenario: rigScenario(), Verdict: checker.Valid}
}

// emptyTimeline is a System.Timeline, which makes a story short.
func emptyTimeline(*Report) []TimelineEvent { return nil }

func TestStoryHasTheStepsAndUnlessShortAndBriefTheEvents(t *testing.T) {
	for _, tt := range []struct{ isShort, isBrief, want bool }{
		{false, true, true},
		{true, false, true},
		{true, true, false},
	} {
		r := storyReport()
		r.Violations = []*sim.Violation{{ID: "lost"}}
		r.Brief = tt.isBrief
		r.of = &Case{Scenario: r.Scenario}
		r.Scenario.tools.Explain = func(*Case) (*Report, *Slice, error) {
			return r, &Slice{Cause: []CauseStep{{Text: "n1 forgets"}}, Lines: []SliceLine{{Text: "an event"}}}, nil
		}
		if tt.isShort {
			r.Scenario.System.Timeline = emptyTimeline
		}
		var b strings.Builder
		rigFails(t, "writing", r.WriteStory(&b), "")
		rigMentions(t, fmt.Sprintf("%+v", tt), b.String(), "n1 forgets", true)
		rigMentions(t, fmt.Sprintf("%+v", tt), b.String(), "an event", tt.want)
	}
}

func TestStoryListsUnusualSettingsAndTheTimeScale(t *testing.T) {
	for setting, want := range map[Setting]bool{
		{Name: "batch", Value: "2", usual: "1"}:                  true,
		{Name: "batch", Value: "1", usual: "1"}:                  false,
		{Name: recorded.TimeScale, Value: "2", usual: "2"}:       true,
		{Name: recorded.SkipLate, Value: "true", usual: "false"}: false,
	} {
		r := storyReport()
		r.Settings = []Setting{setting}
		rigMentions(t, setting.String(), r.Story(), setting.String(), want)
	}
}

func TestShortStoryExplainsItsNotationOnlyForAFailure(t *testing.T) {
	for _, tt := range []struct{ isShort, fails, want bool }{
		{false, false, true},
		{true, true, true},
		{true, false, false},
	} {
		r := storyReport()
		r.Scenario.System.Protocol.Notation = []Notation{{`b(\d)`, "ballot $1"}}
		if tt.isShort {
			r.Scenario.System.Timeline = emptyTimeline
		}
		if tt.fails {
			r.Violations = []*sim.Violation{{ID: "lost"}}
		}
		rigMentions(t, fmt.Sprintf("%+v", tt), r.Tell("Prepare b4\n"), "ballot 4", tt.want)
	}
}

func TestEmptyLinesStandOnlyBetweenPartsOfAStory(t *testing.T) {
	r := storyReport()
	r.Scenario.Doc = "Nothing happens."
	r.Scenario.System.Protocol.Notation = []Notation{{`b(\d)`, "ballot $1"}}
	rigMentions(t, "no guide", r.Story(), "\n\n\n", false)
	rigWant(t, "violations alone", r.guide("", storyParts{after: "lost\n"}), "lost\n")
	rigMentions(t, "a notation alone", r.guide("b4", storyParts{after: ""}), "\n\n", false)
	rigMentions(t, "both", r.guide("b4", storyParts{after: "lost\n"}), "\n\nlost", true)
}

func TestShorterStoriesOmitOnlyPassedChecksOtherThanLinearizability(t *testing.T) {
	for _, tt := range []struct {
		form, check          string
		verdict              checker.Verdict
		explanation, details string
	}{
		{"full", "mine", checker.Valid, "PROOF", "REASON"},
		{"full", "mine", checker.Invalid, "PROOF", "REASON PROOF"},
		{"full", "mine", checker.Invalid, "", "REASON"},
		{"short", "mine", checker.Valid, "", ""},
		{"short", "mine", checker.Unknown, "", "REASON"},
		{"short", "linearizable", checker.Valid, "", "REASON"},
		{"brief", "mine", checker.Valid, "", "passed"},
		{"brief", "mine", checker.Unknown, "PROOF", "REASON PROOF"},
		{"brief", "mine", checker.Invalid, "PROOF", "PROOF"}, // the opening has the reason
		{"brief", "mine", checker.Invalid, "", ""},
		{"brief", "linearizable", checker.Valid, "", "REASON"},
	} {
		r := storyReport()
		r.Brief = tt.form == "brief"
		r.Judgements = []Judgement{{tt.check,
			checker.Report{Check: tt.check, Verdict: tt.verdict, Reason: "REASON", Explanation: tt.explanation}}}
		var b strings.Builder
		r.writeResults(&b, tt.form == "short")
		name := fmt.Sprintf("%+v", tt)
		for _, word := range []string{"REASON", "PROOF", "passed"} {
			rigMentions(t, name, b.String(), word, strings.Contains(tt.details, word))
		}
		rigMentions(t, name, b.String(), " \n", false)
	}
}

func TestLabelsAreAsWideAsTheLongestThatIsShown(t *testing.T) {
	long := strings.Repeat("x", 2*minLabel)
	for _, tt := range []struct {
		isBrief bool
		verdict checker.Verdict
		want    bool
	}{
		{false, checker.Valid, true},
		{true, checker.Unknown, true},
		{true, checker.Valid, false},
	} {
		r := storyReport()
		r.Brief = tt.isBrief
		r.Judgements = []Judgement{{long, checker.Report{Verdict: tt.verdict}}}
		rigMentions(t, fmt.Sprintf("%+v", tt), r.Story(), strings.Repeat(" ", minLabel), tt.want)
	}
}

// versionedAccess is both the input and the output of an operation on a store with versions.
type versionedAccess uint64

func (versionedAccess) Writes() bool           { return false }
func (v versionedAccess) StoreVersion() uint64 { return uint64(v) }

func TestFullStoryMeasuresStaleReads(t *testing.T) {
	for _, tt := range []struct {
		second        versionedAccess
		isBrief, want bool
	}{
		{1, false, true},
		{1, true, false},
		{2, false, false},
	} {
		r := storyReport()
		r.Brief = tt.isBrief
		r.History = []sim.Op{
			{Input: versionedAccess(0), Output: versionedAccess(2), Outcome: sim.OK, CallSeq: 1, ReturnSeq: 2},
			{Input: versionedAccess(0), Output: tt.second, Outcome: sim.OK, CallSeq: 3, ReturnSeq: 4},
		}
		rigMentions(t, fmt.Sprintf("%+v", tt), r.Story(), "stale", tt.want)
	}
}

func TestStorySaysWhyTheHistoryHasMoreOperations(t *testing.T) {
	retried := sim.Op{Client: sim.Client(1), Outcome: sim.Unknown, Output: &attempts.Unknown{IsSuperseded: true}}
	done := sim.Op{Client: sim.Client(1), Outcome: sim.OK}
	for want, history := range map[string][]sim.Op{
		" 2: 2 ok, 0 failed, 0 unknown\n": {done, done},
		" 2: 2 ok, 0 failed, 0 unknown; the history has 4, with the retries after unknown outcomes\n": {
			retried, retried, done, done},
	} {
		r := storyReport()
		r.History = history
		rigMentions(t, "the story", r.Story(), want, true)
	}
}

func TestStoryListsMissedObligationsBesidesTheViolation(t *testing.T) {
	r := storyReport()
	r.Violations = []*sim.Violation{{ID: "fatal"}}
	r.Obligations = []checker.Obligations{
		{ID: "fatal", FirstMiss: "at 1s"}, {ID: "slow", FirstMiss: "at 2s"}, {ID: "kept"},
	}
	var b strings.Builder
	r.writeObligations(&b, minLabel)
	for id, want := range map[string]bool{"fatal": false, "slow": true, "kept": false} {
		rigMentions(t, id, b.String(), id, want)
	}
}

func TestLineIsUnreachedIfItsStallMissedInAWholeRun(t *testing.T) {
	schedule := rigSchedule(t,
		"1s stall goroutine n1 at store.go:31 for 1s\n2s stall goroutine n1 draw 7 for 1s\n3s crash n1")
	for _, tt := range []struct {
		name      string
		hit       Hit
		violation *sim.Violation
		want      int
	}{
		{"a missed line", Hit{Missed: "in vain"}, nil, 1},
		{"a reached line", Hit{}, nil, 0},
		{"a run that was cut short", Hit{Missed: "in vain"}, new(sim.Violation), 0},
		{"a drawn stall", Hit{Missed: "in vain", index: 1}, nil, 0},
		{"another fault", Hit{Missed: "in vain", index: 2}, nil, 0},
		{"not of the schedule", Hit{Missed: "in vain", index: 3}, nil, 0},
	} {
		r := &Report{Result: &sim.Result{Violation: tt.violation}, Schedule: schedule, Hits: []Hit{tt.hit}}
		rigWant(t, tt.name, len(r.unreachedLines()), tt.want)
	}
}

func TestFaultIsScriptedIfOtherSeedsHaveItToo(t *testing.T) {
	script := rigSchedule(t, "1s after elected crash n1\n1s after few-copies crash n2")
	for _, tt := range []struct {
		name, line string
		violation  *sim.Violation
		want       int
	}{
		{"in the script", script[0].String(), nil, 1},
		{"a run that was cut short", script[0].String(), new(sim.Violation), 0},
		{"waits for a suspicion", script[1].String(), nil, 0},
		{"drawn", "1s after elected crash n3", nil, 0},
	} {
		r := storyReport()
		r.Scenario.Plan = nemesis.Script(script)
		r.Violation = tt.violation
		rigWant(t, tt.name, len(r.scripted([]string{tt.line})), tt.want)
	}
}

func TestFaultWaitsInVainIfItsTriggerNeverComes(t *testing.T) {
	r := storyReport()
	r.Schedule = rigSchedule(t, "1s crash n1\n1s after elected crash n2\n1s after elected#2 crash n3")
	r.Applied = []sim.AppliedFault{{When: r.Schedule[1].When, What: r.Schedule[1].Do}}
	rigWant(t, "faults", strings.Join(r.inVain(), "\n"), r.Schedule[2].String())
}
