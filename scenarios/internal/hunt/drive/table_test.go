package drive_test

import (
	"schism/scenarios"
	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/hunt/drive"
)

func init() {
	drive.TableOf = func(all []*scenarios.Scenario) corpus.Finder { return scenarios.Table(all) }
	drive.BuiltIn = scenarios.Table(scenarios.All)
}
