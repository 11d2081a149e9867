package film

import (
	"errors"
	"fmt"
	"slices"
	"sort"
	"time"

	"schism/raft/kvserver"
	"schism/scenarios/internal/observe/fates"
	"schism/scenarios/tool/lesson/internal/cluster"
	"schism/sim"
	"schism/sim/printable"
	"schism/zab/zkapi"
	"schism/zab/zkserver"
)

// recorder is the tracer of a run. It also wraps the chooser, which draws the election timeouts.
type recorder struct {
	*Film
	sim.Chooser
	cluster *cluster.Cluster
	view    sim.View
	now     sim.Time
	// times holds the time of each event, and changes those at which a server or the network changed.
	times, changes []sim.Time
	// tracker follows the writes and the logs, and has the same indexes of entries. ops maps its writes to those of
	// visible clients, and commits is the number of its commits that the film has.
	tracker fates.Tracker
	ops     map[*fates.Write]*Op
	commits int
	// committed holds the first entry that was committed at each index.
	committed map[int]*Entry
	// sessions maps ZooKeeper's sessions to the names of their clients.
	sessions map[zkapi.SessionID]string
	// open holds the latest operation of each client.
	open []*Op
	// writes holds the committed writes of each record that took effect, in the order of their commits.
	writes map[string][]*Entry
	// groups are those of the latest split, and blocked is the latest result of countBlocked.
	groups  [][]sim.NodeID
	blocked int
	// harms holds the harm to each disk since the last start of its server.
	harms []harm
	// leaders maps each reign to its first leader.
	leaders map[sim.Reign]int
	// applied holds the greatest number of entries that each server has applied.
	applied []int
	// histories holds the latest versions of each etcd server.
	histories []history
	// lists holds the latest member list of each server.
	lists []memberList
	// asked holds the server to which each client has turned last, or from which it has got its last answer.
	asked []int
	// hasRules is set once the film has stated the declared rules of the quorums.
	hasRules bool
	// isUnsafe is the result of lacksRule, for a run of the page.
	isUnsafe bool
	// watched is nil if the recorder makes the run itself.
	watched *watchedRun
	// hasFault is set after the first fault, and ruleEnds holds the sentences on the rules that run out by themselves.
	hasFault bool
	ruleEnds []Beat
}

// newRecorder returns a recorder whose servers show their copies of key.
func newRecorder(c *cluster.Cluster, key string) *recorder {
	r := &recorder{Film: blank(c, key), cluster: c, times: []sim.Time{0}, ops: map[*fates.Write]*Op{},
		committed: map[int]*Entry{}, sessions: map[zkapi.SessionID]string{}, writes: map[string][]*Entry{},
		leaders: map[sim.Reign]int{}, open: make([]*Op, len(c.Work)), asked: slices.Repeat([]int{None}, len(c.Work)),
		applied: make([]int, c.Servers), harms: make([]harm, c.Servers), histories: make([]history, c.Servers),
		lists: slices.Repeat([]memberList{raftList{}}, c.Servers)}
	r.tracker = fates.Tracker{LogOf: logOf, Found: r.addEntry}
	r.say(KindFault, None, "The cluster starts with %s and no leader.", printable.Count(c.Servers, "server"))
	return r
}

// Of runs a cluster and returns its film.
func Of(c *cluster.Cluster) (*Film, error) {
	key := "x"
	if c.Classroom {
		key = "color"
	}
	r := newRecorder(c, key)
	r.isUnsafe = lacksRule(c)
	r.Chooser = sim.NewSeeded(c.Seed)
	config := c.Config()
	config.Chooser, config.Trace = r, r
	world := sim.NewWorld(config)
	r.view = world.View()
	result := world.Run()
	if result.Violation != nil {
		return nil, fmt.Errorf("the run has failed: %s", result.Violation.Detail)
	} else if result.Stop == sim.StopEvents {
		return nil, errors.New("the run has too many events for the page")
	}
	r.narrate(result.Digest)
	r.judge(result.History)
	sort.SliceStable(r.Beats, func(i, j int) bool { return r.Beats[i].At < r.Beats[j].At })
	return r.Film, nil
}

// narrate adds the facts that are known only after the run.
func (r *recorder) narrate(digest sim.Digest) {
	r.Digest = digest.String()
	r.Beats = append(r.Beats, r.ruleEnds...)
	r.narrateNetwork()
	r.narrateChoices()

	// A call precedes its effects, which can happen in the same instant. But it follows the client's last answer.
	var calls []Beat
	for _, op := range r.Ops {
		if !op.isOfPage && op.previous != nil && op.previous.Return == op.Call {
			r.Beats = append(r.Beats, r.callOf(op))
		} else {
			calls = append(calls, r.callOf(op))
		}
		r.narrateResult(op)
		r.hold(op)
	}
	slices.Reverse(calls)
	r.Beats = append(calls, r.Beats...)

	r.dateResults()
	r.recordConflicts()
}

// blank returns the film of a cluster before its first event.
func blank(c *cluster.Cluster, key string) *Film {
	f := &Film{Name: "Raft", Reign: "term", End: sim.Time(c.Length), Key: key,
		Entries: []*Entry{}, Ops: []*Op{}, Messages: []Message{}, Exchanges: []Exchange{},
		Holdings: []Holding{}, Token: Track[string]{{}}}
	if c.ZAB {
		f.Name, f.Reign = "ZAB", "epoch"
	}
	f.Checks = guarantees(f.Reign)
	for range c.Servers {
		f.Servers = append(f.Servers, Track[Server]{{Is: Server{Role: Crashed, Vote: None, Log: []int{}}}})
		f.Stores = append(f.Stores, Track[Store]{{Is: f.emptyStore()}})
		f.Timers = append(f.Timers, Track[Timer]{{}})
	}
	for i := range c.Work {
		f.Clients = append(f.Clients, sim.Client(i+1).String())
		f.Connections = append(f.Connections, Track[int]{{Is: None}})
		f.Choices = append(f.Choices, Track[int]{{Is: None}})
		f.Crashes = append(f.Crashes, Track[bool]{{}})
	}
	return f
}

