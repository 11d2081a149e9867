package steps

import (
	"runtime"
	"runtime/debug"
	"slices"

	"schism/sim"
)

// task is a function of [Cluster.Go]. It has a goroutine, but exactly one of the test and its tasks runs at any time.
//
// A task that must wait hands its condition to the test. While the test waits itself, it advances the world, and
// resumes the tasks whose conditions hold, the oldest first. Only the test's goroutine ever advances the world, since a
// run of whole programs locks it to its thread. That also rules out the coroutines of package iter.
type task struct {
	// wake lets the task continue, and handoffs returns the control.
	wake     chan struct{}
	handoffs chan handoff

	waitsFor condition
	hasEnded bool
}

// handoff is the reason why a task returns the control. Exactly one field is set.
type handoff struct {
	waitsFor condition
	// advance is an argument for run.simulate, after which the task continues at once.
	advance func() error
	// exit is set if the task has ended. It repeats a panic or a t.Fatal of the task in the caller.
	exit func()
}

// condition is the end of a wait: it holds once isMet returns true, or at the deadline.
type condition struct {
	deadline sim.Time
	isMet    func() bool
}

// spawn runs f until it waits or ends.
func (r *run) spawn(f func()) *task {
	r.t.Helper()
	r.checkOpen()
	k := &task{wake: make(chan struct{}), handoffs: make(chan handoff)}
	go func() {
		exit := runtime.Goexit
		defer func() {
			if value := recover(); value != nil {
				if _, isCrash := value.(runtime.Error); isCrash { // the caller's stack will not show the line
					r.t.Logf("%s", debug.Stack())
				}
				exit = func() { panic(value) }
			}
			k.handoffs <- handoff{exit: exit}
		}()

		<-k.wake
		f()
		exit = func() {}
	}()

	r.tasks = append(r.tasks, k)
	r.resume(k)
	return k
}

// switchTo runs a task until its next handoff.
func (r *run) switchTo(k *task) handoff {
	caller := r.current
	r.current = k
	k.wake <- struct{}{}
	h := <-k.handoffs
	r.current = caller
	return h
}

// handOff returns the control from the current task, until that is resumed.
func (r *run) handOff(h handoff) {
	k := r.current
	k.handoffs <- h
	<-k.wake
	r.checkOpen()
}

// resume runs a task until it waits again, or ends.
func (r *run) resume(k *task) {
	r.t.Helper()
	h := r.switchTo(k)
	for h.advance != nil {
		r.simulate(h.advance)
		h = r.switchTo(k)
	}

	k.waitsFor = h.waitsFor
	if h.exit != nil {
		k.hasEnded = true
		r.tasks = slices.DeleteFunc(r.tasks, func(other *task) bool { return other == k })
		h.exit()
	}
}

// await returns once isMet returns true, or at the deadline.
func (r *run) await(deadline sim.Time, isMet func() bool) {
	r.t.Helper()
	r.checkOpen()
	own := condition{deadline, isMet}
	if r.current != nil {
		if !r.holds(own) {
			r.handOff(handoff{waitsFor: own})
		}
		return
	}

	for {
		if k := r.readyTask(); k != nil {
			r.resume(k)
			continue
		}
		if r.holds(own) {
			return
		}

		end := deadline
		for _, k := range r.tasks {
			end = min(end, k.waitsFor.deadline)
		}
		hasWork := func() bool { return isMet() || r.readyTask() != nil }
		r.simulate(func() error { return r.live.Advance(end, hasWork) })
	}
}

func (r *run) holds(c condition) bool { return r.live.Now() >= c.deadline || c.isMet() }

// readyTask returns the oldest task whose wait is over, or nil.
func (r *run) readyTask() *task {
	for _, k := range r.tasks {
		if r.holds(k.waitsFor) {
			return k
		}
	}
	return nil
}

// awaitTasks returns once all tasks have ended.
func (r *run) awaitTasks() {
	r.t.Helper()
	r.await(sim.Never, func() bool { return len(r.tasks) == 0 })
}

// stopTasks ends the tasks of a closed run. Each leaves its goroutine as soon as it wakes.
func (r *run) stopTasks() {
	for _, k := range r.tasks {
		r.switchTo(k)
	}
	r.tasks = nil
}
