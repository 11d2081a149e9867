package checklist

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"schism/checker/reference"
)

// overlapName stands for a check that package harness defines.
var overlapName = Define(Row{Name: "overlap", Reports: "leader-overlap", IsSole: true, Witness: "overlap",
	IsWitnessOptional: true})

// logOf returns a log with the given checks, and with the events that begin with "!".
func logOf(text string) (l Log) {
	for item := range strings.SplitSeq(text, ", ") {
		if event, ok := strings.CutPrefix(item, "!"); ok {
			l.Witness(event)
		} else if c, ok := Parse(item); ok {
			l.Declare(c.Name, c.Allows)
		}
	}
	return l
}

func TestEveryCheckIsNeededByItsViolations(t *testing.T) {
	for _, r := range table {
		for id := range strings.FieldsSeq(r.Reports) {
			if !slices.Contains(reference.IDs(), id) {
				t.Errorf("%s reports the unknown violation %s", r.Name, id)
			}
			failing := logOf(r.Name)
			failing.EndedBy(id)
			needs := failing.Needs(id, false)

			if lacks := logOf(r.Name+", !"+r.Witness).Lacks(id, needs); lacks != nil {
				t.Errorf("%s is exercised, but %s", r.Name, lacks)
			}
			if logOf(Judge).Lacks(id, needs) == nil {
				t.Errorf("a case of %s passes without %s", id, r.Name)
			}
			if isIdle := logOf(r.Name).Lacks(id, needs) != nil; isIdle != (r.Witness != "" && !r.IsWitnessOptional) {
				t.Errorf("%s without its witness %q is idle: %v", r.Name, r.Witness, isIdle)
			}
		}
	}
}

func TestNeeds(t *testing.T) {
	const own = Observers + ", " + Judge
	for _, tt := range []struct {
		name, id        string
		isJudged        bool
		failing, passes string
		want            string
	}{
		{"a panic", "panic:main.f", false, own, own, "[]"},
		{"an observer", "mine", false, own, own, "[System.Observers]"},
		{"a judge that reports only failures", "mine", true, own + ", mine", own, "[System.Judge]"},
		{"one report of a judge", "mine", true, own + ", mine", own + ", mine", "[mine]"},
		{"a level", "level:a", true, Level("a") + " 2s, " + Level("b") + ", " + own, own, "[Workload.Level=a 2s]"},
		{"a level that an older release has left out", "level:a", true, own, Level("a") + ", level:a, " + own,
			"[Workload.Level=a]"},
		{"an added check", "panic:main.f", false, Added("Observers"), own, "[added:System.Observers]"},
		{"one report of an added judge", "mine", true, own + ", " + Added("Judge"), own + ", mine",
			"[mine added:System.Judge]"},
		{"an idle check", "convergence", true, LocalRead + ", " + EventualState, own, "[Eventual.State]"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			needs := logOf(tt.passes).Refine(tt.id, logOf(tt.failing).Needs(tt.id, tt.isJudged))
			if got := fmt.Sprint(needs); got != tt.want {
				t.Errorf("got %s, want %s", got, tt.want)
			}
		})
	}
}

func TestOlderCaseNeedsOnlyTheSoleSourceOfItsViolation(t *testing.T) {
	for _, tt := range []struct {
		id, runs string
		isMet    bool
	}{
		{"leader-overlap", Recovery, false},
		{"leader-overlap", overlapName + " 1h, !" + overlapName, true},
		{"two-holders", Observers, true},
		{"linearizability", Level("eventual"), false},
		{"linearizability", Level("linearizable") + " 2s", true},
		{"linearizability", ServiceJudge, true},
	} {
		if lacks := logOf(tt.runs).Lacks(tt.id, nil); (lacks == nil) != tt.isMet {
			t.Errorf("%+v: got %q", tt, lacks)
		}
	}
}

func TestStrongestLevelMeetsTheNeedForAnyOther(t *testing.T) {
	needs := []Check{{Name: Level("sequential")}}
	for runs, isMet := range map[string]bool{
		Level("linearizable"):         true,
		Level("linearizable") + " 2s": false,
		Level("eventual"):             false,
	} {
		if lacks := logOf(runs).Lacks("sequential", needs); (lacks == nil) != isMet {
			t.Errorf("%s: got %q", runs, lacks)
		}
	}
}

func TestParseReadsString(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		want := Check{rapid.SampledFrom(table).Draw(t, "row").Name, time.Duration(rapid.Int64Min(0).Draw(t, "allows"))}
		if got, ok := Parse(want.String()); !ok || got != want {
			t.Errorf("got %v, want %v", got, want)
		}
	})
	for _, text := range []string{"", "a b", "a -1s", "a 1s b"} {
		if c, ok := Parse(text); ok {
			t.Errorf("%q is read as %v", text, c)
		}
	}
}
