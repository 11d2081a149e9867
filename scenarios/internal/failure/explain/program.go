package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/scenarios/internal/observe/programio"
	"schism/sim"
)

// programWidth is the number of columns of the report about a whole program.
const programWidth = 120

// programStep holds the parts of an event that only whole programs have. Their state cannot be read, so an explanation
// has to make do with their messages, their files and their logs.
//
// A program that handles a request takes a new step after each sync or lag. These steps form a task. The first of them,
// its head, shows all their file operations and the reply, in order:
//
//	<- n1 AppendEntries Term=2: writes and syncs raft.db; replies Success=true
type programStep struct {
	// head is the first step of the task.
	head uint64
	// answers is the step that received the last request of a client to which this step replies, or 0.
	answers uint64
	// segment is the input, or nil.
	segment programio.Segment
	// channel is the connection of the input. fragment has the first bytes that the task has sent back on it, and that
	// complete no message. An example is a reply of Redis that announces more bytes than it has.
	channel  sim.ChanID
	fragment []byte
	// ops and replies are those of the whole task, if this step is its head. unsynced holds the writes that the
	// task had not yet synced when it replied.
	ops      []fileOp
	replies  []string
	unsynced []*fileWrite
	// replied is the step that sent the first reply, and opsBefore the number of ops before it.
	replied   uint64
	opsBefore int
	// late is set if that step is no part of the task, so that other operations may lie between them.
	late bool
	// hash is "changes" or "stays the same" if the step has logged the hash of its state, and not for the first time.
	hash string
	// reads lists the files that the step has begun to read.
	reads []string
	// printed holds the lines of the program's log, and uneven the notes about a short or a merged read.
	printed, uneven []string
	// saidBeforeExit is the number of the outcomes in Said that precede the exit, if the step has one.
	saidBeforeExit int
	// condition is that of the process after the step.
	condition programio.Condition
}

// programLog holds the state that connects the steps of whole programs.
type programLog struct {
	// any is set once a program has made a step.
	any bool
	// syncs holds the syncs that each node has in progress, the oldest first.
	syncs map[sim.NodeID][]pendingSync
	// dirty holds the writes of each node that no sync has covered.
	dirty map[sim.NodeID][]*fileWrite
	// lagging holds the last task of each node that a lag has interrupted between two file operations.
	lagging map[sim.NodeID]laggingTask
	// received maps each decoded message to the step at which it arrived.
	received map[*programio.Message]uint64
	// written holds the paths that have been changed or renamed to.
	written map[string]bool
	// opened holds the ends of connections that have been open.
	opened map[connectionEnd]bool
}

// connectionEnd is the end of a connection at one node.
type connectionEnd struct {
	node    sim.NodeID
	channel sim.ChanID
}

// pendingSync is a sync by the task head. It covers the writes to its file up to the one with the number writes.
type pendingSync struct {
	head   uint64
	inode  int64
	writes int
}

// laggingTask is a task that continues at the time until.
type laggingTask struct {
	head  uint64
	until sim.Time
}

const connectionRefused = "connection refused"

// describeConnection sets the input of e, the event Opened or Closed of a program or its client. If a connection is
// closed before it was open, the attempt to connect has failed, and no request was sent.
func (l *programLog) describeConnection(e *event, channel sim.ChanID) {
	switch end := (connectionEnd{e.Node, channel}); {
	case e.Kind == sim.Opened:
		e.input = "connection opened"
		l.opened[end] = true
	case l.opened[end]:
		e.input = "connection closed"
	default:
		e.input = connectionRefused
	}
}

// takesNote reports whether a note of a program is not shown as a decision. The step keeps its facts in another form.
func (e *event) takesNote(reason, decision string) bool {
	isLag := func(l programio.Lag) bool { return l.Reason == reason && l.Decision == decision }
	switch p := e.program; {
	case reason == programio.Reads, reason == programio.PowerLoss, slices.ContainsFunc(p.condition.Lags, isLag):
	case reason == programio.ShortRead, reason == programio.MergedRead:
		p.uneven = append(p.uneven, reason+" -> "+decision)
	default:
		return false
	}
	return true
}

