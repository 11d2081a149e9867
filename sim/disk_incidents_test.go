package sim_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"schism/sim"
)

// rewind is an action that gives the disk of n1 back the files of an earlier time.
type rewind struct{ to sim.Time }

func (r rewind) Apply(f sim.Faults)         { f.RestoreDisk(n1, r.to) }
func (r rewind) String() string             { return "rewind to " + r.to.String() }
func (r rewind) DiskTime() (sim.Time, bool) { return r.to, true }

// crashAt and restartAt are faults of n1.
func crashAt(millis int) sim.Planned {
	return plan(millis, "crash", func(f sim.Faults) { f.Crash(n1, sim.PowerLoss{}) })
}

func restartAt(millis int) sim.Planned {
	return plan(millis, "restart", func(f sim.Faults) { f.Restart(n1) })
}

func TestRestoredDiskHasTheFilesOfTheEarlierTime(t *testing.T) {
	back := sim.Planned{When: sim.Trigger{After: ms(21)}, Do: rewind{at(2) + 1}}
	steps := []func(*sim.Effects){appendTo("log", "a"), appendTo("log", "b"), syncWith(1), appendTo("log", "c"),
		func(out *sim.Effects) { out.Remove("log") }, appendTo("new", "d"), syncWith(2)}
	d, _ := run(t, sim.Config{Servers: 1, Disk: slowSync, Faults: []sim.Planned{crashAt(20), back, restartAt(22),
		plan(30, "crash", func(f sim.Faults) { f.Crash(n1, powerLoss) }), restartAt(31)}}, writer(steps...))
	// The restored files are durable, although they were not when they were copied.
	d.want(t, "12 Synced 1", "22 n1 has log: ab", "31 n1 has log: ab")
	d, _ = run(t, sim.Config{Servers: 1, Disk: slowSync, Faults: []sim.Planned{back, crashAt(40), restartAt(41)}},
		writer(steps...))
	d.want(t, "12 Synced 1", "22 Synced 2", "41 n1 has new: d") // a running server keeps its disk
}

func TestRestoredDiskStaysIndependentOfItsCopy(t *testing.T) {
	again := func(millis int) sim.Planned {
		return sim.Planned{When: sim.Trigger{After: ms(millis)}, Do: rewind{at(1)}}
	}
	d, _ := run(t, sim.Config{Servers: 1, Faults: []sim.Planned{crashAt(10), again(11), restartAt(12),
		crashAt(20), again(21), restartAt(22)}},
		func(d *diary, id sim.NodeID, _ sim.Time, ev sim.Event, out *sim.Effects) {
			if ev.Kind == sim.Start {
				data, _ := ev.Disk.ReadFile("log")
				d.add("%s", data)
				out.Append("log", fmt.Appendf(nil, "+%d", len(data)))
			}
		})
	d.want(t, "0 ", "12 +0", "22 +0")
}

func TestStalledDiskEndsItsSyncsWhenItRecovers(t *testing.T) {
	stall := plan(5, "stall", func(f sim.Faults) { f.SetDisk(n1, sim.DiskProfile{Stalled: true}) })
	resume := plan(100, "resume", func(f sim.Faults) { f.SetDisk(n1, f.DefaultDisk()) })
	steps := []func(*sim.Effects){appendTo("log", "a"), sendSafe(1), syncWith(1), appendTo("log", "b"), syncWith(2)}
	d, _ := run(t, sim.Config{Servers: 2, Disk: slowSync, Faults: []sim.Planned{stall, resume}}, writer(steps...))
	d.want(t, "100 Synced 1", "100 n2 got 1", "110 Synced 2")
	d, _ = run(t, sim.Config{Servers: 2, Disk: slowSync, Faults: []sim.Planned{stall,
		plan(50, "crash", func(f sim.Faults) { f.Crash(n1, powerLoss) }), restartAt(60), resume}}, writer(steps...))
	d.want(t) // what the disk had not finished is lost
}

