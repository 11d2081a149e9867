package harness

import (
	"fmt"
	"time"

	"schism/checker"
	"schism/sim"
	"schism/sim/recipe"
)

// Service describes the clients of a system. Use a [ServiceOf] for the types of your operations, or [Clients] if the
// clients are machines of your own.
type Service interface {
	// player returns the clients of the run r. before is the player of the previous run on the same worker, whose
	// memory can be used again; it is nil for the first run.
	player(before player, r *Run) player
	// check panics if the service lacks a part that it needs.
	check()
}

// player holds the operations of all clients in one run.
type player interface {
	// pick draws which clients play a recipe. draw draws the operations of the others.
	pick(c sim.Chooser)
	draw(c sim.Chooser)
	// workload returns the operations of all clients as text. play replaces them by those of w; it returns an error if
	// a line of w is no operation of the service.
	workload() Workload
	play(w Workload) error
	// plainer returns simpler operations that the shrinker tries in the place of operation, the simplest first.
	plainer(operation string) []string
	// probe adds operations of the prober after the heal, unless that client plays a recipe. healed is the time
	// of the last fault; if it is 0 there are no faults, and the writes are left out. leader is the time at which there
	// must be a leader. probe reports whether the system must answer a write after healed.
	// A second call in a run moves the times of the probes.
	probe(healed, leader sim.Time) bool
	// releaseProbes lets the prober call the remaining probes without waiting for their times.
	releaseProbes()
	// machine returns the machine of the client id.
	machine(id sim.NodeID, servers []sim.NodeID) sim.Machine
	// isWrite reports whether the input of an operation is a write.
	isWrite(input any) bool
	// retry returns the longest time that a client waits before it tries another server.
	retry() time.Duration
	// hasJudge reports whether the service has a judge.
	hasJudge() bool
	// judge returns the reports of the service on a finished run.
	judge(history []sim.Op, budget checker.Budget) []checker.Report
}

// Clients describes clients that are machines of your own. O is the type of an operation together with the pause before
// it; its String method prints both, "20ms put x 1.1". In and Out are the types that a recipe uses: the operation
// without the pause, and its answer.
type Clients[O fmt.Stringer, In, Out any] struct {
	// Draw draws the operations of the client id and appends them to ops, which is empty and whose memory may be used
	// again. It may be nil if every client has a recipe.
	Draw func(ops []O, c sim.Chooser, id sim.NodeID) []O
	// Recipe, if not nil, draws a recipe: a client that chooses each operation by the answers so far. If it returns
	// nil, the client has the operations of Draw.
	Recipe func(c sim.Chooser, id sim.NodeID) recipe.Recipe[In, Out]
	// Parse reads an operation that String has printed. Plainer returns simpler operations that the shrinker tries in
	// the place of one, the simplest first; it may be nil.
	Parse   func(text string) (O, error)
	Plainer func(O) []O
	// Writes reports whether input, which is the Input of an operation in the history, is a write.
	Writes func(input any) bool
	// Probes are operations that the first client calls after the heal, to show that the system answers again. The
	// writes come first, spread over the time until there must be a leader, then the reads. Input returns the input of
	// a probe, for Writes; probes need both functions. If the faults crash that client forever, the next one probes.
	Probes []O
	Input  func(*O) any
	// Machine returns the machine of the client id, which performs the operations of s. It records each operation by
	// Effects.Invoke and Effects.Return, and has a method Done() bool, which reports whether all operations have ended.
	// In the scenarios of Usual and Hosting, a *kvserver.Client or a *zkserver.Client also takes calls and steps.
	Machine func(id sim.NodeID, servers []sim.NodeID, s Script[O, In, Out]) sim.Machine
	// Retry is the longest time that a client waits before it tries another server.
	Retry time.Duration
	// Judge returns reports on the history of a finished run, the most important first. budget bounds each search. If
	// Judge is nil, a hunt has no verdict unless the system has another check of safety.
	Judge func(history []sim.Op, budget checker.Budget) []checker.Report

	// format, if not nil, replaces the method String of an operation.
	format func(O) string
}

// lineOf returns the line of an operation in a case.
func (y *Clients[O, In, Out]) lineOf(op O) string {
	if y.format != nil {
		return y.format(op)
	}
	return op.String()
}

// Script is the work of one client of [Clients]: a list of operations, or a recipe.
type Script[O fmt.Stringer, In, Out any] struct {
	Ops []O
	// NotBefore has the earliest times of the last operations, on the client's clock. With 10 operations and 3 times,
	// the times are those of the operations 8 to 10.
	NotBefore []sim.Time
	// Recipe is nil for a client with a list of operations.
	Recipe recipe.Recipe[In, Out]

	stage *stage
}

// check implements Service.
func (y Clients[O, In, Out]) check() {
	switch {
	case y.Draw == nil && y.Recipe == nil || y.Parse == nil || y.Machine == nil:
		panic("harness: Clients needs Draw or Recipe, Parse and Machine")
	case len(y.Probes) > 0 && (y.Writes == nil || y.Input == nil):
		panic("harness: Clients with Probes needs Writes and Input")
	}
}

