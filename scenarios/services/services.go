// Package services has the built-in workloads for machines and whole programs: clients that draw operations on a common
// kind of object, with the judges and levels of the command schism check. Most tests need only these names:
//
//   - [Workload] selects the kind of object, and the level of consistency that the system claims.
//   - [Promise] weakens that claim from some class of faults on, such as [Crashes].
//   - [Workload.Service] returns the clients for a system of machines, or for a client program. The HTTP and Redis
//     clients of package programs take the Workload itself.
//
// For example:
//
//	system.Service = services.Workload{Model: "log", Level: "local-reads"}.Service()
//
// A server gets a [model.Request] and answers with a [model.Reply]; package model describes both for each model.
// Written values are unique. Each run ends with final reads from every server; see [harness.FinalReads].
//
// The workloads accept a log whose positions start at 1, and a re-entrant lock. The command schism check accepts
// neither, so it can reject the exported history of a valid run.
package services

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/checker/model"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/clients/checklist"
	"schism/scenarios/internal/clients/promise"
	"schism/sim"
	"schism/sim/printable"
)

// Workload selects a built-in service. The zero value reads and writes registers, which must be linearizable.
type Workload struct {
	// Model is the kind of object. These are the models, with the operations that are drawn by default, and the others:
	//
	//	kv           read, write; cas, delete, append  a value for each key; the default
	//	log          append, read                      a list; an append may return its position, from 0 or from 1
	//	counter      add, read; increment              an increment adds 1
	//	set          add, read
	//	queue        enqueue, dequeue
	//	bank         transfer, read                    the accounts a, b, c and d must begin with 100 each
	//	mutex        acquire, release                  the owner is the client that asks; it may be re-entrant
	//	list-append  txn                               reads of lists and appends to them, as one transaction
	//
	// An addition to a counter may return the new sum. An acquire may return a fencing token, which grows with each new
	// holder. A re-entrant lock may need one release for each acquire, or a single release for all of them.
	Model string
	// Level is the guarantee that the system gives. The default is "linearizable", or "strict-serializable" for
	// list-append. These are for systems that answer reads from the state of any server:
	//
	//	local-reads  updates are linearizable, but a read may show any earlier state
	//	eventual     the servers converge, and keep every acknowledged update; any write to a key may win
	//	convergent   the servers converge, but may lose updates
	//
	// docs/reference/judging.md describes the other levels.
	//
	// The three levels above depend on the final reads, so their runs have no verdict under System.SafetyOnly. At the
	// level total-queue, a run has no verdict if it ends before the queue is empty, as it may under System.SafetyOnly.
	Level string
	// Promises states the guarantees by class of faults, for a system whose guarantees weaken under harsher faults. A
	// run is judged by the first promise that covers its faults. Faults beyond the last promise are left out of the
	// default scenarios, and hunts list them as not tested. This server is linearizable, but flushes every second:
	//
	//	Promises: []services.Promise{
	//		{UpTo: services.Pauses, Level: "linearizable"},
	//		{UpTo: services.DiskErrors, Level: "linearizable", MayLose: 2 * time.Second},
	//	},
	//
	// Take the promises from the documentation of the system; the subcommand survey compares them with what it does.
	// Without promises, Level holds under all faults. Those of a cluster must cover Network.
	Promises []Promise
	// Operations lists the operations to draw. One that is listed twice is twice as frequent.
	Operations []string
	// UniquePositions declares that the reply to each append or enqueue is its position in the log or the queue, such
	// as a sequence number or an offset. No two acknowledged updates of one object may then have the same position, at
	// any level, even if the earlier element is gone.
	//
	// For HTTP, name the field of the reply that holds the position, as in "POST /publish {value} -> seq". A client of
	// your own returns the position in Reply.Value.
	UniquePositions bool
	// Redelivers declares that a dequeue without an answer takes nothing from a queue, as where the server delivers an
	// element again until the client confirms it. Such a dequeue then excuses no loss, and the final reads wait for
	// missing elements to return. It needs the level total-queue. A client program that has confirmed an element must
	// return it, even after its context is canceled. The element then counts as delivered.
	//
	// Without Redelivers, a dequeue without an answer may have taken an element, so each excuses one missing element.
	Redelivers bool
	// MaxValueSize bounds the one large value that some runs of whole programs write, in bytes; 0 is
	// 1 MiB. A server may always refuse that value with an error, so only one that mishandles it by design needs the
	// bound. To require that a size is accepted, list it in ValueSize. No drawn value exceeds 1 MiB, so a hunt lists a
	// higher bound as not tested.
	MaxValueSize int

	// Each run draws one value from each of the following lists, and the shrinker prefers the first.

	// Keys is the number of objects. By default kv and list-append have 3, and the others 1. At the three levels above,
	// kv mostly has 100, so that few lost writes are overwritten before the final reads. In a linearizable cluster of
	// whole programs it mostly has 48, and so it has in a single program with an operator's requests.
	Keys []int
	// PerClient is the number of operations of each client; the default is 30, which scenarios with busy clients
	// raise. More operations get shorter pauses.
	PerClient []int
	// ValueSize is the size of the written values in bytes, at most 1 MiB; 0, the default, is as short as possible. A
	// history has a value of 4,096 bytes as "1.2~4096B". The clients of whole programs send it in full, and check it
	// when they read it. Machines get the short form. Set a size if the server guesses types: it would take the
	// shortest value 1.10 for a number, and return 1.1.
	ValueSize []int
}

