package extreme

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"schism/checker/model"
	"schism/nemesis"
	"schism/scenarios/internal/clients/promise"
	"schism/sim"
)

// answers is a chooser that gives the listed indexes, and then 0.
type answers struct {
	sim.Chooser
	list []int
}

func (a *answers) Index(sim.Key, int) (i int) {
	if len(a.list) > 0 {
		i, a.list = a.list[0], a.list[1:]
	}
	return i
}

func TestConditionsLastUntilTheRecovery(t *testing.T) {
	// The choices are the condition, the server, whether the plan selects another, and the degree.
	disk, start := []int{6, 0, 1, 1}, []int{9, 0, 1, 0}
	const slow = "stall goroutine n1 starting 4s at 25% for 160ms"
	for _, tt := range []struct {
		name       string
		choices    []int
		plan, want string
	}{
		{"the absent server", disk, "2s crash n2; 12s recover",
			"200ms disk n2 sync 1ms..4s; 2s crash n2; 8s disk n2 sync 1ms..1s; 11s reset disk n2; 12s recover"},
		{"resets", disk, "2s reset disk n2; 3s reset disk all; 9s recover",
			"200ms disk n1 sync 1ms..4s; 2s reset disk n2; 3s reset disk all; 3.001s disk n1 sync 1ms..4s; " +
				"8s disk n1 sync 1ms..1s; 9s recover; 9.001s disk n1 sync 1ms..1s; 11s reset disk n1"},
		{"a disk fault of the plan", disk, "7s stall disk n1; 9s reset disk n1",
			"200ms disk n1 sync 1ms..4s; 7s stall disk n1; 9s reset disk n1; 9.001s disk n1 sync 1ms..1s; " +
				"11s reset disk n1"},
		{"a milder fault", disk, "1s disk all sync 80ms",
			"200ms disk n1 sync 1ms..4s; 1s disk all sync 80ms; 1.001s disk n1 sync 1ms..4s; " +
				"8s disk n1 sync 1ms..1s; 11s reset disk n1"},
		{"no recovery", start, "9s heal", "0s " + slow + "; 9s heal; 12s recover"},
		{"a core", start, "9s core {n1 n2}", "0s " + slow + "; 9s core {n1 n2}"},
		{"early recoveries", start, "1s when started recover; 5s recover; 12s recover",
			"1s when started recover; 1.001s when started before 12s " + slow + "; 0s " + slow +
				"; 5s recover; 5.001s " + slow + "; 12s recover"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			plan, err := nemesis.ParseSchedule(strings.ReplaceAll(tt.plan, ";", "\n"))
			if err != nil {
				t.Fatal(err)
			}
			drawn, _ := Draw(&answers{list: tt.choices}, sim.Key{}, Run{Schedule: plan, HealAt: 12 * time.Second,
				Servers: []sim.NodeID{sim.Server(1), sim.Server(2), sim.Server(3)}, TimeScale: 1, HasStarts: true})
			if got := strings.ReplaceAll(strings.TrimSpace(drawn.String()), "\n", "; "); got != tt.want {
				t.Errorf("got  %s\nwant %s", got, tt.want)
			}
		})
	}
}

func TestOneUpdateGetsTheLargeValue(t *testing.T) {
	for _, tt := range []struct {
		model    string
		limit    int
		op, want string
	}{
		{"kv", 1 << 20, "write x 1.2~16B", "write large 1.2~307200B"},
		{"kv", 1000, "append x 1.2_", "append large 1.2~1000B"},
		{"kv", 16, "write x 1.2~16B", "write x 1.2~16B"},
		{"kv", 1 << 20, "cas x 1.1 1.2", "cas x 1.1 1.2"},
		{"queue", 1 << 20, "enqueue x 1.2", "enqueue x 1.2~307200B"},
		{"log", 1 << 20, "append x 1.2", "append x 1.2~71680B"},
		{"list-append", 1 << 20, "txn read x append y 1.2.2", "txn read x append y 1.2.2~71680B"},
		{"counter", 0, "add x 3", "add x 3"},
	} {
		t.Run(fmt.Sprint(tt.model, " ", tt.op), func(t *testing.T) {
			w := &promise.Workload{Model: tt.model,
				Inputs: promise.Inputs{ValueSizes: []int{16}, MaxValueSize: tt.limit}}
			v := Value{size: mediumSize, skipped: 1}
			for i, want := range []string{tt.op, tt.want, tt.op} {
				r, err := model.ParseRequest(tt.op)
				v.Offer(w, &r)
				if err != nil || r.String() != want || IsLarge(w, r) != (want != tt.op) {
					t.Errorf("operation %d is %v, want %s; error: %v", i+1, r, want, err)
				}
			}
		})
	}
}
