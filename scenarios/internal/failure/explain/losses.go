package explain

import (
	"fmt"
	"slices"

	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/caseedit"
	"schism/scenarios/internal/failure/pool"
	"schism/scenarios/internal/observe/record"
	"schism/sim"
)

// loss gives a lost message its words.
type loss record.Loss

// text returns the outcome of the step that has sent the message.
func (l loss) text() string { return fmt.Sprintf("its %s to %s is lost", l.Kind, l.To) }

// addLoss adds a loss to the outcomes of the step that has sent the message, unless it is among them.
func (e *event) addLoss(l loss) {
	if !slices.ContainsFunc(e.Said, l.isIn) {
		e.addOutcome(didLose)
		e.Said = append(e.Said, l.text())
		e.reasons = ""
	}
}

// isIn reports whether an outcome is about l.
func (l loss) isIn(outcome string) bool { return outcome == l.text() || outcome == l.text()+byChance }

// byChance follows the text of a loss that the failure needs.
const byChance = " by chance, and the failure needs that"

// showLoss returns the step that has sent a lost message, or nil. Its numbered step then has the given text.
func (t *causalTrace) showLoss(l loss, text string) *event {
	e := t.Happening(l.SentBy)
	if e != nil {
		e.addLoss(l)
		e.Said[slices.IndexFunc(e.Said, l.isIn)] = text
		e.losses = append(slices.DeleteFunc(e.losses, l.isIn), text)
	}
	return e
}

// The search for needed losses makes up to maxLossRuns runs of a typical system, and leastLossRuns of an expensive one.
// It returns up to maxNeededLosses steps.
const maxLossRuns, leastLossRuns, maxNeededLosses = 24, 5, 2

// neededLosses reports whether the violation of a shrunk run needs messages that are lost by chance, and returns the
// steps of the last of them. Most networks lose some messages without any fault, so the schedule does not show these.
//
// A long run loses many messages that do not matter, such as heartbeats. So the search repeats the run with only the
// first n losses, and bisects n. The last loss of the shortest list that fails is needed. The search then keeps that
// loss, and continues with those before it.
func (q *inquiry) neededLosses() (steps []*event, isNeeded bool) {
	candidates := slices.DeleteFunc(slices.Clone(q.chanceLosses), func(p sim.Pin) bool {
		return p.Since > q.violation.At
	})
	if !q.isShrunk() || len(candidates) == 0 || q.violation.ID == harness.Livelock {
		return nil, false
	}
	runs := pool.ScaledRuns(q.of.Scenario, maxLossRuns, leastLossRuns)
	var needed []sim.Pin
	for len(candidates) > 0 && len(needed) < maxNeededLosses && runs > 0 && mayRun(q.of) {
		runs--
		if q.failsWith(needed) {
			break
		}
		isNeeded = true
		passes, fails := 0, len(candidates)
		for fails-passes > 1 && runs > 0 && mayRun(q.of) {
			runs--
			middle := (passes + fails) / 2
			if q.failsWith(slices.Concat(candidates[:middle], needed)) {
				fails = middle
			} else {
				passes = middle
			}
		}
		if fails-passes > 1 {
			break
		}
		needed = slices.Insert(needed, 0, candidates[passes])
		candidates = candidates[:passes]
	}
	for _, pin := range slices.Backward(needed) {
		steps = append(steps, q.showChanceLoss(pin))
	}
	return steps, isNeeded
}

// failsWith reports whether the run has its violation if only the given messages are lost by chance.
func (q *inquiry) failsWith(losses []sim.Pin) bool {
	c := caseedit.Inputs(q.of)
	c.Pins = slices.Concat(losses, []sim.Pin{{Decision: sim.DecideLoss, Dull: true}},
		slices.DeleteFunc(c.Pins, func(p sim.Pin) bool { return p.Decision == sim.DecideLoss }))
	r, err := c.Run(harness.Options{Repeats: true})
	return err == nil && r.ID() == q.report.ID()
}

// showChanceLoss returns the step that shows the loss of a pin, with a remark, or nil. A connection sends a lost
// segment again, so there the loss shows as a late arrival.
func (q *inquiry) showChanceLoss(pin sim.Pin) *event {
	for _, l := range q.Losses {
		if l.IsByChance() && l.From == pin.From && l.To == pin.To && l.At == pin.Since {
			return q.showLoss(loss(l), loss(l).text()+byChance)
		}
	}
	for i := range q.Events {
		e := &q.Events[i]
		sent := q.Happening(e.SentBy)
		if sent != nil && e.Node == pin.To && sent.Node == pin.From && sent.At == pin.Since &&
			e.At.Sub(sent.At) >= sim.RetransmitDelay {
			e.remark("it is late because a packet is lost" + byChance)
			return e
		}
	}
	return nil
}