// The limits of a Workload.
const (
	maxKeys      = 10_000
	maxPerClient = 10_000
	maxValueSize = 1 << 20
)

const (
	defaultPerClient = 30
	// pauses is the sum of the longest pauses of a client, whatever the number of its operations.
	pauses = defaultPerClient * time.Second
)

// Check returns an error if w names an unknown model, level or operation, has a number out of range, or has promises
// that contradict each other.
func (w Workload) Check() error {
	_, err := w.complete()
	return err
}

// Service returns the service. It panics if [Workload.Check] returns an error.
func (w Workload) Service() harness.ServiceOf[model.Request, model.Reply] {
	s, err := w.complete()
	if err != nil {
		panic("services: " + err.Error())
	}
	s.given = harness.ServiceOf[model.Request, model.Reply]{
		Op: s.drawAlone, Parse: s.parse, Plainer: s.simpler,
		ReadOnly: promise.IsRead, Probes: s.probes(), Judge: s.judge, Setup: s.setUp,
		Final: s.final(s.firstLevel()), Model: s.modelAt(s.firstLevel()), Ready: s.ready,
	}
	return s.given
}

// service is a Workload with its defaults, and the description of its model.
type service struct {
	Workload
	kind
	ready *promise.Workload
	// surveyedOperations replaces Operations in a survey, whose runs must not depend on the promises.
	surveyedOperations []string
	// hasDefaultOperations is set if the user has listed none.
	hasDefaultOperations bool
	// given is the result of Workload.Service. The setup of a run compares with it to see what the user has changed.
	given harness.ServiceOf[model.Request, model.Reply]
	// judged holds the run whose history a wrapper of the judge is judging.
	judged *currentRun
}

// firstLevel returns the level under the mildest faults, which also applies outside of any run.
func (s *service) firstLevel() string { return s.ready.Promises[0].Level }

// modelAt returns the ServiceOf.Model for a level.
func (s *service) modelAt(level string) string {
	return strings.TrimSpace(strings.Join([]string{s.Model, level, s.initial}, " "))
}

// complete checks w, and fills in the defaults.
func (w Workload) complete() (*service, error) {
	w.Model = cmp.Or(w.Model, "kv")
	i := slices.IndexFunc(kinds, func(k kind) bool { return k.name == w.Model })
	if i < 0 {
		return nil, unknown("Model", w.Model, kindNames())
	}
	s := &service{Workload: w, kind: kinds[i], judged: new(currentRun)}
	levels := s.levels()
	if s.Level = cmp.Or(s.Level, levels[0]); !slices.Contains(levels, s.Level) {
		return nil, unknown("Level", s.Level, levels)
	}
	if err := s.completePromises(); err != nil {
		return nil, err
	}
	switch {
	case s.UniquePositions && s.Model != "log" && s.Model != "queue":
		return nil, fmt.Errorf("want the model log or queue with Workload.UniquePositions, not %s", s.Model)
	case s.Redelivers && s.firstLevel() != totalQueue:
		return nil, errors.New("want the model queue and the level total-queue with Workload.Redelivers")
	}
	s.hasDefaultOperations = len(s.Operations) == 0
	s.surveyedOperations = orDefault(s.Operations, s.defaultOperations(s.Level)...)
	s.Operations = orDefault(s.Operations, s.defaultOperations(s.ready.Last().Level)...)
	for _, name := range s.Operations {
		if !slices.Contains(s.operations, name) {
			return nil, unknown("Operations", name, s.operations)
		}
	}
	s.ready.Operations = s.Operations
	if s.hasDefaultOperations {
		s.ready.Operations = s.defaultOperations(s.levels()[0]) // with the dequeues that total-queue may put off
	}
	s.Keys = slices.Clone(s.Keys)
	s.PerClient, s.ValueSize = orDefault(s.PerClient, defaultPerClient), orDefault(s.ValueSize, 0)
	if s.maxValueSize == 0 && slices.Max(s.ValueSize) > 0 {
		return nil, fmt.Errorf("the model %s writes no values; remove Workload.ValueSize", s.Model)
	}
	if least := slices.Max(s.ValueSize); s.MaxValueSize != 0 && s.MaxValueSize < max(1, least) {
		return nil, fmt.Errorf("want a Workload.MaxValueSize that is positive and no less than any ValueSize, not %d",
			s.MaxValueSize)
	}
	s.ready.StatedValueSize = s.MaxValueSize
	s.ready.Inputs = s.inputs()
	return s, cmp.Or(inRange("Keys", s.keysAt(s.Level), 1, s.maxKeys),
		inRange("PerClient", s.PerClient, 1, maxPerClient), inRange("ValueSize", s.ValueSize, 0, s.maxValueSize))
}

