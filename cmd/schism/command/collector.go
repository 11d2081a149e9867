package command

import (
	"os"
	"runtime"
	"runtime/debug"

	"schism/scenarios/tool"
)

// tuneCollector lets the heap grow far between collections, but within a soft limit. A hard search for a linearization
// would otherwise make a heap of over 10 GB. If GOGC is set, nothing changes; GOMEMLIMIT replaces the limit. The
// function end restores the earlier settings.
func tuneCollector() (end func()) {
	if os.Getenv("GOGC") != "" {
		return func() {}
	}

	processors := int64(runtime.GOMAXPROCS(0))
	limit := debug.SetMemoryLimit(-1)
	if os.Getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(grantedMemory(os.DirFS("/"), max(3<<10, workerMebibytes*processors)) << 20)
	}

	restore := tool.RelaxCollector()
	return func() {
		restore()
		debug.SetMemoryLimit(limit)
	}
}
