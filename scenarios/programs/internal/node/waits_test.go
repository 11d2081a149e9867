package node

import (
	"fmt"
	"testing"

	"schism/scenarios/internal/observe/programio"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/scenarios/programs/internal/stacks"
)

func TestLocalPortThatHasOpenedIsNotCalledSilent(t *testing.T) {
	const refused = 111
	p := &process{meter: &waitMeter{steps: []meteredStep{{clock: 5}}}}
	p.failures = map[destination]programio.Outcome{}
	share := stacks.Share{Samples: 1, Beginnings: map[int64]int{5: 1}}
	for _, tt := range []struct {
		errno int64
		want  string
	}{{refused, "[127.0.0.1:9000 (connection refused)]"}, {0, "[]"}} {
		p.noteLocal(wire.Record{Op: wire.Dialed, A: tt.errno, S: "127.0.0.1:9000"})
		if got := fmt.Sprint(p.contactsAt(share)); got != tt.want {
			t.Errorf("after the result %d: got %s, want %s", tt.errno, got, tt.want)
		}
	}
}