// describeNote words a note of the step e. The reason of a decision is followed by an arrow. But a note of a program
// may also be a failed call, or a sentence whose subject is the reason: "the failed fsync lost the write".
func (e *event) describeNote(reason, decision string) string {
	isFailure := func(f programio.Failure) bool { return f.Call == reason && f.Error == decision }
	switch {
	case e.program == nil:
	case slices.ContainsFunc(e.program.condition.Failures, isFailure):
		return describeDiskError(programio.Failure{Call: reason, Error: decision}.String())
	case programio.IsSubject(reason):
		return reason + " " + decision
	}
	return reason + " -> " + decision
}

// recordProgram records the messages and file operations of a program's step.
func (t *causalTrace) recordProgram(e *event, r *sim.Record) {
	l := &t.programs
	if !l.any {
		*l = programLog{any: true, syncs: map[sim.NodeID][]pendingSync{}, dirty: map[sim.NodeID][]*fileWrite{},
			received: map[*programio.Message]uint64{}, written: map[string]bool{},
			lagging: map[sim.NodeID]laggingTask{}, opened: map[connectionEnd]bool{}}
	}
	e.program = &programStep{head: e.Seq}
	if p, ok := r.Machine.(programio.Program); ok {
		e.program.printed = p.TakeLog()
		t.recordCondition(e, p.TakeCondition())
	}
	switch e.Kind {
	case sim.Start:
		l.syncs[e.Node] = nil
		l.dirty[e.Node] = nil
	case sim.Synced, sim.SyncFailed:
		l.endSync(e)
	case sim.Timeout:
		const slack = 100 * time.Microsecond // of a program's timers
		if task := l.lagging[e.Node]; task.head != 0 && len(e.Faults) == 0 && e.At.Sub(task.until).Abs() <= slack {
			e.program.head = task.head
			l.lagging[e.Node] = laggingTask{}
		}
	case sim.Receive:
		e.program.segment, _ = r.Event.Msg.(programio.Segment)
		e.program.channel = r.Event.Chan
		for _, m := range programio.MessagesIn(r.Event.Msg) {
			l.received[m] = e.Seq
		}
	}
	task := e.program.head
	next := t.nextTask(e, r)
	for _, f := range r.Effects {
		if c, ok := f.Value.(programio.Change); ok && c.String() != "" {
			if c.File().Op != programio.EndSync {
				e.program.head = next
			}
			t.change(e, t.eventOr(e, e.program.head).program, fileOp{c.File(), c.String()})
		}
		for _, m := range programio.MessagesIn(f.Msg) {
			if asked := l.received[m.Request]; asked != 0 && t.eventOr(e, asked).program.replied == 0 {
				p := t.eventOr(e, asked).program
				p.replied = e.Seq
				p.opsBefore = len(p.ops)
				p.late = task != asked
			}
		}
	}
	for _, f := range r.Effects { // a write of the same step is not synced either, even if it follows the reply
		for _, m := range programio.MessagesIn(f.Msg) {
			t.recordReply(e, m)
		}
		t.eventOr(e, task).program.recordFragment(f)
	}
	if lags := e.program.condition.Lags; len(lags) > 0 && len(t.eventOr(e, e.program.head).program.ops) > 0 {
		l.lagging[e.Node] = laggingTask{e.program.head, e.At.Add(lags[len(lags)-1].Duration)}
	}
}

// recordCondition records the condition of a program after the step e.
func (t *causalTrace) recordCondition(e *event, c programio.Condition) {
	if c.HasStarted {
		e.undone = c.Undone
		t.addStart(e, t.sharePages(c.Files))
	}
	for _, read := range c.Reads {
		t.addAccess(e, e.Seq, read)
		e.program.reads = append(e.program.reads, read.Name)
	}
	c.Files = nil
	e.program.condition = c
	if len(c.Failures) > 0 {
		e.diskError = c.Failures[0].String()
	}
}

