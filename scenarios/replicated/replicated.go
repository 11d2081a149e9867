// Package replicated runs your own state machine on schism's Raft or ZAB, and judges it with your porcupine model:
//
//	var bank = replicated.App[Op, int]{
//		New:   func() replicated.Machine[Op, int] { return newBank() },
//		Op:    func(pick func(n int) int, _ string) Op { return Op{Amount: 1 + pick(9)} },
//		Model: model,
//	}
//
//	func TestBank(t *testing.T) {
//		scenarios.HuntEach(t, scenarios.Usual("bank/raft", bank.OnRaft(nil)))
//		scenarios.HuntEach(t, scenarios.Usual("bank/zab", bank.OnZAB(nil)))
//	}
//
// The servers put every operation into the log, reads too. They take a snapshot after every 3, 10 or 30 entries, and
// restore one after a crash or when they have fallen behind. Their membership is fixed. Beside them, a twin of the
// machine applies the same log, and is restored at each snapshot, often from a state that has fallen behind. So a bug
// of Restore needs no fault. If your machine has no Restore yet, set snapshot-every to a million.
//
// In half of the runs with random operations, the servers lose every fourth reply, so that clients retry often. They
// then also propose some requests again, behind a later one of the same client. The setting is lose-replies.
//
// Besides the invariants of the protocol, split-brain and recovery, each run checks for these violations:
//   - linearizability: the model does not allow the replies.
//   - state-divergence: after a Restore, a machine has another reply or snapshot than one that has only applied the
//     log.
//   - nondeterministic-machine: two machines differ although both have only applied the log.
//
// The systems work wherever another one does: in the packages steps and rapidtest, in cases, and in the command. See
// docs/start/your-state-machine.md for a tutorial.
//
// # Limits
//
// Each hunt and each test in steps begins with the check of [App.CheckClock], which a few correct machines cannot pass.
// A saved case passes only after that check, but a single run lacks it.
//
// App.Op sees no replies, so a hunt misses a bug behind a token or a version that an earlier reply has returned. Test
// such operations in steps, as the example of a lock does.
//
// A snapshot is a slice of bytes, which is copied at once. So a snapshot that shares memory with the live state cannot
// be expressed, and neither can a read that a server answers without the log.
//
// A [Request] has no position in the log. If your machine needs one, let its adapter count the calls of Apply, and keep
// that count in the snapshot.
//
// A snapshot must not hold the time at which it was taken, unless that differs in each call. A hunt would take it for a
// difference between two servers.
//
// Machines must share no memory, since several runs use them at once. If the results of App.New share a map, the
// process may end with Go's error "concurrent map iteration and map write".
package replicated

import (
	"math"
	"reflect"

	"github.com/anishathalye/porcupine"
	"pgregory.net/rapid"

	"schism/checker"
	"schism/raft"
	"schism/scenarios"
	"schism/scenarios/internal/builtin/application"
	"schism/scenarios/internal/builtin/raftkv"
	"schism/scenarios/internal/builtin/zabzk"
	"schism/scenarios/internal/clients/values"
	"schism/sim"
	"schism/zab"
)

// Machine is a state machine with operations of the type I and replies of the type O. Its methods must depend only on
// its state and their arguments: not on the time, random numbers, global variables or the order of a map. Arguments and
// results are copied, so it may keep the former and return parts of its state. Replies are compared as by
// reflect.DeepEqual, so a nil slice differs from an empty one.
type Machine[I, O any] interface {
	// Apply executes a committed operation, and returns its reply.
	//
	// A client that gets no reply sends its request again, so the log may hold a request twice, and even behind a later
	// one of that client. To apply it only once, keep each client's highest number with its reply, and return that
	// reply for any number that is not higher. A machine without such a table needs App.NoRetries.
	Apply(r Request, op I) O
	// Snapshot returns the whole state, including that table. Equal states should give equal bytes, since these are
	// compared. If one machine gives different bytes for one state, as with maps in encoding/gob, only the replies test
	// Restore. Package encoding/json sorts the keys of a map, but leaves out unexported fields, and it
	// distinguishes a nil slice from an empty one.
	Snapshot() []byte
	// Restore replaces the whole state by a result of Snapshot. The machine may have applied operations before.
	Restore(snapshot []byte)
}

// Request identifies an operation. A retry has the same Request.
type Request struct {
	// Client is the number of the client, from 1. A client has one open operation at a time.
	Client int
	// Number is at least 1, and grows with each operation of the client, though not always by one.
	Number uint64
}

