package programs

import (
	"errors"
	"fmt"
	"regexp"
	"slices"

	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/raftrules"
	"schism/scenarios/programs/internal/raftwire"
)

// Raft checks the rules of Raft, such as one vote in each term, on the messages between the servers. So a hunt finds a
// mistake even in a run in which it harms no client. The check changes no event of a run.
//
// It reads net/rpc, HTTP with JSON, gRPC and the transport of hashicorp/raft, all without TLS. The servers must form
// one group, in which a majority decides. docs/reference/programs.md explains when rules are off.
type Raft struct {
	// Names maps the names of the Raft paper to the program's, where they differ: {"prevLogIndex": "Index"}. Case and
	// punctuation are ignored, and common synonyms are built in. The trial run refuses names that do not fit.
	//
	// The methods are RequestVote, AppendEntries and InstallSnapshot. The fields are term, lastLogIndex, lastLogTerm,
	// voteGranted, prevLogIndex, prevLogTerm, entries, leaderCommit, success, lastIncludedIndex and lastIncludedTerm.
	// entryTerm is the term within an entry, and preVote the flag or the method of a pre-vote. matchIndex is the
	// last entry that a success acknowledges, if that need not be the last entry of its request.
	//
	// The key ignore lists methods and fields that have no bearing on votes and entries: {"ignore": "Status Load"}. An
	// unread method or field may turn rules off otherwise; the trial run then warns, and names it.
	Names map[string]string
}

// check returns the checked names, or nil if r is nil.
func (r *Raft) check(sizes []int) (*raftwire.Names, error) {
	if r == nil {
		return nil, nil
	}
	if slices.Max(sizes) < 2 {
		return nil, errors.New("want at least 2 servers with Raft, since it checks the messages between them")
	}
	names, err := raftwire.ParseNames(r.Names)
	if err != nil {
		return nil, fmt.Errorf("in Raft.Names: %w", err)
	}
	return names, nil
}

// raftReader turns the rules on for a run, and returns the reader of its messages. It returns nil without Cluster.Raft.
func (b *blueprint) raftReader(r *harness.Run) *raftwire.Reader {
	if b.raft == nil {
		return nil
	}
	transcript := harness.RaftRules(r)
	if b.hasJoins() {
		transcript.Lose(raftrules.AllVote, "servers may join the cluster, so the voters are unknown")
	}
	reader := raftwire.NewReader(b.raft, transcript)
	reader.IgnoresContent = slices.ContainsFunc(b.all, func(p *compiled) bool {
		return p != b.client && p.binary.Hash != b.server.binary.Hash
	})
	return reader
}

var mentionsJoin = regexp.MustCompile(`(?i)join|voter|learner|add.?(peer|node|server|member)`).MatchString

// hasJoins reports whether the description of the cluster shows that some server may not vote from the beginning.
func (b *blueprint) hasJoins() bool {
	if f := b.formation; f != nil && (f.Join != "" || mentionsJoin(fmt.Sprint(f.Ready, f.Setup))) {
		return true
	}
	return slices.ContainsFunc(b.all, func(p *compiled) bool {
		return p != b.client && (len(p.JoinArgs) > 0 || mentionsJoin(fmt.Sprint(p.Args, p.Env)))
	})
}
