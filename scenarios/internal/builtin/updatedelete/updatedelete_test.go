package updatedelete_test

import (
	"regexp"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/splitbrain"
	"schism/scenarios/internal/builtin/updatedelete"
)

func TestStories(t *testing.T) {
	frozen := regexp.MustCompile(`(?s)2 of 5.*green -> no result.*heal.*color -> (not found|NoNode)`)
	deleted := regexp.MustCompile(`(?s)3 of 5.*delete /?color -> (1 deleted|ok).*heal`)
	split := regexp.MustCompile(`(?s)green": 2 of 5.*green -> ok.*delete /?color -> (1 deleted|ok).*heal.*VIOLATION`)
	for _, s := range updatedelete.Scenarios {
		var b strings.Builder
		r := s.Run(1, harness.Options{Story: true})
		if err := r.WriteStory(&b); err != nil {
			t.Fatal(err)
		}
		story := b.String()
		t.Log(story)
		if !deleted.MatchString(story) {
			t.Errorf("%s: the large side has not deleted the record during the partition", s.Name)
		}
		if !s.Mutant() {
			if !frozen.MatchString(story) || len(r.JSON().Phases) != 3 || strings.Count(story, "\n") > 22+3 {
				t.Errorf("%s: want three rows of phases, and at most 22 other lines that match %s", s.Name, frozen)
			}
			continue
		}
		if !split.MatchString(story) || r.ID() != checker.Linearizability {
			t.Fatalf("%s: got %s, want two successful writes that are not linearizable", s.Name, r.ID())
		}
		if j := r.Judgements[len(r.Judgements)-1]; (j.By|j.Agreed)&checker.ByPorcupine == 0 {
			t.Errorf("%s: porcupine has not rejected the history", s.Name)
		}
	}
}

func TestCorrectServersPassTheCheckOfTheTwins(t *testing.T) {
	for _, s := range []*harness.Scenario{updatedelete.Raft, updatedelete.ZAB} {
		for seed := range uint64(20) {
			r := s.Run(seed, harness.Options{})
			if j := splitbrain.Judge(r.History, checker.DefaultBudget); j.Verdict.And(r.Verdict) != checker.Valid {
				t.Errorf("%s seed %d: %s, %s", s.Name, seed, r.ID(), j)
			}
		}
	}
}