func orDefault[T any](list []T, defaults ...T) []T {
	if len(list) == 0 {
		return defaults
	}
	return slices.Clone(list)
}

func unknown(field, name string, known []string) error {
	return fmt.Errorf("unknown name %s in Workload.%s%s; want one of %s", printable.Excerpt(name), field,
		printable.Suggest(name, known), strings.Join(known, ", "))
}

func inRange(field string, values []int, least, most int) error {
	if slices.Min(values) < least || slices.Max(values) > most {
		return fmt.Errorf("want Workload.%s from %d to %d for this model, not %v", field, least, most, values)
	}
	return nil
}

// drawAlone is ServiceOf.Op outside of a run, with the first value of each list.
func (s *service) drawAlone(pick func(int) int, unique string) model.Request {
	return s.newDrawer(s.keysAt(s.firstLevel())[0], s.ValueSize[0]).draw(pick, unique)
}

// setUp implements ServiceOf.Setup. An Op, a number of operations or a pause that the caller has set in y stays.
func (s *service) setUp(r *harness.Run, y *harness.ServiceOf[model.Request, model.Reply]) {
	pick := func(name string, values []int) int { return harness.Vary(r, name, values[0], values[1:]...) }
	run := harness.PromisesOf(r)
	s.bind(run, y)
	harness.ChecklistOf(r).DeclareIf(s.UniquePositions && !run.IsSurvey, checklist.UniquePositions)
	if promise.IsSameFunc(y.Final.Reads, drain) {
		y.Final.Reads = drainRefilled
		y.Final.Settled = onceDrained(y.Final.Settled)
	}
	d := s.newDrawer(pick(recorded.Keys, s.keysOf(run)), pick(recorded.ValueSize, s.ValueSize))
	if run.IsSurvey {
		surveyed := *s
		surveyed.Operations = s.surveyedOperations
		d.service = &surveyed
	}
	perClient := pick(recorded.PerClient, s.PerClient)
	s.setUpQueue(r, d)
	if settled := y.Final.Settled; s.Redelivers && settled != nil {
		y.Final.Settled = func(history []sim.Op) bool { return settled(s.withLateAnswers(run, history)) }
	}
	if promise.IsSameFunc(y.Op, s.given.Op) {
		y.Op = d.draw
		run.DrawsOperations = y.Draw == nil
	}
	if perClient != defaultPerClient { // Scenario.Busy may raise the default
		y.PerClient = cmp.Or(y.PerClient, perClient)
	}
	d.bursts = s.burstsOf(run, cmp.Or(y.PerClient, defaultPerClient))
	run.HasBursts = d.bursts > 0
	y.Pause = cmp.Or(y.Pause, pauses/time.Duration(max(defaultPerClient, y.PerClient)))
}

// parse implements ServiceOf.Parse.
func (s *service) parse(text string) (model.Request, error) {
	r, err := model.ParseRequest(text)
	switch m, isModel := model.Find(s.Model); {
	case err != nil:
	case r.Server != "":
		err = fmt.Errorf("%s is a final read, which a run adds by itself", printable.Excerpt(text))
	case isModel:
		err = m.Check(&r)
	case r.Do != "txn" || !r.Appends && !promise.IsRead(r):
		err = fmt.Errorf(`want a transaction such as "txn read x append y 1.2", not %s`, printable.Excerpt(text))
	}
	return r, err
}
