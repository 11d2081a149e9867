//go:build linux && (amd64 || arm64)

package kernel

import (
	"path"
	"slices"
	"strings"
	"syscall"
	"unsafe"

	"schism/scenarios/programs/internal/guest/fstree"
	"schism/scenarios/programs/internal/guest/wire"
)

// maxHead is the number of bytes from the start of a program by which the world may identify it.
const maxHead = 16 << 10

// forkExec holds the arguments of the function of that name in the package syscall. The overlay declares the same
// layout, and passes it as the second argument of a call of execve whose first argument is nil.
type forkExec struct {
	path string
	args []string
	attr *syscall.ProcAttr
}

// execve turns a call of forkExec into a call trapSpawn, whose only buffer can be forwarded.
func (k *Kernel) execve(c *Call) (int, errno) {
	switch {
	case !k.controls.testing:
		return 0, k.unsupported(c, "")
	case pointer[byte](c, 0) != nil:
		return 0, k.unsupported(c, "another program in place of itself, with syscall.Exec")
	}
	f := pointer[forkExec](c, 1)
	command := wire.Command{Path: f.path, Dir: f.attr.Dir, Args: f.args, Env: f.attr.Env, Files: f.attr.Files}
	hasNull := func(word string) bool { return strings.Contains(word, "\x00") }
	if hasNull(f.path+f.attr.Dir) || slices.ContainsFunc(f.args, hasNull) || slices.ContainsFunc(f.attr.Env, hasNull) {
		return 0, syscall.EINVAL
	}
	if sys := f.attr.Sys; sys != nil {
		if field := unsimulatedField(sys); field != "" {
			return 0, k.unsupported(c, "a child process with SysProcAttr."+field)
		}
		command.SetsGroup = sys.Setpgid
		command.SetsSession = sys.Setsid
		command.Group = int64(sys.Pgid)
		command.DeathSignal = int64(sys.Pdeathsig)
		if sys.PidFD != nil {
			*sys.PidFD = -1 // as on a kernel without such descriptors
		}
	}
	for _, s := range [...]syscall.Signal{syscall.SIGHUP, syscall.SIGINT} { // Go installs handlers for the others
		if k.actions[s] == signalIgnore {
			command.IgnoredSignals |= 1 << s
		}
	}
	var frame wire.Frame
	frame.Add(command.Record())
	c.become(trapSpawn, argument{moving: unsafe.Pointer(&frame[0])}, number(uintptr(len(frame))))
	return k.dispatchInProcess(c)
}

// unsimulatedField returns the name of a field of s that is set and has no simulation, or "".
func unsimulatedField(s *syscall.SysProcAttr) string {
	switch {
	case s.Chroot != "":
		return "Chroot"
	case s.Credential != nil:
		return "Credential"
	case s.Ptrace:
		return "Ptrace"
	case s.Setctty:
		return "Setctty"
	case s.Noctty:
		return "Noctty"
	case s.Foreground:
		return "Foreground"
	case s.Cloneflags != 0:
		return "Cloneflags"
	case s.Unshareflags != 0:
		return "Unshareflags"
	case s.UidMappings != nil:
		return "UidMappings"
	case s.GidMappings != nil:
		return "GidMappings"
	case len(s.AmbientCaps) > 0:
		return "AmbientCaps"
	case s.UseCgroupFD:
		return "UseCgroupFD"
	}
	return ""
}

// spawn handles trapSpawn in the kernel of the test, and returns the ID of the child.
func (k *Kernel) spawn(c *Call) (int, errno) {
	var command wire.Command
	for r := range wire.Frame(c.bytes(0)).Records() {
		command = wire.CommandOf(r)
	}
	t, err := k.newTask(&command)
	if err != 0 {
		return 0, err
	}
	if err := k.findProgram(&command, t.cwd); err != 0 {
		return 0, err
	}
	t.program = command.Path
	command.Process = int64(t.pid)
	command.Test = int64(t.test)
	k.log(nil)
	k.out.Add(command.Record())
	for r := range k.runtime.Exchange(k.takeOutput()).Records() {
		if r.Op == wire.Spawn {
			k.exit(wire.Unsupported, syscall.SYS_EXECVE, r.S)
		}
	}
	k.inherit(t, command.Files)
	k.spawned++
	k.children = append(k.children, t)
	return t.pid, 0
}

