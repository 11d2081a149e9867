package experiment

import (
	"strings"
	"testing"
	"time"

	"schism/nemesis"
	"schism/sim"
)

func TestPlanBecomesAScript(t *testing.T) {
	for _, tt := range []struct {
		name       string
		begin      time.Duration
		plan, want string
	}{
		{"one recovery", 0, "1s crash n1; 9s recover", "21s crash n1; 29s recover"},
		{"after a startup", time.Second, "3s restore n1 disk as of 2s", "22s restore n1 disk as of 21s; 28s recover"},
		{"the first leader", 0, "1s after leader-elected#1 before 5s crash leader", "21s crash leader; 29s recover"},
		{"the second leader", 0, "1s after leader-elected#2 heal",
			"1s after leader-elected#1 since 20s before 29s heal; 29s recover"},
		{"a turn", 0, "0s after closing-turn#1 crash n1", "29s recover"},
		{"a core", 0, "5s core {n1 n2}", "25s recover; 29s recover"},
		{"a core after damage", 0, "1s wipe n3; 9s core {n1 n2}", "21s wipe n3; 29s crash n3 forever; 29s recover"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			schedule, err := nemesis.ParseSchedule(strings.ReplaceAll(tt.plan, "; ", "\n"))
			if err != nil {
				t.Fatal(err)
			}
			p := Plan{Schedule: schedule, Servers: []sim.NodeID{sim.Server(1), sim.Server(2), sim.Server(3)},
				Begin: tt.begin, HealAt: 9 * time.Second, HasLeader: true}
			if got := p.StartingAt(20 * time.Second).String(); got != tt.want {
				t.Errorf("got %s, want %s", got, tt.want)
			}
		})
	}
}
