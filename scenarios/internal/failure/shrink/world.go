package shrink

import (
	"slices"
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/caseedit"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/observe/writegap"
	"schism/sim"
)

// evenLink has a constant delay and no faults.
var evenLink = sim.Link{Min: time.Millisecond, Max: time.Millisecond}

// plainerWorld replaces the network and the disks by ones without faults and, if possible, with constant delays.
func (s *Shrinking) plainerWorld() bool {
	was := *s.Best
	link, disk := s.Best.Network, s.Best.Disk
	sound := sim.Link{Min: link.Min, Max: link.Max}
	lossless := link
	lossless.Loss = 0
	var candidates []*harness.Case
	for _, l := range []sim.Link{evenLink, sound, lossless} {
		if l == link {
			break
		}
		candidates = append(candidates, s.changed(func(c *harness.Case) { c.Network = l }))
	}
	s.firstFailing(candidates)
	if instant := (sim.DiskProfile{SyncMin: disk.SyncMin, SyncMax: disk.SyncMin}); disk != instant {
		s.try(func(c *harness.Case) { c.Disk = instant })
	}
	return was.Network != s.Best.Network || was.Disk != s.Best.Disk
}

// steadySeeds is the number of seeds with which a case is tried without its steady writes.
const steadySeeds = 32

// noSteadyWrites turns off the writes that measure an outage. They make each run several times as long, and no other
// step can remove single ones. It must come first, while the workload still has the writes that can replace them.
func (s *Shrinking) noSteadyWrites() bool {
	i := slices.IndexFunc(s.Best.Settings, func(x harness.Setting) bool { return x.Name == writegap.Setting })
	if i < 0 || sameSetting(s.Best.Settings[i], s.usual(s.Best.Settings[i])) {
		return false
	}

	var candidates []*harness.Case
	for n := range uint64(steadySeeds) {
		candidates = append(candidates, s.changed(func(c *harness.Case) {
			c.Settings[i] = s.usual(c.Settings[i])
			c.Seed += n
		}))
	}
	return s.firstFailing(candidates) >= 0
}

// usualSettings resets the settings of the system to their defaults: first all together, then each one. With a longer
// timeout, the violation may need more time.
func (s *Shrinking) usualSettings() bool {
	was := slices.Clone(s.Best.Settings)
	s.tryStretched(func(c *harness.Case) bool {
		for i := range c.Settings {
			c.Settings[i] = s.usual(c.Settings[i])
		}
		return !slices.EqualFunc(was, c.Settings, sameSetting)
	})
	for i := range s.Best.Settings {
		s.tryStretched(func(c *harness.Case) bool {
			before := c.Settings[i]
			c.Settings[i] = s.usual(before)
			return !sameSetting(before, c.Settings[i])
		})
	}
	return !slices.EqualFunc(was, s.Best.Settings, sameSetting)
}

// usual returns a setting of the best case with its default value, unless listEnding or the user has set it.
func (s *Shrinking) usual(of harness.Setting) harness.Setting {
	if harness.ChangesOf(s.Best.Scenario).Settings.Has(of.Name) {
		return of
	}
	for _, setting := range s.report.Settings {
		if setting.Name == of.Name && !caseedit.IsOfEnding(of) {
			return setting.Usual()
		}
	}
	return of
}

// tryStretched is like tryIfChanged, and also tries f with all times of the case doubled, and times four. Later steps
// make the times shorter again.
func (s *Shrinking) tryStretched(f func(c *harness.Case) bool) {
	var candidates []*harness.Case
	for _, times := range []time.Duration{1, 2, 4} {
		changed := false
		c := s.changed(func(c *harness.Case) {
			changed = f(c)
			for i := range c.Schedule {
				c.Schedule[i].When.After *= times
			}
			for _, lines := range c.Workload {
				for i, line := range lines {
					pause, _ := harness.CutPause(line)
					lines[i] = harness.WithPause(line, (times-1)*pause)
				}
			}
		})
		if !changed {
			return
		}
		candidates = append(candidates, c)
	}
	s.firstFailing(candidates)
}

// sameSetting reports whether two settings have the same name and value.
func sameSetting(a, b harness.Setting) bool { return a.String() == b.String() }

