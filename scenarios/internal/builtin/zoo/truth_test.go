package zoo

import (
	"cmp"
	"fmt"
	"math/bits"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/checker/reference"
	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/forced"
	"schism/sim"
)

// step is an event with the state of the world after it, as an auditor records it.
type step struct {
	seq        uint64
	at, sent   sim.Time
	node, from sim.NodeID
	// text is the event as a trace prints it, with its decisions and effects.
	text, message string
	leads         bool
	reign         sim.Reign
	// sentBy is the step that sent the message. again is set if the node has received it from that step before.
	sentBy uint64
	again  bool
	// wrote is set if the step has changed a file. replies lists its messages that have reached the node from.
	wrote   bool
	replies []string
	// last, committed and applied are the positions of the node.
	last, committed, applied checker.Position
	// deaf lists the servers that the node cannot hear, reached those in contact with it, and holders those with the
	// entry at committed.
	deaf, reached, holders []sim.NodeID
	// lost counts the messages that were lost in the outages that this fault began.
	lost int
	// members is the last committed membership.
	members checker.Membership
	// lists holds the memberships of the servers in reached, if they show their own.
	lists []checker.Membership
}

// voters counts the voters of m, and those of them that are among some. A voter turns some set into a quorum, or has a
// weight: with the weights 2 and 1, no quorum needs the second server, but it still votes.
func voters(m checker.Membership, some []sim.NodeID) (among, all int) {
	var voters checker.ServerSet
	for set := range m.Members() + 1 {
		for own := checker.ServerSet(1); own <= set; own <<= 1 {
			if m.Quorum(set) && !m.Quorum(set&^own) {
				voters |= own
			}
		}
	}
	if w, ok := m.(interface{ VoteOf(int) (group, weight int) }); ok {
		for i := range bits.Len64(uint64(m.Members())) {
			if _, weight := w.VoteOf(i); weight > 0 {
				voters |= 1 << i
			}
		}
	}
	for _, n := range some {
		among += int(voters >> (n.Number() - 1) & 1)
	}
	return among, voters.Len()
}

// isCount reports whether the words of a phrase such as "2 of 3 voters" count some servers rightly.
func (s *step) isCount(some []sim.NodeID, words []string) bool {
	if !strings.HasPrefix(words[2], "voter") {
		return is(len(some), words[0])
	}

	// A server counts by its own list, which may be behind the committed one or ahead of it.
	isCounted := func(list checker.Membership) bool {
		among, all := voters(list, some)
		return is(among, words[0]) && is(all, words[1])
	}
	if s.lists == nil {
		return isCounted(s.members)
	}
	return slices.ContainsFunc(s.lists, isCounted)
}

// auditor checks sentences against the trace of a run. It shares no code with the narrator and the slice.
type auditor struct {
	t       *testing.T
	view    sim.View
	replica checker.Adapter
	steps   []*step
	// began maps a cut link, or a node that is down, to the step that counts its losses.
	began map[sim.Touch]*step
	// crashes lists the nodes that have crashed since the last step of a node.
	crashes []sim.NodeID
	// checked counts the claims by pattern.
	checked map[string]int
	// membership returns the last committed membership, and membersAt holds it for each step.
	membership func() checker.Membership
	membersAt  map[uint64]checker.Membership
	// lists reads the membership of a server. It is nil unless the system is built in.
	lists forced.Protocol
}

func (a *auditor) Observe(v sim.View, s *sim.StepInfo) error {
	a.view = v
	a.membersAt[s.Seq] = a.membership()
	return nil
}

