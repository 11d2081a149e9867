package volume

import (
	"fmt"
	"slices"
	"strings"

	"schism/scenarios/internal/observe/programio"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/sim/printable"
)

// Loss holds the effects of one kind that one cause has had on one file. Many effects of one kind must not hide the
// only one of another kind, or the only one on another file.
type Loss struct {
	// Cause is a subject for [Loss.Effect]: "the power loss".
	Cause string
	// Changes lists the changes that were undone or torn.
	Changes []programio.FileChange
	// first describes the first effect, and further counts the others. file is "" in the loss that counts the effects
	// for which there was no room.
	file, first string
	further     int
}

// Effect describes the effects: "undid the write of 8 bytes to wal at 0 (and 6 other such changes in wal)".
func (l *Loss) Effect() string {
	switch {
	case l.file == "":
		return fmt.Sprintf("had %s, for which there is no room", printable.Count(l.further+1, "further effect"))
	case l.further > 0:
		return fmt.Sprintf("%s (and %s in %s)", l.first, printable.Count(l.further, "other such change"), l.file)
	}
	return l.first
}

// keep adds a change that was undone or torn.
func (l *Loss) keep(r wire.Record) { l.Changes = append(l.Changes, (&Change{Record: r}).File()) }

// maxLosses bounds Volume.Losses. Further effects are counted.
const maxLosses = 64

// lose records an effect of a fault on a file, and returns the loss that has it.
func (v *Volume) lose(cause, file, effect string) *Loss {
	v.undid = v.undid || cause == powerLoss
	i := slices.IndexFunc(v.Losses, func(l Loss) bool {
		return l.Cause == cause && l.file == file && kindOf(l.first) == kindOf(effect)
	})
	if i < 0 && len(v.Losses) >= maxLosses {
		file, i = "", slices.IndexFunc(v.Losses, func(l Loss) bool { return l.Cause == cause && l.file == "" })
	}
	if i < 0 {
		i, v.Losses = len(v.Losses), append(v.Losses, Loss{Cause: cause, file: file, first: effect, further: -1})
	}
	v.Losses[i].further++
	return &v.Losses[i]
}

// kindOf returns an effect without its sizes and offsets. The numbers in the names of files stay.
func kindOf(effect string) string {
	isNumber := func(word string) bool { return strings.Trim(word, "0123456789,") == "" }
	return strings.Join(slices.DeleteFunc(strings.Fields(effect), isNumber), " ")
}
