package sim

import (
	"cmp"
	"time"
)

// Control is the [Faults] that an [Action] gets from a world: f.(sim.Control). Its further methods serve the faults
// that other implementations leave out, such as roles and durations.
type Control struct {
	w *World
	// records is set if the acts are needed; see [Act].
	records bool
	// file restricts damage to one file; see InFile.
	file string
	// undoes is the argument of Undoing, or "".
	undoes string
	// action is the fault that is being applied, or nil.
	action Action
	// timed is set by For, and restores while the changes of such a fault are undone.
	timed    *timedFault
	restores bool
}

var _ Faults = Control{}

// Now implements [Faults].
func (c Control) Now() Time { return c.w.now }

// Servers implements [Faults].
func (c Control) Servers() []NodeID { return c.w.View().Servers() }

// Clients implements [Faults].
func (c Control) Clients() []NodeID { return c.w.View().Clients() }

// Dependencies lists the dependencies in order.
func (c Control) Dependencies() []NodeID { return c.w.View().Dependencies() }

// Leaders implements [Faults].
func (c Control) Leaders() []NodeID { return c.w.View().Leaders() }

// Up implements [Faults].
func (c Control) Up(n NodeID) bool {
	p := c.w.node(n)
	return p != nil && p.isUp()
}

// Leader implements [Faults].
func (c Control) Leader() (NodeID, bool) {
	leader, ok := c.w.View().Leader()
	if !ok {
		c.record(Act{Kind: ActNoLeader})
		if standIn := c.w.cfg.StandIn; standIn != nil {
			leader = standIn(c.w.View())
			ok = leader != 0
		}
	}
	return leader, ok
}

// Minority returns the servers that Config.Minority chooses. By default they are the first servers, as many as a
// majority can do without.
func (c Control) Minority() []NodeID {
	if choose := c.w.cfg.Minority; choose != nil {
		return choose(c.w.View())
	}
	return c.Servers()[:max(0, len(c.Servers())-1)/2]
}

// Cut implements [Faults].
func (c Control) Cut(from, to NodeID) {
	if l := c.link(from, to, Act{Kind: ActCut}); l != nil && from != to {
		c.change(propertyCut, from, to)
		l.cut = true
	}
}

// Mend implements [Faults].
func (c Control) Mend(from, to NodeID) {
	if l := c.link(from, to, Act{Kind: ActCut, Undoes: true}); l != nil {
		c.change(propertyCut, from, to)
		c.change(propertyDials, from, to)
		l.undialable = false
		c.w.uncut(l, from, to)
	}
}

// uncut lets the link l deliver again.
func (w *World) uncut(l *link, from, to NodeID) {
	if l.cut {
		l.cut = false
		w.moveStalled(from, to)
	}
}

// CutDials implements [Faults].
func (c Control) CutDials(from, to NodeID) {
	if l := c.link(from, to, Act{Kind: ActAtOnce}); l != nil && from != to {
		c.change(propertyDials, from, to)
		l.undialable = true
	}
}

// SetLink implements [Faults].
func (c Control) SetLink(from, to NodeID, props Link) {
	if l := c.link(from, to, Act{Kind: ActSetLink}); l != nil {
		c.change(propertyLink, from, to)
		l.Link = props
		l.free = 0
		l.altered = props != c.DefaultLink(from, to)
	}
}

// DefaultLink implements [Faults].
func (c Control) DefaultLink(from, to NodeID) Link { return c.w.configuredLink(from, to) }

// Configure implements [Faults].
func (c Control) Configure(from, to NodeID, least, most time.Duration) {
	l := c.link(from, to, Act{Kind: ActSetLink})
	if l == nil {
		return
	}

	former := c.DefaultLink(from, to)
	site := former
	site.Min = least
	site.Max = most
	site.Mean = 0
	l.site = &site
	l.Link = l.Link.moved(former, site)
	l.altered = l.Link != site
}

// moved returns the properties of a link whose configured ones change from former to present. It takes the present
// latency, unless a fault has set another one. For example, a link that only loses messages continues to lose them.
func (l Link) moved(former, present Link) Link {
	if l.Min == former.Min && l.Max == former.Max && l.Mean == former.Mean {
		l.Min = present.Min
		l.Max = present.Max
		l.Mean = present.Mean
	}
	return l
}

// Clog implements [Faults].
func (c Control) Clog(from, to NodeID, d time.Duration) {
	act := Act{Kind: ActClog, Rule: Rule{Until: c.w.now.Add(d)}}
	if l := c.link(from, to, act); l != nil && (d > 0 || l.clogged > c.w.now) {
		c.hold(Property{propertyClog, Touch{from, to}})
		l.clogged = c.w.now.Add(d)
	}
}

// Hold implements [Faults].
func (c Control) Hold(from, to NodeID) {
	if l := c.link(from, to, Act{Kind: ActHold}); l != nil {
		c.change(propertyHold, from, to)
		l.held = true
	}
}

