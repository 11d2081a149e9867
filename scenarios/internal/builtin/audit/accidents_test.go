//go:build expensive

package audit

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/raft"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/sim"
)

// suffer runs a scenario with another schedule, and returns the report with its story.
func suffer(t *testing.T, name, schedule string) (*harness.Report, string) {
	t.Helper()
	faults, err := nemesis.ParseSchedule(schedule)
	if err != nil {
		t.Fatal(err)
	}
	s := *scenarios.Must(name)
	s.Plan = nemesis.Script(faults)
	s.HealAt = faults[len(faults)-1].When.After
	r := s.Run(1, harness.Options{Story: true})
	return r, r.Story()
}

// TestDamagedLogsAreNotUsed: a server refuses to start, and says why, if there are valid records behind a damaged
// one, or if a file is missing that others rely on. It cannot notice that the end of its log is lost; the checks do.
func TestDamagedLogsAreNotUsed(t *testing.T) {
	for _, c := range []struct{ scenario, fault, violation, says string }{
		{"raft/kv/crash-storm", "rot n2 bits 1", harness.LivenessDown,
			"n2 stops by itself: start: raft-log-00000002 is corrupt at 189: frame checksum wrong"},
		{"raft/kv/crash-storm", "lose n2 file raft-snapshot", harness.LivenessDown,
			"n2 stops by itself: start: the log begins after 4, the snapshot ends at 0"},
		{"zab/zk/crash-storm", "lose n2 file *", harness.LivenessDown, "n2 stops by itself: start: the log begins"},
		{"raft/kv/crash-storm", "lose n2 file raft-log-*", raft.Durability, "were durable"},
		{"raft/kv/crash-storm", "lose n2 file raft-log-* bytes 200", raft.Durability, "were durable"},
	} {
		r, story := suffer(t, c.scenario, "6s crash n2\n6.1s "+c.fault+"\n7s restart n2\n12s recover")
		if r.ID() != c.violation || !strings.Contains(story, c.says) {
			t.Errorf("%s: %s, want %s and %q\n%s", c.fault, r.ID(), c.violation, c.says, story)
		}
	}
}

// TestFirewallsShowWhenALeaderFails: servers do not notice a firewall between them while their connections are open,
// but cannot elect another leader.
func TestFirewallsShowWhenALeaderFails(t *testing.T) {
	for schedule, want := range map[string]sim.Time{
		"3s heal\n5s crash leader\n12s recover":         sim.Time(6 * time.Second),
		"3s firewall all\n12s recover":                  0,
		"3s firewall all\n5s crash leader\n12s recover": sim.Time(14 * time.Second),
	} {
		r, story := suffer(t, "zab/zk/calm", schedule)
		var next sim.Time // when the second leader is there
		for _, m := range r.Moments[1:] {
			if m.Kind == harness.MomentLead {
				next = m.At
				break
			}
		}
		if next > want || next < want-sim.Time(2*time.Second) || r.ID() != harness.Clean {
			t.Errorf("%q: the next leader comes at %s, want it within 2s before %s\n%s", schedule, next, want, story)
		}
	}
}

// lostToRules counts the messages that rules have dropped, by kind.
type lostToRules map[string]int

func (l lostToRules) Trace(r *sim.Record) {
	if r.Lost == "rule" {
		l[r.Msg.Kind()]++
	}
}

// TestRulesForEntriesSpareOtherMessages: heartbeats and votes pass.
func TestRulesForEntriesSpareOtherMessages(t *testing.T) {
	faults, err := nemesis.ParseSchedule("2s rule drop * with entries from * to * for 3s\n12s recover")
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string][]string{
		"raft/kv/calm": {"AppendEntries"},
		"zab/zk/calm":  {"Propose"},
	} {
		s := *scenarios.Must(name)
		s.Plan, s.HealAt = nemesis.Script(faults), 12*time.Second
		lost := lostToRules{}
		r := s.Run(1, harness.Options{Trace: lost})
		if got := slices.Sorted(maps.Keys(lost)); !slices.Equal(got, want) || r.ID() != harness.Clean {
			t.Errorf("%s: %s, and the rule drops %v, want %v", name, r.ID(), lost, want)
		}
	}
}

// TestDeadServersStayAway: nothing is required of them, as long as the others are a quorum.
func TestDeadServersStayAway(t *testing.T) {
	faults, err := nemesis.ParseSchedule("3s crash leader forever\n4s restart n5\n12s recover")
	if err != nil {
		t.Fatal(err)
	}
	c := harness.DrawCase(scenarios.Must("raft/kv/calm"), 1, sim.NewSeeded(1))
	c.Schedule = faults
	r, err := c.Run(harness.Options{Story: true})
	if err != nil || r.ID() != harness.Clean || !strings.Contains(r.Story(), "restart n5: n5 was down forever") {
		t.Errorf("the restart of a dead server: %v, %s\n%s", err, r.ID(), r.Story())
	}
	r, story := suffer(t, "raft/kv/calm", "3s crash {n1 n2 n4} forever\n12s recover")
	if why := "n1, n2, n4 never start again, and the others are no quorum"; !strings.Contains(story, why) ||
		r.Verdict != checker.Unknown {
		t.Errorf("without a quorum: %s, want no verdict, since %s\n%s", r.Verdict, why, story)
	}
}
