// A small store. The flag -bugs lists the mistakes that it makes:
//
//	setup    it cannot start after a crash during its first start
//	rewrite  now and then it takes its file away before the new one is in place
package main

import (
	"encoding/json"
	"flag"
	"io"
	"log"
	"net/http"
	"os"
	"strings"
	"sync"
)

var (
	bugs   = flag.String("bugs", "", "the mistakes")
	mu     sync.Mutex
	values = map[string]string{}
	writes int
)

func has(bug string) bool { return strings.Contains(*bugs, bug) }

func must(err error) {
	if err != nil && !os.IsExist(err) {
		log.Fatal(err)
	}
}

// setUp has a line for each directory, so that a sweep is long enough to have batches.
func setUp() {
	if _, err := os.Stat("data/ready"); err == nil {
		return
	}
	if _, err := os.Stat("data"); err == nil && has("setup") {
		log.Fatal("the store is half made")
	}
	must(os.Mkdir("data", 0o755))
	must(os.Mkdir("data/part0", 0o755))
	must(os.Mkdir("data/part1", 0o755))
	must(os.Mkdir("data/part2", 0o755))
	must(os.Mkdir("data/part3", 0o755))
	must(os.Mkdir("data/part4", 0o755))
	must(os.Mkdir("data/part5", 0o755))
	must(os.Mkdir("data/part6", 0o755))
	must(os.Mkdir("data/part7", 0o755))
	must(os.Mkdir("data/part8", 0o755))
	must(os.Mkdir("data/part9", 0o755))
	must(os.Mkdir("data/part10", 0o755))
	must(os.Mkdir("data/part11", 0o755))
	must(os.Mkdir("data/part12", 0o755))
	must(os.Mkdir("data/part13", 0o755))
	must(os.Mkdir("data/part14", 0o755))
	must(os.Mkdir("data/part15", 0o755))
	must(os.Mkdir("data/part16", 0o755))
	must(os.Mkdir("data/part17", 0o755))
	must(os.Mkdir("data/ready", 0o755))
}

func save() {
	text, _ := json.Marshal(values)
	must(os.WriteFile("data/new", text, 0o644))
	writes++
	if writes%10 == 0 && has("rewrite") {
		must(os.Remove("data/values"))
		must(os.Rename("data/new", "data/values"))
		return
	}
	must(os.Rename("data/new", "data/values"))
}

func main() {
	flag.Parse()
	setUp()
	if text, err := os.ReadFile("data/values"); err == nil {
		must(json.Unmarshal(text, &values))
	}
	http.HandleFunc("/{key}", func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		mu.Lock()
		defer mu.Unlock()
		switch value, ok := values[r.PathValue("key")]; {
		case err != nil:
			w.WriteHeader(400)
		case r.Method == "PUT":
			values[r.PathValue("key")] = string(body)
			save()
		case ok:
			io.WriteString(w, value)
		default:
			w.WriteHeader(404)
		}
	})
	log.Fatal(http.ListenAndServe(":8080", nil))
}
