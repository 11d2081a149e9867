//go:build linux && (amd64 || arm64)

package kernel

import (
	"runtime"

	"schism/scenarios/programs/internal/guest/wire"
)

// observation holds the state of a step with an Observe record. Unless it refuses an interruption, such a step is the
// same as without the record: it draws no random number, reads no clock and creates no map.
type observation struct {
	on bool
	// points is the number of scheduling points that may still be reported, and interruptions that of the switches and
	// lags that may still happen.
	points, interruptions int64
}

// observe begins or ends an observation.
func (k *Kernel) observe(o observation) { k.observation, k.controls.asks = o, o.on }

// renewWatch decides whether scheduling points call the kernel.
func (k *Kernel) renewWatch() {
	k.watched = k.watches()
	k.controls.watch = k.watched || k.observation.points > 0
}

// observedCall handles the calls that the runtime makes only because of the observation. done is false for the others.
func (k *Kernel) observedCall(c *Call) (result uintptr, done bool) {
	switch c.trap {
	case trapSwitch, trapFire:
		return uintptr(bit(k.mayInterrupt(0))), true
	case trapWatch:
		if r := k.currentPoint(); r.S != "" {
			k.out.Add(r)
		}
		return 0, !k.watched
	}
	return 0, false
}

// mayInterrupt reports whether the calling goroutine may lag for the duration d, or lose the turn if that is 0.
func (k *Kernel) mayInterrupt(d int64) bool {
	if !k.observation.on {
		return true
	}
	if k.observation.interruptions == 0 {
		return false
	}
	k.observation.interruptions--
	r := k.currentPoint()
	r.B, r.C = 1, d
	k.out.Add(r)
	return true
}

// currentPoint returns the record for the place of the calling goroutine.
func (k *Kernel) currentPoint() wire.Record {
	r := wire.Record{Op: wire.Observed, A: int64(k.runtime.Current().Number)}
	if k.observation.points == 0 {
		return r
	}
	callers, called := make([]uintptr, 32), ""
	for frames, more := runtime.CallersFrames(callers[:runtime.Callers(0, callers)]), true; more; {
		var f runtime.Frame
		if f, more = frames.Next(); isProgram(f) {
			k.observation.points--
			r.S, r.Data = lineOf(f), []byte(called)
			break
		}
		called = f.Function
	}
	return r
}
