package etcdraft

import (
	"testing"

	"go.etcd.io/raft/v3"

	"schism/scenarios"
	"schism/sim"
)

// TestKnownFindingsAreStillFound fails when a release of the library has fixed a bug. Then remove its known finding.
func TestKnownFindingsAreStillFound(t *testing.T) {
	for _, test := range []struct{ scenario, id, reason string }{
		{"etcdraft/aimed", "dual-serve", singleServerRead},
		{"etcdraft/dense-leases", "dual-serve", leaseRead},
		{"etcdraft/dense-members", "service-leader", electionDeadlock},
		{"etcdraft/dense-members", "served-without-quorum", unreported},
	} {
		const seeds = 500
		runner, found := scenarios.NewRunner(Table.Must(test.scenario)), false
		for seed := uint64(1); seed <= seeds && !found; seed++ {
			k := runner.Run(seed, scenarios.Options{NoDigest: true}).Known
			found = k != nil && k.ID == test.id && k.Reason == test.reason
		}
		if !found {
			t.Errorf("%d runs of %s do not find: %s", seeds, test.scenario, test.reason)
		}
	}
}

// The planted bugs have the IDs of known findings, in runs with the sizes and settings that those need.
func TestKnownFindingsHideOnlyTheirOwnBug(t *testing.T) {
	staleReads := func(when func(*Server) bool) mistake {
		return mistake{make: func(s *Server) sim.Machine {
			if when(s) {
				s.wrap = func(n *raft.RawNode) library { return impatient{n} }
			}
			return s
		}}
	}
	for scenario, planted := range map[string]mistake{
		"dense-leases":  staleReads(func(*Server) bool { return true }),
		"dense-members": staleReads(func(s *Server) bool { return s.cfg.singleVoter }),
	} {
		healthy := Table.Must("etcdraft/" + scenario)
		runner := scenarios.NewRunner(scenarios.Hosting(*healthy, planted.mistaken(healthy.System)))
		known, reported := 0, 0
		for seed := range uint64(40) {
			if r := runner.Run(seed+1, scenarios.Options{NoDigest: true}); r.Known != nil {
				known++
			} else if r.ID() == "dual-serve" {
				reported++
			}
		}
		// Some of these runs do meet the known bug first.
		if t.Logf("%s: %d reported, %d known", scenario, reported, known); reported <= 2*known {
			t.Error("want most stale reads to be reported")
		}
	}
}

func TestLeadingATermTwiceIsKnown(t *testing.T) {
	if r := Table.Must("etcdraft/aimed-members").Run(342, scenarios.Options{}); r.Known == nil ||
		r.Known.ID != "log-matching" {
		t.Errorf("known: %v, violations: %v", r.Known, r.Violations)
	}
}

func TestOvertakenChangeIsKnown(t *testing.T) {
	r := Table.Must("etcdraft/dense-members").Run(1002073, scenarios.Options{})
	if r.Known == nil || r.Known.Reason != overtakenChange {
		t.Errorf("known: %v, violations: %v", r.Known, r.Violations)
	}
}

func TestFormerFalseAlarmsAreClean(t *testing.T) {
	for _, test := range []struct {
		scenario string
		seed     uint64
		why      string
	}{
		{"etcdraft/members", 701479, "a follower answers through a leader that has not applied the last change"},
		{"etcdraft/late", 1000021, "a voter passes two terms in one Ready, so its view never shows the first vote"},
		{"etcdraft/members", 2000477, "a transfer waits for a server beyond a partition"},
		{"etcdraft/members", 701730, "a client asks three removed servers in a row"},
	} {
		if r := Table.Must(test.scenario).Run(test.seed, scenarios.Options{}); r.ID() != scenarios.Clean {
			t.Errorf("%s: %v", test.why, r.Violations)
		}
	}
}
