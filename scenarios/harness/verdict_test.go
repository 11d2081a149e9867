package harness

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios/internal/observe/raftrules"
	"schism/sim"
)

// madeUpRun describes the violations of a run. Each word is an ID, or an ID with the suffix "/known".
type madeUpRun struct {
	// ended has ended the run, and kept is from its first run. Both may be "".
	ended, kept string
	// judged may also have the word "unknown", for a check without a verdict.
	judged, rules []string
	hasExit       bool
}

func madeUpRuns() (all []madeUpRun) {
	var endings []madeUpRun
	for _, ended := range []string{"a", "a/known", "liveness-leader", "liveness-leader/known"} {
		endings = append(endings, madeUpRun{ended: ended})
	}
	checks := []string{"", "unknown", "a", "a/known", "b", "b/known", "liveness-answer", "liveness-answer/known"}
	for _, first := range checks {
		for _, second := range checks {
			endings = append(endings, madeUpRun{judged: strings.Fields(first + " " + second)})
		}
	}

	for _, m := range endings {
		for _, m.kept = range []string{"", "a", "a/known", "c", "c/known"} {
			for _, rules := range []string{"", "raft:x", "raft:x/known", "raft:x/known raft:y"} {
				m.rules = strings.Fields(rules)
				for _, m.hasExit = range []bool{false, true} {
					all = append(all, m)
				}
			}
		}
	}
	return all
}

// madeUpViolation returns the violation for a word, which is its detail.
func madeUpViolation(word string) *sim.Violation {
	return &sim.Violation{ID: strings.TrimSuffix(word, "/known"), Detail: word, Seq: 1}
}

func (m madeUpRun) report() *Report {
	s := &Scenario{}
	for _, id := range []string{"a", "b", "c", "liveness-leader", "liveness-answer", "raft:x"} {
		s.Known = append(s.Known, KnownFinding{ID: id, Detail: "/known"})
	}
	r := &Report{Scenario: s, Result: &sim.Result{}, raft: &raftReport{}}
	h := &host{}
	h.Run.stage = &h.stage
	h.Run.exits.listed = true

	if m.ended != "" {
		r.Violation = madeUpViolation(m.ended)
	}
	if m.kept != "" {
		h.kept = madeUpViolation(m.kept)
	}
	if m.hasExit {
		h.Run.exits.passed = []passedExit{{violation: madeUpViolation("exit:e/known"), finding: &KnownFinding{}}}
	}
	all := []Judgement{{"passes", checker.Passed("passes", 1)}}
	for _, word := range m.judged {
		j := checker.Report{Check: madeUpViolation(word).ID, Verdict: checker.Invalid, Reason: word, Blocked: -1}
		if word == "unknown" {
			j = checker.NotTold(word, word)
		}
		all = append(all, Judgement{word, j})
	}
	for _, word := range m.rules {
		r.raft.violations = append(r.raft.violations, madeUpViolation(word))
		r.raft.Alarms = append(r.raft.Alarms, raftrules.Alarm{})
	}

	r.conclude(all)
	h.Run.concludeKnown(r)
	h.addKeptViolation(r)
	r.addBrokenRules(nil)
	return r
}

func TestEveryCombinationOfViolationsKeepsTheThreeRules(t *testing.T) {
	isKnown := func(word string) bool { return strings.HasSuffix(word, "/known") }
	isNew := func(word string) bool { return word != "" && word != "unknown" && !isKnown(word) }
	failures := 0
	for _, m := range madeUpRuns() {
		r := m.report()
		var listed []string
		for _, v := range r.Violations {
			listed = append(listed, v.Detail)
		}
		require := func(holds bool, rule string) {
			if holds {
				return
			}
			t.Errorf("%+v: %s; got %v with %q, known: %t", m, rule, r.Verdict, listed, r.Known != nil)
			failures++
			if failures == 10 {
				t.FailNow()
			}
		}

		stopping := slices.Concat(m.judged, []string{m.ended, m.kept})
		news := slices.DeleteFunc(slices.Concat(stopping, m.rules), func(word string) bool { return !isNew(word) })
		for _, word := range news {
			require(slices.Contains(listed, word), "the new violation "+word+" is listed")
		}
		hasKept := r.kept != nil
		place := func(word string) string {
			isLast := hasKept && strings.HasPrefix(word, "liveness-")
			return fmt.Sprint(isKnown(word), isKnown(word) || !strings.HasPrefix(word, "raft:"), isNew(word) && isLast)
		}
		require(slices.IsSortedFunc(listed, func(a, b string) int { return strings.Compare(place(a), place(b)) }),
			"new rules come first, then other new violations, new ones of liveness, and known ones")

		var want Answer
		switch {
		case len(news) > 0:
			want = NewViolation
		case slices.ContainsFunc(stopping, isKnown):
			want = KnownViolation
		case slices.Contains(m.judged, "unknown"):
			want = NoVerdict
		case m.hasExit || len(m.rules) > 0:
			want = KnownViolation
		default:
			want = Passed
		}
		require(AnswerOf(r) == want, fmt.Sprint("the answer is ", want))
		require((r.Verdict == checker.Invalid) == (len(listed) > 0), "exactly an invalid run lists violations")
		if len(news) > 0 || slices.ContainsFunc(stopping, isKnown) {
			require(!slices.Contains(listed, "exit:e/known"), "an exit is listed only if nothing else fails the run")
		}
	}
}
