package sim

import (
	"cmp"
	"slices"
)

// The states of a server that every world knows, for triggers; Config.States knows those of a protocol.
const (
	// StateWritePending means that something is written that a loss of power can take back.
	StateWritePending = "write-pending"
	// StateSyncPending means that a sync is under way.
	StateSyncPending = "sync-pending"
	// StateSendPending means that a message waits for its sender's writes to be durable.
	StateSendPending = "send-pending"
	// StateStalled means that a goroutine is stalled; see [Control.Stall].
	StateStalled = "stalled"
)

// State reports whether the server n, which runs, is in some state. It looks at the world as it is between two events,
// and changes nothing.
type State func(v View, n NodeID) bool

// watch is a trigger that waits for one server to come into a state.
type watch struct {
	// trigger is noTrigger in a watch that only keeps `was` up to date, for the dormant triggers of its state.
	trigger int
	place   int
	state   string
	// in is the state, or nil if the trigger waits for window.
	in     State
	window windowSet
	was    bool
}

const noTrigger = -1

// state returns the state with that name, nil if nobody knows it.
func (c *Config) state(name string) State {
	switch name {
	case StateWritePending:
		return func(v View, id NodeID) bool {
			n := v.w.node(id)
			return n.disk.pendingWrites() || n.volume != nil && n.volume.Dirty()
		}
	case StateSyncPending:
		return func(v View, n NodeID) bool { return v.w.node(n).storage.busy }
	case StateSendPending:
		return func(v View, n NodeID) bool { return len(v.w.node(n).storage.outbox) > 0 }
	}
	var in State
	if c.States != nil {
		in = c.States(name)
	}
	if in == nil && name == StateStalled { // protocols may have had a state of this name before the world did
		return func(v View, n NodeID) bool { return len(v.w.node(n).stalls) > 0 }
	}
	return in
}

// watchFor lets the trigger i wait for its state. A state of the protocol hides a window with the same name. The
// watches stay in the order of their triggers.
func (w *World) watchFor(i int, t Trigger) {
	in := w.cfg.state(t.State)
	next, _ := slices.BinarySearchFunc(w.watches, i+1, func(s watch, i int) int { return cmp.Compare(s.trigger, i) })
	for place := range w.cfg.Servers {
		if t.On == 0 || t.On == OnLeader || t.On == OnFollower || t.On == w.ids[place] {
			s := watch{trigger: i, place: place, state: t.State, in: in, window: windowNamed(t.State)}
			if follower := w.followerOf(t.State, place); follower != nil {
				s.was = follower.was
			}
			w.watches = slices.Insert(w.watches, next, s)
			next++
		}
	}
}

// followState keeps track of a state from the start of the run, so that a trigger can begin to wait for it later. A
// server that is in the state at that time has not entered it. The name may be "".
func (w *World) followState(name string) {
	if name != "" && w.followerOf(name, 0) == nil {
		w.watchFor(noTrigger, Trigger{State: name})
	}
}

// followerOf returns the watch of followState for one server, or nil.
func (w *World) followerOf(state string, place int) *watch {
	for i := 0; i < len(w.watches) && w.watches[i].trigger == noTrigger; i++ {
		if s := &w.watches[i]; s.state == state && s.place == place {
			return s
		}
	}
	return nil
}

// lookAtStates lets the faults happen, when they are due, that wait for a state into which n has just come.
func (w *World) lookAtStates(n *process) {
	w.lookAt(n, func(s *watch) bool { return n.machine != nil && s.entered(View{w}, n) })
}

// lookAt counts a passing for each watch of the server n that has entered its state.
func (w *World) lookAt(n *process, entered func(*watch) bool) {
	w.wakeTriggers()
	place, fired := w.at(n.id), false
	for i := range w.watches {
		s := &w.watches[i]
		if s.place != place {
			continue
		}
		if entered(s) && s.trigger != noTrigger && w.hasRole(n.id, w.triggers[s.trigger].When.On) {
			w.passed(s.trigger)
			fired = fired || w.triggers[s.trigger].fired()
		}
	}
	if fired {
		w.watches = slices.DeleteFunc(w.watches, func(s watch) bool {
			return s.trigger != noTrigger && w.triggers[s.trigger].fired()
		})
	}
}

// entered reports whether the running server n has come into the state with its last step.
func (s *watch) entered(v View, n *process) bool {
	if s.in == nil {
		return n.last.windows&s.window != 0
	}
	was := s.was
	s.was = s.in(v, n.id)
	return s.was && !was
}

// leaveStates says that n, which is down, is in no state.
func (w *World) leaveStates(n *process) {
	place := w.at(n.id)
	for i := range w.watches {
		if s := &w.watches[i]; s.place == place {
			s.was = false
		}
	}
}
