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

// Refute records that a premise has never held, so the rules that need it are off for the whole run. A late message can
// show that earlier ones were misread, as when a field that was 0 in all replies turns out to limit their success.
//
// Unless p has [FaultModel], withdraw removes the gap again. No gap of Lose or Doubt may have the same reason.
func (t *Transcript) Refute(p Premise, reason string) (withdraw func()) {
	gap := Gap{p, reason}
	if !slices.Contains(t.refuted, gap) {
		t.refuted = append(t.refuted, gap)
	}
	t.isClosed = t.isClosed || p&FaultModel != 0
	return func() {
		t.refuted = slices.DeleteFunc(t.refuted, func(g Gap) bool { return g == gap })
	}
}
