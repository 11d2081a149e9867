// Command correct is a store of one node. Its argument selects a variant, each of which is correct on Linux with ext4
// or XFS. Any disk error ends the process, and each start writes the whole state again.
package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"log"
	"net/http"
	"os"
	"strings"
	"sync"
	"time"
)

var (
	mode = os.Args[1]
	// warm is the time from which the variant error-with-200 answers.
	warm time.Time

	mu      sync.Mutex
	state   = map[string]string{}
	wal     *os.File
	updates int
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](v T, err error) T {
	check(err)
	return v
}

func record(key, value string) string {
	if mode == "no-checksum" {
		return key + " " + value + " .\n"
	}
	return fmt.Sprintf("%s %s %08x\n", key, value, crc32.ChecksumIEEE([]byte(key+" "+value)))
}

func load() {
	text, err := os.ReadFile("snapshot")
	if !os.IsNotExist(err) {
		check(json.Unmarshal(must(text, err), &state))
		warm = time.Now().Add(time.Second)
	}
	wal = must(os.OpenFile("log", os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600))
	text = must(os.ReadFile("log"))
	if mode == "no-checksum" {
		// A lost append is missing or reads as zeros. Other bytes would mean that the disk is broken.
		if bytes.ContainsFunc(text, func(r rune) bool { return r != 0 && r != '\n' && (r < ' ' || r > '~') }) {
			log.Fatal("the log has bytes that were never written")
		}
		text, _, _ = bytes.Cut(text, []byte{0})
	}
	for line := range strings.Lines(string(text)) {
		fields := strings.Split(line, " ")
		if len(fields) != 3 || record(fields[0], fields[1]) != line {
			break
		}
		state[fields[0]] = fields[1]
	}
	compact(true)
}

// compact replaces the log by a snapshot. The truncation follows the rename in the journal, so it cannot be durable
// alone, even without the syncs. The sync of the next update then commits both.
func compact(syncs bool) {
	f := must(os.Create("snapshot.new"))
	must(f.Write(must(json.Marshal(state))))
	check(f.Sync())
	check(f.Close())
	check(os.Rename("snapshot.new", "snapshot"))
	if syncs {
		dir := must(os.Open("."))
		check(dir.Sync())
		check(dir.Close())
	}
	check(wal.Truncate(0))
	if syncs {
		check(wal.Sync())
	}
}

func set(key, value string) {
	must(wal.WriteString(record(key, value)))
	check(wal.Sync())
	state[key] = value
	updates++
	if updates%2 == 0 {
		compact(mode != "rename-then-truncate")
	}
}

func put(w http.ResponseWriter, r *http.Request, key, value string) {
	switch {
	case mode == "some-accepted" && updates%3 == 2, mode == "accepted":
		updates++
		w.WriteHeader(http.StatusAccepted)
		time.AfterFunc(time.Second, func() {
			mu.Lock()
			defer mu.Unlock()
			set(key, value)
		})
		fmt.Fprint(w, "OK")
	case mode == "found":
		set(key, value)
		http.Redirect(w, r, "/get?key="+key, http.StatusFound)
	case mode == "early-hints":
		w.WriteHeader(http.StatusEarlyHints)
		fallthrough
	default:
		set(key, value)
		fmt.Fprint(w, "OK")
	}
}

func serve(w http.ResponseWriter, r *http.Request) {
	mu.Lock()
	defer mu.Unlock()
	key, value := r.FormValue("key"), r.FormValue("value")
	reply := func(name string, v any) { json.NewEncoder(w).Encode(map[string]any{name: v}) }
	if mode == "error-with-200" && time.Now().Before(warm) {
		fmt.Fprint(w, "ERR warming up")
		return
	}
	switch r.URL.Path {
	case "/get":
		for i := range 8 { // statistics, which need no sync
			must(wal.WriteString(record(fmt.Sprint("statistic-", i), key)))
		}
		fmt.Fprint(w, "OK ", state[key])
	case "/put":
		put(w, r, key, value)
	case "/append":
		set("log", state["log"]+value+",")
		reply("length", strings.Count(state["log"], ","))
	case "/list":
		fmt.Fprint(w, state["log"])
	case "/acquire": // the holder may ask again, as it must after a timeout
		ok := state["holder"] == "" || state["holder"] == value
		if ok {
			set("holder", value)
		}
		reply("ok", ok)
	case "/release":
		ok := state["holder"] == value
		if ok {
			set("holder", "")
		}
		reply("ok", ok)
	}
}

func main() {
	load()
	log.Fatal(http.ListenAndServe(":8080", http.HandlerFunc(serve)))
}
