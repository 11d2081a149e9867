package harness

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// FinalReads describes how the default client reads the final state of a [ServiceOf]. Once the system has had its time
// to recover and all other operations have ended, the first client reads everything from each server in turn. It
// repeats that until the answers agree, for up to a minute, or for Bounds.Converge if the system sets that. With a
// Baseline, this time is at least one minute and at most ten. A server that refuses a read, or does not answer within
// Patience, is left out of that round: many systems read only at their leader. If servers keep answering only some of
// the reads, as those of a sharded store do, each is asked for everything. Then each read needs one answer, and all its
// answers must agree.
//
// In whole programs, a read that fails without a refusal is tried again at once. And if the answers of their servers
// still differ when the time is over, it is extended to ten minutes, unless Ordinary is set or Bounds.Converge is a
// hard limit. Servers that converge by then pass with a notice. If a rerun shows that no answer changes in that time,
// the run itself does not wait.
//
// The reads are part of the history. There are none under System.SafetyOnly or Scenario.Whole.
type FinalReads[I any] struct {
	// Reads returns the operations that read everything from a server. history holds the operations so far.
	Reads func(history []sim.Op, server sim.NodeID) []I
	// Settled reports whether the history shows the final state, so that no further round is needed. The judge of the
	// service must then report a history that does not. If Settled is nil, the answers of all servers must print alike,
	// or the run has the violation "convergence".
	Settled func(history []sim.Op) bool
	// Ordinary, if not nil, returns operations that read everything from any server, and that the judge does not take
	// for final reads. Set it if the judge also accepts writes after the final reads. The turns of a run then use these
	// operations; see nemesis.MarkTurn. Otherwise they use Reads, and the final reads are repeated after them.
	Ordinary func(history []sim.Op) []I
}

const (
	// finalWindow is the default time for the servers to converge. Gossip protocols commonly exchange their whole state
	// every 30 s.
	finalWindow = time.Minute
	// maxFinalWindow keeps a run within sim.MaxTime if Bounds.Converge is a generous estimate. It is also the time that
	// slow servers get; see finalReader.extend.
	maxFinalWindow = 10 * time.Minute
	// hastyWindow is the time to converge under Options.Hasty, at the time scale 1. It has room for four rounds.
	hastyWindow = 3 * time.Second
	// The pause between two rounds begins with finalPause, and is multiplied by finalBackoff.
	finalPause   = 250 * time.Millisecond
	finalBackoff = 3
)

// finalReader chooses the final reads of a client.
type finalReader struct {
	FinalReads[any]
	*stage
	// done is set after the last round, and gaveUp if that round has not shown the final state.
	done, gaveUp bool
	// deadline is the time from which a round is the last; 0 before the first. pause follows the current round.
	deadline sim.Time
	pause    time.Duration
	// servers lists those that the round has not finished, and reads the operations that remain for the first of them.
	servers []sim.NodeID
	reads   []any
	// round holds the results of the servers that the round has begun with.
	round []serverAnswers
	// partialRounds counts the rounds in a row in which servers have answered some reads, but none has answered all.
	partialRounds int
	// hasWidened is set once the round has turned to the servers that may have been removed.
	hasWidened bool
	// failures counts the tries of the current read that have failed.
	failures int
	// reason explains why the open read has no answer, or is "". lastError is the last failed read of the round with
	// its reason, and lastRefusal the last refused one.
	reason, lastError, lastRefusal string
}

// shardedAfter is the value of finalReader.partialRounds from which each server is asked for each key. A single partial
// round may be due to a leader that was deposed meanwhile.
const shardedAfter = 2

// serverAnswers holds the reads of one server in a round.
type serverAnswers struct {
	server   sim.NodeID
	answered []finalAnswer
	// unanswered holds the names of the other reads. isConfirmed is set once a read was repeated after them.
	unanswered  []string
	isConfirmed bool
}

// finalAnswer is a final read with its answer.
type finalAnswer struct {
	read any
	// name is the text of the read without the server, and output that of the answer. text has both, and the server.
	name, output, text string
}

// restart lets the reader begin anew, after later writes.
func (f *finalReader) restart() {
	f.done = false
	f.deadline = 0
}

func (f *finalReader) isSharded() bool { return f.partialRounds >= shardedAfter }

// next returns the next read, or else the time to wait before the next call. If that is 0 too, the reader is done.
func (f *finalReader) next() (call *Call[any], wait time.Duration) {
	if f.servers == nil {
		if f.view.Now() < f.recovered || f.hasDelayedWork() || !f.othersDone() {
			return nil, max(finalPause, f.recovered.Sub(f.view.Now()))
		}
		if f.deadline == 0 {
			f.deadline = f.view.Now().Add(f.window)
			f.pause = finalPause
		}
		f.servers = append([]sim.NodeID{}, f.readable(f.view)...)
		f.round = nil
		f.lastError = ""
		f.lastRefusal = ""
		f.hasWidened = false
	}
	if len(f.servers) == 0 && !f.hasWidened && f.compare().Check != checker.ConvergenceCheck {
		// Some read has no answer. A server whose removal is in doubt owes none, but may be the only one that can give
		// it, for example as the leader.
		f.hasWidened = true
		f.servers = append(f.servers, inDoubt(f.view)...)
	}
	if len(f.reads) == 0 && len(f.servers) > 0 {
		f.reads = f.Reads(outputs(f.view.History()), f.servers[0])
		f.round = append(f.round, serverAnswers{server: f.servers[0]})
		f.done = len(f.reads) == 0 // there is nothing to read
	}
	switch {
	case f.done:
		if f.finalReads == 0 { // an earlier round may have failed only because it met the servers during a restart
			f.final = nil
		}
		f.servers = nil
		return nil, 0
	case len(f.servers) == 0:
		return nil, f.endRound()
	}
	f.finalReads++
	f.reason = ""
	return &Call[any]{First: f.servers[0], Op: f.reads[0]}, 0
}

