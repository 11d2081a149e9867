// Command kv is a key-value server over HTTP that replaces one file for each write.
package main

import (
	"encoding/json"
	"errors"
	"flag"
	"io"
	"log"
	"net/http"
	"os"
	"sync"
)

var (
	bug = flag.String("bug", "", "the bug to plant: no-directory-sync")

	mu     sync.Mutex
	values = map[string]string{}
)

func main() {
	flag.Parse()
	check(os.MkdirAll("data", 0o755))
	if b, err := os.ReadFile("data/values"); !errors.Is(err, os.ErrNotExist) {
		check(err)
		check(json.Unmarshal(b, &values))
	}
	// The previous process may have ended between its rename and its sync.
	fsync(".")
	fsync("data")
	log.Printf("found %v", values)
	http.HandleFunc("GET /{key}", get)
	http.HandleFunc("PUT /{key}", put)
	log.Fatal(http.ListenAndServe(":8080", nil))
}

func get(w http.ResponseWriter, r *http.Request) {
	mu.Lock()
	defer mu.Unlock()
	io.WriteString(w, values[r.PathValue("key")])
}

func put(_ http.ResponseWriter, r *http.Request) {
	mu.Lock()
	defer mu.Unlock()
	values[r.PathValue("key")] = r.FormValue("v")
	b, err := json.Marshal(values)
	check(err)
	check(os.WriteFile("data/new", b, 0o644))
	fsync("data/new")
	check(os.Rename("data/new", "data/values"))
	if *bug != "no-directory-sync" {
		fsync("data")
	}
}

func fsync(name string) {
	f, err := os.Open(name)
	check(err)
	check(errors.Join(f.Sync(), f.Close()))
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
