// Command hangs is a store in memory that stops working at its third write, in the way that its argument names. A
// comment that begins with "line:" marks a line for the tests. If the variable BUG is set, the command is a server of
// the package primary instead, which saves the tests a build.
package main

import (
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
	"time"

	"schism/scenarios/programs/testdata/hangs/primary"
)

var (
	bug = os.Args[1]

	mu, other sync.Mutex
	table     sync.RWMutex
	values    = map[string]string{}
	writes    int
	isBroken  bool

	jobs      = make(chan bool)
	terms     = make(chan int)
	never     = make(chan int)
	breakLoop = make(chan bool, 1)
)

// lock only wraps the mutex, so a report names its callers.
func lock() {
	mu.Lock() // line: noise
}

func put(w http.ResponseWriter, r *http.Request) {
	table.Lock()
	writes++
	isThird := writes == 3
	table.Unlock()
	if isThird {
		fail()
	}

	select { // line: offer
	case jobs <- isThird:
	case <-never:
	}

	lock() // line: queue
	defer mu.Unlock()
	if isBroken {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	values[r.PathValue("key")] = r.FormValue("v")
}

func get(w http.ResponseWriter, r *http.Request) {
	lock() // line: queue
	defer mu.Unlock()
	value, found := values[r.PathValue("key")]
	if !found {
		w.WriteHeader(http.StatusNotFound)
	}
	io.WriteString(w, value)
}

func fail() {
	switch bug {
	case "order":
		go func() {
			lock() // line: order-take
			time.Sleep(time.Millisecond)
			other.Lock() // line: order
		}()
		other.Lock()
		time.Sleep(time.Millisecond)
		lock() // line: order-second
	case "call", "crowd", "abandoned":
		abandonLocks()
		lock() // line: call-take
		go crowd()
		<-never // line: call
	case "full":
		lock()     // line: full-take
		terms <- 1 // line: full
	case "return":
		go func() {
			lock() // line: return
		}()
	case "again":
		forget()
	case "getter":
		lock()
		forget() // line: getter
	case "forgetful-loop":
		go func() {
			forget()
			<-never
		}()
	case "retry":
		lock() // line: retry
		for {
			time.Sleep(300 * time.Millisecond)
		}
	case "reader":
		table.RLock()
		time.Sleep(2 * time.Second)
		table.RLock() // line: reader
	case "exit", "send", "socket", "stubborn", "cond", "backoff", "campaign":
		lock()
		isBroken = true
		mu.Unlock()
		breakLoop <- true
	}
}

func forget() {
	lock() // line: again
}

func abandonLocks() {
	for i := 0; bug == "abandoned" && i < 5000; i++ {
		new(sync.Mutex).Lock()
	}
}

// crowd starts goroutines whose stacks fill more than a megabyte.
func crowd() {
	var descend func(depth int)
	descend = func(depth int) {
		if depth == 0 {
			lock()
		}
		descend(depth - 1)
	}
	for i := 0; bug == "crowd" && i < 1000; i++ {
		go descend(90)
		time.Sleep(2 * time.Millisecond)
	}
}

func serveJobs() {
	if bug == "pool" {
		return
	}
	for isThird := range jobs { // line: serve
		switch {
		case isThird && bug == "server-ends":
			return
		case isThird && bug == "server-waits":
			<-never // line: server-waits
		case isThird && bug == "server-sends":
			jobs <- false // line: server-sends
		}
	}
}

func loop() {
	<-breakLoop // line: exit
	time.Sleep(200 * time.Millisecond)
	switch bug {
	case "exit":
		return
	case "send":
		terms <- 1 // line: send
	case "cond":
		other.Lock()
		sync.NewCond(&other).Wait() // line: cond
	case "backoff":
		time.Sleep(time.Hour) // line: backoff
	case "campaign":
		for {
			<-time.After(300 * time.Millisecond) // line: campaign
		}
	case "socket":
		listener, _ := net.Listen("tcp", ":7000")
		defer listener.Close()
		conn, _ := net.Dial("tcp", "127.0.0.1:7000")
		conn.Write(make([]byte, 16<<20)) // line: socket
	}
	select {} // line: noise
}

// startHabit starts the further goroutines of a mode. Those of a late one are harmless, and its server fails by itself.
func startHabit() {
	if strings.HasPrefix(bug, "late-") {
		time.AfterFunc(2500*time.Millisecond, func() { isBroken = true })
	}
	for range 3 {
		go func() {
			for tokens := make(chan int, 1); bug == "late-tokens"; {
				time.Sleep(70 * time.Millisecond)
				tokens <- 1
			}
			for bug == "late-handover" {
				other.Lock()
				time.AfterFunc(7*time.Second, other.Unlock)
			}
			for bug == "late-turns" {
				other.Lock()
				time.Sleep(7 * time.Second)
				other.Unlock()
			}
			for bug == "pool" {
				<-jobs
				if writes >= 3 {
					<-never // line: pool
				}
			}
		}()
	}
}

// replay applies a long log. After a restart, that takes a second for each entry.
func replay() {
	lock()
	defer mu.Unlock()
	isRestart := os.Mkdir("started", 0o777) != nil
	for i := 1; i <= 500; i++ {
		log.Printf("applied %d: no-op", i)
		if isRestart {
			time.Sleep(time.Second)
		}
	}
}

// startNoise starts goroutines that end or wait for ever, and do no harm.
func startNoise() {
	go func() {}() // line: noise
	ids := make(chan int)
	for _, c := range []chan int{ids, make(chan int)} {
		go func() {
			for {
				c <- 1 // line: noise
			}
		}()
	}

	go func() {
		for range 6 {
			answer := make(chan int)
			go func() {
				time.Sleep(60 * time.Millisecond)
				answer <- 1 // line: noise
			}()
			select {
			case <-answer:
			case <-time.After(50 * time.Millisecond):
			}
			<-ids
		}
		<-never // line: noise
	}()
}

func main() {
	if os.Getenv("BUG") != "" {
		primary.Serve()
	}

	var loops sync.WaitGroup
	loops.Go(serveJobs)
	startHabit()
	loops.Go(loop)
	startNoise()
	for range 4 {
		time.Sleep(time.Microsecond)
		jobs <- false
	}

	if bug == "replay" {
		go replay()
	}

	http.HandleFunc("GET /{key}", get)
	http.HandleFunc("PUT /{key}", put)
	log.Fatal(http.ListenAndServe(":8080", nil)) // line: noise
}
