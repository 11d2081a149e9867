//go:build linux && (amd64 || arm64)

package kernel

import (
	"runtime"
	"slices"
	"strings"
	"syscall"

	"schism/scenarios/programs/internal/guest/wire"
)

// solo holds the state of a process that runs without a world, which is usually a test.
type solo struct {
	interruptions
	isSolo bool
	// failed and wentOutside are set once their records were sent.
	failed, wentOutside bool
}

// configureSolo handles the records Solo and Interruption, which follow those for the files and for the scheduler.
func (k *Kernel) configureSolo(r wire.Record) {
	if r.Op == wire.Interruption {
		k.list(r)
		return
	}
	k.isSolo, k.mode = true, wire.Mode(r.A)
	k.controls.key, k.controls.asks = k.controls.sched|1, k.mode != wire.Drawn
	if dir, err := k.lookup(atCwd, r.S, true); err == 0 {
		k.cwd = dir
	}
}

// soloCall handles the calls of the runtime that have an effect only without a world.
func (k *Kernel) soloCall(c *Call) int {
	switch {
	case !k.isSolo:
	case c.trap == trapSwitch:
		return int(bit(k.maySwitch([3]uintptr(c.arg[:3]))))
	case c.trap == trapBubble && calledByRapid():
		k.restart()
	case c.trap == trapFail && !k.failed:
		k.failed = true
		timeout := k.runtime.Current().Timed && k.delayed > 0
		k.out.Add(wire.Record{Op: wire.Failed, A: int64(bit(timeout)), S: outermostPlace()})
	}
	return 0
}

// restart makes the rest of the run independent of its past, as far as the kernel and the scheduler decide it. So a
// property that restarts first has the same result for the same input.
func (k *Kernel) restart() {
	k.endStalls() // a stall in each repetition would use up the time that rapid has for shrinking
	k.sleep(1)    // each repetition begins a step, and so has the same fuel
	k.lags = lags{}
	k.configureScheduler(k.schedule)
	k.controls.watch = k.watches()
	k.runtime.Restart()
}

// programFrames returns the frames of the calling goroutine outside the standard library, the innermost first.
func programFrames() (all []runtime.Frame) {
	callers := make([]uintptr, 256)
	for frames, more := runtime.CallersFrames(callers[:runtime.Callers(0, callers)]), true; more; {
		var f runtime.Frame
		if f, more = frames.Next(); isProgram(f) {
			all = append(all, f)
		}
	}
	return all
}

// calledByRapid reports whether the caller runs a property of rapid. Other bubbles must not restart: a test that starts
// many would try one order again and again, and would draw the same "unique" names in each.
func calledByRapid() bool {
	return slices.ContainsFunc(programFrames(), func(f runtime.Frame) bool {
		return strings.HasPrefix(f.Function, "pgregory.net/rapid.")
	})
}

// innermostPlace returns "at a.go:7" for the caller's innermost frame outside the standard library, or "".
func innermostPlace() string {
	if all := programFrames(); len(all) > 0 {
		return "at " + lineOf(all[0])
	}
	return ""
}

// outermostPlace is innermostPlace for the outermost frame. For a test, that is a line of its own function.
func outermostPlace() string {
	if all := programFrames(); len(all) > 0 {
		return "at " + lineOf(all[len(all)-1])
	}
	return ""
}

// noteStatus is called when the program asks for the status of a path.
func (k *Kernel) noteStatus(path string) {
	if name, ok := strings.CutPrefix(path, wire.ProgramDir+"/"); ok {
		k.goOutside("the program " + name)
	} else if path == wire.RestartPath && k.isSolo {
		k.restart()
	}
}

// noteDestination is called when s connects or sends to an address, which may be outside this host.
func (k *Kernel) noteDestination(s *socket, to address, outside bool) {
	const dnsPort = 53
	switch {
	case !k.isSolo || k.wentOutside:
	case to.port == dnsPort && s.kind == syscall.SOCK_DGRAM:
		k.goOutside("a DNS server")
	case outside:
		k.goOutside("the host " + to.String())
	}
}

func (k *Kernel) goOutside(target string) {
	if k.isSolo && !k.wentOutside {
		k.wentOutside = true
		k.out.Add(wire.Record{Op: wire.Outside, S: target})
	}
}
