package programs

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/programs/internal/shapes"
	"schism/sim"
)

// This file keeps the replies in a case up to date. They belong to the build and to the test, and not to the run: with
// the old words for "no value", a regression case would take the sign of its returned bug for an error.

// description returns the value of recorded.Description. It has only the names of variables, files and headers: their
// values may be secrets, and a hash would let a reader of the case test guesses. isWhole is false if it lacks a value.
func (b *blueprint) description() (hash string, isWhole bool) {
	parts := []any{b.sizes}
	var names []string
	for _, p := range b.all {
		parts = append(parts, p.Args, p.JoinArgs)
		for _, variable := range p.Env {
			name, _, _ := strings.Cut(variable, "=")
			names = append(names, name)
		}
		names = append(names, slices.Sorted(maps.Keys(p.Files))...)
	}
	if t := b.templates(); t != nil {
		parts = append(parts, t.templates, t.replies.source, t.workload.Model, t.workload.Operations)
	}
	if h, isHTTP := b.clients.(*httpClients); isHTTP {
		parts = append(parts, h.Refused)
		names = append(names, slices.Sorted(maps.Keys(h.Header))...)
	}

	text := fmt.Sprint(parts, names, b.settings.own) // maps are printed in sorted order
	return sim.Digest(0).MixString(text).String(), len(names) == 0
}

// renewReplies updates the settings for replies in the case of a run, and returns its shapes. It returns "" if the run
// has no case with shapes. A case of the same build and test needs no calm run, if the description shows that.
func (b *blueprint) renewReplies(r *harness.Run) string {
	if b.shapes == nil || b.clients == nil {
		return ""
	}

	description, isWhole := b.description()
	isSameTest := false
	harness.Renew(r, recorded.Description, "", func(saved string, _ bool) string {
		isSameTest = isWhole && saved == description
		return description
	})
	harness.Record(r, recorded.Description, description)

	harness.Renew(r, repliesSetting, "it was saved with declared replies, and the test now learns them",
		func(saved string, _ bool) string {
			if !isSameTest && !slices.Contains(b.settings.host[repliesSetting], saved) && b.mustLearn() {
				return learnedReplies
			}
			return saved
		})

	return harness.Renew(r, recorded.Shapes, "the replies of the servers have changed since it was saved",
		func(saved string, isOfOtherBuild bool) string {
			if isSameTest && !isOfOtherBuild && isComplete(saved) {
				return saved
			}
			return b.shapesInPlaceOf(saved)
		})
}

// isComplete reports whether the shapes of a case have all that a calm run shows.
func isComplete(saved string) bool {
	set, err := shapes.Parse(saved)
	return err == nil && set.KnowsFrames
}

// mustLearn reports whether the test relies on learning for replies that healthy servers give. Clients that know only
// the declared replies would then blame these servers.
func (b *blueprint) mustLearn() bool {
	t := b.templates()
	if !b.learns() || t == nil {
		return false
	}
	text, _ := b.shapes()
	today, err := shapes.Parse(text)
	if err != nil {
		return false
	}
	return today.HasRefusals() && t.replies.unknown == nil || today.HasErrorForAbsence() && t.replies.absent == nil
}

// shapesInPlaceOf returns the shapes for a case that has recorded the given ones. It keeps those if today's cannot be
// learned, or add nothing to them. Shapes without frames are replaced, since damage can pass with them.
func (b *blueprint) shapesInPlaceOf(saved string) string {
	text, err := b.shapes()
	if saved == unlearned {
		return text
	}
	own, parseErr := shapes.Parse(saved)
	if err != nil || parseErr != nil { // the caller reports the latter
		return saved
	}

	today, _ := shapes.Parse(text)
	if own.HasValues && !today.HasValues || own.Covers(today) && own.KnowsFrames {
		return saved
	}
	return text
}
