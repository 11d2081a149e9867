package paxos

import (
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios/examples/internal/planted"
	"schism/sim"
)

// asRaft presents proposals of a correct server as a Replica, whose assumptions they do not meet.
type asRaft struct {
	checker.Replica
	log             map[slot]proposal
	last, committed func() slot
}

func (r asRaft) LastPosition() slot      { return r.last() }
func (r asRaft) CommittedPosition() slot { return r.committed() }

func (r asRaft) EntryAt(n slot) (sim.Reign, sim.Digest, bool) {
	p, ok := r.log[n]
	return p.ballot, sim.Digest(0).MixString(p.command.String()), ok
}

// unguarded does not check the position that it is asked for.
type unguarded struct {
	checker.Replica
	log []sim.Digest
}

func (r unguarded) EntryAt(n slot) (sim.Reign, sim.Digest, bool) { return 0, r.log[n-1], true }

func TestUnsuitableReplicaIsExplained(t *testing.T) {
	for _, c := range []struct {
		name, violation, detail string
		view                    func(s *server) checker.Replica
	}{
		{"holes", checker.InvalidView, "has no entry at", func(s *server) checker.Replica {
			last := func() slot { return slot(len(s.accepted)) }
			return asRaft{checker.Plain(s), s.accepted, last, func() slot { return 0 }}
		}},
		{"chosen prefix", "commit-without-quorum", "use the view Decisions", func(s *server) checker.Replica {
			applied := func() slot { return s.applied }
			return asRaft{checker.Plain(s), s.chosen, applied, applied}
		}},
		{"panic", checker.InvalidView, "EntryAt(0) of the log 1…0 panics for n1", func(s *server) checker.Replica {
			return unguarded{checker.Plain(s), nil}
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			y := system()
			y.Replica = func(m sim.Machine) checker.Replica { return c.view(serverOf(m)) }
			y.Replies = func(_, _ any) (checker.Reply, bool) { return checker.Reply{}, false }
			if r := planted.Find(t, y, "calm", c.violation); !r.Seeded || !strings.Contains(r.Story(), c.detail) {
				t.Errorf("want the seed and %q:\n%s", c.detail, r.Story())
			}
		})
	}
}

func TestPanicOutsideViewsContinues(t *testing.T) {
	defer func() {
		if cause := recover(); cause != "judge" {
			t.Errorf("the panic is %v, want that of the judge", cause)
		}
	}()
	y := system()
	y.Judge = func([]sim.Op, checker.Budget) []checker.Report { panic("judge") }
	planted.Run(t, y, "")
}