// nextTask returns the head of the task that gets the new file operations of the step e. If e answers the request of
// its task while a later request waits, the goroutine of that one may get a lock now. Its writes must not make the
// answer look early.
func (t *causalTrace) nextTask(e *event, r *sim.Record) uint64 {
	answered := map[uint64]bool{}
	for _, f := range r.Effects {
		for _, m := range programio.MessagesIn(f.Msg) {
			answered[t.programs.received[m.Request]] = true
		}
	}
	head := e.program.head
	next := head
	for w := t.Happening(e.Before); answered[head] && w != nil && w.Seq > head; w = t.Happening(w.Before) {
		if p := w.program; p != nil && p.segment != nil && p.replied == 0 && !answered[w.Seq] &&
			len(p.segment.Messages()) > 0 && p.segment.Messages()[0].Request == nil {
			next = w.Seq
		}
	}
	return next
}

// eventOr returns the event seq, which may be e, the one that is not yet among the events.
func (t *causalTrace) eventOr(e *event, seq uint64) *event {
	if seq == e.Seq {
		return e
	}
	return &t.Events[seq]
}

// endSync ends the oldest sync of a node at the step e. The step continues the task of the sync, unless a fault or an
// error lies between them: then their order matters.
func (l *programLog) endSync(e *event) {
	if len(l.syncs[e.Node]) == 0 {
		return
	}
	s := l.syncs[e.Node][0]
	l.syncs[e.Node] = l.syncs[e.Node][1:]
	if e.Kind == sim.SyncFailed {
		return
	}
	l.dirty[e.Node] = slices.DeleteFunc(l.dirty[e.Node], func(w *fileWrite) bool {
		if w.Inode == s.inode && w.number <= s.writes {
			w.synced = e.Seq
		}
		return w.synced != 0
	})
	if len(e.Faults) == 0 {
		e.program.head = s.head
	}
}

// change adds a file operation of the step e to the task with the given head.
func (t *causalTrace) change(e *event, head *programStep, op fileOp) {
	l := &t.programs
	head.ops = append(head.ops, op)
	l.written[cmp.Or(op.To, op.Name)] = true
	switch op.Op {
	case programio.Write:
		l.dirty[e.Node] = append(l.dirty[e.Node], t.addAccess(e, head.head, op.FileChange))
	case programio.Create, programio.Rename, programio.Remove:
		t.addAccess(e, head.head, op.FileChange)
	case programio.StartSync:
		l.syncs[e.Node] = append(l.syncs[e.Node], pendingSync{head.head, op.Inode, len(t.accesses)})
	}
}

// recordReply adds m, which the step e sends, to the step that has received its request.
func (t *causalTrace) recordReply(e *event, m *programio.Message) {
	asked := t.programs.received[m.Request]
	if asked == 0 {
		return
	}
	request := t.eventOr(e, asked)
	p := request.program
	text := cmp.Or(m.Fields, "an empty reply")
	if delay := e.At.Sub(request.At); delay >= oldMessage {
		text += fmt.Sprintf(" (%v later)", delay.Round(time.Millisecond))
	}
	p.replies = append(p.replies, text)
	if request.From.IsClient() {
		e.program.answers = asked
	}
	for _, w := range t.programs.dirty[e.Node] {
		if w.head == asked {
			p.unsynced = append(p.unsynced, w)
		}
	}
}

// recordFragment adds to p.fragment the bytes that the effect f of its task sends.
func (p *programStep) recordFragment(f sim.Effect) {
	const maxFragment = 60
	sent, isSegment := f.Msg.(programio.Segment)
	isRequest := p.segment != nil && len(p.segment.Messages()) > 0
	if isSegment && isRequest && f.Chan == p.channel && len(sent.Messages()) == 0 {
		p.fragment = append(p.fragment, sent.Bytes()[:min(len(sent.Bytes()), maxFragment-len(p.fragment))]...)
	}
}

// repliesTo reports whether the step e sends with m only replies to its own input, which its line shows anyway.
func (t *causalTrace) repliesTo(e *event, m sim.Message) bool {
	all := programio.MessagesIn(m)
	return len(all) > 0 &&
		!slices.ContainsFunc(all, func(m *programio.Message) bool { return t.programs.received[m.Request] != e.Seq })
}

