//go:build expensive && linux

package programs_test

import (
	"fmt"
	"regexp"
	"syscall"
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/programs"
)

func TestRaftRulesChangeNoEvent(t *testing.T) {
	with := usual(t, ruledRaft(""), "swarm").Run(1, scenarios.Options{})
	without := usual(t, raft(""), "swarm").Run(1, scenarios.Options{})
	if with.Digest != without.Digest || with.Verdict != checker.Valid {
		t.Errorf("the run is %s with the digest %v, want valid with %v", with.Verdict, with.Digest, without.Digest)
	}
}

func TestRaftRulesNameABugAlsoInATracedRun(t *testing.T) {
	c := ruledRaft("any-log-wins")
	c.Decoder = func(int) programs.Decoder {
		return func(data []byte, _ bool) programs.Decoded { return programs.Decoded{Size: len(data), Method: "Own"} }
	}
	s := usual(t, c, "swarm") // more than half of its runs break that rule first
	for seed := range uint64(40) {
		r := s.Run(seed+1, scenarios.Options{})
		if r.ID() != "raft:vote-up-to-date" {
			continue
		}
		traced := s.Run(r.Seed, scenarios.Options{Story: true})
		contains(t, fmt.Sprint(traced.Violations[0]), regexp.QuoteMeta(fmt.Sprint(r.Violations[0])))
		return
	}
	t.Error("no run has broken the rule on votes")
}

func TestTrialChecksTheNamesOfRaft(t *testing.T) {
	line := regexp.QuoteMeta(`Raft: &programs.Raft{Names: map[string]string{"lastLogIndex": "Index", ` +
		`"lastLogTerm": "LogTerm", "prevLogIndex": "Index", "prevLogTerm": "LogTerm"}},`)
	const seen = `Raft.AppendEntries {From Term Index LogTerm Commit Entries} -> {Term Commit OK}`
	unread := ruledRaft("").Raft
	unread.Names["AppendEntries"] = "Push"
	swapped := ruledRaft("").Raft
	swapped.Names["prevLogIndex"] = "LogTerm"
	swapped.Names["prevLogTerm"] = "Index"
	for _, tt := range []struct {
		name string
		raft *programs.Raft
		want string
	}{
		{"right", ruledRaft("").Raft, `^\[\] <nil>$`},
		{"off", nil, `add this field.*` + line + `\] <nil>$`},
		{"missing", &programs.Raft{}, `^\[\] .*no message has a field for lastLogIndex.*` + seen + `.*` + line},
		{"no method", unread, `^\[\] .*a separate method for each kind.*remove Cluster.Raft`},
		{"wrong", swapped, `^\[Check Raft.Names first.*` + seen + `.* <nil>$`},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c := raft("")
			c.Raft = tt.raft
			s := usual(t, c, "calm")
			warnings, err := s.System.Trial(s)
			contains(t, fmt.Sprint(warnings, err), "(?s)"+tt.want)
		})
	}
}

// BenchmarkRaftRules makes each run with and without the rules, and compares the CPU times, those of the servers
// included.
func BenchmarkRaftRules(b *testing.B) {
	both := []*scenarios.Scenario{usual(b, raft(""), "swarm"), usual(b, ruledRaft(""), "swarm")}
	cpu := func() (ms float64) {
		for _, who := range []int{syscall.RUSAGE_SELF, syscall.RUSAGE_CHILDREN} {
			var u syscall.Rusage
			if err := syscall.Getrusage(who, &u); err != nil {
				b.Fatal(err)
			}
			ms += float64(u.Utime.Nano()+u.Stime.Nano()) / 1e6
		}
		return ms
	}

	var used [2]float64
	for seed := uint64(1); b.Loop(); seed++ {
		for turn := range uint64(2) {
			i := (seed + turn) % 2
			before := cpu()
			both[i].Run(seed, scenarios.Options{})
			used[i] += cpu() - before
		}
	}
	b.ReportMetric(used[0]/float64(b.N), "cpu-ms/run")
	b.ReportMetric(100*(used[1]/used[0]-1), "%-added")
}
