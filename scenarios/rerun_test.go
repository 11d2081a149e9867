package scenarios

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/expense"
	"schism/sim"
)

// replayer is a server that must apply its log again after a restart, one entry a second, before it answers.
type replayer struct {
	// entries is the length of the log. The next fields are numbers of applied entries, and 0 is never.
	entries                     int
	haltsAt, panicsAt, abortsAt int
	// A server with isDeaf answers nothing after a restart, but keeps applying new entries.
	isDeaf bool

	applied []checker.Decision
}

func (s *replayer) apply() {
	next := checker.Position(len(s.applied) + 1)
	s.applied = append(s.applied, checker.Decision{Kind: checker.Applied, Position: next})
}

func (s *replayer) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	request, isRequest := ev.Msg.(*Request[string])
	isBusy := s.isDeaf || len(s.applied) < s.entries
	switch {
	case ev.Kind == sim.Start && now < sim.Time(time.Second):
		s.isDeaf = false
		for range s.entries {
			s.apply()
		}
	case isRequest && !isBusy:
		out.Send(request.Client, request.Answer(""))
	case isBusy && (ev.Kind == sim.Start || ev.Kind == sim.Timeout):
		s.apply()
		if len(s.applied) == s.panicsAt {
			panic("the recovery has failed")
		}
		if len(s.applied) != s.haltsAt {
			out.SetTimer(0, time.Second, time.Second)
		}
	}
}

// aborter aborts a run for a replayer, as the host of a program does if it runs out of a resource.
type aborter struct{}

func (aborter) Observe(_ sim.View, st *sim.StepInfo) error {
	if s, ok := st.Machine.(*replayer); ok && s.abortsAt > 0 && len(s.applied) == s.abortsAt {
		return expense.Abort("no memory is left")
	}
	return nil
}

func TestAVerdictDescribesTheEndOfItsRerun(t *testing.T) {
	applied := func(m sim.Machine) []checker.Decision { return m.(*replayer).applied }
	const failed = `^invalid liveness-answer/stuck: .*`
	for _, tt := range []struct {
		name    string
		server  replayer
		want    string
		isStuck bool
	}{
		{"a slow recovery", replayer{entries: 25}, `^valid`, false},
		{"a panic after a slow recovery", replayer{entries: 30, panicsAt: 25},
			failed + `ends at 26.000000s with panic:\S+ at rerun_test.go:\d+.*the recovery has failed`, false},
		{"an abort", replayer{entries: 30, abortsAt: 25}, `^unknown.*no memory is left`, false},
		{"catching up", replayer{entries: 500},
			failed + `n1 is slow.* from entry \d+ to \d+ of 500.*raise System.Bounds`, false},
		{"catching up has ceased", replayer{entries: 500, haltsAt: 30}, failed + `has no success until`, true},
		{"new entries without answers", replayer{entries: 5, isDeaf: true}, failed, true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			r := Hosting(Scenario{Name: "replayer", Servers: 1, Clients: 2, Plan: Scripted("1s crash n1\n2s recover"),
				HealAt: 2 * time.Second}, System{
				Server: func(sim.NodeID, []sim.NodeID) sim.Machine {
					server := tt.server
					return &server
				},
				Decisions: checker.Decisions{Of: applied},
				Observers: func() []sim.Observer { return []sim.Observer{aborter{}} },
				Service:   ServiceOf[string, string]{Op: func(func(int) int, string) string { return "write" }},
			}).Run(1, Options{})

			got := describeVerdict(r)
			if !regexp.MustCompile("(?s)"+tt.want).MatchString(got) || strings.Contains(got, "is stuck") != tt.isStuck {
				t.Errorf("got %s\nwant %s, stuck: %v", got, tt.want, tt.isStuck)
			}
		})
	}
}

// deafWriter is a server that ignores all requests between two times.
type deafWriter struct{ from, until time.Duration }

func (s *deafWriter) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	request, isRequest := ev.Msg.(*Request[string])
	if isRequest && (now < sim.Time(s.from) || now >= sim.Time(s.until)) {
		out.Send(request.Client, request.Answer(""))
	}
}

// probingMachine has the methods of the default client that excusedClient keeps.
type probingMachine interface {
	sim.Machine
	Done() bool
	KeepWriting(succeeded func())
}

// excusedClient has an excuse for each single write that it gives up.
type excusedClient struct{ probingMachine }

func (excusedClient) SuspectsElection() bool { return true }

func TestAClusterThatNeverWritesAgainIsStuck(t *testing.T) {
	const stuck = `^invalid liveness-answer/stuck: .*it is stuck.*keeps writing without success`
	forever := deafWriter{time.Second, time.Hour}
	for _, tt := range []struct {
		name    string
		servers []deafWriter
		want    string
	}{
		{"no write after the recovery", []deafWriter{forever, forever}, stuck},
		{"only the first probes succeed", []deafWriter{{8 * time.Second, time.Hour}}, stuck},
		{"only the last probes fail", []deafWriter{{8 * time.Second, 40 * time.Second}}, `^valid`},
		{"a slow recovery", []deafWriter{{time.Second, 40 * time.Second}}, `^unknown`},
		{"only the first server recovers", []deafWriter{{time.Second, 40 * time.Second}, forever}, `^unknown`},
		{"only the second server recovers", []deafWriter{forever, {time.Second, 40 * time.Second}}, `^unknown`},
	} {
		t.Run(tt.name, func(t *testing.T) {
			plain := ServiceOf[string, string]{Op: func(func(int) int, string) string { return "write" }}
			service := plain
			service.PerClient = 1
			service.Client = func(id sim.NodeID, servers []sim.NodeID,
				script harness.Script[harness.Call[string], string, string]) sim.Machine {
				return excusedClient{plain.DefaultClient(id, servers, script).(probingMachine)}
			}
			r := Hosting(Scenario{Name: "deaf", Servers: len(tt.servers), Clients: 1, Plan: Scripted("2s recover"),
				HealAt: 2 * time.Second}, System{
				Server:  func(id sim.NodeID, _ []sim.NodeID) sim.Machine { return &tt.servers[id.Number()-1] },
				Service: service,
			}).Run(1, Options{})

			if got := describeVerdict(r); !regexp.MustCompile("(?s)" + tt.want).MatchString(got) {
				t.Errorf("got %s\nwant %s", got, tt.want)
			}
		})
	}
}

// describeVerdict returns the verdict of r with its first violation, or with its reasons.
func describeVerdict(r *Report) string {
	if len(r.Violations) == 0 {
		return fmt.Sprint(r.Verdict, " ", r.Reasons())
	}
	v := r.Violations[0]
	return fmt.Sprintf("%v %s/%s: %s", r.Verdict, v.ID, v.Subkind, v.Detail)
}
