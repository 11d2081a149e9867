// Command generations is a key-value store that writes its whole state to a new file for each update, and then creates
// a marker that selects this file. Its argument plants a mistake. Tests find lines by the comments in capitals.
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
)

var (
	mistake    = os.Args[1]
	mu         sync.Mutex
	generation int
	values     = map[string]string{}
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func syncDirectory() {
	f, err := os.Open(".")
	check(err)
	check(f.Sync()) // DIRECTORY
	f.Close()
}

func save() {
	generation++
	text, _ := json.Marshal(values)
	f, err := os.Create(fmt.Sprintf("state-%06d", generation)) // CREATE
	check(err)
	_, err = f.Write(text) // WRITE
	check(err)
	check(f.Sync())
	f.Close()
	if mistake != "early-marker" {
		syncDirectory()
	}
	check(os.WriteFile(fmt.Sprintf("use-%06d", generation), nil, 0o644))
	syncDirectory()
}

// restore loads the latest generation, and moves it to a new one, so that it can remove the files of all others.
func restore() {
	syncDirectory()
	markers, _ := filepath.Glob("use-*")
	if len(markers) == 0 {
		return
	}
	states, _ := filepath.Glob("state-*")
	latest := markers[len(markers)-1]
	fmt.Sscanf(strings.TrimLeft(latest, "use-0"), "%d", &generation)
	text, err := os.ReadFile(strings.Replace(latest, "use", "state", 1))
	check(err)
	check(json.Unmarshal(text, &values))
	generation++ // the next number may have a state without a marker
	if mistake == "early-cleanup" {
		remove(markers)
		markers = nil
	}
	save() // RESAVE
	remove(markers)
	remove(states[:len(states)-1])
}

func remove(names []string) {
	for _, name := range names {
		check(os.Remove(name)) // REMOVE
	}
}

func main() {
	restore()
	http.HandleFunc("/{key}", func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		if mistake == "in-place" {
			serveInPlace(w, r)
			return
		}
		if r.Method == http.MethodGet {
			fmt.Fprint(w, values[r.PathValue("key")])
			return
		}
		values[r.PathValue("key")] = r.FormValue("v")
		save()
	})
	log.Fatal(http.ListenAndServe(":8080", nil))
}

// serveInPlace keeps each value in a file of its own, which it overwrites.
func serveInPlace(w http.ResponseWriter, r *http.Request) {
	name := "key-" + r.PathValue("key")
	if r.Method != http.MethodGet {
		check(os.WriteFile(name, []byte(r.FormValue("v")), 0o644)) // OVERWRITE
		return
	}
	value, _ := os.ReadFile(name)
	w.Write(value)
}
