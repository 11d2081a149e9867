package harness

import (
	"slices"

	"schism/scenarios/internal/cases/edition"
)

// Under reports whether the run r has a change of an edition. Call it while the run is set up.
//
// A new run has the changes of System.Edition, and records each one that it is asked about as a setting. The run of a
// case has exactly the changes that the case lists. So a case keeps its run when its test gets a later edition, and
// the shrinker never turns a change off. Under leaves the random numbers of all other settings in place. It is exported
// for schism's own packages only.
func Under(r *Run, c edition.Change) bool {
	const on, off = "on", "off"
	name := c.Setting()
	if r.Setting(name) != "" {
		return true
	}
	// A stall at a named line must happen in any edition. Only its case shows whether it did so when it was saved.
	has := c.In(r.edition) || c == edition.FileStalls && r.namesLine
	if r.replays {
		at := slices.IndexFunc(r.given, func(s Setting) bool { return s.Name == name })
		has = at >= 0 && r.given[at].Value != off
		if has && r.given[at].Value != on {
			panic(badSetting("setting " + name + ": want on or off"))
		}
	}
	if has {
		r.record(Setting{Name: name, Value: on, usual: on})
	}
	return has
}
