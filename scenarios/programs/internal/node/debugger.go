package node

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"schism/scenarios/internal/process/debugger"
	"schism/scenarios/programs/internal/child"
	"schism/scenarios/programs/internal/guest/wire"
)

const (
	// probedStacks bounds the stacks that a process reports in the step that the user wants to debug.
	probedStacks = 5000
	// The debugger gets breakpoints on the lines of the first breakStacks different stacks. One would not be enough: if
	// a goroutine wakes inside a call, all lines on its stack have begun in an earlier step.
	breakStacks = 4
)

// Recorded implements [debugger.Process].
func (p *process) Recorded() int { return len(p.recording()) }

// recording returns the frames of all steps so far: for each step the input, and then the output.
func (p *process) recording() []byte {
	if steps, isRecorded := p.steps.(*bytes.Buffer); isRecorded {
		return steps.Bytes()
	}
	return nil
}

// DebugTarget implements [debugger.Process].
func (p *process) DebugTarget(offset int) (debugger.Target, error) {
	earlier := p.recording()[:offset]
	in, later := wire.Cut(p.recording()[offset:])
	if in == nil {
		return debugger.Target{}, errors.New("the program does not run in this step")
	}
	out, later := wire.Cut(later)

	stacks, err := p.probe(earlier, in)
	if err != nil {
		return debugger.Target{}, fmt.Errorf("replaying the process alone: %w", err)
	}
	binary := p.program.Binary
	lines := firstLines(stacks, binary.IsLocal)
	if lines == nil {
		lines = firstLines(stacks, func(string) bool { return true })
	}

	return debugger.Target{
		Args:    []string{binary.File},
		Steps:   slices.Concat(earlier, wire.Bookmark(), in, out, wire.Bookmark(), later),
		Env:     []string{"GOMAXPROCS=1"},
		Sources: binary.DebugSources(),
		Begin:   "internal/schism/boot.stepBegins",
		End:     "internal/schism/boot.stepHasEnded",
		Exit:    "internal/schism/kernel.(*Kernel).exit",
		Lines:   lines,
	}, nil
}

// probe repeats the earlier steps in a new process. It returns the stacks, without the standard library, with which the
// program then enters the kernel in the step with the input in.
func (p *process) probe(earlier []byte, in wire.Frame) (stacks [][]debugger.Location, _ error) {
	alone, err := child.Start(child.Config{File: p.program.Binary.File, Memory: p.program.Memory,
		Group: new(child.Group), StepTime: p.program.StepTime, Race: p.program.Binary.Race})
	if err != nil {
		return nil, err
	}
	defer alone.Kill()

	for frame, rest := wire.Cut(earlier); frame != nil; frame, rest = wire.Cut(rest) {
		if _, err := alone.Step(frame); err != nil {
			return nil, err
		}
		_, rest = wire.Cut(rest) // the output
	}

	observed := slices.Clone(in)
	observed.Add(wire.Record{Op: wire.Observe, A: probedStacks, B: 1})
	answer, _ := alone.Step(observed) // the death of the process may be the failure; then there are no stacks
	for r := range answer.Records() {
		if r.Op != wire.Observed {
			continue
		}
		var stack []debugger.Location
		for line := range wire.Frame(r.Data).Records() {
			stack = append(stack, debugger.Location{File: line.S, Line: int(line.A)})
		}
		stacks = append(stacks, stack)
	}
	return stacks, nil
}

// firstLines returns the lines in accepted files, each once, from the first breakStacks stacks that add any.
func firstLines(stacks [][]debugger.Location, accept func(file string) bool) (lines []debugger.Location) {
	used := 0
	for _, stack := range stacks {
		before := len(lines)
		for _, l := range stack {
			if accept(l.File) && !slices.Contains(lines, l) {
				lines = append(lines, l)
			}
		}

		if len(lines) > before {
			used++
		}
		if used == breakStacks {
			break
		}
	}
	return lines
}
