package command

import (
	"strings"
	"testing"

	"schism/scenarios"
)

func TestOutlineSaysWhyARunHasNoVerdict(t *testing.T) {
	r := scenarios.Must("raft/kv/calm").Run(1, scenarios.Options{MaxEvents: 10})
	if text := outline(r); r.Reasons() == "" || !strings.Contains(text, "verdict UNKNOWN: "+r.Reasons()) {
		t.Error(text)
	}
}
