//go:build expensive

package audit

import (
	"strings"
	"testing"

	"schism/scenarios"
)

// TestSkippedEpochsAreOneReign: a server whose slow disk has used up six epochs leads the seventh after the heal.
func TestSkippedEpochsAreOneReign(t *testing.T) {
	story := scenarios.Must("zab/zk/aimed").Run(5107, scenarios.Options{Story: true}).Story()
	if !strings.Contains(story, "n1 leads epoch 7") || strings.Contains(story, "liveness-reigns") {
		t.Error(story)
	}
}
