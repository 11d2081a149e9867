package nemesis

import "schism/sim"

// processFaults stop processes and start them again.
var processFaults = family{"Processes", []form{
	{"crash", (*parser).crash, []example{
		{"crash n3", "kills n3's process; the disk keeps all written data, even data that was not synced", etcd14139},
		{"crash n3 losing 50% tearing 10% garbage 1%",
			"n3 loses power: 50% of its unsynced writes are lost, and 10% of the rest are saved in part; in those " +
				"partial writes, 1% of the unsaved sectors hold garbage",
			etcd11488},
		{"crash 2 followers for 3s", "kills the processes of two followers, and restarts them after 3 s", etcd14139},
		{"crash leader forever", "kills the leader's process, which stays down for the rest of the run", etcd1986},
		{"crash n3 midway",
			"kills n3 partway through handling the next event that makes it write to disk; for example, n3 may " +
				"write only the first of two entries",
			etcd13967},
	}},
	{"restart", (*parser).restart, []example{
		{"restart n3", "if n3 is down, starts it again with the files that are on its disk", ""},
		{"restart n1 with members=n1",
			"if n1 is down, starts it with its data and a forced member list (built-in " +
				"Raft and ZAB only)", forcedCluster},
	}},
	{"pause", func(p *parser) Fault { return Pause{p.target()} }, []example{
		{"pause leader", "suspends the leader's process, while its clock keeps running", vMotion},
	}},
	{"resume", func(p *parser) Fault { return Resume{p.target()} }, []example{
		{"resume all", "lets all paused servers continue", ""},
	}},
	{"provoke", func(p *parser) Fault {
		p.endsWithName = true
		return Provoke{p.target(), p.known("provocation", p.plain("what to provoke"))}
	}, []example{
		{"provoke n2 snapshot",
			"makes n2 take a snapshot at once; each system defines which actions a schedule can provoke", defragmented},
	}},
}}

// Crash stops processes at once. A zero Loss is the crash of the process alone; otherwise the power fails,
// and Loss has the chances of writes that were not synced. Nodes that are down stay as they are.
type Crash struct {
	Target Target
	Loss   sim.PowerLoss
}

// Apply implements [Fault].
func (c Crash) Apply(f sim.Faults) {
	each(f, c.Target, func(n sim.NodeID) { f.Crash(n, c.Loss) })
}

// String returns "crash n3", or "crash n3 losing 50% tearing 10% garbage 1%" without the ratios that are zero.
func (c Crash) String() string { return "crash " + c.Target.String() + losing(c.Loss) }

// Takes implements [Fault]. A loss of power can lose all data that is not durable.
func (c Crash) Takes() Takes {
	if c.Loss != (sim.PowerLoss{}) {
		return TakesProcesses | TakesUnsynced
	}
	return TakesProcesses
}

// Plainer implements [Fault]: without a loss of power, with the loss of all writes that can be lost, or of fewer
// nodes.
func (c Crash) Plainer() []Fault {
	return append(milder(c.Loss, func(l sim.PowerLoss) Fault { return Crash{c.Target, l} }),
		fewer(c.Target, func(t Target) Fault { return Crash{t, c.Loss} })...)
}

// losing returns " losing 50% tearing 10% garbage 1%" without the ratios that are zero.
func losing(loss sim.PowerLoss) string {
	s := ""
	if loss.Drop > 0 {
		s += " losing " + loss.Drop.String()
	}
	if loss.Tear > 0 {
		s += " tearing " + loss.Tear.String()
	}
	if loss.Garbage > 0 {
		s += " garbage " + loss.Garbage.String()
	}
	return s
}

// CrashMidway crashes each node in the middle of its next step that writes: the last effects of that step are lost. So
// the node can have written one entry and not the next, or have sent a message to one server and not to the next. Nodes
// that write nothing go on. Restart cancels a crash that has not happened yet. Loss is as in Crash.
type CrashMidway struct {
	Target Target
	Loss   sim.PowerLoss
}

// Apply implements [Fault].
func (c CrashMidway) Apply(f sim.Faults) {
	each(f, c.Target, func(n sim.NodeID) { f.CrashMidway(n, c.Loss) })
}

// String returns "crash n3 midway losing 50%"; see Crash.
func (c CrashMidway) String() string {
	return "crash " + c.Target.String() + " midway" + losing(c.Loss)
}

// Takes implements [Fault].
func (c CrashMidway) Takes() Takes { return Crash(c).Takes() | TakesSteps }

// Plainer implements [Fault]: a crash between two steps comes first.
func (c CrashMidway) Plainer() []Fault {
	list := []Fault{Crash(c)}
	list = append(list, milder(c.Loss, func(l sim.PowerLoss) Fault { return CrashMidway{c.Target, l} })...)
	return append(list, fewer(c.Target, func(t Target) Fault { return CrashMidway{t, c.Loss} })...)
}

