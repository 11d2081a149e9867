package model

import (
	"maps"
	"slices"
	"strings"

	"schism/checker"
	"schism/sim"
)

// Queue returns the specification of queues with the operations "enqueue" and "dequeue". Elements leave in the order in
// which they came. "dequeue" returns the Value "" if the queue is empty. "drain" removes all elements at once, and
// returns them as Values.
func Queue() *checker.Spec[[]string, Request, Reply] {
	s := lists(stepQueue)
	s.Observes = func(w, in *Request, out *Reply) bool {
		return w.Do != "enqueue" || in.Do != "enqueue" && out != nil &&
			(out.Value == w.Value || slices.Contains(out.Values, w.Value))
	}
	return withDirect(s, queueModel, queueCheck)
}

// stepQueue is the Step of Queue.
func stepQueue(queue []string, in *Request, out *Reply) (next []string, allowed bool) {
	switch {
	case in.Do == "enqueue":
		return append(slices.Clip(queue), in.Value), out == nil || !out.No
	case in.Do == "drain":
		return nil, out == nil || slices.Equal(queue, out.Values)
	case len(queue) == 0:
		return queue, out == nil || out.Value == ""
	}
	return queue[1:], out == nil || out.Value == queue[0]
}

// lists returns a specification whose state is a list.
func lists(step func([]string, *Request, *Reply) ([]string, bool)) *checker.Spec[[]string, Request, Reply] {
	return &checker.Spec[[]string, Request, Reply]{
		Init:  func() []string { return nil },
		Step:  step,
		Equal: slices.Equal[[]string],
		Hash: func(list []string) uint64 {
			hash := sim.Digest(0)
			for _, value := range list {
				hash = hash.MixString(value)
			}
			return uint64(hash)
		},
		Key:           keyOf,
		Describe:      Describe,
		DescribeState: listText,
	}
}

// Set returns the specification of sets with the operations "add", "remove" and "read". "read" returns all Values, in
// any order, each once. The reply No means that an added element was present, or a removed one absent.
func Set() *checker.Spec[map[string]string, Request, Reply] {
	return withDirect(&checker.Spec[map[string]string, Request, Reply]{
		Init:     func() map[string]string { return nil },
		Step:     stepSet,
		Equal:    maps.Equal[map[string]string, map[string]string],
		Hash:     hashOfTable,
		Key:      keyOf,
		ReadOnly: isRead,
		Observes: func(w, in *Request, out *Reply) bool {
			if out != nil && out.No {
				return in.Value == w.Value
			}
			return in.Do == "read" && out != nil && slices.Contains(out.Values, w.Value) == (w.Do == "add")
		},
		Describe:      Describe,
		DescribeState: func(set map[string]string) string { return listText(slices.Sorted(maps.Keys(set))) },
	}, setModel, setCheck)
}

// stepSet is the Step of Set.
func stepSet(set map[string]string, in *Request, out *Reply) (next map[string]string, allowed bool) {
	if in.Do != "read" {
		if next = maps.Clone(set); next == nil {
			next = make(map[string]string)
		}
		if in.Do == "add" {
			next[in.Value] = ""
		} else {
			delete(next, in.Value)
		}
		return next, out == nil || !out.No || len(next) == len(set)
	}
	if out == nil {
		return set, true
	}
	seen := make(map[string]bool, len(out.Values))
	for _, value := range out.Values {
		if _, in := set[value]; !in || seen[value] {
			return set, false
		}
		seen[value] = true
	}
	return set, len(seen) == len(set)
}

// tableText returns a table as text, in the order of its keys.
func tableText(table map[string]string) string {
	var parts []string
	for _, key := range slices.Sorted(maps.Keys(table)) {
		parts = append(parts, word(key)+"="+word(table[key]))
	}
	return "{" + strings.Join(parts, " ") + "}"
}
