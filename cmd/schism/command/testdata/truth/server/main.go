// Command server runs the store of package truth as a whole program. It saves its data in a file, or in Redis.
package main

import (
	"encoding/json"
	"flag"
	"io"
	"log"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"schism/cmd/schism/command/testdata/truth"
)

// medium is the place of the saved data.
type medium interface {
	// load returns the last snapshot, and whether a power loss has removed an unsynced write.
	load() (saved []byte, hasLostPower bool)
	save(snapshot []byte) error
}

// server guards the store with two locks, so that it can observe faults while it saves.
type server struct {
	medium
	began time.Time
	// saving is held from a snapshot until it is durable. It is taken before mu.
	saving, mu sync.Mutex
	store      *truth.Store
	// isClosed is set once the server refuses all requests, before its last flush.
	isClosed bool
	// durable holds the last snapshot that was saved, and removed the servers that have ever been removed.
	durable atomic.Value
	removed sync.Map
}

var (
	errorStatus = flag.Int("error-status", http.StatusServiceUnavailable, "the status of an error")
	rewords     = flag.Bool("rewords", false, "acknowledge updates in other words once the mistake has begun")
	absent      = flag.String("absent", "200", "the status and the body of the reply that there is no value")
)

func main() {
	name := flag.String("name", "n1", "the name of this server")
	model := flag.String("model", "kv", "the model")
	mistake := flag.String("mistake", "correct", "the mistake")
	after := flag.String("after", "always", "the trigger of the mistake")
	usesRedis := flag.Bool("redis", false, "save the data in Redis")
	flag.Parse()
	announceRole(*name)
	if *name != "n1" {
		go sendHeartbeats(*name)
		log.Print("serves")
		log.Fatal(http.ListenAndServe(":8080", newFollower(*name, *model)))
	}
	s := &server{medium: file{}, began: time.Now()}
	if *usesRedis {
		s.medium = new(redis)
	}
	saved, hasLostPower := s.load()
	switches := truth.Switches{Model: *model, Mistake: truth.Mistake(*mistake), After: truth.Trigger(*after)}
	s.store = truth.Start(switches, time.Since(s.began), saved, func(line string) { log.Print(line) })
	if hasLostPower {
		s.notice(truth.PowerLoss)
	}
	s.flush()
	s.handleSignal()
	go every(truth.Tick, func() { s.use(s.store.Tick) })
	go every(truth.Tick, s.flush)
	go s.receiveHeartbeats()
	http.HandleFunc("/{do}/{key}", s.serve)
	http.HandleFunc("/members", func(w http.ResponseWriter, r *http.Request) {
		switch name := r.FormValue("name"); {
		case name == "n1":
			refuse(w, truth.TryLater)
		case r.Method == http.MethodDelete:
			s.removed.Store(name, true)
		default:
			log.Print(truth.LogAdded)
		}
	})
	http.HandleFunc("/copy", func(w http.ResponseWriter, r *http.Request) {
		if _, wasRemoved := s.removed.Load(r.FormValue("name")); wasRemoved {
			w.Header().Set("Was-Removed", "yes")
		}
		w.Write(s.durable.Load().([]byte))
	})
	http.HandleFunc("/hash", func(w http.ResponseWriter, _ *http.Request) { writeHash(w, s.durable.Load().([]byte)) })
	http.HandleFunc("/snapshot", func(http.ResponseWriter, *http.Request) { s.notice(truth.Provoked) })
	log.Print("serves")
	log.Fatal(http.ListenAndServe(":8080", nil))
}

func every(period time.Duration, do func()) {
	for range time.Tick(period) {
		do()
	}
}

func refuse(w http.ResponseWriter, reason string) {
	w.WriteHeader(*errorStatus)
	io.WriteString(w, reason)
}

func sendHeartbeats(name string) {
	every(truth.Tick, func() {
		if c, err := net.Dial("udp", "n1:7000"); err == nil {
			io.WriteString(c, name)
			c.Close()
		}
	})
}

func (s *server) receiveHeartbeats() {
	c, err := net.ListenPacket("udp", ":7000")
	if err != nil {
		log.Fatal(err)
	}
	name := make([]byte, 8)
	for {
		if n, _, err := c.ReadFrom(name); err == nil {
			s.use(func(now time.Duration) { s.store.Hear(string(name[:n]), now) })
		}
	}
}

// use calls do with the store's lock, and then exits if that is the store's mistake.
func (s *server) use(do func(now time.Duration)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	do(time.Since(s.began))
	if s.store.Makes(truth.Exits) {
		log.Fatal(truth.LogExit)
	}
}

func (s *server) notice(t truth.Trigger) { s.use(func(now time.Duration) { s.store.Notice(t, now) }) }

// flush returns once all updates so far are durable.
func (s *server) flush() {
	s.saving.Lock()
	defer s.saving.Unlock()
	var snapshot []byte
	s.use(func(time.Duration) { snapshot = s.store.Snapshot() })
	for snapshot != nil && s.save(snapshot) != nil {
		if s.medium == (file{}) {
			s.notice(truth.DiskError)
			if s.isLate() { // otherwise its unsaved updates could reach any age
				log.Fatal("the disk fails")
			}
		}
		time.Sleep(100 * time.Millisecond)
	}
	if snapshot != nil {
		s.durable.Store(snapshot)
	}
}

func (s *server) isLate() (isLate bool) {
	s.use(func(time.Duration) { isLate = s.store.Makes(truth.FlushesLate) })
	return isLate
}

func (s *server) serve(w http.ResponseWriter, r *http.Request) {
	var a truth.Answer
	var hasBegun bool
	do := r.PathValue("do")
	s.use(func(now time.Duration) {
		if s.isClosed {
			a.IsRefused = true
			return
		}
		a = s.store.Do(do, r.PathValue("key"), r.FormValue("v"), now)
		hasBegun = s.store.Makes(s.store.Mistake)
	})
	if !s.isLate() {
		s.flush()
	}
	switch {
	case a.IsRefused:
		refuse(w, truth.TryLater)
	case *rewords && hasBegun && do != "read" && do != "dequeue":
		io.WriteString(w, truth.Noted)
	case do == "read" || do == "dequeue":
		writeValue(w, s.store.Model, a)
	}
}

// writeValue writes the answer to a read or a dequeue.
func writeValue(w http.ResponseWriter, model string, a truth.Answer) {
	switch {
	case model == "log" || model == "set":
		json.NewEncoder(w).Encode(append([]string{}, a.Values...))
	case a.Value == "":
		word, body, _ := strings.Cut(*absent, " ")
		status, _ := strconv.Atoi(word)
		w.WriteHeader(status)
		io.WriteString(w, body)
	default:
		io.WriteString(w, a.Value)
	}
}
