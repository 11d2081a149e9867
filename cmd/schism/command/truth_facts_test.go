package command_test

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"schism/checker"
	"schism/checker/model"
	"schism/cmd/schism/command/testdata/truth"
	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/services"
	"schism/sim"
)

// facts is the truth about one run. It comes from the store's log, from the text of the schedule, and from the answers
// that reached the clients; no judge has a part in it. Many runs neither keep the claim for certain nor break it
// blatantly, and then every verdict is accepted.
type facts struct {
	*subject
	report *scenarios.Report
	// log is that of the first server, and followerLog that of the second.
	log, followerLog string
	// history is that of the report, with the outcomes that the replies really mean.
	history []sim.Op
	// harshest is an upper bound on the class of the run, and firstFault a lower bound on the time of its faults.
	harshest   services.Class
	firstFault sim.Time
}

// faultClasses gives the class of a fault by its text, as the comments of services.Class describe it. The first match
// counts, and a fault without one is taken for a disk error.
var faultClasses = []struct {
	pattern *regexp.Regexp
	class   services.Class
}{
	{regexp.MustCompile(idleFault), services.NoFaults},
	{regexp.MustCompile(`losing|tearing|garbage`), services.PowerLosses},
	{regexp.MustCompile(`crash|sigterm|^core`), services.Crashes},
	{regexp.MustCompile(`^(heal|recover|mend|release|restart|resume|clear|reset (links|disk)|un\w+|thaw)`),
		services.NoFaults},
	{regexp.MustCompile(`^(split|isolate|deafen|mute|bridge|ring|cut|links|clog|hold|reset channels|rule)`),
		services.Network},
	{regexp.MustCompile(`^(blackhole|half-open|firewall)`), services.Network},
	{regexp.MustCompile(`^(pause|slow|drag|stall|jump|slew|coarsen|drift|freeze|provoke)`), services.Pauses},
}

func classOf(f nemesis.Fault) services.Class {
	if limited, ok := f.(nemesis.Before); ok {
		f = limited.Do
	}
	for _, row := range faultClasses {
		if row.pattern.MatchString(f.String()) {
			return row.class
		}
	}
	return services.DiskErrors
}

// triggerClasses holds the class of faults that each trigger proves.
var triggerClasses = map[truth.Trigger]services.Class{truth.Always: services.NoFaults,
	truth.Provoked: services.Pauses, truth.Network: services.Network, truth.Pause: services.Pauses,
	truth.Crash: services.Crashes, truth.PowerLoss: services.PowerLosses, truth.DiskError: services.DiskErrors}

func factsOf(s *subject, r *scenarios.Report) *facts {
	f := &facts{subject: s, report: r, harshest: services.NoFaults, firstFault: sim.MaxTime}
	if log := r.Attachments["n1.log"]; log != nil {
		f.log = log.String()
	}
	if log := r.Attachments["n2.log"]; log != nil {
		f.followerLog = log.String()
	}
	f.history = trueHistory(r.History)
	for _, e := range r.Schedule {
		f.harshest = max(f.harshest, classOf(e.Do))
		f.firstFault = min(f.firstFault, sim.Time(e.When.After))
	}
	if f.onlyRestarts() && f.promisesRestarts() && f.Mistake != truth.Exits {
		f.harshest = services.Pauses
	}
	return f
}

// trueHistory returns a history in which the replies that the clients could not interpret have their true meanings.
func trueHistory(history []sim.Op) []sim.Op {
	history = slices.Clone(history)
	for i := range history {
		op := &history[i]
		if op.Outcome != sim.Unknown {
			continue
		}
		next := slices.IndexFunc(history, func(later sim.Op) bool { return later.Call > op.Return })
		switch reply := fmt.Sprint(op.Output); {
		case strings.HasSuffix(reply, truth.NotLeader):
			op.Outcome = sim.Failed
		case strings.HasSuffix(reply, truth.Noted) && next >= 0:
			op.Outcome = sim.OK
			op.ReturnSeq = history[next].CallSeq - 1
		}
	}
	return history
}

