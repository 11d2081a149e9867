package hunt

import (
	"context"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// sleeper is a subject whose runs take the given time.
type sleeper time.Duration

func (sleeper) Name() string                    { return "sleeper" }
func (sleeper) Preflight(context.Context) error { return nil }

func (s sleeper) NewRunner() Runner[int] {
	return func(context.Context, Job) (int, uint64) {
		time.Sleep(time.Duration(s))
		return 0, 1
	}
}

// timedHunt makes a hunt of a minute in virtual time, whose runs take 1.1 s. It returns the entries of its runs.
func timedHunt(t *testing.T, pause time.Duration, weights ...int) (entries []int, o Outcome) {
	h := Hunt[int]{Seeds: Seeds{First: 1, Step: 1, Count: 1000}, Workers: 1, Time: time.Minute, SharesTime: true}
	for _, weight := range weights {
		h.Entries = append(h.Entries, Entry[int]{Subject: sleeper(1100 * time.Millisecond), Weight: weight})
	}
	h.Decide = func(*Result[int]) Decision { return Continue }
	h.Count = func(r *Result[int]) { entries = append(entries, r.Entry) }
	h.Pause = func() func() {
		if len(entries) != 2 {
			return nil
		}
		return func() { time.Sleep(pause) }
	}
	synctest.Test(t, func(t *testing.T) { o = h.Run(t.Context()) })
	return entries, o
}

func TestPauseDoesNotCountAgainstTheTime(t *testing.T) {
	want, plain := timedHunt(t, 0, 1)
	got, paused := timedHunt(t, time.Hour, 1)
	if len(got) != len(want) || paused.Wall != plain.Wall || !paused.Interrupted {
		t.Errorf("%d runs in %v, and %d in %v without the pause", len(got), paused.Wall, len(want), plain.Wall)
	}
}

func TestLightEntriesRunLateButSurely(t *testing.T) {
	for _, light := range []int{2, 40} {
		entries, _ := timedHunt(t, 0, append(slices.Repeat([]int{1}, light), 500)...)
		for i := range light {
			if !slices.Contains(entries, i) || entries[0] != light {
				t.Fatalf("with %d light entries, the runs are %v", light, entries)
			}
		}
	}
}

// The quick runs of the heavy entry make the reserve for the others too small.
func TestTimeForOneRoundIsEnoughWithOvertime(t *testing.T) {
	for _, tt := range []struct {
		name        string
		hasOvertime bool
		limit       time.Duration
		runsAll     bool
	}{
		{"overtime", true, time.Minute, true},
		{"no overtime", false, time.Minute, false},
		{"too little time for one round", true, 30 * time.Second, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			h := Hunt[int]{Seeds: Seeds{First: 1, Step: 1, Count: 10000}, Workers: 1, Time: tt.limit,
				SharesTime: true, HasOvertime: tt.hasOvertime}
			h.Entries = append(slices.Repeat([]Entry[int]{{Subject: sleeper(5 * time.Second)}}, 10),
				Entry[int]{Subject: sleeper(100 * time.Millisecond), Weight: 5000})
			ran := map[int]bool{}
			h.Decide = func(*Result[int]) Decision { return Continue }
			h.Count = func(r *Result[int]) { ran[r.Entry] = true }

			var o Outcome
			synctest.Test(t, func(t *testing.T) { o = h.Run(t.Context()) })
			if (len(ran) == len(h.Entries)) != tt.runsAll || o.Wall > 2*tt.limit {
				t.Errorf("%d entries have run in %v", len(ran), o.Wall)
			}
		})
	}
}

// After the time limit, the context of the runs has ended already, and so no longer shows an interrupt.
func TestInterruptEndsTheOvertime(t *testing.T) {
	const run = 5 * time.Second
	h := Hunt[int]{Seeds: Seeds{First: 1, Step: 1, Count: 10000}, Workers: 1, Time: time.Minute, SharesTime: true,
		HasOvertime: true}
	h.Entries = append(slices.Repeat([]Entry[int]{{Subject: sleeper(run)}}, 10),
		Entry[int]{Subject: sleeper(100 * time.Millisecond), Weight: 5000})
	h.Decide = func(*Result[int]) Decision { return Continue }
	h.Count = func(*Result[int]) {}

	synctest.Test(t, func(t *testing.T) {
		whole := h.Run(t.Context())

		ctx, interrupt := context.WithCancel(t.Context())
		defer interrupt()
		at := h.Time + time.Second
		time.AfterFunc(at, interrupt)
		if o := h.Run(ctx); o.Wall > at+run || o.Wall >= whole.Wall || !o.Interrupted {
			t.Errorf("the hunt takes %v, and %v without the interrupt", o.Wall, whole.Wall)
		}
	})
}

func TestFinishDoesNotWaitForAPause(t *testing.T) {
	h, _ := huntOf(2, Entry[Decision]{Subject: &fake{}})
	h.Workers = 2
	began := make(chan struct{})
	paused := make(chan struct{})
	finished := make(chan struct{})
	// The second run is in flight when the first one begins the pause.
	h.Entries[0].Reseed = func(seed uint64) uint64 {
		if seed == 2 {
			close(began)
			<-paused
		}
		<-began
		return seed
	}
	h.Finish = func(r *Result[Decision]) {
		if r.Seed == 2 {
			close(finished)
		}
	}
	work := sync.OnceFunc(func() {
		close(paused)
		select {
		case <-finished:
		case <-time.After(time.Minute):
			t.Error("the second run has not finished during the pause")
		}
	})
	h.Pause = func() func() { return work }
	h.Run(t.Context())
}

func TestRowsAdvanceSeedBySeedWhileScenariosShareTheTime(t *testing.T) {
	h := Hunt[int]{Seeds: Seeds{First: 1, Step: 1, Count: 1000}, Workers: 2, Time: time.Minute, SharesTime: true}
	h.Entries = []Entry[int]{
		{Subject: sleeper(200 * time.Millisecond), RowOf: "a"},
		{Subject: sleeper(time.Second), RowOf: "a"},
		{Subject: sleeper(200 * time.Millisecond)},
	}
	var runs [3]int
	h.Decide = func(*Result[int]) Decision { return Continue }
	h.Count = func(r *Result[int]) { runs[r.Entry]++ }
	synctest.Test(t, func(t *testing.T) { h.Run(t.Context()) })
	if max(runs[0], runs[1])-min(runs[0], runs[1]) > 1 || runs[2] < 4*runs[1] {
		t.Errorf("the two rows and the other entry have had %v runs", runs)
	}
}
