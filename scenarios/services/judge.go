package services

import (
	"fmt"
	"slices"
	"time"

	"schism/checker"
	"schism/checker/model"
	"schism/checker/txn"
	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/promise"
	"schism/sim"
)

// judgeRun judges the history of a run by the promise that the run is owed. run is nil for a history that the caller
// passes to ServiceOf.Judge by itself; then the first promise applies, without its window.
func (s *service) judgeRun(run *promise.Run, history []sim.Op, budget checker.Budget) []checker.Report {
	var r checker.Report
	level := s.firstLevel()
	if run == nil {
		r = s.judgeAt(level, history, budget)
	} else {
		history = s.withLateAnswers(run, history)
		level, r = s.judgeOwed(run, history, budget)
		run.Check = r.Check
		run.Blamed = 0
	}
	// Beyond the promises a run has no verdict, and no further check may give it one.
	isCovered := true
	if run != nil {
		_, isCovered = run.Owed()
	}
	if isCovered && blamesDequeues(run, level, r) {
		r = s.blameDequeues(run, history, budget, r)
	}
	if r.Title == "" && r.Check != checker.Linearizability {
		r.Title = level
	}
	if !isCovered || !s.UniquePositions || run != nil && run.IsSurvey {
		return []checker.Report{r}
	}
	counted := history
	if run != nil { // a position may be given again once its update was lost, if the promise allows that loss
		p, _ := run.Owed()
		counted = run.Excuse(s.Model, history, p.MayLose)
	}
	return []checker.Report{r, judgePositions(typed(history), typed(counted))}
}

// judgeOwed returns the level that a run is owed, and the report on its history.
func (s *service) judgeOwed(run *promise.Run, history []sim.Op, budget checker.Budget) (string, checker.Report) {
	p, isCovered := run.Owed()
	if !isCovered {
		reason := fmt.Sprintf("the run has %s, and Workload.Promises ends with %s; add a promise, or leave these "+
			"faults out", run.Class(), p.UpTo)
		if p.GracefulRestarts && run.HasAbruptStop && run.Class() == Crashes {
			reason = "a server was killed or has panicked after SIGTERM, and Workload.Promises covers no crashes; if " +
				"the server needs more time, set Program.StopsWithin, and not MayIgnoreSIGTERM"
		}
		return p.Level, checker.NotTold(checker.LevelCheck(p.Level), reason)
	}
	judge := func(window time.Duration) checker.Report {
		return s.judgeAt(p.Level, run.Excuse(s.Model, history, window), budget)
	}
	r := judge(p.MayLose)
	if run.IsTrying {
		return p.Level, r
	}

	run.ExcusedAge = 0
	withRealAges := run.WithRealAges()
	if r.Verdict == checker.Valid && p.MayLose > promise.Unacknowledged && withRealAges != nil {
		// A disk that is always busy with other files stops the countdown for good.
		const farOlder = 10
		excused := withRealAges.Excuse(s.Model, history, farOlder*p.MayLose)
		if s.judgeAt(p.Level, excused, budget).Verdict == checker.Invalid {
			run.ExcusedAge = farOlder * p.MayLose
		}
	}
	if r.Verdict != checker.Invalid || p.MayLose == 0 {
		return p.Level, r
	}
	needed := run.LeastWindow(history, func(window time.Duration) bool {
		return window > p.MayLose && judge(window).Verdict != checker.Invalid
	})
	if needed != promise.Forever {
		shown := promise.Round(needed)
		if shown <= p.MayLose {
			shown = needed
		}
		r.Reason += fmt.Sprintf("; a crash may lose %s, but this loss reaches back %v", p.Window(), shown)
		if withRealAges != nil {
			r.Reason += ", without the time that the disk and other faults have taken"
		}
	}
	return p.Level, r
}

