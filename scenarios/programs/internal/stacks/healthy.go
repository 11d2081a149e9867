package stacks

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// Healthy describes the goroutines of the servers in a run without faults. It unites all servers, since leaders and
// followers differ. It is not changed after [NewHealthy], and the nil value has no waits and no loops.
type Healthy struct {
	// isProven is set if the servers have worked to the end. Otherwise they were mostly idle, and one of their waits
	// may be a hang that no request has revealed.
	isProven bool
	// waits holds the signatures of the normal waits, and lines holds their lines.
	waits map[string]bool
	lines map[Frame]bool
	// shares holds the greatest percentage of the time that a server has spent at each line.
	shares map[Frame]int
	// starters holds the functions through which several jobs are started, such as a wrapper of WaitGroup.Go.
	starters map[string]bool
	// loops holds the jobs that some server has at the end. common has an example of each that all servers have.
	loops  map[string]bool
	common []*waiter
	// senders holds those of the jobs that wait in a send.
	senders map[string]bool
	// age is the greatest age of a process in a sample.
	age int64
}

// Samples adds up the states of one process at regular times. Its zero value is empty.
type Samples struct {
	count int
	// age is that of the process in the last sample.
	age int64
	// seen counts the samples that have a signature.
	seen map[string]int
	// isLong holds the signatures at which a goroutine has long waited.
	isLong map[string]bool
	lines  map[Frame]*lineWaits
	last   []*waiter
}

// Add records a state that the process has had at n of those times.
func (s *Samples) Add(state *Server, n int) {
	if s.seen == nil {
		s.seen = map[string]int{}
		s.isLong = map[string]bool{}
		s.lines = map[Frame]*lineWaits{}
	}
	s.count += n
	s.age = state.Now - state.BornAt
	s.last = newSearch(state, nil).own
	s.addLines(n)

	isCounted := map[string]bool{}
	for _, w := range s.last {
		key := w.signature()
		s.isLong[key] = s.isLong[key] || w.waits() && w.wait.IsLong
		if !isCounted[key] {
			isCounted[key] = true
			s.seen[key] += n
		}
	}
}

// isNormal reports whether the process has spent much time at a signature. A reader that each heartbeat wakes has only
// short waits, but is in nearly every sample. A call that one sample has caught in flight must not excuse its hang.
func (s *Samples) isNormal(signature string) bool {
	return s.isLong[signature] || 4*s.seen[signature] > s.count
}

// NewHealthy returns the description of the servers of one run. isProven is set if they have worked to its end.
func NewHealthy(servers []*Samples, isProven bool) *Healthy {
	h := &Healthy{isProven: isProven, waits: map[string]bool{}, lines: map[Frame]bool{}, shares: map[Frame]int{},
		starters: map[string]bool{}, loops: map[string]bool{}, senders: map[string]bool{}}
	for _, s := range servers {
		for key := range s.seen { // order: fills a map
			h.waits[key] = h.waits[key] || s.isNormal(key)
		}
		for line, l := range s.lines { // order: fills maps
			h.lines[line] = h.lines[line] || l.isLong || 4*l.count > s.count
			h.shares[line] = max(h.shares[line], s.percent(l))
		}
		h.addStarters(s.last)
		h.age = max(h.age, s.age)
	}

	for i, s := range servers {
		jobs := map[string]bool{}
		for _, w := range s.last {
			if w.isHandler() || !s.isNormal(w.signature()) {
				continue
			}
			job, _ := h.jobOf(w)
			if i == 0 && !jobs[job] && !w.sendsOnChannel() { // a sender may have leaked
				h.common = append(h.common, w)
			}
			jobs[job] = true
			h.loops[job] = true
			h.senders[job] = h.senders[job] || w.sendsOnChannel()
		}
		h.common = slices.DeleteFunc(h.common, func(w *waiter) bool {
			job, _ := h.jobOf(w)
			return !jobs[job]
		})
	}
	return h
}

// addStarters records the outermost functions that call different functions from one line.
func (h *Healthy) addStarters(all []*waiter) {
	callees := map[Frame]string{}
	for _, w := range all {
		n := len(w.calls)
		if n < 2 {
			continue
		}
		outer, callee := w.calls[n-1], functionOf(w.calls[n-2])
		if other, found := callees[outer]; found && other != callee {
			h.starters[functionOf(outer)] = true
		}
		callees[outer] = callee
	}
}

// jobOf identifies the function for which w was started, and returns the frame of that. w must have calls.
func (h *Healthy) jobOf(w *waiter) (job string, _ Frame) {
	n := len(w.calls)
	f := w.calls[n-1]
	if n > 1 && h.starters[functionOf(f)] {
		f = w.calls[n-2]
	}
	if closureSuffix.MatchString(f.Function) {
		return functionOf(f) + " " + w.Creator.Place(), f
	}
	return functionOf(f), f
}

// hasLoop reports whether a healthy server keeps a goroutine with the job of w.
func (h *Healthy) hasLoop(w *waiter) bool {
	if h == nil || w.calls == nil {
		return false
	}
	job, _ := h.jobOf(w)
	return h.loops[job]
}

// hasWait reports whether a healthy server waits as w does.
func (h *Healthy) hasWait(w *waiter) bool {
	return h != nil && w.calls != nil && h.waits[w.signature()]
}

// provesIdle reports whether servers are known to work despite the wait of w.
func (h *Healthy) provesIdle(w *waiter) bool { return h.hasWait(w) && h.isProven }

// signature identifies the kind and the innermost line of the wait of w, and the calling functions. It leaves out their
// lines, since a server may enter the same loop from another line after a restart. w must have calls.
func (w *waiter) signature() string {
	parts := []string{fmt.Sprint(w.State, " ", w.calls[0].File, ":", w.calls[0].Line)}
	for _, f := range w.calls[1:] {
		parts = append(parts, functionOf(f))
	}
	return strings.Join(parts, "\n")
}

var closureSuffix = regexp.MustCompile(`(\.func\d+|\.\d+|-range\d+)+$`)

// functionOf identifies the function of f in all builds of a program. The name of a closure depends on inlining, and so
// on coverage and the race detector: "main.start.func2" may become "main.main.start.func5".
func functionOf(f Frame) string {
	name := closureSuffix.ReplaceAllString(f.Function, "")
	if name == f.Function {
		return name
	}
	return f.File + name[max(0, strings.LastIndexByte(name, '.')):]
}
