// Package promise holds the guarantees of a ready workload by class of faults, such as "linearizable; a power loss may
// lose the last two seconds". Three parts of schism meet here:
//
//   - Package harness records the faults and the crashes of a run in a [Run].
//   - Package services judges the history by the promise that the run is owed, after [Outages.Excuse].
//   - Hunts and surveys judge the history again, after [Outages.PlantLoss] or by other promises.
//
// The package edits histories, and has no judge of its own.
package promise

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// Promise is services.Promise with its defaults. If that allows only dirty reads, MayLose is [Unacknowledged].
type Promise struct {
	UpTo             Class
	Level            string
	MayLose          time.Duration
	GracefulRestarts bool
}

// MaxMayLose is the greatest window that a user can state. It keeps the scenario late-crash, which waits for twice that
// time, well within the longest run.
const MaxMayLose = 10 * time.Minute

// AllowsLoss reports whether p lets a crash lose recent updates that were acknowledged.
func (p Promise) AllowsLoss() bool { return p.MayLose > Unacknowledged }

// Window describes the updates that a crash may lose, such as "the last 3s". p.MayLose must not be 0.
func (p Promise) Window() string {
	if !p.AllowsLoss() {
		return "only unacknowledged updates"
	}
	return "the last " + p.MayLose.String()
}

// Source returns p as an element of a list of services.Promise in Go.
func (p Promise) Source() string {
	text := "{UpTo: services." + classify.ConstantOf(p.UpTo)
	if p.Level != "" {
		text += fmt.Sprintf(", Level: %q", p.Level)
	}
	switch {
	case p.MayLose == 0:
	case p.MayLose == Unacknowledged:
		text += ", DirtyReads: true"
	case p.MayLose%time.Second == 0:
		text += fmt.Sprintf(", MayLose: %d * time.Second", p.MayLose/time.Second)
	default:
		text += fmt.Sprintf(", MayLose: %d * time.Millisecond", p.MayLose.Milliseconds())
	}
	if p.GracefulRestarts {
		text += ", GracefulRestarts: true"
	}
	return text + "}"
}

// Convergent is the level that allows every loss.
const Convergent = "convergent"

// IsWrongAnswer reports whether a violation with the given ID comes from a judge that would also report a lost update.
func IsWrongAnswer(id string) bool {
	_, isOrdering := checker.OrderingNamed(id)
	return id == checker.Linearizability || isOrdering || strings.HasPrefix(id, checker.LevelCheck(""))
}

// Workload describes a ready workload. It does not change, and all runs share it.
type Workload struct {
	Model string
	// Operations lists the operations that the test describes, whether or not it draws them.
	Operations []string
	// Promises is in the order of its classes. If the user has stated none, it has one for all classes, and IsStated is
	// not set.
	Promises []Promise
	IsStated bool
	// Levels lists the levels that a survey tries, the strongest first.
	Levels []string
	// Surveyed is the promise by which the runs of a survey are made. Their final reads must suit every level, and
	// continue until the replicas have caught up, but need not wait for the updates that a crash has lost.
	Surveyed Promise
	// HasWindows is set if the promises of the model can have a MayLose.
	HasWindows bool
	// HasFewKeys is set if the user has given the model kv so few keys that most writes are soon overwritten.
	HasFewKeys bool
	// StatedValueSize is Workload.MaxValueSize as the user has set it, which may exceed every drawn value.
	StatedValueSize int
	// Inputs bounds the operations that its clients draw.
	Inputs Inputs
}

// Inputs bounds the operations of a workload, in any scenario and at any level. A user who replaces ServiceOf.Op or
// ServiceOf.PerClient can exceed these bounds.
type Inputs struct {
	// Operations lists their names, and Keys returns the names of their keys.
	Operations []string
	Keys       func() []string
	// ValueSizes lists the sizes of their values; 0 is as short as possible.
	ValueSizes []int
	// MaxValueSize bounds the large value that some runs have besides. It is 0 if the model has no values.
	MaxValueSize int
	// PerClient is the greatest number of operations of a client, or 0 if that depends on the scenario.
	PerClient int
}

// Last returns the promise for the harshest faults.
func (w *Workload) Last() Promise { return w.Promises[len(w.Promises)-1] }

// IsEventual reports whether even the strongest promise only makes the replicas agree in the end, which needs neither a
// leader nor a common log. w may be nil.
func (w *Workload) IsEventual() bool {
	return w != nil && (w.Promises[0].Level == "eventual" || w.Promises[0].Level == Convergent)
}

// Assumes returns the assumptions that keep the faults within the classes that have a promise. w may be nil.
func (w *Workload) Assumes() nemesis.Takes {
	if w == nil {
		return 0
	}
	return w.Last().UpTo.Above()
}

