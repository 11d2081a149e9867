package film

import (
	"maps"
	"slices"

	"schism/checker"
	"schism/raft/kvserver"
	"schism/scenarios/internal/builtin/splitbrain"
	"schism/scenarios/internal/observe/scripted"
	"schism/scenarios/tool/lesson/internal/cluster"
	"schism/sim"
	"schism/sim/printable"
	"schism/zab/zkserver"
)

// Run describes a run that a camera is to film. Runs repeat exactly, so these facts come from an earlier pass.
type Run struct {
	IsZAB   bool
	Servers int
	// HasCalls is set if the script of the run has a line "call".
	HasCalls bool
	// State holds the sentences on a declared state.
	State  []string
	Result *sim.Result
	// Verdict and Violations are those of the harness. A camera judges nothing itself.
	Verdict    checker.Verdict
	Violations []*sim.Violation
	// Unwrap returns the client of the store behind a client's machine, and the number of the line "call" on which it
	// works, or 0.
	Unwrap func(sim.Machine) (client sim.Machine, call int)
}

// watchedRun is a run with the progress of its clients.
type watchedRun struct {
	Run
	// begun counts the operations of each client so far. Those after the first `own` are probes, unless a user has
	// written them.
	begun, own map[int]int
	// probing holds the clients whose latest operation is a probe.
	probing   map[int]bool
	hasProbes bool
	script    scripted.Script
}

// newOp returns the operation that client c begins, or nil for a probe.
func (w *watchedRun) newOp(c int, m sim.Machine, input any) *Op {
	client, call := w.Unwrap(m)
	w.begun[c]++

	// The harness reads the keys of a script after its end. These reads only matter as the evidence of a violation.
	isFinalRead := w.HasCalls && client != m && !isWrite(input) && w.Verdict != checker.Invalid
	w.probing[c] = call == 0 && (isFinalRead || w.begun[c] > w.own[c])
	if w.probing[c] {
		w.hasProbes = true
		w.script.NoteProbe(isWrite(input))
		return nil
	}
	return &Op{Line: w.begun[c] - 1, Work: lineOf(input), Written: call != 0, call: call}
}

// isProbing reports whether the messages of client c belong to a probe. w may be nil.
func (w *watchedRun) isProbing(c int) bool { return w != nil && w.probing[c] }

// Camera films a run that the harness makes. It must be both the tracer and an observer of that run.
type Camera struct {
	r *recorder
	// isBlind is set once a server has turned out to be neither the built-in Raft nor the built-in ZAB.
	isBlind bool
}

// NewCamera returns a camera for a run.
func NewCamera(run Run) *Camera {
	w := &watchedRun{Run: run, begun: map[int]int{}, own: map[int]int{}, probing: map[int]bool{}}
	clients := 1
	called := map[int]int{}
	for _, op := range run.Result.History {
		c := index(op.Client)
		clients = max(clients, c+1)
		called[c]++
		if !looksLikeProbe(op.Input) {
			w.own[c] = called[c]
		}
	}

	r := newRecorder(&cluster.Cluster{ZAB: run.IsZAB, Servers: run.Servers, Length: run.Result.End.Sub(0),
		Work: make([][]cluster.Line, clients)}, busiestKey(run.Result.History))
	r.watched = w
	for _, sentence := range run.State {
		r.say(KindFault, None, "%s.", sentence)
	}
	return &Camera{r: r}
}

// Observe implements [sim.Observer].
func (c *Camera) Observe(v sim.View, s *sim.StepInfo) error {
	c.r.view = v
	switch undecorated(s.Machine).(type) {
	case nil, *kvserver.Server, *zkserver.Server:
	default:
		c.isBlind = c.isBlind || !s.Node.IsClient()
	}
	return nil
}

// Trace implements [sim.Tracer].
func (c *Camera) Trace(t *sim.Record) {
	if !c.isBlind && c.r.view != (sim.View{}) {
		c.r.Trace(t)
	}
}

// Film returns the film after the run, or nil if the camera could not read the servers.
func (c *Camera) Film() *Film {
	r := c.r
	if c.isBlind || r.Network == nil {
		return nil
	}

	r.dropIdleClients()
	r.adoptShortWorkload()
	r.narrate(r.watched.Result.Digest)
	r.adoptVerdict()
	r.chooseStops()
	r.hideProbes()
	r.narrateUndecided()
	r.joinBeats()
	return r.Film
}

// adoptVerdict replaces the results of the page's own checks by those of the harness.
func (r *recorder) adoptVerdict() {
	r.Checks = []Check{}
	r.Beats = slices.DeleteFunc(r.Beats, func(b Beat) bool { return b.Kind == KindBroken })

	switch r.watched.Verdict {
	case checker.Valid:
		r.Verdict.set(0, Verdict{Title: "✓ No guarantee is violated."})
		history := r.watched.Result.History
		isStale := func(op *Op) bool {
			return op.Written && !isWrite(op.input) && slices.ContainsFunc(history, func(read sim.Op) bool {
				return index(read.Client) == op.Client && read.Return == op.Return && splitbrain.IsStale(history, &read)
			})
		}
		if i := slices.IndexFunc(r.Ops, isStale); i >= 0 {
			r.Verdict.set(r.Ops[i].Return, Verdict{Title: "✓ No guarantee is violated.", Text: r.whyStale()})
		}
	case checker.Invalid:
		r.Verdict.set(0, Verdict{Title: "This run will violate a guarantee."})
	default:
		r.Verdict.set(0, Verdict{Title: "? This run has no verdict."})
		return
	}

	// A report lists the harm to clients before the broken invariant that has caused it.
	found := map[sim.Time][]*sim.Violation{}
	for _, v := range r.watched.Violations {
		at := min(v.At, r.End)
		found[at] = append(found[at], v)
	}
	for _, at := range slices.Sorted(maps.Keys(found)) {
		var ids []string
		for _, v := range found[at] {
			ids = append(ids, v.ID)
		}

		r.now = at
		r.Verdict.set(at, Verdict{true, "✕ The check " + ids[0] + " fails.", found[at][0].Detail})
		r.say(KindBroken, None, "The %s %s %s.", printable.Plural(len(ids), "check", "checks"), printable.List(ids),
			printable.Plural(len(ids), "fails", "fail")).Mark = "✕ violation"
	}
}
