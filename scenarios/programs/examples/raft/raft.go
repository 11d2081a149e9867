package main

import (
	"cmp"
	"log"
	"math/rand/v2"
	"slices"
	"sync"
	"time"
)

const (
	heartbeat       = 150 * time.Millisecond
	electionTimeout = 500 * time.Millisecond
)

// Entry is a put, or a get if Value is empty.
type Entry struct {
	Term       int
	Key, Value string
}

// Request is the argument of both calls. Index and LogTerm identify the candidate's last entry, or the entry before
// Entries.
type Request struct {
	From                         string
	Term, Index, LogTerm, Commit int
	Entries                      []Entry
}

// Reply is the result of both calls. A follower that rejects entries has all up to Commit.
type Reply struct {
	Term, Commit int
	OK           bool
}

// Raft is one server.
type Raft struct {
	mu sync.Mutex
	state
	peers       []*peer
	leads       bool
	deadline    time.Time
	commitIndex int

	values   map[string]string
	checksum uint32
	waiting  map[int]chan outcome
}

func (r *Raft) last() int { return len(r.Log) - 1 }

func (r *Raft) resetTimer() { r.deadline = time.Now().Add(electionTimeout + rand.N(electionTimeout)) }

func (r *Raft) tick() {
	for {
		r.mu.Lock()
		if r.leads {
			r.broadcast()
		} else if !time.Now().Before(r.deadline) {
			r.campaign()
		}
		wait := heartbeat
		if !r.leads {
			wait = min(wait, time.Until(r.deadline))
		}
		r.mu.Unlock()
		time.Sleep(wait)
	}
}

// observe adopts a later term (§5.1).
func (r *Raft) observe(term int) {
	if term <= r.Term {
		return
	}
	if r.leads {
		log.Print("steps down")
		r.resetTimer()
	}
	r.Term, r.Vote, r.leads = term, "", false
	r.save()
}

// send calls a peer in the background, and handles the reply under the lock unless the term has changed.
func (r *Raft) send(p *peer, method string, request Request, handle func(Reply)) {
	request.From, request.Term, request.LogTerm = *name, r.Term, r.Log[request.Index].Term
	go func() {
		reply, err := p.call(method, request)
		r.mu.Lock()
		defer r.mu.Unlock()
		if r.observe(reply.Term); err == nil && r.Term == request.Term {
			handle(reply)
		}
	}()
}

func (r *Raft) campaign() {
	r.Term, r.Vote = r.Term+1, *name
	r.save()
	r.resetTimer()
	missing := (len(r.peers) + 1) / 2
	for _, p := range r.peers {
		r.send(p, "Raft.RequestVote", Request{Index: r.last()}, func(reply Reply) {
			if !reply.OK {
				return
			}
			if missing--; missing == 0 {
				r.becomeLeader()
			}
		})
	}
}

func (r *Raft) becomeLeader() {
	log.Printf("leads term %d", r.Term)
	r.leads = true
	for _, p := range r.peers {
		p.next, p.match = len(r.Log), 0
	}
	r.propose(Entry{Term: r.Term})
}

// RequestVote grants one vote a term, to a candidate whose log is up to date (§5.4.1).
func (r *Raft) RequestVote(request Request, reply *Reply) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.observe(request.Term)
	upToDate := cmp.Or(request.LogTerm-r.Log[r.last()].Term, request.Index-r.last()) >= 0 || *bug == "any-log-wins" ||
		*bug == "longest-log-wins" && request.Index > r.last()
	if reply.Term = r.Term; request.Term == r.Term && (r.Vote == "" || r.Vote == request.From) && upToDate {
		if r.Vote, reply.OK = request.From, true; *bug != "unsaved-vote" {
			r.save()
		}
		r.resetTimer()
	}
	return nil
}

func (r *Raft) propose(e Entry) {
	r.Log = append(r.Log, e)
	r.save()
	r.broadcast()
}

func (r *Raft) broadcast() {
	for _, p := range r.peers {
		request := Request{Index: p.next - 1, Entries: slices.Clone(r.Log[p.next:]), Commit: r.commitIndex}
		r.send(p, "Raft.AppendEntries", request, func(reply Reply) {
			if !reply.OK {
				if *bug != "no-backtracking" {
					p.next = min(reply.Commit, r.last()) + 1
				}
				return
			}
			p.match = max(p.match, request.Index+len(request.Entries))
			p.next = p.match + 1
			r.advance()
		})
	}
}

// advance commits the entries that a majority has, if the last of them is of this term (§5.4.2).
func (r *Raft) advance() {
	matches := []int{r.last()}
	for _, p := range r.peers {
		matches = append(matches, p.match)
	}
	slices.Sort(matches)
	if index := matches[(len(matches)-1)/2]; r.Log[index].Term == r.Term {
		r.commit(index)
	}
}

// store replaces the log from index on.
func (r *Raft) store(index int, entries []Entry) {
	r.Log = append(r.Log[:index], entries...)
	switch {
	case *bug == "unsaved-entries":
	case *bug == "early-answer":
		go func() {
			r.mu.Lock()
			defer r.mu.Unlock()
			r.save()
		}()
	case *bug == "short-batch" && len(entries) > 16: // as if a buffer were too small
		r.Log[index+16].Value = ""
		fallthrough
	default:
		r.save()
	}
}

// AppendEntries makes the log match the leader's (§5.3).
func (r *Raft) AppendEntries(request Request, reply *Reply) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.observe(request.Term)
	if reply.Term, reply.Commit = r.Term, r.commitIndex; request.Term < r.Term {
		return nil
	}
	r.resetTimer()
	if reply.OK = request.Index <= r.last() && r.Log[request.Index].Term == request.LogTerm; !reply.OK {
		return nil
	}
	for i, e := range request.Entries {
		if index := request.Index + 1 + i; index > r.last() || r.Log[index].Term != e.Term {
			r.store(index, request.Entries[i:])
			break
		}
	}
	r.commit(min(request.Commit, request.Index+len(request.Entries)))
	return nil
}
