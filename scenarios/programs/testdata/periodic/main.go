// Command periodic is a store on one server that acknowledges a write at once, and saves it within about a second.
// Its argument names a way to flush, or a bug.
package main

import (
	"fmt"
	"hash/crc32"
	"io"
	"log"
	"net/http"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

var (
	mode = os.Args[1]

	mu      sync.Mutex
	values  = map[string]string{}
	records *os.File
	isDirty atomic.Bool
)

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func record(key, value string) string {
	return fmt.Sprintln(key, value, crc32.ChecksumIEEE([]byte(key+value)))
}

// load reads the whole records, and copies them into a new file.
func load() {
	data, err := os.ReadFile("records")
	if !os.IsNotExist(err) {
		must(err)
	}

	length := 0
	for line := range strings.Lines(string(data)) {
		words := strings.Fields(line)
		if len(words) != 3 || line != record(words[0], words[1]) {
			break
		}
		values[words[0]] = words[1]
		length += len(line)
	}
	records = replace("records", data[:length])
}

// replace gives a file new contents durably, which takes two syncs.
func replace(name string, data []byte) *os.File {
	file, err := os.Create(name + ".new")
	must(err)
	_, err = file.Write(data)
	must(err)
	must(file.Sync())
	must(os.Rename(name+".new", name))

	dir, err := os.Open(".")
	must(err)
	defer dir.Close()
	must(dir.Sync())
	return file
}

func saveStatus() { replace("status", []byte("running")).Close() }

// flush does the work of one second, and reports whether the flusher continues.
func flush() bool {
	began := time.Now()
	switch mode {
	case "never-syncs":
	case "other-file":
		saveStatus()
	case "clears-late": // it forgets the writes that came during the sync
		if isDirty.Load() {
			must(records.Sync())
			isDirty.Store(false)
		}
	case "three-syncs":
		saveStatus()
		must(records.Sync())
	default:
		if isDirty.Swap(false) {
			must(records.Sync())
		}
	}
	return mode != "gives-up" || time.Since(began) < 500*time.Millisecond
}

func flushPeriodically() {
	ticks := time.Tick(time.Second)
	for flush() {
		if mode == "sleeps" {
			time.Sleep(time.Second)
		} else {
			<-ticks
		}
	}
}

func get(w http.ResponseWriter, r *http.Request) {
	mu.Lock()
	value := values[r.PathValue("key")]
	mu.Unlock()
	io.WriteString(w, value)
}

func put(w http.ResponseWriter, r *http.Request) {
	value, err := io.ReadAll(r.Body)
	if err != nil {
		panic(http.ErrAbortHandler)
	}

	mu.Lock()
	defer mu.Unlock()
	_, err = records.WriteString(record(r.PathValue("key"), string(value)))
	must(err)
	isDirty.Store(true)
	values[r.PathValue("key")] = string(value)
}

func main() {
	load()
	go flushPeriodically()
	http.HandleFunc("GET /{key}", get)
	http.HandleFunc("PUT /{key}", put)
	log.Fatal(http.ListenAndServe(":8080", nil))
}
