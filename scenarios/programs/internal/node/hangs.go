package node

import (
	"path"
	"slices"
	"time"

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

// askForGoroutines returns the stacks and the waits of the process, which must not continue afterwards. The request
// carries the time, since a process in a deadlock takes no steps, and so has an old clock.
func (p *process) askForGoroutines() wire.Goroutines {
	var request wire.Frame
	request.Add(wire.Record{Op: wire.Stacks, B: p.clocks.clockAt(p.host.View().Now())})
	answer, _ := p.child.Step(request)
	return wire.GoroutinesOf(answer)
}

// Hangs implements [programio.HangFinder].
func (p *process) Hangs() []programio.Hang {
	if p.child == nil || p.host.View().Condition(p.id) != sim.Sound {
		return nil
	}
	return p.hangsIn(p.askForGoroutines())
}

func (p *process) hangsIn(all wire.Goroutines) (hangs []programio.Hang) {
	now := p.host.View().Now()
	linesOf := p.program.Binary.SourceLines
	server := stacks.Server{
		Goroutines: all, BornAt: p.clocks[0].clock, Now: p.clocks.clockAt(now),
		HasFaults:  now.Sub(p.faultlessSince()) <= wire.LongWait,
		IsStandard: func(file string) bool { return isStandard(file, linesOf) },
	}
	for _, r := range server.Roots() {
		h := programio.Hang{Server: p.id, Since: p.clocks.timeOf(r.Since), FeltSince: p.clocks.timeOf(r.FeltSince),
			Evidence: r.Evidence, IsEndless: r.IsEndless, Lines: r.Lines}
		if r.Evidence != programio.MayBeHarmless {
			h.Place = r.At.Place()
			h.Source = sourceOfHang(r.At, linesOf)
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

// describeHangs returns the lines on the hangs for a violation that has stacks of its own, and the first hang. It
// leaves out those that may be harmless, such as all the loops that a shutdown has ended.
func (p *process) describeHangs(all wire.Goroutines) (text string, first programio.Hang) {
	isHarmless := func(h programio.Hang) bool { return h.Evidence == programio.MayBeHarmless }
	return programio.DescribeHangs(slices.DeleteFunc(p.hangsIn(all), isHarmless))
}
