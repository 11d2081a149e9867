package command

import (
	"io"
	"strings"
	"testing"

	"schism/scenarios"
)

func TestCIRepeatsASweepForOneSeed(t *testing.T) {
	swept := scenarios.Must("raft/kv/calm").WithServers(3).WithFaults("1s call put x 1; 1s..1.01s split any")
	g := guardOf(t, 2, swept, scenarios.Must("raft/kv/standard"))
	g.drive(t.Context(), io.Discard, io.Discard)
	if !strings.Contains(g.Again, " ci ") || !strings.Contains(g.Again, "--seeds-per-scenario 2 ") {
		t.Errorf("got %q", g.Again)
	}
}
