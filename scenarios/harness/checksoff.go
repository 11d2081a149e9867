package harness

import (
	"slices"

	"schism/scenarios/internal/cases/remark"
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

// AddNotice adds a notice to the report of a run that has ended, unless the report has it already.
func AddNotice(r *Report, kind remark.Kind, text string) {
	r.setNotices(appendNew(slices.Clip(r.remarks), remark.Remark{Kind: kind, Subject: text}))
}

// notice is AddNotice for notices without a kind.
func (r *Report) notice(texts ...string) {
	for _, text := range texts {
		AddNotice(r, "", text)
	}
}

// dropNotices removes the notices of a kind.
func (r *Report) dropNotices(kind remark.Kind) {
	r.setNotices(slices.DeleteFunc(slices.Clone(r.remarks), func(n remark.Remark) bool { return n.Kind == kind }))
}

// setNotices replaces the notices, and derives their texts.
func (r *Report) setNotices(all []remark.Remark) {
	r.remarks = all
	r.Notices = remark.Texts(all)
}

// NoticesIn returns the notices of a run as values.
func NoticesIn(r *Report) []remark.Remark { return r.remarks }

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

// addDoubts adds the reasons of [Run.Doubt] to the violations of a report. One that the run has continued past has got
// its reason in the first run.
func (r *Run) addDoubts(report *Report) {
	for _, v := range report.Violations {
		if r.doubt == nil || v == report.kept {
			continue
		}
		if reason := r.doubt(v.ID); reason != "" {
			v.Detail += "\n    " + reason
		}
	}
}

// ChecksNoSafety reports whether the service of the seeded run r has no judge, and its system no other check of safety.
// Any answer then passes. A run of a case is exempt, since a test in steps asserts its own results. ChecksNoSafety is
// exported for schism's own packages only.
func ChecksNoSafety(r *Report) bool { return r.Seeded && r.checksNoSafety }
