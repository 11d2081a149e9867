package harness

import (
	"slices"

	"schism/scenarios/internal/cases/remark"
	"schism/sim"
)

// CheckOff records that a check is off in this run. The text names the check and the one field that turns it on:
// "equal entries on all servers: set Log.Applied". The summary of a hunt lists the texts that every run of a system has
// recorded, so a text must not contain details of one run.
func (r *Run) CheckOff(text string) { TurnOff(r, remark.Plain(text)) }

// CheckOn takes back a text of [Run.CheckOff]. Use the two for a check that is off until the run shows that it can
// apply. One run that takes the text back removes it from the summary.
func (r *Run) CheckOn(text string) { TurnOn(r, remark.Plain(text)) }

// TurnOff is [Run.CheckOff] for a check with a kind. It is exported for schism's own packages only, like all functions
// on remarks.
func TurnOff(r *Run, check remark.Remark) { r.checksOff = appendNew(r.checksOff, check) }

// TurnOn takes back a check of [TurnOff].
func TurnOn(r *Run, check remark.Remark) {
	r.checksOff = slices.DeleteFunc(r.checksOff, func(off remark.Remark) bool { return off == check })
}

// appendNew appends item to list, unless list has it already.
func appendNew[T comparable](list []T, item T) []T {
	if slices.Contains(list, item) {
		return list
	}
	return append(list, item)
}

// ChecksOffIn returns r.ChecksOff as values.
func ChecksOffIn(r *Report) []remark.Remark { return r.checksOff }

// Notify is [Run.Notice] for a notice with a kind.
func Notify(r *Run, kind remark.Kind, text string) {
	r.notices = appendNew(r.notices, remark.Remark{Kind: kind, Subject: text})
}

// AddNotice adds a notice to the report of a run that has ended.
func AddNotice(r *Report, kind remark.Kind, text string) {
	r.Notices = append(r.Notices, text)
	r.remarks = append(slices.Clip(r.remarks), remark.Remark{Kind: kind, Subject: text})
}

// NoticesIn returns r.Notices as values.
func NoticesIn(r *Report) (all []remark.Remark) {
	for _, text := range r.Notices {
		notice := remark.Remark{Subject: text}
		if i := slices.IndexFunc(r.remarks, func(n remark.Remark) bool { return n.Subject == text }); i >= 0 {
			notice = r.remarks[i]
		}
		all = append(all, notice)
	}
	return all
}

// insideOff names the checks that Outside turns off.
const insideOff = "the invariants of the servers, such as one leader and a quorum for each commit: unset Outside"

// offer records that a check is off, with the part of the System that turns it on, unless its user cannot set parts.
func (h *host) offer(check remark.Remark) {
	if d := &h.y.Protocol.Deployment; !d.FromFlags && !d.IsBuiltIn {
		TurnOff(&h.Run, check)
	}
}

// isClusterOfMachines reports whether the checks of a cluster are parts of the System. Whole programs have their own
// fields for these, so package programs offers them.
func (h *host) isClusterOfMachines() bool {
	return !h.y.Protocol.Deployment.NoClients && !h.y.isWholeProgram() && h.scenario.mostServers() > 1
}

// Doubt sets a function that is called at the end of the run with the ID of each violation. It returns the reason why
// the test, and not the system, may have caused the violation, or "". The reason becomes the last line of the detail.
// Doubt is exported for schism's own packages only.
func (r *Run) Doubt(reason func(id string) string) { r.doubt = reason }

// addDoubts adds the reasons of [Run.Doubt] to violations.
func (r *Run) addDoubts(violations []*sim.Violation) {
	if r.doubt == nil {
		return
	}
	for _, v := range violations {
		if reason := r.doubt(v.ID); reason != "" {
			v.Detail += "\n    " + reason
		}
	}
}

// ChecksNoSafety reports whether the service of the seeded run r has no judge, and its system no other check of safety.
// Any answer then passes. A run of a case is exempt, since a test in steps asserts its own results. ChecksNoSafety is
// exported for schism's own packages only.
func ChecksNoSafety(r *Report) bool { return r.Seeded && r.checksNoSafety }
