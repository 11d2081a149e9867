package main

import (
	"log"
	"net/http"
	"sync/atomic"
	"time"
)

// lastVote is the second of the last vote of n3. The tests restart no other server.
var lastVote atomic.Int64

func lacksQuorum() bool {
	return mode == "rounds" && time.Now().Unix() > lastVote.Load()+1 || stuckPipes.Load() == 2
}

// addRounds adds the mode "rounds", in which operations need a recent vote of each server. After a restart, a server
// catches up, and then forgets to vote. It still pings, replies to votes, and logs them.
func addRounds(isRestarted bool) {
	if mode != "rounds" {
		return
	}

	http.HandleFunc("GET /vote/{from}", func(_ http.ResponseWriter, r *http.Request) {
		log.Print("got a vote of ", r.PathValue("from"))
		if r.PathValue("from") == "n3" {
			lastVote.Store(time.Now().Unix())
		}
	})

	if isRestarted {
		check(send("GET", "/ping"))
		log.Print("caught up")
		return
	}
	go vote()
}

func vote() {
	for range time.Tick(500 * time.Millisecond) {
		for _, peer := range []string{"n1", "n2", "n3"} {
			if reply, err := client.Get("http://" + peer + ":8080/vote/" + name); err == nil {
				reply.Body.Close()
			}
		}
	}
}