// everyTenMillis ticks every 10 ms, and appends and syncs at the ticks at the given milliseconds.
func everyTenMillis(syncAt ...int) func(*diary, sim.NodeID, sim.Time, sim.Event, *sim.Effects) {
	return func(d *diary, id sim.NodeID, now sim.Time, ev sim.Event, out *sim.Effects) {
		if ev.Kind == sim.Timeout {
			d.add("tick")
		} else if ev.Kind != sim.Start {
			d.add("%s", ev)
			return
		}
		for _, millis := range syncAt {
			if now == at(millis) {
				out.Append("log", []byte("x"))
				out.Sync(sim.Token(millis))
			}
		}
		if now < at(60) {
			out.SetTimer(1, 10*time.Millisecond, 10*time.Millisecond)
		}
	}
}

func TestSyncBlocksTheProcessOnlyIfTheDiskSaysSo(t *testing.T) {
	slow := sim.DiskProfile{SyncMin: ms(25), SyncMax: ms(25)}
	d, _ := run(t, sim.Config{Servers: 1, Disk: slow}, everyTenMillis(10))
	d.want(t, "10 tick", "20 tick", "30 tick", "35 Synced 10", "40 tick", "50 tick", "60 tick")
	slow.SyncBlocks = true
	d, _ = run(t, sim.Config{Servers: 1, Disk: slow}, everyTenMillis(10))
	d.want(t, "10 tick", "35 Synced 10", "35 tick", "45 tick", "55 tick", "65 tick")
}

func TestStalledDiskBlocksTheProcessUntilItRecovers(t *testing.T) {
	both := sim.DiskProfile{Stalled: true, SyncBlocks: true}
	resume := func(millis int) sim.Planned {
		return plan(millis, "resume", func(f sim.Faults) { f.SetDisk(n1, f.DefaultDisk()) })
	}
	slow := sim.DiskProfile{SyncMin: ms(5), SyncMax: ms(5)}
	for name, faults := range map[string][]sim.Planned{
		"before the sync": {plan(8, "stall", func(f sim.Faults) { f.SetDisk(n1, both) }), resume(55)},
		"during the sync": {plan(12, "stall", func(f sim.Faults) { f.SetDisk(n1, both) }), resume(55)},
		"and a pause": {plan(12, "stall", func(f sim.Faults) { f.SetDisk(n1, both) }),
			plan(14, "pause", func(f sim.Faults) { f.Pause(n1) }), resume(40),
			plan(55, "wake", func(f sim.Faults) { f.Resume(n1) })},
		"after a pause": {plan(12, "pause", func(f sim.Faults) { f.Pause(n1) }),
			plan(18, "stall", func(f sim.Faults) { f.SetDisk(n1, both) }),
			plan(20, "wake", func(f sim.Faults) { f.Resume(n1) }), resume(55)},
	} {
		d, _ := run(t, sim.Config{Servers: 1, Disk: slow, Faults: faults}, everyTenMillis(10))
		if len(d.lines) < 3 || d.lines[0] != "10 tick" || d.lines[1] != "55 Synced 10" || d.lines[2] != "55 tick" {
			t.Errorf("%s: %q, want nothing between 10 ms and 55 ms", name, d.lines)
		}
	}
}

func TestFilesCanBeLostAndCut(t *testing.T) {
	for _, c := range []struct {
		name string
		do   func(sim.Faults)
		want []string
	}{
		{"one file", func(f sim.Faults) { f.LoseFile(n1, "log-1") }, []string{"log-2: two", "mark: m"}},
		{"the newest of several", func(f sim.Faults) { f.LoseFile(n1, "log-*") }, []string{"log-1: one", "mark: m"}},
		{"no such file", func(f sim.Faults) { f.LoseFile(n1, "log") },
			[]string{"log-1: one", "log-2: two", "mark: m"}},
		{"cut", func(f sim.Faults) { f.CutFile(n1, "log-*", 2) }, []string{"log-1: one", "log-2: t", "mark: m"}},
		{"cut to nothing", func(f sim.Faults) { f.CutFile(n1, "mark", 9) },
			[]string{"log-1: one", "log-2: two", "mark: "}},
	} {
		lose := plan(11, "lose", func(f sim.Faults) { c.do(f) })
		d, _ := run(t, sim.Config{Servers: 1, Faults: []sim.Planned{crashAt(10), lose, restartAt(12)}},
			writer(appendTo("log-1", "one"), appendTo("log-2", "two"), appendTo("mark", "m"), syncWith(1)))
		want := []string{"3 Synced 1"}
		for _, line := range c.want {
			want = append(want, "12 n1 has "+line)
		}
		t.Run(c.name, func(t *testing.T) { d.want(t, want...) })
	}
}

