package promise

import (
	"slices"

	"schism/sim"
)

// ShowsRefusedUpdate reports whether an answer in the history has a value of which every update was refused. No promise
// allows that. The usual cause is a test that takes the error of a deposed leader for a refusal.
func (w *Workload) ShowsRefusedUpdate(history []sim.Op) bool {
	if w.Model == "counter" || w.Model == "bank" { // their answers are sums
		return false
	}
	type element struct{ key, value string }
	isRefused := map[element]bool{}
	for i := range history {
		in := requestOf(&history[i])
		e := element{in.Key, in.Value}
		if soFar, isKnown := isRefused[e]; in.Value != "" && (soFar || !isKnown) {
			isRefused[e] = history[i].Outcome == sim.Failed
		}
	}
	return slices.ContainsFunc(history, func(op sim.Op) bool {
		in, out := requestOf(&op), replyOf(&op)
		wasRefused := func(value string) bool { return isRefused[element{in.Key, value}] }
		return op.Outcome == sim.OK && (wasRefused(out.Value) || slices.ContainsFunc(out.Values, wasRefused))
	})
}

// RefusalAdvice returns the lines of advice for a run that shows a refused update. They are for whole programs, since
// the clients of machines give such an update an unknown outcome.
func RefusalAdvice() []string {
	return []string{
		"a refused update was read, but a refusal means that the update never takes effect;",
		"narrow Replies.Refused or HTTP.Refused, or the use of ErrRefused in a client of your own;",
		"if a deposed leader answers as a follower does, use Replies.RefusedByFollower with Log.Leads",
	}
}
