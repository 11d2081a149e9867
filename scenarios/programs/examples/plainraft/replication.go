package main

import "slices"

// AppendEntriesArgs carries the entries that follow PrevLogIndex in the leader's log. A heartbeat may have none.
type AppendEntriesArgs struct {
	Term         int
	PrevLogIndex int
	PrevLogTerm  int
	LeaderCommit int
	Entries      []Entry
}

// AppendEntriesReply is the answer of a follower.
type AppendEntriesReply struct {
	Term    int
	Success bool
	// RetryFrom is the first index to send after a rejection. Without it, the leader would go back one entry per call.
	RetryFrom int
}

// propose appends an entry to the leader's log, and sends it to the followers.
func (r *Raft) propose(entry Entry) {
	r.Log = append(r.Log, entry)
	r.save()
	r.broadcast()
	r.advanceCommitIndex() // A server without peers gets no reply that would commit the entry.
}

// broadcast sends each follower the entries that it has not yet acknowledged.
func (r *Raft) broadcast() {
	for _, p := range r.peers {
		args := AppendEntriesArgs{
			Term:         r.CurrentTerm,
			PrevLogIndex: p.nextIndex - 1,
			PrevLogTerm:  r.Log[p.nextIndex-1].Term,
			LeaderCommit: r.commitIndex,
			Entries:      slices.Clone(r.Log[p.nextIndex:]), // The call reads them without the lock.
		}
		go r.sendEntries(p, args)
	}
}

// sendEntries calls one follower. After an error or a rejection, the next heartbeat tries again.
func (r *Raft) sendEntries(p *peer, args AppendEntriesArgs) {
	var reply AppendEntriesReply
	err := p.call("Raft.AppendEntries", args, &reply)
	if err != nil {
		return
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	r.observeTerm(reply.Term)
	if r.CurrentTerm != args.Term {
		return // The reply is about the log of an earlier term, which may have been overwritten.
	}
	if !reply.Success {
		p.nextIndex = min(p.nextIndex, reply.RetryFrom)
		return
	}

	// Replies can arrive in any order, and a late one must not undo the progress.
	p.matchIndex = max(p.matchIndex, args.PrevLogIndex+len(args.Entries))
	p.nextIndex = p.matchIndex + 1
	r.advanceCommitIndex()
}

// advanceCommitIndex commits the entries that a majority has stored (§5.3).
func (r *Raft) advanceCommitIndex() {
	for index := r.commitIndex + 1; index <= r.lastIndex(); index++ {
		// An entry of an earlier term can be overwritten even if a majority has it (§5.4.2, Figure 8).
		if r.Log[index].Term != r.CurrentTerm {
			continue
		}
		if r.copies(index) >= r.majority() {
			r.commitUpTo(index)
		}
	}
}

// copies returns the number of servers that are known to have an entry, including the leader.
func (r *Raft) copies(index int) int {
	count := 1
	for _, p := range r.peers {
		if p.matchIndex >= index {
			count++
		}
	}
	return count
}

// commitUpTo applies all new entries up to index, in the order of the log.
func (r *Raft) commitUpTo(index int) {
	for r.commitIndex < index {
		r.commitIndex++
		r.apply(r.commitIndex)
	}
}

// AppendEntries handles the call of a leader, and makes this server's log match the leader's (§5.3).
func (r *Raft) AppendEntries(args AppendEntriesArgs, reply *AppendEntriesReply) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.observeTerm(args.Term)
	reply.Term = r.CurrentTerm
	if args.Term < r.CurrentTerm {
		return nil // The term in the reply makes the deposed leader step down.
	}

	r.role = follower // A candidate of this term has lost its election.
	r.resetElectionTimer()
	if !r.hasEntry(args.PrevLogIndex, args.PrevLogTerm) {
		reply.RetryFrom = r.commitIndex + 1 // The committed entries are sure to match.
		return nil
	}

	// The log is cut only at a conflict. Otherwise a delayed call would remove entries that a later one has added.
	for i, entry := range args.Entries {
		index := args.PrevLogIndex + 1 + i
		if !r.hasEntry(index, entry.Term) {
			r.replaceFrom(index, args.Entries[i:])
			break
		}
	}

	// Entries beyond those of this call may be left over from another leader, so they must not commit.
	lastMatching := args.PrevLogIndex + len(args.Entries)
	r.commitUpTo(min(args.LeaderCommit, lastMatching))
	reply.Success = true
	return nil
}

// hasEntry reports whether the log has an entry of the given term at index. Two logs that share such an entry are
// identical up to it (§5.3).
func (r *Raft) hasEntry(index, term int) bool {
	return index <= r.lastIndex() && r.Log[index].Term == term
}

// replaceFrom replaces the end of the log. It saves the entries, since the leader counts the reply as a durable copy.
func (r *Raft) replaceFrom(index int, entries []Entry) {
	r.Log = append(r.Log[:index], entries...)
	r.save()
}
