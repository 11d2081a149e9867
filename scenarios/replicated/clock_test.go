package replicated_test

import (
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"pgregory.net/rapid"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/rapidtest"
	"schism/scenarios/replicated"
	"schism/scenarios/steps"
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

// idling returns a machine that notices an idle time of the given number of days.
func idling(days int) replicated.App[int, bool] {
	a := clockApp(never)
	a.New = machineOf(correct, func(last *int64, _ int) bool {
		today := time.Now().Unix() / (24 * 60 * 60)
		wasIdle := *last != 0 && today-*last >= int64(days)
		*last = today
		return wasIdle
	})
	inner := a.New
	a.New = func() replicated.Machine[int, bool] { return stateless{inner()} }
	return a
}

// stateless has empty snapshots, so only its replies show the clock.
type stateless struct{ replicated.Machine[int, bool] }

func (stateless) Snapshot() []byte { return nil }
func (stateless) Restore([]byte)   {}

func TestLeapGrowsAsFarAsTheTickersAllow(t *testing.T) {
	for _, tt := range []struct {
		ticker time.Duration
		days   int
		want   string
	}{
		{0, 20 * 365, "the machine reads the clock"},
		{time.Hour, 365, "the machine reads the clock"},
		{time.Hour, 500, "not tested: .* over 400 days"},
		{time.Minute, 40, "the machine reads the clock"},
		{time.Minute, 50, "not tested: .* over 45 days"},
		{2 * time.Second, 7, "not tested: .* over 1 day"},
	} {
		t.Run(fmt.Sprint(tt.ticker, " and ", tt.days, " days"), func(t *testing.T) {
			output, _ := inChild(t, func() { swept(idling(tt.days), tt.ticker).CheckClock(t) })
			wantMatch(t, output, tt.want)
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

// finalized returns a with a goroutine for each machine, which a finalizer stops, as in some caches.
func finalized(a replicated.App[int, bool]) replicated.App[int, bool] {
	type cache struct{ replicated.Machine[int, bool] }
	newMachine := a.New
	a.New = func() replicated.Machine[int, bool] {
		stop := make(chan bool)
		go func() { <-stop }()
		c := &cache{newMachine()}
		runtime.SetFinalizer(c, func(*cache) { stop <- true })
		return c
	}
	return a
}

// inBubble reports whether the clock is that of a new bubble.
func inBubble() bool { return time.Now().Year() == 2000 }

// waiting returns a clock that, in a bubble, waits forever on the result of channel.
func waiting(channel func() chan bool) func() int64 {
	return func() int64 {
		if inBubble() {
			<-channel()
		}
		return 0
	}
}

// lazy returns a clock that asks a goroutine, which its first call starts.
func lazy() func() int64 {
	start := sync.OnceValue(func() chan int64 {
		times := make(chan int64)
		go func() {
			for {
				times <- 0
			}
		}()
		return times
	})
	return func() int64 { return <-start() }
}

// seats frees a seat after 20 hours. Only the replies show that, and only after a leap of the clock.
type seats map[int]time.Time

func (s seats) Apply(_ replicated.Request, seat int) bool {
	isFree := time.Since(s[seat]) > 20*time.Hour
	s[seat] = time.Now()
	return isFree
}

func (s seats) Snapshot() []byte { return fmt.Append(nil, slices.Sorted(maps.Keys(s))) }

func (s seats) Restore(data []byte) {
	clear(s)
	for word := range strings.FieldsSeq(strings.Trim(string(data), "[]")) {
		seat, _ := strconv.Atoi(word)
		s[seat] = time.Now()
	}
}

func clockApp(now func() int64) replicated.App[int, bool] { return expiring(correct, now, 24) }

func hours() int64 { return time.Now().Unix() / (60 * 60) }
func never() int64 { return 0 }

var oneSeed = scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: 1})

const (
	clockFound  = "nondeterministic-machine: two copies of the machine differ"
	clockAdvice = `(?s).*App\.NoClockCheck turns that check off`
	clockOff    = "a machine that reads the clock"
)

func TestHuntChecksTheClock(t *testing.T) {
	hidden := clockApp(never)
	hidden.New = func() replicated.Machine[int, bool] { return seats{} }
	turnedOff := clockApp(pooled())
	turnedOff.NoClockCheck = true
	outside := make(chan bool)
	jittered := func() int64 {
		if inBubble() {
			return rand.Int64N(100)
		}
		return 0
	}

	type apps = []replicated.App[int, bool]
	for _, tt := range []struct {
		name string
		// apps has one machine for each hunt of the test. All hunts have the same scenario name.
		apps  apps
		fails bool
		// want is "" if the check must be complete.
		want string
		// hang is the value of SCHISM_HANG.
		hang string
	}{
		{name: "reads it", apps: apps{clockApp(hours)}, fails: true, want: clockFound},
		{name: "ignores it", apps: apps{clockApp(never)}},
		{name: "the second machine reads it", apps: apps{clockApp(never), clockApp(hours)}, fails: true,
			want: clockFound},
		{name: "reads it beside an idle goroutine", apps: apps{swept(clockApp(hours), 0)}, fails: true,
			want: clockFound},
		{name: "reads it beside a ticker", apps: apps{swept(hidden, time.Second)}, fails: true, want: clockFound},
		{name: "ignores it beside a ticker", apps: apps{swept(clockApp(never), time.Second)}, want: "over 1 day"},
		{name: "varies only under the other clock", apps: apps{clockApp(jittered)}, fails: true, want: clockFound},
		{name: "has a finalizer", apps: apps{finalized(clockApp(never))}},
		{name: "starts a global goroutine", apps: apps{clockApp(lazy())}},
		{name: "ends its process in a bubble", apps: apps{clockApp(pooled())}, fails: true,
			want: "the check of the clock for app/calm: the process ended" + clockAdvice},
		{name: "deadlocks in a bubble", apps: apps{clockApp(waiting(func() chan bool { return nil }))}, fails: true,
			want: "the check of the clock for app/calm has no verdict: deadlock" + clockAdvice},
		{name: "hangs in a bubble", apps: apps{clockApp(waiting(func() chan bool { return outside }))}, fails: true,
			want: "the check of the clock for app/calm has no verdict: it made no progress" + clockAdvice,
			hang: "200ms"},
		{name: "turned off", apps: apps{turnedOff}, want: clockOff + "..App.NoClockCheck is set"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Setenv("SCHISM_HANG", tt.hang)
			output, fails := inChild(t, func() {
				for _, app := range tt.apps {
					scenarios.Hunt(t, calm(app), oneSeed)
					runtime.GC() // for the finalizers
				}
			})
			wantMatch(t, output, tt.want)
			if fails != tt.fails || tt.want == "" && strings.Contains(output, clockOff) {
				t.Error(output)
			}
		})
	}
}

func TestEveryKindOfTestChecksTheClock(t *testing.T) {
	s := calm(clockApp(hours))
	for _, tt := range []struct {
		name string
		test func(*testing.T)
	}{
		{"Start", func(t *testing.T) { steps.Start(t, s) }},
		{"Run", func(t *testing.T) { steps.Run(t, s, func(*testing.T, *steps.Cluster) {}) }},
		{"Check", func(t *testing.T) { steps.Check(t, s, func(*rapid.T, *steps.Cluster) {}) }},
		{"rapidtest", func(t *testing.T) { rapidtest.CheckCases(t, s, rapidtest.Case(s)) }},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Setenv("SCHISM_RUNS", "1")
			t.Setenv("SCHISM_WATCH", "0")
			if output, fails := inChild(t, func() { tt.test(t) }); !fails || !strings.Contains(output, clockFound) {
				t.Error(output)
			}
		})
	}
}

