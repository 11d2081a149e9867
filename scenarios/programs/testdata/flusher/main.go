// Flusher is a key-value server whose true guarantees follow from its flags.
package main

import (
	"bytes"
	"flag"
	"fmt"
	"hash/crc32"
	"io"
	"log"
	"maps"
	"math/rand/v2"
	"net/http"
	"os"
	"os/signal"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"
)

var (
	mode   = flag.String("mode", "sync", "sync, nosync, flush or lazy (periodic writes or syncs), late, exit or memory")
	every  = flag.Duration("every", 2*time.Second, "the period of the modes flush and lazy")
	wipe   = flag.Bool("wipe", false, "ignore all data at the start")
	fail   = flag.Int("fail", 0, "the percentage of requests that get the status 500, until the first probe")
	boot   = flag.Duration("boot", 0, "the time that a start takes")
	poison = flag.String("poison", "", "panic at a write of this value")
	peers  = flag.String("peers", "", "gossip with these hosts; the latest wall clock wins")

	mu      sync.Mutex
	cells   = map[string]cell{}
	journal *os.File
	pending []byte
)

type cell struct {
	value string
	stamp int64
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func line(key string, c cell) []byte {
	text := fmt.Sprint(key, " ", c.value, " ", c.stamp)
	return fmt.Appendf(nil, "%s %d\n", text, crc32.ChecksumIEEE([]byte(text)))
}

func dump() (all []byte) {
	for _, key := range slices.Sorted(maps.Keys(cells)) {
		all = append(all, line(key, cells[key])...)
	}
	return all
}

// merge applies the intact lines that are news, and returns them.
func merge(data []byte) (news []byte) {
	for l := range bytes.Lines(data) {
		var key string
		var c cell
		fmt.Sscan(string(l), &key, &c.value, &c.stamp)
		old := cells[key]
		if (c.stamp > old.stamp || c.stamp == old.stamp && c.value > old.value) && bytes.Equal(l, line(key, c)) {
			cells[key] = c
			news = append(news, l...)
		}
	}
	return news
}

func flush() {
	if len(pending) == 0 {
		return
	}
	_, err := journal.Write(pending)
	must(err)
	pending = nil
	if *mode != "nosync" {
		must(journal.Sync())
	}
}

func locked(f func()) {
	mu.Lock()
	defer mu.Unlock()
	f()
}

func save(lines []byte) {
	pending = append(pending, lines...)
	switch *mode {
	case "memory":
		pending = nil
	case "sync", "nosync":
		flush()
	case "lazy":
		_, err := journal.Write(pending)
		must(err)
		pending = []byte("\n") // which makes the next flush sync
	case "late": // 5 ms after the reply
		time.AfterFunc(5*time.Millisecond, func() { locked(flush) })
	}
}

func open() {
	if data, err := os.ReadFile("journal"); !os.IsNotExist(err) && !*wipe {
		must(err)
		merge(data)
	}
	var err error
	journal, err = os.Create("new")
	must(err)
	_, err = journal.Write(dump())
	must(err)
	must(journal.Sync())
	must(os.Rename("new", "journal"))
	dir, err := os.Open(".")
	must(err)
	must(dir.Sync())
}

func gossip(peer string) {
	client := http.Client{Timeout: time.Second}
	for range time.Tick(time.Second) {
		var all []byte
		locked(func() { all = dump() })
		if r, err := client.Post("http://"+peer+":8080/gossip", "", bytes.NewReader(all)); err == nil {
			r.Body.Close()
		}
	}
}

func fails(w http.ResponseWriter, r *http.Request) (is bool) {
	locked(func() { is = r.PathValue("key") != "probe" && cells["probe"].value == "" && rand.IntN(100) < *fail })
	if is && r.Method == "GET" {
		time.Sleep(2 * time.Second) // or else the client would retry until it succeeds
	}
	if is {
		w.WriteHeader(500)
	}
	return is
}

func poisoned() { panic("poisoned value") }

func flushAtExit() {
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM)
	go func() {
		<-stop
		mu.Lock()
		flush()
		os.Exit(0)
	}()
}

func main() {
	flag.Parse()
	time.Sleep(*boot)
	if *mode != "memory" {
		open()
	}
	if *mode == "exit" {
		flushAtExit()
	}
	if *mode == "flush" || *mode == "lazy" {
		go func() {
			for range time.Tick(*every) {
				locked(flush)
			}
		}()
	}
	for _, peer := range strings.FieldsFunc(*peers, func(r rune) bool { return r == ',' }) {
		go gossip(peer)
	}
	http.HandleFunc("POST /gossip", func(_ http.ResponseWriter, r *http.Request) {
		data, _ := io.ReadAll(r.Body)
		locked(func() { save(merge(data)) })
	})
	http.HandleFunc("GET /{key}", func(w http.ResponseWriter, r *http.Request) {
		if fails(w, r) {
			return
		}
		locked(func() { io.WriteString(w, cells[r.PathValue("key")].value) })
	})
	http.HandleFunc("PUT /{key}", func(w http.ResponseWriter, r *http.Request) {
		key, value := r.PathValue("key"), r.FormValue("v")
		if value == *poison {
			go poisoned()
		}
		if fails(w, r) {
			return
		}
		locked(func() { save(merge(line(key, cell{value, max(time.Now().UnixNano(), cells[key].stamp+1)}))) })
	})
	log.Fatal(http.ListenAndServe(":8080", nil))
}