func (a *auditor) Trace(r *sim.Record) {
	if r.Lost != "" {
		place, counted := map[string]sim.Touch{"cut": {From: r.From, To: r.To}, "down": {From: r.To}}[r.Lost]
		if counted {
			a.began[place] = cmp.Or(a.began[place], new(step))
			a.began[place].lost++
		}
		return
	}
	s := &step{seq: r.Seq, at: r.At, node: r.Node, from: r.Event.From, text: string(r.AppendText(nil))}
	s.wrote = slices.ContainsFunc(r.Effects, func(f sim.Effect) bool {
		return slices.Contains([]sim.EffectKind{sim.EffectAppend, sim.EffectReplace, sim.EffectTruncate,
			sim.EffectRemove}, f.Kind)
	})
	a.steps = append(a.steps, s)
	switch r.Event.Kind {
	case sim.Crashed:
		a.crashes = append(a.crashes, r.Node)
		return
	case sim.Faulted:
		a.fault(s)
	case sim.Start:
		delete(a.began, sim.Touch{From: r.Node})
	case sim.Receive:
		s.message = r.Event.Msg.Kind() + " " + r.Event.Msg.String()
		s.sent = a.steps[r.SentBy].at
		if sender := a.steps[r.SentBy]; sender.from == s.node {
			sender.replies = append(sender.replies, s.message)
		}
		s.sentBy, s.again = r.SentBy, slices.ContainsFunc(a.steps[r.SentBy:len(a.steps)-1], func(o *step) bool {
			return o.node == s.node && o.sentBy == r.SentBy && o.message == s.message
		})
	}
	a.crashes = nil
	if r.Node != 0 && !r.Node.IsClient() && a.view != (sim.View{}) && !r.RefusesStart() {
		a.server(s, r.Machine)
	}
}

func (a *auditor) fault(s *step) {
	for _, n := range a.crashes {
		s.lost += cmp.Or(a.began[sim.Touch{From: n}], new(step)).lost
		a.began[sim.Touch{From: n}] = s
	}
	nodes := slices.Concat(a.view.Servers(), a.view.Clients())
	for _, from := range nodes {
		for _, to := range nodes {
			link := sim.Touch{From: from, To: to}
			if a.view.IsCut(from, to) {
				a.began[link] = cmp.Or(a.began[link], s)
			} else {
				delete(a.began, link)
			}
		}
	}
}

func (a *auditor) server(s *step, m sim.Machine) {
	for _, n := range a.view.Servers() {
		if a.view.IsCut(n, s.node) {
			s.deaf = append(s.deaf, n)
		} else if n == s.node || a.view.Up(n) && !a.view.LosesAll(s.node, n) && !a.view.LosesAll(n, s.node) {
			s.reached = append(s.reached, n)
		}
	}
	for _, n := range s.reached {
		if other := a.view.Machine(n); a.lists != nil && other != nil {
			s.lists = append(s.lists, a.lists.Membership(other))
		}
	}
	if l, ok := m.(sim.Leader); ok {
		s.reign, s.leads = l.Reign()
	}
	own := a.replica(m)
	if own == nil {
		return
	}
	s.last = own.LastPosition()
	s.committed = own.CommittedPosition()
	s.applied = own.AppliedPosition()
	_, want, _ := own.EntryAt(s.committed)
	for _, n := range a.view.Servers() {
		if other := a.replica(a.view.Machine(n)); other != nil && s.leads {
			if _, got, ok := other.EntryAt(s.committed); ok && got == want {
				s.holders = append(s.holders, n)
			}
		}
	}
}

// claim is a kind of phrase, with the condition under which it is true of a step.
type claim struct {
	pattern *regexp.Regexp
	holds   func(s *step, m []string) bool
}

func is[T any](value T, text string) bool { return strings.Trim(fmt.Sprint(value), "[]") == text }

