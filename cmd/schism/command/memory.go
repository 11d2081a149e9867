package command

import (
	"fmt"
	"io/fs"
	"regexp"
	"strconv"
)

// checkMemory returns the default of --memory for check.
func checkMemory(root fs.FS) string { return fmt.Sprintf("%dMiB", grantedMemory(root, 3<<10)) }

// grantedMemory returns mebibytes, or less if the Linux system at root would end the process before it has that much.
func grantedMemory(root fs.FS, mebibytes int64) int64 {
	for _, limit := range []struct {
		file, pattern string
		// perMiB is the number of the file's units in a MiB.
		perMiB int64
	}{
		{"proc/meminfo", `MemTotal:\s+(\d+)`, 1 << 10},
		{"sys/fs/cgroup/memory.max", `^(\d+)`, 1 << 20},
		{"proc/self/limits", `Max data size\s+(\d+)`, 1 << 20},
	} {
		if n, ok := numberIn(root, limit.file, limit.pattern); ok {
			mebibytes = min(mebibytes, max(1, n/limit.perMiB*3/4))
		}
	}
	if space, ok := addressLimit(root); ok {
		// The runtime has reserved over 1 GB of addresses before the program starts. Of the rest, it wastes much: a
		// slice that grows leaves a gap, and each further thread reserves addresses, too.
		reserved, _ := numberIn(root, "proc/self/status", `VmSize:\s+(\d+)`)
		free := space>>20 - reserved>>10
		mebibytes = min(mebibytes, max(reservedHeapMebibytes, free*35/100))
	}
	return mebibytes
}

// reservedHeapMebibytes is the memory that a process can count on within the addresses that it has reserved at its
// start. The runtime reserves the heap in parts of 64 MiB, and begins at a random place in the first.
const reservedHeapMebibytes = 16

// addressLimit returns the bytes of addresses that ulimit -v grants the process, or false if it sets no limit.
func addressLimit(root fs.FS) (int64, bool) {
	return numberIn(root, "proc/self/limits", `Max address space\s+(\d+)`)
}

// numberIn returns the number that the group of a pattern matches in a file. It returns false if there is none.
func numberIn(root fs.FS, file, pattern string) (int64, bool) {
	text, _ := fs.ReadFile(root, file) // without the file there is no number
	m := regexp.MustCompile(pattern).FindSubmatch(text)
	if m == nil {
		return 0, false
	}
	n, err := strconv.ParseInt(string(m[1]), 10, 64)
	return n, err == nil
}
