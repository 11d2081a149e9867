package command_test

import (
	"slices"
	"strings"

	"schism/cmd/schism/command/testdata/truth"
	"schism/nemesis"
	"schism/scenarios/services"
)

// This file has the part of the property that is about the shutdowns and the leaders of whole programs.

// restarting is the script in which the first server gets SIGTERM.
const restarting = "3s provoke n1 sigterm\n"

// drawStops draws the behaviour of the first server after SIGTERM, and the claims about it.
func (s *subject) drawStops(c chance) {
	s.Stop = oneOf(c, "stop", truth.Dies, truth.Saves, truth.SavesSlowly, truth.Hangs)
	s.StopsWithin = oneOf(c, "stops within", 0, 2*truth.SlowStop)

	promises := s.Workload.Promises
	at := slices.IndexFunc(promises, func(p services.Promise) bool { return p.UpTo >= services.Pauses })
	if at >= 0 && promises[at].Level != "convergent" {
		promises[at].GracefulRestarts = oneOf(c, "graceful restarts", false, true)
	}
	if s.Script != rejoining && oneOf(c, "restarts", false, false, false, true) {
		s.Script = restarting
	}
}

// drawLeaders draws a second server that claims to lead, and a bound on that. The first server needs no quorum, so a
// test that knows its role must have no partitions.
func (s *subject) drawLeaders(c chance) {
	if s.Script == restarting && s.Sizes[0] > 1 && oneOf(c, "has rival", false, true) {
		s.HasRival = true
		s.LeaderOverlap = oneOf(c, "leader overlap", 0, truth.Rivalry/2, 2*truth.Rivalry)
	}
}

func isSignal(e nemesis.Entry) bool { return strings.Contains(e.Do.String(), "sigterm") }

// promisesRestarts reports whether the test has GracefulRestarts.
func (s *subject) promisesRestarts() bool {
	return slices.ContainsFunc(s.Workload.Promises, func(p services.Promise) bool { return p.GracefulRestarts })
}

// stopsInTime reports whether an undisturbed server exits before SIGKILL.
func (s *subject) stopsInTime() bool {
	return s.Stop != truth.Hangs && (s.Stop != truth.SavesSlowly || s.StopsWithin > 0)
}

// onlyRestarts reports whether the only fault of the run is a graceful restart.
func (f *facts) onlyRestarts() bool { return f.Script == restarting && f.stopsInTime() }

// mayOweRestart reports whether GracefulRestarts may apply to a restart in the run.
func (f *facts) mayOweRestart() bool {
	isKilled := f.Script == restarting && !f.stopsInTime()
	return f.promisesRestarts() && slices.ContainsFunc(f.report.Schedule, isSignal) && !isKilled
}

// mayHang reports whether the first server has begun a shutdown that must end, and that does not end by itself.
func (f *facts) mayHang() bool {
	return f.Stop == truth.Hangs && f.StopsWithin > 0 && strings.Contains(f.log, truth.LogStop)
}

// exceedsOverlap reports whether the second server claims to lead for longer than the test allows.
func (s *subject) exceedsOverlap() bool {
	return s.LeaderOverlap > 0 && s.LeaderOverlap < truth.Rivalry
}
