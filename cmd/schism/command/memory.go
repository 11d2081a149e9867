package command

import (
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"runtime"
	"runtime/debug"
	"strconv"

	"schism/scenarios"
)

// checkMemory returns the default of --memory for check.
func checkMemory(root fs.FS) string { return fmt.Sprintf("%dMiB", grantedMemory(root, 3<<10)) }

// tuneCollector lets the heap grow far between collections, but within a soft limit. A hard search for a linearization
// would otherwise make a heap of over 10 GB. If GOGC is set, nothing changes; GOMEMLIMIT replaces the limit.
func tuneCollector() {
	if os.Getenv("GOGC") != "" {
		return
	}
	debug.SetGCPercent(scenarios.HuntGCPercent)
	if os.Getenv("GOMEMLIMIT") == "" {
		wanted := max(3<<10, workerMebibytes*int64(runtime.GOMAXPROCS(0)))
		debug.SetMemoryLimit(grantedMemory(os.DirFS("/"), wanted) << 20)
	}
}

// grantedMemory returns mebibytes, or less if the Linux system at root would end the process before it has that much.
func grantedMemory(root fs.FS, mebibytes int64) int64 {
	for _, limit := range []struct {
		file, pattern string
		// perMiB is the number of the file's units in a MiB, and percent the share that may be used.
		perMiB, percent int64
	}{
		{"proc/meminfo", `MemTotal:\s+(\d+)`, 1 << 10, 75},
		{"sys/fs/cgroup/memory.max", `^(\d+)`, 1 << 20, 75},
		{"proc/self/limits", `Max data size\s+(\d+)`, 1 << 20, 75},
		{"proc/self/limits", `Max address space\s+(\d+)`, 1 << 20, 35}, // the runtime reserves much more than it uses
	} {
		text, _ := fs.ReadFile(root, limit.file) // without the file there is no such limit
		if m := regexp.MustCompile(limit.pattern).FindSubmatch(text); m != nil {
			n, _ := strconv.ParseInt(string(m[1]), 10, 64)
			mebibytes = min(mebibytes, max(1, n/limit.perMiB*limit.percent/100))
		}
	}
	return mebibytes
}
