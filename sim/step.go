package sim

import (
	"cmp"
	"errors"
	"fmt"
	"math/bits"
	"runtime"
	"slices"
	"strings"
)

// begin counts an event about node, or about none, and folds it into the digest.
func (w *World) begin(node NodeID, kind EventKind, sum Digest) {
	r := &w.result
	r.Events++
	w.info.Seq, w.info.At, w.info.Node = r.Events, w.now, node
	w.info.Machine, w.info.Effects, w.info.Action = nil, nil, nil
	if w.cfg.NoDigest {
		return
	}
	head := uint64(w.now)<<20 ^ uint64(node)<<4 ^ uint64(kind)
	r.Digest = r.Digest.Mix(head).Mix(uint64(sum))
	if r.Events%uint64(w.cfg.Checkpoint) == 0 {
		r.Checkpoints = append(r.Checkpoints, r.Digest)
	}
}

// eventSum is the digest of what a machine is told besides the kind of the event and its message.
func eventSum(ev *Event, now Time) Digest {
	d := Digest(uint64(ev.From)<<32 | uint64(ev.Chan)<<8 | uint64(ev.Timer) | uint64(ev.Task))
	d = d.Mix(uint64(now) ^ bits.RotateLeft64(uint64(ev.Wall), 32))
	switch ev.Kind {
	case Start:
		d = ev.Disk.fold(d)
	case Synced, SyncFailed, ReadDone:
		d = d.Mix(uint64(ev.Token)).MixBytes(ev.Data)
	case Opened, Closed:
		d = d.Mix(uint64(ev.Token))
	case WriteFailed:
		d = d.MixString(ev.File)
	}
	if ev.Err != nil {
		d = d.MixString(ev.Err.Error())
	}
	return d
}

// step lets the machine of n handle w.event. This is the centre of the simulator.
//
// A machine never acts on the world itself. It only lists its effects, such as messages, writes and timers, and the
// world carries them out afterwards. That is why a run needs no threads, and why the checks can see each step before it
// has consequences.
func (w *World) step(n *process) {
	// The machine sees its own clocks, which may drift or jump, and never the world's true time.
	ev := &w.event
	ev.Wall = n.clock.wallAt(w.now)
	now := n.clock.monotonic(w.now)

	// The digest covers the input of the step here, and its effects below. Two runs that differ in either almost
	// certainly get different digests, which is how a replay checks that it is exact
	// (TestDigestCoversWhatAMachineIsTold).
	var sum Digest
	if !w.cfg.NoDigest {
		sum = eventSum(ev, now) ^ w.arriving
	}
	w.begin(n.id, ev.Kind, sum)

	// While stepping is set, a panic is the machine's, and recoverMachine turns it into a violation
	// (TestMachinePanicIsAViolation), unless ExitOnPanic makes it an exit. A step takes no simulated time.
	w.stepping = true
	if w.cfg.ExitOnPanic {
		w.stepOrExit(n, now)
	} else {
		n.machine.Step(now, *ev, &w.out)
	}
	w.stepping = false

	w.info.Machine, w.info.Effects = n.machine, w.out.list
	if w.sums = w.sums[:0]; !w.cfg.NoDigest || w.cfg.CheckMessages {
		w.foldEffects()
	}

	// The observers see the step before its effects are carried out. After a violation they are not carried out at all,
	// so the run ends in the state that shows the cause. An external machine, which stands for a whole program, can end
	// the run within its step; the observers are then skipped.
	if (n.external == nil || w.result.Violation == nil) && w.observeStep(n) {
		if w.cfg.Trace != nil {
			w.traceStep()
		}

		// Messages, timers and syncs become future events, with delays that the chooser decides. Then the faults that
		// wait for such a step can strike, such as a crash just after a reply.
		hasReplied := len(w.watches) > 0 && w.repliesOnChannel(n)
		w.carryOut(n)
		if len(w.watches) > 0 || w.cfg.LeaderMarks {
			w.afterStep(n, hasReplied)
		}
	} else if w.cfg.Trace != nil {
		w.traceStep()
	}

	w.out.list, w.out.notes = w.out.list[:0], w.out.notes[:0]
}

