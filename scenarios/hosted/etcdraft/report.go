package etcdraft

import (
	"fmt"
	"strings"

	"go.etcd.io/raft/v3"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/sim"
)

// notation explains the texts of the library's messages and of the store's replies.
var notation = []harness.Notation{
	{Pattern: `\bLog:([1-9]\d*)/(\d+)`, Meaning: "the entry of term $1 at index $2"},
	{Pattern: `\(r(\d+) (n\d+)\)`, Meaning: "$2 answered, at revision $1 of its store"},
}

// contents implements [scenarios.System].Contents.
func contents(m sim.Machine) map[string]string {
	if s, ok := m.(hosted); ok {
		if k, ok := s.Hosted().store.(interface{ contents() map[string]string }); ok {
			return k.contents()
		}
	}
	return nil
}

// contents describes the data of the store, and the last write of each client.
func (k *kv) contents() map[string]string {
	all := k.data.Contents()
	for client, last := range k.last { // order: each client has its own key
		all["the last write of "+client.String()] = fmt.Sprintf("#%d", last.seq)
	}
	return all
}

// describeEntry implements [scenarios.System].Entry.
func describeEntry(m sim.Machine, p checker.Position) (name, text string) {
	host, ok := m.(hosted)
	if !ok {
		return "", ""
	}
	s := host.Hosted()
	e := s.storage.entries[p-s.FirstPosition()]
	name, text, _ = strings.Cut(raft.DescribeEntry(e, describeData), " ")
	if len(recordOf(e).data) == 0 && strings.HasPrefix(text, "EntryNormal") {
		return name, ""
	}
	return name, strings.TrimPrefix(text, "EntryNormal ")
}
