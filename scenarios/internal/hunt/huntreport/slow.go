package huntreport

import (
	"fmt"
	"strings"

	"schism/scenarios/harness"
)

// SlowLines returns the lines with which a Go test of s explains a result of [HuntReport.Slow] that is not empty.
func SlowLines(s *harness.Scenario, slow []ObligationTally) string {
	var b strings.Builder
	for _, o := range slow {
		fmt.Fprintf(&b, "SLOW %s\n", o)
	}

	b.WriteString("  rule: No more than a share of the runs, the baseline, may miss a deadline.\n")
	if loss := s.Network.Loss; loss > 0 && !s.System.Protocol.Goroutines {
		fmt.Fprintf(&b, "  Even without faults, the network loses %v of the messages.\n", loss)
	}
	switch kind, _, _ := strings.Cut(slow[0].ID, "-"); kind {
	case "liveness":
		b.WriteString("  System.Bounds holds the deadlines, and System.SafetyOnly turns them off.\n")
	case "service":
		b.WriteString("  System.Availability holds the deadlines.\n")
	}
	return b.String()
}
