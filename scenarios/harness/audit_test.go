package harness

import (
	"testing"

	"schism/checker"
)

func TestRunIsConfirmedOnlyIfEachJudgeOfLinearizabilityIs(t *testing.T) {
	judgement := func(check string, verdict checker.Verdict, isConfirmed bool) Judgement {
		return Judgement{Report: checker.Report{Check: check, Verdict: verdict, Confirmed: isConfirmed}}
	}
	confirmed := judgement(checker.Linearizability, checker.Valid, true)
	unconfirmed := judgement("linearizable-writes", checker.Valid, false)
	other := judgement("liveness", checker.Invalid, false)
	for i, test := range []struct {
		judgements []Judgement
		want       Audits
		// remark is that of the first judgement.
		remark string
	}{
		{[]Judgement{other}, Audits{}, ""},
		{[]Judgement{other, confirmed}, Audits{1, 1}, ""},
		{[]Judgement{confirmed, unconfirmed}, Audits{1, 0}, "; confirmed by porcupine"},
		{[]Judgement{unconfirmed, confirmed}, Audits{1, 0}, "; not confirmed by porcupine"},
		{[]Judgement{confirmed, judgement(checker.Linearizability, checker.Unknown, false)}, Audits{}, ""},
	} {
		r := &Report{Audits: auditsOf(test.judgements)}
		if remark := r.auditRemark(&test.judgements[0]); r.Audits != test.want || remark != test.remark {
			t.Errorf("row %d: got %+v and %q", i, r.Audits, remark)
		}
	}
}

func TestAuditKeepsABudgetThatTheCallerHasSet(t *testing.T) {
	for _, test := range []struct {
		audits      bool
		given, want checker.Budget
	}{
		{false, checker.DefaultBudget, checker.DefaultBudget},
		{true, checker.DefaultBudget, checker.AuditBudget},
		{true, QuickBudget, QuickBudget},
	} {
		h := &host{runConditions: runConditions{budget: test.given, audits: test.audits}}
		if got := h.budgetOfJudges(); got != test.want {
			t.Errorf("%+v: got %d", test, got)
		}
	}
}