func TestCutDialsHitNewChannelsOnly(t *testing.T) {
	d, _ := run(t, sim.Config{Servers: 2, Peers: everyMessageTakes(ms(1)), Faults: []sim.Planned{
		plan(5, "firewall", func(f sim.Faults) { f.CutDials(n1, n2) }),
		plan(2000, "mend", func(f sim.Faults) { f.Mend(n1, n2) }),
	}}, func(d *diary, id sim.NodeID, now sim.Time, ev sim.Event, out *sim.Effects) {
		switch {
		case id == n2 && ev.Kind == sim.Receive:
			d.add("n2 got %s", ev.Msg)
		case id == n2:
		case ev.Kind == sim.Start:
			out.Dial(n2, 1)
			out.SetTimer(0, ms(10), ms(10))
			out.SetTimer(1, ms(2000), ms(2000))
		case ev.Kind == sim.Timeout && ev.Timer == 0:
			out.SendOn(1, &note{1})
			out.Send(n2, &note{2})
			out.Dial(n2, 2)
		case ev.Kind == sim.Timeout:
			out.Dial(n2, 3)
		default:
			d.add("%s, token %d", ev.Kind, ev.Token)
		}
	})
	d.want(t, "2 Opened, token 1", "11 n2 got 1", "11 n2 got 2", "1010 Closed, token 2", "2002 Opened, token 3")
}

// TestDisksFillUp: others take the room evenly, and files that the node removes make room again.
func TestDisksFillUp(t *testing.T) {
	fill := plan(5, "fill", func(f sim.Faults) { f.SetDisk(n1, sim.DiskProfile{Free: 100, FullIn: ms(100)}) })
	reset := plan(155, "reset", func(f sim.Faults) { f.SetDisk(n1, f.DefaultDisk()) })
	d, _ := run(t, sim.Config{Servers: 1, Faults: []sim.Planned{fill, reset}},
		func(d *diary, _ sim.NodeID, _ sim.Time, ev sim.Event, out *sim.Effects) {
			switch ev.Kind {
			case sim.Start:
				out.Append("old", make([]byte, 80))
				for i, at := range []int{15, 65, 125, 135, 145, 150, 165} {
					out.SetTimer(sim.TimerID(i), ms(at), ms(at))
				}
			case sim.Timeout:
				if ev.Timer == 3 {
					out.Remove("old")
				}
				out.Append("new", make([]byte, 20))
			case sim.WriteFailed:
				d.add("%v", ev.Err)
			}
		})
	d.want(t, "125 append new: no space left on device", "150 append new: no space left on device")
}

func TestDamageCanHitOneFile(t *testing.T) {
	for pattern, want := range map[string]string{"log-*": "log-2", "log-1": "log-1", "none": ""} {
		rot := plan(11, "rot", func(f sim.Faults) { f.(sim.Control).InFile(pattern).Rot(n1, 9) })
		d, _ := run(t, sim.Config{Servers: 1, Faults: []sim.Planned{crashAt(10), rot, restartAt(12)}},
			writer(appendTo("log-1", "one"), appendTo("log-2", "one"), appendTo("mark", "one"), syncWith(1)))
		for _, file := range []string{"log-1", "log-2", "mark"} {
			if intact := slices.Contains(d.lines, "12 n1 has "+file+": one"); intact == (file == want) {
				t.Errorf("rot in %s: %q, want damage in %q alone", pattern, d.lines, want)
			}
		}
	}
}
