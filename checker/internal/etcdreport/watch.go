package etcdreport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"schism/checker/model"
	"schism/checker/record"
)

// watch is a watch with the revisions from first to last, of which it must show every matching change.
type watch struct {
	*record.Watch
	first, last int64
}

func newWatch(from *record.Watch) watch {
	w := watch{Watch: from, first: from.From}
	for _, r := range w.Responses {
		for _, e := range r.Events {
			w.first, w.last = cmp.Or(w.first, e.Revision), e.Revision
		}
		if r.Progress > 0 {
			w.first, w.last = cmp.Or(w.first, r.Progress+1), r.Progress
		}
	}
	return w
}

// problem returns a problem of the watch.
func (w *watch) problem(format string, args ...any) *problem {
	return newProblem(nil, "the watch in %s:%d: %s", w.File, w.Line, fmt.Sprintf(format, args...))
}

// eventsAt returns the events of a revision.
func (w *watch) eventsAt(n int64) []record.WatchEvent {
	byRevision := func(e record.WatchEvent, n int64) int { return cmp.Compare(e.Revision, n) }
	from, _ := slices.BinarySearchFunc(w.Events, n, byRevision)
	to, _ := slices.BinarySearchFunc(w.Events, n+1, byRevision)
	return w.Events[from:to]
}

// change is a change of a key. An absent key is the zero value.
type change struct {
	key           string
	before, after model.EtcdKey
}

// lookup returns a key of s, or the zero value.
func lookup(s model.EtcdStore, key string) model.EtcdKey {
	at, found := slices.BinarySearchFunc(s.Keys, key, func(k model.EtcdKey, key string) int {
		return strings.Compare(k.Key, key)
	})
	if !found {
		return model.EtcdKey{}
	}
	return s.Keys[at]
}

// changes returns the changes of a write in the order of their events: that of its operations, or that of the keys for
// a revoked lease.
func changes(before model.EtcdStore, o outcome) (all []change) {
	in := o.write.in
	visit := func(key string) {
		c := change{key, lookup(before, key), lookup(o.state, key)}
		if c.before != c.after && !slices.Contains(all, c) {
			all = append(all, c)
		}
	}
	if in.Do == "leaseRevoke" {
		for _, k := range before.Keys {
			if k.Lease == in.Lease {
				visit(k.Key)
			}
		}
	}
	for _, w := range before.Branch(in) {
		if w.Do != "range" {
			visit(w.Key)
		}
	}
	return all
}

// checkWatches compares the changes of a write with the events of each watch that covers its revision.
func (r *replay) checkWatches(before model.EtcdStore, o outcome) *problem {
	n, all := o.state.Revision, changes(before, o)
	for i := range r.watches {
		w := &r.watches[i]
		if n < w.first || n > w.last {
			continue
		}
		events := w.eventsAt(n)
		for _, c := range all {
			if !w.Matches(c.key) {
				continue
			}
			if len(events) == 0 {
				return w.problem("revision %d of %q is missing", n, c.key)
			}
			if flaw := r.flaw(&events[0], &c); flaw != "" {
				return w.problem("revision %d of %q %s", n, events[0].Key, flaw)
			}
			events = events[1:]
		}
		if len(events) > 0 {
			return w.problem("revision %d changes %q, which the write with this revision did not", n, events[0].Key)
		}
	}
	return nil
}

// flaw describes how an event differs from a change, or returns "". A previous value may be absent after a compaction.
func (r *replay) flaw(e *record.WatchEvent, c *change) string {
	switch p := e.Previous; {
	case e.Key != c.key:
		return fmt.Sprintf("stands where the change of %q belongs", c.key)
	case e.Delete != (c.after.Revision == 0) || e.Value != c.after.Value:
		return "matches no write that can have made this revision"
	case r.creates && e.Create != (c.before.Revision == 0):
		return fmt.Sprintf("wrongly has IsCreate %t", e.Create)
	case p == nil:
	case c.before.Revision == 0:
		return "has a previous value, but the key did not exist"
	case p.Value != c.before.Value || p.Revision != c.before.Revision || p.Version != 0 &&
		p.Version != c.before.Version:
		return fmt.Sprintf("has the previous value %.40q (r%d, version %d), not %.40q (r%d, version %d)",
			p.Value, p.Revision, p.Version, c.before.Value, c.before.Revision, c.before.Version)
	}
	return ""
}
