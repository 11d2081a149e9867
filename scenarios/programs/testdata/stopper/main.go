// Stopper is a store and a queue with the Redis protocol. It saves its data only when it gets SIGTERM. Its argument
// selects a mistake, or is "correct" or "slow".
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"log"
	"maps"
	"net"
	"os"
	"os/signal"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

var (
	mode = os.Args[1]

	mu    sync.Mutex
	lists = map[string][]string{}
	// snapshots carries each new state to the goroutine that keeps the latest one.
	snapshots = make(chan []byte, 10000)
	latest    atomic.Value

	handlers sync.WaitGroup

	// compacted holds the lists as of the last compaction, and unreadable is a key whose reads fail.
	compacted  = map[string][]string{}
	unreadable string
)

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func execute(words []string) (reply string) {
	mu.Lock()
	defer mu.Unlock()

	key := words[1]
	switch list := lists[key]; {
	case words[0] == "SET":
		lists[key] = words[2:]
		reply = "+OK"
		if key == unreadable {
			unreadable = ""
		}
	case words[0] == "DEL":
		delete(lists, key)
		reply = fmt.Sprint(":", len(list))
	case words[0] == "COMPACT":
		if len(lists) > 0 || mode != "skips-empty" {
			compacted = lists
		}
		lists = maps.Clone(compacted)
		reply = "+OK"
	case key == unreadable:
		reply = "-ERR cannot read the record"
	case words[0] == "RPUSH":
		lists[key] = append(list, words[2])
		reply = fmt.Sprint(":", len(list)+1)
	case len(list) == 0:
		reply = "$-1"
	default:
		reply = fmt.Sprintf("$%d\r\n%s", len(list[0]), list[0])
		if words[0] == "LPOP" {
			lists[key] = list[1:]
		}
	}

	snapshot, err := json.Marshal(lists)
	must(err)
	snapshots <- snapshot
	return reply
}

func serve(conn net.Conn) {
	defer conn.Close()
	in := bufio.NewReader(conn)
	for {
		var count, length int
		if _, err := fmt.Fscanf(in, "*%d\n", &count); err != nil {
			return
		}
		words := make([]string, count)
		for i := range words {
			if _, err := fmt.Fscanf(in, "$%d\n%s\n", &length, &words[i]); err != nil {
				return
			}
		}
		fmt.Fprint(conn, execute(words), "\r\n")
	}
}

func accept(listener net.Listener) {
	for {
		conn, err := listener.Accept()
		if err != nil {
			return
		}
		handlers.Go(func() { serve(conn) })
	}
}

func main() {
	stop := make(chan os.Signal, 1)
	if mode != "no-handler" {
		signal.Notify(stop, syscall.SIGTERM)
	}
	if data, err := os.ReadFile("state"); err == nil {
		must(json.Unmarshal(data, &lists))
	}
	if mode == "unreadable" {
		for key := range lists {
			unreadable = max(unreadable, key)
		}
	}

	var keeper sync.WaitGroup
	keeper.Go(func() {
		for snapshot := range snapshots {
			latest.Store(snapshot)
		}
	})
	listener, err := net.Listen("tcp", ":6379")
	must(err)
	go accept(listener)

	<-stop
	if mode == "slow" { // requests are accepted meanwhile, but get no answer
		mu.Lock()
		time.Sleep(25 * time.Second)
		mu.Unlock()
	}
	listener.Close()
	switch mode {
	case "awaits-connections":
		handlers.Wait()
	case "deadlock":
		mu.Lock()
	}
	mu.Lock()
	close(snapshots)
	if mode != "drops-backlog" {
		keeper.Wait()
	}
	if snapshot, ok := latest.Load().([]byte); ok {
		must(os.WriteFile("state", snapshot, 0o644))
	}
}
