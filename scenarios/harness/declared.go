package harness

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"schism/nemesis"
	"schism/scenarios/internal/cases/casetext"
	"schism/scenarios/internal/cases/declared"
	"schism/scenarios/internal/cases/experiment"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
	"schism/sim/printable"
)

// This file connects the lines "0s state ..." of a schedule with the system of its run; see package declared.

// WithState returns a copy of s whose servers start from the given logs, as after a crash of all. A newline or a
// semicolon ends each line, and docs/reference/states.md has the notation:
//
//	scenarios.Must("raft/kv/calm").WithState("n1 log 1 2:x=2 4; n2 n3 log 1 2; n4 log 1; n5 log 1 3:x=3")
//
// These become lines of a script, so they replace the plan of s as [Scenario.WithFaults] does. Each of the two methods
// keeps the lines of the other. Only the built-in Raft and ZAB take a state.
//
// WithState panics with an error if text names no servers. A state that no correct run can reach fails the test before
// its first run, since WithServers and WithSetting may still follow.
func (s *Scenario) WithState(text string) *Scenario {
	var lines []string
	for line := range strings.Lines(casetext.Plain(text)) {
		line, _, _ = strings.Cut(line, "#")
		for part := range strings.SplitSeq(line, ";") {
			if part = strings.TrimSpace(part); part != "" {
				lines = append(lines, "0s state "+part)
			}
		}
	}
	if lines == nil {
		panic(fmt.Errorf("WithState of the scenario %s: there is no state; for example: n1 n2 log 1 1 2", s.Name))
	}

	faults := slices.DeleteFunc(slices.Clone(s.changes.Script), declared.IsLine)
	return s.WithFaults(strings.Join(append(lines, faults.String()), "\n"))
}

// keepingState returns a new script for s, which begins with the state of s unless it has one of its own.
func (s *Scenario) keepingState(script experiment.Script) experiment.Script {
	if slices.ContainsFunc(script, declared.IsLine) {
		return script
	}
	return append(declared.Lines(s.changes.Script), script...)
}

// HasState reports whether the script of s declares a state. It is exported for schism's own packages only.
func HasState(s *Scenario) bool { return slices.ContainsFunc(s.changes.Script, declared.IsLine) }

var errTakesNoState = errors.New(`only the built-in Raft and ZAB can start from "state" lines; ` +
	"steer another system to its state with faults")

// CheckState returns the reason why no run of s can start from the state of its script, or nil. It is exported for
// schism's own packages only.
func CheckState(s *Scenario) error {
	if !HasState(s) {
		return nil
	}
	if !s.System.Protocol.Deployment.IsBuiltIn {
		return errTakesNoState
	}

	for _, n := range s.chosenSizes() {
		r := NewRunner(s.withServers(n))
		conditions := r.forecast(s.changes.Script.Schedule())
		err := refusalOf(func() { r.Host.setUp(r.chooser, conditions, nil) })
		err = cmp.Or(err, r.Host.Run.refusal)
		if err != nil && len(s.chosenSizes()) > 1 {
			return fmt.Errorf("with %s, %w", printable.Count(n, "server"), err)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// StartFromState passes the declared state of a run, if it has one, to its system. That returns the start of the run,
// or the reason to refuse it. StartFromState is exported for schism's own packages only.
func StartFromState(r *Run, prepare func(declared.State) (*declared.Start, error)) {
	lines := declared.Lines(r.schedule)
	if lines == nil {
		return
	}

	state, err := declared.Parse(lines, len(r.Servers))
	if slices.ContainsFunc(r.schedule, func(e nemesis.Entry) bool { return classify.ForcedMembers(e.Do) != "" }) {
		err = errors.New("a state cannot be combined with a forced member list, which may discard committed entries")
	}
	if err == nil {
		r.start, err = prepare(state)
	}
	r.refuse(err)
}

// refuseUnreadState refuses a run whose system has ignored its state.
func (h *host) refuseUnreadState() {
	if h.Run.start == nil && slices.ContainsFunc(h.Run.schedule, declared.IsLine) {
		h.Run.refuse(errTakesNoState)
	}
}

// takeState gives the declared state of the run, if it has one, to the world and to the checks that all systems share.
func (h *host) takeState(config *sim.Config) {
	start := h.Run.start
	if start == nil {
		return
	}

	config.Files = start.Files
	h.split.Remember(start.Past)
	h.Run.survivors = start.NewSurvivors(h.Replica)
	config.Observers = append(slices.Clip(config.Observers), h.Run.survivors)
}

// StateOf returns the sentences on the state from which the run of r has started, or nil. It is exported for schism's
// own packages only.
func StateOf(r *Report) []string { return r.start.Sentences() }

// wholeHistory returns the history of r as its judges get it: with the declared writes, and with plain outputs.
func (r *Report) wholeHistory() []sim.Op {
	if r.survivors == nil {
		return outputs(r.History)
	}
	return r.survivors.WithWrites(outputs(r.History), r.Scenario.Clients)
}
