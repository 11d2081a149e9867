// Command library is the small server that a storage library needs for a test. Copy this file, and replace the calls of
// the package store by those of your library. Then run "schism init FOLDER --servers 1 --module simulation". In the
// test, uncomment the request "delete", and add these fields:
//
//	Args:     []string{"-snapshot={snapshot}"},
//	Settings: map[string][]string{"snapshot": {"1000", "10"}},
//	Operator: map[string]programs.OperatorRequest{"compact": {Send: "POST /compact"}},
//
// The server adds no lock, cache, retry or sync of its own, since these would hide the bugs of the library.
package main

import (
	"context"
	"errors"
	"flag"
	"io"
	"log"
	"net/http"
	"os/signal"
	"syscall"
	"time"

	"schism/scenarios/programs/examples/library/internal/store"
)

var db *store.DB

func main() {
	snapshot := flag.Int("snapshot", 1000, "the number of updates between two compactions")
	flag.Parse()
	terminated, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()

	// Choose the options with which the library promises that an update is durable when its call returns.
	var err error
	db, err = store.Open(".", *snapshot)
	check(err)

	http.HandleFunc("GET /{key}", get)
	http.HandleFunc("PUT /{key}", put)
	http.HandleFunc("DELETE /{key}", func(_ http.ResponseWriter, r *http.Request) {
		check(db.Delete(r.PathValue("key")))
	})
	http.HandleFunc("POST /compact", func(http.ResponseWriter, *http.Request) { check(db.Compact()) })

	server := &http.Server{Addr: ":8080", ReadTimeout: 5 * time.Second}
	go func() {
		if err := server.ListenAndServe(); !errors.Is(err, http.ErrServerClosed) {
			log.Fatal(err)
		}
	}()

	// Close often flushes or compacts, so it needs testing too. The open requests end before it.
	<-terminated.Done()
	check(server.Shutdown(context.Background()))
	check(db.Close())
}

func get(w http.ResponseWriter, r *http.Request) {
	value, err := db.Get(r.PathValue("key"))
	if errors.Is(err, store.ErrNotFound) {
		http.NotFound(w, r)
		return
	}
	check(err)
	w.Write(value)
}

func put(w http.ResponseWriter, r *http.Request) {
	value, err := io.ReadAll(r.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	check(db.Put(r.PathValue("key"), value))
}

// check ends the process after an error, and schism starts it again. If your library promises to remain usable after a
// disk error, answer with the status 500 instead.
func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
