package systemtest

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/nemesis"
	"schism/raft/kvapi"
	"schism/raft/kvserver"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/raftkv"
	"schism/sim"
	"schism/zab/zkapi"
	"schism/zab/zkserver"
)

// This file recomputes the sentences of a timeline from the history, and from the servers themselves.

// eyewitness records what leaders have done in a run. It shares no code with the narrator.
type eyewitness struct {
	// leading holds a text such as "n1 leads 2" for each leader, and since lists the times at which each has begun.
	leading map[sim.NodeID]string
	since   map[string][]sim.Time
	// committed holds a text such as "x 1" for each value that the store of a leader has had.
	committed map[string]bool
}

func newEyewitness() *eyewitness {
	return &eyewitness{map[sim.NodeID]string{}, map[string][]sim.Time{}, map[string]bool{}}
}

func (w *eyewitness) Observe(_ sim.View, s *sim.StepInfo) error {
	claim := ""
	if server, ok := s.Machine.(sim.Leader); ok {
		if reign, leads := server.Reign(); leads {
			claim = fmt.Sprint(s.Node, " leads ", reign)
			w.committed["x "+valueOf(s.Machine, "x")] = true
			w.committed["y "+valueOf(s.Machine, "y")] = true
		}
	}
	if claim != w.leading[s.Node] {
		w.since[claim] = append(w.since[claim], s.At)
		w.leading[s.Node] = claim
	}
	return nil
}

func valueOf(m sim.Machine, key string) string {
	if d, ok := m.(raftkv.RaftDecorator); ok {
		m = d.Decorated()
	}
	if server, ok := m.(*zkserver.Server); ok {
		return server.Tree().Read(&zkapi.Op{Kind: zkapi.GetData, Path: "/" + key}, nil).Data
	}
	found := m.(*kvserver.Server).Store().Read(&kvapi.Op{Kind: kvapi.Range, Span: kvapi.Span{Key: key}}).KVs
	if len(found) == 0 {
		return ""
	}
	return found[0].Value
}

// writeText matches a quoted write of a runbook. Its value is unique.
const writeText = `"(?:put |set /|create /)([xy] \d+)"`

// claim is a kind of sentence, with the condition under which it is true. parts are the groups of the pattern.
type claim struct {
	pattern *regexp.Regexp
	holds   func(m harness.TimelineEvent, parts []string) bool
}

// claims returns the kinds of sentences that can be recomputed for the run r, which w has seen.
func (w *eyewitness) claims(r *scenarios.Report) []claim {
	type moment = harness.TimelineEvent
	isCommitted := func(_ moment, parts []string) bool { return w.committed[parts[0]] }
	isLaterAcknowledged := func(m moment) bool { return r.History[m.Op-1].Outcome == sim.OK }
	return []claim{
		{regexp.MustCompile(writeText + `.* was never committed`), func(m moment, parts []string) bool {
			return !isCommitted(m, parts) && !isLaterAcknowledged(m)
		}},
		{regexp.MustCompile(`commits ` + writeText + ` after all`), func(m moment, _ []string) bool {
			return r.History[m.Op-1].Outcome == sim.Unknown && r.History[m.Op-1].Return <= m.At
		}},
		{regexp.MustCompile(`^(n\d) leads \w+ (\d+)`), func(m moment, parts []string) bool {
			return slices.Contains(w.since[parts[0]+" leads "+parts[1]], m.At)
		}},
		{regexp.MustCompile(`^(c\d) (?:asks n\d|calls): `), func(m moment, parts []string) bool {
			op := r.History[m.Op-1]
			return op.Client.String() == parts[0] && op.Call == m.At
		}},
		{regexp.MustCompile(`^(c\d) gets the answer to `), func(m moment, parts []string) bool {
			op := r.History[m.Op-1]
			return op.Client.String() == parts[0] && op.Return == m.At && op.Outcome == sim.OK
		}},
		{regexp.MustCompile(`^c\d gives up .* may or may not take effect`), func(m moment, _ []string) bool {
			op := r.History[m.Op-1]
			return op.Return == m.At && op.Outcome == sim.Unknown
		}},
		{regexp.MustCompile(`^(.*)no leader .*the role is a guess`), func(m moment, parts []string) bool {
			hasRole := regexp.MustCompile(`leader|follower`).MatchString
			isItsCall := func(e nemesis.Entry) bool {
				text := e.Do.String()
				isRecent := sim.Time(e.When.After) <= m.At && m.At <= sim.Time(e.When.After+idleTime)
				return m.Kind == harness.MomentAsk && isRecent && strings.HasPrefix(text, "call ") && hasRole(text)
			}
			return hasRole(parts[0]) || slices.ContainsFunc(r.Schedule, isItsCall)
		}},
	}
}

// checkTimeline reports the sentences of the story r that are false. The probes begin at the time end.
func (w *eyewitness) checkTimeline(t *testing.T, r *scenarios.Report, end time.Duration) {
	for _, c := range w.claims(r) {
		for _, m := range r.Moments {
			if parts := c.pattern.FindStringSubmatch(m.Text); parts != nil && !c.holds(m, parts[1:]) {
				t.Errorf("this sentence is false: %v", m)
			}
		}
	}

	checkExpiries(t, r)
	for _, p := range r.JSON().Phases {
		if want := answersIn(r.History, p.From, min(p.To, end)); p.Succeeded+p.Late != want {
			t.Errorf("the phase from %v has %d answered writes, but the history has %d", p.From, p.Succeeded+p.Late,
				want)
		}
	}
}

// checkExpiries requires that a client has learned of a new expiry before each call that fails for that reason.
func checkExpiries(t *testing.T, r *scenarios.Report) {
	failed := map[sim.NodeID]int{}
	for _, op := range r.History {
		if !isExpiredCall(op) {
			continue
		}
		failed[op.Client]++

		told := 0
		for _, m := range r.Moments {
			isTold := strings.HasPrefix(m.Text, op.Client.String()+" learns that its session has expired")
			told += int(sim.Bit(isTold && m.At <= op.Return))
		}
		if told < failed[op.Client] {
			t.Errorf("%v, called at %v, has failed for an expiry that the timeline lacks", op.Input, op.Call)
		}
	}
}

// answersIn counts the answered writes that were called in a time, apart from refused changes of the membership.
func answersIn(history []sim.Op, from, to time.Duration) (count int) {
	previous := map[sim.NodeID]sim.Op{}
	for _, op := range history {
		set := previous[op.Client]
		previous[op.Client] = op
		if out, _ := set.Output.(*zkapi.Output); out != nil && out.Code == zkapi.NoNode && set.Return == op.Call {
			op.Call = set.Call // the first put of a key goes on with a create
		}
		if op.Outcome != sim.OK || op.Call < sim.Time(from) || op.Call >= sim.Time(to) {
			continue
		}
		switch in := op.Input.(type) {
		case *kvapi.Op:
			count += int(sim.Bit(in.Writes() && (in.Node == 0 || !isError(op))))
		case *zkapi.Op:
			goesOn := op.Output.(*zkapi.Output).Code == zkapi.NoNode && hasSequel(history, op)
			count += int(sim.Bit(in.Kind.Writes() && !goesOn && (in.Kind != zkapi.Reconfig || !isError(op))))
		}
	}
	return count
}

// hasSequel reports whether the client of op has called a create at its very return.
func hasSequel(history []sim.Op, op sim.Op) bool {
	return slices.ContainsFunc(history, func(next sim.Op) bool {
		return next.Client == op.Client && next.Call == op.Return && next.Input.(*zkapi.Op).Kind == zkapi.Create
	})
}
