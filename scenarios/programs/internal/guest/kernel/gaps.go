//go:build linux && (amd64 || arm64)

package kernel

import (
	"runtime"
	"strings"
	"syscall"

	"schism/scenarios/programs/internal/guest/fstree"
	"schism/scenarios/programs/internal/guest/wire"
)

// gaps holds the state for noticing that a test needs something which the simulated host does not have.
type gaps struct {
	// listened holds the ports on which the process has ever listened.
	listened map[uint16]bool
	// hasFinalizer is set once the program itself has made a finalizer, a cleanup or a weak pointer.
	hasFinalizer bool
}

func newGaps() gaps { return gaps{listened: map[uint16]bool{}} }

// noteStatus is called when the program asks for the status of a path. It returns an inode that stands in for the file,
// or nil.
func (k *Kernel) noteStatus(path string) *fstree.Inode {
	name, isProgram := strings.CutPrefix(path, wire.ProgramDir+"/")
	switch {
	case !k.isSolo:
	case isProgram && !k.isCalledByCommand():
		k.noteOfCaller(wire.TestLooksOutside, "the program "+name)
	case isProgram && k.controls.testing:
		// If the lookup failed, the test could ignore the error of its command, and pass without having done its work.
		// So it succeeds, and the world decides about the program when that starts.
		return k.newPseudo(fstree.Regular | 0o755)
	case isProgram:
		k.exit(wire.Unsupported, syscall.SYS_EXECVE, "the child process "+name)
	case path == wire.RestartPath && k.served != nil:
		k.exit(wire.Unsupported, -1, path)
	case path == wire.RestartPath:
		k.restart()
	}
	return nil
}

// isCalledByCommand reports whether exec.Command has made the current call.
func (k *Kernel) isCalledByCommand() bool {
	if k.served != nil {
		return k.served.request.ByCommand
	}
	return calledFrom("os/exec.Command")
}

// noteDestination is called when s connects or sends to an address, which may be outside this host.
func (k *Kernel) noteDestination(s *socket, to address, outside bool) {
	const dnsPort = 53
	switch {
	case !k.controls.testing:
	case to.port == dnsPort && s.kind == syscall.SOCK_DGRAM:
		k.noteOfCaller(wire.TestLooksOutside, "a DNS server")
	case outside:
		k.noteOfCaller(wire.TestLooksOutside, "the host "+to.String())
	case s.kind == syscall.SOCK_DGRAM:
		if _, err := k.receiver(s.kind, s.local, to); err != 0 {
			k.noteOfCaller(wire.TestMisses, to.String())
		}
	}
}

func (k *Kernel) noteListener(s *socket) {
	if k.controls.testing && s.isIP() {
		k.tests.listened[s.local.port] = true
	}
}

// noteRefusal is called when a connection to an address of this host has failed. Unless the test has once listened
// there itself, it probably expects a server of the real machine, such as a database. A test with children may
// instead be waiting for one of them to listen.
func (k *Kernel) noteRefusal(to address, err errno) {
	switch {
	case k.spawned > 0:
	case to.isFile() && err == syscall.ENOENT:
		k.noteOfCaller(wire.TestIsRefused, "a server at "+to.path)
	case to.path == "" && !k.tests.listened[to.port]:
		k.noteOfCaller(wire.TestIsRefused, "a server at "+to.String())
	}
}

// noteMissing is called when a directory lacks a name. A real machine has files of its own in the root, in the home
// directory and in /tmp, which a real run of the test would read or change.
func (k *Kernel) noteMissing(dir *fstree.Inode, name string) {
	if !k.controls.testing || dir.Parent == nil || dir.Parent.Number != fstree.Root {
		return
	}
	switch path := dir.Join(name); {
	case path == "schism" || path == "sys": // the paths of wire, and those that the standard library probes
	case dir.Number != fstree.Root && dir.Name != "root" && dir.Name != "tmp":
	case !calledFrom("os.MkdirTemp") && !calledFrom("os.CreateTemp"):
		k.noteOfCaller(wire.TestMisses, "/"+path)
	}
}

// noteUse handles the calls with which the runtime reports the use of a feature that is not simulated.
func (k *Kernel) noteUse(trap uintptr) {
	switch trap {
	case trapTrace:
		k.exit(wire.Unsupported, -1, "the execution tracer")
	case trapFinalizer:
		k.tests.hasFinalizer = k.tests.hasFinalizer || isProgram(userOfRuntime())
	case trapCollect:
		if k.tests.hasFinalizer {
			k.noteOfCaller(wire.TestCollects, "")
		}
	case trapStatistics: // a library may read them for its metrics, which are no concern of the test
		if f := userOfRuntime(); strings.HasSuffix(f.File, "_test.go") || topOf(f) == "testing" {
			k.noteOfCaller(wire.TestCountsMemory, "")
		}
	}
}

// userOfRuntime returns the caller's innermost frame outside the kernel, the runtime and the package weak.
func userOfRuntime() runtime.Frame {
	var callers [16]uintptr
	frames := runtime.CallersFrames(callers[:runtime.Callers(0, callers[:])])
	for {
		f, more := frames.Next()
		if top := topOf(f); !more || top != "runtime" && top != "weak" && top != "internal" {
			return f
		}
	}
}
