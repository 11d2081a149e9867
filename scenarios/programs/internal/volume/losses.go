package volume

import (
	"fmt"
	"slices"

	"schism/sim/printable"
)

// Loss is a cause with its effect: "the power loss", "undid the rename of a to b".
type Loss struct {
	Cause, Effect string
	// file is "" in the loss that counts the effects on all further files. counted is the number of effects that the
	// loss stands for, if it does not describe one.
	file    string
	counted int
}

// The bounds of Volume.Losses: the effects of one cause that are described for each file, and those for all files.
// Further ones are counted.
const maxLossesOfFile, maxLosses = 2, 32

// lose records an effect of a fault on a file. Many effects on one file must not hide the only one on another.
func (v *Volume) lose(cause, file, effect string) {
	v.undid = v.undid || cause == powerLoss
	described := 0
	for _, l := range v.Losses {
		if l.Cause == cause && l.file == file && l.counted == 0 {
			described++
		}
	}
	name := file
	switch {
	case described < maxLossesOfFile && len(v.Losses) < maxLosses:
		v.Losses = append(v.Losses, Loss{Cause: cause, Effect: effect, file: file})
		return
	case described == 0:
		file, name = "", "other files"
	}
	i := slices.IndexFunc(v.Losses, func(l Loss) bool { return l.Cause == cause && l.file == file && l.counted > 0 })
	if i < 0 {
		i, v.Losses = len(v.Losses), append(v.Losses, Loss{Cause: cause, file: file})
	}
	l := &v.Losses[i]
	l.counted++
	l.Effect = fmt.Sprintf("had %s on %s", printable.Count(l.counted, "more such effect"), name)
}
