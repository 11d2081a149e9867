package promise

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/nemesis"
	"schism/sim"
)

// ticker takes a step each second. It exits when it gets the message "stop", and obeys "write", "sync" and "read".
type ticker struct{}

func (ticker) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	if ev.Msg == provocation("stop") {
		out.Exit("as ordered")
	} else if ev.Msg == provocation("write") {
		out.Append("log", []byte("entry"))
	} else if ev.Msg == provocation("sync") {
		out.Sync(1)
	} else if ev.Msg == provocation("read") {
		out.Read("log", 0, 1, 1)
	} else if ev.Msg == nil {
		out.SetTimer(1, time.Second, time.Second)
	}
}

type provocation string

func (provocation) Kind() string                 { return "Provocation" }
func (p provocation) String() string             { return string(p) }
func (provocation) Fold(d sim.Digest) sim.Digest { return d }

// observe records 10 s of a world with one client. The faults are separated by "; ".
func observe(t *testing.T, o *Outages, servers, dependencies int, faults string) {
	t.Helper()
	schedule, err := nemesis.ParseSchedule(strings.ReplaceAll(faults, "; ", "\n"))
	if err != nil {
		t.Fatal(err)
	}
	o.Unwrap = func(a sim.Action) sim.Action {
		if _, isLeftOut := a.(nemesis.Wipe); isLeftOut {
			return nil
		}
		return a
	}
	machine := func(sim.NodeID) sim.Machine { return ticker{} }
	sim.NewWorld(sim.Config{Servers: servers, Clients: 1, Dependencies: dependencies, Chooser: sim.NewSeeded(1),
		NewServer: machine, NewClient: machine, Limit: sim.Time(10 * time.Second), Faults: schedule.Planned(),
		Observers: []sim.Observer{o},
		Provoke: func(_ sim.View, n sim.NodeID, name string) (sim.NodeID, sim.Message, bool) {
			return n, provocation(name), true
		}}).Run()
}

func TestTroubleIsAnyFaultOfServersAndDependencies(t *testing.T) {
	for faults, want := range map[string]bool{
		"":                                     false,
		"2s pause n1":                          true,
		"2s pause d1":                          true,
		"2s disk n1 write-error 100%":          true,
		"2s cut n1 -> n2":                      true,
		"2s cut n1 -> d1":                      true,
		"2s cut d1 -> n2":                      true,
		"2s blackhole n1 -> d1":                true,
		"2s rule drop * from n1 to n2":         true,
		"2s links n1 -> n2 loss 100%":          true,
		"2s pause c1":                          false,
		"2s cut c1 -> n1":                      false,
		"2s cut n1 -> n2; 4s heal":             false,
		"2s clog n1 -> n2 for 1s":              false,
		"2s rule drop * from n1 to n2 for 1s":  false,
		"2s rule drop * from n1 to n1 for 10s": false,
	} {
		o := Outages{IsTimed: true}
		observe(t, &o, 2, 1, faults)
		if got := o.isTroubledAt(at("6").at); got != want || o.isTroubledAt(at("1").at) {
			t.Errorf("%q: the troubles are %v", faults, o.troubles)
		}
	}
}

func TestTroubleIsRecordedAsOneSpan(t *testing.T) {
	o := Outages{IsTimed: true}
	observe(t, &o, 2, 0, "2s pause n1; 3s pause n2; 5s resume all")
	// The first span lasts until all servers have started.
	if want := outagesOf("0-0 2-5").troubles; !slices.Equal(o.troubles, want) {
		t.Errorf("got %v, want %v", o.troubles, want)
	}
}

