package film

import (
	"fmt"
	"slices"

	"schism/scenarios/internal/observe/fates"
	"schism/scenarios/internal/observe/sides"
	"schism/scenarios/tool/lesson/internal/cluster"
	"schism/sim"
)

// addEntry is fates.Tracker.Found.
func (r *recorder) addEntry(found *fates.Entry, server sim.NodeID, log fates.Log) {
	e := &Entry{Text: "in a snapshot", Short: "…"}
	switch log := log.(type) {
	case raftLog:
		e = r.raftEntry(log, found.Position)
	case zabLog:
		e = r.zabEntry(log, found.Position)
	}
	e.Index = int(found.Position)
	e.Committed = Never
	r.Entries = append(r.Entries, e)

	op := r.ops[found.Write]
	if op == nil {
		return
	}
	// A line of work may prepare its write with other entries, such as the grant of a lease.
	_, text := r.describe(op)
	if text == "" || op.isOfPage && text != e.Text {
		return
	}

	e.Op = op
	e.Text = text
	e.isProbe = false // a user may write such a value too
	if len(op.entries) > 0 {
		r.say(KindAsk, index(server), "%s has sent its request again. %s appends %s at index %d.", op.Name(), server, e,
			e.Index)
	} else {
		r.say(KindDetail, index(server), "%s appends %s at index %d.", server, e, e.Index)
	}
	op.entries = append(op.entries, e)
}

// noteMoves records the time at which some entries have left or entered a log.
func (r *recorder) noteMoves(removed, added []int) {
	for _, id := range slices.Concat(removed, added) {
		r.Entries[id].moves = append(r.Entries[id].moves, r.now)
	}
}

// maxRows is the number of rows that a camera keeps of a store. A busy workload would otherwise fill megabytes.
const maxRows = 8

// setStore records the data of server i, whose log is given.
func (r *recorder) setStore(i int, log []int, s Store) {
	// Only a broken rule can shorten the log to less than was applied.
	if r.applied[i] = max(min(r.applied[i], len(log)), s.Applied); s.Applied < r.applied[i] {
		s.Copy = NotApplied
	}
	if r.watched != nil {
		extra := max(0, len(s.Rows)-maxRows)
		s.Omitted += extra
		s.Rows = s.Rows[extra:]
	}
	r.Stores[i].set(r.now, s)
}

// where returns the servers that meet a condition.
func (f *Film) where(meets func(i int) bool) []int {
	var found []int
	for i := range f.Servers {
		if meets(i) {
			found = append(found, i)
		}
	}
	return found
}

// Holders returns the servers whose logs have an entry at a time.
func (f *Film) Holders(e *Entry, at sim.Time) []int {
	return f.where(func(i int) bool {
		log := f.Servers[i].At(at).Log
		return len(log) >= e.Index && f.Entries[log[e.Index-1]] == e
	})
}

// narrateProcess describes crashes and pauses.
func (r *recorder) narrateProcess(i int, before, s Server) {
	verb, more := "", "."
	switch {
	case before.Up() && s.Role == Crashed:
		verb, more = "crashes", "."+afterCrash[r.harms[i]]
	case !before.Up() && s.Up() && r.now > 0:
		verb, more = "restarts", r.describeRestart(i)
		r.harms[i] = intact
	case !before.Paused && s.Paused:
		verb, more = "pauses", ", as in a long garbage collection: it neither sends nor handles messages."
	case before.Paused && !s.Paused:
		verb = "resumes"
	default:
		return
	}
	b := r.say(KindFault, i, "%s %s%s", Names(i), verb, more)
	b.Mark = Names(i) + " " + verb
	b.isCrash = before.Up() && s.Role == Crashed
}

// describeRestart returns the end of the sentence on a restart of server i.
func (r *recorder) describeRestart(i int) string {
	switch {
	case r.harms[i] == wiped:
		return " with an empty disk. It has forgotten its log and its votes."
	case r.harms[i] == damaged:
		return " and reads what the fault has left on its disk."
	case r.Stores[i].At(r.now).Copy == NotApplied:
		return " and reads its log from disk. It rebuilds its copy once it learns which entries are committed."
	}
	return " and reads its log from disk."
}

