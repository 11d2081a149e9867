package sim

import "time"

// External is a machine whose state is outside the world, such as a process of the operating system. It must be as
// deterministic as any machine. Its world must be closed. The package scenarios/programs is built on it; other machines
// do not need it.
//
// A datagram may have a method PortUnreachable() Message. If it arrives at a node that is down but has power, the
// result of that method, unless it is nil, travels back to the sender.
type External interface {
	Machine
	// Attach is called before the Start event.
	Attach(h Host)
	// Detach is called once: when the node goes down, or when its world is closed or reset.
	Detach()
	// Listens reports whether the machine accepts a connection to a port; see [Host.Connect].
	Listens(port uint16) bool
}

// Host is the node of an [External] machine. The methods that change something may be called during Step only.
type Host struct {
	w *World
	n *process
}

// View returns the view of the world.
func (h Host) View() View { return View{h.w} }

// Chooser returns the chooser of the run.
func (h Host) Chooser() Chooser { return h.w.chooser }

// Fail ends the run with a violation. The effects of the step are not carried out.
func (h Host) Fail(v *Violation) { h.w.fail(v) }

// Respawn is [Effects.Exit] under a supervisor, which starts the node again after a positive delay. A crash in the
// meantime cancels the start.
func (h Host) Respawn(reason string, delay time.Duration) {
	f := h.w.out.add(EffectExit)
	f.Name, f.Min = reason, int64(delay)
}

// Close detaches the [External] machines of w. Afterwards w can be viewed and reset, but not stepped.
func (w *World) Close() {
	for i := range w.nodes {
		w.nodes[i].detach()
	}
}

func (n *process) detach() {
	if m := n.external; m != nil {
		n.external = nil
		m.Detach()
	}
}

// respawn starts n, which has just exited, after a delay, unless the world has already decided to start it.
func (w *World) respawn(n *process, delay time.Duration) {
	if n.starting {
		return
	}
	n.starting = true
	w.schedule(w.now.Add(delay), &pending{kind: pendStart, dest: uint16(w.at(n.id)), life: n.life})
}
