package film

import (
	"fmt"
	"slices"

	"schism/scenarios/internal/observe/sides"
	"schism/scenarios/tool/lesson/internal/cluster"
	"schism/sim"
)

// entryKey identifies an entry by its index and the digest of its reign and content.
type entryKey struct {
	index   int
	content sim.Digest
}

// extend appends an entry to the log of server i. It calls describe if no log had the entry before.
func (r *recorder) extend(i int, log []int, content sim.Digest, describe func() *Entry) []int {
	key := entryKey{len(log) + 1, content}
	if known, ok := r.entries[key]; ok {
		return append(log, known)
	}
	e := describe()
	if e.Index, e.Committed, e.parent = key.index, Never, None; len(log) > 0 {
		e.parent = log[len(log)-1]
	}
	switch {
	case e.Op == nil:
	case len(e.Op.entries) > 0:
		r.say(KindAsk, i, "%s has sent its request again. %s appends %s at index %d.", e.Op.Name(), Names(i), e,
			e.Index)
	default:
		r.say(KindDetail, i, "%s appends %s at index %d.", Names(i), e, e.Index)
	}
	if e.Op != nil {
		e.Op.entries = append(e.Op.entries, e)
		e.isProbe = false // a user may write such a value too
	}
	r.entries[key] = len(r.Entries)
	r.Entries = append(r.Entries, e)
	return append(log, r.entries[key])
}

// snapshotted returns the entries that the snapshot of server i replaces. The last one has the given index and stamp.
func (r *recorder) snapshotted(i, index int, stamp string) []int {
	if index == 0 {
		return []int{}
	}

	// After a forced restart, two clusters may use one stamp. So the server's own log and its leader's come first.
	own := r.Servers[i].At(r.now)
	for _, j := range []int{i, max(0, own.Follows)} {
		if log := r.Servers[j].At(r.now).Log; len(log) >= index && r.Entries[log[index-1]].Stamp == stamp {
			return slices.Clone(log[:index])
		}
	}

	log := make([]int, index)
	e := slices.IndexFunc(r.Entries, func(e *Entry) bool { return e.Index == index && e.Stamp == stamp })
	if e == None { // no log has shown that entry
		for k := range log {
			r.extend(i, log[:k], 0, func() *Entry { return &Entry{Text: "in a snapshot", Short: "…"} })
		}
	}
	for ; e != None; e = r.Entries[e].parent {
		log[r.Entries[e].Index-1] = e
	}
	return log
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
		s.Omitted = max(0, len(s.Rows)-maxRows)
		s.Rows = slices.Clone(s.Rows[s.Omitted:])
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
		verb, more = "crashes", "."+afterCrash[r.disks[i].harm]
	case !before.Up() && s.Up() && r.now > 0:
		verb, more = "restarts", r.describeRestart(i)
		r.disks[i] = disk{}
	case !before.Paused && s.Paused:
		verb, more = "pauses", ", as in a long garbage collection: it neither sends nor handles messages."
	case before.Paused && !s.Paused:
		verb = "resumes"
	default:
		return
	}
	r.say(KindFault, i, "%s %s%s", Names(i), verb, more).Mark = Names(i) + " " + verb
}

// describeRestart returns the end of the sentence on a restart of server i.
func (r *recorder) describeRestart(i int) string {
	switch {
	case r.disks[i].harm == wiped:
		return " with an empty disk. It has forgotten its log and its votes."
	case r.disks[i].harm == damaged:
		return " and reads what the fault has left on its disk."
	case r.Stores[i].At(r.now).Copy == NotApplied:
		return " and reads its log from disk. It rebuilds its copy once it learns which entries are committed."
	}
	return " and reads its log from disk."
}

// describeRivals returns sentences on the other servers that claim to lead, when server i begins to.
func (r *recorder) describeRivals(i int) (text string) {
	var deposed, rivals []int
	for j, other := range r.standings() {
		switch {
		case j == i || other.Leads == 0:
		case other.List.Members() != r.lists[i].Members() && r.canCommit(other):
			rivals = append(rivals, j)
		default:
			deposed = append(deposed, j)
		}
	}

	if deposed != nil {
		text += " " + subject(deposed, "still believes that it leads.", "still believe that they lead.")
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
	case marked(t, "check-quorum-failed", "quorum-lost") && (r.lists[i].rule() != "" || r.lists[i].isSized()):
		r.say(KindStepDown, i, "%s has not heard from a quorum in time and steps down.", name)
	case marked(t, "check-quorum-failed", "quorum-lost"):
		r.say(KindStepDown, i, "%s has not heard from a majority in time and steps down.", name)
	default:
		r.say(KindStepDown, i, "%s steps down.", name)
	}
}

// narrateLog describes the entries that a server has removed, or is the first to commit. list is the one by which
// it has counted: a change of the members may take effect with its own commit.
func (r *recorder) narrateLog(i int, before, s Server, list memberList) {
	for k, id := range before.Log {
		if e := r.Entries[id]; e.Op != nil && (k >= len(s.Log) || s.Log[k] != id) {
			status := "That entry was not committed"
			if e.Committed != Never {
				status = "That entry was committed"
			}
			r.say(KindDrop, i, "%s removes %s from its log. %s.", Names(i), e, status).Entry = e
		}
	}
	for _, id := range s.Log[:min(s.Commit, len(s.Log))] {
		if e := r.Entries[id]; e.Committed == Never {
			e.Committed, e.committedIn, e.Holders = r.now, s.Reign, r.Holders(e, r.now)
			r.commit(i, e, list)
		}
	}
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
	repeated := slices.ContainsFunc(past, func(other *Entry) bool { return other.Op == e.Op })
	if !repeated && (l.Verb != cluster.Swap || len(past) > 0 && past[len(past)-1].Op.Work.Value == l.Old) {
		r.writes[l.Key] = append(past, e)
	}
}
