package services

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/scenarios/internal/clients/promise"
)

// Promise is the guarantee of a system under the faults up to a class; see [Workload].Promises.
type Promise struct {
	// UpTo is the harshest class of faults that the promise covers. It is required.
	UpTo Class
	// Level is the level that holds under these faults. The default is Workload.Level.
	Level string
	// MayLose lets a crash or a power loss of any server or dependency lose the updates that were acknowledged at most
	// this long before it. Older losses are violations. An update that is read back after such a crash, and then
	// outlives MayLose, must not be lost any more.
	//
	// Time does not count while a fault holds up a server, a dependency or a link between them. A slow disk does so
	// only during its syncs and reads, and a failing one only if it fails a call or lies. Under a drift of 5 %, 95 % of
	// the time counts.
	//
	// Allow for the flush itself: a server that flushes every 2 s needs about 3 s. MayLose is at most ten minutes, and
	// only the models kv, log, set and counter can have it.
	//
	// A read of an update that a crash was allowed to lose is ignored, and an exported history gives that update an
	// unknown outcome. If a single server has recovered an update after a crash, all time counts towards its age,
	// except in runs with power losses or disk errors.
	//
	// A read cannot identify an addition to a counter, a deletion, or an append to a key that already has a value. If
	// such an update survives a crash that was allowed to lose it, its later loss can go unnoticed. In a counter at the
	// level eventual, recent additions that survived can also hide the loss of an old one.
	MayLose time.Duration
	// DirtyReads lets a server show an update while it is still saving it. A crash within a second of such a read may
	// then lose the update, unless it was acknowledged. MayLose includes this, and the same models can have it.
	//
	// As with MayLose, faulty time does not count towards that second. A server whose disk hangs or fails may still be
	// trying to save the update, and its answers do not show whether it has given up.
	DirtyReads bool
	// GracefulRestarts claims that a whole program loses nothing if it exits after SIGTERM and starts again, even if
	// all servers do so at once. That includes upgrades. With UpTo: Pauses, the promise covers these restarts although
	// it covers no crash. With a harsher class, MayLose and DirtyReads do not apply to them.
	//
	// A stop that ends in SIGKILL is a crash; see programs.Program.StopsWithin. The field has no effect for machines,
	// which get no signals.
	GracefulRestarts bool
}

// Class is a class of faults. The classes form a ladder, on which each also has the faults of those before it. A run
// belongs to the highest class that has struck in it.
type Class = promise.Class

// The classes of faults.
const (
	// NoFaults has none.
	NoFaults Class = promise.NoFaults
	// Network adds partitions, broken connections, and messages that are lost, late, repeated or out of order.
	Network Class = promise.Network
	// Pauses adds servers that pause, slow disks, clocks that drift, jump or stand still, and provoked actions that
	// leave the process running, such as a snapshot.
	Pauses Class = promise.Pauses
	// Crashes adds processes that are killed or told to stop, and start again. Their files keep all writes.
	// See also Promise.GracefulRestarts.
	Crashes Class = promise.Crashes
	// PowerLosses adds crashes after which files may lack the writes that were not synced.
	PowerLosses Class = promise.PowerLosses
	// DiskErrors adds writes and syncs that fail, and the damaged files of scenarios.DamagedFiles.
	DiskErrors Class = promise.DiskErrors
)

// windowModels lists the models from whose histories single updates can be excused.
var windowModels = []string{"kv", "log", "set", "counter"}

// completePromises checks the promises, and sets s.ready.
func (s *service) completePromises() error {
	s.ready = &promise.Workload{Model: s.Model, IsStated: len(s.Promises) > 0, Levels: strings.Fields(s.ladder),
		HasWindows: slices.Contains(windowModels, s.Model)}
	s.ready.HasFewKeys = s.Model == "kv" && len(s.Keys) > 0 && slices.Max(s.Keys) < enoughKeys
	s.ready.Surveyed = s.surveyed()
	for i, stated := range orDefault(s.Promises, Promise{UpTo: DiskErrors}) {
		p := promise.Promise{UpTo: stated.UpTo, Level: cmp.Or(stated.Level, s.Level), MayLose: stated.MayLose,
			GracefulRestarts: stated.GracefulRestarts}
		field := fmt.Sprintf("Promises[%d]", i)
		if !slices.Contains(s.levels(), p.Level) {
			return unknown(field+".Level", p.Level, s.levels())
		}
		err := s.checkPromise(p, stated.DirtyReads)
		if stated.DirtyReads {
			p.MayLose = max(p.MayLose, promise.Unacknowledged)
		}
		if err == nil && p.GracefulRestarts {
			err = s.checkGracefulRestarts(p)
		}
		if err == nil && i > 0 {
			err = s.checkOrder(s.ready.Last(), p)
		}
		if err != nil {
			return fmt.Errorf("in Workload.%s: %w", field, err)
		}
		s.ready.Promises = append(s.ready.Promises, p)
	}
	return nil
}

