package classics

import (
	"errors"
	"fmt"
	"strconv"
	"testing"
	"time"

	"pgregory.net/rapid"

	"schism/raft/kvapi"
	"schism/scenarios"
	"schism/scenarios/steps"
	"schism/sim"
	"schism/zab/zkapi"
)

// A client increments a counter by a read, and a write on the condition that the key is unchanged. Of two clients that
// have read the same value, only one succeeds. In etcd, a transaction compares the revision of the key's last change.
//
// It needs etcd's transactions.
func TestCounterByRevision(t *testing.T) {
	checkCounter(t, scenarios.Must("raft/kv/dense"), func(c *steps.Cluster) outcome {
		read, err := steps.Call[*kvapi.Output](c, "get n")
		if err != nil {
			return failed
		}
		c.Sleep(thinking)

		old := read.KVs[0]
		swap := fmt.Sprintf("txn {mod n = %d} then {put n %d} else {}", old.ModRevision, number(c, old.Value)+1)
		reply, err := steps.Call[*kvapi.Output](c, swap)
		if err == nil && !reply.Succeeded {
			return failed
		}
		return outcomeOf(err)
	})
}

// In ZooKeeper, the write names the version that the client has read. So even a stale read does no harm. ZooKeeper
// §2.2.
//
// It needs ZooKeeper's versions.
func TestCounterByVersion(t *testing.T) {
	checkCounter(t, scenarios.Must("zab/zk/dense"), func(c *steps.Cluster) outcome {
		old, err := steps.Call[*zkapi.Output](c, "get /n")
		if err != nil {
			return failed
		}
		c.Sleep(thinking)

		_, err = c.Do(fmt.Sprintf("set /n %d version %d", number(c, old.Data)+1, old.Stat.Version))
		return outcomeOf(err)
	})
}

// thinking is the time between a read and its write, in which a fault or the other client may interfere.
const thinking = time.Second

// outcome is the result of one increment.
type outcome int

const (
	failed outcome = iota
	done
	inDoubt
)

// unanswered is the outcome of a write without an answer. A recipe that takes it for a failure is wrong, since the
// fault may have come between the write and its reply. bugs_test.go plants that bug.
var unanswered = inDoubt

func outcomeOf(err error) outcome {
	switch {
	case err == nil:
		return done
	case errors.Is(err, steps.ErrUnknown):
		return unanswered
	}
	return failed
}

// checkCounter lets two clients increment the key n under the faults of s. In the end, the counter must have each
// increment that is done, and none that has failed.
func checkCounter(t *testing.T, s *scenarios.Scenario, increment func(*steps.Cluster) outcome) {
	steps.Check(t, s.WithServers(3), func(t *rapid.T, c *steps.Cluster) {
		write(c, "n", "0")
		c.StartFaults()

		counts := map[outcome]int{}
		client := func() {
			for range rapid.IntRange(0, 8).Draw(t, "increments") {
				result := increment(c)
				counts[result]++
			}
		}
		wait := c.Go(client)
		client()
		wait()

		if n := latest(c.By(sim.Client(1))); n < counts[done] || n > counts[done]+counts[inDoubt] {
			t.Fatalf("the counter is %d, with %d done and %d in doubt", n, counts[done], counts[inDoubt])
		}
	})
}

// latest returns the counter. In ZooKeeper, only a write of the same client ensures that a read is not stale.
func latest(c *steps.Cluster) int {
	for ; ; c.Sleep(time.Second) {
		if c.Put("other", "1") != nil {
			continue
		}
		if value, err := c.Get("n"); err == nil {
			return number(c, value)
		}
	}
}

func number(c *steps.Cluster, text string) int {
	n, err := strconv.Atoi(text)
	c.Must(err)
	return n
}
