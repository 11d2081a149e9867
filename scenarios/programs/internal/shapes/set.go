package shapes

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"schism/checker/model"
	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/programs/internal/node"
	"schism/scenarios/programs/internal/request"
)

// Set holds the shapes whose meaning a calm run has shown. A case stores it as JSON, so a field never changes its
// meaning. Each list is sorted.
type Set struct {
	// Done maps the name of an update to the replies that answer it. The default rules decide for other updates.
	Done map[string][]string `json:"done,omitempty"`
	// Dropped lists the replies that look like success, although their updates have left no trace.
	Dropped []string `json:"dropped,omitempty"`
	// HasValues is set if a read has returned a written value. Otherwise the default rules decide for all reads.
	HasValues bool `json:"values,omitempty"`
	// Absent lists the replies that say that there is no value. Ambiguous lists those that may also be errors, such as
	// a bare status 500.
	Absent    []string `json:"absent,omitempty"`
	Ambiguous []string `json:"ambiguous,omitempty"`
	// Errors lists the errors of a healthy cluster. Refusals lists those that came only from servers that have
	// acknowledged no update, and that probably mean that an update has no effect.
	Errors   []string `json:"errors,omitempty"`
	Refusals []string `json:"refusals,omitempty"`
	// KnowsFrames is set by [Learn]. A stored set without it lacks the following fields, and must be learned anew.
	KnowsFrames bool `json:"framed,omitempty"`
	// Refused maps the name of an update to its probable refusals by servers that acknowledge other updates, as
	// followers do that forward enqueues, but no dequeues.
	Refused map[string][]string `json:"refused,omitempty"`
	// Frames lists the replies that have had a written value, the shortest first. Garbled lists those that have had
	// none, but have varied with it.
	Frames  []string `json:"frames,omitempty"`
	Garbled []string `json:"garbled,omitempty"`
}

// Covers reports whether each shape of other has the same meaning in s.
func (s *Set) Covers(other *Set) bool {
	pairs := [][2][]string{{s.Dropped, other.Dropped}, {s.Absent, other.Absent}, {s.Ambiguous, other.Ambiguous},
		{s.Errors, other.Errors}, {s.Refusals, other.Refusals}, {s.Frames, other.Frames}, {s.Garbled, other.Garbled}}
	for name, shapes := range other.Done { // order: all pairs must match
		pairs = append(pairs, [2][]string{s.Done[name], shapes})
	}
	for name, shapes := range other.Refused { // order: all pairs must match
		pairs = append(pairs, [2][]string{s.Refused[name], shapes})
	}

	for _, pair := range pairs {
		if slices.ContainsFunc(pair[1], func(shape string) bool { return !has(pair[0], shape) }) {
			return false
		}
	}
	return s.HasValues == other.HasValues
}

// HasRefusals reports whether healthy servers probably refuse updates with a reply that the test does not declare.
func (s *Set) HasRefusals() bool { return len(s.Refusals)+len(s.Refused)+len(s.Dropped) > 0 }

// HasErrorForAbsence reports whether a reply means "no value" although its status is that of another error.
func (s *Set) HasErrorForAbsence() bool {
	return slices.ContainsFunc(slices.Concat(s.Absent, s.Ambiguous), hasErrorStatus)
}

// hasErrorStatus reports whether the default rules take the reply to a read for an error, in HTTP or Redis.
func hasErrorStatus(shape string) bool {
	return statusOf(shape) >= "300" && statusOf(shape) != "404" || strings.HasPrefix(shape, "-")
}

// String returns the set as a case has it, on one line.
func (s *Set) String() string {
	text, _ := json.Marshal(s) // it has only strings
	return string(text)
}

// Parse reads a set that String has printed.
func Parse(text string) (*Set, error) {
	s := new(Set)
	if err := json.Unmarshal([]byte(text), s); err != nil {
		return nil, fmt.Errorf(`want an object such as {"done":{"write":["200 ok"]}}: %w`, err)
	}
	return s, nil
}

// requestOf returns an operation of a ready workload or of [harness.KV] as a request. It returns the zero value for
// other operations.
func requestOf(op any) model.Request {
	if kv, ok := op.(harness.KVOp); ok && kv.Put {
		return model.Request{Do: "write", Key: kv.Key, Value: kv.Value}
	} else if ok {
		return model.Request{Do: "read", Key: kv.Key}
	}
	r, _ := op.(model.Request)
	return r
}

// replyOf returns the output of an attempt as a reply.
func replyOf(a *node.Attempt) model.Reply {
	if text, ok := a.Output.(string); ok {
		return model.Reply{Value: text}
	}
	out, _ := a.Output.(model.Reply)
	return out
}

// noValue returns the output with which the operation op finds nothing.
func noValue(op any) any {
	if _, ok := op.(harness.KVOp); ok {
		return ""
	}
	return model.Reply{}
}

// withValue returns the output with which the operation op finds one value in the named model.
func withValue(op any, modelName, value string) any {
	if _, ok := op.(harness.KVOp); ok {
		return value
	}
	if request.ShapeOf(modelName, requestOf(op)) == request.Single {
		return model.Reply{Value: value}
	}
	return model.Reply{Values: []string{value}}
}

// asksForValue reports whether r is a read or a dequeue.
func asksForValue(r model.Request) bool { return model.SignatureOf(r.Do).ReturnsValue }

func isUpdate(r model.Request) bool { return !promise.IsRead(r) }

// content is the kind of the output of a read.
type content int

const (
	// empty is the initial state, data is one that updates can lead to, and text is anything else, such as an error.
	empty content = iota
	data
	text
)

var (
	// uniqueValue matches the values of the workloads, and writtenValue an output that begins with one.
	uniqueValue  = regexp.MustCompile(`(\d+|probe)(\.\d+)+`)
	writtenValue = regexp.MustCompile(`^(\d+|probe)(\.\d+){1,2}($|[_~])`)
)

// contentOf classifies the output of a read or a dequeue in the named model.
func contentOf(modelName string, out model.Reply) content {
	isAmount := func(value string) bool { return isInteger(strings.TrimPrefix(value, "-")) }
	switch {
	case out.Value == "" && len(out.Values) == 0, modelName == "counter" && out.Value == "0":
		return empty
	case modelName == "counter" && isAmount(out.Value),
		modelName == "bank" && slices.ContainsFunc(out.Values, isAmount),
		writtenValue.MatchString(out.Value), slices.ContainsFunc(out.Values, writtenValue.MatchString):
		return data
	}
	return text
}
