package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/programio"
	"schism/sim"
	"schism/sim/printable"
)

// showFates words the fates of the conflicting values. It returns the starts at which a server has lost one of them,
// and the other steps that matter for them.
//
// A server rightly discards a value that a later one has replaced. So if an answer has missed one of the values, only
// a power failure counts for the others. The same holds if a log can be read, whose own changes say more.
func (t *trail) showFates() (starts, others []*event) {
	missed := cmp.Or(t.damage.missed, t.missedWrite())
	values := t.values()
	if missed != nil && !slices.Contains(values, missed) {
		values = append(values, missed)
	}
	for _, v := range values {
		isFollowed := !t.hasLogs && !t.damage.isOverwritten && (v == missed || missed == nil && t.programs.any)
		fates := slices.DeleteFunc(t.fatesOf(v, t.end), func(f *fate) bool { return !isFollowed && !f.isUndone() })
		for _, f := range fates {
			switch e := t.showFate(f, v); {
			case e == nil:
			case f.loss != nil && f.loss.Op == opStart:
				starts = append(starts, e)
			case t.followsElection(f):
				t.consequences = append(t.consequences, e)
			case len(others) < maxLosses:
				others = append(others, e)
			}
		}
		if answer := t.wrongAnswer(); isFollowed && v == missed && answer != nil {
			answer.details = append(answer.details, detail{text: t.describeStations(v, fates)})
		}
	}
	return starts, others
}

// wrongAnswer returns the step that shows the answer which the check rejects, or nil.
func (q *inquiry) wrongAnswer() *event {
	if wrong := q.wrongReturn(); wrong != nil {
		return q.answerOf(wrong)
	}
	return q.damage.localRead
}

// followsElection reports whether a server has lost its copy on a message from another one, after an election since its
// write. A follower must discard the entries that its leader lacks, so the votes then explain more than the loss.
func (t *causalTrace) followsElection(f *fate) bool {
	if f.loss == nil || f.first == nil {
		return false
	}
	from := t.Events[f.loss.head].From
	logsTakeover := func(e event) bool {
		return e.program != nil && slices.ContainsFunc(e.program.printed, takeoverWords.MatchString)
	}
	isElected := t.lastChange(reignLed, f.loss.seq, 0).seq > f.first.seq ||
		t.lacksLeaders() && slices.ContainsFunc(t.Events[f.first.seq:max(f.first.seq, f.loss.seq)], logsTakeover)
	return from != 0 && !from.IsClient() && isElected
}

// showFate adds the loss of v, or else a torn record before it, to its step. It returns that step, or nil.
func (t *trail) showFate(f *fate, v *value) *event {
	if f.loss == nil && f.station >= survived && f.behind != nil {
		e := t.Happening(f.behind.head)
		e.remark("%s crashes before this write to %s is synced, and later writes %s behind it", e.Node,
			shortPath(f.behind.Name), v)
		return e
	}
	if f.loss == nil {
		return nil
	}

	var text string
	switch w := f.loss; {
	case f.leftIn != "":
		text = fmt.Sprintf("%s is left only in %s", v, shortPath(f.leftIn))
	case w.Op == opStart:
		text = fmt.Sprintf("it has lost its copy of %s", v)
	case w == f.by:
		text = fmt.Sprintf("its write of %s%s goes to a file that has no name", v, w.in())
	default:
		text = fmt.Sprintf("%s%s loses its copy of %s, and no other is seen", w.noun(), w.in(), v)
	}
	e := t.Happening(f.loss.seq)
	if head := t.Happening(f.loss.head); head != e && head.From != 0 && t.receivesMessage(head) {
		text = fmt.Sprintf("it still handles %s from %s; %s", head.message, head.From, text)
	}
	e.addOutcome(didDecide)
	e.finally = append(e.finally, text)
	return e
}

// describeStations names the last station of v on each server. It says nothing if no file and no restart has a part.
func (t *trail) describeStations(v *value, fates []*fate) string {
	if !slices.ContainsFunc(fates, func(f *fate) bool { return f.station >= written || f.hasRestarted }) {
		return ""
	}
	var texts []string
	servers := map[string][]sim.NodeID{}
	for _, f := range fates {
		text := t.describeStation(f)
		if f.loss != nil {
			text += fmt.Sprintf(", but lost its last known copy at %s", t.Events[f.loss.seq].At)
		}
		if servers[text] == nil {
			texts = append(texts, text)
		}
		servers[text] = append(servers[text], f.node)
	}
	for i, text := range texts {
		texts[i] = harness.Names(servers[text]) + " " + text
	}
	return fmt.Sprintf("the fate of %s: %s", v, strings.Join(texts, "; "))
}

// describeStation describes the last station of a value. The reads of machines, and of mapped files, cannot be seen.
func (t *trail) describeStation(f *fate) string {
	in := ""
	if f.by != nil && (f.loss != nil || f.hasRestarted) { // only then are its files in question
		in = f.by.in()
		t.damage.storers = append(t.damage.storers, f.by.function())
	}
	switch file := shortPath(f.file); {
	case f.station == received && f.doubtful != nil:
		return "received it, and wrote it or a longer number to " + shortPath(f.doubtful.Name)
	case f.station == received:
		return "received it, but no write of it to a file is seen"
	case f.station == written:
		return "wrote it to " + file + in
	case f.station == synced:
		return "wrote it to " + file + in + " and synced it"
	case f.station == readBack:
		return "still had it in " + file + " after a restart, and read that file" + in
	case t.programs.any:
		return "still had it in " + file + " after a restart, but no read of that file is seen"
	default:
		return "still had it in " + file + " after a restart"
	}
}

// noun names a change.
func (w *fileWrite) noun() string {
	switch name := shortPath(w.Name); {
	case w.Op == programio.Create:
		return "the creation of " + name
	case w.Op == programio.Remove:
		return "the removal of " + name
	case w.Op == programio.Rename:
		return fmt.Sprintf("the rename of %s to %s", name, shortPath(w.To))
	case w.Resizes:
		return fmt.Sprintf("the resizing of %s to %s", name, printable.Count(int(w.Offset), "byte"))
	case w.kind == sim.EffectReplace:
		return "the replacement of " + name
	default:
		return "the write to " + name
	}
}
