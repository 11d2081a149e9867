package wire

// SampleKind is the subject of a [Sample].
type SampleKind int64

// The kinds of samples. The overlay has the same numbers for the first two.
const (
	OfCPU        SampleKind = iota // the stack that was running after a fixed amount of CPU time
	OfTimer                        // the stack of a goroutine that a timer has woken, for a random part of all timers
	OfGoroutines                   // the most common stack with the number of its goroutines, or that of the others
	OfPolling                      // a stack in a loop that does not wait, with the number of its scheduling points
)

// Sample is the content of a Sampled record.
type Sample struct {
	Kind  SampleKind
	Count int64
	// Waited is the virtual time for which the goroutine has waited for its timer, in nanoseconds. It is 0 for a
	// goroutine that the timer has started.
	Waited int64
	// Stack holds the calls outside the standard library, the innermost first.
	Stack []Caller
}

// Caller is a frame of a stack. File begins with the path of its module.
type Caller struct {
	Function, File string
	Line           int
}

// Record returns s as a record.
func (s Sample) Record() Record {
	var calls Frame
	for _, c := range s.Stack {
		calls.Add(Record{A: int64(c.Line), S: c.Function, Data: []byte(c.File)})
	}
	return Record{Op: Sampled, A: int64(s.Kind), B: s.Count, C: s.Waited, Data: calls}
}

// SampleOf returns the content of a Sampled record.
func SampleOf(r Record) Sample {
	s := Sample{Kind: SampleKind(r.A), Count: r.B, Waited: r.C}
	for c := range Frame(r.Data).Records() {
		s.Stack = append(s.Stack, Caller{Function: c.S, File: string(c.Data), Line: int(c.A)})
	}
	return s
}
