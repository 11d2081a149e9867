package checker

import (
	"math/rand/v2"
	"testing"
	"time"

	"schism/sim"
)

// TestObligationIsCountedOnce reviews an obligation from 10 s to 11 s, and then meets it.
func TestObligationIsCountedOnce(t *testing.T) {
	const during, before = sim.Time(10500 * time.Millisecond), sim.Time(9 * time.Second)
	loss, late := sim.Timeliness{Lossless: during}, sim.Timeliness{Timely: during, Lossless: during}
	for _, c := range []struct {
		name       string
		promise    promise
		timeliness sim.Timeliness
		took       time.Duration
		want       string
		violation  bool
	}{
		{"at the deadline", promise{}, late, time.Second, "1 met, 0 waived, 0 missed", false},
		{"after it", promise{}, sim.Timeliness{}, time.Second + 1, "0 met, 0 waived, 1 missed", true},
		{"an estimate", promise{mode: estimatedDeadlines}, sim.Timeliness{}, time.Hour,
			"0 met, 0 waived, 1 missed", false},
		{"a fault", promise{}, sim.Timeliness{Healthy: during}, time.Hour,
			"0 met, 1 waived (fault 1), 0 missed", false},
		{"late", promise{assumes: timely}, late, time.Hour, "0 met, 1 waived (late message 1), 0 missed", false},
		{"a tolerated loss", promise{assumes: timely}, loss, time.Hour, "0 met, 0 waived, 1 missed", true},
		{"a loss", promise{assumes: lossless}, loss, time.Hour, "0 met, 1 waived (lost message 1), 0 missed", false},
		{"an earlier loss", promise{assumes: lossless}, sim.Timeliness{Lossless: before}, time.Hour,
			"0 met, 0 waived, 1 missed", true},
		{"a loss in the margin", promise{assumes: lossless, margin: 2 * time.Second}, sim.Timeliness{Lossless: before},
			time.Hour, "0 met, 1 waived (lost message 1), 0 missed", false},
	} {
		v := newLiving(t)
		v.now, v.timeliness = sim.Time(10*time.Second), c.timeliness
		l := Ledger{adapt: asReplica, promises: []*promise{&c.promise}}
		o := obligation{promise: &c.promise, servers: AllServers, peers: 1, start: v.now,
			deadline: v.now.Add(time.Second)}
		l.begin(v, &o)
		v.now = v.now.Add(c.took)
		found := l.review(v, v.now, &o, func() string { return "late" })
		l.review(v, v.now, &o, func() string { return "again" })
		l.meet(&o)
		if got := l.Obligations()[0].String(); got != c.want || (found != nil) != c.violation {
			t.Errorf("%s: %s, violation %v; want %s", c.name, got, found, c.want)
		}
	}
}

// TestCoreIsTheLargestConnectedQuorum compares the search with a look at all sets of servers.
func TestCoreIsTheLargestConnectedQuorum(t *testing.T) {
	const n = 9
	random, quorum := rand.New(rand.NewPCG(1, 2)), MajorityOf(upTo(n)).Quorum
	for range 500 {
		var c core
		for range n {
			c.sound = append(c.sound, upTo(n))
		}
		for range random.IntN(20) {
			a, b := random.IntN(n), random.IntN(n)
			c.sound[a] &^= 1 << b
			c.sound[b] &^= 1 << a
		}
		want := 0
		for set := range upTo(n) + 1 {
			if quorum(set) && c.isWhole(set) {
				want = max(want, set.Len())
			}
		}
		if got := c.largest(quorum); got.Len() != want || !c.isWhole(got) {
			t.Fatalf("links %b: %v, want %d servers", c.sound, got, want)
		}
	}
}

// Each server lacks a link to one other, so no majority is connected. But only a look at many sets can show that.
func TestCoreRecordsThatItsSearchHasGivenUp(t *testing.T) {
	for n, want := range map[int]bool{24: false, 64: true} {
		var s Service
		for i := range n {
			s.core.sound = append(s.core.sound, upTo(n)&^(1<<(i^1)))
		}
		if got := s.core.largest(MajorityOf(upTo(n)).Quorum); got != 0 || s.MayHaveMissedQuorum() != want {
			t.Errorf("%d servers: the core %v, and MayHaveMissedQuorum is %v", n, got, !want)
		}
	}
}
