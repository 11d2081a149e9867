package node

import (
	"time"

	"schism/scenarios/internal/observe/cover"
	"schism/scenarios/programs/internal/build"
	"schism/scenarios/programs/internal/decode"
)

// Program is a binary with the configuration of one node. See programs.Program for the fields.
type Program struct {
	Binary              *build.Binary
	Args, JoinArgs, Env []string
	Files               map[string]string
	Patterns            Patterns

	MaxGoroutines             int
	Memory, LogSize           int64
	StepTime, StopsWithin     time.Duration
	MayExit, AllowUnsupported bool
	AllowHandlerPanics        bool
	MayHalt                   bool
	// hasPipes is set by [NewPiped].
	hasPipes bool
	// Cover gets the counters of a binary that has them.
	Cover *cover.Profile
	// Schema returns the protobuf types in the binary. Only traced runs call it.
	Schema decode.SchemaFunc
	// IsUpgrade is set for the next release of the servers.
	IsUpgrade bool
}
