// Package layout serves the setting go.layout. It keeps the line numbers and file names of a whole program out of the
// digests of its runs. The simulated kernel keeps them out of the runs themselves.
package layout

import (
	"regexp"
	"strings"

	"schism/sim"
)

// Mask selects the parts of a run's texts that its digest covers. The world finds it among its observers, since a fault
// can precede the start of all machines.
type Mask struct{}

// Observe implements [sim.Observer].
func (Mask) Observe(sim.View, *sim.StepInfo) error { return nil }

var (
	// selector matches the words with which a stall selects its place and its pass.
	selector = regexp.MustCompile(` (at \S+( from \S+)?|draw \S+|new \S+ after \S+)( pass \d+)?`)
	// placeMark matches the mark of an assertion that is named after its place, such as "main-go-12".
	placeMark = regexp.MustCompile(`-go-\d+$`)
)

// MaskFault returns the text of a fault, or of the announcement of a stall, without the selector of the stall. A drawn
// stall thus has the digest of the named stall that it becomes. The digest still covers the moment of the stall.
func (Mask) MaskFault(text string) string {
	if !strings.Contains(text, "goroutine ") {
		return text
	}
	return selector.ReplaceAllString(text, "")
}

// MaskName returns the name of an effect, or "" if it may contain a place. The reason for an exit can quote a stall, a
// panic or the latest line of the log.
func (Mask) MaskName(kind sim.EffectKind, name string) string {
	isPlaceMark := kind == sim.EffectMark && placeMark.MatchString(name)
	if kind == sim.EffectExit || isPlaceMark {
		return ""
	}
	return name
}
