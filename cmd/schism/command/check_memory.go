package command

import (
	"fmt"
	"io/fs"
	"regexp"
	"strconv"
)

// checkMemory returns the default of --memory for check: 3GiB, or less if the Linux system at root would end the
// process before that.
func checkMemory(root fs.FS) string {
	mebibytes := int64(3 << 10)
	for _, limit := range []struct {
		file, pattern string
		// perMiB is the number of the file's units in a MiB, and percent the share that check may use.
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
	return fmt.Sprintf("%dMiB", mebibytes)
}