// judgeAt judges a history at a level.
func (s *service) judgeAt(level string, history []sim.Op, budget checker.Budget) checker.Report {
	if err := checker.EachTyped(history, func(*sim.Op, *model.Request, *model.Reply) {}); err != nil {
		return checker.NotTold(checker.LevelCheck(level), err.Error()+"; a server must answer with a model.Reply")
	}
	history = typed(history)
	if s.Redelivers {
		history = slices.DeleteFunc(history, isUnansweredDequeue)
	}
	m, ok := model.Find(s.Model)
	if !ok {
		levels := txn.NamedLevels()
		i := slices.IndexFunc(levels, func(l txn.Level) bool { return l.Name == level })
		return txn.JudgeHistory(txn.Lists, levels[i], history, txn.ListAccesses, budget)
	}
	r, err := m.AnyConvention().JudgeLevel(history, s.initial, level, checker.Options{Budget: budget})
	if err != nil {
		return checker.NotTold(checker.LevelCheck(level), err.Error())
	}
	if level == "total-queue" && r.Subkind == "lost" && !wasEmptied(history) {
		return checker.NotTold(r.Check, "elements are missing, but no dequeue has emptied the queues at the end")
	}
	if r.Verdict == checker.Invalid && s.takesLastReadsForFinal(level) && !slices.ContainsFunc(history, isFinalRead) {
		return checker.NotTold(r.Check, "the last reads lack updates, but the run has no final reads")
	}
	return r
}

// takesLastReadsForFinal reports whether the level is one of Jepsen's or Maelstrom's that, in a history without final
// reads, judge the last ordinary reads in their place. In a run under System.SafetyOnly, these may simply be stale.
func (s *service) takesLastReadsForFinal(level string) bool {
	return s.Model == "counter" && level == "eventual" || level == "final-read"
}

func isFinalRead(op sim.Op) bool { return op.Input.(model.Request).Server != "" }

// wasEmptied reports whether the history has final dequeues, or ends for each queue with a dequeue that found nothing.
// The level total-queue takes that for granted, as Jepsen does. But a run under System.SafetyOnly has no final reads,
// so its missing elements may simply be in the queue.
func wasEmptied(history []sim.Op) bool {
	holdsElements := map[string]bool{}
	for _, op := range history {
		in := op.Input.(model.Request)
		switch out, _ := op.Output.(model.Reply); {
		case op.Outcome != sim.OK:
		case in.Server != "":
			return true
		default:
			holdsElements[in.Key] = in.Do != "dequeue" || out.Value != ""
		}
	}
	return !slices.ContainsFunc(updatedKeys(history), func(key string) bool { return holdsElements[key] })
}

// typed returns a copy of a history in which requests name their client, and no reply is a pointer.
func typed(history []sim.Op) []sim.Op {
	history = slices.Clone(history)
	for i := range history {
		op := &history[i]
		if in := op.Input.(model.Request); in.Do == "acquire" || in.Do == "release" {
			in.Client = op.Client.String()
			op.Input = in
		}
		if out, _ := op.Output.(*model.Reply); out != nil {
			op.Output = *out
		}
	}
	return history
}

// final returns the final reads of the model at a level. A mutex has none.
func (s *service) final(level string) harness.FinalReads[model.Request] {
	switch s.Model {
	case "mutex":
		return harness.FinalReads[model.Request]{}
	case "queue":
		if s.Redelivers {
			return harness.FinalReads[model.Request]{Reads: drainRedelivered, Settled: isRedelivered}
		}
		return harness.FinalReads[model.Request]{Reads: drain, Settled: isDrained}
	}
	f := harness.FinalReads[model.Request]{Reads: s.readAll, Settled: s.hasConverged}
	if level == s.levels()[0] { // the weaker levels judge all updates by the final reads, so none may follow them
		f.Ordinary = s.ordinaryReads
	}
	return f
}

// updatedKeys returns the keys that an operation may have changed, in the order of their first updates.
func updatedKeys(history []sim.Op) (keys []string) {
	seen := map[string]bool{}
	add := func(key string) {
		if !seen[key] {
			seen[key] = true
			keys = append(keys, key)
		}
	}
	for _, op := range history {
		in := op.Input.(model.Request)
		if in.Do != "txn" && !promise.IsRead(in) {
			add(in.Key)
		}
		for _, a := range in.Txn {
			if a.Write {
				add(a.Key)
			}
		}
	}
	return keys
}

