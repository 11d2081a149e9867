package expense

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/sim"
)

var (
	handler = Call{"main.put", "example.org/kv/main.go", 10}
	loop    = Call{"main.loop", "example.org/kv/main.go", 20}
	hash    = Call{"example.org/lib.Hash", "example.org/lib@v1.0.0/hash.go", 30}
)

func samples(count int64, stack ...Call) []Sample {
	return []Sample{{Node: sim.Server(2), Count: count, Waited: 10 * time.Millisecond, Stack: stack}}
}

// scattered returns one sample each for 50 functions that the handler calls.
func scattered() (all []Sample) {
	for i := range 50 {
		all = append(all, samples(1, Call{"main.small", "example.org/kv/small.go", i}, handler)...)
	}
	return all
}

// textOf returns the notice about 2 s of CPU time with the given events.
func textOf(p Profile, kind EventKind, events int64, own time.Duration) string {
	n := notice{name: "kv/calm seed 7", Profile: p}
	n.from.CPU = map[sim.NodeID]time.Duration{sim.Server(1): time.Second}
	n.from.Events[Sync] = 1e6
	n.from.now = sim.Time(time.Second)
	n.to.CPU = map[sim.NodeID]time.Duration{sim.Server(1): 1200 * time.Millisecond,
		sim.Server(2): 1800*time.Millisecond - own}
	n.to.Own = own
	n.to.Events = n.from.Events
	n.to.Events[kind] += events
	n.to.now = sim.Time(5 * time.Second)
	_, advice := n.diagnose()
	return strings.Join(slices.Concat([]string{n.headline()}, n.details(), advice), "\n")
}

func TestNoticeNamesTheLargestCost(t *testing.T) {
	for _, tt := range []struct {
		profile Profile
		kind    EventKind
		events  int64
		own     time.Duration
		want    string
	}{
		{Profile{}, Message, 50_000, time.Second / 2, `\Akv/calm seed 7 has used 3s of CPU time for its first 5s of ` +
			`virtual time\nthe last 2s of CPU time, for 4s of virtual time, went to:\n +nodes +n2 1.3s, n1 200ms, ` +
			`the simulator 500ms\n +events +50000 at the programs: 100% messages\nsend fewer messages`},
		{Profile{Timers: samples(99, loop)}, Timer, 50_000, 0,
			`timers +100% .* main.go:20 \(main.loop\), after a median of 10ms\nlengthen .* main.go:20.*\z`},
		{Profile{Timers: samples(99, loop), CPU: slices.Concat(samples(60, hash, handler), samples(40))}, Timer, 99, 0,
			`lines +60% .* hash.go:30 \(lib.Hash\) below main.go:10 (?s:.*)\nmake the work at hash.go:30`},
		{Profile{CPU: slices.Concat(samples(30, hash, handler), samples(30, hash, loop))}, Timer, 99, 0,
			`100% .* hash.go:30 \(lib.Hash\)\n`},
		{Profile{Timers: []Sample{{Count: 99, Waited: 100_000, Stack: []Call{loop}}}}, Timer, 50_000, 0,
			`median of 100µs\nlengthen .* for it\z`},
		{Profile{CPU: scattered()}, Message, 99, 0, `lines +100% of the programs' samples in main.go:10 `},
		{Profile{CPU: samples(99)}, Connection, 50_000, 0, `no line .* stands out\nkeep connections open`},
		{Profile{CPU: samples(5, handler)}, Start, 9, 0, `starts of processes\nmake the program's start cheaper`},
		{Profile{Pollers: samples(9e6, hash, loop)}, Timer, 99, 0, `polling +9000000 .*\nif main.go:20 .* timer\z`},
		{Profile{Pollers: samples(999, loop)}, Message, 50_000, 0, `\nsend fewer messages`},
		{Profile{Goroutines: slices.Concat(samples(4000, loop), samples(9))}, Message, 99, 0,
			`goroutines n2 has 4009, of which 4000 have this stack:\n +main.go:20 \(main.loop\)\z`},
		{Profile{Goroutines: samples(46_000, hash, handler), CPU: samples(99, loop)}, Timer, 13, 0,
			`stack:\n +hash.go:30 .*\n +main.go:10 .*\nn2 may have run away.*\nProgram.Limits.Goroutines .*\z`},
		{Profile{Goroutines: samples(46_000, handler), LimitsGoroutines: true}, Timer, 13, 0, `that never end\z`},
		{Profile{HasOneServer: true}, Message, 50_000, 0, `messages\nuse fewer requests, and pause before a retry\z`},
		{Profile{}, Sync, 50_000, 0, `\nsync less often, .* flushes\z`},
		{Profile{}, Timer, 13, 0, `100% timers\z`},
		{Profile{}, Message, 99, 3 * time.Second / 2, `\nif the test has observers`},
		{Profile{FromFlags: true}, Message, 99, 3 * time.Second / 2, `\nlower --rate`},
		{Profile{FromFlags: true}, Message, 50_000, 0, `\nlower --rate`},
	} {
		if got := textOf(tt.profile, tt.kind, tt.events, tt.own); !regexp.MustCompile(tt.want).MatchString(got) {
			t.Errorf("got\n%s\nwant %#q", got, tt.want)
		}
	}
}

// fakeAccount logs the starts of profiles.
type fakeAccount struct {
	Account
	log *strings.Builder
}

