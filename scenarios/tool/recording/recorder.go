package recording

import (
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/explain"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/observe/fates"
	"schism/scenarios/internal/observe/record"
	"schism/sim"
	"schism/sim/printable"
)

// Of runs a case and returns the recording of the run. It returns an error if the case cannot be run. Story, Trace and
// Watch of o are set here.
func Of(c *harness.Case, o harness.Options) (*Recording, error) {
	r, err := run(c, o)
	if err != nil {
		return nil, err
	}
	return &r.film, nil
}

// run runs a case, and returns the finished recorder.
func run(c *harness.Case, o harness.Options) (*recorder, error) {
	runner := c.Runner()
	r := &recorder{Record: record.New(nil), servers: c.Servers, words: map[string]int{},
		entries: map[*fates.Entry]int{}, states: c.Scenario.System.Protocol.States, replica: runner.Host.Replica,
		scenario: c.Scenario}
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
	r.logs = make([]fates.Server, c.Servers)
	r.tracker.LogOf = func(m sim.Machine) fates.Log { return r.replica(m) }
	r.tracker.TextOf = func(input any) string { return explain.InputText(r.scenario, input) }
	r.entry = runner.Host.Entry
	o.Story = true
	o.EveryOperation = true
	o.Trace = r
	o.Watch = r
	report, err := runner.RunCase(c, o)
	if err != nil {
		return nil, err
	}

	r.film.Doc = report.Scenario.Doc
	r.encode()
	r.conclude(c, report)
	r.addDetails(report)
	return r, nil
}

// recorder encodes the record of a run as a recording. It follows the logs by itself, since a page shows each entry on
// each server, also while that is down.
type recorder struct {
	*record.Record
	film     Recording
	scenario *harness.Scenario
	servers  int
	clients  int
	words    map[string]int
	tracker  fates.Tracker
	// entries holds the indexes in Recording.Entries, and logs the log of each server at its last State.
	entries map[*fates.Entry]int
	logs    []fates.Server
	states  []harness.State
	replica func(sim.Machine) checker.Replica
	entry   func(sim.Machine, checker.Position) (name, text string)
}

// Trace implements [sim.Tracer].
//
// If the first event is a violation, the world is never observed. The recording then has that event, and the servers in
// their initial states.
func (r *recorder) Trace(t *sim.Record) {
	r.Record.Trace(t)
	if t.Lost != "" || r.View == nil {
		return
	}

	r.tracker.Step(*r.View, t.StepInfo)
	for i := range r.servers { // a fault can stop or pause any of them
		if id := sim.Server(i + 1); id == t.Node || !classify.IsServer(t.Node) {
			r.server(id, t.Seq)
		}
	}
	for _, e := range r.film.Entries[len(r.film.Labels):] {
		name, text := "", e.Text
		if t.Machine != nil && classify.IsServer(t.Node) {
			name, text = r.entry(t.Machine, checker.Position(e.Position))
		}
		r.film.Labels = append(r.film.Labels, [2]string{printable.Text(name), printable.Text(text)})
	}
}

// encode adds the events, the lost messages and the cuts of the record.
func (r *recorder) encode() {
	f := &r.film
	all := &f.Events
	for _, e := range r.Events[1:] {
		kind, what := e.Kind.String(), e.Text
		if e.Action == nil && e.Kind != sim.Receive {
			what = strings.TrimPrefix(strings.TrimPrefix(what, kind), " ")
		}
		all.At = append(all.At, e.At)
		all.Node = append(all.Node, r.number(e.Node))
		all.Kind = append(all.Kind, r.word(kind))
		all.What = append(all.What, r.word(what))
		all.From = append(all.From, r.number(e.From))
		all.Cause = append(all.Cause, e.SentBy)
		for _, n := range e.Notes {
			f.Decisions = append(f.Decisions, Decision{e.Seq, r.word(n.Reason + " -> " + n.Decision)})
		}
	}

	for _, l := range r.Losses {
		f.Lost = append(f.Lost, Loss{At: l.At, From: r.number(l.From), To: r.number(l.To), Cause: l.SentBy,
			After: l.After, What: r.word(l.Text), Why: r.word(l.Why)})
	}

	var before []sim.Touch
	for _, now := range r.Situations {
		if slices.Equal(now.Cut, before) {
			continue
		}
		cuts := Cuts{Event: now.Seq, At: r.Events[now.Seq].At, Links: [][2]int{}}
		for _, link := range now.Cut {
			cuts.Links = append(cuts.Links, [2]int{r.number(link.From), r.number(link.To)})
		}
		f.Cuts = append(f.Cuts, cuts)
		before = now.Cut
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

// server records the state of a server if the event has changed it.
func (r *recorder) server(id sim.NodeID, event uint64) {
	place := id.Number() - 1
	all := r.film.States[place]
	before := &all[len(all)-1]
	now := State{Event: event, Up: r.View.Up(id), Paused: r.View.Paused(id), Reign: before.Reign}
	kept := r.log(id, &now)
	if now.Up {
		r.look(r.View.Machine(id), &now)
	} else {
		now.Committed = min(before.Committed, kept)
		now.Applied = min(before.Applied, kept)
		now.Unread = r.tracker.Unread>>place&1 != 0 && len(r.logs[place].Log) > 0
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
		b.Applied == a.Applied && slices.Equal(a.In, b.In) && b.Keep == a.Keep+len(a.Add) &&
		b.Unread == a.Unread
}

// look fills s with the state of a running server.
func (r *recorder) look(m sim.Machine, s *State) {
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
	if described, ok := replica.(checker.Described); ok {
		s.Follows = r.number(described.Follows())
	}
}

// log records how the log of a server has changed. It returns the last position that has not.
func (r *recorder) log(id sim.NodeID, s *State) uint64 {
	before, now := r.logs[id.Number()-1], r.tracker.Server(id)
	r.logs[id.Number()-1] = now
	kept := fates.Common(before.Log, now.Log)
	s.First = uint64(now.Compacted) + 1
	if now.Compacted >= before.Compacted { // or else entries are back that the recording has dropped
		s.Keep = max(0, kept-now.Compacted)
	}

	for _, i := range now.Log[now.Compacted+s.Keep:] {
		e := r.tracker.Entries[i]
		if _, isKnown := r.entries[e]; !isKnown {
			r.entries[e] = len(r.film.Entries)
			r.film.Entries = append(r.film.Entries,
				Entry{Position: uint64(e.Position), Reign: e.Reign, Text: printable.Text(e.Text)})
		}
		s.Add = append(s.Add, r.entries[e])
	}
	return uint64(kept)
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
	for _, e := range r.tracker.Entries {
		if i, ok := r.entries[e]; ok {
			f.Entries[i].Saved = e.Committed
		}
	}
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