// stepOrExit steps the machine of n. If the machine panics, its only effect is that the process ends.
func (w *World) stepOrExit(n *process, now Time) {
	returned := false
	defer func() {
		if !returned && ownsPanic(n.machine) {
			return
		}
		if cause := recover(); cause != nil {
			w.out.list = w.out.list[:0]
			w.out.Exit(fmt.Sprint("panic: ", cause))
		}
	}()
	n.machine.Step(now, w.event, &w.out)
	returned = true
}

// ownsPanic reports whether m is a machine of the harness, such as its default client, that is panicking in the
// harness's own code. Such a panic is no bug of the system under test, so the world does not recover from it.
func ownsPanic(m Machine) bool {
	harness, ok := m.(interface{ OwnsPanic() bool })
	return ok && harness.OwnsPanic()
}

// fail ends the run with the violation err.
func (w *World) fail(err error) {
	if w.result.Violation != nil {
		return // the first one counts
	}
	var v *Violation
	if !errors.As(err, &v) {
		v = &Violation{ID: "observer", Detail: err.Error()}
	}
	found := *v
	found.Node = cmp.Or(found.Node, w.info.Node)
	found.At, found.Seq = w.now, w.result.Events
	w.result.Violation, w.result.Stop = &found, StopViolation
}

// recoverMachine turns the panic of a machine into a violation. Panics of anything else go on.
func (w *World) recoverMachine() {
	if !w.stepping || ownsPanic(w.View().Machine(w.info.Node)) {
		return
	}
	cause := recover()
	w.stepping = false
	functions, places := panicPath()
	site := panicSite(functions)
	place := places[slices.Index(functions, site)]
	w.fail(&Violation{ID: "panic:" + site, Place: place,
		Detail: fmt.Sprintf("%v, in %s, at %s", cause, strings.Join(functions, " < "), place)})
	if w.cfg.Trace != nil {
		w.info.Effects = w.out.list
		w.traceStep()
	}
}

// panicJudge is an observer that can distinguish the code under test from the checks that call it.
type panicJudge interface {
	// BlamePanic is called during a panic outside the step of a machine. If the code under test has caused it, the
	// result makes the violation for the value of the panic. Otherwise the result is nil.
	BlamePanic(v View) func(cause any) *Violation
}

// recoverCheck turns a panic outside the step of a machine into a violation, if a panicJudge blames the code under
// test. Other panics continue, with their stacks. *returned is set if there is no panic.
func (w *World) recoverCheck(returned *bool) {
	if *returned || w.stepping {
		return
	}
	var violation func(any) *Violation
	for _, o := range w.cfg.Observers {
		if judge, ok := o.(panicJudge); ok {
			violation = judge.BlamePanic(View{w})
		}
	}
	if violation == nil {
		return
	}

	w.fail(violation(recover()))
	// A step is traced after its observers have seen it, so the trace still lacks this one.
	if functions, _ := panicPath(); w.cfg.Trace != nil && slices.Contains(functions, "sim.(*World).observeStep") {
		w.traceStep()
	}
}

// panicSite returns the first function of a panic's path that is not a logger's, such as Panicf: all assertions of a
// library may end in such a logger.
func panicSite(path []string) string {
	for _, f := range path {
		switch f[strings.LastIndexByte(f, '.')+1:] {
		case "Panic", "Panicf", "Panicln", "Fatal", "Fatalf", "Fatalln":
		default:
			return f
		}
	}
	return path[0]
}

// panicPath returns the functions from the one that panicked outwards to the step of the machine, and the file and
// the line in each. A file has no directory, which would differ from checkout to checkout.
func panicPath() (path, places []string) {
	var pcs [64]uintptr
	frames := runtime.CallersFrames(pcs[:runtime.Callers(3, pcs[:])])
	for {
		f, more := frames.Next()
		name := f.Function[strings.LastIndexByte(f.Function, '/')+1:]
		if strings.HasSuffix(name, "sim.(*World).step") {
			break
		}
		if !strings.HasPrefix(name, "runtime.") && name != "" {
			path = append(path, name)
			places = append(places, fmt.Sprint(f.File[strings.LastIndexByte(f.File, '/')+1:], ":", f.Line))
		}
		if !more {
			break
		}
	}
	if len(path) == 0 {
		return []string{"unknown"}, []string{"an unknown place"}
	}
	return path, places
}

