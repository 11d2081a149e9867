package classics

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"schism/scenarios/steps"
	"schism/sim"
)

// A leader that is cut off may append entries that it cannot commit. When it returns, the new leader's entries replace
// them. Raft §5.3, Figure 7; ZAB §IV.
//
// It needs State, and servers that do not propose a lost write again.
func TestRejoiningLeaderLosesItsEntries(t *testing.T) {
	onBoth(t, 3, func(t *testing.T, c *steps.Cluster) {
		old, followers := roles(c)
		c.CatchUp(followers...)
		p := c.State(old).Last + 1

		c.Fault("isolate leader")
		c.At(old).Put("started", "twice")
		orphan := c.State(old).At(p)
		if orphan.Position != p {
			t.Fatalf("the write is not in the log: %v", c.State(old))
		}

		next := c.Leader()
		c.Must(c.At(next).Put("y", "1"))
		c.Fault("heal")
		c.Until(func() bool { return c.State(old).At(p) != orphan })

		c.CatchUp(old)
		if diff := cmp.Diff(c.State(next).At(p), c.State(old).At(p)); diff != "" {
			t.Errorf("the logs differ (-leader +rejoined):\n%s", diff)
		}
		c.Want("started", "yes")
	})
}

// An entry of an earlier term is not committed by counting its copies. Here one is on three of five servers, and is
// overwritten nevertheless. The letters are those of Figure 8 in Raft §5.4.2.
//
// It needs State, PreVote, and a limit on the size of messages, here the setting small-messages.
func TestFigure8(t *testing.T) {
	on(t, cluster{raft, 5, "small-messages=true"}, func(t *testing.T, c *steps.Cluster) {
		s1, rest := roles(c)
		c.CatchUp(rest...)
		s2, s3, s4, s5 := rest[0], rest[1], rest[2], rest[3]
		p := c.State(s1).Last + 1

		c.Fault("split {%v %v} | rest", s1, s2) // (a) The entry reaches s2. It is large, so it always travels alone.
		c.Go(func() { c.At(s1).Put("started", strings.Repeat("2", 100)) })
		c.Until(func() bool { return c.State(s2).Last == p })
		entry := c.State(s2).At(p)
		c.Fault("crash %v", s1)

		elect(c, s5) // (b) s5 leads, and keeps its own entry to itself.
		c.Fault("isolate %v", s5)
		c.Sleep(50 * time.Millisecond)
		c.Fault("crash %v", s5)

		c.Fault("heal") // (c) s1 leads again, and copies only the old entry to s3.
		c.Fault("isolate %v", s4)
		c.Fault("restart %v", s1)
		elect(c, s1)
		c.Until(func() bool { return c.State(s3).At(p) == entry })
		c.Fault("cut %v -> %v", s1, s3)
		c.Sleep(50 * time.Millisecond)
		if c.State(s1).Committed >= p {
			t.Fatalf("the entry %v is committed by its three copies", entry)
		}

		c.Fault("crash %v", s1) // (d) s5 has the later term, wins, and overwrites the entry.
		c.Fault("heal")
		c.Fault("restart %v", s5)
		elect(c, s5)
		c.Until(func() bool { return c.State(s2).At(p).Term > entry.Term && c.State(s4).Committed >= p })
	})
}

// elect lets only the given server campaign, until it leads.
func elect(c *steps.Cluster, n sim.NodeID) {
	c.Fault("rule drop PreVote from %v to *", c.Others(n))
	c.Until(func() bool { return c.Leads(n) })
	c.Fault("clear rules")
}

// If the leader has discarded the entries that a follower lacks, it sends its snapshot in their place. Raft §7; ZAB's
// synchronization does the same.
//
// It needs State, and frequent snapshots, here the setting snapshot-every.
func TestFollowerCatchesUpByASnapshot(t *testing.T) {
	test := func(t *testing.T, c *steps.Cluster) {
		leader, followers := roles(c)
		c.CatchUp(followers...)
		behind := followers[0]
		next := c.State(behind).Last + 1

		c.Fault("crash %v", behind)
		for i := range 20 {
			c.Must(c.Put("x", strconv.Itoa(i)))
		}
		if state := c.State(leader); state.At(next).Position != 0 {
			t.Fatalf("the leader still has entry %d: %v", next, state)
		}

		c.Fault("restart %v", behind)
		last := c.State(leader).Last
		c.Until(func() bool { return c.State(behind).Applied >= last })
	}
	on(t, cluster{raft, 3, "snapshot-every=5"}, test)
	on(t, cluster{zab, 3, "snapshot-every=5"}, test)
}
