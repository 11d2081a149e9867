//go:build expensive

package audit

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/raftkv"
	"schism/scenarios/internal/builtin/zabzk"
	"schism/sim"
)

// TestServersComeIntoEveryState: a schedule can wait for each state, and a server reaches it in one of a few runs.
func TestServersComeIntoEveryState(t *testing.T) {
	raft := []string{"raft/kv/crash-storm", "etcd/move-leader", "etcd/member-replace"}
	zab := []string{"zab/zk/crash-storm", "zab/zk/reconfig"}
	for _, c := range []struct {
		scenarios, states []string
	}{
		{raft, raftkv.RaftSwarm.States}, {zab, zabzk.ZabSwarm.States},
		{raft, []string{sim.StateWritePending, sim.StateSyncPending, sim.StateSendPending}},
	} {
		for _, state := range c.states {
			if !comesInto(state, c.scenarios) {
				t.Errorf("no server reaches the state %s", state)
			}
		}
	}
}

// comesInto reports whether a server reaches the state in one of a few runs.
func comesInto(state string, names []string) bool {
	for _, name := range names {
		s := scenarios.Must(name)
		r := harness.NewRunner(s)
		for seed := uint64(1); seed <= 3; seed++ {
			schedule := append(s.Schedule(seed), nemesis.Entry{When: sim.Trigger{State: state},
				Do: nemesis.Provoke{Target: nemesis.All, What: "nothing"}})
			for _, f := range r.RunWith(sim.NewSeeded(seed), schedule, harness.Options{}).Applied {
				if f.What.String() == "provoke all nothing" {
					return true
				}
			}
		}
	}
	return false
}

// TestCasesWithImpossibleFaultsFail: the error names the place in the whole file, also for hosted systems. A case whose
// schedule was changed in memory fails when it runs.
func TestCasesWithImpossibleFaultsFail(t *testing.T) {
	c, err := harness.CaseOf(scenarios.Must("raft/kv/calm"), 1)
	if err != nil {
		t.Fatal(err)
	}
	const head = "-- schedule --\n"
	line := strings.Count(strings.Split(string(c.Text()), head)[0], "\n") + 2
	for entry, want := range map[string]string{
		"0s when dreaming on n1 crash n1":            `column 9: unknown state "dreaming"`,
		"0s when candidat on n1 crash n1":            `column 9: unknown state "candidat"; did you mean candidate`,
		"0s provoke n1 snapshoot":                    `column 15: unknown provocation "snapshoot"; did you mean`,
		"0s before 2s provoke n1 snapshoots":         `column 25: unknown provocation`,
		"1s crash n9":                                `column 10: there is no n9: the run has 5 servers`,
		"1s after leader-electd crash n1":            `column 10: unknown mark "leader-electd"; did you mean`,
		"1s rule drop AppendEntry from n1 to n2":     `column 14: unknown message "AppendEntry"`,
		"-1s crash n1":                               `column 1: a time before the start of the run`,
		"100h crash n1":                              `column 1: longer than a run can be`,
		"1s cut n2 -> n2":                            `column 14: a link from n2 to itself`,
		"1s split {n1 n2} | {n2 n3}":                 `column 21: n2 is in two groups`,
		"1s rule drop AppendEntries from n1 to nine": `column 39: want a node, not "nine"`,
	} {
		_, err := scenarios.ParseCase([]byte(strings.Replace(string(c.Text()), head, head+entry+"\n", 1)))
		if want := fmt.Sprintf("line %d, %s", line, want); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: the error is %v, want %s", entry, err, want)
		}
		schedule, err := nemesis.ParseSchedule(entry)
		if err != nil {
			continue
		}
		changed := *c
		changed.Schedule = schedule
		_, reason, _ := strings.Cut(want, ": ")
		if _, err := changed.Run(harness.Options{}); err == nil || !strings.Contains(err.Error(), reason) {
			t.Errorf("%s: the error of the run is %v, want %s", entry, err, reason)
		}
	}
}

// TestProtocolsListTheirNames: the lists of marks and of kinds of messages have all those in the sources.
func TestProtocolsListTheirNames(t *testing.T) {
	mark := regexp.MustCompile(`\.Mark\("([\w-]+)"\)`)
	kind := regexp.MustCompile(`(?s)\) Kind\(\) string \{(.*?)\}\n`)
	word := regexp.MustCompile(`"(\w+)"`)
	for pattern, scenario := range map[string]string{"raft": "raft/kv/calm", "zab": "zab/zk/calm"} {
		found := 0
		p := scenarios.Must(scenario).System.Protocol
		check := func(list []string, name string) {
			if found++; !slices.Contains(list, name) {
				t.Errorf("%s: %s is not in the list", scenario, name)
			}
		}
		files, _ := filepath.Glob("../../../../" + pattern + "/*.go")
		inner, _ := filepath.Glob("../../../../" + pattern + "/*/*.go")
		for _, file := range append(files, inner...) {
			source, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			if strings.HasSuffix(file, "_test.go") {
				continue
			}
			for _, m := range mark.FindAllStringSubmatch(string(source), -1) {
				check(p.MarkNames, m[1])
			}
			for _, body := range kind.FindAllStringSubmatch(string(source), -1) {
				for _, m := range word.FindAllStringSubmatch(body[1], -1) {
					check(p.MessageKinds, m[1])
				}
			}
		}
		if found < 30 {
			t.Errorf("%s: found %d names only", scenario, found)
		}
	}
}
