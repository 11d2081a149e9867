package solo

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"

	"schism/scenarios/programs/internal/child"
	"schism/scenarios/programs/internal/guest/wire"
)

// End is the way in which a run has ended.
type End int

// The ends of a run.
const (
	running     End = iota
	Succeeded       // exit status 0
	Failed          // another exit status, a signal, or a data race
	Crashed         // a panic, or a fatal error of the runtime
	Deadlocked      // nothing can wake a goroutine
	TimedOut        // it has met a limit that does not depend on the real machine
	Exhausted       // it has met a limit of real resources
	Unsupported     // it has made a call that is not simulated
)

// Result describes a run that has ended.
type Result struct {
	End    End
	Reason string
	// Output is that of both standard streams.
	Output string
	// Races holds the reports of the race detector. A run with any has not succeeded.
	Races string
	// Stack is that of the goroutine that has ended the run, and Stacks those of all. Either may be empty.
	Stack, Stacks string
	// Elapsed is virtual time.
	Elapsed   time.Duration
	StepCount int

	// FailedAt is the place at which a test was first marked as failed, such as "at a_test.go:7", or "". MetTimeout is
	// set if a timer of that goroutine had just expired during a delay.
	FailedAt   string
	MetTimeout bool
	// Outside names the first program or host that the process has looked for, or is "".
	Outside string
	// Interruptions lists those that have happened, unless the mode is [wire.Drawn].
	Interruptions []Interruption
}

// Interruption is a switch at a scheduling point, or a delay.
type Interruption struct {
	// Point identifies it among the runs of one seed.
	Point int64
	// Delay is 0 for a switch.
	Delay time.Duration
	// At is the virtual time of its step.
	At        time.Duration
	Goroutine int64
	// Place and Creator, the place of the go statement, are "" in the standard library.
	Place, Creator string
}

func (r *run) end(e End, reason string) { r.End, r.Reason = e, reason }

func (r *run) outOfCPU() {
	r.end(Exhausted, fmt.Sprintf("it was stopped after %v of real CPU time", r.CPUTime))
}

// observe adds a record of the kernel to the result.
func (r *run) observe(record wire.Record) {
	switch record.Op {
	case wire.Log:
		r.output.Write(record.Data)
	case wire.Failed:
		r.FailedAt, r.MetTimeout = record.S, record.A != 0
	case wire.Outside:
		r.Outside = record.S
	case wire.Interruption:
		r.Interruptions = append(r.Interruptions, Interruption{Point: record.A, Delay: time.Duration(record.B),
			At: r.elapsed(), Goroutine: record.C, Place: record.S, Creator: string(record.Data)})
	case wire.Exit:
		r.exited(record)
	}
}

func (r *run) exited(record wire.Record) {
	switch r.Stack = string(record.Data); record.A {
	case wire.Exited:
		if r.end(Failed, fmt.Sprint("exit status ", record.B)); record.B == 0 && r.Races == "" {
			r.End = Succeeded
		}
	case wire.Signaled:
		r.end(Failed, "signal: "+record.S)
	case wire.Panicked:
		r.end(Crashed, "panic: "+record.S)
	case wire.Spinning:
		r.end(TimedOut, fmt.Sprintf("it has passed %d scheduling points without waiting", record.B))
	case wire.LogFlood:
		r.end(TimedOut, fmt.Sprintf("it has printed more than %d MiB", record.B>>20))
	case wire.Unsupported:
		switch call := r.Binary.SystemCall(record.B); {
		case call == "execve":
			r.end(Unsupported, "it starts "+cmp.Or(record.S, "a child process"))
		case record.S != "":
			r.end(Unsupported, "it needs the system call "+call+" with "+record.S)
		default:
			r.end(Unsupported, "it needs the system call "+call)
		}
	}
}

var fatalError = regexp.MustCompile(`(?m)^(fatal error|panic): .*`)

// died handles the end of a process that its kernel could not report. It returns err if the program is not the cause.
func (r *run) died(err error) error {
	d, ok := errors.AsType[*child.Death](err)
	if !ok {
		return err
	}
	switch fatal := fatalError.FindString(d.Stderr); {
	case d.Hung:
		r.outOfCPU()
	case strings.HasSuffix(fatal, "memory limit exceeded") || strings.HasSuffix(fatal, "out of memory"):
		r.end(Exhausted, fmt.Sprintf("its heap and files need more than %d GiB", memory>>30))
	case strings.HasPrefix(d.Stderr, "SIGSYS"):
		r.end(Unsupported, "it makes a system call from assembly code")
	case fatal != "":
		r.end(Crashed, fatal)
	default:
		return fmt.Errorf("its process has failed outside the simulation: %w", err)
	}
	for goroutine := range strings.SplitSeq(d.Stderr, "\n\n") {
		if r.Stack == "" && strings.Contains(goroutine, " [running") {
			r.Stack = goroutine
		}
	}
	return nil
}
