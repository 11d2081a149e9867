package node

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"time"

	"schism/scenarios/internal/observe/programio"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/scenarios/programs/internal/stacks"
	"schism/sim"
)

// This file measures where the goroutines of a process wait, by samples of their stacks at regular virtual times.
//
// No stack shows the peer of a call, since libraries leave the connection to other goroutines. But a call reaches the
// network in the step in which its caller begins to wait, so the contacts of that step stand for its peer.

const (
	// sampleInterval is no multiple of a usual period, so that the samples do not all meet the same heartbeat.
	sampleInterval = 1_037_123 * time.Microsecond
	// stallSamples is the least number of samples in a stall. Their interval is a multiple of sampleInterval/100.
	stallSamples = 50
	// goroutinesPerSample is the number of waiting goroutines from which a process gets fewer samples.
	goroutinesPerSample = 100
)

// waitMeter holds the samples of a process. Its times of the type int64 are those of the program's clock.
type waitMeter struct {
	stacks.Samples
	// from and to are the times of the measurement so far.
	from, to sim.Time
	// due is the time of the next sample. delay postpones it in a process with hundreds of goroutines, whose stacks
	// take long to read.
	due, delay, interval int64
	steps                []meteredStep
	// heardAt holds the time of the last data from each node.
	heardAt map[sim.NodeID]int64
}

type meteredStep struct {
	clock    int64
	contacts []destination
}

// destination is a port of another node, or else a text that the kernel has reported.
type destination struct {
	node sim.NodeID
	port uint16
	text string
}

func destinationOf(route wire.Route) destination {
	return destination{node: nodeOf(route.To), port: route.To.Port()}
}

func (d destination) String() string {
	return cmp.Or(d.text, d.node.String()+":"+strconv.Itoa(int(d.port)))
}

// MeasureWaits implements [programio.WaitMeter].
func (p *process) MeasureWaits(from, to sim.Time) {
	const unit = sampleInterval / 100
	if p.meter == nil {
		p.startMeter(from, max(unit, (to.Sub(from)/stallSamples).Truncate(unit)))
	}
}

// startMeter begins a new measurement, unless the program has not started.
func (p *process) startMeter(from sim.Time, interval time.Duration) {
	if len(p.clocks) > 0 {
		now := p.host.View().Now()
		from = max(from, now)
		p.meter = &waitMeter{from: from, due: p.clock() + int64(from.Sub(now)+interval), interval: int64(interval),
			heardAt: map[sim.NodeID]int64{}}
	}
}

// sampleBefore takes the samples that have become due since the last step, and begins the record of the next one. Just
// after a step, a sample would mostly show the calls that a timer has begun.
func (p *process) sampleBefore(clock int64) {
	m := p.meter
	if m == nil || p.child == nil {
		return
	}
	now := p.host.View().Now()
	m.to = now
	m.steps = append(m.steps, meteredStep{clock: clock})
	if now < m.from { // the program's clock may be frozen or wrong until then
		m.due = clock + int64(m.from.Sub(now)) + m.interval
	}
	if clock < m.due+m.delay {
		return
	}

	n := 1 + (clock-m.due)/m.interval
	m.due += n * m.interval
	state := p.stateOf(p.goroutinesAt(clock))
	state.Now = clock
	m.Add(state, int(n))
	m.delay = int64(len(state.Waiters)/goroutinesPerSample) * m.interval
}

// sampleLast takes the samples that are due at the end of a measurement.
func (p *process) sampleLast() {
	if p.meter != nil {
		p.meter.delay = 0
		p.sampleBefore(p.clock())
	}
}

// noteContact records that the current step has dialed a destination, or has sent data to it. m may be nil.
func (m *waitMeter) noteContact(d destination) {
	if m == nil || len(m.steps) == 0 || d == (destination{}) || d.node.IsClient() && !d.node.IsDependency() {
		return
	}
	if step := &m.steps[len(m.steps)-1]; !slices.Contains(step.contacts, d) {
		step.contacts = append(step.contacts, d)
	}
}

// noteData records that data has arrived in the current step. m may be nil.
func (m *waitMeter) noteData(from sim.NodeID) {
	if m != nil && len(m.steps) > 0 {
		m.heardAt[from] = m.steps[len(m.steps)-1].clock
	}
}

// noteFailure records a dial or a look-up that has failed in the current step.
func (p *process) noteFailure(d destination, outcome programio.Outcome) {
	p.failures[d] = outcome
	p.meter.noteContact(d)
}

// noteLocal handles a record about a dial or a look-up that has not left the node.
func (p *process) noteLocal(r wire.Record) {
	const refused = 111 // ECONNREFUSED of Linux
	d := destination{text: r.S}
	switch {
	case r.Op == wire.Unresolved:
		p.noteFailure(destination{text: readable(r.S)}, programio.NoSuchHost)
	case r.A == 0:
		delete(p.failures, d)
	case r.A == refused:
		p.noteFailure(d, programio.Refused)
	default:
		p.noteFailure(d, programio.Unreachable)
	}
}

// Waits implements [programio.WaitMeter].
func (p *process) Waits() []programio.Wait {
	if p.meter == nil || p.child == nil {
		return nil
	}
	p.sampleLast()
	return p.waitsBeyond(p.healthy())
}

// waitsBeyond returns the waits that exceed those of the healthy servers, which may be nil. p must have a meter.
func (p *process) waitsBeyond(healthy *stacks.Healthy) (waits []programio.Wait) {
	for _, s := range p.meter.Grown(healthy) {
		w := s.Wait
		w.Server = p.id
		w.From = p.meter.from
		w.To = p.meter.to
		if len(s.Beginnings) > 0 {
			w.Latest = p.clocks.timeOf(slices.Max(slices.Sorted(maps.Keys(s.Beginnings))))
			w.Contacts = p.contactsAt(s)
		}
		waits = append(waits, w)
	}
	return waits
}

// contactsAt returns the contacts at the beginnings of at least a third of the samples. A loop may ask two peers in
// turn.
func (p *process) contactsAt(share stacks.Share) (contacts []programio.Contact) {
	m := p.meter
	counts := map[programio.Contact]int{}
	for began, n := range share.Beginnings { // order: adds up
		next, _ := slices.BinarySearchFunc(m.steps, began+1, func(s meteredStep, clock int64) int {
			return cmp.Compare(s.clock, clock)
		})
		if next == 0 {
			continue
		}
		step := m.steps[next-1]
		for _, d := range step.contacts {
			outcome, hasFailed := p.failures[d]
			if !hasFailed && d.text != "" { // a local port has opened since, and the world does not see its data
				continue
			}
			if !hasFailed && m.heardAt[d.node] <= step.clock {
				outcome = programio.Unheard
			}
			counts[programio.Contact{Address: d.String(), Outcome: outcome}] += n
		}
	}

	for _, c := range slices.SortedFunc(maps.Keys(counts), compareContacts) {
		if 3*counts[c] >= share.Samples {
			contacts = append(contacts, c)
		}
	}
	return contacts
}

func compareContacts(a, b programio.Contact) int {
	return cmp.Or(cmp.Compare(a.Address, b.Address), cmp.Compare(a.Outcome, b.Outcome))
}
