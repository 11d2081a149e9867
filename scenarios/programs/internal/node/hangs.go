package node

import (
	"io"
	"path"
	"slices"
	"time"

	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/observe/programio"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/scenarios/programs/internal/stacks"
	"schism/sim"
)

// clockReading pairs the monotonic time of a program with the time of the world.
type clockReading struct {
	clock int64
	at    sim.Time
}

// clockHistory holds the readings of those steps in which the difference between the two times has changed.
type clockHistory []clockReading

func (h *clockHistory) add(clock int64, at sim.Time) {
	if len(*h) == 0 || h.clockAt(at) != clock {
		*h = append(*h, clockReading{clock, at})
	}
}

// clockAt returns the program's time at a time after the last reading.
func (h clockHistory) clockAt(at sim.Time) int64 {
	last := h[len(h)-1]
	return last.clock + int64(at.Sub(last.at))
}

// timeOf returns the time of the world at which the program's clock had a value.
func (h clockHistory) timeOf(clock int64) sim.Time {
	for _, r := range slices.Backward(h) {
		if r.clock <= clock {
			return r.at.Add(time.Duration(clock - r.clock))
		}
	}
	return h[0].at
}

// askForGoroutines returns the stacks and the waits of the process, which must not continue in a run that is judged.
func (p *process) askForGoroutines() wire.Goroutines { return p.goroutinesAt(p.clock()) }

// clock returns the present time of the program.
func (p *process) clock() int64 { return p.clocks.clockAt(p.host.View().Now()) }

// goroutinesAt is askForGoroutines at a time of the program's clock. A process in a deadlock takes no steps, and so
// has an old time.
func (p *process) goroutinesAt(clock int64) wire.Goroutines {
	var request wire.Frame
	request.Add(wire.Record{Op: wire.Stacks, B: clock})
	answer, _ := p.child.Step(request)
	return wire.GoroutinesOf(answer)
}

// saveStacks is like askForGoroutines, but also attaches the stacks to the run.
func (p *process) saveStacks() wire.Goroutines {
	all := p.askForGoroutines()
	if file := p.run.Attachment(p.id.String() + ".stacks"); file != nil {
		_, _ = io.WriteString(file, all.Stacks)
	}
	return all
}

// Hangs implements [programio.HangFinder].
func (p *process) Hangs() []programio.Hang {
	if p.child == nil || p.host.View().Condition(p.id) != sim.Sound {
		return nil
	}
	return p.hangsIn(p.stateOf(p.askForGoroutines()), p.healthy())
}

// healthy returns the servers with which the process is compared, or nil. It may make a run.
func (p *process) healthy() *stacks.Healthy {
	if p.run.Healthy == nil || !classify.IsServer(p.id) {
		return nil
	}
	return p.run.Healthy(p.program.IsUpgrade)
}

// stateOf adds the present circumstances of the process to its goroutines.
func (p *process) stateOf(all wire.Goroutines) *stacks.Server {
	linesOf := p.program.Binary.SourceLines
	return &stacks.Server{
		Goroutines: all, BornAt: p.clocks[0].clock, Now: p.clock(),
		HasFaults:  p.host.View().Now().Sub(p.faultlessSince()) <= wire.LongWait,
		IsStandard: func(file string) bool { return isStandard(file, linesOf) },
	}
}

func (p *process) hangsIn(state *stacks.Server, healthy *stacks.Healthy) (hangs []programio.Hang) {
	linesOf := p.program.Binary.SourceLines
	for _, r := range state.Roots(healthy) {
		h := programio.Hang{Server: p.id, Since: p.clocks.timeOf(r.Since), FeltSince: p.clocks.timeOf(r.FeltSince),
			Evidence: r.Evidence, Weight: r.Weight, IsEndless: r.IsEndless, Place: r.At.Place(), Remark: r.Remark,
			Lines: r.Lines, Goroutines: len(r.Goroutines)}
		if r.Weight.GivesPlace() {
			h.Source = sourceOfHang(r.At, linesOf)
			for _, f := range r.Aliases {
				h.Aliases = append(h.Aliases, sourceOfHang(f, linesOf))
			}
		}
		hangs = append(hangs, h)
	}
	return hangs
}

// sourceOfHang is sourceAt with the name of the file, since many files have a line such as "wg.Wait()".
func sourceOfHang(f frame, linesOf func(file string) []string) string {
	text := sourceAt(f, linesOf)
	if text == "" {
		return ""
	}
	return path.Base(f.File) + ": " + text
}
