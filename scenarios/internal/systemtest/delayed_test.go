package systemtest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/scenarios"
	"schism/sim"
)

func TestDelayedWorkIsNotBlamed(t *testing.T) {
	scripts := []string{
		"2s disk leader sync 1m blocking for 10s",
		"2s disk all sync 5s blocking for 6s",
		"2s disk all sync 20s; 4s reset disk all",
		"2s drag all 20s for 1s",
		"2s slow all 20s for 2s",
	}
	for _, scenario := range []string{"raft/kv/calm", "zab/zk/calm"} {
		for _, script := range scripts {
			t.Run(scenario+" "+script, func(t *testing.T) {
				r := scenarios.Must(scenario).WithFaults(script).Run(2, scenarios.Options{})
				if r.Verdict != checker.Valid {
					t.Error(r.Story())
				}
			})
		}
	}
}

// syncingServer answers each request after a sync. With hangs, it never answers again once a sync has been slow.
type syncingServer struct {
	hangs   bool
	waiting []*scenarios.Request[scenarios.KVOp]
	since   sim.Time
}

func (s *syncingServer) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	if r, ok := ev.Msg.(*scenarios.Request[scenarios.KVOp]); ok {
		if len(s.waiting) == 0 {
			s.since = now
			out.Sync(1)
		}
		s.waiting = append(s.waiting, r)
	}

	isStuck := s.hangs && now.Sub(s.since) > time.Second
	if ev.Kind == sim.Synced && !isStuck {
		for _, r := range s.waiting {
			out.Send(r.Client, r.Answer(""))
		}
		s.waiting = nil
	}
}

func TestHangAfterDelayedWorkIsFound(t *testing.T) {
	for _, sync := range []string{"3s", "10s", "20s", "1m", "5m"} {
		for _, hangs := range []bool{false, true} {
			t.Run(fmt.Sprint(sync, " ", hangs), func(t *testing.T) {
				service := scenarios.KV(1)
				service.Judge = nil
				table := scenarios.Table(scenarios.Usual("own", scenarios.System{Sizes: []int{1}, Service: service,
					Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return &syncingServer{hangs: hangs} }}))
				want := checker.Valid
				if sync == "5m" { // the client gives up its last probe before that sync ends
					want = checker.Unknown
				} else if hangs {
					want = checker.Invalid
				}

				r := table.Must("own/calm").WithFaults("1s disk n1 sync "+sync+" for 2s").Run(1, scenarios.Options{})
				if r.Verdict != want {
					t.Errorf("got %v, want %v: %s", r.Verdict, want, r.Reasons())
				}
			})
		}
	}
}

func TestRecoveryWithoutAWriteClaimsNoAnswers(t *testing.T) {
	s := tuned("zab/zk/calm", 3, idle).WithFaults("2s links all latency 60s for 1s")
	story := s.Run(1, scenarios.Options{Story: true}).Story()
	if strings.Contains(story, "every answer") || !strings.Contains(story, "no write has succeeded since") {
		t.Error(story)
	}
}
