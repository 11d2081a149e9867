package service

import (
	"cmp"
	"encoding/json"
	"slices"

	"schism/scenarios/programs/internal/maelstrom/protocol"
)

// value is the canonical JSON text of a key's value, or absent.
type value string

const absent value = ""

// field returns a member of a request.
func field(request *protocol.Message, name string) value {
	return value(protocol.Canonical(request.Fields[name]))
}

// apply performs a read, a write or a compare-and-set on a key that has the value old. The reply is nil for any other
// request. written is the value that the request writes, which may equal old, or absent if it writes none.
func apply(request *protocol.Message, old value) (reply protocol.Body, written value) {
	reply = protocol.Body{"type": request.Type + "_ok"}
	creates := request.Type == "cas" && string(request.Fields["create_if_not_exists"]) == "true"
	switch {
	case request.Type == "write":
		return reply, field(request, "value")
	case request.Type != "read" && request.Type != "cas":
		return nil, absent
	case old == absent && !creates:
		return protocol.Error(protocol.KeyDoesNotExist, "key does not exist"), absent
	case request.Type == "read":
		reply["value"] = json.RawMessage(old)
		return reply, absent
	case old != absent && old != field(request, "from"):
		text := "current value " + old + " is not " + field(request, "from")
		return protocol.Error(protocol.PreconditionFailed, string(text)), absent
	}
	return reply, field(request, "to")
}

// sequentialStates is the number of recent states that a request to seq-kv can see, as in Maelstrom.
const sequentialStates = 32

// ordered is a store whose states form one sequence. A request that changes nothing may see any of the last states,
// but none before the one that its sender saw last. That is sequential consistency, and with a window of one state it
// is linearizability.
//
// For example, n0 writes 1 and then 2. Now n1 may read no value, 1 or 2, however long it waits. Once it has read 2,
// or has changed any key itself, it can no longer read 1.
type ordered struct {
	window int
	// latest is the number of the current state. The empty store has the number 0.
	latest int
	// versions holds the values of each key in order. Those before the window are dropped at the key's next write.
	versions map[value][]version
	// seen maps each sender to the last state that it has seen.
	seen map[string]int
}

// version is the value that a key has from a state on.
type version struct {
	state int
	value value
}

func newOrdered(window int) *ordered {
	return &ordered{window: window, versions: map[value][]version{}, seen: map[string]int{}}
}

// Handle implements [Service].
func (s *ordered) Handle(request *protocol.Message, pick func(int) int) protocol.Body {
	key := field(request, "key")
	oldest := max(s.seen[request.Src], s.latest-s.window+1)
	state := s.latest - pick(s.latest-oldest+1)
	old := s.valueAt(key, state)
	reply, written := apply(request, old)
	if written == absent || written == old {
		s.seen[request.Src] = state
		return reply
	}
	// Other nodes may have seen the states after this one, so a change must follow them all.
	reply, written = apply(request, s.valueAt(key, s.latest))
	s.latest++
	s.seen[request.Src] = s.latest
	if written != absent {
		visible := max(0, s.indexAt(key, s.latest-s.window+1))
		s.versions[key] = append(s.versions[key][visible:], version{s.latest, written})
	}
	return reply
}

// indexAt returns the index of the version that a key has in a state, or -1 if it has none.
func (s *ordered) indexAt(key value, state int) int {
	later, _ := slices.BinarySearchFunc(s.versions[key], state+1, func(v version, state int) int {
		return cmp.Compare(v.state, state)
	})
	return later - 1
}

func (s *ordered) valueAt(key value, state int) value {
	if i := s.indexAt(key, state); i >= 0 {
		return s.versions[key][i].value
	}
	return absent
}

// lastWriteWins is lww-kv. It has two replicas, either of which may serve a request. Before some requests, one replica
// merges the other into itself, and of two values for a key, the one with the higher timestamp wins. So an
// acknowledged write can be invisible for a while, or be lost.
type lastWriteWins [2]replica

// replica is one copy of lww-kv. clock is a Lamport clock: it is above the timestamp of each of the values.
type replica struct {
	clock  int
	values map[value]stamped
}

type stamped struct {
	timestamp int
	value     value
}

func newLastWriteWins() *lastWriteWins {
	return &lastWriteWins{{values: map[value]stamped{}}, {values: map[value]stamped{}}}
}

// Handle implements [Service].
func (s *lastWriteWins) Handle(request *protocol.Message, pick func(int) int) protocol.Body {
	from := pick(len(s))
	to := pick(len(s))
	if from != to {
		s[to].merge(&s[from])
	}
	r := &s[pick(len(s))]
	key := field(request, "key")
	reply, written := apply(request, r.values[key].value)
	if written != absent {
		r.values[key] = stamped{r.clock, written}
		r.clock++
	}
	return reply
}

// merge adds the values of another replica. A tie keeps the value of r.
func (r *replica) merge(other *replica) {
	r.clock = max(r.clock, other.clock)
	for key, theirs := range other.values { // order: each key is merged by itself
		if own, exists := r.values[key]; !exists || own.timestamp < theirs.timestamp {
			r.values[key] = theirs
		}
	}
}