// Release implements [Faults].
func (c Control) Release(from, to NodeID) {
	if l := c.link(from, to, Act{Kind: ActHold, Undoes: true}); l != nil && l.held {
		c.change(propertyHold, from, to)
		c.w.release(l)
		c.w.moveStalled(from, to)
	}
}

// AddRule implements [Faults].
func (c Control) AddRule(r Rule) {
	c.record(Act{Kind: ActRule, Touch: Touch{r.From, r.To}, Rule: r})
	c.w.rules = append(c.w.rules, rule{Rule: r, holder: c.w.applying})
	c.w.hasHeld = true
}

// ClearRules implements [Faults].
func (c Control) ClearRules() {
	c.record(Act{Kind: ActRule, Undoes: true})
	c.w.rules = c.w.rules[:0]
}

// ResetChannels implements [Faults].
func (c Control) ResetChannels(a, b NodeID) {
	c.link(a, b, Act{Kind: ActAtOnce})
	c.link(b, a, Act{Kind: ActAtOnce})
	c.w.breakChannels(a, b)
}

// HalfOpen implements [Faults].
func (c Control) HalfOpen(at, with NodeID) {
	c.node(at)
	c.link(at, with, Act{Kind: ActAtOnce})
	c.w.forgetChannels(at, with)
}

// Provoke implements [Faults].
func (c Control) Provoke(id NodeID, what string) {
	if c.order(id, what) {
		return
	}
	if !c.Up(id) {
		c.running(id) // it records the miss
		return
	}

	act := Act{Kind: ActProvoke, Touch: Touch{From: id}, Missed: Ignored}
	if n := c.w.node(id); n.machine != nil && c.w.cfg.Provoke != nil {
		if from, m, ok := c.w.cfg.Provoke(c.w.View(), id, what); ok {
			act.Missed = ""
			n.faultyAt = c.w.now
			c.w.deliver(from, id, m)
		}
	}
	c.record(act)
}

// Order is a provocation that a client carries out; see Config.Operate. It is for schism's own packages only.
type Order struct {
	Client  NodeID
	Message Message
	// Missed, if not "", is the reason why nothing is delivered, as in [Act].
	Missed string
	// IsCall is set for an ordinary operation. Its line of the schedule is then no fault, and no event of its own: the
	// checks would take it for a disturbance, and waive their deadlines. Message may be nil.
	IsCall bool
	// Forces, if not nil, is put on the disk of the server, which must be down, in the place of a delivery. It makes
	// that server break the rules of its protocol, so Config.ExitOnPanic holds from then on.
	Forces *File
	// Empties wipes the disk before it gets the file of Forces.
	Empties bool
}

// File is a file in an [Order]. It is for schism's own packages only.
type File struct {
	Name string
	Data []byte
	// Rewrite is set for a file that a real server keeps outside its data folder. Such a file is put back after a wipe,
	// unless the server is replaced. Rewrite returns the data that a process leaves in it, or nil for no change.
	Rewrite func(Machine) []byte
}

// rewriteConfig updates n.config when a process ends. A file that is still on the disk has not taken effect yet.
// first is Config.ServerFile.
func (n *process) rewriteConfig(first *File) {
	file := cmp.Or(n.config, first)
	if file == nil || n.machine == nil || n.id.IsClient() {
		return
	}
	if size, _ := n.disk.Size(file.Name); size > 0 {
		return
	}

	if data := file.Rewrite(n.machine); data != nil {
		n.config = &File{file.Name, data, file.Rewrite}
	}
}

// put writes a file durably to the disk of a node that is down.
func (n *process) put(f *File) {
	n.disk.replace(n.disk.slot(f.Name), f.Data, true)
	n.disk.settleAll()
	n.storage.settled(&n.disk)
}

// order delivers the order for a provocation, and reports whether it is one that a client carries out. The server need
// not run: an operator may well remove one that is down.
func (c Control) order(id NodeID, what string) bool {
	if c.w.cfg.Operate == nil {
		return false
	}
	o, ok := c.w.cfg.Operate(c.w.View(), id, what)
	if !ok {
		return false
	}
	if o.IsCall {
		c.w.hasCalled = true
		if o.Message != nil {
			c.w.deliver(o.Client, o.Client, o.Message)
		}
		return true
	}
	switch n := c.nodeUnless(id, o.Missed != "", o.Missed); {
	case o.Forces != nil:
		if o.Empties {
			c.w.files(n).Wipe()
		}
		if o.Forces.Rewrite != nil {
			n.config = o.Forces
		}
		n.put(o.Forces)
		c.w.cfg.ExitOnPanic = true
	case o.Missed == "":
		c.node(o.Client)
		c.w.deliver(o.Client, o.Client, o.Message)
	}
	return true
}

// Blackhole implements [Faults].
func (c Control) Blackhole(from, to NodeID, on bool) {
	l := c.link(from, to, Act{Kind: ActBlackhole, Undoes: !on})
	if l == nil {
		return
	}

	c.change(propertyBlackhole, from, to)
	ends := l.blackhole && !on
	l.blackhole = on
	if ends {
		c.w.breakHoled(from, to)
	}
}
