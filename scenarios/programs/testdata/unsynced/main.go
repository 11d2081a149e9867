// Command unsynced is a key-value server that never syncs its journal, and so loses its writes with the power.
package main

import (
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"strings"
	"sync"
)

type store struct {
	mu      sync.Mutex
	journal *os.File
	values  map[string]string
}

func main() {
	s := &store{values: map[string]string{}}
	s.load()

	http.HandleFunc("/get", s.get)
	http.HandleFunc("/put", s.put)
	log.Fatal(http.ListenAndServe(":8080", nil))
}

func (s *store) load() {
	saved, _ := os.ReadFile("journal")
	for line := range strings.Lines(string(saved)) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), " ")
		s.values[key] = value
	}

	var err error
	s.journal, err = os.OpenFile("journal", os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	if err != nil {
		log.Fatal(err)
	}
}

func (s *store) get(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	io.WriteString(w, s.values[r.FormValue("k")])
}

func (s *store) put(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()

	key := r.FormValue("k")
	value := r.FormValue("v")
	if _, err := fmt.Fprintln(s.journal, key, value); err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	s.values[key] = value
}
