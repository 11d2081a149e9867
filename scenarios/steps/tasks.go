package steps

import (
	"iter"
	"slices"

	"schism/sim"
)

// task is a function of [Cluster.Go]. It is a coroutine, so exactly one of the test and its tasks runs at any time, and
// a panic or a t.Fatal in a task ends the test too.
//
// A task that must wait hands its condition to the test. While the test waits itself, it advances the world, and
// resumes the tasks whose conditions hold, the oldest first.
type task struct {
	resume func() (condition, bool)
	stop   func()
	yield  func(condition) bool

	waitsFor condition
	hasEnded bool
}

// condition is the end of a wait: it holds once isMet returns true, or at the deadline.
type condition struct {
	deadline sim.Time
	isMet    func() bool
}

// stopped is the value of the panic that unwinds a waiting task after the end of its test.
type stopped struct{}

// spawn runs f until it waits or ends.
func (r *run) spawn(f func()) *task {
	k := new(task)
	k.resume, k.stop = iter.Pull(func(yield func(condition) bool) {
		defer func() {
			if r.isClosed { // any other panic must keep its stack
				_ = recover()
			}
		}()
		k.yield = yield
		f()
	})
	r.tasks = append(r.tasks, k)
	r.resume(k)
	return k
}

// resume runs a task until it waits again, or ends.
func (r *run) resume(k *task) {
	caller := r.current
	r.current = k
	isWaiting := false
	defer func() {
		r.current = caller
		if !isWaiting {
			k.hasEnded = true
			r.tasks = slices.DeleteFunc(r.tasks, func(other *task) bool { return other == k })
		}
	}()
	k.waitsFor, isWaiting = k.resume()
}

// await returns once isMet returns true, or at the deadline.
func (r *run) await(deadline sim.Time, isMet func() bool) {
	r.t.Helper()
	r.checkOpen()
	own := condition{deadline, isMet}
	if k := r.current; k != nil {
		if !r.holds(own) && !k.yield(own) {
			panic(stopped{})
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

// stopTasks unwinds the tasks that still wait.
func (r *run) stopTasks() {
	for _, k := range r.tasks {
		r.current = k
		k.stop()
	}
	r.current = nil
	r.tasks = nil
}