// maxReplies is the number of replies on one line.
const maxReplies = 3

// describePrograms completes the steps of programs once the run is over, and with it all tasks.
func (t *causalTrace) describePrograms() {
	for i := range t.Events {
		e := &t.Events[i]
		if p := e.program; p != nil && p.head != e.Seq { // the head comes first, so its reads are complete only now
			head := t.Events[p.head].program
			head.reads = append(head.reads, p.reads...)
			p.reads = nil
		}
	}
	for i := range t.Events {
		if e := &t.Events[i]; e.program != nil {
			var exit []string
			if last := e.program.saidBeforeExit; e.Exit != "" && !e.Node.IsClient() && last < len(e.Said) {
				e.Said, exit = slices.Clip(e.Said[:last]), e.Said[last:]
			}
			e.Said = withoutEchoes(e.Said, exit)
			t.describeRecovery(e)
			t.describeTask(e)
			e.Said = append(e.Said, exit...)
		}
	}
	t.showUnevenReads()
}

// maxUneven is the number of short and merged reads up to which they are shown. A program that copes with them has
// hundreds in a run, which would hide all other steps.
const maxUneven = 8

// showUnevenReads adds the notes about short and merged reads to their steps. If there are many, it does so only where
// the program complains or stops.
func (t *causalTrace) showUnevenReads() {
	var steps []*event
	for i := range t.Events {
		if e := &t.Events[i]; e.program != nil && e.program.uneven != nil {
			steps = append(steps, e)
		}
	}
	for _, e := range steps {
		if len(steps) <= maxUneven || e.rank >= rankDecision {
			e.addOutcome(didDecide)
			e.Said = slices.Concat(e.program.uneven, e.Said)
		}
	}
}

// maxReads is the number of files that the line of a start names as read: the first two and the last ones.
const maxReads = 5

// describeRecovery adds to a later start of a program the changes that a loss of power has undone, and the files of its
// earlier incarnations in the order in which it reads them.
func (t *causalTrace) describeRecovery(e *event) {
	p := e.program
	at := slices.Index(e.Said, startsAgain)
	if at < 0 {
		return
	}
	first := []string{startsAgain}
	if len(e.undone) > 0 {
		first = append(first, describeUndone(e.undone))
	}
	reads := slices.Compact(slices.DeleteFunc(p.reads, func(name string) bool { return !t.programs.written[name] }))
	if excess := len(reads) - maxReads; excess > 1 {
		reads = slices.Replace(reads, 2, 2+excess, fmt.Sprint(excess, " other files"))
	}
	for i := range reads {
		reads[i] = shortPath(reads[i])
	}
	if len(reads) > 0 {
		first = append(first, "reads "+strings.Join(reads, ", then "))
	}
	e.Said = slices.Concat(first, e.Said[:at], e.Said[at+1:])
}

// describeTask adds the file operations and the replies of the task that begins at e, in their order. If there are only
// replies, they follow the request after an arrow.
func (t *causalTrace) describeTask(e *event) {
	p := e.program
	replies := strings.Join(p.replies[:min(len(p.replies), maxReplies)], " + ")
	switch {
	case len(p.ops) == 0 && replies != "" && e.input != "":
		e.input += " -> " + replies
		if p.late && !strings.HasSuffix(replies, " later)") {
			e.input += " (later)"
		}
	case len(p.ops) == 0:
	case replies == "":
		e.addOutcome(didAppend)
		e.Said = append(e.Said, achievements(p.ops)...)
	default:
		e.addOutcome(didAppend)
		if file := t.undoneFile(p.unsynced); file != "" {
			replies += " before its write to " + file + " is synced"
		}
		replies = "replies " + replies
		if p.late {
			replies = "later " + replies
		}
		e.Said = slices.Concat(e.Said, achievements(p.ops[:p.opsBefore]), []string{replies})
		if later := achievements(p.ops[p.opsBefore:]); len(later) > 0 {
			later[0] = "then " + later[0]
			e.Said = append(e.Said, later...)
		}
	}
}
