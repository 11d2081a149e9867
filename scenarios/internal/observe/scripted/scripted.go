// Package scripted decides which events of a run belong to the story of its written calls. The timeline and the film
// both ask it.
//
// The engine of the teaching page imports this package, so it must not import the harness.
package scripted

// Script decides whether the calls of a schedule have caused an event. Its zero value is ready for use.
type Script struct{ hasProbed bool }

// NoteProbe records that schism has called an operation of its own.
func (s *Script) NoteProbe(isWrite bool) { s.hasProbed = s.hasProbed || isWrite }

// HasCausedNotification reports whether the present event of a watch belongs to the script. Probes begin after its last
// call has ended, and their writes fire the same watches.
func (s *Script) HasCausedNotification() bool { return !s.hasProbed }

// NeedsScript reports whether a story shows a mark only if written calls have caused it. A drawn workload lets many
// leases expire.
func NeedsScript(mark string) bool { return mark == "lease-expired" }

// WhyStale returns the reason why a built-in store may answer a read with an old value.
func WhyStale(isZAB bool) string {
	if isZAB {
		return "ZooKeeper answers reads from one server's copy"
	}
	return "a serializable read uses one server's copy"
}
