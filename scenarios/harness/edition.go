package harness

import (
	"schism/scenarios/internal/cases/edition"
	"schism/scenarios/internal/cases/recorded"
)

// Under reports whether the run r has a change of an edition. Call it while the run is set up.
//
// A new run or file has the changes of System.Edition, and records each one that it is asked about as a setting. The
// run of a saved case has the changes that the case lists. So a case keeps its run when its test gets a later edition,
// and the shrinker never turns a change off. Under leaves the random numbers of all other settings in place. It is
// exported for schism's own packages only.
func Under(r *Run, c edition.Change) bool {
	const on, off = "on", "off"
	name := c.Setting()
	if r.Setting(name) != "" {
		return true
	}

	// A stall at a named line must happen in any edition. Only a case of level 0 may have been saved without that.
	isForLine := c == edition.FileStalls && r.namesLine
	has := c.In(r.edition) || isForLine
	switch value, isGiven := valueOf(r.given, name); {
	case r.keepsFormer(name):
		has = isForLine && levelOf(r.given) > 0 && r.rule(recorded.AsWritten) == "true"
	case isGiven && value != on && value != off:
		panic(badSetting("setting " + name + ": want on or off"))
	case isGiven:
		has = value == on
	}
	if has {
		r.record(Setting{Name: name, Value: on, usual: on})
	}
	return has
}
