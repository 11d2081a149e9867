package usual_test

import (
	"path"
	"slices"
	"testing"
	"time"

	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/internal/clients/maintenance"
	"schism/sim"
)

// withRequests returns the default scenarios of a program with the given requests. They are drawn, and never run.
func withRequests(assumes nemesis.Takes, requests ...maintenance.Request) scenarios.Table {
	y := scenarios.System{Sizes: []int{3}, Assumes: assumes, Service: scenarios.KV(1),
		Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return nil }}
	y.Protocol.Goroutines = true
	y.Protocol.Deployment.Operator = requests
	return scenarios.Usual("s", y)
}

var someRequests = maintenance.Requests{
	{Name: "add", Disrupts: true, Adds: true, Within: time.Second},
	{Name: "remove", Disrupts: true, Removes: true, Within: time.Second},
	{Name: "snapshot", Within: time.Second},
}

func TestDefaultScenariosSendRequests(t *testing.T) {
	for _, assumes := range []nemesis.Takes{0, nemesis.TakesProcesses} {
		plain := withRequests(assumes)
		for _, s := range withRequests(assumes, someRequests...) {
			title := path.Base(s.Name)
			if title == "every-line" { // its plan needs runs
				continue
			}
			sent := map[string]bool{}
			for seed := range uint64(40) {
				schedule := s.Schedule(seed)
				losesServers := slices.ContainsFunc(schedule, func(e nemesis.Entry) bool {
					_, isCore := e.Do.(nemesis.Core)
					return isCore
				})
				for _, e := range schedule {
					if r, ok := someRequests.Of(e.Do); ok {
						sent[r.Name] = true
						if e.When.After >= s.HealAt || r.Disrupts && losesServers {
							t.Errorf("%s seed %d has %v", s.Name, seed, e)
						}
					}
				}
				faults := someRequests.Faults(schedule)
				if faults.Takes()&assumes != 0 {
					t.Errorf("%s seed %d breaks an assumption:\n%v", s.Name, seed, faults)
				}
				if title == "new-leaders" && faults.String() != plain.Must(s.Name).Schedule(seed).String() {
					t.Errorf("%s seed %d has other faults than without requests", s.Name, seed)
				}
			}
			if sent["snapshot"] != (title != "calm") || title == "maintenance" && len(sent) != len(someRequests) {
				t.Errorf("%s sends %v", s.Name, sent)
			}
		}
	}
}

func TestFarBehindGetsItsSnapshots(t *testing.T) {
	s := withRequests(0, someRequests[2]).Must("s/far-behind")
	for seed := range uint64(10) {
		if schedule := s.Schedule(seed); len(schedule)-len(someRequests.Faults(schedule)) < 2 {
			t.Errorf("seed %d:\n%v", seed, schedule)
		}
	}
}

func TestUndoingFollowsItsRequest(t *testing.T) {
	pair := maintenance.Requests{
		{Name: "down", Disrupts: true, IsUndone: true, Within: time.Second},
		{Name: "up", Disrupts: true, Undoes: "down", Within: time.Second},
	}
	for _, title := range []string{"maintenance", "new-leaders"} {
		s := withRequests(0, pair...).Must("s/" + title)
		undone, isAimedAt := 0, false
		for seed := range uint64(40) {
			var sent []string
			for _, e := range s.Schedule(seed) {
				if r, ok := pair.Of(e.Do); ok {
					sent = append(sent, r.Name)
				}
				isAimedAt = isAimedAt || e.When.State == "up-in-flight"
			}
			if i := slices.Index(sent, "up"); i == 0 {
				t.Errorf("%s seed %d sends %v", s.Name, seed, sent)
			} else if i > 0 {
				undone++
			}
		}
		if undone == 0 || isAimedAt != (title == "maintenance") {
			t.Errorf("%s: %d runs undo the request; a fault waits for that: %t", s.Name, undone, isAimedAt)
		}
	}
}

func TestMaintenanceOftenSendsARequestForAServerThatIsAway(t *testing.T) {
	s := withRequests(0, maintenance.Request{Name: "transfer", Disrupts: true}).Must("s/maintenance")
	hits := 0
	for seed := range uint64(100) {
		var last nemesis.Entry
		for _, e := range s.Schedule(seed) {
			request, isRequest := e.Do.(nemesis.Provoke)
			absences := []string{"crash " + request.Target.String(), "isolate " + request.Target.String()}
			if isRequest && last.Do != nil && slices.Contains(absences, last.Do.String()) {
				hits++
				break
			}
			if !e.When.Waits() {
				last = e
			}
		}
	}
	if hits < 25 {
		t.Errorf("only %d of 100 runs have such a request", hits)
	}
}