// crash reads a Crash, a CrashMidway or a CrashForever.
func (p *parser) crash() Fault {
	c := Crash{Target: p.target()}
	manner := ""
	p.options(nil, []string{"midway", "forever", "losing", "tearing", "garbage"}, func(w string) {
		switch w {
		case "midway", "forever":
			p.choose(&manner, w)
		case "losing":
			c.Loss.Drop = p.ratio()
		case "tearing":
			c.Loss.Tear = p.ratio()
		case "garbage":
			c.Loss.Garbage = p.ratio()
		}
	})
	switch manner {
	case "midway":
		return CrashMidway(c)
	case "forever":
		return CrashForever(c)
	}
	return c
}

// CrashForever crashes nodes that never come back: [Restart] and [Recover] do not start them again. Nothing is required
// of them after that, and the system must go on without them as long as the others are a quorum. Loss is as in Crash.
type CrashForever struct {
	Target Target
	Loss   sim.PowerLoss
}

// Apply implements [Fault].
func (c CrashForever) Apply(f sim.Faults) {
	each(f, c.Target, func(n sim.NodeID) { f.CrashForever(n, c.Loss) })
}

// String returns "crash n3 forever losing 50%"; see Crash.
func (c CrashForever) String() string {
	return "crash " + c.Target.String() + " forever" + losing(c.Loss)
}

// Takes implements [Fault].
func (c CrashForever) Takes() Takes { return Crash(c).Takes() }

// Plainer implements [Fault]: a crash after which the nodes come back comes first.
func (c CrashForever) Plainer() []Fault {
	list := []Fault{Crash(c)}
	list = append(list, milder(c.Loss, func(l sim.PowerLoss) Fault { return CrashForever{c.Target, l} })...)
	return append(list, fewer(c.Target, func(t Target) Fault { return CrashForever{t, c.Loss} })...)
}

// Restart starts nodes that are down, with the contents of their disks. Nodes that run go on, and a CrashMidway that
// has not happened yet is cancelled.
//
// In a written schedule, "restart n1 with members=n1" also forces a member list on the built-in Raft or ZAB. On ZAB,
// the other servers learn that list only with the next reconfig, so restart each server that needs the list in this
// way.
type Restart struct{ Target Target }

// Apply implements [Fault].
func (r Restart) Apply(f sim.Faults) {
	f = undoing(f, "down")
	each(f, r.Target, f.Restart)
}

// String returns "restart n3".
func (r Restart) String() string { return "restart " + r.Target.String() }

// Takes implements [Fault].
func (Restart) Takes() Takes { return 0 }

// Plainer implements [Fault].
func (r Restart) Plainer() []Fault { return onFewerNodes(r) }

// Pause freezes nodes: their clocks go on, their timers and inboxes wait.
type Pause struct{ Target Target }

// Apply implements [Fault].
func (p Pause) Apply(f sim.Faults) { each(f, p.Target, f.Pause) }

// String returns "pause leader".
func (p Pause) String() string { return "pause " + p.Target.String() }

// Takes implements [Fault].
func (Pause) Takes() Takes { return TakesSpeed }

// Plainer implements [Fault].
func (p Pause) Plainer() []Fault { return onFewerNodes(p) }

// Resume ends Pause. The nodes handle all waiting timers and messages in a burst.
type Resume struct{ Target Target }

// Apply implements [Fault].
func (r Resume) Apply(f sim.Faults) {
	f = undoing(f, "paused")
	each(f, r.Target, f.Resume)
}

// String returns "resume all".
func (r Resume) String() string { return "resume " + r.Target.String() }

// Takes implements [Fault].
func (Resume) Takes() Takes { return 0 }

// Plainer implements [Fault].
func (r Resume) Plainer() []Fault { return onFewerNodes(r) }

// Provoke makes servers perform an action at once that they would perform by themselves at another time, such as to
// campaign. The configuration of the world defines the actions, and the message that causes each.
type Provoke struct {
	Target Target
	// What is the name of the action, one word: "timeout-now".
	What string
}

// Apply implements [Fault].
func (p Provoke) Apply(f sim.Faults) {
	each(f, p.Target, func(n sim.NodeID) { f.Provoke(n, p.What) })
}

// String returns "provoke n2 timeout-now".
func (p Provoke) String() string { return "provoke " + p.Target.String() + " " + p.What }

// Takes implements [Fault].
func (Provoke) Takes() Takes { return TakesCause }

// Plainer implements [Fault].
func (p Provoke) Plainer() []Fault {
	return fewer(p.Target, func(t Target) Fault { return Provoke{t, p.What} })
}
