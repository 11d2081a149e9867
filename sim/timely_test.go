package sim_test

import (
	"testing"
	"time"

	"schism/sim"
)

// faultFunc is an action without a text form.
type faultFunc func(sim.Faults)

func (f faultFunc) Apply(to sim.Faults) { f(to) }
func (f faultFunc) String() string      { return "fault" }

// chatter returns a world of three servers and a client, in which n1 sends n2 a datagram every 10 ms for a second. The
// faults happen at 100 ms, 200 ms and so on.
func chatter(peers sim.Link, faults ...faultFunc) *sim.World {
	machine := func(id sim.NodeID) sim.Machine {
		return stepFunc(func(_ sim.Time, _ sim.Event, out *sim.Effects) {
			if id == n1 {
				out.Send(n2, &note{})
				out.SetTimer(0, ms(10), ms(10))
			}
		})
	}
	c := sim.Config{Servers: 3, Clients: 1, NewServer: machine, NewClient: machine, Chooser: sim.NewSeeded(1),
		Limit: at(1000), Peers: peers}
	for i, f := range faults {
		c.Faults = append(c.Faults, sim.Planned{When: sim.Trigger{After: ms(100) * time.Duration(i+1)}, Do: f})
	}
	return sim.NewWorld(c)
}

func TestTimeliness(t *testing.T) {
	third := sim.Server(3)
	cut, mend := func(f sim.Faults) { f.Cut(n1, n2) }, func(f sim.Faults) { f.Mend(n1, n2) }
	since := func(t sim.Time) sim.Timeliness { return sim.Timeliness{Healthy: t, Timely: t, Lossless: t} }
	for _, c := range []struct {
		name   string
		of     []sim.NodeID
		peers  sim.Link
		faults []faultFunc
		want   sim.Timeliness
	}{
		{name: "no fault"},
		{name: "an active cut", faults: []faultFunc{cut}, want: since(at(1000))},
		{name: "a cut that has ended", faults: []faultFunc{cut, mend, mend}, want: since(at(200))},
		{name: "a cut elsewhere", of: []sim.NodeID{n1, third}, faults: []faultFunc{cut}},
		{name: "a clog", faults: []faultFunc{func(f sim.Faults) { f.Clog(n2, n1, ms(50)) }}, want: since(at(150))},
		{name: "a restart", want: since(at(200)), faults: []faultFunc{
			func(f sim.Faults) { f.Crash(n2, sim.PowerLoss{}) }, func(f sim.Faults) { f.Restart(n2) }}},
		{name: "configured loss", peers: sim.Link{Loss: sim.Always}, want: sim.Timeliness{Lossless: at(1000)}},
		{name: "a frozen outsider", faults: []faultFunc{func(f sim.Faults) { f.Freeze(third, true) }},
			want: sim.Timeliness{Timely: at(1000), Lossless: at(1000)}},
		{name: "late messages of an outsider", of: []sim.NodeID{n2, third}, faults: []faultFunc{func(f sim.Faults) {
			f.AddRule(sim.Rule{From: n1, Action: sim.RuleDelay, Share: sim.Always, Delay: ms(500), Until: at(125)})
		}}, want: sim.Timeliness{Timely: at(620), Lossless: at(620)}},
	} {
		w := chatter(c.peers, c.faults...)
		if w.Run(); c.of == nil {
			c.of = []sim.NodeID{n1, n2}
		}
		if got := w.View().Timeliness(c.of...); got != c.want {
			t.Errorf("%s: %+v, want %+v", c.name, got, c.want)
		}
	}
}

func TestStableWorldHasNoNewFaultsAndNoLosses(t *testing.T) {
	w := chatter(sim.Link{Loss: 50 * sim.Percent}, func(f sim.Faults) { f.Cut(n1, n2) })
	w.Stabilize(sim.Server(3))
	if r := w.Run(); r.Dropped > 0 || r.Delivered == 0 || len(r.Applied) > 0 || !w.View().IsCut(sim.Server(3), n1) {
		t.Errorf("%d lost, %d delivered, faults %v", r.Dropped, r.Delivered, r.Applied)
	}
}

func TestStableWorldDropsLateDuplicates(t *testing.T) {
	w := chatter(sim.Link{}, func(f sim.Faults) {
		f.AddRule(sim.Rule{Action: sim.RuleDuplicate, Share: sim.Always, Delay: ms(500), Count: 3})
	})
	for w.View().Now() < at(200) && w.Step() {
	}
	w.Stabilize()
	if r := w.Run(); r.Dropped != 3 || w.View().Timeliness(n2).Timely != 0 {
		t.Errorf("%d dropped, a late message at %s", r.Dropped, w.View().Timeliness(n2).Timely)
	}
}

func TestStabilizeLiftsTheLimit(t *testing.T) {
	sleeper := stepFunc(func(_ sim.Time, ev sim.Event, out *sim.Effects) {
		if ev.Kind == sim.Start {
			out.SetTimer(0, ms(50), ms(50))
		}
	})
	for keep, end := range map[bool]sim.Time{false: at(10), true: at(50)} {
		w := sim.NewWorld(sim.Config{Servers: 1, NewServer: func(sim.NodeID) sim.Machine { return sleeper },
			Chooser: sim.NewSeeded(1), Limit: at(10), KeepBeyondLimit: keep})
		w.Step()
		w.Stabilize()
		if got := w.Run().End; got != end {
			t.Errorf("KeepBeyondLimit %v: the run ends at %s, want %s", keep, got, end)
		}
	}
}

func TestDelayedWorkOutlastsItsFaultButNotACrash(t *testing.T) {
	slowDisk := func(f sim.Faults) {
		f.SetDisk(n1, sim.DiskProfile{SyncMin: ms(500), SyncMax: ms(500)})
	}
	undo := func(f sim.Faults) {
		f.SetDisk(n1, f.DefaultDisk())
		f.SetTaskDelay(n1, 0, 0)
		f.SetStepDelay(n1, 0, 0)
	}
	tests := []struct {
		name  string
		work  func(*sim.Effects)
		fault func(sim.Faults)
	}{
		{"sync", func(out *sim.Effects) { out.Sync(1) }, slowDisk},
		{"task", func(out *sim.Effects) { out.Run(0) }, func(f sim.Faults) { f.SetTaskDelay(n1, ms(500), ms(500)) }},
		{"step", func(*sim.Effects) {}, func(f sim.Faults) { f.SetStepDelay(n1, ms(500), ms(500)) }},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			worker := stepFunc(func(_ sim.Time, ev sim.Event, out *sim.Effects) {
				if ev.Kind == sim.Start {
					test.work(out)
				}
			})
			timelySince := func(later ...sim.Planned) sim.Time {
				faults := append([]sim.Planned{plan(0, "delay", test.fault), plan(20, "undo", undo)}, later...)
				w := sim.NewWorld(sim.Config{Servers: 1, NewServer: func(sim.NodeID) sim.Machine { return worker },
					Chooser: sim.NewSeeded(1), StartAt: at(10), Limit: at(1000), Faults: faults})
				w.Run()
				return w.View().Timeliness(n1).Timely
			}

			if got := timelySince(); got != at(510) {
				t.Errorf("timely since %s, want the end of the work", got)
			}
			if got := timelySince(crashAt(30), restartAt(40)); got != at(40) {
				t.Errorf("timely since %s, want the restart", got)
			}
		})
	}
}
