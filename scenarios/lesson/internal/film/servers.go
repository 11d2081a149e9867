package film

import (
	"fmt"
	"slices"

	"schism/scenarios/lesson/internal/cluster"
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
	case slices.ContainsFunc(r.Entries, func(other *Entry) bool { return other.Op == e.Op }):
		r.say(KindAsk, i, "%s has sent its request again. %s appends %s at index %d.", e.Op.Name(), Names(i), e,
			e.Index)
	default:
		r.say(KindDetail, i, "%s appends %s at index %d.", Names(i), e, e.Index)
	}
	r.entries[key] = len(r.Entries)
	r.Entries = append(r.Entries, e)
	return append(log, r.entries[key])
}

// setStore records the data of server i, whose log is given.
func (r *recorder) setStore(i int, log []int, s Store) {
	// Only a broken rule can shorten the log to less than was applied.
	if r.applied[i] = max(min(r.applied[i], len(log)), s.Applied); s.Applied < r.applied[i] {
		s.Copy = NotApplied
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
	verb, more := "", ""
	switch {
	case before.Up() && s.Role == Crashed:
		verb, more = "crashes", ". Its disk survives"
	case !before.Up() && s.Up() && r.now > 0:
		if verb, more = "restarts", " and reads its log from disk"; r.Stores[i].At(r.now).Copy == NotApplied {
			more += ". It rebuilds its copy once it learns which entries are committed"
		}
	case !before.Paused && s.Paused:
		verb, more = "pauses", ", as in a long garbage collection: it neither sends nor handles messages"
	case before.Paused && !s.Paused:
		verb = "resumes"
	default:
		return
	}
	r.say(KindFault, i, "%s %s%s.", Names(i), verb, more).Mark = Names(i) + " " + verb
}

// narrateLeader describes the beginning and the end of a reign.
func (r *recorder) narrateLeader(i int, t *sim.Record, before, s Server) {
	switch name := Names(i); {
	case before.Role != Leader && s.Role == Leader:
		text := fmt.Sprintf("%s leads epoch %d: it won the election, and a quorum has accepted its log.", name, s.Reign)
		if !r.cluster.ZAB {
			text = fmt.Sprintf("%s leads term %d, elected by %s.", name, s.Reign, Names(s.Votes...))
		}
		if old := r.where(func(j int) bool { return j != i && r.Servers[j].At(r.now).Role == Leader }); old != nil {
			text += " " + subject(old, "still believes that it leads.", "still believe that they lead.")
		}
		r.say(KindLead, i, "%s", text)
		r.checkLeader(i, s)
	case before.Role != Leader || s.Role == Leader || !s.Up():
	case s.Reign > before.Reign:
		r.say(KindStepDown, i, "%s learns of %s %d and steps down.", name, r.Reign, s.Reign)
	case marked(t, "check-quorum-failed", "quorum-lost"):
		r.say(KindStepDown, i, "%s has not heard from a majority in time and steps down.", name)
	default:
		r.say(KindStepDown, i, "%s steps down.", name)
	}
}

// narrateLog describes the entries that a server has removed, or is the first to commit.
func (r *recorder) narrateLog(i int, before, s Server) {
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
			r.commit(i, e)
		}
	}
}

// commit describes the first commit of an entry, and records its effect on a record.
func (r *recorder) commit(i int, e *Entry) {
	defer r.checkCommit(e)
	if e.news != "" {
		r.say(KindCommit, i, "%s", e.news).Mark = "expiry"
	}
	if e.Op == nil {
		return
	}
	r.say(KindCommit, i, "%s commits %s: %s it, %d of %d.", Names(i), e, subject(e.Holders, "has", "have"),
		len(e.Holders), len(r.Servers)).Entry = e
	l := e.Op.Work
	past := r.writes[l.Key]
	repeated := slices.ContainsFunc(past, func(other *Entry) bool { return other.Op == e.Op })
	if !repeated && (l.Verb != cluster.Swap || len(past) > 0 && past[len(past)-1].Op.Work.Value == l.Old) {
		r.writes[l.Key] = append(past, e)
	}
}
