// Command claims takes jobs from Redis in a transaction, which WATCH aborts if another worker was faster.
package main

import (
	"flag"
	"log"
	"time"

	"github.com/gomodule/redigo/redis"
)

var (
	list     = flag.Bool("list", false, "keep the jobs in a list, and not in a sorted set")
	careless = flag.Bool("careless", false, "mistake: leave out WATCH")
)

func main() {
	flag.Parse()
	add := `'zadd', 'jobs', i, i`
	if *list {
		add = `'rpush', 'jobs', i`
	}
	fill := `if redis.call('setnx', 'filled', 1) == 1 then for i = 1, 300 do redis.call(` + add + `) end end`
	for range time.Tick(300 * time.Millisecond) {
		if c, err := redis.Dial("tcp", "redis:6379", redis.DialReadTimeout(time.Second)); err == nil {
			c.Do("EVAL", fill, 0)
			claim(c)
			c.Close()
		}
	}
}

// claim tries to take the first job. After an error of the connection, all later requests fail too.
func claim(c redis.Conn) {
	if !*careless {
		c.Do("WATCH", "jobs")
	}
	first := "ZRANGE"
	if *list {
		first = "LRANGE"
	}
	jobs, _ := redis.Strings(c.Do(first, "jobs", 0, 0))
	if len(jobs) == 0 {
		return
	}
	time.Sleep(700 * time.Millisecond)
	c.Do("MULTI")
	if *list {
		c.Do("LREM", "jobs", 1, jobs[0])
	} else {
		c.Do("ZREM", "jobs", jobs[0])
	}
	if _, err := redis.Values(c.Do("EXEC")); err == nil {
		log.Print("finished ", jobs[0])
	}
}
