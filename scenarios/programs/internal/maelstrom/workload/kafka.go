package workload

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"schism/checker/model"
	"schism/scenarios/programs/internal/maelstrom/kafka"
	"schism/scenarios/programs/internal/maelstrom/protocol"
)

// The operations of the workload kafka. All but Send have a list of keys in place of one key; see [KeysOf].
const (
	// Send appends a message, as in "append 3 1001". Package model has that name for it.
	Send = "append"
	// Poll polls the listed keys, as in "poll 3,4", or else the client's assigned keys. The history has the list,
	// so that the shrinker can remove the assignment.
	Poll = "poll"
	// Assign gives the client new keys, and lists their committed offsets, as in "assign 3,unread".
	Assign = "assign"
	// Commit follows a poll that has returned messages. It is neither in workloads nor in histories.
	Commit = "commit"
)

// Unread stands for all keys with unread messages in the list of an Assign.
const Unread = "unread"

// As in Maelstrom, one of assignEvery operations is an Assign, and one of unreadEvery of those has Unread.
const assignEvery, unreadEvery = 64, 3

// kafkaResults maps each operation to the member of the reply that holds its result.
var kafkaResults = map[string]string{Send: "offset", Poll: "msgs", Assign: "offsets"}

func newKafka(o Options) *Workload {
	return &Workload{
		IsKafka:      true,
		NewGenerator: func(pick func(int) int, nodes int) Generator { return newKafkaGenerator(o, pick, nodes) },
		Request:      kafkaRequest,
		Chain: func(fresh func() string) []model.Request {
			return []model.Request{{Do: Send, Key: "0", Value: fresh()}, {Do: Poll, Key: "0"}, {Do: Assign, Key: "0"}}
		},
		Simpler: withFewerKeys,
		check:   checkKafka,
		result:  func(op model.Request) string { return kafkaResults[op.Do] },
		decode:  decodeKafka,
	}
}

// newKafkaGenerator turns transactions of one access into sends and polls.
func newKafkaGenerator(o Options, pick func(int) int, nodes int) Generator {
	o.MaxTxnLength = 1
	next := (&transactions{Options: o}).newGenerator(pick, nodes)

	return func(node int) model.Request {
		access := next(node).Txn[0]
		assigns := pick(assignEvery) == assignEvery-1
		switch {
		case assigns && pick(unreadEvery) == unreadEvery-1:
			return WithKeys(Assign, []string{access.Key, Unread})
		case assigns:
			return model.Request{Do: Assign, Key: access.Key}
		case access.Write:
			return model.Request{Do: Send, Key: access.Key, Value: access.Value}
		}
		return model.Request{Do: Poll}
	}
}

// KeysOf returns the list of keys in an operation.
func KeysOf(op model.Request) []string {
	return strings.FieldsFunc(op.Key, func(r rune) bool { return r == ',' })
}

// WithKeys returns an operation with a list of keys.
func WithKeys(do string, keys []string) model.Request {
	return model.Request{Do: do, Key: strings.Join(keys, ",")}
}

// withFewerKeys implements Workload.Simpler.
func withFewerKeys(op model.Request) []model.Request {
	keys := KeysOf(op)
	half := len(keys) / 2
	if half == 0 {
		return nil
	}
	return []model.Request{WithKeys(op.Do, keys[:half]), WithKeys(op.Do, keys[half:])}
}

// kafkaRequest leaves out the member "offsets" of a poll and a commit, which depends on earlier replies.
func kafkaRequest(op model.Request) protocol.Body {
	switch op.Do {
	case Send:
		return protocol.Body{"type": "send", "key": op.Key, "msg": json.Number(op.Value)}
	case Assign:
		return protocol.Body{"type": "list_committed_offsets", "keys": KeysOf(op)}
	case Commit:
		return protocol.Body{"type": "commit_offsets"}
	}
	return protocol.Body{"type": "poll"}
}

func checkKafka(op model.Request) error {
	integers := KeysOf(op)
	switch op.Do {
	case Send:
		integers = []string{op.Key, op.Value}
	case Assign:
		integers = slices.DeleteFunc(integers, func(key string) bool { return key == Unread })
	}
	return oneOf(op, []string{Send, Poll, Assign}, integers...)
}

// decodeKafka returns a reply for people to read. The judge gets the results of [OffsetOf] and [BatchesOf] instead.
func decodeKafka(op model.Request, result []byte) (model.Reply, error) {
	switch op.Do {
	case Send:
		offset, err := OffsetOf(result)
		return model.Reply{Value: "@" + strconv.FormatInt(offset, 10)}, err
	case Assign:
		return decodeCommitted(result)
	}

	batches, err := BatchesOf(result)
	var reply model.Reply
	for _, b := range batches {
		if len(b.Entries) > 0 && b.Key != op.Key {
			reply.Values = append(reply.Values, b.Key+":")
		}
		for _, e := range b.Entries {
			reply.Values = append(reply.Values, fmt.Sprintf("%s@%d", e.Message, e.Offset))
		}
	}
	return reply, err
}

func decodeCommitted(result []byte) (reply model.Reply, _ error) {
	var offsets map[string]json.RawMessage
	if json.Unmarshal(result, &offsets) != nil || offsets == nil {
		return reply, errors.New(`has no object in the field "offsets"`)
	}

	for _, key := range slices.Sorted(maps.Keys(offsets)) {
		offset, err := OffsetOf(offsets[key])
		if err != nil {
			return model.Reply{}, err
		}
		reply.Values = append(reply.Values, fmt.Sprintf("%s: @%d", key, offset))
	}
	return reply, nil
}

// OffsetOf reads an offset in a reply. The text of the error continues the words "a reply that".
func OffsetOf(value []byte) (int64, error) {
	offset, err := strconv.ParseInt(string(value), 10, 64)
	if err != nil {
		return 0, errors.New("has an offset that is no integer of 64 bits")
	}
	return offset, nil
}

// BatchesOf reads the member "msgs" of the reply to a poll, in the order of the keys. As in Maelstrom, null may stand
// for an empty array, but not for an empty object. The text of the error continues the words "a reply that".
func BatchesOf(msgs []byte) (batches []kafka.Batch, _ error) {
	var pairs map[string][][]json.RawMessage
	if json.Unmarshal(msgs, &pairs) != nil || pairs == nil {
		return nil, errors.New(`has no object with arrays of pairs in the field "msgs"`)
	}

	for _, key := range slices.Sorted(maps.Keys(pairs)) {
		b := kafka.Batch{Key: key}
		for _, pair := range pairs[key] {
			if len(pair) != 2 {
				return nil, errors.New("has another value in place of a pair of an offset and a message")
			}
			offset, err := OffsetOf(pair[0])
			if err != nil {
				return nil, err
			}
			b.Entries = append(b.Entries, kafka.Entry{Offset: offset, Message: protocol.Canonical(pair[1])})
		}
		batches = append(batches, b)
	}
	return batches, nil
}
