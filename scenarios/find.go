package scenarios

import "schism/scenarios/harness"

// ParseCase reads a case of a scenario in [All] from the text that Case.Text writes. The text may be edited by hand.
// The operations of the workload are read when the case is run, since only the system can parse them.
func ParseCase(data []byte) (*Case, error) { return harness.ParseCase(data, Find) }

// Find returns the scenario in [All] with the given name. The error suggests similar names.
func Find(name string) (*Scenario, error) { return Table(All).Find(name) }

// Must is Find for names that certainly exist. It panics if there is no such scenario.
func Must(name string) *Scenario { return Table(All).Must(name) }
