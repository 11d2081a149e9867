// Command quorum is a correct replicated register: each update and each read goes to a majority of three stores.
// Each process has a store, which listens on port 7000, and serves clients on port 8080. Flags plant mistakes, and a
// comment that begins with "line:" marks a line for the tests.
package main

import (
	"flag"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"
)

var (
	stores   = flag.String("stores", "n1:7000,n2:7000,n3:7000", "the addresses of the stores")
	wait     = flag.Bool("wait", false, "open the clients' port only once a majority answers")
	serial   = flag.Bool("serial", false, "a mistake: ask the stores in turn, and wait for each")
	rounds   = flag.Bool("rounds", false, "a mistake: one loop sends all heartbeats, and each request needs a timely round")
	register = flag.Bool("register", false, "a mistake: after a restart, retry a request that only succeeds once")
	orders   = make(chan chan bool)
	client   = http.Client{Timeout: 20 * time.Second}
	mu       sync.Mutex
)

func main() {
	flag.Parse()
	fsync(".")
	go func() { log.Fatal(http.ListenAndServe(":7000", http.HandlerFunc(store))) }()
	for *wait && ask("ready", "") == "?" {
		time.Sleep(250 * time.Millisecond) // line: pause
	}
	for *register && post("localhost:7000", "register", "") == "?" {
		time.Sleep(250 * time.Millisecond) // line: register
	}
	if *rounds {
		go sendRounds()
	}
	log.Fatal(http.ListenAndServe(":8080", http.HandlerFunc(front)))
}

// sendRounds has no long wait, and moves between two lines.
func sendRounds() {
	impatient := http.Client{Timeout: 250 * time.Millisecond}
	for {
		isTimely := make(chan bool, 1)
		select {
		case isTimely = <-orders:
		case <-time.After(300 * time.Millisecond):
		}
		start := time.Now()
		for _, address := range strings.Split(*stores, ",") {
			if response, err := impatient.Get("http://" + address + "/beat"); err == nil { // line: heartbeat
				response.Body.Close()
			}
		}
		isTimely <- time.Since(start) < 200*time.Millisecond
	}
}

func isConfirmed() bool {
	isTimely := make(chan bool, 1)
	orders <- isTimely
	return <-isTimely
}

// store keeps the greater of its record and the offered one, and returns it. A record is a version and a value.
func store(w http.ResponseWriter, r *http.Request) {
	offered, err := io.ReadAll(r.Body)
	if err != nil {
		http.Error(w, "cut off", http.StatusBadRequest)
		return
	}
	if r.URL.Path == "/register" && os.Mkdir("registered", 0o755) != nil {
		http.Error(w, "is registered already", http.StatusConflict)
		return
	}
	mu.Lock()
	defer mu.Unlock()
	name := "key-" + r.URL.Path[1:]
	record, err := os.ReadFile(name)
	if !os.IsNotExist(err) {
		check(err)
	}
	if string(offered) > string(record) {
		record = offered
		check(os.WriteFile("new", record, 0o644))
		fsync("new")
		check(os.Rename("new", name))
		fsync(".")
	}
	w.Write(record)
}

func front(w http.ResponseWriter, r *http.Request) {
	key := r.URL.Path[1:]
	value, err := io.ReadAll(r.Body)
	record := ask(key, "")
	if err == nil && record != "?" && r.Method == "PUT" {
		version, _ := strconv.Atoi(record[:min(9, len(record))])
		record = fmt.Sprintf("%09d%s", version+1, value)
	}
	switch {
	case err != nil || *rounds && !isConfirmed() || record == "?" || ask(key, record) == "?":
		http.Error(w, "no majority", http.StatusServiceUnavailable)
	case record == "":
		http.NotFound(w, r)
	case r.Method == "GET":
		io.WriteString(w, record[9:])
	}
}

// ask offers a record to all stores, and returns the greatest record of a majority, or "?".
func ask(key, record string) (greatest string) {
	answers := make(chan string, 3)
	for _, address := range strings.Split(*stores, ",") {
		if *serial {
			answers <- post(address, key, record)
		} else {
			go func() { answers <- post(address, key, record) }()
		}
	}
	good := 0
	for range 3 {
		if answer := <-answers; answer != "?" {
			greatest = max(greatest, answer)
			if good++; good == 2 {
				return greatest
			}
		}
	}
	return "?"
}

func post(address, key, record string) string {
	response, err := client.Post("http://"+address+"/"+key, "", strings.NewReader(record)) // line: post
	if err != nil {
		return "?"
	}
	defer response.Body.Close()
	answer, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != http.StatusOK {
		return "?"
	}
	return string(answer)
}

func fsync(name string) {
	f, err := os.Open(name)
	check(err)
	defer f.Close()
	check(f.Sync())
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
