package recording

import (
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/observe/changes"
	"schism/scenarios/internal/observe/programio"
	"schism/sim"
	"schism/sim/printable"
)

// Of runs a case and returns the recording of the run. It returns an error if the case cannot be run. Story, Trace and
// Watch of o are set here.
func Of(c *harness.Case, o harness.Options) (*Recording, error) {
	r, _, err := record(c, o)
	if err != nil {
		return nil, err
	}
	return &r.film, nil
}

// record runs a case, and returns the finished recorder and the report of the run.
func record(c *harness.Case, o harness.Options) (*recorder, *harness.Report, error) {
	runner := c.Runner()
	r := &recorder{servers: c.Servers, words: map[string]int{}, entries: map[changes.Entry]int{},
		states: c.Scenario.System.Protocol.States, replica: runner.Host.Replica, scenario: c.Scenario}
	r.film = Recording{Format: Format, Scenario: c.Scenario.Name, Name: c.Name(), Seed: fmt.Sprint(c.Seed),
		Reign: c.Scenario.System.Protocol.Reign, Servers: c.Servers, Nodes: []string{""},
		States: make([][]State, c.Servers), Checks: []Check{}, Found: []Violation{}, Entries: []Entry{},
		Moments: []Moment{}, Ops: []Op{}, Cuts: []Cuts{}, Lost: []Loss{}, Schedule: []string{}, Needed: []Cause{}}
	if g := c.Guard; g != nil && g.Original != nil && g.Original.Seed != c.Seed {
		r.film.OriginalSeed = fmt.Sprint(g.Original.Seed)
	}
	for i := range c.Servers {
		r.film.Nodes = append(r.film.Nodes, sim.Server(i+1).String())
		r.film.States[i] = []State{{First: 1}}
	}
	r.clients = c.Scenario.Clients + c.Scenario.System.Protocol.Deployment.Operator.Senders(c.Servers)
	for i := range r.clients {
		r.film.Nodes = append(r.film.Nodes, sim.Client(i+1).String())
	}
	for _, id := range c.Scenario.System.Protocol.Deployment.Nodes() {
		r.film.Nodes = append(r.film.Nodes, id.String())
	}
	r.logs = make([]serverLog, c.Servers)
	details := &detailer{recorder: r, runner: runner, open: map[sim.NodeID]int{}}
	o.Story = true
	o.EveryOperation = true
	o.Trace = details
	o.Watch = r
	report, err := runner.RunCase(c, o)
	if err != nil {
		return nil, nil, err
	}

	r.film.PastViolations = o.PastViolations
	r.film.Doc = report.Scenario.Doc
	r.conclude(c, report)
	details.finish(report)
	return r, report, nil
}

// recorder is a tracer and an observer, which fills a recording.
type recorder struct {
	film     Recording
	scenario *harness.Scenario
	servers  int
	clients  int
	view     sim.View
	words    map[string]int
	entries  map[changes.Entry]int
	// made has, for each entry, the event after which a log had it for the first time.
	made    []uint64
	logs    []serverLog
	states  []harness.State
	replica func(sim.Machine) checker.Replica
}

// serverLog is the log of a server after its last State. The entries below first are compacted.
type serverLog struct {
	changes.Log
	first checker.Position
}

func (l *serverLog) held() []changes.Entry { return l.Between(l.first, l.Last()) }

// Observe implements [sim.Observer].
func (r *recorder) Observe(v sim.View, _ *sim.StepInfo) error {
	r.view = v
	return nil
}

// hasView reports whether r has observed the run. If the first event is a violation, it never does: the world traces
// that event, and the run ends. The recording then has the event, and the nodes in their initial states.
func (r *recorder) hasView() bool { return r.view != sim.View{} }

// Trace implements [sim.Tracer].
func (r *recorder) Trace(t *sim.Record) {
	if t.Lost != "" {
		r.film.Lost = append(r.film.Lost, Loss{At: t.At, From: r.number(t.From), To: r.number(t.To), Cause: t.SentBy,
			What: r.word(programio.Text(t.Msg)), Why: r.word(t.Lost)})
		return
	}
	e := &r.film.Events
	kind := t.Event.Kind.String()
	what := ""
	switch {
	case t.Action != nil:
		what = t.Action.String()
	case t.Event.Msg != nil:
		what = programio.Text(t.Event.Msg)
	default:
		what = strings.TrimPrefix(strings.TrimPrefix(t.Event.String(), kind), " ")
	}
	e.At, e.Node = append(e.At, t.At), append(e.Node, r.number(t.Node))
	e.Kind, e.What = append(e.Kind, r.word(kind)), append(e.What, r.word(what))
	e.From = append(e.From, r.number(t.Event.From))
	e.Cause = append(e.Cause, t.SentBy)
	switch {
	case !r.hasView():
		return
	case t.Action != nil:
		r.cuts(t)
	case classify.IsServer(t.Node):
		r.server(t.Node, t.Seq)
		return
	}
	for i := range r.servers { // a fault can stop or pause any of them
		r.server(sim.Server(i+1), t.Seq)
	}
}

// number returns the number of a node in the recording.
func (r *recorder) number(id sim.NodeID) int {
	if id.IsDependency() {
		return r.servers + r.clients + id.Number()
	}
	if id.IsClient() {
		return r.servers + id.Number()
	}
	return id.Number()
}

// word returns the index of a text in Recording.Words.
func (r *recorder) word(text string) int {
	i, ok := r.words[text]
	if !ok {
		i = len(r.film.Words)
		r.words[text] = i
		r.film.Words = append(r.film.Words, printable.Text(text))
	}
	return i
}

