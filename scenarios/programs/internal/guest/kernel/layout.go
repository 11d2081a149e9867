//go:build linux && (amd64 || arm64)

package kernel

import "math/rand/v2"

// initTime is the unit in which initializers take time if the layout is hidden. It covers 256 system calls and readings
// of the clock, so one more of them rarely moves the start of the function main.
const initTime = 256 * clockTick

// hidesLayout reports whether the process runs under [wire.SchedulingRules.HidesLayout].
func (k *Kernel) hidesLayout() bool { return k.controls.layoutSeed != 0 }

// EnterMain is called before the function main. If the layout is hidden, it removes the traces that the initializers
// have left in the clock and in the kernel's random bytes.
func (k *Kernel) EnterMain() {
	if !k.hidesLayout() {
		return
	}

	k.entropy = rand.New(rand.NewPCG(k.controls.layoutSeed, 0))
	spent := k.controls.now - k.entered
	k.catchUp(k.entered + (spent/initTime+1)*initTime)
}

// hashPlace sets the hash of a new place, whose two lines are in the given functions.
//
// If the layout is hidden, the hash must survive a new comment or a moved function. It then depends on the functions,
// and on the number of their places that the process has passed before.
func (k *Kernel) hashPlace(p *place, functions [2]string) {
	if !k.hidesLayout() {
		for _, b := range []byte(earlierLine(p.at, functions[0]) + earlierLine(p.from, functions[1])) {
			p.hash = scramble(p.hash + uint64(b))
		}
		return
	}

	for _, b := range []byte(functions[0] + " " + functions[1]) {
		// The compiler numbers closures and initializers by their positions, as in main.init.0.func2.
		if b < '0' || b > '9' {
			p.functions = scramble(p.functions + uint64(b))
		}
	}

	p.hash = p.functions
	for _, other := range k.stalls.lines {
		if other.functions == p.functions {
			p.hash = scramble(p.hash + 1)
		}
	}
}
