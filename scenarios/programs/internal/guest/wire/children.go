package wire

// This file has the records for the child processes of a test. Each child is a real process, whose own kernel has only
// its scheduler, its clocks, its signals and its memory. The kernel of the test holds all files and sockets, and the
// table of processes. The world carries the system calls of a child there, and the results back.

// Command is the content of a Spawn record: a program that a process wants to start.
type Command struct {
	// Path is the program, and Dir the working directory. In a record for the world, both are clean and absolute.
	Path, Dir string
	Args, Env []string
	// Files holds the descriptors of the caller that become the descriptors 0, 1, 2 and so on of the child.
	Files []uintptr
	// If SetsGroup is set, the child joins the process group Group, or leads a new one if Group is 0.
	SetsGroup, SetsSession bool
	Group                  int64
	// DeathSignal is the signal that the child gets when its parent ends, or 0.
	DeathSignal int64
	// IgnoredSignals has the bit 1<<n set if the caller ignores the signal n, which the child then does too.
	IgnoredSignals int64

	// The kernel of the test sets the remaining fields.

	// Process is the ID of the child, and Test the number of the test to which it belongs.
	Process, Test int64
	// Exists is set if Path is a file. Head is then the start of its content.
	Exists bool
	Head   string
}

// Record returns c as a record. Its Data has a nested record for each argument, variable and descriptor.
func (c Command) Record() Record {
	var parts Frame
	parts.Add(Record{Op: Spawn, A: c.Group, B: c.DeathSignal, C: c.IgnoredSignals, S: c.Dir, Data: []byte(c.Head)})
	for _, arg := range c.Args {
		parts.Add(Record{Op: Arg, S: arg})
	}
	for _, variable := range c.Env {
		parts.Add(Record{Op: Env, S: variable})
	}
	for _, fd := range c.Files {
		parts.Add(Record{Op: File, A: int64(fd)})
	}
	flags := pack(c.SetsGroup, c.SetsSession, c.Exists)
	return Record{Op: Spawn, A: c.Process, B: c.Test, C: flags, S: c.Path, Data: parts}
}

// CommandOf returns the content of a Spawn record.
func CommandOf(r Record) Command {
	c := Command{Process: r.A, Test: r.B, Path: r.S}
	unpack(r.C, &c.SetsGroup, &c.SetsSession, &c.Exists)
	for part := range Frame(r.Data).Records() {
		switch part.Op {
		case Spawn:
			c.Group = part.A
			c.DeathSignal = part.B
			c.IgnoredSignals = part.C
			c.Dir = part.S
			c.Head = string(part.Data)
		case Arg:
			c.Args = append(c.Args, part.S)
		case Env:
			c.Env = append(c.Env, part.S)
		case File:
			c.Files = append(c.Files, uintptr(part.A))
		}
	}
	return c
}

// Direction is the way in which the bytes of an argument travel in a forwarded call.
type Direction int64

// The directions.
const (
	NoBuffer Direction = iota // the argument is a number or nil
	In                        // the call reads the buffer
	Out                       // the call fills the start of the buffer, and returns the number of those bytes
	InOut                     // the call may read and change the whole buffer
)

// CallArgument is an argument of a [ForwardedCall].
type CallArgument struct {
	Direction Direction
	// Word is the number, or the size of the buffer. Data is empty for the directions NoBuffer and Out.
	Word uintptr
	Data []byte
}

// ForwardedCall is the content of a Forward record: one attempt of a system call that a child makes.
type ForwardedCall struct {
	Trap uintptr
	Args [6]CallArgument
	// Ticket identifies the attempt among those of its process. Now is the monotonic clock of that process.
	Ticket, Now int64
	// HasLagged is set in the attempt after the outcome [Lags].
	HasLagged bool
	// The kernel of the test cannot see the stack of the caller. ByLibrary is set if an internal package of the
	// standard library has made the call, and ByCommand if exec.Command has. Each is set only for calls that need it.
	ByLibrary, ByCommand bool
}

// Record returns c as a record. Its Data has a nested record for each argument.
func (c *ForwardedCall) Record() Record {
	var args Frame
	args.Add(Record{A: c.Now})
	for _, a := range &c.Args {
		args.Add(Record{A: int64(a.Word), B: int64(a.Direction), Data: a.Data})
	}
	flags := pack(c.HasLagged, c.ByLibrary, c.ByCommand)
	return Record{Op: Forward, A: int64(c.Trap), B: c.Ticket, C: flags, Data: args}
}

// ForwardedCallOf returns the content of a Forward record. Its buffers are parts of r.Data.
func ForwardedCallOf(r Record) ForwardedCall {
	c := ForwardedCall{Trap: uintptr(r.A), Ticket: r.B}
	unpack(r.C, &c.HasLagged, &c.ByLibrary, &c.ByCommand)
	i := 0
	for nested := range Frame(r.Data).Records() {
		if i == 0 {
			c.Now = nested.A
		} else {
			c.Args[i-1] = CallArgument{Direction: Direction(nested.B), Word: uintptr(nested.A), Data: nested.Data}
		}
		i++
	}
	return c
}

// Outcome is the way in which an attempt of a forwarded call has ended. The kernel of the test runs no goroutine for a
// child, so it leaves all waiting and all exits to the kernel of the child.
type Outcome int64

// The outcomes, with the meaning of [CallResult.Value].
const (
	Returns Outcome = iota // the result of the call
	Syncs                  // likewise, but the caller must first wait for as long as a sync takes
	Waits                  // none; the caller must try again after the Retry record with its ticket
	Lags                   // a call that changes a file; the caller may lag before that, and must try again
	Exits                  // the number in the Exit record with which the caller must end
)

// CallResult is the content of a Returned record.
type CallResult struct {
	Outcome      Outcome
	Value, Errno int64
	// Cause and Text are those of the Exit record for the outcome Exits.
	Cause int64
	Text  string
	// Now is the monotonic clock of the test's kernel.
	Now int64
	// Buffers holds the new content of the arguments that the call has changed.
	Buffers [6][]byte
}

// Record returns c as a record. Its Data has a nested record for each buffer.
func (c *CallResult) Record() Record {
	var parts Frame
	parts.Add(Record{Op: Returned, A: c.Errno, B: c.Cause})
	for i, b := range &c.Buffers {
		if len(b) > 0 {
			parts.Add(Record{Op: Bytes, A: int64(i), Data: b})
		}
	}
	return Record{Op: Returned, A: int64(c.Outcome), B: c.Value, C: c.Now, S: c.Text, Data: parts}
}

// CallResultOf returns the content of a Returned record. Its buffers are parts of r.Data.
func CallResultOf(r Record) CallResult {
	c := CallResult{Outcome: Outcome(r.A), Value: r.B, Now: r.C, Text: r.S}
	for part := range Frame(r.Data).Records() {
		if part.Op == Returned {
			c.Errno = part.A
			c.Cause = part.B
		} else {
			c.Buffers[part.A] = part.Data
		}
	}
	return c
}