// foldEffects digests the messages among what the step asked for, and folds everything into the digest.
func (w *World) foldEffects() {
	d := w.result.Digest
	for i := range w.out.list {
		f := &w.out.list[i]
		sum := Digest(0)
		if f.Msg != nil {
			sum = w.messageSum(f.Msg)
		}
		w.sums = append(w.sums, sum)
		d = w.foldEffect(d, f, sum)
	}
	if !w.cfg.NoDigest {
		w.result.Digest = d
	}
}

// sumOfEffect is the digest of the message of the i-th effect, 0 if nobody needs it.
func (w *World) sumOfEffect(i int) Digest {
	if i < len(w.sums) {
		return w.sums[i]
	}
	return 0
}

// foldEffect folds f, whose message has the given digest, into d.
func (w *World) foldEffect(d Digest, f *Effect, sum Digest) Digest {
	d = d.Mix(uint64(f.Kind) | uint64(f.Timer)<<8 | uint64(f.Task)<<16 | uint64(f.Outcome)<<24 |
		uint64(f.To)<<32 ^ uint64(f.Chan)<<40)
	switch f.Kind {
	case EffectSend, EffectSendSafe, EffectSendOn:
		d = d.Mix(uint64(sum))
	case EffectSetTimer:
		d = d.Mix(uint64(f.Min)).Mix(uint64(f.Max))
	case EffectAppend, EffectReplace:
		d = d.MixString(f.Name).MixBytes(f.Data)
	case EffectTruncate, EffectRemove, EffectMark, EffectExit:
		d = d.Mix(uint64(f.Min)).MixString(w.maskedName(f))
	case EffectSync, EffectDial:
		d = d.Mix(uint64(f.Token))
	case EffectRead:
		d = d.Mix(uint64(f.Token)).Mix(uint64(f.Min)).Mix(uint64(f.Max)).MixString(f.Name)
	case EffectInvoke, EffectReturn, EffectChange:
		d = foldValue(d, f.Value)
	}
	return d
}

// foldValue folds the input or output of an operation: by its method Fold if it has one, as text if not.
func foldValue(d Digest, v any) Digest {
	if f, ok := v.(interface{ Fold(Digest) Digest }); ok {
		return f.Fold(d)
	}
	return d.MixString(fmt.Sprint(v))
}

// messageSum returns the digest of m.
func (w *World) messageSum(m Message) Digest {
	if m != w.lastMsg {
		w.lastMsg, w.lastSum = m, w.sumOf(m)
	}
	return w.lastSum
}

// sumOf returns the digest of m, kind and fields.
func (w *World) sumOf(m Message) Digest {
	kind := m.Kind()
	c := &w.kinds[len(kind)%len(w.kinds)]
	if c.kind != kind {
		c.kind, c.sum = kind, Digest(0).MixString(kind)
	}
	return m.Fold(c.sum)
}

// kindSum is the digest of a kind of message.
type kindSum struct {
	kind string
	sum  Digest
}

// mark notes that the run has reached the mark name, and starts the triggers that wait for it.
func (w *World) mark(node NodeID, name string) {
	w.result.Reached = append(w.result.Reached,
		Reached{Mark: name, Node: node, At: w.now, Seq: w.result.Events})
	w.markTriggers(name)
}

// invoke opens an operation of the client n.
func (w *World) invoke(n *process, input any) {
	if n.open >= 0 {
		w.fail(Violatef("client-overlap", "%s invokes an operation while another is open", n.id))
		return
	}
	if n.processNumber < 0 {
		n.processNumber = w.processes
		w.processes++
	}
	n.open = len(w.result.History)
	w.result.History = append(w.result.History, Op{
		Client: n.id, Process: n.processNumber, Input: input,
		CallSeq: w.result.Events, ReturnSeq: StillOpen, Call: w.now, Return: Never,
	})
}

// returned ends the open operation of the client n.
func (w *World) returned(n *process, output any, o Outcome) {
	if n.open < 0 {
		w.fail(Violatef("client-return", "%s returns from an operation that is not open", n.id))
		return
	}
	op := &w.result.History[n.open]
	if op.CallSeq == w.result.Events {
		w.fail(Violatef("client-return", "%s returns from an operation in the step that invoked it", n.id))
		return
	}
	op.Output, op.Outcome, op.Return = output, o, w.now
	if o == Unknown {
		n.processNumber = -1
	} else {
		op.ReturnSeq = w.result.Events
	}
	if o == OK && len(w.watches) > 0 {
		w.acknowledged(n, op.Input)
	}
	n.open = -1
	w.askUntil = true
}