func TestRunBelongsToTheHarshestClassThatStruck(t *testing.T) {
	for _, tt := range []struct {
		faults    string
		isProgram bool
		class     Class
		crashes   int
	}{
		{"1s cut n1 -> n2; 2s heal", false, Network, 0},
		{"1s crash n1; 2s pause n2", false, Crashes, 1},
		{"1s crash d1", false, Crashes, 1},
		{"1s crash c1", false, Crashes, 0},
		{"2s before 1s crash n1", false, NoFaults, 0},
		{"1s before 2s crash n1 losing 50%", false, PowerLosses, 1},
		{"1s crash n1 midway losing 50%; 2s cut n1 -> n2", false, Network, 0},
		{"1s crash n1 midway losing 50%; 2s provoke n1 write", false, PowerLosses, 1},
		{"1s crash n1 midway losing 50%; 2500ms crash n2", false, Crashes, 1},
		{"1s stall goroutine n1 at none.go:1 for 1s then crash", true, NoFaults, 0},
		{"1s disk n1 sync-error 100%; 2s provoke n1 write; 3s crash n1 losing 50%", false, PowerLosses, 1},
		{"1s disk n1 sync-error 100%; 2s provoke n1 sync", false, DiskErrors, 0},
		{"1s disk n1 sync 1s..2s sync-error 100%", false, Pauses, 0},
		{"1s disk n1 write-error 100%; 2s provoke n2 write", false, Pauses, 0},
		{"1s disk d1 write-error 100%", false, NoFaults, 0},
		{"1s disk n1 write-error 100%; 2s provoke n1 write", false, DiskErrors, 0},
		{"1s disk n1 write-error 100%; 1s crash n1 midway; 2s provoke n1 write", false, DiskErrors, 1},
		{"1s disk n1 capacity 100; 2s provoke n1 write", false, Pauses, 0},
		{"1s disk n1 capacity 1; 2s provoke n1 write", false, DiskErrors, 0},
		{"1s fill disk n1 4000 in 1s", false, NoFaults, 0},
		{"1s fill disk n1 4000 in 1s; 3s provoke n1 write", false, DiskErrors, 0},
		{"1s disk n1 lying; 2s provoke n1 write", false, Pauses, 0},
		{"1s disk n1 lying; 2s provoke n1 sync", false, DiskErrors, 0},
		{"1s provoke n1 snapshot", false, Pauses, 0},
		{"1s provoke n1 sigterm", true, Crashes, 0},
		{"1s pause n1; 2s provoke n1 stop; 3s resume n1", false, Crashes, 1},
	} {
		o := Outages{IsProgram: tt.isProgram}
		observe(t, &o, 2, 1, tt.faults)
		if o.Struck != tt.class || len(o.crashes) != tt.crashes {
			t.Errorf("%q: %v with %d crashes, want %v with %d", tt.faults, o.Struck, len(o.crashes), tt.class,
				tt.crashes)
		}
	}
}

func TestFaultThatWasLeftOutHasNoClass(t *testing.T) {
	var o Outages
	observe(t, &o, 1, 0, "1s wipe n1")
	if o.Struck != NoFaults {
		t.Error(o.Struck)
	}
}

func TestServerIsAloneWithoutPeersAndDependencies(t *testing.T) {
	for size, want := range map[[2]int]bool{{1, 0}: true, {2, 0}: false, {1, 1}: false} {
		var o Outages
		observe(t, &o, size[0], size[1], "1s crash n1")
		if o.isAlone != want {
			t.Errorf("%d servers and %d dependencies: got %t", size[0], size[1], o.isAlone)
		}
	}
}

func TestLeastWindowIsAnAgeOfTheHistory(t *testing.T) {
	r := Run{Workload: &Workload{Model: "kv"}, Outages: outagesOf("3-5 10")}
	history := historyOf(t, "1-2 write x a; 6-7 write x b; 8 write x c -> failed; 11 read x")
	if got := fmt.Sprint(r.Ages(history)); got != "[3s 6s]" {
		t.Errorf("the ages are %s", got)
	}
	for needed, want := range map[time.Duration]time.Duration{
		0: 0, time.Second: 3 * time.Second, 4 * time.Second: 6 * time.Second, time.Minute: Forever,
	} {
		if got := r.LeastWindow(history, func(w time.Duration) bool { return w >= needed }); got != want {
			t.Errorf("if %v is needed: got %v, want %v", needed, got, want)
		}
	}
}