// GracefulClass returns the class to which a graceful restart belongs if a promise has GracefulRestarts: Pauses if that
// promise covers pauses, and otherwise Crashes. It returns 0 if there is no such promise, or if w is nil.
func (w *Workload) GracefulClass() Class {
	if w == nil || !slices.ContainsFunc(w.Promises, func(p Promise) bool { return p.GracefulRestarts }) {
		return 0
	}
	if p, _ := w.For(Pauses); p.GracefulRestarts {
		return Pauses
	}
	return Crashes
}

// For returns the first promise that covers the class c. If there is none, it returns the last one and false.
func (w *Workload) For(c Class) (p Promise, isCovered bool) {
	i := slices.IndexFunc(w.Promises, func(p Promise) bool { return p.UpTo >= c })
	if i < 0 {
		return w.Last(), false
	}
	return w.Promises[i], true
}

// RecoveredPanic is part of the detail of a panic after which the program keeps running.
const RecoveredPanic = "the HTTP server has recovered it (to accept that, set Program.AllowHandlerPanics)"

// Run holds the facts that decide which promise a run is owed.
type Run struct {
	// Workload is nil unless the service of the run is a ready one.
	Workload *Workload
	// DrawsOperations is set if that workload draws the operations, and no function of the user's does.
	DrawsOperations bool
	// HasBursts is set if those operations begin with bursts; see burst.go.
	HasBursts bool
	// Lender is the workload whose judge the service has, if that is the judge of any workload.
	Lender *Workload
	Outages
	// Planned is the class of the run's schedule. Least is the class of the run from which its case was made, or 0. A
	// case keeps the promise of that run when the shrinker removes its harshest faults. Otherwise, the stale read that
	// a promise allows after a power loss could shrink into a stale read after a crash, and pass for the original bug.
	Planned, Least Class

	// IsSurvey replaces the promises of the workload by Workload.Surveyed. Imposed, if not nil, then replaces that for
	// the judge alone, so that the run stays the same.
	IsSurvey bool
	Imposed  *Promise
	// PassesExit, if not nil, is called with each panic or exit of a program, and reports whether the run continues.
	PassesExit func(*sim.Violation) bool
	// HasServerDown is set after the run if such exits may have kept a server from the final reads.
	HasServerDown bool
	// BlamesDequeues accepts a queue that lacks no more elements than its unanswered dequeues can have taken.
	// Blamed is the number of such elements in the history that was judged last.
	BlamesDequeues bool
	Blamed         int
	// ExcusedAge is not 0 if the history that was judged last is valid, but has lost an update of more than this real
	// age while a disk has stopped the countdown.
	ExcusedAge time.Duration
	// Guesses maps the event of each reply that counts as "no value", although it may be an error, to the question
	// that the run asks if its violation rests on that reply.
	Guesses map[uint64]string
	// Late holds the answers that client programs have given after their operations were given up.
	Late []LateAnswer
	// IsTrying is set while only the verdict on a history is needed, and no reason.
	IsTrying bool

	// OwnJudge is the judge of the workload for this run. Only it may get a history that has not happened, since a
	// judge of the user's may act on a violation, for example by failing the test.
	OwnJudge Judge
	// IsWrapped is set if the service has another judge than OwnJudge: the user has wrapped or replaced that one.
	IsWrapped bool
	// Check is the checker.Report.Check of the latest verdict of the workload's own judge. It is "" if that judge was
	// not called, as when the user has replaced it.
	Check string
}

// LateAnswer is the output of an attempt that a client has begun in the event Begun. It has come in the event Seq, at
// the time At, and the history lacks it.
type LateAnswer struct {
	Client     sim.NodeID
	Begun, Seq uint64
	At         sim.Time
	Output     any
}

// Class returns the class of the run so far. A program that has exited and started again counts as crashed, if the
// promises cover crashes at all. A graceful restart that has a promise of its own does not.
func (r *Run) Class() Class {
	class := max(NoFaults, r.Struck, r.Least)
	if slices.ContainsFunc(r.crashes, r.mayLoseUpdates) && (r.IsSurvey || r.Workload.Last().UpTo >= Crashes) {
		class = max(class, Crashes)
	}
	return class
}

// Owed returns the promise by which the run is judged. isCovered is false if the run has exceeded all promises.
func (r *Run) Owed() (p Promise, isCovered bool) {
	if r.IsSurvey {
		return *cmp.Or(r.Imposed, &r.Workload.Surveyed), true
	}
	return r.Workload.For(r.Class())
}

// Judging returns the workload whose promises the judge of a hunt's run applies. It is that of the run, unless the user
// has taken the judge from another workload.
func Judging(r *Run) *Workload { return cmp.Or(r.Lender, r.Workload) }

// Enforced returns the promise of [Judging] for the faults of the run.
func (r *Run) Enforced() Promise {
	p, _ := Judging(r).For(r.Class())
	return p
}

// Expected returns the promise that the run is owed if all its faults strike. Its level selects the keys and the final
// reads, which must be known before the run.
func (r *Run) Expected() Promise {
	if r.IsSurvey {
		return r.Workload.Surveyed
	}
	p, _ := r.Workload.For(max(r.Planned, r.Least))
	return p
}
