// Command journal is a server over HTTP with a key-value store and a queue. It appends each update to a journal, which
// an operator can compact.
package main

import (
	"flag"
	"fmt"
	"io"
	"log"
	"net/http"
	"sync"
)

var (
	bug = flag.String("bug", "", "the bug to plant: deleted-key-returns, early-removal, late-rotation or "+
		"sequence-reset")

	// mu guards the state and the open segment. compacting allows one compaction at a time.
	mu, compacting sync.Mutex
)

func main() {
	flag.Parse()
	load()
	handle("GET /kv/{key}", func(w io.Writer, r *http.Request) { io.WriteString(w, state.values[r.PathValue("key")]) })
	handle("PUT /kv/{key}/{value}", func(_ io.Writer, r *http.Request) {
		commit(record{Do: "put", Key: r.PathValue("key"), Value: r.PathValue("value")})
	})
	http.HandleFunc("DELETE /kv/{key}", remove)
	handle("POST /push/{value}", func(w io.Writer, r *http.Request) {
		commit(record{Do: "push", Value: r.PathValue("value"), Sequence: state.sequence + 1})
		fmt.Fprintf(w, `{"sequence": %d}`, state.sequence)
	})
	handle("POST /take", func(w io.Writer, _ *http.Request) {
		if len(state.queue) > 0 {
			first := state.queue[0]
			commit(record{Do: "take"})
			io.WriteString(w, first.Value)
		}
	})
	http.HandleFunc("POST /compact", func(http.ResponseWriter, *http.Request) { compact() })
	log.Fatal(http.ListenAndServe(":8080", nil))
}

// handle registers a handler that holds the lock.
func handle(pattern string, do func(io.Writer, *http.Request)) {
	http.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		do(w, r)
	})
}

func remove(w http.ResponseWriter, r *http.Request) {
	mu.Lock()
	defer mu.Unlock()
	if state.values[r.PathValue("key")] == "" {
		http.NotFound(w, r)
		return
	}
	commit(record{Do: "delete", Key: r.PathValue("key")})
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
