//go:build linux && (amd64 || arm64)

package kernel

import (
	"strconv"
	"strings"

	"schism/scenarios/programs/internal/guest/wire"
)

// trapHushedWrite offers the kernel a write of a hushed statement; see overlay/hooks/runtime/hush.txt. Its arguments
// are those of the system call, and a kind.
const trapHushedWrite = 1900

// The kinds of trapHushedWrite.
const (
	// beforeHush has no data. It passes on the earlier output of print and println.
	beforeHush = iota
	byLogger
	byOther
)

// writeHushed passes the data to the world if it belongs to a log, and then returns 1. The standard output of a
// Maelstrom node or of a child process is no log, since another program reads it.
func (k *Kernel) writeHushed(c *Call) uintptr {
	kind := c.arg[3]
	if k.isChild {
		return 0
	}
	if kind == beforeHush {
		k.log(nil)
		return 0
	}

	d := k.descriptor(c.arg[0])
	isStream := d != nil && d.object == logDevice
	isLogFile := kind == byLogger && (d == nil || d.file() != nil)
	if !isStream && !isLogFile {
		return 0
	}

	record := wire.Record{Op: wire.Log, A: 1}
	if !isStream {
		record.B = 1
	}
	for _, text := range [...][]byte{k.runtime.Printed(), c.bytes(1)} {
		if len(text) > 0 {
			record.Data = text
			k.out.Add(record)
		}
	}
	return 1
}

// movedLines is the result of newlogs.MovedLines in the hushed build of a test. The linker sets it.
var movedLines string

// earlierLine returns the name that a line of a function, such as "store.go:31", has had in the earlier source. The
// seed of a test selects the places of its stalls by these names.
func earlierLine(line, function string) string {
	if movedLines == "" || line == "" {
		return line
	}

	file, digits, _ := strings.Cut(line, ":")
	number, _ := strconv.Atoi(digits)
	function = strings.ReplaceAll(function, "%2e", ".")
	shift := 0
	for entry := range strings.SplitSeq(movedLines, ",") {
		fields := strings.Split(entry, ":")
		first, _ := strconv.Atoi(fields[2])
		isInPackage := strings.HasPrefix(function, fields[0]+".") || strings.HasPrefix(function, fields[0]+"_test.")
		if isInPackage && fields[1] == file && first <= number {
			shift, _ = strconv.Atoi(fields[3])
		}
	}
	return file + ":" + strconv.Itoa(number+shift)
}
