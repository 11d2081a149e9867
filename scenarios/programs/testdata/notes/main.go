// Notes keeps a set and some registers in memory, and has the habits of several public servers: it answers in JSON
// lines, and stores a value as a number if it looks like one.
package main

import (
	"flag"
	"fmt"
	"log"
	"net/http"
	"strconv"
	"sync"
)

var (
	lossy  = flag.Bool("lossy", false, "acknowledge every seventh update without doing it")
	broken = flag.String("broken", "", "panic, or end with a fatal error, at the start: panic or fatal")
	flaky  = flag.Int("flaky", 0, "answer every n-th read of a register with an error")

	mu             sync.Mutex
	updates, reads int
	notes          []string
	cells          = map[string]any{}
)

func keeps() bool {
	updates++
	return !*lossy || updates%7 != 0
}

func handle(pattern string, f http.HandlerFunc) {
	http.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		f(w, r)
	})
}

//go:noinline
func loadLimits(limits map[string]int) { limits["notes"] = 1 }

//go:noinline
func releaseTwice() { mu.Unlock() }

func main() {
	flag.Parse()
	switch *broken {
	case "panic":
		loadLimits(nil)
	case "fatal":
		releaseTwice()
	}
	handle("POST /notes/{text}", func(_ http.ResponseWriter, r *http.Request) {
		if keeps() {
			notes = append(notes, r.PathValue("text"))
		}
	})
	handle("GET /notes", func(w http.ResponseWriter, _ *http.Request) {
		for _, text := range notes {
			fmt.Fprintf(w, "{\"text\":%q}\n", text)
		}
	})
	handle("PUT /cells/{key}/{value}", func(_ http.ResponseWriter, r *http.Request) {
		var value any = r.PathValue("value")
		if number, err := strconv.ParseFloat(r.PathValue("value"), 64); err == nil {
			value = number
		}
		if keeps() {
			cells[r.PathValue("key")] = value
		}
	})
	handle("GET /cells/{key}", func(w http.ResponseWriter, r *http.Request) {
		reads++
		if *flaky > 0 && reads%*flaky == 0 {
			http.Error(w, "unexpected EOF", http.StatusInternalServerError)
		} else if value, ok := cells[r.PathValue("key")]; ok {
			fmt.Fprint(w, value)
		}
	})
	log.Fatal(http.ListenAndServe(":7070", nil))
}