// dullable lists the decisions that dullerChoices pins.
var dullable = []sim.Decision{sim.DecideConfig, sim.DecideWorkload, sim.DecideTail, sim.DecideLoss,
	sim.DecideDuplicate, sim.DecideReorder,
	sim.DecideTie, sim.DecideTask, sim.DecideSync, sim.DecideWrite, sim.DecideCrash, sim.DecideRule, sim.DecideLatency}

// dullerChoices pins decisions that the seed makes to their dullest answers, such as no loss and no delay.
func (s *Shrinking) dullerChoices() bool {
	helped := false
	for _, d := range dullable {
		pin := sim.Pin{Decision: d, Dull: true}
		if s.report.Draws[d] == 0 || slices.Contains(s.Best.Pins, pin) {
			continue
		}
		helped = s.try(func(c *harness.Case) { c.Pins = append(c.Pins, pin) }) || helped
	}
	return helped
}

// plainerFaults replaces faults by plainer ones.
func (s *Shrinking) plainerFaults() bool {
	helped := false
	for i := 0; i < len(s.Best.Schedule); i++ {
		helped = s.plainerFault(i) || helped
	}
	return helped
}

// plainerFault replaces fault i by plainer ones, as long as the case still fails.
func (s *Shrinking) plainerFault(i int) bool {
	forms := func() []nemesis.Entry {
		if i >= len(s.Best.Schedule) {
			return nil
		}
		return s.Best.Schedule[i].Plainer()
	}
	return s.simplify(forms, func(c *harness.Case, e nemesis.Entry) { c.Schedule[i] = e })
}

// withoutDuration returns "pause n1" for "pause n1 for 2s", and [classify.AsLongAs] puts the duration back. A fault
// with a time limit stays as it is, since that function would drop the limit.
func withoutDuration(f nemesis.Fault) nemesis.Fault {
	if do, expiry := classify.Fault(f); expiry == sim.Never {
		return do
	}
	return f
}

// fullerDisks reduces the capacity of disks that fill up, so that fewer writes are needed.
func (s *Shrinking) fullerDisks() bool {
	for i, e := range s.Best.Schedule {
		if d, ok := withoutDuration(e.Do).(nemesis.SetDisk); ok && d.Disk.Capacity > 1 && s.plainerFault(i) {
			return true
		}
	}
	return false
}

// likelierDiskErrors lets half of the calls fail on disks on which fewer do. If one sync in twenty fails, a case needs
// about twenty syncs, and even a restart that does no harm is needed for its own syncs.
//
// The higher rate lets other calls fail, so the violation recurs only by chance, and the step tries several seeds.
func (s *Shrinking) likelierDiskErrors() bool {
	var candidates []*harness.Case
	for n := range uint64(otherSeeds) {
		raised := false
		c := s.changed(func(c *harness.Case) {
			raised = raiseDiskErrors(c)
			c.Seed += n
		})
		if raised {
			candidates = append(candidates, c)
		}
	}
	return s.firstFailing(candidates) >= 0
}

// raiseDiskErrors is the change of likelierDiskErrors. It reports whether c had any such disk.
func raiseDiskErrors(c *harness.Case) bool {
	const half = 50 * sim.Percent
	changed := false
	for i, e := range c.Schedule {
		set, ok := withoutDuration(e.Do).(nemesis.SetDisk)
		if !ok {
			continue
		}
		for _, rate := range []*sim.Ratio{&set.Disk.SyncError, &set.Disk.WriteError} {
			if 0 < *rate && *rate < half {
				*rate = half
				changed = true
			}
		}
		c.Schedule[i].Do = classify.AsLongAs(e.Do, set)
	}
	return changed
}

// plainerOps replaces operations by plainer ones: first all together, since operations on one key must stay on one key,
// then each one.
func (s *Shrinking) plainerOps() bool {
	plainer := s.Best.Runner().Plainer()
	helped := s.tryIfChanged(func(c *harness.Case) bool {
		changed := 0
		for _, lines := range c.Workload {
			for i, line := range lines {
				if plain := plainer(line); len(plain) > 0 {
					lines[i] = plain[0]
					changed++
				}
			}
		}
		return changed > 1
	})
	for client := range s.Best.Workload {
		for i := range s.Best.Workload[client] {
			forms := func() []string { return plainer(s.Best.Workload[client][i]) }
			helped = s.simplify(forms, func(c *harness.Case, line string) { c.Workload[client][i] = line }) || helped
		}
	}
	return helped
}
