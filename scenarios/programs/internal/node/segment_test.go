package node

import (
	"testing"
	"time"

	"schism/scenarios/programs/internal/guest/wire"
	"schism/sim"
)

// Otherwise a report on a lease would show it as a late request from the start of the run.
func TestTruncatedSegmentKeepsItsTime(t *testing.T) {
	whole := &segment{op: wire.Bytes, data: []byte("DEL lock"), sent: sim.Time(time.Second)}
	if got := whole.Prefix(3).(*segment).sent; got != whole.sent {
		t.Errorf("sent at %v, want %v", got, whole.sent)
	}
}
