package harness

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/nemesis"
	"schism/scenarios/internal/observe/programio"
	"schism/sim"
)

// KnownFinding describes the violations of a bug that is not fixed yet. Hunts count and list the runs that match it,
// and continue. A violation matches if it meets all conditions that are set. Set as many as the bug allows: another bug
// whose violations match is hidden, too. A second opinion on a known violation needs no finding of its own; see
// [schism/checker.Report.SecondOpinionOn].
//
// After a known panic or exit of a whole program, the server starts again with a backoff, and the run continues and is
// judged; the conditions apply to the run up to the exit. Progress is not required while such a finding keeps a server
// down, and a run whose clients have finished does not wait for a server that has exited five times since the heal.
// A run also continues after a broken rule of Raft. Every other known violation ends its run, and so does an exit if
// the system assumes nemesis.TakesProcesses.
type KnownFinding struct {
	// ID is the ID of the violation. It is required. If Source names a hang, any other violation of progress with that
	// hang matches too.
	ID string
	// Subkind is the subkind that the violation must have; "" is any.
	Subkind string
	// Detail is a text that the detail of the violation must contain. Use it for a text of your own, such as the
	// message of a panic: the wording of schism's checks may change.
	Detail string
	// Source is the text of the line at which a whole program must have panicked, exited, raced or hung, as the
	// report of the failure suggests it; "" is any line. It keeps apart two hangs, and two exits of one function that
	// have the same message.
	Source string `json:",omitempty"`
	// Settings are settings that the run must have, each a name and a value: "pre-vote false". See [Pick].
	Settings []string
	// Takes is what the faults in the run's schedule must take, all of it. nemesis.TakesUnsynced, for example, requires
	// a power loss.
	Takes nemesis.Takes
	// Servers is the number of servers that the run must have; 0 is any.
	Servers int
	// Marks are marks that the run must have reached. If Within is not 0, each must have been reached at most this long
	// before the end of the run, which is the time of the violation unless a judge of the history found it.
	// If the run has continued after the violation, it counts only up to there.
	// NodeMarks are like Marks, but a node that the violation involves must have reached them.
	Marks, NodeMarks []string
	Within           time.Duration
	// If, if not nil, is a further condition, for evidence of the cause that the other fields cannot express.
	// A hunt also calls it with the violations of the losses that it plants in copies of histories, to find out whether
	// the finding would hide them. So it must only return its answer, and not, for example, fail the test.
	If func(r *Report, v *sim.Violation) bool `json:"-"`
	// Reason names the bug in reports, for instance by the address of its issue. It is required.
	Reason string
}

// check returns an error if k is incomplete or malformed.
func (k *KnownFinding) check() error {
	switch {
	case k.ID == "" || k.Reason == "":
		return errors.New("want an ID and a Reason")
	case k.ID == UnknownID || k.ID == NotDeterministic || k.ID == Clean:
		return fmt.Errorf("%q is not the ID of a violation", k.ID)
	case k.Servers < 0:
		return errors.New("want no negative number of Servers")
	case k.Within < 0 || k.Within > 0 && len(k.Marks)+len(k.NodeMarks) == 0:
		return errors.New("want Marks and a positive duration for Within")
	}
	for _, text := range k.Settings {
		if _, err := parseSetting(text); err != nil {
			return err
		}
	}
	return nil
}

// checkKnown panics if a known finding of s is not valid.
func (s *Scenario) checkKnown() {
	for i := range s.Known {
		if err := s.Known[i].check(); err != nil {
			panic(fmt.Sprintf("known finding %d of the scenario %s: %v", i+1, s.Name, err))
		}
	}
}

// matches reports whether k describes the violation v of the run r, which has the given settings.
func (k *KnownFinding) matches(v *sim.Violation, r *Report, settings []Setting) bool {
	lacksSetting := func(text string) bool {
		name, value := cutWord(text)
		return !slices.ContainsFunc(settings, func(s Setting) bool { return s.Name == name && s.Value == value })
	}
	end := r.End
	if r.alarmOf(v) != nil || v == r.kept {
		end = v.At
	}
	lacks := func(marks []string, by func(sim.NodeID) bool) bool {
		return slices.ContainsFunc(marks, func(name string) bool {
			counts := func(m sim.Reached) bool {
				return m.Mark == name && by(m.Node) && m.At <= end && (k.Within == 0 || end.Sub(m.At) <= k.Within)
			}
			return !slices.ContainsFunc(r.Reached, counts) && !slices.ContainsFunc(r.observed, counts)
		})
	}
	detail := r.Scenario.System.Protocol.inOwnTerms(k.Detail)
	return k.hasIDOf(v) && (k.Subkind == "" || k.Subkind == v.Subkind) && k.hasSourceOf(v, r) &&
		(strings.Contains(v.Detail, k.Detail) || strings.Contains(v.Detail, detail)) &&
		(k.Servers == 0 || k.Servers == r.Scenario.Servers) && k.Takes&^r.Schedule.Takes() == 0 &&
		!slices.ContainsFunc(k.Settings, lacksSetting) && !lacks(k.Marks, func(sim.NodeID) bool { return true }) &&
		!lacks(k.NodeMarks, v.Involves) && (k.If == nil || k.If(r, v))
}

