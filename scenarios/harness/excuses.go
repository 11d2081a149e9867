package harness

import (
	"slices"

	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// addExcuses completes the report of a run that was judged. It must be called before any other history is judged.
func (run *Run) addExcuses(r *Report, v sim.View) {
	if len(r.Judgements) == 0 {
		return
	}
	if p := run.promises; p != nil && p.Blamed > 0 {
		r.Excuses.Add(promise.Excuses{Elements: p.Blamed, ElementRuns: 1})
	}

	for _, n := range v.Servers() {
		server, isProgram := v.Machine(n).(classify.Excusable)
		if !isProgram {
			continue
		}

		once := map[string]int{n.String(): 1}
		switch {
		case slices.Contains(inDoubt(v), n):
			r.Excuses.Add(promise.Excuses{InDoubt: once})
		case server.IsRemoved():
			r.Excuses.Add(promise.Excuses{Removed: once})
		}
		if server.IsUnread() {
			r.Excuses.Add(promise.Excuses{Unread: once})
		}
	}
}
