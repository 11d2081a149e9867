package explain

import (
	"cmp"
	"slices"
	"strings"

	"schism/sim"
)

// maxChanges is the number of changes of files that are shown on one line.
const maxChanges = 5

// changesOf returns the texts of the changes that a step made to a [sim.Volume].
func changesOf(effects []sim.Effect) (texts []string) {
	for _, f := range effects {
		if c, ok := f.Value.(sim.VolumeChange); ok && c.String() != "" {
			texts = append(texts, c.String())
		}
	}
	return slices.Compact(texts)
}

// describeFiles lists the files that a step changes, and its syncs, in order: "writes log, starts a sync".
func describeFiles(effects []sim.Effect) string {
	var texts []string
	for _, f := range effects {
		switch f.Kind {
		case sim.EffectAppend, sim.EffectReplace:
			texts = append(texts, "writes "+f.Name)
		case sim.EffectTruncate:
			texts = append(texts, "truncates "+f.Name)
		case sim.EffectRemove:
			texts = append(texts, "removes "+f.Name)
		case sim.EffectSync:
			if texts != nil {
				texts = append(texts, "starts a sync")
			}
		}
	}
	return Shortened(strings.Join(slices.Compact(texts), ", "), maxSliceText)
}

// describeWrites adds the last changes that a step made to a volume, or else the files that it wrote.
func describeWrites(effects []sim.Effect, add addFunc) {
	changes := changesOf(effects)
	if len(changes) == 0 {
		add(didAppend, "%s", cmp.Or(describeFiles(effects), "writes"))
	} else if excess := len(changes) - maxChanges; excess > 0 {
		add(didAppend, "makes %d changes to files", excess+1)
		changes = changes[excess+1:]
	}
	for _, c := range changes {
		add(didAppend, "%s", c)
	}
}

// foldSync moves the text of a step that only continues after an fsync to the line on which that fsync starts: "writes
// a; syncs a; renames a to b". It does not if the server has sent something or met a fault in between, since then the
// order matters.
func (t *causalTrace) foldSync(e *event, r *sim.Record) {
	if !answersClient(r.Effects) {
		e.quietSince = e.seq
	}
	before := t.Happening(e.Before)
	if e.kind != sim.Synced || e.outcomes != didAppend || len(e.Said) == 0 || before == nil || len(e.Faults) > 0 {
		return
	}
	head := t.Happening(before.quietSince)
	file, ends := strings.CutPrefix(e.Said[0], "ends fsync ")
	if head == nil || !ends || len(head.Said)+len(e.Said) > 2*maxChanges {
		return
	}
	if last := len(head.Said) - 1; last >= 0 && head.Said[last] == "starts fsync "+file {
		head.Said = slices.Concat(head.Said[:last], []string{"syncs " + file}, e.Said[1:])
		head.merged = append(head.merged, &event{seq: e.seq, at: e.at, Node: e.Node})
		e.Said, e.outcomes, e.rank, e.quietSince = nil, 0, rankNone, min(e.quietSince, head.seq)
	}
}
