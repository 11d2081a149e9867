//go:build linux && (amd64 || arm64)

package kernel

import "runtime"

// returnAddress is a result of [runtime.Callers]. It stands for exactly one frame, even if that is inlined.
type returnAddress uintptr

// lineCache maps frames to their lines. Finding these takes several times as long as the walk of the stack, and a
// program passes the same frames again and again. The size of the binary bounds their number.
//
// No goroutine of the program may make or empty the map, since that would draw from the program's random numbers.
type lineCache map[returnAddress]sourceLine

// sourceLine is a line of the program, such as "store.go:31", with the full name of its function.
type sourceLine struct{ name, function string }

// at returns the line for a result of [runtime.Callers], or the zero value if that is in the standard library.
func (c lineCache) at(caller uintptr) sourceLine {
	line, seen := c[returnAddress(caller)]
	if seen {
		return line
	}
	if f, _ := runtime.CallersFrames([]uintptr{caller}).Next(); isProgram(f) {
		line = sourceLine{lineOf(f), f.Function}
	}
	c[returnAddress(caller)] = line
	return line
}

// innermostPlace returns "at a.go:7" for the caller's innermost frame outside the standard library, or "".
func (c lineCache) innermostPlace() string {
	var callers [256]uintptr
	for _, caller := range callers[:runtime.Callers(0, callers[:])] {
		if line := c.at(caller).name; line != "" {
			return "at " + line
		}
	}
	return ""
}

// fileOf returns the path of the file with a line such as "store.go:31" that is on the caller's stack, or "".
func fileOf(line string) string {
	var callers [256]uintptr
	frames := runtime.CallersFrames(callers[:runtime.Callers(0, callers[:])])
	for more := true; more; {
		var f runtime.Frame
		f, more = frames.Next()
		if isProgram(f) && lineOf(f) == line {
			return f.File
		}
	}
	return ""
}
