package node

import (
	"fmt"
	"testing"
	"time"

	"schism/sim"
)

func TestBackoffDoublesUntilTheHealOrAStableProcess(t *testing.T) {
	for _, tt := range []struct {
		life, healed time.Duration
		want         string
	}{
		{0, 0, "[500ms 500ms 1s 2s 4s 8s 16s 16s]"},
		{0, 5 * time.Second, "[500ms 500ms 1s 2s 1s 500ms 500ms 1s]"},
		{stableLife, 0, "[500ms 500ms 500ms 500ms 500ms 500ms 500ms 500ms]"},
	} {
		var b backoff
		var delays []time.Duration
		for range 8 {
			now := b.started.Add(tt.life)
			delay := b.next(now, sim.Time(tt.healed), 2)
			delays = append(delays, delay)
			b.started = now.Add(delay)
		}
		if got := fmt.Sprint(delays); got != tt.want {
			t.Errorf("lives of %v, the heal at %v: got %s, want %s", tt.life, tt.healed, got, tt.want)
		}
	}
}