// readAll implements FinalReads.Reads.
func (s *service) readAll(history []sim.Op, server sim.NodeID) []model.Request {
	reads := s.ordinaryReads(history)
	for i := range reads {
		reads[i].Server = server.String()
	}
	return reads
}

// ordinaryReads implements FinalReads.Ordinary.
func (s *service) ordinaryReads(history []sim.Op) (reads []model.Request) {
	for _, key := range updatedKeys(history) {
		r := model.Request{Do: "read", Key: key}
		if s.Model == "list-append" {
			r = model.Request{Do: "txn", Txn: []model.Access{{Key: key}}}
		}
		reads = append(reads, r)
	}
	return reads
}

// isSettled implements FinalReads.Settled for a run, which may be nil. Where reads may be stale, answers that agree can
// all still lack the last update, so the promise itself decides.
func (s *service) isSettled(run *promise.Run, history []sim.Op) bool {
	p := s.ready.Promises[0]
	if run != nil {
		p, _ = run.Owed()
		if run.IsSurvey {
			p = s.ready.Surveyed
		}
		history = run.Excuse(s.Model, history, p.MayLose)
	}
	if p.Level == checker.Linearizable.String() {
		p.Level = promise.Convergent
	}
	return s.judgeAt(p.Level, history, checker.DefaultBudget).Verdict != checker.Invalid
}

// drain implements FinalReads.Reads for queues. It dequeues once more than each queue can have elements.
func drain(history []sim.Op, server sim.NodeID) (dequeues []model.Request) {
	left := map[string]int{}
	for _, op := range typed(history) {
		in := op.Input.(model.Request)
		switch out, _ := op.Output.(model.Reply); {
		case in.Do == "enqueue" && op.Outcome != sim.Failed:
			left[in.Key]++
		case in.Do == "dequeue" && out.Value != "":
			left[in.Key]--
		case in.Server != "" && op.Outcome == sim.OK:
			left[in.Key] = 0
		}
	}
	for _, key := range updatedKeys(history) {
		r := model.Request{Do: "dequeue", Key: key, Server: server.String()}
		dequeues = append(dequeues, slices.Repeat([]model.Request{r}, max(0, left[key])+1)...)
	}
	return dequeues
}

// drainFully is drain for a queue that may deliver an element twice, and so holds more than drain expects. If the last
// final dequeue has still delivered an element, the next round has one more dequeue for each enqueue.
func drainFully(history []sim.Op, server sim.NodeID) []model.Request {
	enqueues := map[string]int{}
	surplus := map[string]int{} // deliveries minus enqueues
	hasMore := map[string]bool{}
	for _, op := range typed(history) {
		in := op.Input.(model.Request)
		switch out, _ := op.Output.(model.Reply); {
		case in.Do == "enqueue" && op.Outcome != sim.Failed:
			enqueues[in.Key]++
			surplus[in.Key]--
		case in.Do == "dequeue" && out.Value != "":
			surplus[in.Key]++
			hasMore[in.Key] = in.Server != ""
		case in.Server != "" && op.Outcome == sim.OK:
			hasMore[in.Key] = false
		}
	}
	dequeues := drain(history, server)
	for _, key := range updatedKeys(history) {
		if hasMore[key] && surplus[key] > 0 { // without a surplus, the round was only cut short by a failure
			r := model.Request{Do: "dequeue", Key: key, Server: server.String()}
			dequeues = append(dequeues, slices.Repeat([]model.Request{r}, enqueues[key])...)
		}
	}
	return dequeues
}

// isDrained implements FinalReads.Settled for queues: the last answer from each queue is that it is empty.
func isDrained(history []sim.Op) bool {
	seen := map[string]bool{}
	for _, op := range slices.Backward(typed(history)) {
		if in := op.Input.(model.Request); in.Server != "" && op.Outcome == sim.OK && !seen[in.Key] {
			if out, _ := op.Output.(model.Reply); out.Value != "" {
				return false
			}
			seen[in.Key] = true
		}
	}
	return true
}