// cuts records which links are cut after a fault, if that has changed.
func (r *recorder) cuts(t *sim.Record) {
	now := Cuts{Event: t.Seq, At: t.At, Links: [][2]int{}}
	nodes := slices.Concat(r.view.Servers(), r.view.Clients(), r.view.Dependencies())
	for _, from := range nodes {
		for _, to := range nodes {
			if from != to && r.view.IsCut(from, to) {
				now.Links = append(now.Links, [2]int{r.number(from), r.number(to)})
			}
		}
	}
	var before [][2]int
	if n := len(r.film.Cuts); n > 0 {
		before = r.film.Cuts[n-1].Links
	}
	if !slices.Equal(before, now.Links) {
		r.film.Cuts = append(r.film.Cuts, now)
	}
}

// server records the state of a server if the event has changed it.
func (r *recorder) server(id sim.NodeID, event uint64) {
	place := id.Number() - 1
	all := r.film.States[place]
	before := &all[len(all)-1]
	now := State{Event: event, Up: r.view.Up(id), Paused: r.view.Paused(id), Reign: before.Reign,
		First: before.First, Keep: len(r.logs[place].held())}
	m := r.view.Machine(id)
	if m != nil {
		r.look(m, place, &now)
	}
	if !now.Up { // what is on its disk is still there
		now.Committed = before.Committed
		now.Applied = before.Applied
	}
	if same(before, &now) {
		return
	}
	r.film.States[place] = append(all, now)
}

// same reports whether a server has not changed from a to b.
func same(a, b *State) bool {
	return len(b.Add) == 0 && b.First == a.First && b.Up == a.Up && b.Paused == a.Paused && b.Leads == a.Leads &&
		b.Reign == a.Reign && b.Vote == a.Vote && b.Follows == a.Follows && b.Committed == a.Committed &&
		b.Applied == a.Applied && slices.Equal(a.In, b.In) && b.Keep == a.Keep+len(a.Add)
}

// look fills s with the state of a running server.
func (r *recorder) look(m sim.Machine, place int, s *State) {
	for i := range r.states {
		if state := &r.states[i]; state.Name != "" && state.In(m) {
			s.In = append(s.In, state.Name)
		}
	}
	if leader, ok := m.(sim.Leader); ok {
		s.Reign, s.Leads = leader.Reign()
	}
	replica := r.replica(m)
	if replica == nil {
		return
	}
	reign, vote := replica.Vote()
	s.Reign = max(s.Reign, reign)
	s.Vote = r.number(vote)
	s.Committed = uint64(replica.CommittedPosition())
	s.Applied = uint64(replica.AppliedPosition())
	described, _ := replica.(checker.Described)
	if described != nil {
		s.Follows = r.number(described.Follows())
	}
	r.log(replica, described, &r.logs[place], s)
	r.saved(&r.logs[place], s)
}

// log records how the log of a server has changed.
func (r *recorder) log(replica checker.Replica, described checker.Described, l *serverLog, s *State) {
	if replica.FirstPosition() < l.first { // compacted entries are back, which the recording has dropped
		l.Log = changes.Log{}
	}
	_, appended := l.Update(replica)
	l.first = replica.FirstPosition()
	held := l.held()
	s.First = uint64(l.first)
	s.Keep = max(0, len(held)-len(appended))
	for _, key := range held[s.Keep:] {
		i, known := r.entries[key]
		if !known {
			i = len(r.film.Entries)
			r.entries[key] = i
			e := Entry{Position: uint64(key.Position), Reign: key.Reign}
			if described != nil {
				e.Text = printable.Text(described.EntryText(key.Position))
			}
			r.film.Entries = append(r.film.Entries, e)
			r.made = append(r.made, s.Event)
		}
		s.Add = append(s.Add, i)
	}
}

// saved marks the entries that a server has just learnt to be committed.
func (r *recorder) saved(l *serverLog, s *State) {
	for _, key := range slices.Backward(l.Between(l.first, checker.Position(s.Committed))) {
		e := &r.film.Entries[r.entries[key]]
		if e.Saved != 0 {
			return
		}
		e.Saved = s.Event
	}
}

// conclude adds the results of the run: the verdict, the checks, the violations, the story and the operations.
func (r *recorder) conclude(c *harness.Case, report *harness.Report) {
	f := &r.film
	f.Digest, f.End, f.Verdict = report.Digest.String(), report.End, report.Verdict.String()
	for _, e := range c.Schedule {
		f.Schedule = append(f.Schedule, e.String())
	}
	f.Case = string(c.Text())
	for _, j := range report.Judgements {
		f.Checks = append(f.Checks, Check{j.Name, j.Verdict.String(), printable.Text(j.Reason),
			printable.Text(j.Explanation)})
	}
	for _, v := range report.Violations {
		f.Found = append(f.Found, Violation{v.ID, printable.Text(v.Detail), v.At, v.Seq, r.number(v.Node)})
	}
	f.Overview = harness.OverviewOf(report)
	f.Moments = r.moments(report)
	r.ops(report.History)
}

// moments returns the timeline of a report.
func (r *recorder) moments(report *harness.Report) []Moment {
	moments := []Moment{}
	for _, m := range report.Moments {
		moments = append(moments, Moment{m.At, r.number(m.Node), m.Kind, m.Op, printable.Text(m.Text), m.Seq})
	}
	return moments
}

var (
	_ sim.Tracer   = (*recorder)(nil)
	_ sim.Observer = (*recorder)(nil)
)