var claims = []claim{
	{regexp.MustCompile(`(?:^|; |^n\d+:? )leads \w+ (\d+)`),
		func(s *step, m []string) bool { return s.leads && is(s.reign, m[1]) }},
	{regexp.MustCompile(`no longer leads`), func(s *step, _ []string) bool { return !s.leads }},
	{regexp.MustCompile(`appends (?:\d+…)?(\d+)`), func(s *step, m []string) bool { return is(s.last, m[1]) }},
	{regexp.MustCompile(`(?:commits|commits entry|learns that) (?:\d+…)?(\d+)`),
		func(s *step, m []string) bool { return is(s.committed, m[1]) }},
	{regexp.MustCompile(`(?:applies|applied up to) (?:\d+…)?(\d+)`),
		func(s *step, m []string) bool { return s.last == 0 || is(s.applied, m[1]) }},
	{regexp.MustCompile(`in the log of ([n\d ]+), (\d+) of (\d+) (\w+)`),
		func(s *step, m []string) bool { return !s.leads || is(s.holders, m[1]) && s.isCount(s.holders, m[2:]) }},
	{regexp.MustCompile(`is cut off from ([n\d ]+)`), func(s *step, m []string) bool { return is(s.deaf, m[1]) }},
	{regexp.MustCompile(`which reaches (\d+) of (\d+) (\w+)`),
		func(s *step, m []string) bool { return s.isCount(s.reached, m[1:]) }},
	{regexp.MustCompile(`(\d+) messages? \w+ lost`), func(s *step, m []string) bool { return is(s.lost, m[1]) }},
	{regexp.MustCompile(`receives from (\w+) (\w+)`),
		func(s *step, m []string) bool { return is(s.from, m[1]) && strings.HasPrefix(s.message, m[2]) }},
	{regexp.MustCompile(`\(a duplicate`), func(s *step, _ []string) bool { return s.again }},
	{regexp.MustCompile(`(?:\(|, )sent (\S+) earlier\)`),
		func(s *step, m []string) bool { return is(s.at.Sub(s.sent).Round(time.Millisecond), m[1]) }},
	{regexp.MustCompile(`(?:^|[;:] )([a-z](?:[\w {},'-]|:\d)+ -> [\w -]+)(?:;|$)`),
		func(s *step, m []string) bool {
			return s.node == 0 || s.node.IsClient() || strings.Contains(s.text, m[1])
		}},
	{regexp.MustCompile(`(?:calls|asks n\d+:) ([^;…]+)`),
		func(s *step, m []string) bool { return strings.Contains(s.text, "invoke "+m[1]) }},
	{regexp.MustCompile(`^c\d+ gives up`),
		func(s *step, _ []string) bool { return strings.Contains(s.text, "return unknown") }},
	{regexp.MustCompile(`writes nothing`), func(s *step, _ []string) bool { return !s.wrote }},
	{regexp.MustCompile(`(?:^|[;:] )replies ([A-Z][^;…]*)`), func(s *step, m []string) bool {
		return slices.ContainsFunc(s.replies, func(reply string) bool { return strings.HasPrefix(reply, m[1]) })
	}},
	{regexp.MustCompile(`it is not the leader`), func(s *step, _ []string) bool { return !s.leads }},
}

// sentence fails unless each claim in text is true of one of the steps.
func (a *auditor) sentence(text string, steps ...*step) {
	for _, c := range claims {
		for _, m := range c.pattern.FindAllStringSubmatch(text, -1) {
			a.checked[c.pattern.String()]++
			if !slices.ContainsFunc(steps, func(s *step) bool {
				return c.holds(s,
					m)
			}) {
				a.t.Errorf("%q in %q is not true of %+v", m[0], text, *steps[0])
			}
		}
	}
}

// event checks a sentence that begins with the node of one event, or is about a fault.
func (a *auditor) event(seq uint64, at sim.Time, text string) {
	s := a.steps[seq]
	want := s.node.String()
	if s.node == 0 {
		want = regexp.MustCompile(`Faulted (?:before \S+ )?(.*)`).FindStringSubmatch(s.text)[1]
	}
	inPercent := regexp.MustCompile(`\d+ppm`).ReplaceAllStringFunc(want, func(amount string) string {
		ppm, _ := strconv.ParseFloat(strings.TrimSuffix(amount, "ppm"), 64)
		return strconv.FormatFloat(ppm/1e4, 'f', -1, 64) + "%"
	})
	if s.at != at || !strings.Contains(text, inPercent) {
		a.t.Errorf("%q at %s is not about %s", text, at, s.text)
	}
	a.sentence(text, s)
}

