package fields

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/raft"
	"schism/scenarios"
	"schism/sim"
)

// counter is a correct counter on Raft. It states the position of each answer, but shows no log.
type counter struct {
	*raft.Node
	sum     int
	waiting map[string]*scenarios.Request[string]
}

func amount(op string) int { return int(op[len(op)-1] - '0') }

func (m *counter) Raft() *raft.Node { return m.Node }

func (m *counter) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	if m.Handles(&ev) {
		m.Node.Step(now, ev, out)
	} else if r, ok := ev.Msg.(*scenarios.Request[string]); ok {
		entry := fmt.Sprintf("%v %d %s", r.Client, r.Number, r.Op)
		if _, _, ok := m.Propose([]byte(entry), out); ok {
			m.waiting[entry] = r
		} else {
			out.Send(r.Client, r.Refuse())
		}
	}
	for _, e := range m.NextCommitted(1 << 20) {
		if len(e.Data) > 0 {
			m.sum += amount(string(e.Data))
		}
		m.Applied(e.Index)
		if r := m.waiting[string(e.Data)]; r != nil {
			reply := r.Answer(m.sum)
			reply.At = checker.Position(e.Index)
			out.Send(r.Client, reply)
		}
	}
}

var spec = &checker.Spec[int, string, int]{
	Init: func() int { return 0 },
	Step: func(n int, in *string, out *int) (int, bool) {
		n += amount(*in)
		return n, out == nil || *out == n
	},
}

func counters() scenarios.System {
	return scenarios.System{
		Server: func(id sim.NodeID, servers []sim.NodeID) sim.Machine {
			return &counter{raft.New(raft.DefaultConfig(id, servers)), 0, map[string]*scenarios.Request[string]{}}
		},
		Service: scenarios.ServiceOf[string, int]{Judge: scenarios.Linearizable(spec), PerClient: 5,
			Op: func(pick func(int) int, _ string) string { return fmt.Sprint("add ", 1+pick(9)) }},
	}
}

// usual returns one of the default scenarios of y.
func usual(y scenarios.System, title string) *scenarios.Scenario {
	return scenarios.Table(scenarios.Usual("own", y)).Must("own/" + title)
}

// mentions reports whether one of the lines contains the text.
func mentions(lines []string, text string) bool {
	return slices.ContainsFunc(lines, func(line string) bool { return strings.Contains(line, text) })
}

func TestPositionWithoutALogIsACheckThatIsOff(t *testing.T) {
	r := usual(counters(), "calm").Run(1, scenarios.Options{})
	if r.Verdict != checker.Valid || !mentions(r.ChecksOff, "positions of answers") {
		t.Errorf("got %s with these checks off: %q", r.ID(), r.ChecksOff)
	}
}

func TestSplitBrainIgnoresPositionsWithoutALog(t *testing.T) {
	y := counters()
	replies := func(_, _ any) (checker.Reply, bool) { return checker.Reply{Position: 1}, true }
	y.Observers = func() []sim.Observer { return []sim.Observer{checker.NewSplitBrain(checker.Plain, replies)} }
	if r := usual(y, "calm").Run(1, scenarios.Options{}); r.Verdict != checker.Valid {
		t.Error(r.Story())
	}
}

func TestJudgeTakesTheHistoryOfAReport(t *testing.T) {
	r := usual(counters(), "calm").Run(1, scenarios.Options{})
	if again := checker.Judge(spec, r.History, checker.DefaultBudget); again.Verdict != checker.Valid {
		t.Error(again)
	}
}
