package harness

import (
	"slices"
	"time"

	"schism/checker"
	"schism/scenarios/internal/observe/programio"
	"schism/sim"
)

// addHangs adds the blocked goroutines of whole programs to the violations that those can cause, and gives them the
// place by which hunts and known findings tell hangs apart. It asks the servers after the verdict, and so cannot fail a
// run; see [Runner.judgeSuspect] for the servers that schism has ended before.
func (runner *Runner) addHangs(r *Report, v sim.View) {
	h := runner.Host
	wasAsked := false
	for _, violation := range r.Violations {
		if violation.ID == "hang:shutdown" { // the server has described it
			if program, ok := v.Machine(violation.Node).(interface{ HangAliases() []string }); ok {
				r.hangAliases = program.HangAliases()
			}
		}
		if !programio.MayComeFromHang(violation.ID, violation.Subkind) {
			continue
		}
		if !wasAsked {
			wasAsked = true
			s := stalledRun{View: v, id: violation.ID, slow: h.ledger.Slow,
				lastWrite: lastSuccessfulWrite(v.History(), h.clients.isWrite)}
			hangs := s.hangs()
			text, first := programio.DescribeHangs(hangs)
			waits := runner.measureWaits(s)
			if first.Place != "" { // the other goroutines mostly wait behind the hang
				waits = slices.DeleteFunc(waits, func(w programio.Wait) bool { return w.Contacts == nil })
			}
			violation.Detail += text + programio.DescribeWaits(waits, programio.MaxPlaces)
			if first.Place == "" && programio.IsAboutProgress(violation.ID) {
				violation.Detail += s.logs()
			}
			r.hang = first
			r.hangAliases = programio.AliasesOf(hangs, first)
		}
		if r.hang.Place != "" {
			violation.Place = r.hang.Place
			violation.Source = r.hang.Source
		}
	}
}

// stalledRun is a run that has ended with the violation id, which a hang can cause.
type stalledRun struct {
	sim.View
	id string
	// slow is a server that a rerun has seen catch up, or 0. It may hold a lock for the whole replay of its log.
	slow sim.NodeID
	// lastWrite is the call of the last write that has succeeded.
	lastWrite sim.Time
}

// since returns the beginning of the stall, which is the later one of the last fault and the last write.
func (s stalledRun) since() sim.Time {
	if faults := s.Applied(); len(faults) > 0 {
		return max(s.lastWrite, faults[len(faults)-1].At)
	}
	return s.lastWrite
}

// stopsWrites reports whether the violation is one of a cluster that does not serve. Replicas can fall behind while
// writes succeed.
func (s stalledRun) stopsWrites() bool {
	return programio.IsAboutProgress(s.id) && s.id != "liveness-converge" && s.id != "service-lag"
}

// logs returns lines, each after a newline, on the logs of the servers during the stall.
func (s stalledRun) logs() string {
	var quotes []programio.Quote
	for _, n := range s.Servers() {
		if program, ok := s.Machine(n).(programio.StallLogger); ok {
			quotes = append(quotes, program.LogDuring(s.since())...)
		}
	}
	return programio.DescribeQuotes(quotes)
}

// hangs returns the hangs that may have caused the violation.
func (s stalledRun) hangs() (all []programio.Hang) {
	for _, n := range s.Servers() {
		program, ok := s.Machine(n).(programio.HangFinder)
		if !ok {
			continue
		}
		for _, hang := range program.Hangs() {
			if hang.IsEndless || n != s.slow {
				all = append(all, hang)
			}
		}
	}
	if s.stopsWrites() {
		programio.DiscountHangs(all, len(s.Servers()), s.lastWrite)
	}
	return all
}

// unexcused returns the servers that no fault excuses: the healthy ones, and of these only those that reach a majority,
// if any does. A server that is cut off waits for its peers by design.
func (s stalledRun) unexcused() []sim.NodeID {
	healthy := slices.DeleteFunc(slices.Clone(s.Servers()), func(n sim.NodeID) bool {
		return s.Condition(n) != sim.Sound
	})
	connected := slices.DeleteFunc(slices.Clone(healthy), func(n sim.NodeID) bool {
		reached := 0
		for _, peer := range healthy {
			if peer == n || s.LinkCondition(n, peer) == sim.Sound && s.LinkCondition(peer, n) == sim.Sound {
				reached++
			}
		}
		return 2*reached <= len(s.Servers())
	})
	if len(connected) == 0 {
		return healthy
	}
	return connected
}

// shortestStall is the least time for which waits are measured.
const shortestStall = 2 * time.Second

// measureWaits repeats a stalled run of whole programs, and returns the lines at which its servers wait more than
// usual. It spares that rerun if the run only serves a search, whose reports nobody reads.
func (r *Runner) measureWaits(s stalledRun) (waits []programio.Wait) {
	o := &r.origin.options
	isRead := o.Story || !o.Repeats && !o.Hasty
	if !isRead || !r.Scenario.System.Protocol.Goroutines || r.Host.ledger.Rerun == nil {
		return nil
	}

	servers := s.unexcused()
	to := s.Now()
	from := max(0, min(s.since(), to.Add(-shortestStall)))
	each := func(v sim.View, do func(programio.WaitMeter)) {
		for _, n := range servers {
			if program, ok := v.Machine(n).(programio.WaitMeter); ok {
				do(program)
			}
		}
	}
	start := func(v sim.View) { each(v, func(m programio.WaitMeter) { m.MeasureWaits(from, to) }) }
	r.rerunWatched(max(1, s.Seq())-1, start, func(w *sim.World, _ *checker.Ledger) {
		w.Step() // the last event may end the rerun too
		each(w.View(), func(m programio.WaitMeter) { waits = append(waits, m.Waits()...) })
	})
	isOutlasted := func(w programio.Wait) bool { return s.stopsWrites() && w.IsOutlasted(s.lastWrite) }
	return slices.DeleteFunc(waits, isOutlasted)
}

// lastSuccessfulWrite returns the call of the last write that has succeeded, or 0.
func lastSuccessfulWrite(history []sim.Op, isWrite func(input any) bool) (last sim.Time) {
	for _, op := range history {
		if op.Outcome == sim.OK && isWrite(op.Input) {
			last = max(last, op.Call)
		}
	}
	return last
}

// HangOf returns the hang that has given the first violation of r its place, or nil. It is exported for
// schism's own packages only.
func HangOf(r *Report) *programio.Hang {
	if r.hang.Place == "" || len(r.Violations) == 0 || r.Violations[0].Place != r.hang.Place {
		return nil
	}
	return &r.hang
}
