package harness

import "time"

// This file gives the comparison of programs.Cluster.LocalRead the deadline of the final reads.

// comparisonWindow holds the time within which the servers should show equal states, and the time after which a
// difference is a violation. Both are 0 in a run without a comparison, and under Scenario.Whole.
type comparisonWindow struct {
	usual, longest time.Duration
}

// prepareComparison sets the window of the comparison. isPromised is set if the given one is a hard limit.
func (h *host) prepareComparison(window time.Duration, isPromised bool) {
	if h.scenario.Whole || h.system.Protocol.Deployment.Epilogue == 0 {
		return
	}
	h.stage.comparison = comparisonWindow{usual: window, longest: maxFinalWindow}
	if isPromised {
		h.stage.comparison.longest = window
	}
}

// BeginComparison returns the times of a comparisonWindow, and adds the longer one to the time limit of the run. The
// first client of whole programs calls it once.
func (c *readyClient) BeginComparison() (usual, longest time.Duration) {
	s := c.script.stage
	if s.comparison.longest == 0 {
		return finalWindow, finalWindow
	}
	s.epilogue += s.comparison.longest
	return s.comparison.usual, s.comparison.longest
}
