package raftrules

import "slices"

// Doubt is like [Transcript.Lose], for a premise other than [FaultModel] that later messages may still confirm. After a
// call of withdraw, the transcript is as if Doubt had not been called. No other gap may have the same reason.
func (t *Transcript) Doubt(p Premise, reason string) (withdraw func()) {
	at := len(t.events)
	t.Lose(p, reason)
	if at == len(t.events) {
		return func() {}
	}
	return func() {
		t.events[at].premise = 0
		t.gaps = slices.DeleteFunc(t.gaps, func(g Gap) bool { return g.Reason == reason })
	}
}