// inDoubt returns the running servers that an operator may or may not have removed.
func inDoubt(v sim.View) []sim.NodeID {
	return slices.DeleteFunc(slices.Clone(v.Servers()), func(n sim.NodeID) bool {
		m, ok := v.Machine(n).(classify.Doubtful)
		return !ok || !m.IsInDoubt()
	})
}

// record ends the current read. a is nil if it has no answer; isRefused is then set if the server has refused it.
func (f *finalReader) record(a *answered, isRefused bool) {
	s := &f.round[len(f.round)-1]
	read := f.reads[0]
	name := strings.TrimSuffix(fmt.Sprint(read), " at "+s.server.String())
	if a == nil {
		f.noteFailure(name+" at "+s.server.String(), isRefused)
		if !isRefused && f.mayRetry(s) {
			return
		}
	}
	f.failures = 0
	f.reads = f.reads[1:]
	if a != nil {
		s.answered = append(s.answered, finalAnswer{read, name, a.String(), fmt.Sprintf("%v -> %v", read, a)})
	} else {
		s.unanswered = append(s.unanswered, name)
	}
	switch {
	case a != nil:
	case s.isConfirmed && f.isPersistent:
		s.answered = nil // the judge ignores this server, so another round is needed
	case !f.isSharded():
		f.reads = nil
	case len(f.reads) == 0 && len(s.answered) > 0 && !s.isConfirmed:
		// Judges ignore a server whose last read has no answer, as they must for a deposed leader.
		s.isConfirmed = true
		f.reads = []any{s.answered[len(s.answered)-1].read}
	}
	if len(f.reads) == 0 {
		f.servers = f.servers[1:]
	}
}

// endRound judges a round. It returns the pause before the next one, or 0 if there is none.
func (f *finalReader) endRound() time.Duration {
	r := f.compare()
	f.final = &r
	f.servers = nil
	if !f.isSharded() {
		f.countPartialRound()
	}
	settled := r.Verdict == checker.Valid && (f.Settled == nil || f.Settled(outputs(f.view.History())))
	if settled {
		f.noticeSlowness()
	} else if f.view.Now() >= f.deadline {
		f.extend()
	}
	left := f.deadline.Sub(f.view.Now())
	// If all that is wanted is a contradiction between answers, further rounds would only repeat it. That does not
	// hold at the weak levels, which have no ordinary reads: a replica that is behind may still catch up.
	isContradicted := f.isImpatient && f.Ordinary != nil && r.Check == checker.ConvergenceCheck
	f.isFinalOver = left <= 0
	if f.mayExtend {
		f.noteRound(f.answers(), f.isFinalOver && !settled)
	}
	if settled || left <= 0 || isContradicted {
		f.done = true
		f.gaveUp = !settled
		if f.gaveUp && f.Ordinary == nil {
			f.silent = f.silentServers()
		}
		return 0
	}
	pause := min(f.pause, left)
	f.pause *= finalBackoff
	return pause
}

// countPartialRound updates partialRounds by the round that has just ended.
func (f *finalReader) countPartialRound() {
	hasAnswers := func(s serverAnswers) bool { return len(s.answered) > 0 }
	if len(f.counted()) == 0 && slices.ContainsFunc(f.round, hasAnswers) {
		f.partialRounds++
	} else {
		f.partialRounds = 0
	}
}

// counted returns the servers whose answers in the round count.
func (f *finalReader) counted() []serverAnswers {
	return slices.DeleteFunc(slices.Clone(f.round), func(s serverAnswers) bool {
		return len(s.answered) == 0 || len(s.unanswered) > 0 && !f.isSharded()
	})
}

// compare returns the report on the answers of a round. Each read needs one answer, and all its answers must agree.
func (f *finalReader) compare() checker.Report {
	counted := f.counted()
	r := checker.Passed(checker.ConvergenceCheck, len(counted))
	r.Title = "final reads"
	r.Reason = "answered by"
	invalid := func(check, format string, args ...any) checker.Report {
		r.Check = check
		r.Verdict = checker.Invalid
		r.Reason = fmt.Sprintf(format, args...)
		r.Seen = f.view.Seq()
		r.SeenAt = f.view.Now()
		return r
	}
	if len(counted) == 0 {
		return invalid("liveness-answer", "after %v of final reads, no server answers all of them%s", f.window,
			f.lastFailure())
	}
	type answer struct {
		server sim.NodeID
		text   string
	}
	first := map[string]answer{}
	for _, s := range counted {
		r.Reason += " " + s.server.String()
		for _, a := range s.answered {
			other, isKnown := first[a.name]
			if !isKnown {
				first[a.name] = answer{s.server, a.text}
			} else if f.Settled == nil && other.server != s.server && other.text != a.text {
				return invalid(r.Check, "after %v of final reads, %s still answers %.200s, and %s answers %.200s",
					f.window, other.server, other.text, s.server, a.text)
			}
		}
	}
	for _, s := range counted {
		for _, name := range s.unanswered {
			if _, isKnown := first[name]; !isKnown {
				return invalid("liveness-answer", "after %v of final reads, no server answers %s%s", f.window, name,
					f.lastFailure())
			}
		}
	}
	return r
}
