package main

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

// history holds the records that n1 has applied in the mode "mirror".
var history []string

// addMirror adds the mode "mirror", in which n1 ignores the errors of its disk, and the others poll it for records.
func addMirror() {
	data, _ := os.ReadFile("history")
	for record := range strings.Lines(string(data)) {
		learn(record)
		history = append(history, record)
	}

	http.HandleFunc("GET /local/{key}", func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		io.WriteString(w, values[r.PathValue("key")])
	})
	http.HandleFunc("GET /history/{from}", func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		from, _ := strconv.Atoi(r.PathValue("from"))
		io.WriteString(w, strings.Join(history[min(from, len(history)):], ""))
	})
	if name != "n1" {
		go poll()
	}
}

func learn(record string) {
	key, value, _ := strings.Cut(strings.TrimSpace(record), " ")
	values[key] = value
}

func persist(record string) {
	history = append(history, record+"\n")
	f, err := os.OpenFile("history", os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	if err == nil {
		_, _ = fmt.Fprintln(f, record)
		_ = f.Sync()
		f.Close()
	}
}

// poll copies new records. It skips the first one after a request has failed.
func poll() {
	next, hasFailed := 0, false
	for range time.Tick(500 * time.Millisecond) {
		reply, err := client.Get(fmt.Sprint("http://n1:8080/history/", next))
		if err != nil {
			hasFailed = true
			continue
		}
		data, _ := io.ReadAll(reply.Body)
		reply.Body.Close()

		mu.Lock()
		for record := range strings.Lines(string(data)) {
			if !hasFailed {
				learn(record)
			}
			hasFailed = false
			next++
		}
		mu.Unlock()
	}
}

// stuckPipes counts the calls of pipe that have ceased to work.
var stuckPipes atomic.Int64

// pipe pings a peer. After a failure it reports that on a channel without a receiver.
func pipe(peer string) {
	failures := make(chan error)
	for range time.Tick(500 * time.Millisecond) {
		reply, err := client.Get("http://" + peer + ":8080/ping")
		if err != nil {
			stuckPipes.Add(1)
			go client.Get("http://" + peer + ":8080/ping")
			failures <- err
		}
		reply.Body.Close()
	}
}
