package agreement

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/scenarios/internal/oracle/internal/script"
)

// Harm holds the evidence in the answers of real servers. A field is "" if they do not show that harm, which does not
// prove its absence. No code of the model's checks is involved.
type Harm struct{ SplitBrain, Loss string }

// write is a call that may have changed the store.
type write struct {
	script.Event
	script.Write
}

func (w write) isAcknowledged() bool { return strings.HasPrefix(w.Result, script.OK) }

func began(e script.Event) time.Duration { return e.At - e.Took }

// evidence holds a take, and its writes in the order of their ends.
type evidence struct {
	script script.Script
	take   script.Take
	writes []write
}

// HarmOf returns the harm that a take shows.
func HarmOf(s script.Script, take script.Take) (h Harm) {
	v := evidence{script: s, take: take}
	for _, e := range take.Of(script.Answer) {
		effect, isWrite := s.WriteOf(e.Text)
		if w := (write{e, effect}); isWrite && (w.isAcknowledged() || e.Result == script.Unanswered) {
			v.writes = append(v.writes, w)
		}
	}

	acknowledged := slices.DeleteFunc(slices.Clone(v.writes), func(w write) bool { return !w.isAcknowledged() })
	for i, w := range acknowledged {
		if v.isLost(w) {
			h.Loss = fmt.Sprintf("%s has acknowledged %q, which a later read lacks", w.Server, w.Text)
		}
		for _, later := range acknowledged[i+1:] {
			if v.areSideBySide(w, later) {
				h.SplitBrain = fmt.Sprintf("%s has acknowledged %q, and %s %q",
					w.Server, w.Text, later.Server, later.Text)
			}
		}
	}
	return h
}

// areSideBySide reports whether two clusters have acknowledged the writes, with no fault between them. The servers are
// in two clusters if no link joins them, or if in the end one has its own write and the other lacks that.
func (v *evidence) areSideBySide(a, b write) bool {
	isBetween := func(t time.Duration) bool { return min(began(a.Event), began(b.Event)) < t && t < b.At }
	if slices.ContainsFunc(faultTimes(v.take), isBetween) {
		return false
	}

	isApart := func(w, other write) bool { return !slices.Contains(strings.Split(w.Side, ","), other.Server) }
	isUnshared := func(w, other write) bool {
		having, lacking := v.holders(w)
		return slices.Contains(having, w.Server) && slices.Contains(lacking, other.Server)
	}
	return (isApart(a, b) && isApart(b, a)) || isUnshared(a, b) || isUnshared(b, a)
}

// isLost reports whether all servers that answer in the end lack a write, or a linearizable call has missed it. Only
// etcd has such calls: a deposed leader of ZooKeeper still answers a sync.
func (v *evidence) isLost(w write) bool {
	if having, lacking := v.holders(w); len(having) == 0 && len(lacking) > 0 {
		return true
	}
	return v.script.Scenario == script.Etcd && slices.ContainsFunc(v.take.Of(script.Answer), func(e script.Event) bool {
		return e.Text == "get "+w.Key && began(e) > w.At && isRead(e) && v.misses(e, w)
	})
}

// holders divides the servers that have answered the final read of w's key.
func (v *evidence) holders(w write) (having, lacking []string) {
	for _, read := range v.take.Of(script.Holds) {
		switch {
		case read.Text != w.Key || !isRead(read):
		case v.misses(read, w):
			lacking = append(lacking, read.Server)
		default:
			having = append(having, read.Server)
		}
	}
	return having, lacking
}

// isRead reports whether an answer shows a value, or that there is none.
func isRead(e script.Event) bool {
	return strings.HasPrefix(e.Result, script.OK) || e.Result == "NoNode"
}

// misses reports whether the value of a read comes neither from w nor from a write that may have followed w. A write
// without an answer may take effect at any later time.
func (v *evidence) misses(read script.Event, w write) bool {
	_, value, _ := strings.Cut(read.Result, " "+w.Key+"=")
	return !slices.ContainsFunc(v.writes, func(other write) bool {
		mayFollow := other.At >= began(w.Event) || !other.isAcknowledged()
		leavesValue := other.Key == w.Key && (other.Value == value || (other.MayVanish && value == ""))
		return mayFollow && began(other.Event) <= read.At && (leavesValue || other.IsOpaque)
	})
}
