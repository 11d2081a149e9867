package explain

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/programio"
	"schism/sim"
)

var (
	// errorWords matches the lines in which a server logs an error.
	errorWords = regexp.MustCompile(`(?i)\b(err(or)?|fatal|panic|fail(s|ed|ure)?|corrupt(ed|ion)?|invalid|` +
		`cannot|can't|could not|couldn't|unable to|unexpected|mismatch|refus(es|ed|ing)|reject(s|ed|ing)|denied|` +
		`not ready|no such)\b`)
	// routineWords matches the failures that follow from any crash, partition or election.
	routineWords = regexp.MustCompile(`(?i)connection (refused|reset)|broken pipe|time(d )?out|deadline|\bEOF\b|` +
		`unreachable|no route|vote|heartbeat|contact`)
	// noError matches the fields with which a line says that there was no error.
	noError = regexp.MustCompile(`(?i)\berr(or)?"?[=:] ?"?(<nil>|nil|null|none|"|$)`)
	// errorReply matches the fields of a reply that reports an error, in HTTP, Redis or JSON.
	errorReply = regexp.MustCompile(`^5\d\d\b|^4(0[0-35-9]|[1-9]\d)\b|^-[A-Z]+|(?i:^err(or)?\b)`)
	// heartbeatWords matches the messages whose only purpose is to show that their sender is alive.
	heartbeatWords = regexp.MustCompile(`(?i)heartbeat|keep-?alive|\b(ping|pong|beat|alive|tick|healthz?)\b`)
)

// isOutage reports whether the violation is that a server does not start, has stopped, or does not answer.
func (q *inquiry) isOutage() bool {
	family, _, _ := strings.Cut(q.violation.ID, ":")
	return isStall(q.violation.ID) ||
		slices.Contains([]string{"exit", "fatal", "panic", "not-ready", "maelstrom-recovery"}, family)
}

// complaints returns the steps at which the servers say why they do not work: the last error line, and the last error
// reply to a client. If they are silent, it returns the step at which the operation of the stuck client ends up,
// and the step since which that server has had no timer.
func (q *inquiry) complaints() (steps []*event) {
	if !q.isOutage() {
		return nil
	}
	server := q.suspect()
	var reply *event
	if isStall(q.violation.ID) && q.damage.localRead == nil {
		reply = q.lastErrorReply()
	}
	if reply != nil && server == 0 {
		server = reply.Node
	}
	line := q.lastErrorLine(server)
	if line == nil && isStall(q.violation.ID) {
		line = q.lastErrorLine(0)
	}
	q.hasComplaint = line != nil || reply != nil && q.violation.ID == "liveness-answer"
	if reply == nil {
		end := q.deadEnd()
		return []*event{line, end, q.lastTimer(end)}
	}
	return []*event{line, reply}
}

// lastErrorLine returns the last step before the violation in which a server has logged an error, with that line. If
// the server is 0, all servers count. Only the last incarnation of a server matters, and errors that follow from any
// crash or partition do not. Neither do those of a healthy cluster. The result is nil if there is no such line.
func (q *inquiry) lastErrorLine(server sim.NodeID) *event {
	isDone := map[sim.NodeID]bool{}
	since := q.healthyUntil()
	for seq := min(q.violation.Seq, uint64(len(q.Events)-1)); seq > 0 && q.Events[seq].At >= since; seq-- {
		e := &q.Events[seq]
		if e.program == nil || e.Node.IsClient() || isDone[e.Node] || server != 0 && e.Node != server {
			continue
		}
		isDone[e.Node] = e.Kind == sim.Start
		for _, line := range slices.Backward(e.program.printed) {
			if isErrorLine(line) && !q.isInDetail(line) {
				e.quote(line)
				return e
			}
		}
	}
	return nil
}

// isInDetail reports whether the violation already quotes a line of a log. The rare line of a stall does not count,
// since it was chosen without regard to its words. If it is an error, its step matters.
func (q *inquiry) isInDetail(line string) bool {
	return slices.ContainsFunc(strings.Split(q.violation.Detail, "\n"), func(text string) bool {
		return strings.Contains(text, line) && !strings.Contains(text, programio.AlsoLogged)
	})
}

// isErrorLine reports whether a line of a log is about an error that is not routine.
func isErrorLine(line string) bool {
	return errorWords.MatchString(noError.ReplaceAllString(line, "")) && !routineWords.MatchString(line)
}

// lastErrorReply returns the last step since the last fault at which a server has received a request of a client, and
// has replied with an error. If the violation is about a client, only its last operation counts. The result may be
// nil.
func (q *inquiry) lastErrorReply() *event {
	end := min(q.violation.Seq, uint64(len(q.Events)-1))
	client := q.stuckClient()
	since := q.SituationAt(end).Seq
	for _, op := range q.report.History {
		if op.Client == client && op.CallSeq < end {
			since = max(since, op.CallSeq)
		}
	}
	for seq := end; seq > since; seq-- {
		e := &q.Events[seq]
		if e.program != nil && e.From.IsClient() && (client == 0 || e.From == client) &&
			slices.ContainsFunc(e.program.replies, errorReply.MatchString) {
			return e
		}
	}
	return nil
}

