package record

import (
	"cmp"
	"errors"
	"slices"
	"sort"

	"schism/sim"
)

// builder collects the operations of a file with their clients, outcomes and order, whatever their inputs and outputs.
type builder struct {
	h *History
	// current maps the name of each client to the number of its process.
	current map[string]int

	// seq is the number of events so far, and open maps each client to the operation that it has called.
	seq   uint64
	open  map[string]openCall
	clock eventClock

	// spans holds the times of whole operations, and notes those of History.Faults. form is the form of these times.
	spans []span
	notes []moment
	form  clock
	// overlapping holds the clients whose lines of calls and returns show two operations in flight, whatever the times.
	overlapping map[string]bool
	// remarks lists the lines that are no operations and have no place in time yet.
	remarks []remark

	// mapping is the mapping of the file, and fields finds the fields that it leaves misnamed. survey and habits hold
	// the evidence for the next mapping.
	mapping Fields
	fields  fieldCheck
	survey  *survey
	habits  habits
	// inputPrefix and outputPrefix begin the paths of the fields in the input and in the output, as the file has them.
	inputPrefix, outputPrefix string

	// replyVersion is the first ignored field that looks like a version. Its line is 0 if there is none.
	replyVersion unreadPart

	errors errorTexts
	// failure is the first error that no mapping can correct. unexplained lists the paths of the unknown fields in the
	// lines that lack an essential field.
	failure     error
	questions   questions
	unexplained []string
}

// span holds the times of the call and the return of an operation.
type span struct{ call, ret moment }

func newBuilder(mapping Fields, s *survey) *builder {
	return &builder{h: &History{}, open: make(map[string]openCall), current: make(map[string]int),
		overlapping: make(map[string]bool), mapping: mapping, fields: newFieldCheck(), survey: s,
		inputPrefix:  cmp.Or(mapping.path("input"), "input") + ".",
		outputPrefix: cmp.Or(mapping.path("output"), "output") + "."}
}

// maxClients is the number of clients that can have different numbers. Names have no bound.
const maxClients = 1 << 14

// append adds an operation of a client that has not ended.
func (b *builder) append(in any, client string, line int) *sim.Op {
	process, ok := b.current[client]
	if !ok {
		process = len(b.h.Clients)
		b.current[client] = process
		b.h.Clients = append(b.h.Clients, client)
	}
	if n := len(b.h.Ops); n == cap(b.h.Ops) { // append grows a long slice by a quarter, and so copies it five times
		b.h.Ops = slices.Grow(b.h.Ops, n)
	}
	b.h.Ops = append(b.h.Ops, sim.Op{Client: sim.Client(process%maxClients + 1), Process: process, Input: in,
		ReturnSeq: sim.StillOpen, Return: sim.Never})
	b.h.Lines = append(b.h.Lines, line)
	return &b.h.Ops[len(b.h.Ops)-1]
}

// finish returns the history of a file in which the reader of the format has left out skipped operations.
func (b *builder) finish(skipped int) (*History, error) {
	b.h.Skipped += skipped
	b.h.Errors = b.errors.list
	b.placeRemarks()
	if b.form == "" {
		return b.h, nil
	}
	if b.seq > 0 {
		return nil, errors.New("want either events with :type or operations with call and return, not both")
	}
	sort.Stable(byCall{b})
	b.number()
	b.divideProcesses()
	return b.h, nil
}

// byCall sorts whole operations by the times of their calls, and then by those of their returns. An unknown outcome
// counts as returning at its call, since its client may have given up at once.
type byCall struct{ *builder }

// Len implements sort.Interface.
func (b byCall) Len() int { return len(b.spans) }

// Less implements sort.Interface.
func (b byCall) Less(i, j int) bool {
	if order := b.spans[i].call.compare(b.spans[j].call); order != 0 {
		return order < 0
	}
	return b.lastMoment(i).compare(b.lastMoment(j)) < 0
}

// lastMoment returns the time of the return of an operation, or that of its call if its outcome is unknown.
func (b *builder) lastMoment(i int) moment {
	if b.h.Ops[i].Outcome == sim.Unknown {
		return b.spans[i].call
	}
	return b.spans[i].ret
}

// Swap implements sort.Interface.
func (b byCall) Swap(i, j int) {
	b.spans[i], b.spans[j] = b.spans[j], b.spans[i]
	b.h.Ops[i], b.h.Ops[j] = b.h.Ops[j], b.h.Ops[i]
	b.h.Lines[i], b.h.Lines[j] = b.h.Lines[j], b.h.Lines[i]
}

// number numbers notes, calls and returns in the order of their times, and in this order at equal times. So a call and
// a return at the same time count as concurrent; History.Callers has the order of those of one client.
func (b *builder) number() {
	type end struct {
		at   moment
		rank int
		seq  *uint64
	}
	ends := make([]end, 0, 2*len(b.h.Ops)+len(b.notes))
	for i, at := range b.notes {
		ends = append(ends, end{at, len(ends), &b.h.Faults[i].Seq})
	}
	for i := range b.h.Ops {
		ends = append(ends, end{b.spans[i].call, len(ends), &b.h.Ops[i].CallSeq})
	}
	for i := range b.h.Ops {
		if b.h.Ops[i].Outcome != sim.Unknown {
			ends = append(ends, end{b.spans[i].ret, len(ends), &b.h.Ops[i].ReturnSeq})
		}
	}
	slices.SortFunc(ends, func(a, b end) int { return cmp.Or(a.at.compare(b.at), a.rank-b.rank) })
	for i, e := range ends {
		*e.seq = uint64(i + 1)
	}
	slices.SortStableFunc(b.h.Faults, func(f, g Fault) int { return cmp.Compare(f.Seq, g.Seq) })
}
