package main

import (
	"io"
	"os"
	"strings"
	"testing"
	"testing/synctest"
)

// The checks read the log, so it must have the commands of a client's script, and none of the copy's own.
func Example_logAroundACopy() {
	r := newRedis(os.Stdout)
	defer r.Close()
	check(r.Set("next", "7"))
	r.replicate()
	r.newSession(nil).answer([]string{"EVAL", "redis.call('incr', 'next')", "0"})
	r.replicate()
	// Output: INCR next
}

func TestWriteSurvivesAFailoverAfterWait(t *testing.T) {
	t.Chdir(t.TempDir())
	primary := newRedis(io.Discard)
	defer primary.Close()
	primary.replicas = 1
	check(primary.Set("before", "1"))
	reply := primary.newSession(nil).answer([]string{"WAIT", "1", "0"})
	check(primary.Set("after", "1"))
	next := newRedis(io.Discard)
	defer next.Close()
	next.restore()
	if reply.number() != 1 || !next.Exists("before") || next.Exists("after") {
		t.Errorf("WAIT has returned %s, and the replica has the keys %v", reply.text, next.Keys())
	}
}

func TestBlockedClientsAreServedInTurn(t *testing.T) {
	r := newRedis(io.Discard)
	defer r.Close()
	var clients []*session
	for range 3 {
		clients = append(clients, r.newSession(nil))
		clients[len(clients)-1].answer(strings.Fields("BLMOVE jobs taken LEFT LEFT 0"))
	}
	close(clients[0].gone)
	r.newSession(nil).answer(strings.Fields("RPUSH jobs a b"))
	r.serveWaiters()
	for i, want := range []string{"", "a", "b"} {
		if got := clients[i].awaitReply(nullArray); got.text != want {
			t.Errorf("the client %d gets %q, want %q", i, got.text, want)
		}
	}
}

func TestLimitsOfTheReplicaAreLogged(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, tt := range []struct {
		replicas      int
		request, want string
	}{{1, "SELECT 16", "OK"}, {0, "WAIT 1 0", "0"}, {1, "WAIT 2 0", "1"}} {
		synctest.Test(t, func(t *testing.T) { // it fails if the request blocks for ever
			var log strings.Builder
			r := newRedis(&log)
			defer r.Close()
			r.replicas = tt.replicas
			reply := r.newSession(nil).answer(strings.Fields(tt.request))
			if reply.text != tt.want || !strings.HasPrefix(log.String(), "unsupported ") {
				t.Errorf("%s: got %q with the log %q, want %q and a notice", tt.request, reply.text, &log, tt.want)
			}
		})
	}
}
