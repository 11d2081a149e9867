// Command raft is a replicated key-value store as students write it in a course: goroutines, one mutex, net/rpc between
// the servers, and HTTP for clients. Sections are those of the Raft paper.
package main

import (
	"flag"
	"hash/fnv"
	"io"
	"log"
	"net"
	"net/http"
	"net/rpc"
	"strconv"
	"strings"
)

var (
	name  = flag.String("name", "", "the host name of this server")
	peers = flag.String("peers", "", "the host names of the other servers, separated by commas")
	bug   = flag.String("bug", "", "the bug to plant: any-log-wins, data-race, local-reads, no-backtracking, "+
		"skipped-entries, unsaved-entries, writes-on-leader, longest-log-wins, unsaved-vote, early-answer or "+
		"short-batch")
)

func main() {
	flag.Parse()
	r := &Raft{state: load(), values: map[string]string{}, waiting: map[int]chan outcome{}}
	for host := range strings.SplitSeq(*peers, ",") {
		r.peers = append(r.peers, &peer{address: host + ":7000"})
	}
	r.resetTimer()
	check(rpc.Register(r))
	l, err := net.Listen("tcp", ":7000")
	check(err)
	go rpc.Accept(l)
	go r.tick()
	http.HandleFunc("/{key}", r.serve)
	log.Fatal(http.ListenAndServe(":8080", nil))
}

// outcome is an applied entry with the value of its key.
type outcome struct {
	term  int
	value string
}

// serve passes a request through the log, even if it is a read (§8).
func (r *Raft) serve(w http.ResponseWriter, request *http.Request) {
	r.mu.Lock()
	e := Entry{Term: r.Term, Key: request.PathValue("key"), Value: request.FormValue("v")}
	done := make(chan outcome, 1)
	switch {
	case !r.leads:
		close(done)
	case e.Value == "" && *bug == "local-reads":
		done <- outcome{e.Term, r.values[e.Key]}
	default:
		r.waiting[len(r.Log)] = done
		r.propose(e)
	}
	r.mu.Unlock()
	if *bug == "data-race" {
		w.Header().Set("Commit", strconv.Itoa(r.commitIndex))
	}
	select {
	case o, ok := <-done:
		if !ok || o.term != e.Term {
			http.Error(w, "not the leader", http.StatusServiceUnavailable)
			return
		}
		io.WriteString(w, o.value)
	case <-request.Context().Done():
		http.Error(w, "outcome unknown", http.StatusGatewayTimeout)
	}
}

// commit applies the entries up to index.
func (r *Raft) commit(index int) {
	for r.commitIndex < index {
		if r.commitIndex++; *bug == "skipped-entries" && !r.leads {
			r.commitIndex = index
		}
		e := r.Log[r.commitIndex]
		if e.Value != "" && (r.leads || *bug != "writes-on-leader") {
			r.set(e.Key, e.Value)
		}
		log.Printf("applied %d: %v, state %x", r.commitIndex, e, r.checksum)
		if done := r.waiting[r.commitIndex]; done != nil {
			done <- outcome{e.Term, r.values[e.Key]}
			delete(r.waiting, r.commitIndex)
		}
	}
}

// set changes a value, and the checksum of all values.
func (r *Raft) set(key, value string) {
	r.checksum ^= hash(key, r.values[key]) ^ hash(key, value)
	r.values[key] = value
}

func hash(key, value string) uint32 {
	h := fnv.New32()
	io.WriteString(h, key+"="+value)
	return h.Sum32()
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