// keepsClaim reports whether the test allows all that the store has done in the run.
func (f *facts) keepsClaim() bool {
	if f.Workload.Redelivers && slices.ContainsFunc(f.report.History, isUnansweredDequeue) || f.repeatsPosition() ||
		f.mayHaveLostData() || f.CopyMistake != "" || f.mayHang() || f.exceedsOverlap() {
		return false
	}
	if !strings.Contains(f.log, truth.LogMistake) {
		return true
	}
	class := triggerClasses[f.After]
	if f.After == truth.Provoked && f.isProgram() {
		class = services.NoFaults // an operator's request is no fault
	}
	if f.Mistake == truth.FlushesLate {
		if strings.Count(f.log, truth.LogStart) == 1 || f.onlyRestarts() && f.Stop != truth.Dies {
			return true
		}
		class = max(class, services.Crashes)
	}
	if class == services.Crashes && f.mayOweRestart() {
		class = services.Pauses
	}
	p, isClaimed := f.claim(class)
	allowsLoss := !isClaimed || p.Level == "convergent"
	switch f.Mistake {
	case truth.FlushesLate:
		return allowsLoss || p.MayLose >= lateFlush && !f.mayOweRestart()
	case truth.ReadsStale:
		// A queue that calls itself empty at the very end has lost its elements, as far as any client can know.
		return p.Level != "linearizable" && (f.Model != "queue" || f.breach() != loss)
	case truth.Forgets, truth.DropsOne:
		return allowsLoss
	case truth.NeverRecovers:
		return f.SafetyOnly && !f.isProgram() // a refusal of a whole program leaves the outcome open
	}
	return f.Mistake == truth.RecoversSlowly
}

func isUnansweredDequeue(op sim.Op) bool {
	return op.Outcome == sim.Unknown && op.Input.(model.Request).Do == "dequeue"
}

// repeatsPosition reports whether two acknowledged updates of a key have got the same position.
func (f *facts) repeatsPosition() bool {
	isTaken := map[[2]string]bool{}
	for i, op := range f.history {
		in := op.Input.(model.Request)
		if !f.GivesPositions || op.Outcome != sim.OK || in.Do != "append" && in.Do != "enqueue" {
			continue
		}
		place := [2]string{in.Key, replyOf(&f.history[i]).Value}
		if isTaken[place] {
			return true
		}
		isTaken[place] = true
	}
	return false
}

// mayHaveLostData reports whether the operator may have removed the only server that holds data. With the status
// 200, its refusal counts as a success.
func (f *facts) mayHaveLostData() bool {
	return strings.Contains(f.report.Schedule.String(), "provoke n1 remove") && f.ErrorStatus == 200
}

func (f *facts) isProgram() bool { return f.report.Scenario.System.Protocol.Goroutines }

// The blatant breaches.
const (
	exit      = "exit"
	outage    = "outage"
	staleRead = "stale read"
	loss      = "loss"
	position  = "repeated position"
	damage    = "damaged value"
	hang      = "hang"
	rival     = "two leaders"
	oldCopy   = "outdated copy"
)

// breach returns the blatant breach of the run, or "".
func (f *facts) breach() string {
	p, isClaimed := f.claim(f.harshest)
	if f.harshest < services.Crashes {
		p.MayLose = 0
	}
	switch {
	case f.exceedsOverlap() && f.Mistake != truth.Exits:
		return rival
	case f.mayHang() && f.Script == restarting && f.Mistake != truth.Exits:
		return hang
	case strings.Contains(f.report.Schedule.String(), "provoke n1 remove"): // from then on, it may owe nothing
		return ""
	case strings.Contains(f.log, truth.LogExit) && !f.mayExit():
		return exit
	case f.Mistake == truth.NeverRecovers && !f.SafetyOnly && f.staysDown():
		return outage
	case isClaimed && p.MayLose == 0 && f.Judge != "borrowed" && f.repeatsPosition():
		return position
	case f.CopyMistake == truth.NeverRejoins && f.Mistake == truth.Correct && !f.SafetyOnly &&
		f.Model != "queue" && strings.Contains(f.log, truth.LogAdded):
		return oldCopy
	case !isClaimed || p.Level == "convergent":
		return ""
	case f.hasReadDamage() && p.MayLose == 0:
		return damage
	}
	history := f.history
	isLast := map[string]bool{}
	found := ""
	for i, op := range slices.Backward(history) {
		in := op.Input.(model.Request)
		if op.Outcome != sim.OK || in.Do != "read" && in.Do != "dequeue" {
			continue
		}
		isFinal := in.Server != "" && !isLast[in.Key]
		isLast[in.Key] = true
		switch {
		case !f.lacksUpdate(&history[i], p.MayLose):
		case isFinal:
			return loss
		case p.Level == "linearizable":
			found = staleRead
		}
	}
	return found
}

