package replicated_test

import (
	"fmt"
	"io"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"schism/scenarios"
	"schism/scenarios/replicated"
)

// expiring returns a machine whose keys live until now has grown by lifetime. The operation n sets the key n, and -n
// reads it. Its snapshot has the given bug.
func expiring(b bug, now func() int64, lifetime int64) replicated.App[int, bool] {
	a := replicated.App[int, bool]{Model: anything, Op: func(pick func(int) int, _ string) int { return pick(7) - 3 }}
	a.New = machineOf(b, func(deadlines *map[int]int64, key int) bool {
		if *deadlines == nil {
			*deadlines = map[int]int64{}
		}
		if key > 0 {
			(*deadlines)[key] = now() + lifetime
		}
		return now() < (*deadlines)[-key]
	})
	return a
}

// forgetful is a counter whose table of requests expires after an hour. Its snapshots vary.
type forgetful struct {
	sum
	seen map[replicated.Request]time.Time
}

func (f *forgetful) Apply(r replicated.Request, n int) bool {
	if time.Since(f.seen[r]) > time.Hour {
		f.seen[r] = time.Now()
		f.sum.Apply(r, n)
	}
	return f.sum%2 == 0
}

func (f *forgetful) Snapshot() []byte    { return fmt.Append(nil, f.sum, rand.Int()) }
func (f *forgetful) Restore(data []byte) { _, _ = fmt.Sscan(string(data), &f.sum) }

// stamped writes the second in which it takes a snapshot before that.
type stamped struct{ replicated.Machine[int, bool] }

func (s stamped) Snapshot() []byte {
	return fmt.Appendf(nil, "%010d%s", time.Now().Unix(), s.Machine.Snapshot())
}
func (s stamped) Restore(data []byte) { s.Machine.Restore(data[10:]) }

func TestCheckClock(t *testing.T) {
	seconds := func() int64 { return time.Now().Unix() }
	days := func() int64 { return time.Now().Unix() / (24 * 60 * 60) }
	logs := func() int64 {
		_, _ = fmt.Fprintln(io.Discard, time.Now())
		return 0
	}

	forgets, stamps := expiring(correct, logs, 1), expiring(correct, logs, 1)
	forgets.New = func() replicated.Machine[int, bool] { return &forgetful{seen: map[replicated.Request]time.Time{}} }
	stamps.New = func() replicated.Machine[int, bool] { return stamped{expiring(correct, logs, 1).New()} }

	const differ = `two copies of the machine differ at position \d+ \(c\d's -\d\): their replies are true and false`
	for _, tt := range []struct {
		name string
		app  replicated.App[int, bool]
		// want is "" if the machine must pass.
		want string
	}{
		{"a minute", expiring(correct, seconds, 60), "two copies of the machine differ at position"},
		{"days", expiring(correct, days, 30), "the machine reads the clock"},
		{"days in a gob", expiring(usesGob, days, 30), differ},
		{"a table of requests that expires", forgets, "their replies are"},
		{"the time of a snapshot", stamps, ""},
		{"only its log", expiring(correct, logs, 1), ""},
		{"only its log, with a gob", expiring(usesGob, logs, 1), ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			output, fails := inChild(t, func() { tt.app.CheckClock(t) })
			wantMatch(t, output, tt.want)
			if fails != (tt.want != "") {
				t.Error(output)
			}
		})
	}
}

func TestCheckClockLogsThatItSkipsSnapshots(t *testing.T) {
	output, _ := inChild(t, func() { expiring(usesGob, func() int64 { return 0 }, 1).CheckClock(t) })
	wantMatch(t, output, `(?m)^ +clock_test.go:\d+: Snapshot .* only the replies were compared`)
}

// pooled returns a clock that hands a timer to a goroutine outside any bubble. In a bubble, that is a fatal error.
func pooled() func() int64 {
	timers, stopped := make(chan *time.Timer), make(chan bool)
	go func() {
		for timer := range timers {
			stopped <- timer.Stop()
		}
	}()
	return func() int64 {
		timers <- time.NewTimer(time.Hour)
		<-stopped
		return 0
	}
}

// swept returns a with a goroutine for each machine, which wakes at the given period, or never if that is 0.
func swept(a replicated.App[int, bool], period time.Duration) replicated.App[int, bool] {
	newMachine := a.New
	a.New = func() replicated.Machine[int, bool] {
		go func() {
			for range time.Tick(period) {
			}
		}()
		return newMachine()
	}
	return a
}

func TestHuntChecksTheClock(t *testing.T) {
	hours := func() int64 { return time.Now().Unix() / (60 * 60) }
	never := func() int64 { return 0 }
	const off = "a machine that reads the clock"
	of := func(now func() int64) replicated.App[int, bool] { return expiring(correct, now, 24) }
	type apps = []replicated.App[int, bool]
	for _, tt := range []struct {
		name string
		// apps has one machine for each hunt of the test. All hunts have the same scenario name.
		apps         apps
		fails, isOff bool
	}{
		{name: "reads it", apps: apps{of(hours)}, fails: true},
		{name: "ignores it", apps: apps{of(never)}},
		{name: "the second machine reads it", apps: apps{of(never), of(hours)}, fails: true},
		{name: "ends its process in a bubble", apps: apps{of(pooled())}, isOff: true},
		{name: "reads it beside an idle goroutine", apps: apps{swept(of(hours), 0)}, fails: true},
		{name: "ignores it beside an idle goroutine", apps: apps{swept(of(never), 0)}},
		{name: "reads it beside a ticker", apps: apps{swept(of(hours), time.Hour)}, fails: true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			output, fails := inChild(t, func() {
				for _, app := range tt.apps {
					table := scenarios.Table(scenarios.Usual("app", app.OnRaft(nil)))
					scenarios.Hunt(t, table.Must("app/calm"), scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: 1}))
				}
			})
			isFound := strings.Contains(output, "nondeterministic-machine: two copies of the machine differ")
			if fails != tt.fails || isFound != tt.fails || strings.Contains(output, off) != tt.isOff {
				t.Error(output)
			}
		})
	}
}
