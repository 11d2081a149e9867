package sim

// Touch is one thing that a fault has laid hands on: the node From if To is no node, the directed link between them
// otherwise. That nothing may have changed there, because it was as the fault wants it, makes no difference.
type Touch struct{ From, To NodeID }

// Act is the record of one call of a method of [Control]. It is exported for schism's own packages only.
type Act struct {
	Kind ActKind
	// Touch is the node or the link. In an act of the kind ActRule, the node 0 stands for all.
	Touch
	// Undoes is set if the act ends the earlier ones of its kind on the link.
	Undoes bool
	// Rule selects the messages that the act treats, and has the time at which it ends by itself. The zero value is all
	// messages, without an end.
	Rule Rule
	// Missed is the state in which the node or link was, if the act has no effect in it: "was down".
	Missed string
	// Lacked is the state that the act would have ended, if it has missed for the lack of that: "cut".
	Lacked string
	// Fault is the index of the fault in Result.Applied.
	Fault int
}

// ActKind is the kind of an [Act]. It is exported for schism's own packages only.
type ActKind uint8

// The kinds of acts. Those from ActCut on have an effect only if a message passes the link while they last.
const (
	ActNoLeader     ActKind = iota // the fault has asked for the leader, and there was none
	ActAtOnce                      // a change of a node, or of the channels on a link
	ActStall                       // it has an effect only if Result.Stalls gets an entry for its fault
	ActHoldMessages                // it has an effect only if Result.Holds gets its fault
	ActProvoke                     // a provocation of a server that runs; the server may still ignore its message
	ActCut
	ActSetLink
	ActClog
	ActHold
	ActBlackhole
	ActRule
)

// Ignored is the Missed of an act of the kind ActProvoke. It is exported for schism's own packages only.
const Ignored = "ignored it"

// Record applies a, and returns its acts. They are valid until the next fault. It is for schism's own packages only.
func (c Control) Record(a Action) []Act {
	first := len(c.w.acts)
	c.records = true
	a.Apply(c)
	return c.w.acts[first:]
}

// apply lets a happen. Its acts are recorded only if they are needed, since a heal of 10 nodes has 360 of them.
func (w *World) apply(a Action) {
	w.acts = w.acts[:0]
	w.setAims(nil)
	w.applying = holder(len(w.result.Applied) + 1)
	w.hasActed = false
	w.hasHeld = false
	a.Apply(Control{w: w, records: w.cfg.Trace != nil || w.cfg.AsWritten, action: a})
	w.applying = 0
	if w.cfg.AsWritten {
		w.keepAims()
	}
}

func (c Control) record(a Act) {
	c.w.hasActed = c.w.hasActed || a.Missed == "" && a.Kind != ActNoLeader
	if !c.records {
		return
	}
	if c.undoes != "" && a.Missed == "" && a.From != 0 && !c.canUndo(a.Touch) {
		a.Missed = "was not " + c.undoes
		a.Lacked = c.undoes
	}
	if c.timed != nil {
		a.Rule.Until = c.timed.until
	}
	a.Fault = len(c.w.result.Applied)
	c.w.acts = append(c.w.acts, a)
}

// The methods of Control get their node or link from the functions below, which record the act. Each returns nil if
// there is no such node or link.

// node returns a node for an act that has an effect in each of its states.
func (c Control) node(id NodeID) *process { return c.nodeUnless(id, false, "") }

// running returns a node for an act that has an effect only while it runs, and stopped for the opposite.
func (c Control) running(id NodeID) *process { return c.nodeUnless(id, !c.Up(id), "was down") }
func (c Control) stopped(id NodeID) *process { return c.nodeUnless(id, c.Up(id), "was running") }

// nodeUnless returns a node for an act. If misses is set, the act has no effect on a node in the given state.
func (c Control) nodeUnless(id NodeID, misses bool, state string) *process {
	a := Act{Kind: ActAtOnce, Touch: Touch{From: id}}
	if misses {
		a.Missed = state
	}
	c.record(a)
	return c.w.node(id)
}

// link returns a link for an act.
func (c Control) link(from, to NodeID, a Act) *link {
	a.Touch = Touch{from, to}
	c.record(a)
	return c.w.link(from, to)
}

// touched returns the nodes and links of the acts of the last fault.
func (w *World) touched() (all []Touch) {
	for _, a := range w.acts {
		switch {
		case a.Kind == ActRule:
			all = append(all, w.linksOf(a.Touch)...)
		case a.From != 0:
			all = append(all, a.Touch)
		}
	}
	return all
}

// linksOf returns the links of a rule, in which the node 0 stands for all.
func (w *World) linksOf(rule Touch) (links []Touch) {
	for _, a := range w.ids {
		for _, b := range w.ids {
			if a != b && (rule.From == 0 || rule.From == a) && (rule.To == 0 || rule.To == b) {
				links = append(links, Touch{a, b})
			}
		}
	}
	return links
}