// hasIDOf reports whether v meets the condition ID. A hang misses whichever deadline comes first, so a finding that
// names its line covers all violations of progress at that line.
func (k *KnownFinding) hasIDOf(v *sim.Violation) bool {
	namesHang := k.Source != "" && programio.MayComeFromHang(k.ID, k.Subkind)
	return v.ID == k.ID || namesHang && programio.MayComeFromHang(v.ID, v.Subkind)
}

// hasSourceOf reports whether v meets the condition Source. A data race has two lines, either of which may be named.
func (k *KnownFinding) hasSourceOf(v *sim.Violation, r *Report) bool {
	isHang := programio.MayComeFromHang(v.ID, v.Subkind) || programio.IsBlockage(v.ID)
	return k.Source == "" || k.Source == v.Source || isHang && slices.Contains(r.hangAliases, k.Source) ||
		k.Source == v.OtherSource
}

// findingFor returns the first element of Scenario.Known that matches a violation of the run, or nil.
func (r *Report) findingFor(v *sim.Violation, settings []Setting) *KnownFinding {
	known := r.Scenario.Known
	if at := slices.IndexFunc(known, func(k KnownFinding) bool { return k.matches(v, r, settings) }); at >= 0 {
		return &known[at]
	}
	return nil
}

// findingSoFar is findingFor in a run that has no report yet. The conditions apply to the run up to its current step.
func (r *Run) findingSoFar(v *sim.Violation) *KnownFinding {
	view := r.stage.view
	log := &r.exits
	result := &sim.Result{Violation: v, End: v.At, Events: v.Seq, History: view.History(),
		Reached: slices.Concat(view.Reached(), r.tale.reached)}
	soFar := &Report{Result: result, Scenario: log.scenario, Schedule: log.schedule, Settings: r.drawn(),
		Virtual: time.Duration(v.At), Seed: log.seed, observed: r.tale.observed}
	soFar.add(metViolation{Violation: v, source: ofRun})
	return soFar.findingFor(v, r.settings)
}

// WayPast returns the lines with which a report of the run ends: the ways in which a hunt can continue. For a wrong
// answer that is a weaker promise, and otherwise a [KnownFinding]. If the run was shrunk, they include the assumption
// or the settings that leave out what it needs, as Go code. original is the run from which r was shrunk, or nil. The
// result is "" without a new violation, and for mutants and built-in systems.
func (r *Report) WayPast(original *Report) string {
	first, others := WaysPast(r, original)
	return first + others
}

// WaysPast is [Report.WayPast] with the first way apart. It is exported for schism's own packages only.
func WaysPast(r, original *Report) (first, others string) {
	if !r.needsWayPast() {
		return "", ""
	}
	return r.Scenario.tools.WayPast(r, cmp.Or(original, r), r.shrunkGuard())
}

// needsWayPast reports whether the run has a new violation of a user's system.
func (r *Report) needsWayPast() bool {
	s := r.Scenario
	isBuiltIn := s.listed != nil // unlike InTable, this holds for the copy that a case runs, too
	return len(r.Violations) > 0 && r.Known == nil && !s.Mutant() && !isBuiltIn && s.tools.WayPast != nil
}

// shrunkGuard returns the guard of the run's case if that is the result of shrinking, or else nil.
func (r *Report) shrunkGuard() *Guard {
	if r.of == nil || r.of.Guard == nil || r.of.Guard.Original == nil {
		return nil
	}
	return r.of.Guard
}

// repeatOriginal repeats the run from which the failing run r was shrunk. It returns nil if r was not shrunk, or if the
// code has changed, so that the original no longer has the violation of r.
func (r *Report) repeatOriginal() *Report {
	shrunk := r.shrunkGuard()
	if shrunk == nil {
		return nil
	}
	original, err := shrunk.Original.Run(Options{Budget: QuickBudget})
	if err != nil || original.ID() != r.ID() {
		return nil
	}
	return original
}
