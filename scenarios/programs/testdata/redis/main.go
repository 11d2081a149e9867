// Command redis serves miniredis for programs.RedisDependency. It adds the expiry of keys, a log of the commands, and a
// replica that lags. Where miniredis differs from the Redis in answers.txt, it corrects the reply or logs the request
// as unsupported.
package main

import (
	"flag"
	"fmt"
	"io"
	"log"
	"net"
	"os"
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
	// lastClient numbers the clients, and lastTask the functions of session.atomically, which tasks holds.
	lastClient, lastTask atomic.Int64
	tasks                sync.Map
	// digests maps the digest of a script to that of its corrected form.
	digests sync.Map
	// replicas is 0 or 1. copying is held while the replica catches up.
	replicas int
	copying  sync.Mutex
	// copier is the session of the script that copies the keys. Its commands stay out of the log.
	copier atomic.Value
	// locks holds the keys that were set only if absent, as locks are. Their expiry in database 0 is logged.
	locks sync.Map

	mu sync.Mutex
	// now is the time up to which keys have expired.
	now time.Time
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
			r.replicate()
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
	r := &redis{Miniredis: miniredis.NewMiniRedis(), log: log, now: time.Now()}
	c, err := r.Dial() // starts miniredis without a listener
	check(err)
	check(c.Close())
	r.server = r.Server()
	r.server.SetPreHook(r.intercept)
	return r
}

// expire moves the clock of miniredis, which otherwise stands still.
func (r *redis) expire() {
	r.mu.Lock()
	defer r.mu.Unlock()
	now := time.Now()
	elapsed := now.Sub(r.now)
	for key := range r.locks.Range {
		if left := r.TTL(key.(string)); left > 0 && left <= elapsed {
			fmt.Fprintf(r.log, "the key %q expired %v ago\n", key, (elapsed - left).Round(time.Millisecond))
			r.locks.Delete(key)
		}
	}
	r.FastForward(elapsed)
	r.now = now
}

// logRequest logs a request before it runs.
func (r *redis) logRequest(request []string) {
	line, args := request[0], request[1:]
	if len(args) > 0 && strings.HasSuffix(line, "NX") || indexOf(args, "NX") >= 0 {
		r.locks.Store(args[0], nil)
	}
	for _, arg := range args {
		line += " " + strings.ReplaceAll(arg[:min(len(arg), 80)], "\n", " ")
	}
	fmt.Fprintln(r.log, line)
}

// logUnsupported logs a feature that a client needs, and the stand-in lacks. Trial runs and hunts show these lines.
func (r *redis) logUnsupported(feature string) { fmt.Fprintln(r.log, "unsupported", feature) }

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