// line checks that each node of a line received its message from one of its senders, and did what it says, as often.
func (a *auditor) line(l harness.SliceLine) {
	if l.Nodes == nil {
		a.event(l.Seq, l.At, l.Text)
		return
	}
	message, _, _ := strings.Cut(l.What, " (sent ")
	message, _, _ = strings.Cut(message, " (a duplicate")
	kind, _, _ := strings.Cut(message, " ")
	for _, n := range l.Nodes {
		var own []*step
		times := 0
		for _, s := range a.steps {
			if s.node != n || s.at < l.Since || s.at > l.Until {
				continue
			}
			if slices.Contains(l.Steps, s.seq) {
				own = append(own, s)
			}
			if (l.From == nil || slices.Contains(l.From, s.from)) && strings.Contains(s.text, kind) {
				times++
			}
		}
		received := slices.ContainsFunc(own, func(s *step) bool {
			return (l.From == nil || slices.Contains(l.From, s.from)) &&
				(s.message == "" || strings.HasPrefix(s.message, strings.TrimSuffix(message, "…")))
		})
		if !received || times < l.Times || a.steps[l.Seq].at != l.At || len(l.Nodes) > 1 && len(l.From) > 1 {
			a.t.Fatalf("%s has no such steps: %+v", n, l)
		}
		a.sentence(l.Text+"; "+l.What[len(message):], own...)
	}
}

// audit checks the story of a run and, if it fails, its explanation.
func audit(t *testing.T, s *harness.Scenario, seed uint64, checked map[string]int) {
	c := harness.DrawCase(s, seed, sim.NewSeeded(seed))
	runner := c.Runner()
	a := &auditor{t: t, replica: runner.Host.Replica, steps: []*step{{}}, began: map[sim.Touch]*step{},
		checked: checked, membersAt: map[uint64]checker.Membership{}, lists: s.System.Protocol.Deployment.Forced}
	a.membership = func() checker.Membership {
		if m := runner.Host.Run.Members(); m != nil {
			return m
		}
		return runner.Host.System().Members
	}
	r, err := runner.RunCase(c, harness.Options{Story: true, Trace: a, Watch: a})
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range a.steps {
		s.members = a.membersAt[s.seq]
	}
	for _, m := range r.Moments {
		a.event(m.Seq, m.At, m.Text)
	}
	if r.Verdict != checker.Invalid {
		return
	}
	causes := r.Causes()
	if _, found := reference.Find(r.ID()); !found || causes == nil || r.Violations[0].Seq == 0 {
		t.Fatalf("%v has no entry in the reference, no causes or no step", r.Violations[0])
	}
	const most = 8
	if len(causes.Cause) > most || len(causes.Cause) == 0 && r.Violation != nil {
		t.Errorf("the report opens with %d steps:\n%s", len(causes.Cause), r.Explained(causes))
	}
	for _, step := range causes.Cause {
		a.event(step.Seq, step.At, step.Text)
	}
	for _, l := range slices.Concat(causes.Lines, causes.Loop) {
		a.line(l)
	}
}

// auditMutants audits the failing run, and a run with a random seed, of n random mutants. It returns the number of
// claims of each kind.
func auditMutants(t *testing.T, n int) map[string]int {
	random := rand.New(rand.NewPCG(1, uint64(n)))
	all := failingMutants()
	checked := map[string]int{}
	all = slices.DeleteFunc(all, func(m failingMutant) bool {
		return slices.Contains(slowBugs, m.bug) || slices.Contains(m.finds, harness.Livelock)
	})
	for _, i := range random.Perm(len(all))[:min(n, len(all))] {
		for _, seed := range []uint64{all[i].seed, random.Uint64N(1e6)} {
			t.Run(all[i].name()+"/"+strconv.FormatUint(seed, 10), func(t *testing.T) {
				all[i].skipIfSlowToStudy(t)
				audit(t, all[i].scenario, seed, checked)
			})
		}
	}
	return checked
}

// For a sample of planted bugs, the statements in a report must match the events of its run.
func TestLinesAreTrue(t *testing.T) {
	if checked := auditMutants(t, 6); len(checked) < len(claims)/2 {
		t.Errorf("only these claims were checked: %v", checked)
	}
}
