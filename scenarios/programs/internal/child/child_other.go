//go:build !linux

package child

import (
	"errors"
	"time"

	"schism/scenarios/internal/observe/cover"
	"schism/scenarios/programs/internal/guest/wire"
)

// Process cannot be started on this platform.
type Process struct{}

// Start fails.
func Start(Config) (*Process, error) { return nil, errors.ErrUnsupported }

// Step fails.
func (*Process) Step(wire.Frame) (wire.Frame, error) { return nil, errors.ErrUnsupported }

// Races returns nothing.
func (*Process) Races() string { return "" }

// CPUTime returns 0.
func (*Process) CPUTime() time.Duration { return 0 }

// RunTime returns 0.
func (*Process) RunTime() time.Duration { return 0 }

// IdleSize returns 0.
func (*Process) IdleSize() int64 { return 0 }

// Collect does nothing.
func (*Process) Collect(*cover.Profile) {}

// Suspend fails.
func (*Process) Suspend() error { return errors.ErrUnsupported }

// Resume does nothing.
func (*Process) Resume() {}

// Group returns nil.
func (*Process) Group() *Group { return nil }

// Interrupt does nothing.
func (*Process) Interrupt() {}

// Kill does nothing.
func (*Process) Kill() {}

// Group holds the processes of one world.
type Group struct{}

// ThreadTime returns 0.
func (*Group) ThreadTime() time.Duration { return 0 }
