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