// newTask returns the task of the next child of the caller, without descriptors.
func (k *Kernel) newTask(c *wire.Command) (*task, errno) {
	t := &task{pid: firstPid + 1 + k.spawned, args: c.Args, env: c.Env, cwd: k.cwd, umask: k.umask, limits: k.limits,
		parent: k.task, group: k.group, session: k.session, deathSignal: uintptr(c.DeathSignal), test: k.caller().Test}
	if len(t.args) == 0 {
		t.args = []string{""} // as on Linux
	}
	isInGroup := func(other *task) bool { return other.group == int(c.Group) && other.session == k.session }
	isInvalid := func(fd uintptr) bool { return fd != noDescriptor && k.descriptor(fd) == nil }
	switch {
	case slices.ContainsFunc(c.Files, isInvalid):
		return nil, syscall.EBADF
	case t.deathSignal >= uintptr(len(k.actions)):
		return nil, syscall.EINVAL
	case c.SetsSession && c.SetsGroup: // the leader of a session cannot change its group
		return nil, syscall.EPERM
	case c.SetsSession:
		t.group = t.pid
		t.session = t.pid
	case !c.SetsGroup:
	case c.Group == 0:
		t.group = t.pid
	case isInGroup(k.own) || slices.ContainsFunc(k.children, isInGroup):
		t.group = int(c.Group)
	default:
		return nil, syscall.EPERM
	}
	if c.Dir == "" {
		return t, 0
	}
	dir, err := k.lookup(atCwd, c.Dir, true)
	if err == 0 && !dir.Is(fstree.Directory) {
		err = syscall.ENOTDIR
	}
	t.cwd = dir
	return t, err
}

// findProgram completes the fields of c that describe its program, which starts in the directory dir.
//
// A missing file is usually no error, since it may be the result of a Makefile, or a program of the real machine. The
// world then decides by its name. Only below a directory that the test has made in /tmp is the file
// known to be missing.
func (k *Kernel) findProgram(c *wire.Command, dir *fstree.Inode) errno {
	switch c.Path {
	case "":
		return syscall.ENOENT
	case "/proc/self/exe":
		c.Path = k.executable()
	}
	e, err := k.walk(dir, c.Path, followPlain|followSlash)
	c.Dir = absolutePath(dir)
	if !path.IsAbs(c.Path) {
		c.Path = c.Dir + "/" + c.Path
	}
	c.Path = path.Clean(c.Path)
	n := e.inode
	switch {
	case err == syscall.ENOENT:
		return 0
	case err != 0:
		return err
	case n == nil && strings.HasPrefix(e.dir.Path(), "tmp/"):
		return syscall.ENOENT
	case n == nil:
		return 0
	}
	c.Path = path.Clean("/" + e.path())
	// The file of the test's own binary is only a placeholder.
	if c.Path != path.Clean(k.own.executable()) && (!n.Is(fstree.Regular) || n.Mode&0o111 == 0) {
		return syscall.EACCES
	}
	k.fetch(n)
	k.fetchPages(n, 0, maxHead)
	head := make([]byte, min(n.Size, maxHead))
	c.Head = string(head[:n.Read(head, 0)])
	c.Exists = true
	return 0
}

func absolutePath(n *fstree.Inode) string { return path.Clean("/" + n.Path()) }

// inherit gives t the descriptors of the caller that are listed in files. As Go's runtime does, it opens /dev/null for
// a missing standard stream.
func (k *Kernel) inherit(t *task, files []uintptr) {
	const standardStreams = 3
	parent := k.task
	k.task = t
	for i := range max(len(files), standardStreams) {
		switch {
		case i < len(files) && files[i] != noDescriptor:
			k.duplicate(parent.fds[files[i]].description, uintptr(i), false)
		case i < standardStreams:
			k.install(nullDevice, syscall.O_RDWR)
		}
	}
	k.task = parent
}
