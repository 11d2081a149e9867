package caseedit

import (
	"slices"

	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/recorded"
)

// These settings make the clients of a case call its workload, no more and no less. Package harness reads them.
var (
	noFinalReads = harness.Setting{Name: recorded.FinalReads, Value: "false"}
	noSkipping   = harness.Setting{Name: recorded.SkipLate, Value: "false"}
)

// RemoveEnding turns off the probes and the final reads of c. Its workload may then go on after the heal.
func RemoveEnding(c *harness.Case) {
	c.Probe = false
	c.Settings = append(slices.DeleteFunc(c.Settings, IsOfEnding), noFinalReads, noSkipping)
}

// RemoveFinalReads turns off the final reads of c.
func RemoveFinalReads(c *harness.Case) {
	RestoreFinalReads(c)
	c.Settings = append(c.Settings, noFinalReads)
}

// RestoreFinalReads lets c end with final reads again, after all operations of its workload.
func RestoreFinalReads(c *harness.Case) {
	c.Settings = slices.DeleteFunc(c.Settings, func(s harness.Setting) bool { return s.Name == noFinalReads.Name })
}

// IsOfEnding reports whether s is a setting of [RemoveEnding].
func IsOfEnding(s harness.Setting) bool {
	return s.Name == noFinalReads.Name || s.Name == noSkipping.Name
}
