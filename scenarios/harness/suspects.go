package harness

import (
	"slices"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/internal/cases/remark"
	"schism/scenarios/internal/observe/expense"
	"schism/scenarios/internal/observe/programio"
	"schism/sim"
)

// This file judges a process that schism has ended while it may have hung. In a rerun, that process lives on without
// any fault, and gets a write and a read. The verdict comes at the end of the run, whose events stay as they are.

// Suspect records a process for that rerun. A run keeps the first of its most likely suspects, so that a storm of
// crashes costs one rerun. Suspect is exported for schism's own packages only.
func Suspect(r *Run, s programio.Suspect) {
	if s.Rank > r.suspect.Rank {
		r.suspect = s
	}
}

// AnswerBoundOf returns the Bounds.Answer of a run, or 0 if the run claims no progress. It is exported for schism's own
// packages only.
func AnswerBoundOf(r *Run) time.Duration { return r.stage.answer }

// silence describes a suspect that has not responded in its rerun.
type silence struct {
	hangs []programio.Hang
	waits []programio.Wait
	// from and to are the times of the examination.
	from, to sim.Time
	// isAlone is set if nothing outside the process can explain it: the rerun has had its whole time, and all other
	// nodes run without a disk error. hasDiskErrors is set if any server has had such an error.
	isAlone, hasDiskErrors bool
}

// judgeSuspect adds the result of the examination to a valid run.
func (r *Runner) judgeSuspect(report *Report) {
	s := r.Host.Run.suspect
	if s.Rank == 0 || report.Verdict != checker.Valid || r.Host.ledger.Rerun == nil {
		return
	}
	found, abort := r.examine(s)
	if abort != nil {
		report.withhold(programio.SilentID, abort.Detail)
	}
	if found == nil {
		return
	}

	text, first := programio.DescribeHangs(found.hangs)
	isEndless := slices.ContainsFunc(found.hangs, func(h programio.Hang) bool { return h.IsEndless })
	mustRespond := !s.HadDiskError || !s.MayHalt
	isUnexcused := found.isAlone && !found.hasDiskErrors
	isUnusual := func(w programio.Wait) bool { return w.IsUnusual }
	if first.Place == "" {
		text += programio.DescribeWaits(found.waits, programio.MaxPlaces)
	}
	advice := ""
	switch {
	case isEndless && mustRespond:
		if s.HadDiskError {
			advice = "if it keeps the lock on purpose after a disk error, set Program.MayHalt"
		}
	case found.isAlone && s.HadDiskError && mustRespond:
		advice = "if it halts on purpose after a disk error, set Program.MayHalt; " +
			"if it only needs more time, raise System.Bounds"
	case isUnexcused && first.Place != "":
	case isUnexcused && len(r.Host.Run.Servers) == 1 && slices.ContainsFunc(found.waits, isUnusual):
		// No other server can be the reason for the wait, and healthy runs do not have it, unlike that of a client
		// for a lock.
		advice = "if it only needs more time, raise System.Bounds"
	default:
		AddNotice(report, remark.Silence, noticeOfSilence(s, found, first.Place))
		return
	}

	v := sim.Violatef(programio.SilentID, "%s (%s) hung when schism ended it: in a rerun that let it live without "+
		"faults, it neither answered nor refused nor exited from %s to %s%s", s.Server, s.Name, found.from, found.to,
		text).Involve(s.Server)
	if advice != "" {
		v.Detail += "\n    " + advice
	}
	v.Seq = s.Seq
	v.At = found.from
	v.Place = first.Place
	v.Source = first.Source
	report.hang = first
	report.hangAliases = programio.AliasesOf(found.hangs, first)
	report.add(report.ownViolation(v))
}

// noticeOfSilence returns the notice for a silence that may be a halt on purpose. It has no time and no server, so that
// a hunt can count the runs with one line.
func noticeOfSilence(s programio.Suspect, found *silence, place string) string {
	if place == "" && len(found.waits) > 0 {
		place = programio.SortWaits(found.waits)[0].Place
	}
	if place == "" && len(found.hangs) > 0 {
		place = found.hangs[0].Place
	}
	text := s.Name + programio.Silent
	if place != "" {
		text += ", and waited at " + place
	}
	if s.HadDiskError && s.MayHalt {
		return text + "; Program.MayHalt lets it halt after a disk error"
	}
	return text + "; it may have waited for another server"
}

// examine makes the rerun for a suspect. It returns nil if that has responded or ended, or else the reason why the
// rerun was aborted.
func (r *Runner) examine(s programio.Suspect) (found *silence, abort *sim.Violation) {
	bounds := &r.Host.bounds
	horizon := 5 * max(bounds.Leader, bounds.Answer, bounds.Converge) // as in the reruns of liveness
	r.rerun(s.Seq, func(w *sim.World, _ *checker.Ledger) {
		v := w.View()
		process, isProgram := v.Machine(s.Server).(programio.Examined)
		if !isProgram {
			return
		}
		process.Spare()
		life := v.Incarnation(s.Server)
		from := v.Now()
		process.MeasureWaits(from, from.Add(horizon))
		hasResponded := false
		if !beginExamination(w, s.Server, func() { hasResponded = true }) {
			return
		}

		isOver := func() bool { return hasResponded || !v.Up(s.Server) || v.Incarnation(s.Server) != life }
		for !isOver() && v.Now().Sub(from) < horizon && w.Step() {
		}
		result := w.Result()
		if result.Violation != nil && result.Violation.ID == expense.AbortID {
			abort = result.Violation
		}
		if isOver() || result.Violation != nil {
			return
		}

		mayHaveHalted := func(n sim.NodeID) bool {
			other, isProgram := v.Machine(n).(programio.Examined)
			return !v.Up(n) || n != s.Server && isProgram && other.HasDiskError()
		}
		nodes := slices.Concat(v.Servers(), v.Dependencies())
		found = &silence{waits: process.Waits(), hangs: process.Hangs(), from: from, to: from.Add(horizon),
			hasDiskErrors: v.HasDiskError(),
			isAlone:       result.Stop != sim.StopEvents && !slices.ContainsFunc(nodes, mayHaveHalted)}
		if result.Stop != sim.StopQuiet {
			found.to = v.Now()
		}
	})
	return found, abort
}

// beginExamination ends all faults of the rerun w, and makes a client turn to a server. It returns false if none can.
func beginExamination(w *sim.World, server sim.NodeID, responded func()) bool {
	v := w.View()
	for _, id := range v.Clients() {
		client, ok := v.Machine(id).(programio.Examiner)
		if !ok {
			continue
		}
		if wake := client.Examine(server, responded); wake != nil {
			w.Intervene(nemesis.Recover{}, id, wake)
			return true
		}
	}
	return false
}
