package workload

import (
	"encoding/json"
	"slices"
	"time"

	"schism/checker/model"
	"schism/scenarios/programs/internal/maelstrom/protocol"
	"schism/sim"
)

func newBroadcast() *Workload {
	w := newSet("messages", "broadcast", "message", "messages")
	w.HasTopology = true
	return w
}

func newGrowOnlySet() *Workload {
	w := newSet("set", "add", "element", "value")
	w.ignoresCodes = true
	return w
}

// setModel is Workload.Model for the workloads of newSet.
const setModel = "set eventual"

// newSet returns a workload on a set that only grows, which operations call key. A message of the type add has a new
// element in the member element, and the reply to a read has all elements in the member result.
func newSet(key, add, element, result string) *Workload {
	read := model.Request{Do: "read", Key: key}
	return &Workload{
		FinalRead: &read,
		Model:     setModel,
		NewGenerator: func(pick func(int) int, _ int) Generator {
			next := values()
			owesZero := writesZero(pick)
			return func(int) model.Request {
				if pick(2) == 1 {
					return read
				}
				if owesZero {
					owesZero = false
					return model.Request{Do: "add", Key: key, Value: "0"}
				}
				return model.Request{Do: "add", Key: key, Value: next()}
			}
		},
		Request: func(op model.Request) protocol.Body {
			if op.Do == "read" {
				return protocol.Body{"type": "read"}
			}
			return protocol.Body{"type": add, element: json.Number(op.Value)}
		},
		Judge:  judgeBy("set", "eventual"),
		check:  checkAddOrRead(key),
		result: resultOfReads(result),
		decode: decodeSet,
	}
}

// decodeSet reads the elements of a set. Maelstrom accepts an element that is listed twice, and many nodes rely on it.
func decodeSet(_ model.Request, result []byte) (model.Reply, error) {
	elements, err := elementsOf(result)
	slices.Sort(elements)
	return model.Reply{Values: slices.Compact(elements)}, err
}

// StableLatencies returns Jepsen's stable latency of each element of a set that the last read has shown. That is the
// time from the first answer that shows the element to exist until the call of the last read that lacks it, or 0 if
// no read lacks it that late. The result is nil for a workload without a set.
func (w *Workload) StableLatencies(history []sim.Op) (latencies []time.Duration) {
	if w.Model != setModel {
		return nil
	}
	type element struct {
		known, lastAbsent sim.Time
		// shownBy is the number of the last read that has shown the element, from 1.
		shownBy int
	}
	var elements []*element
	byValue := map[string]*element{}
	for _, op := range history {
		if in := op.Input.(model.Request); in.Do == "add" {
			e := &element{known: sim.Never}
			if op.Outcome == sim.OK {
				e.known = op.Return
			}
			elements = append(elements, e)
			byValue[in.Value] = e
		}
	}
	reads := slices.DeleteFunc(succeeded(history), func(op sim.Op) bool { return !IsRead(op.Input.(model.Request)) })
	for i, read := range reads {
		for _, value := range read.Output.(model.Reply).Values {
			if e := byValue[value]; e != nil {
				e.known = min(e.known, read.Return)
				e.shownBy = i + 1
			}
		}
		for _, e := range elements {
			if e.shownBy != i+1 {
				e.lastAbsent = read.Call
			}
		}
	}
	for _, e := range elements {
		if e.shownBy > 0 && e.shownBy == len(reads) {
			latencies = append(latencies, max(0, e.lastAbsent.Sub(e.known)))
		}
	}
	return latencies
}