// An object from a bubble may end the process long after the check.
func TestLaterEndOfTheProcessNamesTheCheck(t *testing.T) {
	output, _ := inChild(t, func() {
		var bubbled chan bool
		isChecked := false
		s := calm(clockApp(func() int64 {
			if inBubble() {
				bubbled = make(chan bool)
			} else if isChecked {
				close(bubbled)
			}
			return 0
		}))
		must(scenarios.Table{s}.Try(io.Discard))
		isChecked = true
		scenarios.Hunt(t, s, oneSeed)
	})
	wantMatch(t, output, "seed 1: the process ended"+clockAdvice)
}

// A test that closes its machines in a cleanup ends its process while no run is in flight.
func TestEndOfTheProcessAfterTheRunsNamesTheCheck(t *testing.T) {
	for _, tt := range []struct {
		name       string
		cleanUp    func(stop chan bool)
		namesCheck bool
	}{
		{"closes a channel", func(stop chan bool) { close(stop) }, true},
		{"panics", func(chan bool) { panic("unrelated") }, false},
		{"does nothing", func(chan bool) {}, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			output, _ := inChild(t, func() {
				app := clockApp(never)
				newMachine := app.New
				app.New = func() replicated.Machine[int, bool] {
					if stop := make(chan bool); inBubble() {
						t.Cleanup(func() { tt.cleanUp(stop) })
					}
					return newMachine()
				}
				scenarios.Hunt(t, calm(app), oneSeed)
			})
			if strings.Contains(output, "App.NoClockCheck turns that check off") != tt.namesCheck {
				t.Error(output)
			}
		})
	}
}

func TestCheckWithoutAResultWarns(t *testing.T) {
	s := calm(anyKey())
	warnings, err := s.System.Trial(s)
	must(err)
	wantMatch(t, warnings, "no result, since the machine is not deterministic")
	wantMatch(t, s.Run(1, scenarios.Options{}).ChecksOff, "no result, since the machine is not deterministic")
}

func TestRunThatMissesTheObstacleHasNoVerdict(t *testing.T) {
	late := anyKey()
	late.New = machineOf(correct, func(count *int, key int) int {
		*count++
		if *count > 50 {
			panic("too many entries")
		}
		return key
	})
	s := calm(late)
	c, err := scenarios.CaseOf(s, 1)
	must(err)
	c.Workload = c.Workload[:1]

	for _, want := range []checker.Verdict{checker.Valid, checker.Unknown} { // before and after the check
		r, err := c.Run(scenarios.Options{})
		must(err)
		if r.Verdict != want || want == checker.Unknown && !strings.Contains(r.Reasons(), "App.NoClockCheck") {
			t.Errorf("got %v, want %v: %s", r.Verdict, want, r.Reasons())
		}
		_, err = s.System.Trial(s)
		must(err)
	}
}

func TestThirtySystemsRunTheSetUpOnce(t *testing.T) {
	if os.Getenv("SET_UPS") == "" { // the children inherit the name
		t.Setenv("SET_UPS", filepath.Join(t.TempDir(), "log"))
	}
	output, fails := inChild(t, func() {
		log, err := os.OpenFile(os.Getenv("SET_UPS"), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
		must(err)
		defer log.Close()
		fmt.Fprint(log, "set-up, ")
		defer fmt.Fprint(log, "clean-up")

		for range 30 {
			scenarios.Hunt(t, calm(clockApp(never)).WithServers(1), oneSeed)
		}
	})
	log, err := os.ReadFile(os.Getenv("SET_UPS"))
	if fails || err != nil || string(log) != "set-up, clean-up" || strings.Contains(output, clockOff) {
		t.Errorf("the log has %q, %v\n%s", log, err, output)
	}
}
