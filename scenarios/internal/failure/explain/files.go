package explain

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"schism/scenarios/internal/observe/programio"
	"schism/sim"
)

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

// fileOp is an operation of a whole program on a file, or several of them that achieve one thing.
type fileOp struct {
	programio.FileChange
	// text describes an operation of the kind Other.
	text string
}

// The kinds of folded operations: a sync from its start to its end, writes with such a sync, and the replacement of a
// file by a synced one, with a sync of its directory. opStart is the start of a process, which finds its files.
const (
	opSync programio.FileOp = programio.EndSync + 1 + iota
	opSave
	opReplace
	opStart
)

var verbs = map[programio.FileOp]string{programio.Create: "creates", programio.Write: "writes",
	programio.Remove:    "removes",
	programio.StartSync: "starts to sync", programio.EndSync: "has synced", opSync: "syncs", opSave: "writes and syncs",
	opReplace: "durably writes"}

func (o fileOp) String() string {
	switch o.Op {
	case programio.Other:
		return o.text
	case programio.Rename:
		return fmt.Sprintf("renames %s to %s", shortPath(o.Name), shortPath(o.To))
	}
	return verbs[o.Op] + " " + shortPath(o.Name)
}

// shortPath leaves out all but the last directory of a long path.
func shortPath(name string) string {
	const long = 40
	parts := strings.Split(name, "/")
	if len(name) <= long || len(parts) <= 2 {
		return name
	}
	return "…/" + path.Join(parts[len(parts)-2:]...)
}

// maxFileOps is the number of folded operations on one line.
const maxFileOps = 5

// achievements describes the operations by their effects. Operations that fall short of a durable write or replacement
// stay visible, since the missing one may be the bug: "writes and syncs f.new; renames f.new to f".
func achievements(ops []fileOp) (texts []string) {
	var folded []fileOp
	for _, op := range ops {
		folded = fold(append(folded, op))
	}
	for _, op := range folded {
		texts = append(texts, op.String())
	}
	if excess := len(texts) - maxFileOps; excess > 0 {
		texts = slices.Replace(texts, 0, excess+1, fmt.Sprintf("makes %d changes to files", excess+1))
	}
	return texts
}

// fold combines the last operation with those before it, as often as possible.
func fold(ops []fileOp) []fileOp {
	last := ops[len(ops)-1]
	// is reports whether the operation n places before the last has the given kind and file.
	is := func(n int, kind programio.FileOp, name string) bool {
		return n < len(ops) && ops[len(ops)-1-n].Op == kind && ops[len(ops)-1-n].Name == name
	}
	// replace replaces the last n operations by one.
	replace := func(n int, kind programio.FileOp, name string) []fileOp {
		return fold(append(ops[:len(ops)-n], fileOp{FileChange: programio.FileChange{Op: kind, Name: name}}))
	}
	switch name := last.Name; {
	case len(ops) == 1:
	case last.String() == ops[len(ops)-2].String():
		return ops[:len(ops)-1]
	case last.Op == programio.EndSync && is(1, programio.StartSync, name):
		return replace(2, opSync, name)
	case last.Op == opSync && is(1, programio.Write, name):
		return replace(2, opSave, name)
	case last.Op == programio.Rename && is(1, opSave, name) && is(2, programio.Create, name):
		return slices.Delete(ops, len(ops)-3, len(ops)-2)
	case last.Op == opSync:
		move := ops[len(ops)-2]
		if move.Op == programio.Rename && is(2, opSave, move.Name) && path.Dir(move.To) == name {
			return replace(3, opReplace, move.To)
		}
	}
	return ops
}