// clientsPlayer is the player of [Clients].
type clientsPlayer[O fmt.Stringer, In, Out any] struct {
	Clients[O, In, Out]
	parts []part[O, In, Out]
	// probes are the operations that the prober calls after its part; probed has the earliest time of each.
	probes []O
	probed []sim.Time
	stage  *stage
}

// player implements Service.
func (y Clients[O, In, Out]) player(before player, r *Run) player {
	p, ok := before.(*clientsPlayer[O, In, Out])
	if clients := len(r.Clients); !ok || len(p.parts) != clients {
		p = &clientsPlayer[O, In, Out]{parts: make([]part[O, In, Out], clients)}
	}
	p.Clients, p.probes, p.probed, p.stage = y, p.probes[:0], p.probed[:0], r.stage
	return p
}

// pick implements player.
func (p *clientsPlayer[O, In, Out]) pick(c sim.Chooser) {
	for i := range p.parts {
		part := &p.parts[i]
		part.recipe, part.moves = nil, 0
		if p.Recipe != nil {
			part.recipe, part.moves = p.Recipe(c, sim.Client(i+1)), -1
		}
	}
}

// draw implements player.
func (p *clientsPlayer[O, In, Out]) draw(c sim.Chooser) {
	for i := range p.parts {
		if part := &p.parts[i]; part.recipe == nil {
			if p.Draw == nil {
				panic(fmt.Sprintf("harness: Clients needs Draw, since %s has no recipe", sim.Client(i+1)))
			}
			part.ops = p.Draw(part.ops[:0], c, sim.Client(i+1))
		}
	}
}

// workload implements player.
func (p *clientsPlayer[O, In, Out]) workload() Workload {
	w := make(Workload, len(p.parts))
	for i := range p.parts {
		w[i] = p.parts[i].lines(p.lineOf)
	}
	return w
}

// play implements player.
func (p *clientsPlayer[O, In, Out]) play(w Workload) error {
	if err := w.checkClients(len(p.parts)); err != nil {
		return err
	}
	for i := range p.parts {
		var lines []string
		if i < len(w) {
			lines = w[i]
		}
		if at, err := p.parts[i].play(lines, p.Parse); err != nil {
			client := sim.Client(i + 1)
			return &workloadError{client, at, fmt.Errorf("%s: %w", client, err)}
		}
	}
	return nil
}

// plainer implements player.
func (p *clientsPlayer[O, In, Out]) plainer(operation string) []string {
	o, err := parseOperation(operation, p.Parse)
	if err != nil || p.Plainer == nil {
		return nil // the line of a recipe does not parse
	}
	var lines []string
	for _, plain := range p.Plainer(o) {
		lines = append(lines, p.lineOf(plain))
	}
	return lines
}

// probe implements player.
func (p *clientsPlayer[O, In, Out]) probe(healed, leader sim.Time) bool {
	if len(p.Probes) == 0 || p.parts[p.stage.prober().Number()-1].recipe != nil {
		return false
	}
	p.probes = p.probes[:0]
	p.probed = p.probed[:0] // the script of the prober shares this memory
	writes := 0
	for i := range p.Probes {
		if p.Writes(p.Input(&p.Probes[i])) {
			writes++
		}
	}
	for i, o := range p.Probes {
		switch {
		case i >= writes:
			p.probed = append(p.probed, leader)
		case healed == 0:
			continue // without faults, every write of the run shows that the system answers
		default:
			p.probed = append(p.probed, healed+sim.Time(i)*(leader-healed)/sim.Time(max(1, writes-1)))
		}
		p.probes = append(p.probes, o)
	}
	return writes > 0
}

// releaseProbes implements player.
func (p *clientsPlayer[O, In, Out]) releaseProbes() { clear(p.probed) }

// machine implements player.
func (p *clientsPlayer[O, In, Out]) machine(id sim.NodeID, servers []sim.NodeID) sim.Machine {
	if id.Number() > len(p.parts) { // it sends the operator's requests, and calls no operations
		return p.Machine(id, servers, Script[O, In, Out]{})
	}
	part := &p.parts[id.Number()-1]
	s := Script[O, In, Out]{Ops: part.ops, Recipe: part.played(), stage: p.stage}
	if id == p.stage.prober() && len(p.probes) > 0 {
		s.Ops, s.NotBefore = append(append([]O(nil), part.ops...), p.probes...), p.probed
	}
	return p.Machine(id, servers, s)
}

// isWrite implements player.
func (p *clientsPlayer[O, In, Out]) isWrite(input any) bool {
	return p.Writes != nil && p.Writes(input)
}

// retry implements player.
func (p *clientsPlayer[O, In, Out]) retry() time.Duration { return p.Retry }

// hasJudge implements player.
func (p *clientsPlayer[O, In, Out]) hasJudge() bool { return p.Judge != nil }

// judge implements player.
func (p *clientsPlayer[O, In, Out]) judge(history []sim.Op, budget checker.Budget) []checker.Report {
	if p.Judge == nil {
		return nil
	}
	return p.Judge(history, budget)
}

// ProbeWrites is the number of writes among the probes of schism's own systems. It is exported for these packages only.
const ProbeWrites = 6