// emptyStore returns the store of a server that has no data.
func (f *Film) emptyStore() Store {
	return Store{Copy: record(f.Key, ""), Applied: None, Rows: []Row{}}
}

// Span implements [sim.Chooser].
func (r *recorder) Span(k sim.Key, lo, hi time.Duration) time.Duration {
	d := r.Chooser.Span(k, lo, hi)
	if k.Decision == sim.DecideTimer && sim.TimerID(k.To) == cluster.ElectionTimer && !k.From.IsClient() && lo < hi &&
		r.cluster.Classroom && !r.cluster.ZAB {
		i, now := index(k.From), r.view.Now()
		r.Timers[i].set(now, Timer{now, now.Add(d * 1e6 / time.Duration(1e6+r.view.DriftPPM(k.From)))})
	}
	return d
}

// Trace implements [sim.Tracer].
func (r *recorder) Trace(t *sim.Record) {
	if r.now = t.At; t.Lost != "" {
		r.message(t, t.From, t.To, t.Msg)
		return
	}
	r.times = append(r.times, t.At)
	r.tracker.Step(r.view, t.StepInfo)
	if r.blocked > 0 && r.blocked != r.countBlocked() {
		r.blocked = r.countBlocked()
		r.recordNetwork()
	}

	switch {
	case t.Action != nil:
		r.fault(t)
		r.blocked = r.countBlocked()
		for i := range r.Servers {
			r.server(i, t)
		}
	case t.Node == 0:
		return
	case t.Node.IsClient():
		r.message(t, t.Event.From, t.Node, t.Event.Msg)
		r.client(t)
		return
	default:
		if t.Event.Msg != nil {
			r.message(t, t.Event.From, t.Node, t.Event.Msg)
		}
		if !r.server(index(t.Node), t) {
			return
		}
	}
	r.changes = append(r.changes, r.now)
	r.recordNetwork()
}

// server records the state of a server after an event, and reports whether it has changed.
func (r *recorder) server(i int, t *sim.Record) bool {
	id, before := sim.Server(i+1), r.Servers[i].At(r.now)
	s := before
	list := r.lists[i]
	if log := r.tracker.Server(id).Log; log != nil {
		s.Log = log
	}
	kept := fates.Common(before.Log, s.Log)
	s.Commit = min(s.Commit, kept)
	s.Paused, s.DriftPPM = r.view.Paused(id), r.view.DriftPPM(id)
	s.Impaired = r.watched != nil && r.view.Condition(id) == sim.Impaired
	exit := slices.IndexFunc(t.Effects, func(f sim.Effect) bool { return f.Kind == sim.EffectExit })
	switch {
	case exit >= 0:
		s.Role, s.Follows = Halted, None
		r.say(KindFault, i, "%s halts: %s.", id, haltReason(t.Effects[exit].Name))
	case !r.view.Up(id) && before.Up():
		s.Role, s.Follows = Crashed, None
	case !r.view.Up(id):
	default:
		switch m := undecorated(t.Machine).(type) {
		case *kvserver.Server:
			r.raftState(i, m, &s)
			r.raftElection(i, t, before, &s)
			r.raftRefusal(t)
			r.raftRejections(t)
		case *zkserver.Server:
			r.zabState(i, m, &s)
			r.zabElection(i, t, before, &s)
			r.zabRejections(t)
		}
	}
	if !r.Servers[i].set(r.now, s) {
		return r.lists[i] != list
	}
	if s.Role == Leader || !s.Up() {
		r.Timers[i].set(r.now, Timer{})
	}
	r.narrateProcess(i, before, s)
	r.narrateLeader(i, t, before, s)
	if !before.Up() { // a forced restart brings its own list
		list = r.lists[i]
	}
	r.noteMoves(before.Log[kept:], s.Log[kept:])
	if t.Machine == nil && !s.Up() {
		r.lose(i, before.Log, kept)
	} else {
		r.narrateLog(i, before.Log[kept:], s, list)
	}
	return true
}

// undecorated returns the server that m is or wraps.
func undecorated(m sim.Machine) sim.Machine {
	switch m := m.(type) {
	case interface{ Decorated() *kvserver.Server }:
		return m.Decorated()
	case interface{ Decorated() *zkserver.Server }:
		return m.Decorated()
	}
	return m
}

// logOf is fates.Tracker.LogOf.
func logOf(m sim.Machine) fates.Log {
	switch m := undecorated(m).(type) {
	case *kvserver.Server:
		return raftLog{m}
	case *zkserver.Server:
		return zabLog{m}
	}
	return nil
}

// say adds a sentence about the current instant. The result is valid until the next call.
func (r *recorder) say(kind Kind, who int, format string, args ...any) *Beat {
	r.Beats = append(r.Beats, Beat{At: r.now, Kind: kind, Who: who, Text: fmt.Sprintf(format, args...)})
	return &r.Beats[len(r.Beats)-1]
}

// marked reports whether a step has reached one of the marks.
func marked(t *sim.Record, names ...string) bool {
	return slices.ContainsFunc(t.Effects, func(f sim.Effect) bool {
		return f.Kind == sim.EffectMark && slices.Contains(names, f.Name)
	})
}

// index returns the index of a server or a client, None for the zero ID.
func index(id sim.NodeID) int { return id.Number() - 1 }
