// Command redis serves miniredis for programs.RedisDependency. It adds the expiry of keys, a log of the commands, and a
// replica that lags, and has its own transactions, blocking and scripts. Where miniredis differs from the recorded
// answers of Redis, it corrects the reply or logs the request as unsupported.
package main

import (
	"flag"
	"fmt"
	"io"
	"log"
	"maps"
	"net"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/alicebob/miniredis/v2"
	"github.com/alicebob/miniredis/v2/server"
)

type redis struct {
	*miniredis.Miniredis
	server *server.Server
	log    io.Writer
	// connections counts the open connections.
	connections atomic.Int64
	// lastClient numbers the clients.
	lastClient atomic.Int64
	// replicas is 0 or 1.
	replicas int

	// turn is held for a whole request, since Redis runs one at a time. It guards the fields below.
	turn sync.Mutex
	// now is the time up to which keys have expired.
	now time.Time
	// locks holds the keys that were set only if absent, as locks are. Their expiry in database 0 is logged.
	locks map[string]bool
	// scripts maps the digest of a client's script to its code.
	scripts map[string]script
	// fieldOrders holds the fields of small hashes in the order of their creation. It may have deleted ones.
	fieldOrders map[key][]string
	// inspector is the session in which the stand-in reads keys for its own purposes.
	inspector *session
	// watches and waiters list the watched keys and the blocked requests of all clients, the oldest first.
	watches []*watch
	waiters []*waiter
	// deletedTops holds the last ID of each stream from which entries were deleted, since miniredis forgets that ID.
	deletedTops map[key]string
}

// key is the name of a key in one database.
type key struct {
	database int
	name     string
}

func main() {
	lag := flag.Duration("lag", 0, "the time between two copies for the next process; 0 is none")
	flag.Parse()
	r := newRedis(os.Stdout)
	if *lag > 0 {
		r.replicas = 1
	}
	r.restore()
	go func() {
		for range time.Tick(*lag) {
			r.turn.Lock()
			r.replicate()
			r.turn.Unlock()
		}
	}()
	listener, err := net.Listen("tcp", ":6379")
	check(err)
	for {
		c, err := listener.Accept()
		check(err)
		r.serve(c)
	}
}

func newRedis(log io.Writer) *redis {
	r := &redis{Miniredis: miniredis.NewMiniRedis(), log: log, now: time.Now(), locks: map[string]bool{},
		scripts: map[string]script{}, fieldOrders: map[key][]string{}, deletedTops: map[key]string{}}
	c, err := r.Dial() // starts miniredis without a listener
	check(err)
	check(c.Close())
	r.server = r.Server()
	r.inspector = r.newSession(nil)
	return r
}

// expire moves the clock of miniredis, which otherwise stands still.
func (r *redis) expire() {
	now := time.Now()
	elapsed := now.Sub(r.now)
	for _, key := range slices.Sorted(maps.Keys(r.locks)) {
		if left := r.TTL(key); left > 0 && left <= elapsed {
			fmt.Fprintf(r.log, "the key %q expired %v ago\n", key, (elapsed - left).Round(time.Millisecond))
			delete(r.locks, key)
		} else if left == 0 && !r.Exists(key) {
			delete(r.locks, key)
		}
	}
	r.FastForward(elapsed)
	r.now = now
	r.noticeExpiries()
	r.forgetDeletedStreams()
}

// logRequest logs a request before it runs.
func (r *redis) logRequest(request []string) {
	line, args := request[0], request[1:]
	if len(args) > 0 && strings.HasSuffix(line, "NX") || indexOf(args, "NX") >= 0 {
		r.locks[args[0]] = true
	}
	for _, arg := range args {
		line += " " + strings.ReplaceAll(arg[:min(len(arg), 80)], "\n", " ")
	}
	fmt.Fprintln(r.log, line)
}

// logUnsupported logs a feature that a client needs, and the stand-in lacks. Trial runs and hunts show these lines.
func (r *redis) logUnsupported(feature string) { fmt.Fprintln(r.log, "unsupported", feature) }

// refuse logs a feature as unsupported, and returns the error for the request that needs it.
func (r *redis) refuse(feature string) value {
	r.logUnsupported(feature)
	return failure("ERR the simulated Redis does not support " + feature)
}

func (r *redis) exists(k key) bool { return r.DB(k.database).Exists(k.name) }

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
