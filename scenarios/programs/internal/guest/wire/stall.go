package wire

import "strings"

// GoroutineStall is the content of a Stall or a Stalled record. The first fields are those of sim.Stall.
type GoroutineStall struct {
	At, From   string
	Draw, Pass int64
	// For is in nanoseconds.
	For   int64
	Crash bool
	// OneIn is the chance of each place to be drawn. With 0 it is one in the number of places that the process has
	// passed, so that a stall hits about one place in a program of any size; but then no place is drawn in the first
	// half second from the first stall of the process.
	OneIn int64
	// If IsNew is set, Draw counts the places that the process passes for the first time after NewAfter nanoseconds,
	// and within NewFor more.
	IsNew            bool
	NewAfter, NewFor int64
	// If Starting is positive, the stall is a slow start that lasts for that many nanoseconds from the start of the
	// process. PPM is the share of the places that it selects, in parts per million.
	Starting, PPM int64
	// ID comes back in the records about this stall.
	ID int64
	// Files holds the paths of the files of At and From, in a Stalled record of a server.
	Files [2]string
}

// Record returns s as a record of the kind Stall or Stalled. Its Data has nested records with the other fields.
func (s GoroutineStall) Record(op Op) Record {
	var more Frame
	nested := Record{A: s.Draw, B: s.OneIn}
	if s.Crash {
		nested.C = 1
	}
	more.Add(nested)
	if s.IsNew {
		more.Add(Record{Op: Stall, A: s.NewAfter, B: s.NewFor})
	}
	if s.Starting > 0 {
		more.Add(Record{Op: Clock, A: s.Starting, B: s.PPM})
	}
	if s.Files[0] != "" {
		more.Add(Record{Op: Stalled, S: s.Files[0], Data: []byte(s.Files[1])})
	}
	return Record{Op: op, A: s.ID, B: s.Pass, C: s.For, S: s.At + " " + s.From, Data: more}
}

// StallOf returns the content of a Stall or a Stalled record.
func StallOf(r Record) GoroutineStall {
	s := GoroutineStall{ID: r.A, Pass: r.B, For: r.C}
	s.At, s.From, _ = strings.Cut(r.S, " ")
	for nested := range Frame(r.Data).Records() {
		switch nested.Op {
		case Stall:
			s.IsNew, s.NewAfter, s.NewFor = true, nested.A, nested.B
		case Clock:
			s.Starting = nested.A
			s.PPM = nested.B
		case Stalled:
			s.Files = [2]string{nested.S, string(nested.Data)}
		default:
			s.Draw, s.OneIn, s.Crash = nested.A, nested.B, nested.C != 0
		}
	}
	return s
}

// FileChange is the content of a Changing record: a goroutine is about to make a call that changes a file.
type FileChange struct {
	// Call names the kind of the call: "a write".
	Call string
	// Lines holds the line of the program that makes the call, and then the lines of its callers.
	Lines []string
}

// Record returns c as a record.
func (c FileChange) Record() Record {
	r := Record{Op: Changing, S: c.Call}
	for _, line := range c.Lines {
		r.Data = append(append(r.Data, line...), ' ')
	}
	return r
}

// FileChangeOf returns the content of a Changing record.
func FileChangeOf(r Record) FileChange {
	return FileChange{Call: r.S, Lines: strings.Fields(string(r.Data))}
}