// App is a state machine with its operations and its model. It needs New, Model, and either Op or Generator. Several
// runs call its functions at the same time.
type App[I, O any] struct {
	// New returns a machine in the initial state, which shares no memory with other machines.
	New func() Machine[I, O]
	// Op draws an operation. pick(n) returns a random number from 0 to n-1. unique is a text that no other operation of
	// the run gets. Use it for written values, because equal values hide violations. The result must depend on these
	// arguments alone.
	Op func(pick func(n int) int, unique string) I
	// Generator draws the operations in the place of Op.
	Generator *rapid.Generator[I]
	// Model judges the replies. Its inputs have the type I, and its outputs the type O. It needs no output for a
	// missing reply: if the client has got none, the model gets the one that Apply has returned.
	Model porcupine.Model

	// NoRetries keeps clients from sending a write again that a server may have proposed. The log then has no
	// copy of a write.
	NoRetries bool
	// NoClockCheck turns off the check of [App.CheckClock] in hunts and in steps, for a machine that cannot run in a
	// bubble of testing/synctest. Results then list that check as off.
	NoClockCheck bool
	// ReadOnly, if not nil, reports whether op changes nothing. Reports then distinguish reads from writes, and faults
	// aim at the writes. Clients retry reads even with NoRetries.
	ReadOnly func(op I) bool
	// Parse, if not nil, reads an operation as fmt.Sprint prints it. Cases, reports, the lines "call" of a schedule and
	// the step Do use that text. Without Parse, a string stands for itself, and other operations are written as in
	// {Do:transfer Accounts:[a "b c"] Amount:3}, or with all fields and no names. That works for unexported fields too,
	// but not for functions or channels.
	Parse func(text string) (I, error)
}

// OnRaft returns the system in which a runs on Raft. With nil, it has the correct rules; other rules plant a bug in the
// protocol. OnRaft panics if a lacks a part, or if a case cannot store its operations.
func (a App[I, O]) OnRaft(rules *raft.Rules) scenarios.System { return a.untyped().OnRaft(rules) }

// OnZAB is like [App.OnRaft], but for ZAB.
func (a App[I, O]) OnZAB(rules *zab.Rules) scenarios.System { return a.untyped().OnZAB(rules) }

// Log is a value for the field Replica of a System whose servers you have written yourself. It shows the log of a
// [raft.Host] or a [zab.Host] with a fixed membership, which the checks for split-brain and the step State need. It
// returns nil for other machines. The system of an [App] shows its logs already.
func Log(m sim.Machine) checker.Replica {
	switch host := m.(type) {
	case raft.Host:
		return raftkv.Log{Node: host.Raft()}
	case zab.Host:
		return zabzk.Log{Peer: host.Zab()}
	}
	return nil
}

// untyped returns a without its types.
func (a App[I, O]) untyped() *application.App {
	a.check()
	ops := application.Operations{Type: reflect.TypeFor[I](), Draw: a.draw}
	if a.Parse != nil {
		ops.Parse = func(text string) (any, error) { return a.Parse(text) }
	}
	if a.ReadOnly != nil {
		ops.ReadOnly = func(op any) bool { return a.ReadOnly(typed[I](op)) }
	}

	app := ops.App()
	app.Service.Repeats = !a.NoRetries
	app.Spec = checker.SpecOf[any, any](a.Model)
	copyOp, copyReply := values.ClonerOf(ops.Type), values.ClonerOf(reflect.TypeFor[O]())
	app.New = func() application.Machine { return &untypedMachine[I, O]{a.New(), copyOp, copyReply} }
	if !a.NoClockCheck {
		app.CheckClock = func(scenario string) (application.Clocks, error) { return compareClocks(app, scenario) }
	}
	return app
}

// check panics if a is not complete.
func (a App[I, O]) check() {
	switch {
	case a.New == nil || a.New() == nil:
		panic("replicated: App needs New, which must return a machine")
	case (a.Op == nil) == (a.Generator == nil):
		panic("replicated: App needs either Op or Generator")
	case a.Model.Init == nil || a.Model.Step == nil && a.Model.StepContext == nil:
		panic("replicated: App needs a Model with Init and Step")
	case values.IsSameVariable(a.New(), a.New()):
		panic("replicated: App.New must return a new machine each time")
	}
}

func (a App[I, O]) draw(pick func(n int) int, unique string) any {
	if a.Op != nil {
		return a.Op(pick, unique)
	}
	return a.Generator.Example(pick(math.MaxInt32))
}

// untypedMachine is the [application.Machine] of a user's machine.
type untypedMachine[I, O any] struct {
	Machine[I, O]
	copyOp, copyReply func(any) any
}

// Apply implements [application.Machine].
func (m *untypedMachine[I, O]) Apply(client sim.NodeID, number uint64, op any) any {
	return m.copyReply(m.Machine.Apply(Request{client.Number(), number}, typed[I](m.copyOp(op))))
}

// typed returns op as an I. If I is an interface, op may be nil.
func typed[I any](op any) I {
	value, _ := op.(I)
	return value
}