// hasReadDamage reports whether a damaged value has reached a client. Without faults, every reply does.
func (f *facts) hasReadDamage() bool {
	if f.harshest == services.NoFaults && strings.Contains(f.followerLog, truth.LogQuoted) {
		return true
	}
	return slices.ContainsFunc(f.history, func(op sim.Op) bool {
		return replyOf(&op).Value == truth.Damaged || strings.Contains(fmt.Sprint(op.Output), truth.Damaged)
	})
}

// excuseForUnknown returns the reason why the subject may leave the run without a verdict, or "".
func (f *facts) excuseForUnknown() string {
	p, isClaimed := f.claim(f.harshest)
	promises := f.Workload.Promises
	reasons := f.report.Reasons()
	asks := func(reply string) bool { return strings.Contains(reasons, reply+`"`) }

	switch {
	case !isClaimed, len(promises) > 0 && promises[len(promises)-1].UpTo < f.harshest:
		return "the faults exceed the promises"
	case f.SafetyOnly && p.Level != "linearizable":
		return "a weak level needs final reads"
	case f.ErrorStatus == 200 && !f.HasAnswered && (asks(truth.NotLeader) || asks(truth.TryLater)):
		return "errors look like success"
	case f.Absent == "500" && asks("500") && strings.Contains(f.log, truth.LogMistake):
		return "a missing value looks like an error"
	case f.keepsClaim():
		return ""
	case f.Rewords && !f.HasAnswered && asks(truth.Noted):
		return "the lost update was acknowledged in new words"
	case f.ErrorStatus != 0 && asks(truth.NotLeader):
		return "the refusal is not declared"
	}
	return ""
}

// mayExit reports whether the run may have had a fault after which the exit of a whole program is no failure.
func (f *facts) mayExit() bool {
	hasSignal := strings.Contains(f.report.Schedule.String(), "sigterm")
	return f.isProgram() && (f.harshest == services.DiskErrors || hasSignal)
}

// staysDown reports whether operations were called after the last fault, and none of them has succeeded.
func (f *facts) staysDown() bool {
	called := 0
	for _, op := range f.history {
		if op.Call > sim.Time(f.report.Scenario.HealTime()) {
			if op.Outcome == sim.OK {
				return false
			}
			called++
		}
	}
	return called > 0
}

// lacksUpdate reports whether a read or a dequeue has missed an update that was acknowledged before it, and that no
// crash was allowed to lose.
func (f *facts) lacksUpdate(read *sim.Op, mayLose time.Duration) bool {
	var updates []string
	taken := 0
	for i := range f.history {
		op := &f.history[i]
		in := op.Input.(model.Request)
		isSafe := mayLose == 0 || op.Return.Add(mayLose+time.Second) < f.firstFault
		switch {
		case in.Key != read.Input.(model.Request).Key || in.Do == "read" || op.Outcome == sim.Failed:
		case in.Do == "delete":
			return false
		case in.Do == "dequeue":
			mayHaveTaken := op.Outcome != sim.OK && (!f.Workload.Redelivers || f.Judge == "borrowed")
			if op.CallSeq < read.ReturnSeq && (mayHaveTaken || replyOf(op).Value != "") {
				taken++
			}
		case op.Outcome == sim.OK && op.ReturnSeq < read.CallSeq && isSafe:
			updates = append(updates, in.Value)
		}
	}
	out := replyOf(read)
	switch f.Model {
	case "counter":
		return sum(out.Value) < sum(updates...)
	case "log", "set":
		return slices.ContainsFunc(updates, func(value string) bool { return !slices.Contains(out.Values, value) })
	}
	return out.Value == "" && len(updates) > taken
}

func sum(numbers ...string) (total int) {
	for _, text := range numbers {
		n, _ := strconv.Atoi(text)
		total += n
	}
	return total
}

func replyOf(op *sim.Op) model.Reply {
	output := checker.ReplyOf(op)
	if reply, ok := output.(*model.Reply); ok {
		return *reply
	}
	reply, _ := output.(model.Reply)
	return reply
}

// situation describes the truth about the run in a few words.
func (f *facts) situation() string {
	switch {
	case f.breach() != "":
		return f.breach()
	case !f.keepsClaim():
		return "in doubt"
	case strings.Contains(f.log, truth.LogMistake):
		return "allowed mistake"
	}
	return "kept"
}

// calmLog returns the log of a calm run of the store.
func calmLog(s *subject) string {
	if s.After == truth.Always && s.Mistake != truth.Correct {
		return truth.LogStart + truth.LogMistake
	}
	return truth.LogStart
}
