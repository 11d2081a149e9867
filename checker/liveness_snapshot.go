package checker

import "math"

// received is how much a server has got of the state of another one: up to which position that state goes, and how many
// bytes of it have arrived.
type received struct {
	position Position
	bytes    int
}

// receives reports whether a member has received more than ever before of the state of another server. A server that
// begins anew with the same state does not count.
func (l *Liveness) receives(v liveView) (more bool) {
	for i, n := range v.Servers() {
		if len(l.received) <= i {
			l.received = append(l.received, received{})
		}
		r, ok := replicaOf(v, l.adapt, n).(Receiving)
		if !ok || !l.members().has(i) {
			continue
		}
		now := received{r.FirstPosition() - 1, math.MaxInt} // the state that it has
		if p, bytes := r.Received(); p != 0 {
			now = received{p, bytes}
		}
		most := &l.received[i]
		if now.position > most.position || now.position == most.position && now.bytes > most.bytes {
			*most, more = now, true
		}
	}
	return more
}
