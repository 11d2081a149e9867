package main

import (
	"flag"
	"fmt"
	"hash/crc32"
	"io"
	"log"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"schism/cmd/schism/command/testdata/truth"
)

var (
	copies      = flag.Bool("copies", false, "keep a copy of the first server's data")
	readsCopy   = flag.Bool("reads-copy", false, "answer reads from that copy")
	forwards    = flag.Bool("forwards", false, "pass all updates but dequeues to the first server")
	copyMistake = flag.String("copy-mistake", "", "the mistake of the servers with copies")
	secondEvery = flag.Duration("second-copies-every", truth.Tick, "the time between two copies of n2")

	client = http.Client{Timeout: 2 * time.Second, Transport: &http.Transport{DisableKeepAlives: true}}
)

// follower is any server but the first.
type follower struct {
	name, model string
	// snapshot is nil until the first copy has arrived.
	snapshot atomic.Pointer[[]byte]
}

func newFollower(name, model string) *follower {
	f := &follower{name: name, model: model}
	period := truth.Tick
	if name == "n2" {
		period = *secondEvery
	}
	if *copies {
		go every(period, f.fetch)
	}
	return f
}

func (f *follower) fetch() {
	response, body, err := askFirst("/copy?name=" + f.name)
	if err != nil {
		return
	}
	if response.Header.Get("Was-Removed") != "" && truth.Mistake(*copyMistake) == truth.NeverRejoins {
		select {}
	}
	f.snapshot.Store(&body)
}

func askFirst(target string) (*http.Response, []byte, error) {
	response, err := client.Post("http://n1:8080"+target, "", nil)
	if err != nil {
		return nil, nil, err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	return response, body, err
}

func (f *follower) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	do, key, _ := strings.Cut(r.URL.Path[1:], "/")
	snapshot := f.snapshot.Load()
	switch {
	case do == "hash" && snapshot != nil:
		writeHash(w, *snapshot)
	case do == "read" && snapshot != nil && *readsCopy:
		store := truth.Start(truth.Switches{Model: f.model, Mistake: truth.Correct}, 0, *snapshot, func(string) {})
		a := store.Do(do, key, "", 0)
		if a.Value != "" && truth.Mistake(*copyMistake) == truth.Quotes {
			a.Value = strconv.Quote(a.Value)
			log.Print(truth.LogQuoted)
		}
		writeValue(w, f.model, a)
	case *forwards && key != "" && do != "read" && do != "dequeue":
		response, body, err := askFirst(r.RequestURI)
		if err != nil {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		w.WriteHeader(response.StatusCode)
		w.Write(body)
	default:
		refuse(w, truth.NotLeader)
	}
}

func writeHash(w io.Writer, snapshot []byte) { fmt.Fprint(w, crc32.ChecksumIEEE(snapshot)) }
