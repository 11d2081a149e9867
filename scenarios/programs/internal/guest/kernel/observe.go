//go:build linux && (amd64 || arm64)

package kernel

import (
	"runtime"

	"schism/scenarios/programs/internal/guest/wire"
)

// observation holds the state of a step with an Observe record. Such a step is the same as without the record: it
// draws no random number, reads no clock and creates no map.
type observation struct {
	on bool
	// wantsStacks selects reportCallers in place of reportPoint.
	wantsStacks bool
	// wantsFileCalls enables reportFileCall.
	wantsFileCalls bool
	// points is the number of scheduling points that may still be reported.
	points int64
	// reported is the number of bytes in the records of this step that only report points and interruptions.
	reported int
}

// renewWatch decides whether scheduling points call the kernel.
func (k *Kernel) renewWatch() {
	k.watched = k.watches()
	k.controls.watch = k.watched || k.observation.points > 0 || k.pace.wantsLine
}

// addSilently adds a record that must not count as an activity of the program.
func (k *Kernel) addSilently(r wire.Record) {
	before := len(k.out)
	k.out.Add(r)
	k.observation.reported += len(k.out) - before
}

// reportPoint reports the place of the calling goroutine, if this step is observed.
func (k *Kernel) reportPoint() {
	if k.observation.points == 0 || k.observation.wantsStacks {
		return
	}
	point := wire.Point{Goroutine: int64(k.runtime.Current().Number)}
	callers := make([]uintptr, 32)
	frames := runtime.CallersFrames(callers[:runtime.Callers(0, callers)])
	for more := true; more && point.From == ""; {
		var f runtime.Frame
		f, more = frames.Next()
		switch {
		case isProgram(f) && point.Place == "":
			point.Place = lineOf(f)
		case isProgram(f):
			point.From = lineOf(f)
		case point.Place == "":
			point.Call = f.Function
		}
	}
	if point.Place != "" {
		k.observation.points--
		k.addSilently(point.Record())
	}
}

// reportFileCall reports the frames of the program that lead to an operation on a file, if the world has asked for
// that. The Data of each frame is its function.
func (k *Kernel) reportFileCall() {
	if !k.observation.wantsFileCalls {
		return
	}

	var stack wire.Frame
	callers := make([]uintptr, 64)
	frames := runtime.CallersFrames(callers[:runtime.Callers(0, callers)])
	for more := true; more; {
		var f runtime.Frame
		f, more = frames.Next()
		if isProgram(f) {
			stack.Add(wire.Record{S: f.File, A: int64(f.Line), Data: []byte(f.Function)})
		}
	}
	k.addSilently(wire.Record{Op: wire.Observed, C: 1, Data: stack})
}

// reportCallers reports the lines of the program on the stack, and the first lines of their functions. A debugger can
// stop at those before the call happens.
func (k *Kernel) reportCallers() {
	if k.observation.points == 0 {
		return
	}

	var stack wire.Frame
	callers := make([]uintptr, 64)
	frames := runtime.CallersFrames(callers[:runtime.Callers(0, callers)])
	for more := true; more; {
		var f runtime.Frame
		f, more = frames.Next()
		if !isProgram(f) {
			continue
		}
		stack.Add(wire.Record{S: f.File, A: int64(f.Line)})
		if f.Func != nil { // it is not inlined
			file, line := f.Func.FileLine(f.Entry)
			stack.Add(wire.Record{S: file, A: int64(line)})
		}
	}

	if stack != nil {
		k.observation.points--
		k.addSilently(wire.Record{Op: wire.Observed, Data: stack})
	}
}
