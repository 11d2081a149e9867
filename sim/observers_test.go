package sim

import (
	"slices"
	"testing"
	"time"
)

// metronome has a timeout each second, and a task after the second one.
type metronome struct{}

func (metronome) Step(now Time, ev Event, out *Effects) {
	if ev.Kind == TaskRun {
		return
	}
	if out.SetTimer(0, time.Second, time.Second); now == Time(2*time.Second) {
		out.Run(0)
	}
}

// subscriber records the numbers of the events that it sees.
type subscriber struct {
	topics Topics
	also   func(View, *StepInfo)
	seen   []uint64
}

func (s *subscriber) Observe(v View, st *StepInfo) error {
	v.Subscribe(s, s.topics)
	if s.seen = append(s.seen, st.Seq); s.also != nil {
		s.also(v, st)
	}
	return nil
}

func TestSubscriptions(t *testing.T) {
	every := []uint64{1, 2, 3, 4, 5, 6}
	commitsOnce := func(st *StepInfo) Topics { return TopicCommit * Topics(Bit(st.Seq == 5)) }
	for _, test := range []struct {
		name    string
		o       subscriber
		topics  func(*StepInfo) Topics
		wrapped bool
		before  int
		want    []uint64
	}{
		{name: "tasks", o: subscriber{topics: TopicTask}, want: []uint64{1, 4}},
		{name: "timers", o: subscriber{topics: TopicTimer}, want: []uint64{1, 2, 3, 5, 6}},
		{name: "reported changes", o: subscriber{topics: TopicCommit}, topics: commitsOnce, want: []uint64{1, 5}},
		{name: "unknown changes", o: subscriber{topics: TopicCommit}, want: every},
		{name: "wrapped", o: subscriber{topics: TopicTask}, wrapped: true, want: every},
		{name: "last subscriber", o: subscriber{topics: TopicTask}, before: maxSubscribers - 1, want: []uint64{1, 4}},
		{name: "too many", o: subscriber{topics: TopicTask}, before: maxSubscribers + 1, want: every},
		{name: "revisit", want: []uint64{1, 4, 5}, o: subscriber{topics: TopicTask, also: func(v View, st *StepInfo) {
			if st.Seq == 4 {
				v.Revisit(st.Node)
			}
		}}},
		{name: "revisit at", want: []uint64{1, 5, 6}, o: subscriber{topics: TopicDisk, also: func(v View, _ *StepInfo) {
			v.RevisitAt(Time(3 * time.Second))
		}}},
	} {
		c := Config{Servers: 1, NewServer: func(NodeID) Machine { return metronome{} }, Chooser: NewSeeded(1),
			Limit: Time(4 * time.Second), Topics: test.topics}
		for range test.before {
			c.Observers = append(c.Observers, &subscriber{topics: TopicDisk})
		}
		if c.Observers = append(c.Observers, &test.o); test.wrapped {
			c.Observers[0] = struct{ Observer }{&test.o}
		}
		if Run(c); !slices.Equal(test.o.seen, test.want) {
			t.Errorf("%s: the observer sees the events %v, want %v", test.name, test.o.seen, test.want)
		}
	}
}

func TestRevisitsOutsideOfAnObserverHaveNoEffect(t *testing.T) {
	w := NewWorld(Config{Servers: 1, NewServer: func(NodeID) Machine { return metronome{} }, Chooser: NewSeeded(1),
		Limit: Time(time.Second), Faults: []Planned{{When: Trigger{After: 5}, Do: acting(func(Faults) {})}}})
	w.View().RevisitAt(0)
	if r := w.Run(); r.Violation != nil {
		t.Error(r.Violation)
	}
}
