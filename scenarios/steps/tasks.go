package steps

import (
	"runtime"
	"runtime/debug"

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

	// age numbers the tasks of a run in the order of their start.
	age      int
	waitsFor condition
	hasEnded bool
	// joiners lists the tasks that wait for the end of this one.
	joiners []*task
	polls   polls
}

// handoff is the reason why a task returns the control. Exactly one field is set.
type handoff struct {
	waitsFor condition
	// advance is an argument for run.simulate, after which the task continues at once.
	advance func() error
	// exit is set if the task has ended. It repeats a panic or a t.Fatal of the task in the caller.
	exit func()
}

// spawn runs f until it waits or ends.
func (r *run) spawn(f func()) *task {
	r.t.Helper()
	r.checkOpen()
	k := &task{wake: make(chan struct{}), handoffs: make(chan handoff), age: r.spawned}
	r.spawned++
	go func() {
		exit := runtime.Goexit
		defer func() {
			if value := recover(); value != nil {
				if _, isCrash := value.(runtime.Error); isCrash { // the caller's stack will not show the line
					r.t.Logf("%s", debug.Stack())
				}
				exit = func() { panic(value) }
			}
			if !r.stepping.TryLock() || r.current != k { // another goroutine has begun a step in the name of k
				panic(r.overlap())
			}
			k.handoffs <- handoff{exit: exit}
		}()

		<-k.wake
		r.stepping.Unlock()
		f()
		exit = func() {}
	}()

	r.tasks = append(r.tasks, k)
	r.watchTasks()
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

	if h.exit == nil {
		r.agenda.add(k, h.waitsFor)
		return
	}
	k.hasEnded = true
	r.tasks = remove(r.tasks, k, byAge)
	r.agenda.release(k.joiners)
	r.watchTasks()
	h.exit()
}

// await returns once the condition holds.
func (r *run) await(own condition) {
	r.t.Helper()
	r.checkOpen()
	if r.current != nil {
		if !own.holds(r.live.Now()) {
			r.handOff(handoff{waitsFor: own})
		}
		return
	}

	hasWork := func() bool { return own.holds(r.live.Now()) || r.agenda.next(r.live.Now()) != nil }
	for {
		if k := r.agenda.next(r.live.Now()); k != nil {
			r.agenda.remove(k)
			r.resume(k)
			continue
		}
		if own.holds(r.live.Now()) {
			return
		}

		end := min(own.deadline, r.agenda.firstDeadline())
		r.simulate(func() error { return r.live.Advance(end, hasWork) })
	}
}

// awaitTasks returns once all tasks have ended.
func (r *run) awaitTasks() {
	r.t.Helper()
	defer r.enter()()
	r.await(condition{deadline: sim.Never, isMet: func() bool { return len(r.tasks) == 0 }})
}

// awaitTasksApart is awaitTasks on another goroutine, so that a failing task does not end the caller's.
func (r *run) awaitTasksApart() {
	done := make(chan struct{})
	go func() {
		defer func() { done <- struct{}{} }()
		r.awaitTasks()
	}()
	<-done
}

// stopTasks ends the tasks of a closed run. Each leaves its goroutine as soon as it wakes.
func (r *run) stopTasks() {
	for _, k := range r.tasks {
		r.switchTo(k)
	}
	r.tasks = nil
}
