// Command exits is a server with bugs that end its process. It has durable values under /v/, and a set in memory,
// which it copies from its peers.
package main

import (
	"encoding/json"
	"flag"
	"io"
	"log"
	"maps"
	"math/rand/v2"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"time"
)

var (
	noSync     = flag.Bool("no-sync", false, "lose writes when the power fails")
	hasJournal = flag.Bool("journal", false, `append to a journal before each write; the bug "short-write" leaves torn records in it`)
	needsSpace = flag.Bool("needs-space", false, "exit if the disk is nearly full")
	giveUp     = flag.Bool("give-up", false, "never ask a peer again once it has failed to answer")
	peers      = flag.String("peers", "", "the other servers")
	bug        = flag.String("bug", "", `"metrics" and "handler" panic at the second write; with "start" n2 exits at `+
		`once, and with "late" it panics before it has copied the set; "unlock" has a fatal error at a failed write, `+
		`and "unlock-at-start" has one at once; "twins" has equal panics at two lines; "stuck" refuses `+
		`all writes after a failed one; "silent" exits long after a log line; "either" has two messages at one exit`)

	mu      sync.Mutex
	values  = map[string]string{}
	set     = map[string]bool{}
	writes  int
	journal *os.File
	// isStuck is set once a write has failed under the bug "stuck".
	isStuck bool
)

func check(err error) {
	if err != nil && *bug == "unlock" {
		new(sync.Mutex).Unlock()
	}
	if err != nil {
		log.Fatal(err)
	}
}

func syncPath(name string) {
	if *noSync {
		return
	}
	f, err := os.Open(name)
	check(err)
	check(f.Sync())
	f.Close()
}

func metrics() { log.Panicf("the gauge %d has no label", os.Getpid()) }

func get(w http.ResponseWriter, r *http.Request) {
	mu.Lock()
	defer mu.Unlock()
	io.WriteString(w, values[r.PathValue("key")])
}

func put(w http.ResponseWriter, r *http.Request) {
	mu.Lock()
	defer mu.Unlock()
	if *bug == "stuck" && (isStuck || os.WriteFile("test", []byte("test"), 0o644) != nil) {
		isStuck = true
		http.Error(w, "the disk has failed", http.StatusInternalServerError)
		return
	}
	if journal != nil {
		if err := appendRecord(journal); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
	}
	values[r.PathValue("key")] = r.FormValue("v")
	data, _ := json.Marshal(values)
	check(os.WriteFile("new", data, 0o644))
	syncPath("new")
	check(os.Rename("new", "values"))
	syncPath(".")
	writes++
	switch {
	case writes == 2 && *bug == "metrics":
		time.AfterFunc(5*time.Millisecond, metrics)
	case writes == 2 && *bug == "handler":
		metrics()
	case writes == 2 && *bug == "twins":
		panic("twin")
	case writes == 4 && *bug == "twins":
		panic("twin")
	}
}

func add(elements ...string) {
	mu.Lock()
	defer mu.Unlock()
	for _, e := range elements {
		set[e] = true
	}
}

func list(w http.ResponseWriter, _ *http.Request) {
	mu.Lock()
	defer mu.Unlock()
	json.NewEncoder(w).Encode(append([]string{}, slices.Sorted(maps.Keys(set))...))
}

func pull(peer string) {
	client := http.Client{Timeout: time.Second}
	for {
		time.Sleep(3 * time.Second)
		r, err := client.Get("http://" + peer + ":8080/list")
		if err != nil && *giveUp {
			return
		}
		if err == nil {
			var elements []string
			json.NewDecoder(r.Body).Decode(&elements)
			r.Body.Close()
			add(elements...)
		}
	}
}

func main() {
	flag.Parse()
	switch isN2 := os.Getenv("HOSTNAME") == "n2"; {
	case isN2 && *bug == "start":
		log.Fatal("the license has expired")
	case *bug == "silent":
		log.Print("all is well")
		time.Sleep(time.Second)
		os.Exit(1)
	case *bug == "either":
		problem := []string{"file missing", "bad block"}[rand.IntN(2)]
		log.Fatalf("open: %06d.log: %s", rand.IntN(1000), problem)
	case *bug == "unlock-at-start":
		mu.Unlock()
	case isN2 && *bug == "late":
		time.AfterFunc(2900*time.Millisecond, metrics)
	}
	if *hasJournal {
		journal = openJournal()
	}
	if *needsSpace {
		go watchSpace()
	}
	syncPath(".")
	if data, err := os.ReadFile("values"); err == nil {
		json.Unmarshal(data, &values) // a torn file counts as empty
	}
	for peer := range strings.FieldsFuncSeq(*peers, func(r rune) bool { return r == ',' }) {
		go pull(peer)
	}
	http.HandleFunc("GET /v/{key}", get)
	http.HandleFunc("PUT /v/{key}", put)
	http.HandleFunc("POST /add/{element}", func(_ http.ResponseWriter, r *http.Request) { add(r.PathValue("element")) })
	http.HandleFunc("GET /list", list)
	log.Fatal(http.ListenAndServe(":8080", nil))
}
