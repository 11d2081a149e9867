//go:build !linux

package child

import (
	"errors"
	"time"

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

// Interrupt does nothing.
func (*Process) Interrupt() {}

// Kill does nothing.
func (*Process) Kill() {}

// Group holds the processes of one world.
type Group struct{}
