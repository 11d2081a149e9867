package wire

import "strings"

// SchedulingRules is the content of a Scheduling record.
type SchedulingRules struct {
	Mode Mode
	// ReportsChanges asks for a FileChange before each call that changes a file.
	ReportsChanges bool
	// HidesLayout keeps the addresses and line numbers of a binary, and its idle initializers, from changing the run.
	HidesLayout bool
	// MaxPollers, if not 0, ends the process once that many of its goroutines are in busy loops that are not idle.
	// These then share the speed of one processor, so that the process gets there quickly.
	MaxPollers int64
}

// Record returns s as a record.
func (s SchedulingRules) Record() Record {
	return Record{Op: Scheduling, A: int64(s.Mode), C: s.MaxPollers, B: pack(s.ReportsChanges, s.HidesLayout)}
}

// SchedulingRulesOf returns the content of a Scheduling record.
func SchedulingRulesOf(r Record) SchedulingRules {
	s := SchedulingRules{Mode: Mode(r.A), MaxPollers: r.C}
	unpack(r.B, &s.ReportsChanges, &s.HidesLayout)
	return s
}

// Interrupt is the content of an Interruption record. The world sets only Point and Delay.
type Interrupt struct {
	// Point identifies it among the runs of one seed. Delay is in nanoseconds, and 0 for a switch.
	Point, Delay int64
	// Timer is set for a switch at which a timer fires.
	Timer bool
	// IsHold is set for the delay of a [Hold].
	IsHold bool
	// At is the monotonic time.
	At, Goroutine int64
	// Place and Creator, the place of the go statement, are "" in the standard library.
	Place, Creator string
}

// Record returns i as a record.
func (i Interrupt) Record() Record {
	return Record{Op: Interruption, A: i.Point, B: i.Delay, C: pack(i.Timer, i.IsHold), S: i.Place,
		Data: append(appendNumbers(nil, i.At, i.Goroutine), i.Creator...)}
}

// InterruptOf returns the content of an Interruption record.
func InterruptOf(r Record) Interrupt {
	i := Interrupt{Point: r.A, Delay: r.B, Place: r.S}
	unpack(r.C, &i.Timer, &i.IsHold)
	i.Creator = string(cutNumbers(r.Data, &i.At, &i.Goroutine))
	return i
}

// Point is the content of an Observed record: a scheduling point that a goroutine has reached.
type Point struct {
	Goroutine int64
	// Place is the innermost line outside the standard library, and Call the function that it calls. From is the next
	// such line on the stack. Each may be "".
	Place, Call, From string
}

// Record returns p as a record.
func (p Point) Record() Record {
	return Record{Op: Observed, A: p.Goroutine, S: p.Place, Data: []byte(p.Call + "\n" + p.From)}
}

// PointOf returns the content of an Observed record.
func PointOf(r Record) Point {
	call, from, _ := strings.Cut(string(r.Data), "\n")
	return Point{Goroutine: r.A, Place: r.S, Call: call, From: from}
}

// SelectPlace is the content of a Select record.
type SelectPlace struct {
	// ID identifies the select in its process.
	ID int64
	// File begins with the path of its module. Line is that of the select, or that of its case if it has only one.
	File string
	Line int
}

// Record returns p as a record.
func (p SelectPlace) Record() Record { return Record{Op: Select, A: p.ID, B: int64(p.Line), S: p.File} }

// SelectPlaceOf returns the content of a Select record.
func SelectPlaceOf(r Record) SelectPlace { return SelectPlace{ID: r.A, Line: int(r.B), File: r.S} }
