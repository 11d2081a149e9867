// Command objects serves the models of package services. The server n1 saves each update before it answers. The others
// copy its log once they have joined, and answer reads or refuse everything.
package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"schism/checker/model"
	"schism/scenarios/internal/clients/objects"
)

var (
	modelName  = flag.String("model", "kv", "the model")
	listen     = flag.String("listen", ":8080", "the address of the HTTP service")
	cert, key  = flag.String("cert", "", "a certificate for TLS"), flag.String("key", "", "its key")
	localReads = flag.Bool("local-reads", false, "answer reads at followers")
	needsJoin  = flag.Bool("needs-join", false, "give the log only to servers that have joined")
	join       = flag.Bool("join", false, "ask n1 to join, once")
	forgets    = flag.Bool("forgets", false, "do not save every third update")
	peers      = flag.String("peers", ":7000", "the address for the other servers")
	hoards     = flag.Bool("hoards", false, "save the updates that a follower refuses")
	welcomes   = flag.Bool("welcomes", false, "let followers accept a join, without any effect")
	wavers     = flag.Bool("wavers", false, "lose the role during each update of the first 2 s, and still do it")
	usurps     = flag.Bool("usurps", false, "let followers claim the role for a second")
	stays      = flag.Bool("stays", false, "refuse all requests after a disk error, and keep running")
	panics     = flag.Bool("panics", false, "let the leader panic after 5 s")
	database   = flag.String("database", "", "a host that each request must reach")

	name  = os.Getenv("HOSTNAME")
	start = time.Now()

	mu      sync.Mutex
	store   *objects.Store
	entries []model.Request
	file    *os.File
	broken  error
)

var errFollower = errors.New("not the leader")

func main() {
	flag.Parse()
	store = objects.New(*modelName)
	noteStart()
	if name == "n1" {
		recoverLog()
		log.Print("leads")
		if *panics {
			time.AfterFunc(5*time.Second, func() { panic("the leader has a bug") })
		}
		time.AfterFunc(time.Second, func() { log.Print("accepts members") })
	} else {
		go follow()
		if *usurps {
			time.AfterFunc(time.Second, func() { log.Print("leads") })
			time.AfterFunc(2*time.Second, func() { log.Print("follows") })
		}
	}
	go serveRedis()
	go func() { check(http.ListenAndServe(*peers, peerHandler())) }()
	if *cert != "" {
		check(http.ListenAndServeTLS(*listen, *cert, *key, clientHandler()))
	}
	check(http.ListenAndServe(*listen, clientHandler()))
}

// recoverLog replays the complete entries of the log, and saves them again: their sync may have failed.
func recoverLog() {
	data, _ := os.ReadFile("log")
	size := 0
	for line := range bytes.Lines(data) {
		var r model.Request
		if json.Unmarshal(line, &r) != nil || line[len(line)-1] != '\n' {
			break
		}
		size += len(line)
		replay(r)
	}
	var err error
	file, err = os.Create("new")
	check(err)
	_, err = file.Write(data[:size])
	check(errors.Join(err, file.Sync()))
	check(os.Rename("new", "log"))
	dir, err := os.Open(".")
	check(err)
	check(dir.Sync())
}

func replay(r model.Request) model.Reply {
	if entries = append(entries, r); r.Do == "join" {
		return model.Reply{}
	}
	return store.Apply(r)
}

func perform(r model.Request) (model.Reply, error) {
	mu.Lock()
	defer mu.Unlock()
	appends := slices.ContainsFunc(r.Txn, func(a model.Access) bool { return a.Write })
	reads := r.Do == "read" || r.Do == "txn" && !appends
	if *database != "" {
		if _, err := net.LookupHost(*database); err != nil {
			log.Printf("request=%s context=%s error=%q", r.Do, strings.Repeat("c", 400), err)
			return model.Reply{}, errors.New("internal error")
		}
	}
	switch {
	case broken != nil:
		return model.Reply{}, broken
	case name != "n1" && !(reads && *localReads):
		if *hoards {
			data, _ := os.ReadFile("refused")
			check(os.WriteFile("refused", append(data, r.Value+"\n"...), 0o644))
		}
		return model.Reply{}, errFollower
	case reads:
		return store.Apply(r), nil
	case *forgets && len(entries)%3 == 2:
		return replay(r), nil
	}
	if broken = errors.Join(json.NewEncoder(file).Encode(r), file.Sync()); broken != nil && *stays {
		log.Print("the store is closed")
		return model.Reply{}, broken
	}
	check(broken)
	if *wavers && time.Since(start) < 2*time.Second {
		replay(r)
		log.Print("follows")
		log.Print("leads")
		return model.Reply{}, errFollower
	}
	return replay(r), nil
}

func peerHandler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("POST /join", func(w http.ResponseWriter, r *http.Request) {
		if *welcomes && name != "n1" {
			return
		}
		if time.Since(start) < time.Second {
			http.Error(w, "not ready", http.StatusInternalServerError)
		} else if _, err := perform(model.Request{Do: "join", Key: r.FormValue("name")}); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
	mux.HandleFunc("GET /log", func(w http.ResponseWriter, r *http.Request) {
		lastHeard.Store(int64(time.Since(start)))
		mu.Lock()
		all := slices.Clone(entries)
		mu.Unlock()
		joined := func(e model.Request) bool { return e.Do == "join" && e.Key == r.FormValue("name") }
		if *needsJoin && !slices.ContainsFunc(all, joined) {
			http.Error(w, "no member", http.StatusForbidden)
			return
		}
		json.NewEncoder(w).Encode(all)
	})
	return mux
}

func follow() {
	client := &http.Client{Timeout: 2 * time.Second}
	if *join {
		response, err := client.Post("http://n1:7000/join?name="+name, "", nil)
		log.Print("asked to join: ", err == nil && response.StatusCode == http.StatusOK)
	}
	for ; ; time.Sleep(2 * time.Second) {
		response, err := client.Get("http://n1:7000/log?name=" + name)
		if err != nil {
			continue
		}
		body, _ := io.ReadAll(response.Body)
		response.Body.Close()
		var all []model.Request
		if json.Unmarshal(body, &all) == nil {
			mu.Lock()
			store, entries = objects.New(*modelName), nil
			for _, r := range all {
				replay(r)
			}
			mu.Unlock()
		}
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
