package copies

import (
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"testing"
	"time"

	"schism/checker"
	"schism/sim"
)

func TestValuesAreFoundInTheirEncodings(t *testing.T) {
	x := newValue("cas x 3.1 1.2")
	encode := func(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }
	for data, want := range map[string]bool{ // order: the cases are independent
		`{"x":"1.2"}`: true, "\x031.28\x01": true, hex.EncodeToString([]byte("x=1.2")): true,
		encode("1.2"): true, encode("x1.2;"): true, encode("x=1.2;"): true, "127.0.1.2 put 1.2": true,
		"127.0.1.2:80": false, `{"x":"3.1"}`: false, encode("x=1.3;"): false,
	} {
		if got := x.OccursIn([]byte(data)); got != want {
			t.Errorf("1.2 in %q: %v, want %v", data, got, want)
		}
	}
	if newValue("add x 7") != nil {
		t.Error("an operation without a unique value has one")
	}
}

func TestPromiseScalesToSmallerClusters(t *testing.T) {
	for _, tt := range []struct {
		promise                checker.Availability
		servers, largest, want int
	}{
		{checker.Availability{}, 5, 5, 0},
		{checker.Availability{MayBeDown: 2}, 5, 5, 2},
		{checker.Availability{MayBeDown: 2}, 3, 5, 1},
		{checker.Availability{MayBeDown: 2}, 3, 3, 2},
		{checker.Availability{MayBeDown: 1}, 1, 1, 0},
		{checker.Availability{BareQuorum: true}, 7, 7, 3},
	} {
		if got := MayBeDown(tt.promise, tt.servers, tt.largest); got != tt.want {
			t.Errorf("%+v: got %d", tt, got)
		}
	}
}

type text string

func (m text) Kind() string                 { return "Text" }
func (m text) String() string               { return string(m) }
func (m text) Fold(d sim.Digest) sim.Digest { return d }

// stage shows steps to a tracker of three servers, with the view of a world in which nothing happens.
type stage struct {
	*Tracker
	world *sim.World
	now   sim.Time
}

type idle struct{}

func (idle) Step(sim.Time, sim.Event, *sim.Effects) {}

func newStage() *stage {
	return &stage{Tracker: New(Config{Servers: 3, MayBeDown: 1, Needed: 2, Safe: Written}),
		world: sim.NewWorld(sim.Config{Servers: 3, Chooser: sim.NewSeeded(1), Limit: 1,
			NewServer: func(sim.NodeID) sim.Machine { return idle{} }})}
}

func (s *stage) step(n int, effects ...sim.Effect) {
	s.now = s.now.Add(time.Millisecond)
	_ = s.Observe(s.world.View(), &sim.StepInfo{At: s.now, Node: sim.Server(n), Event: &sim.Event{Kind: sim.Timeout},
		Effects: effects})
}

// write lets the servers store a value in order, and reports whether its acknowledgement raises a suspicion.
func (s *stage) write(value string, servers ...int) bool {
	s.Begin(sim.Client(1), "put x "+value)
	for _, n := range servers {
		s.step(n, sim.Effect{Kind: sim.EffectAppend, Data: []byte(value)})
	}
	return s.Acknowledge(sim.Client(1), sim.Server(1))
}

// minority returns the result of Minority at a new event.
func (s *stage) minority() string {
	s.world.Step()
	return fmt.Sprint(s.Minority(s.world.View()))
}

func TestLeaderIsTheFirstToStoreOrBroadcast(t *testing.T) {
	s := newStage()
	send := func(to int) sim.Effect { return sim.Effect{Kind: sim.EffectSend, To: sim.Server(to), Msg: text("1.1")} }
	s.Begin(sim.Client(1), "put x 1.1")
	s.step(1, send(2))
	if got := s.Leader(); got != 0 {
		t.Errorf("%s leads after a forwarded request", got)
	}
	s.step(2, send(1), send(3))
	s.step(3, sim.Effect{Kind: sim.EffectAppend, Data: []byte("1.1")})
	if got := s.Leader(); got != sim.Server(2) {
		t.Errorf("%s leads after a broadcast of n2", got)
	}
	s.write("1.2", 3, 1)
	if got := s.Leader(); got != sim.Server(3) || !s.Leads(sim.Server(2)) {
		t.Errorf("%s leads, want n3 beside n2, which has not heard of it", got)
	}
	s.write("1.3", 3, 2)
	if s.Leads(sim.Server(2)) {
		t.Error("n2 still leads after it has stored a value of n3")
	}
}

func TestMinorityLeavesTheWeakestServers(t *testing.T) {
	for _, tt := range []struct {
		name      string
		stored    []int
		isSuspect bool
		want      string
	}{
		{"the leader, and then another server", []int{2, 1, 3}, false, "[n2] [n1]"},
		{"the follower beside a silent one, and then the leader", []int{2, 3}, false, "[n3] [n2]"},
		{"the only holder", []int{3}, true, "[n3] [n3]"},
	} {
		s := newStage()
		if got := s.write("1.1", tt.stored...); got != tt.isSuspect {
			t.Errorf("%s: the suspicion is %v", tt.name, got)
		}
		if got := s.minority() + " " + s.minority(); got != tt.want {
			t.Errorf("%s: got %s, want %s", tt.name, got, tt.want)
		}
	}
}

func TestProvocationNeedNotComeFromAServer(t *testing.T) {
	s := newStage()
	for i := range 10 {
		s.write(fmt.Sprint("1.", i+1), 1, 2)
	}
	for _, from := range []sim.NodeID{0, sim.Server(9)} {
		ev := &sim.Event{Kind: sim.Receive, From: from, Msg: text("snapshot")}
		err := s.Observe(s.world.View(), &sim.StepInfo{At: s.now, Node: sim.Server(2), Event: ev})
		if err != nil || s.Leader() != sim.Server(1) {
			t.Errorf("from %v: the leader is %v, error %v", from, s.Leader(), err)
		}
	}
}

func TestOnlyAServerThatWasWatchedCanLackTheLatestValue(t *testing.T) {
	const n3 = 3
	store := func(s *stage, n int) { s.step(n, sim.Effect{Kind: sim.EffectAppend, Data: []byte("1.1")}) }
	failWrites := func(s *stage) {
		for i := range maxRecent {
			s.Begin(sim.Client(2), fmt.Sprint("put x 2.", i+1))
		}
	}
	for _, tt := range []struct {
		name string
		play func(*stage)
		want bool
	}{
		{"it never stores the value", func(s *stage) {
			s.write("1.1", 1, 2)
			failWrites(s)
		}, true},
		{"it stores the value after many failed writes", func(s *stage) {
			s.write("1.1", 1, 2)
			failWrites(s)
			store(s, n3)
		}, false},
		{"it stores the value while that waits for its answer", func(s *stage) {
			s.Begin(sim.Client(1), "put x 1.1")
			store(s, 1)
			failWrites(s)
			store(s, n3)
			s.Acknowledge(sim.Client(1), sim.Server(1))
		}, false},
		{"no server shows the value", func(s *stage) {
			s.write("3.1", 1, 2, n3)
			s.write("3.2", 1, 2, n3)
			s.write("1.1")
		}, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := newStage()
			tt.play(s)
			if _, got := s.StoppedStoring(sim.Server(n3)); got != tt.want {
				t.Errorf("got %t", got)
			}
		})
	}
}
