// Package watches judges the events that clients of etcd got from watches, in the reports of etcd's robustness tests:
//
//	report := watches.Judge(history.Ops, watched)
//
// The events are compared with the replies to writes and with each other. The guarantees that need the state at each
// revision are judged by package checker/files.
//
// This package serves schism's other packages, and is not stable API.
package watches

import (
	"fmt"

	"schism/checker"
	"schism/checker/model"
	"schism/checker/record"
	"schism/sim"
	"schism/sim/printable"
)

// Check is the name of the check.
const Check = "watches"

// change is the place of a change: a revision may have changes of several keys.
type change struct {
	revision int64
	key      string
}

// Judge reports whether the watches are right:
//
//  1. revisions never go back, and no event comes twice;
//  2. an event is what the reply to its write says, and what other watches show;
//  3. no write with a reply is missing between two events;
//  4. events match the key and the first revision of their watch;
//  5. a revision is not split over responses;
//  6. a progress notification follows all events up to its revision, and no later ones.
//
// The inputs and outputs of the history are those of [model.Etcd].
func Judge(history []sim.Op, all []record.Watch) checker.Report {
	known, order := writes(history)
	replied := make(map[int64]bool, len(order))
	for _, c := range order {
		replied[c.revision] = true
	}
	events := 0
	for i := range all {
		w := &all[i]
		events += len(w.Events)
		seen := make(map[change]bool, len(w.Events))
		last := int64(0)
		for _, e := range w.Events {
			e = record.WatchEvent{Delete: e.Delete, Key: e.Key, Value: e.Value, Revision: e.Revision}
			at := change{e.Revision, e.Key}
			shown, written := known[at]
			switch {
			case !w.Matches(e.Key) || e.Revision < w.From:
				return invalid(w, "revision %d of %q was not requested", e.Revision, e.Key)
			case e.Revision < last:
				return invalid(w, "revision %d of %q comes after revision %d", e.Revision, e.Key, last)
			case seen[at]:
				return invalid(w, "revision %d of %q comes twice", e.Revision, e.Key)
			case written && shown != e:
				return invalid(w, "revision %d of %q is %s, but elsewhere %s", e.Revision, e.Key, textOf(e),
					textOf(shown))
			case !written && replied[e.Revision]:
				return invalid(w, "revision %d changes %q, which the write with this revision did not", e.Revision,
					e.Key)
			}
			seen[at], known[at], last = true, e, e.Revision
		}
		if problem := responseProblem(w); problem != "" {
			return invalid(w, "%s", problem)
		}
		if missing, found := missingIn(w, order, seen); found {
			return invalid(w, "revision %d of %q is missing", missing.revision, missing.key)
		}
	}
	report := checker.Passed(Check, events)
	report.Reason = fmt.Sprintf("%s of %s %s right", printable.Count(events, "event"),
		printable.Count(len(all), "watch"), printable.Plural(events, "is", "are"))
	return report
}

// responseProblem describes the first violation of the rules 5 and 6 in a watch whose events are in order, or returns
// "".
func responseProblem(w *record.Watch) string {
	var event, progress int64 // the last revisions
	for _, r := range w.Responses {
		if len(r.Events) > 0 {
			switch first := r.Events[0].Revision; {
			case first < 2:
				return fmt.Sprintf("an event has the revision %d, but the first change has 2", first)
			case first == event:
				return fmt.Sprintf("revision %d is split over two responses", first)
			case first <= progress:
				return fmt.Sprintf("revision %d comes after the progress notification for revision %d", first, progress)
			}
			event = r.Events[len(r.Events)-1].Revision
		}
		if r.Progress != 0 && r.Progress < max(event, progress) {
			return fmt.Sprintf("the progress notification for revision %d comes after revision %d", r.Progress,
				max(event, progress))
		}
		progress = max(progress, r.Progress)
	}
	return ""
}

// writes returns the changes that the replies to writes show, and their places in the order of the history.
func writes(history []sim.Op) (known map[change]record.WatchEvent, order []change) {
	known = make(map[change]record.WatchEvent)
	for i := range history {
		out, _ := history[i].Output.(*model.Reply)
		in := history[i].Input.(*model.Request).Etcd
		if out == nil || out.Etcd == nil || in == nil || history[i].Outcome != sim.OK {
			continue
		}
		ops := in.Then
		if out.Etcd.Failed {
			ops = in.Else
		}
		for k, op := range ops {
			deleted := op.Do == "delete" && k < len(out.Etcd.Results) && out.Etcd.Results[k].Deleted > 0
			if op.Do != "put" && !deleted {
				continue
			}
			at := change{out.Etcd.Revision, op.Key}
			known[at] = record.WatchEvent{Delete: deleted, Key: op.Key, Value: op.Value, Revision: at.revision}
			order = append(order, at)
		}
	}
	return known, order
}

// missingIn returns a change with a reply that w should have shown, because it showed a later one.
func missingIn(w *record.Watch, order []change, seen map[change]bool) (missing change, found bool) {
	if len(w.Events) == 0 {
		return missing, false
	}
	first, last := w.From, w.Events[len(w.Events)-1].Revision
	if first == 0 {
		first = w.Events[0].Revision
	}
	for _, c := range order {
		if c.revision < first || c.revision >= last || !w.Matches(c.key) || seen[c] {
			continue
		}
		if !found || c.revision < missing.revision {
			missing, found = c, true
		}
	}
	return missing, found
}

// invalid returns the report on a wrong watch.
func invalid(w *record.Watch, format string, args ...any) checker.Report {
	report := checker.Passed(Check, len(w.Events))
	report.Verdict = checker.Invalid
	report.Reason = fmt.Sprintf("the watch in %s:%d: ", w.File, w.Line) + fmt.Sprintf(format, args...)
	return report
}

// textOf returns an event in a few words.
func textOf(e record.WatchEvent) string {
	if e.Delete {
		return "a deletion"
	}
	return fmt.Sprintf("the value %.40q", e.Value)
}
