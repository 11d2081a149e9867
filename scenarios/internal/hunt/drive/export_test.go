package drive

import (
	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/corpus"
)

// The tests inside this package cannot import package scenarios, which imports it. So table_test.go sets these.
var (
	TableOf func([]*harness.Scenario) corpus.Finder
	BuiltIn corpus.Finder
)
