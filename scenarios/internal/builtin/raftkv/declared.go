package raftkv

import (
	"errors"
	"strings"

	"schism/checker"
	"schism/raft"
	"schism/raft/kvapi"
	"schism/raft/kvserver"
	"schism/scenarios/internal/cases/declared"
	"schism/scenarios/internal/cases/quorums"
	"schism/sim"
)

// startFrom completes and checks a declared state, and gives it to the servers and to the checks.
func (k *RaftKV) startFrom(state declared.State) (*declared.Start, error) {
	servers := k.run.Servers
	c := k.config(servers[0], servers)
	if len(c.Raft.Voters) != len(servers) {
		return nil, errors.New("a run with a state needs all servers as voters, since a state has no member list")
	}
	var m checker.Electing = checker.Quorums{Servers: len(servers)}
	if k.quorums != nil {
		m = quorums.Membership{Quorums: k.quorums}
	}
	start, err := state.Raft(m.Elects, m.Quorum)
	if err != nil {
		return nil, err
	}

	disks := make([]raft.Declared, len(servers))
	k.firstCommits = map[sim.NodeID]*raft.Position{}
	for i, v := range start.State {
		d := &disks[i]
		*d = raft.Declared{Term: raft.Term(v.Term), Vote: sim.NodeID(v.Vote), Log: entriesOf(v.Log),
			Snapshot: raft.Index(v.Snapshot)}
		start.Files = append(start.Files, d.Files(c.Raft, kvserver.StateAfter(c, d.Log[:v.Snapshot])))

		k.firstCommits[servers[i]] = nil
		if v.Commit > 0 {
			last := raft.Position{Term: d.Log[v.Commit-1].Term, Index: raft.Index(v.Commit)}
			k.firstCommits[servers[i]] = &last
			k.identitiesOfRun().commits[i] = savedCommit{last, d.Term}
		}
	}

	committed := entriesOf(start.State.Committed())
	for _, e := range committed {
		start.Past.Committed = append(start.Past.Committed,
			checker.PastEntry{Reign: sim.Reign(e.Term), Content: raft.Extend(0, &e)})
	}
	start.Operation = lastWrite
	k.ghost.Remember(disks, committed, start.Past.Leaders)
	k.Ledger.Remember(c, committed)
	return start, nil
}

func entriesOf(log declared.Log) (entries []raft.Entry) {
	for i, e := range log {
		entry := raft.Entry{Term: raft.Term(e.Term), Index: raft.Index(i + 1), Type: raft.EntryNoop}
		if e.Write != "" {
			entry.Type = raft.EntryNormal
			entry.Data = kvserver.DeclaredCommand(putOf(e))
		}
		entries = append(entries, entry)
	}
	return entries
}

func putOf(e declared.Entry) *kvapi.Op {
	key, value, _ := strings.Cut(e.Write, "=")
	return &kvapi.Op{Kind: kvapi.Put, Span: kvapi.Span{Key: key}, Value: value}
}

// lastWrite is declared.Start.Operation. No server has answered the write, so its output names none.
func lastWrite(log declared.Log) (input, output any) {
	last := log[len(log)-1]
	header := kvapi.Header{Revision: kvapi.FirstRevision, Index: uint64(len(log)), Term: uint64(last.Term)}
	for _, e := range log {
		if e.Write != "" {
			header.Revision++
		}
	}
	return putOf(last), &kvapi.Output{Header: header}
}
