package model

import (
	"slices"
	"strconv"

	"schism/checker"
	"schism/checker/internal/direct"
)

// Log returns the specification of logs with the operations "append" and "read". "read" returns all Values in their
// order. If the reply to "append" has a Value, that is the place of the new element, from 0. For positions with gaps,
// such as the indexes of a Raft log, use the level "gaps" of [Model.JudgeLevel].
func Log() *checker.Spec[[]string, Request, Reply] { return logFrom(0, stepLog) }

// logFromOne is [Log] for positions that count from 1, such as the new length of the log.
func logFromOne() *checker.Spec[[]string, Request, Reply] { return logFrom(1, stepLogFromOne) }

// logStep is the Step of a log.
type logStep = func(log []string, in *Request, out *Reply) (next []string, allowed bool)

// logFrom returns the specification of a log with the given first position, and the Step for that position.
func logFrom(first int64, step logStep) *checker.Spec[[]string, Request, Reply] {
	s := lists(step)
	s.ReadOnly = isRead
	s.Observes = func(w, in *Request, out *Reply) bool {
		return out != nil && (in.Do == "append" && out.Value != "" || slices.Contains(out.Values, w.Value))
	}
	return withDirect(s, logModel, func(initial []string, _ []direct.Op) direct.Check {
		if len(initial) > 0 {
			return nil
		}
		return direct.Log(first, false)
	})
}

// stepLog is the Step of Log.
func stepLog(log []string, in *Request, out *Reply) (next []string, allowed bool) {
	return stepLogFrom(0, log, in, out)
}

// stepLogFromOne is the Step of logFromOne.
func stepLogFromOne(log []string, in *Request, out *Reply) (next []string, allowed bool) {
	return stepLogFrom(1, log, in, out)
}

func stepLogFrom(first int, log []string, in *Request, out *Reply) (next []string, allowed bool) {
	if in.Do == "read" {
		return log, out == nil || slices.Equal(log, out.Values)
	}
	place := strconv.Itoa(first + len(log))
	return append(slices.Clip(log), in.Value), out == nil || !out.No && (out.Value == "" || out.Value == place)
}

// sparseLog is the state of a log whose positions may have gaps.
type sparseLog struct {
	values []string
	// last is the last position that an append has returned, if numbered is set.
	last     int64
	numbered bool
}

// logWithGaps is [Log] for positions that only have to increase.
func logWithGaps() *checker.Spec[sparseLog, Request, Reply] {
	list := Log()
	return withDirect(&checker.Spec[sparseLog, Request, Reply]{
		Init: func() sparseLog { return sparseLog{} },
		Step: stepSparseLog,
		Equal: func(a, b sparseLog) bool {
			return a.last == b.last && a.numbered == b.numbered && slices.Equal(a.values, b.values)
		},
		Hash:          func(l sparseLog) uint64 { return list.Hash(l.values) },
		Key:           keyOf,
		ReadOnly:      isRead,
		Observes:      showsElement,
		Describe:      Describe,
		DescribeState: func(l sparseLog) string { return list.DescribeState(l.values) },
	}, logModel, func(sparseLog, []direct.Op) direct.Check { return direct.Log(0, true) })
}

// showsElement reports whether the reply out lists the element that w has appended.
func showsElement(w, _ *Request, out *Reply) bool {
	return out != nil && slices.Contains(out.Values, w.Value)
}

// stepSparseLog is the Step of logWithGaps.
func stepSparseLog(l sparseLog, in *Request, out *Reply) (next sparseLog, allowed bool) {
	next = l
	if in.Do == "read" || out == nil || out.Value == "" {
		next.values, allowed = stepLog(l.values, in, out)
		return next, allowed
	}
	position, err := strconv.ParseInt(out.Value, 10, 64)
	next = sparseLog{append(slices.Clip(l.values), in.Value), position, true}
	return next, !out.No && err == nil && (!l.numbered || position > l.last)
}
