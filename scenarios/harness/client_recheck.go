package harness

import (
	"fmt"
	"slices"
	"time"

	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/clients/promise"
	"schism/sim"
)

// This file has the behaviour of the default client in a cluster of whole programs. Their runs are slow, so each
// request should have a chance to reveal something.

// clientHabits holds the choices for the clients of one run, and the state for them.
type clientHabits struct {
	// These are the values of recorded.RecheckingClients, FinalReads, SkipLate, ReadBack and YieldingClients.
	rechecks, readsFinally, skipsLate, readsBack, yields bool
	// backsOff lets a client that all servers refuse pause for longer and longer. Otherwise the requests that are
	// refused during elections would make up almost half of a run's events.
	backsOff bool
	// isPersistent lets the final reader retry a failed read, and wait longer for servers that still differ.
	isPersistent bool
	// insists asks a cluster that refuses everything after the heal for a write, until that is overdue.
	insists bool
	// reprobes repeats the probes and the final reads if a server restarts after the heal.
	reprobes bool
	// waitsInRerun lets a rerun show that servers which differ keep their answers, which spares the run a long wait.
	waitsInRerun bool
	// epilogue is the time by which the clients extend the limit of the run.
	epilogue time.Duration
	// acknowledged lists the inputs of the writes that have succeeded, in that order.
	acknowledged []any
	// rechecked lists the operations that have replaced those of the workload.
	rechecked []replacedOp
}

// replacedOp is the operation that a client has called in place of its n-th one, with its pause and server.
type replacedOp struct {
	client sim.NodeID
	n      int
	line   string
}

// drawHabits draws the settings of the clients.
func (h *host) drawHabits() {
	r := &h.Run
	isProgram := h.system.isWholeProgram()
	hasService := isProgram && h.y.Service != nil
	h.habits = clientHabits{
		readsFinally: r.optional(recorded.FinalReads, true),
		skipsLate:    r.optional(recorded.SkipLate, true),
		readsBack:    h.isOnInEveryLine(recorded.ReadBack),
		yields:       h.isOnInEveryLine(recorded.YieldingClients),
		backsOff:     isProgram && len(r.Servers) > 1 && h.isBusy(),
		isPersistent: isProgram && r.hasFinalReads,
		insists:      isProgram && h.mayBeDown() > 0,
		reprobes:     hasService,
	}

	// The time for the final reads has room for the comparison of the servers, and stands in for Settle.
	comparison := h.system.Protocol.Deployment.Epilogue
	hasFinalReads := r.hasFinalReads && !h.system.SafetyOnly
	if !hasFinalReads {
		h.habits.epilogue = comparison
	}
	lacksSettle := hasService && h.scenario.Settle == 0 && !h.scenario.Whole
	if lacksSettle && !(hasFinalReads && h.habits.readsFinally) {
		h.habits.epilogue += time.Minute * r.timeouts
	}

	readsEachServer := h.habits.isPersistent && !r.hasOrdinaryReads && len(r.Servers) > 1
	h.habits.waitsInRerun = comparison > 0 || readsEachServer
	r.exits.endsEarly = isProgram && !h.scenario.Whole && (r.exits.listed || r.exits.allowed != nil)
	if h.habits.backsOff && r.hasOrdinaryReads {
		h.habits.rechecks = Vary(r, recorded.RecheckingClients, false, slices.Repeat([]bool{true}, 7)...)
	}
}

// recheckAges lists the ages of the writes that the reads of a client ask for in turn; 0 is the latest write.
var recheckAges = [...]int{0, 1, 0, 2, 0, 4, 1, 8}

// recheck returns the operation to call in place of the next one of the script.
func (c *readyClient) recheck(call Call[any]) any {
	s := c.script.stage
	if c.busyUntil() == 0 || !s.rechecks || c.isProbe() || len(s.acknowledged) == 0 || !c.service.reads(call.Op) {
		return call.Op
	}
	age := recheckAges[(c.next+c.id.Number())%len(recheckAges)]
	write := s.acknowledged[max(0, len(s.acknowledged)-1-age)]
	reads := c.service.Final.Ordinary([]sim.Op{{Input: write}})
	if len(reads) == 0 {
		return call.Op
	}
	call.Op = reads[0]
	s.rechecked = append(s.rechecked, replacedOp{c.id, c.next, call.String()})
	return call.Op
}

// rememberWrite records that the open write has succeeded.
func (c *readyClient) rememberWrite() {
	if s := c.script.stage; s != nil && s.rechecks {
		s.acknowledged = append(s.acknowledged, c.open.Op)
	}
}

// awaitRetry sets the timer for the next attempt of the open operation. While there are faults, the pause may double
// once all servers have refused. The first client never backs off, so that it still meets a leader's first moments.
func (c *readyClient) awaitRetry(out *sim.Effects) {
	const maxDoublings = 3
	c.refusals++
	factor := time.Duration(1)
	if s := c.script.stage; s != nil && s.backsOff && c.id.Number() > 1 && s.view.Now() < s.healed {
		factor <<= min(max(0, c.refusals-len(c.servers)+1), maxDoublings)
	}
	least := c.leastPause()
	out.SetTimer(timerPatience, max(least, factor*refusedMin), max(least, factor*refusedMax))
}

// Literal returns a case with the result of c in which nothing is left for the run to decide by its own course. Its
// reads name their keys, and it does not depend on Scenario.Known: it lists the known exits that it passes, and if its
// result is a known exit, its run ends there. If the system has several promises, the case names the class of faults
// that selects its promise. Settle, Explain and shrinking begin with this step.
func (c *Case) Literal() (*Case, error) {
	return c.literalBy(func() (*Report, error) { return c.Run(Options{NoDigest: true, Repeats: true}) })
}

// LiteralOf is [Case.Literal] for a caller that has r, the run of c. It is exported for schism's own packages only.
func LiteralOf(c *Case, r *Report) *Case {
	literal, _ := c.literalBy(func() (*Report, error) { return r, nil }) // only a run can fail
	return literal
}

// literalBy implements [Case.Literal]. It calls run if it needs the run of c.
func (c *Case) literalBy(run func() (*Report, error)) (*Case, error) {
	isRechecking := func(s Setting) bool { return s.Name == recorded.RecheckingClients && s.Value == "true" }
	recheck := slices.IndexFunc(c.Settings, isRechecking)
	class := slices.IndexFunc(c.Settings, isClassAsStruck)
	isReadingBack := func(s Setting) bool { return s.Name == recorded.ReadBack }
	replacesOps := recheck >= 0 || slices.ContainsFunc(c.Settings, isReadingBack)
	if !replacesOps && class < 0 && !c.passesListedExits() {
		return c, nil
	}
	r, err := run()
	if err != nil {
		return nil, err
	}
	literal := *c
	literal.Settings = slices.Clone(c.Settings)
	if recheck >= 0 {
		literal.Settings[recheck].Value = fmt.Sprint(false)
	}
	if replacesOps {
		literal.Workload = c.Workload.Clone()
		for _, op := range r.rechecked {
			literal.Workload[op.client.Number()-1][op.n] = op.line
		}
	}
	if class >= 0 && r.ready != nil {
		literal.Settings[class].Value = max(promise.NoFaults, r.ready.Struck).Word()
	}
	literal.Settings = slices.DeleteFunc(literal.Settings, isReadingBack)
	if c.passesListedExits() {
		literal.listOwnExits(r)
	}
	return &literal, nil
}
