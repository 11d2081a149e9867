//go:build linux && (amd64 || arm64)

package kernel

import (
	"bytes"
	"flag"
	"fmt"
	"math/rand/v2"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"
	"unsafe"

	"schism/scenarios/programs/internal/guest/wire"
)

var sequences = flag.Uint64("schism.sequences", 100, "random sequences of each kind that are compared with Linux")

// system is Linux or the simulated kernel. A sequence draws the same calls for both while their results agree.
type system struct {
	*rand.Rand
	syscall func(trap uintptr, args [6]uintptr) (uintptr, errno)
	// fds holds the open descriptors, or -1. The log names them by their indexes.
	fds [4]int
	log []string
}

// noRuntime is enough for calls that do not block.
type noRuntime struct{ Runtime }

func (noRuntime) WriteStderr(string) {}

func simulated() func(uintptr, [6]uintptr) (uintptr, errno) {
	k := New(noRuntime{}, new(Controls))
	k.host, k.args = wire.Servers+1, []string{"test"}
	return func(trap uintptr, args [6]uintptr) (uintptr, errno) { return k.Call(&Call{trap: trap, arg: args}) }
}

func linux(pause time.Duration) func(uintptr, [6]uintptr) (uintptr, errno) {
	return func(trap uintptr, a [6]uintptr) (uintptr, errno) {
		r, _, err := syscall.Syscall6(trap, a[0], a[1], a[2], a[3], a[4], a[5])
		time.Sleep(pause)
		return r, err
	}
}

// slot is an index of system.fds.
type slot int

// raw makes a call whose arguments are numbers, slots, strings and buffers.
func (s *system) raw(trap uintptr, args ...any) (int, errno) {
	var pinner runtime.Pinner
	defer pinner.Unpin()
	var words [6]uintptr
	for i, arg := range args {
		if text, ok := arg.(string); ok {
			arg = []byte(text + "\x00")
		}
		switch v := arg.(type) {
		case int:
			words[i] = uintptr(v)
		case slot:
			words[i] = uintptr(s.fds[v])
		case []byte:
			pinner.Pin(&v[0])
			words[i] = uintptr(unsafe.Pointer(&v[0]))
		}
	}
	r, err := s.syscall(trap, words)
	return int(r), err
}

// call is raw with a line in the log.
func (s *system) call(name string, trap uintptr, args ...any) int {
	n, err := s.raw(trap, args...)
	shown := n
	if name == "open" || trap == syscall.SYS_SOCKET || trap == syscall.SYS_ACCEPT4 ||
		trap == syscall.SYS_DUP {
		shown = min(n, 0)
	}
	for _, arg := range args {
		if _, buffer := arg.([]byte); !buffer {
			name += fmt.Sprint(" ", arg)
		}
	}
	s.note("%s = %d, %v", name, shown, err)
	return n
}

func (s *system) note(format string, args ...any) {
	s.log = append(s.log, fmt.Sprintf(format, args...))
}

// keep closes the descriptor in a slot, and puts another one there.
func (s *system) keep(i slot, fd int) {
	s.call("close", syscall.SYS_CLOSE, i)
	s.fds[i] = fd
}

func (s *system) slot() slot { return slot(s.IntN(len(s.fds))) }

func (s *system) data(limit int) []byte {
	return bytes.Repeat([]byte{byte('a' + s.IntN(26))}, 1+s.IntN(limit))
}

func oneOf[T any](s *system, values ...T) T { return values[s.IntN(len(values))] }

// compare plays random sequences on Linux, each in an empty directory, and on the simulated kernel. reached lists
// results that some sequence must have.
func compare(t *testing.T, sequence func(*system), reached ...errno) {
	defer syscall.Umask(syscall.Umask(0o022))
	play := func(seed uint64, on func(uintptr, [6]uintptr) (uintptr, errno)) []string {
		s := &system{Rand: rand.New(rand.NewPCG(seed, 0)), syscall: on, fds: [4]int{-1, -1, -1, -1}}
		sequence(s)
		for i := range s.fds {
			s.keep(slot(i), -1)
		}
		return s.log
	}
	seen := map[string]bool{}
	for seed := range *sequences {
		got, difference := play(seed, simulated()), ""
		// A busy Linux may deliver on loopback after the call has returned, so a difference must survive pauses.
		for _, pause := range []time.Duration{0, time.Millisecond, 20 * time.Millisecond} {
			t.Run(fmt.Sprint(seed), func(t *testing.T) {
				t.Chdir(t.TempDir())
				difference = firstDifference(got, play(seed, linux(pause)))
			})
			if difference == "" {
				break
			}
		}
		if difference != "" {
			t.Fatalf("seed %d:\n%s", seed, difference)
		}
		for _, line := range got {
			_, result, _ := strings.Cut(line, "= -1, ")
			seen[result] = true
		}
	}
	for _, err := range reached {
		if !seen[err.Error()] {
			t.Errorf("no call has returned %q", err)
		}
	}
}

func firstDifference(got, want []string) string {
	for i := range min(len(got), len(want)) {
		if got[i] != want[i] {
			return fmt.Sprintf("%s\nsimulated: %s\nLinux:     %s", strings.Join(got[:i], "\n"), got[i], want[i])
		}
	}
	return ""
}

func (noRuntime) Current() Goroutine { return Goroutine{} }