// stuckClient returns the client that a stall is about, or 0.
func (q *inquiry) stuckClient() sim.NodeID {
	if len(q.subjects) > 0 && q.subjects[0].IsClient() && isStall(q.violation.ID) {
		return q.subjects[0]
	}
	return 0
}

// deadEnd returns the step at which the last request of the stuck client ends up, or nil. It follows the request from
// server to server, and takes the step at the end of the longest such way.
func (q *inquiry) deadEnd() *event {
	const maxDepth = 8
	client := q.stuckClient()
	if client == 0 {
		return nil
	}
	isRequest := func(e *event) bool { return e.From == client && q.receivesMessage(e) }
	requests := q.newTrail().latest(1, isRequest)
	if len(requests) == 0 {
		return nil
	}
	last := requests[0]
	depths := map[uint64]int{last.Seq: 1}
	for seq := last.Seq + 1; seq < min(q.violation.Seq, uint64(len(q.Events))); seq++ {
		e := &q.Events[seq]
		depth := depths[e.SentBy]
		if depth == 0 || depth == maxDepth || !q.isServerStep(e) || !q.receivesMessage(e) || e.isHeartbeat() {
			continue
		}
		depths[seq] = depth + 1
		if depth+1 > depths[last.Seq] {
			last = e
		}
	}
	if last.program == nil && last.Sends == 0 {
		last.remark("it sends nothing")
	} else if last.program != nil && last.program.replied == 0 && !last.isReply() && len(q.programs.received) > 0 {
		if sent := last.program.fragment; len(sent) > 0 && !programio.IsBinary(sent) {
			last.remark("it begins a reply with %q, and is not seen to complete it", sent)
		} else {
			last.remark("it is not seen to reply")
		}
	}
	return last
}

// isHeartbeat reports whether e receives a message whose name is that of a heartbeat, or the reply to one, and does
// nothing about it.
func (e *event) isHeartbeat() bool {
	if e.outcomes != 0 {
		return false
	}
	if e.program == nil || e.program.segment == nil {
		return heartbeatWords.MatchString(e.kindOfMessage())
	}
	for _, m := range e.program.segment.Messages() {
		if m.Request != nil && heartbeatWords.MatchString(m.Request.String()) {
			return true
		}
	}
	return heartbeatWords.MatchString(e.message)
}

// isRoutine reports whether a step that repeats in a stall says nothing about it. That is a heartbeat, the opening
// or closing of a connection, the waiting of a client, or a step without an outcome that was also common while the
// system still made progress.
func (q *inquiry) isRoutine(e *event) bool {
	isIdle := e.Kind != sim.Receive && e.outcomes == 0
	isWaiting := e.Node.IsClient() && (e.Kind != sim.Receive || q.hasComplaint)
	if e.isHeartbeat() || isIdle || isWaiting {
		return true
	}
	if e.outcomes != 0 || q.halt == nil {
		return false
	}
	shape := strings.Map(dropDigit, e.input)
	times := 0
	for i := range q.Events {
		other := &q.Events[i]
		if other.At >= q.halt.At {
			break
		}
		if other.Kind == sim.Receive && strings.Map(dropDigit, other.input) == shape {
			times++
		}
	}
	return times >= minRepeats
}

// stuckState returns a step with the state in which a stuck server ends, if its machine shows one.
func (q *inquiry) stuckState() []harness.CauseStep {
	n := q.stuckServer()
	if n == 0 || q.states[n].role == "" {
		return nil
	}

	s := q.states[n]
	text := fmt.Sprintf("%s ends with the role %q", n, s.role)
	if s.status.Phase != "" {
		text += fmt.Sprintf(" in the phase %q", s.status.Phase)
	}
	if leader := s.status.Leader; leader == 0 {
		text += ", and knows no leader"
	} else if leader != n {
		text += fmt.Sprintf(", and takes %s for the leader", leader)
	}
	last := q.Happening(q.Last[n])
	return []harness.CauseStep{{Seq: last.Seq, At: last.At, Text: text}}
}

// stuckServer returns the running server that a stall is about, or 0.
func (q *inquiry) stuckServer() sim.NodeID {
	isAboutOne := q.violation.ID == "service-lag" || q.violation.ID == "liveness-converge"
	if n := q.suspect(); isAboutOne && q.states[n] != nil && !q.states[n].IsDown {
		return n
	}
	return 0
}

// lastTimer returns the step since which the server of deadEnd has had no timer, with a remark. After that step the
// server acts only on messages, so it retries nothing. The result is nil if deadEnd is nil, if the server has a timer
// at the end of the run, or if its last incarnation has never had one.
func (t *causalTrace) lastTimer(deadEnd *event) *event {
	if deadEnd == nil {
		return nil
	}
	e := t.Happening(t.Last[deadEnd.Node])
	for e != nil && !e.HasTimer && e.Kind != sim.Start && e.Kind != sim.Crashed {
		before := t.Happening(e.Before)
		if before == nil || !before.HasTimer {
			e = before
			continue
		}
		if e.Kind == sim.Timeout {
			e.remark("from here on, %s has no timer running", e.Node)
		} else {
			e.remark("it stops a timer, and from here on, %s has no timer running", e.Node)
		}
		return e
	}
	return nil
}