// checkPromise returns an error if the class or the window of p is wrong.
func (s *service) checkPromise(p promise.Promise, hasDirtyReads bool) error {
	field := "MayLose"
	if p.MayLose == 0 {
		field = "DirtyReads"
	}
	switch {
	case !p.UpTo.IsValid():
		return errors.New("want UpTo: services.NoFaults, Network, Pauses, Crashes, PowerLosses or DiskErrors")
	case p.MayLose == 0 && !hasDirtyReads:
		return nil
	case !s.ready.HasWindows:
		return fmt.Errorf("the model %s cannot have %s, since the loss of one of its updates changes the "+
			"results of others; the models %s can. End the promises before services.Crashes instead", s.Model,
			field, strings.Join(windowModels, ", "))
	case p.MayLose != 0 && (p.MayLose < time.Microsecond || p.MayLose > promise.MaxMayLose):
		return fmt.Errorf("want MayLose from 1µs to %v, such as 2 * time.Second, not %v", promise.MaxMayLose,
			p.MayLose)
	case p.UpTo < Crashes:
		return fmt.Errorf("%s excuses only the losses of crashes, and UpTo ends with %s", field, p.UpTo)
	case p.Level == promise.Convergent:
		return errors.New(`the level convergent allows every loss; want the level "eventual" with ` + field)
	}
	return nil
}

// checkGracefulRestarts returns an error if p, which follows the promises in s.ready, cannot have GracefulRestarts.
func (s *service) checkGracefulRestarts(p promise.Promise) error {
	coversCrashes := func(before promise.Promise) bool { return before.UpTo >= Crashes }
	switch {
	case p.UpTo < Pauses:
		return errors.New("want UpTo: services.Pauses or a harsher class with GracefulRestarts")
	case p.Level == promise.Convergent:
		return errors.New(`the level convergent allows every loss; want the level "eventual" with GracefulRestarts`)
	case s.ready.GracefulClass() == 0 && slices.ContainsFunc(s.ready.Promises, coversCrashes):
		return errors.New("want GracefulRestarts in an earlier promise, since one of those already covers restarts")
	}
	return nil
}

// checkOrder returns an error if the promise p cannot follow the promise before. A run with harsh faults also has mild
// ones, so a system cannot promise more for it.
func (s *service) checkOrder(before, p promise.Promise) error {
	rank := func(level string) int { return slices.Index(s.ready.Levels, level) }
	isStronger := rank(p.Level) == 0 && rank(before.Level) != 0 ||
		slices.Contains(finalLevels, p.Level) && rank(p.Level) < rank(before.Level)
	switch {
	case p.UpTo <= before.UpTo:
		return fmt.Errorf("want harsher faults than the %s of the promise before it, not %s", before.UpTo, p.UpTo)
	case isStronger:
		return fmt.Errorf("the level %s is stronger than %s, which the promise for milder faults has", p.Level,
			before.Level)
	case p.MayLose >= before.MayLose || p.Level == promise.Convergent:
		return nil
	case before.AllowsLoss():
		return fmt.Errorf("want MayLose of at least %v, which the promise for milder faults has", before.MayLose)
	}
	return errors.New("want DirtyReads or MayLose, since the promise for milder faults has DirtyReads")
}

// surveyed returns promise.Workload.Surveyed.
func (s *service) surveyed() promise.Promise {
	p := promise.Promise{UpTo: DiskErrors, Level: s.ready.Levels[0]}
	if slices.Contains(s.ready.Levels, localReads) {
		p.Level = localReads
	}
	if s.ready.HasWindows {
		p.MayLose = promise.AnyAge
	}
	return p
}
