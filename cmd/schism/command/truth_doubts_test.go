//go:build expensive && linux

package command_test

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"schism/cmd/schism/command/testdata/truth"
	"schism/scenarios"
	"schism/scenarios/services"
	"schism/scenarios/tool"
)

// The property accepts several verdicts for these subjects. This test requires the best one, and its explanation.
func TestDoubtsAreJudgedBothWaysOrCounted(t *testing.T) {
	const (
		restart        = "4s crash n1\n5s restart n1"
		refusedRemoval = "1s crash n1\n1100ms provoke n2 remove\n2s restart n1"
		likeAnError    = "500 " + truth.TryLater
	)
	one := []int{1}
	queue := services.Workload{Level: "total-queue"}
	deletes := services.Workload{Operations: []string{"read", "read", "write", "delete"}}
	for _, tt := range []struct {
		name string
		subject
		flag, want string
	}{
		{"an error after a restart looks like absence", subject{Sizes: one, Script: restart, Absent: likeAnError,
			Switches: truth.Switches{Mistake: truth.RecoversSlowly, After: truth.Crash}, Workload: deletes,
			HasAnswered: true}, "", `: valid$`},
		{"a loss rests on such a reply", subject{Sizes: one, Script: restart, Absent: likeAnError, Workload: queue,
			Switches: truth.Switches{Model: "queue", Mistake: truth.Forgets, After: truth.Crash}, HasAnswered: true},
			"", `does the reply "500 try later" always mean that there is no value.*: unknown$`},
		{"a violation needs no such reply", subject{Absent: likeAnError, Workload: deletes, Copies: true,
			ReadsCopy: true, CopyMistake: truth.Quotes}, "", `linearizability.*: invalid$`},
		{"two leaders outlast the clients", subject{HasRival: true, LeaderOverlap: 5 * time.Minute}, "-rivalry=1h",
			`leader-overlap.*: invalid$`},
		{"a copy is slow", subject{Copies: true}, "-second-copies-every=150s",
			`the servers converge slowly.* of local reads.*: valid$`},
		{"a refused removal", subject{Copies: true, ChangesMembers: true, Script: refusedRemoval}, "",
			`has left in doubt: n2 in 1 run .*never a value: n2 in 1 run, n3 in 1 run .*: valid$`},
		{"an outdated copy after it", subject{Copies: true, ChangesMembers: true, Script: refusedRemoval},
			"-second-copies-every=1h", `can the operator's request remove take effect after .*: unknown$`},
		{"a removal", subject{ChangesMembers: true, Script: "1s provoke n2 remove"}, "",
			`servers that were removed: n2 in 1 run .*: valid$`},
		{"followers refuse only dequeues", subject{Switches: truth.Switches{Model: "queue"}, Workload: queue,
			Forwards: true}, "", `would have shown: 1 of 1 .*: valid$`},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := tt.withDefaults()
			c := clusterOf(s)
			c.Server.Args = append(c.Server.Args, strings.Fields(tt.flag)...)
			y := c.System(t)
			y.Trial = nil // it would report the outdated copy
			scenario := scenarios.Hosting(scenarios.Scenario{Name: "store/scripted", Servers: s.Sizes[0], Clients: 4,
				Plan: scenarios.Scripted(s.Script), HealAt: 5 * time.Second}, y)

			r := scenarios.HuntAll(t.Context(), []*scenarios.Scenario{scenario},
				scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 1}})
			text := r.Result(tool.ResultOptions{}).Text()
			if !regexp.MustCompile(tt.want).MatchString(strings.Join(strings.Fields(text), " ")) {
				t.Errorf("want %s in\n%s", tt.want, text)
			}
			if r.Unknown > 0 && r.Audits.Histories > 0 {
				t.Errorf("despite the question, %s", r.Audits)
			}
		})
	}
}

func TestQueueThatIsEmptyTooEarlyHasAVerdict(t *testing.T) {
	s := subject{Switches: truth.Switches{Model: "queue", Mistake: truth.ReadsStale},
		Workload: services.Workload{PerClient: []int{12}, Promises: []services.Promise{{UpTo: services.NoFaults},
			{UpTo: services.DiskErrors, Level: "total-queue"}}}}.withDefaults()
	scenario := scenarios.Table(scenarios.Usual("store", machineSystem(s))).Must("store/late-crash")
	if r := scenario.Run(112, scenarios.Options{}); r.ID() != scenarios.Clean {
		t.Errorf("got %s: %s", r.ID(), r.Reasons())
	}
}

func TestPositionsHaveAVerdictWithMayLose(t *testing.T) {
	s := subject{Switches: truth.Switches{Model: "log", GivesPositions: true}, Script: "3s crash n1\n4s restart n1",
		Workload: services.Workload{UniquePositions: true,
			Promises: []services.Promise{{UpTo: services.DiskErrors, MayLose: lateFlush}}}}.withDefaults()
	checkVerdicts(t, 1, func(chance) (*subject, scenarios.System, string) {
		return s, machineSystem(s), machineExit
	}).require(t, "kept: valid")
}
