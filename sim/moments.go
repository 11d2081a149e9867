package sim

// This file records the moments of a run at which a fault could change it. A cut has no effect until the world reads
// it. So if a link is not read between two instants, a cut of that link at either of them gives the same run.

// MomentKind tells what happens at a [Moment].
type MomentKind uint8

const (
	// MomentDue is anything that is due at the node To, whether or not it becomes a step.
	MomentDue MomentKind = iota
	// MomentFault is a line of the schedule, or the end of a fault.
	MomentFault
	// MomentRead is a look at whether the link between From and To is cut.
	MomentRead
)

// Moment is an element of [Moments]. It is exported for schism's own packages only.
type Moment struct {
	At       Time
	Kind     MomentKind
	From, To NodeID
	// Message is the kind of the message for which a link is read, or "".
	Message string
	// Before is Moments.Digest before this moment.
	Before Digest
}

// Moments receives the moments of a run after From and before Until. It is exported for schism's own packages only.
type Moments struct {
	From, Until Time
	// List stays empty unless IsListed is set.
	List     []Moment
	IsListed bool
	// Digest covers the time, the node and the number of all that was due.
	Digest Digest
}

// reset forgets the moments of an earlier run. m may be nil.
func (m *Moments) reset() {
	if m != nil {
		m.List = nil
		m.Digest = 0
	}
}

// noteDue records that p is due.
func (w *World) noteDue(p *pending) {
	m := w.cfg.Moments
	if w.now <= m.From || w.now >= m.Until {
		return
	}

	moment := Moment{At: w.now, Kind: MomentFault, Before: m.Digest}
	if p.kind != pendFault && p.kind != pendBackup {
		moment.Kind = MomentDue
		moment.To = w.ids[p.dest]
	}
	if m.IsListed {
		m.List = append(m.List, moment)
	}
	m.Digest = m.Digest.Mix(uint64(w.now)).Mix(w.result.Events).Mix(uint64(moment.To)<<8 | uint64(p.kind))
}

// readsCut reports whether the link l is cut. All code whose result reaches a node must ask in this way, or call
// [View.NoteRead]; otherwise a sweep would miss its moments. msg is the message that is about to pass the link,
// or nil.
func (w *World) readsCut(l *link, from, to NodeID, msg Message) bool {
	if w.cfg.Moments != nil {
		w.noteRead(from, to, msg)
	}
	return l.cut
}

// NoteRead records that the state of a directed link decides the further course of the run, as when a client chooses
// its server. [View.IsCut] and the like record nothing, since most of their callers only observe. NoteRead is
// exported for schism's own packages only.
func (v View) NoteRead(from, to NodeID) {
	if v.w.cfg.Moments != nil {
		v.w.noteRead(from, to, nil)
	}
}

func (w *World) noteRead(from, to NodeID, msg Message) {
	m := w.cfg.Moments
	if !m.IsListed || w.now <= m.From || w.now >= m.Until {
		return
	}

	moment := Moment{At: w.now, Kind: MomentRead, From: from, To: to, Before: m.Digest}
	if msg != nil {
		moment.Message = msg.Kind()
	}
	m.List = append(m.List, moment)
}
