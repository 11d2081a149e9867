package oracle

import (
	"fmt"
	"slices"
	"strings"

	"schism/raft/kvapi"
)

// field returns " name value", or "" for the zero value.
func field[T comparable](name string, value T) string {
	if value == *new(T) {
		return ""
	}
	return fmt.Sprintf(" %s %v", name, value)
}

// fields returns " name [elements]", or "" for an empty list.
func fields[T any](name string, list []T) string {
	if len(list) == 0 {
		return ""
	}
	return fmt.Sprintf(" %s %v", name, list)
}

// describeResult returns all fields of r that are set. Left out are the value of a hash, since the two sides store
// other bytes, the seconds that a lease has used up, and the order of leases and of their keys.
func describeResult(r kvapi.Result) string {
	if r.TTL > 0 && r.TTL <= r.GrantedTTL {
		r.TTL = 0
	}
	text := describeKVs("kvs", r.KVs...) + field("more", r.More) + field("count", r.Count) +
		field("deleted", r.Deleted) + describeKVs("prev", r.Prev...) + field("succeeded", r.Succeeded) +
		field("lease", r.Lease) + field("ttl", r.TTL) + field("granted", r.GrantedTTL) +
		fields("keys", slices.Sorted(slices.Values(r.Keys))) +
		fields("leases", slices.Sorted(slices.Values(r.Leases))) + field("compacted", r.Compacted)
	for _, part := range r.Responses {
		text += " {" + strings.TrimSpace(describeResult(part)) + "}"
	}
	return text
}

// describeKVs returns the keys with all their fields.
func describeKVs(name string, kvs ...kvapi.KeyValue) string {
	var list []string
	for _, kv := range kvs {
		list = append(list, fmt.Sprintf("(%q=%q create %d mod %d version %d%s)", kv.Key, kv.Value, kv.CreateRevision,
			kv.ModRevision, kv.Version, field("lease", kv.Lease)))
	}
	return fields(name, list)
}

// describeWatch returns a line for each event of m, or one line if it has none.
func describeWatch(m *kvapi.WatchResponse) (lines []string) {
	name := fmt.Sprintf("watch %d:", m.WatchID)
	switch {
	case m.Created && m.Canceled:
		return []string{"a watch is refused"}
	case m.Created:
		return []string{name + field("created at", m.Revision)}
	case m.Canceled:
		return []string{name + " canceled" + field("compacted", m.Compacted)}
	case len(m.Events) == 0:
		return []string{name + field("progress", m.Revision)}
	}
	for _, e := range m.Events {
		line := name + describeKVs(e.Type.String(), e.KV)
		if e.Prev != nil {
			line += describeKVs("prev", *e.Prev)
		}
		lines = append(lines, line)
	}
	return lines
}