func (a fakeAccount) StartProfile()     { a.log.WriteString("start\n") }
func (fakeAccount) EndProfile() Profile { return Profile{} }

// largeAccount belongs to a test whose size explains 20 s.
type largeAccount struct{ Account }

func (largeAccount) Limit() time.Duration    { return 0 }
func (largeAccount) Expected() time.Duration { return 20 * time.Second }

func TestExpectedCostDelaysOnlyTheDefaultNotice(t *testing.T) {
	for value, want := range map[string]time.Duration{"": 23 * time.Second, "1s": time.Second, "0": 0} {
		t.Setenv(noticeVariable, value)
		m := NewMeter("a run")
		m.open(largeAccount{})
		if m.due != want {
			t.Errorf("with %q, the notice is due after %v, want %v", value, m.due, want)
		}
	}
}

func TestEachExplanationIsPrintedOnceAndLongRunsAreNeverSilent(t *testing.T) {
	var log strings.Builder
	out := &output{w: &log, printed: map[topic]bool{}}
	run := func(limit time.Duration) string {
		log.Reset()
		m := &Meter{name: "a run", out: out, account: fakeAccount{log: &log}, first: defaultNotice, due: defaultNotice,
			limit: limit}
		for used := time.Second; ; used += time.Second / 2 {
			if reason := m.handle(reading{Usage: Usage{Own: used}}); reason != "" {
				log.WriteString(reason)
				break
			}
		}
		gist := regexp.MustCompile(`start\b|has used \S+|went to|sets; if the test`)
		return strings.Join(gist.FindAllString(log.String(), -1), ", ")
	}
	for _, tt := range []struct {
		limit time.Duration
		want  string
	}{
		{time.Second, "has used 1s"},
		{9 * time.Second, "start, has used 3s, went to, has used 9s, sets; if the test"},
		{50 * time.Second, "start, start, has used 21s, went to, start, has used 42s, has used 50s, " +
			"sets; if the test"},
	} {
		if got := run(tt.limit); got != tt.want {
			t.Errorf("with the limit %v: got %q, want %q", tt.limit, got, tt.want)
		}
	}
}

// fixedAccount has a constant usage.
type fixedAccount struct {
	Account
	usage Usage
}

func (a fixedAccount) Usage() Usage { return a.usage }

func TestRerunsCountOnceTowardsTheLimit(t *testing.T) {
	accountOf := func(programs, own time.Duration) Account {
		return fixedAccount{usage: Usage{CPU: map[sim.NodeID]time.Duration{sim.Server(1): programs}, Own: own}}
	}
	m := &Meter{account: accountOf(time.Second, 3*time.Second), limit: 12 * time.Second}
	m.StartRerun(nil)
	m.rerun.account = accountOf(4*time.Second, time.Second)
	m.EndRerun()
	if m.check() {
		t.Errorf("8s have reached the limit: %s", m.Reason())
	}
	m.read = time.Time{}
	m.StartRerun(nil)
	m.rerun.account = accountOf(4*time.Second, time.Second)
	n := notice{to: reading{Usage: m.usage()}}
	if got, want := n.nodes(), "n1 1s, the simulator 1s, reruns 10s"; got != want || !m.check() {
		t.Errorf("got %q and the reason %q, want %q and an abort", got, m.Reason(), want)
	}
	if cause, _ := n.diagnose(); cause != "reruns" {
		t.Errorf("got the cause %q", cause)
	}
}

func TestMalformedVariableIsAnError(t *testing.T) {
	for value, isValid := range map[string]bool{"": true, "0": true, "2m": true, "-1s": false, "soon": false} {
		t.Setenv(limitVariable, value)
		if err := CheckEnvironment(); (err == nil) != isValid {
			t.Errorf("%q: got %v", value, err)
		}
	}
}

func TestOnlyAnInterruptionAbortsARunAndOnlyAfterTheGrace(t *testing.T) {
	cancelled, cancel := context.WithCancel(t.Context())
	cancel()
	expired, cancel := context.WithTimeout(t.Context(), 0)
	defer cancel()
	for ctx, want := range map[context.Context]string{cancelled: "false true", expired: "false false"} {
		i := &interruption{ctx: ctx}
		atOnce := i.Observe(sim.View{}, nil) != nil
		i.noticed = time.Now().Add(-grace)
		if got := fmt.Sprint(atOnce, i.Observe(sim.View{}, nil) != nil); got != want {
			t.Errorf("%v: got %s, want %s", ctx.Err(), got, want)
		}
	}
}

func TestOptionalRunsEndWithTheirTime(t *testing.T) {
	cancelled, cancel := context.WithCancel(t.Context())
	cancel()
	expired, cancel := context.WithTimeout(t.Context(), 0)
	defer cancel()
	for _, test := range []struct {
		ctx               context.Context
		time              time.Duration
		mayRun, isAborted bool
	}{
		{t.Context(), 0, true, false},
		{t.Context(), time.Hour, true, false},
		{t.Context(), -1, false, false},
		{expired, time.Hour, true, true},
		{cancelled, 0, false, true},
	} {
		isAborted := AbortAtEnd(test.ctx).Observe(sim.View{}, nil) != nil
		if mayRun := Allow(test.ctx, test.time)(); mayRun != test.mayRun || isAborted != test.isAborted {
			t.Errorf("%v, %v: got %t and %t", test.ctx.Err(), test.time, mayRun, isAborted)
		}
	}
}