// describeRivals returns sentences on the other servers that claim to lead, when server i begins to.
func (r *recorder) describeRivals(i int) (text string) {
	var deposed, paused, rivals []int
	for j, other := range r.standings() {
		switch {
		case j == i || other.Leads == 0:
		case other.List.Members() != r.lists[i].Members() && r.canCommit(other):
			rivals = append(rivals, j)
		case r.Servers[j].At(r.now).Paused:
			paused = append(paused, j)
		default:
			deposed = append(deposed, j)
		}
	}

	if deposed != nil {
		text += " " + subject(deposed, "still believes that it leads.", "still believe that they lead.")
	}
	if paused != nil {
		text += " " + subject(paused, "was the leader, and is still paused.", "were leaders, and are still paused.")
	}
	if rivals != nil {
		text += " " + subject(rivals, "leads", "lead") + " too, with a quorum of another member list."
	}
	return text
}

// narrateLeader describes the beginning and the end of a reign.
func (r *recorder) narrateLeader(i int, t *sim.Record, before, s Server) {
	switch name := Names(i); {
	case before.Role != Leader && s.Role == Leader:
		text := fmt.Sprintf("%s leads epoch %d: it won the election, and a quorum has accepted its log.", name, s.Reign)
		if !r.cluster.ZAB {
			text = fmt.Sprintf("%s leads term %d, elected by %s.", name, s.Reign, Names(s.Votes...))
		}
		r.say(KindLead, i, "%s%s", text, r.describeRivals(i))
		r.checkLeader(i, s)
	case before.Role != Leader || s.Role == Leader || !s.Up():
	case s.Reign > before.Reign:
		r.say(KindStepDown, i, "%s learns of %s %d and steps down.", name, r.Reign, s.Reign)
	case marked(t, "check-quorum-failed", "quorum-lost") && (r.lists[i].rule(0) != "" || r.lists[i].isSized()):
		r.say(KindStepDown, i, "%s has not heard from a quorum in time and steps down.", name)
	case marked(t, "check-quorum-failed", "quorum-lost"):
		r.say(KindStepDown, i, "%s has not heard from a majority in time and steps down.", name)
	default:
		r.say(KindStepDown, i, "%s steps down.", name)
	}
}

// narrateLog describes the entries that a server has removed, or is the first to commit. list is the one by which
// it has counted: a change of the members may take effect with its own commit.
func (r *recorder) narrateLog(i int, removed []int, s Server, list memberList) {
	for _, id := range removed {
		if e := r.Entries[id]; e.Op != nil && !slices.Contains(r.Holders(e, r.now), i) {
			status := "That entry was not committed"
			if e.Committed != Never {
				status = "That entry was committed"
			}
			r.say(KindDrop, i, "%s removes %s from its log. %s.", Names(i), e, status).Entry = e
		}
	}
	for _, id := range r.tracker.Commits[r.commits:] {
		e := r.Entries[id]
		e.Committed, e.committedIn, e.Holders = r.now, s.Reign, r.Holders(e, r.now)
		r.commit(i, e, list)
	}
	r.commits = len(r.tracker.Commits)
}

// commit describes the first commit of an entry, and records its effect on a record.
func (r *recorder) commit(i int, e *Entry, list memberList) {
	defer r.checkCommit(e)
	if e.news != "" {
		r.say(KindCommit, i, "%s", e.news).Mark = "expiry"
	}
	if e.Op == nil {
		return
	}
	share := sides.Count(list, setOf(e.Holders), len(r.Servers)).Short()
	b := r.say(KindCommit, i, "%s commits %s: %s it, %s.", Names(i), e, subject(e.Holders, "has", "have"), share)
	b.Entry = e
	if e.changesMembers {
		b.Mark = "new members"
	}

	l := e.Op.Work
	past := r.writes[l.Key]
	isEarlier := func(other *Entry) bool { return other != e && other.Committed != Never }
	repeated := slices.ContainsFunc(e.Op.entries, isEarlier)
	if !repeated && (l.Verb != cluster.Swap || len(past) > 0 && past[len(past)-1].Op.Work.Value == l.Old) {
		r.writes[l.Key] = append(past, e)
	}
}
