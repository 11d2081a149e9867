package film

import (
	"slices"
	"strings"

	"schism/scenarios/tool/lesson/internal/cluster"
	"schism/sim"
)

// Version is one of the values of the record Film.Key that contradict each other.
type Version struct {
	// Value is the value of the record, "deleted", or "missing" if it is absent although no client has deleted it.
	Value   string `json:"value"`
	Servers []int  `json:"servers"`
}

// recordConflicts sets the conflict for each instant at which a server has changed.
func (r *recorder) recordConflicts() {
	r.Conflict.set(0, []Version{})
	if r.Checks[StateMachineSafety].Broken == Never {
		return
	}
	for _, at := range r.changes {
		r.Conflict.set(at, r.conflictAt(at))
	}
}

// conflictAt returns the versions of the record that contradict each other at a time, from left to right.
//
// Different copies alone are no conflict. A frozen minority still has blue after the majority has deleted the record,
// but its log is a prefix of the majority's, so it can catch up. A server therefore counts only if no other server's
// log continues its own.
func (f *Film) conflictAt(at sim.Time) []Version {
	logs := make([][]int, len(f.Servers))
	for i := range logs {
		if store := f.Stores[i].At(at); store.Copy != NotApplied {
			s := f.Servers[i].At(at)
			logs[i] = s.Log[:max(0, min(store.Applied, len(s.Log)))]
		}
	}
	var versions []Version
	for _, side := range f.Network.At(at).Sides {
		for _, i := range side.Members {
			continues := func(other []int) bool {
				return len(other) > len(logs[i]) && slices.Equal(other[:len(logs[i])], logs[i])
			}
			if slices.ContainsFunc(logs, continues) {
				continue
			}
			value := f.valueOf(f.Stores[i].At(at), logs[i])
			if k := slices.IndexFunc(versions, func(v Version) bool { return v.Value == value }); k >= 0 {
				versions[k].Servers = append(versions[k].Servers, i)
			} else {
				versions = append(versions, Version{Value: value, Servers: []int{i}})
			}
		}
	}
	if len(versions) < 2 {
		return []Version{}
	}
	return versions
}

// valueOf returns the Version.Value of a store that has applied the given log.
func (f *Film) valueOf(s Store, log []int) string {
	if value, exists := strings.CutPrefix(s.Copy, f.Key+" = "); exists {
		return value
	}
	for _, id := range log {
		if op := f.Entries[id].Op; op != nil && op.Work.Verb == cluster.Delete && op.Work.Key == f.Key {
			return "deleted"
		}
	}
	return "missing"
}
