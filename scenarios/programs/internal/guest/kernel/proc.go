//go:build linux && (amd64 || arm64)

package kernel

import (
	"cmp"
	"path"
	"strconv"
	"strings"
	"syscall"

	"schism/scenarios/programs/internal/guest/fstree"
	"schism/scenarios/programs/internal/guest/wire"
)

// firstPseudo is the number of the first inode that is not on the disk: a device, a pipe, a socket or a part of /proc.
// The world gets no record about these.
const firstPseudo = 1 << 40

func isPseudo(n *fstree.Inode) bool { return n.Number >= firstPseudo }

// procFiles is /proc, which is built when a path first leads there. It is not an entry of the root directory, since
// that is also the working directory of the program. Each process has its own, in which it sees no other process.
type procFiles struct {
	// descriptors is self/fd.
	root, descriptors *fstree.Inode
}

func (k *Kernel) newPseudo(mode int64) *fstree.Inode {
	k.pseudoInodes++
	now := k.controls.wall
	return &fstree.Inode{Number: firstPseudo + k.pseudoInodes, Links: 1,
		Attributes: fstree.Attributes{Mode: mode, Accessed: now, Modified: now, Changed: now}}
}

// procEntry returns the inode of a path in /proc, and creates it with its directories if it is missing.
func (k *Kernel) procEntry(name string, mode int64) *fstree.Inode {
	if name == "." {
		return k.proc.root
	}
	dir, name := k.procEntry(path.Dir(name), fstree.Directory|0o555), path.Base(name)
	if dir.Entries == nil {
		dir.Entries = map[string]*fstree.Inode{}
	}
	if dir.Entries[name] == nil {
		n := k.newPseudo(mode)
		dir.Entries[name], n.Parent, n.Name = n, dir, name
	}
	return dir.Entries[name]
}

func (k *Kernel) procRoot() *fstree.Inode {
	if k.proc.root != nil {
		return k.proc.root
	}
	k.proc.root = k.newPseudo(fstree.Directory | 0o555)
	k.proc.root.Parent = k.tree.Inodes[fstree.Root]
	k.proc.root.Name = "proc"
	for _, f := range k.procTexts() {
		k.procEntry(f.name, fstree.Regular|0o444)
	}
	self := k.procSelf()
	for _, link := range [...][2]string{
		{"self", itoa(int64(k.pid))}, {"mounts", "self/mounts"}, {"net", "self/net"}, {self + "exe", k.executable()},
		{self + "root", "/"},
	} {
		k.procEntry(link[0], fstree.Symlink|0o777).Target = link[1]
	}
	k.proc.descriptors = k.procEntry(self+"fd", fstree.Directory|0o500)
	return k.proc.root
}

func (t *task) executable() string { return cmp.Or(t.program, "/"+t.args[0]) }

// refuseOtherProcess is called when a directory lacks a name. It ends the caller if Linux would have the folder of
// another process there.
func (k *Kernel) refuseOtherProcess(dir *fstree.Inode, name string) {
	if dir != k.proc.root {
		return
	}
	if pid, err := strconv.Atoi(name); err == nil && k.taskWith(uintptr(pid)) != k.task {
		k.exit(wire.Unsupported, -1, "the folder of another process in /proc")
	}
}

// ReplaceArgs replaces the arguments in /proc. It reports false if the program has seen the old ones there.
func (k *Kernel) ReplaceArgs(args []string) bool {
	k.args = args
	return !k.showedArgs
}

func (k *Kernel) openDescriptors() (open []int) {
	for fd, d := range k.fds {
		if d != nil {
			open = append(open, fd)
		}
	}
	return open
}

// refresh brings the content of n up to date if it is remote or a part of /proc.
func (k *Kernel) refresh(n *fstree.Inode) {
	k.fetch(n)
	switch {
	case n == k.proc.descriptors:
		clear(n.Entries)
		for _, fd := range k.openDescriptors() {
			link := k.procEntry(k.procSelf()+"fd/"+strconv.Itoa(fd), fstree.Symlink|0o700)
			link.Target = k.describe(k.fds[fd])
		}
	case isPseudo(n) && n.Is(fstree.Regular):
		for _, f := range k.procTexts() {
			if n.Path() == "proc/"+f.name {
				k.showedArgs = k.showedArgs || f.name == k.procSelf()+"cmdline"
				n.Content = fstree.Content{}
				n.Write([]byte(f.text), 0)
			}
		}
	}
}

// describe returns the target of the link for d in /proc/self/fd.
func (k *Kernel) describe(d *descriptor) string {
	switch n := k.inodeOf(d); {
	case n.Is(syscall.S_IFIFO):
		return "pipe:[" + itoa(n.Number) + "]"
	case n.Is(syscall.S_IFCHR):
		return n.Name
	case d.file() == nil:
		return "socket:[" + itoa(n.Number) + "]"
	case n.Links == 0:
		return "/" + n.Path() + " (deleted)"
	default:
		return path.Clean("/" + n.Path())
	}
}

func itoa(n int64) string { return strconv.FormatInt(n, 10) }

// procSelf returns the directory of the process.
func (t *task) procSelf() string { return strconv.Itoa(t.pid) + "/" }

// The memory that the process claims to have, in KiB. Its real size would differ from run to run.
const virtualSize, residentSize = 1 << 20, 16 << 10

type procText struct{ name, text string }

// procTexts returns the files that libraries for metrics read. The process has used no CPU time, as in getrusage.
func (k *Kernel) procTexts() []procText {
	const ticks, page = 100, blockSize >> 10
	self := k.procSelf()
	pid := strconv.Itoa(k.pid)
	parent := strconv.Itoa(k.parentPid())
	relatives := parent + " " + strconv.Itoa(k.group) + " " + strconv.Itoa(k.session)
	name := path.Base(k.args[0])
	name = name[:min(len(name), 15)]
	uptime, idle := itoa(k.now/second), itoa(k.now/second*ticks)
	cpu := func(name, idle string) string { return name + " 0 0 0 " + idle + " 0 0 0 0 0 0\n" }
	return []procText{
		{self + "cmdline", strings.Join(k.args, "\x00") + "\x00"},
		{self + "comm", name + "\n"},
		{self + "environ", strings.Join(append(k.env[:len(k.env):len(k.env)], ""), "\x00")},
		{self + "cgroup", "0::/\n"},
		{self + "io", "rchar: 0\nwchar: 0\nsyscr: 0\nsyscw: 0\nread_bytes: 0\nwrite_bytes: 0\n" +
			"cancelled_write_bytes: 0\n"},
		{self + "limits", k.limitsText()},
		{self + "mounts", "/dev/root / ext4 rw,relatime 0 0\nproc /proc proc rw 0 0\n"},
		{self + "mountinfo", "1 1 0:1 / / rw,relatime - ext4 /dev/root rw\n2 1 0:2 / /proc rw - proc proc rw\n"},
		{self + "net/netstat", "IpExt: InOctets OutOctets\nIpExt: 0 0\n"},
		{self + "stat", pid + " (" + name + ") R " + relatives + " 0 -1 0 0 0 0 0 0 0 0 0 20 0 1 0 " +
			itoa(k.started/(second/ticks)) + " " + itoa(virtualSize<<10) + " " + itoa(residentSize/page) +
			" 18446744073709551615" + strings.Repeat(" 0", 27) + "\n"},
		{self + "statm", itoa(virtualSize/page) + " " + itoa(residentSize/page) + " 0 0 0 0 0\n"},
		{self + "status", "Name:\t" + name + "\nState:\tR (running)\nTgid:\t" + pid + "\nPid:\t" + pid + "\n" +
			"PPid:\t" + parent + "\nTracerPid:\t0\n" +
			"Uid:\t0\t0\t0\t0\nGid:\t0\t0\t0\t0\nGroups:\t\n" + kibibytes(virtualSize, "VmPeak", "VmSize") +
			kibibytes(residentSize, "VmHWM", "VmRSS", "RssAnon") + kibibytes(0, "VmSwap") +
			"Threads:\t1\nCpus_allowed_list:\t0-1\nvoluntary_ctxt_switches:\t0\nnonvoluntary_ctxt_switches:\t0\n"},
		{"cpuinfo", cpuInfo("0") + cpuInfo("1")},
		{"filesystems", "nodev\tproc\n\text4\n"},
		{"loadavg", "0.00 0.00 0.00 1/1 100\n"},
		{"meminfo", kibibytes(k.controls.memory>>10, "MemTotal", "MemFree", "MemAvailable") +
			kibibytes(0, "Buffers", "Cached", "SwapCached", "Active", "Inactive", "SwapTotal", "SwapFree")},
		{"stat", cpu("cpu ", itoa(cpus*(k.now/second)*ticks)) + cpu("cpu0", idle) + cpu("cpu1", idle) +
			"intr 0\nctxt 0\nbtime " + itoa((k.controls.wall-k.now)/second) +
			"\nprocesses 1\nprocs_running 1\nprocs_blocked 0\n"},
		{"uptime", uptime + ".00 " + itoa(cpus*(k.now/second)) + ".00\n"},
		{"version", "Linux version " + kernelRelease + " schism\n"},
		{"sys/kernel/hostname", k.hostName + "\n"},
		{"sys/kernel/osrelease", kernelRelease + "\n"},
		{"sys/net/core/somaxconn", "4096\n"},
		{"sys/vm/max_map_count", "65530\n"},
		{"sys/vm/overcommit_memory", "0\n"},
	}
}

func kibibytes(size int64, names ...string) (lines string) {
	for _, name := range names {
		lines += name + ":\t" + itoa(size) + " kB\n"
	}
	return lines
}

func cpuInfo(number string) string {
	return "processor\t: " + number + "\nmodel name\t: schism\ncpu MHz\t\t: 1000.000\nphysical id\t: 0\ncore id\t\t: " +
		number + "\ncpu cores\t: 2\nflags\t\t:\n\n"
}

func (k *Kernel) limitsText() string {
	column := func(s string, width int) string { return s + strings.Repeat(" ", width-len(s)) }
	value := func(n uint64) string {
		if n == unlimited {
			return column("unlimited", 21)
		}
		return column(strconv.FormatUint(n, 10), 21)
	}
	text := "Limit                     Soft Limit           Hard Limit           Units     \n"
	for resource, row := range [resources][2]string{
		{"cpu time", "seconds"}, {"file size", "bytes"}, {"data size", "bytes"}, {"stack size", "bytes"},
		{"core file size", "bytes"}, {"resident set", "bytes"}, {"processes", "processes"}, {"open files", "files"},
		{"locked memory", "bytes"}, {"address space", "bytes"}, {"file locks", "locks"}, {"pending signals", "signals"},
		{"msgqueue size", "bytes"}, {"nice priority"}, {"realtime priority"}, {"realtime timeout", "us"},
	} {
		l := k.limits[resource]
		text += column("Max "+row[0], 26) + value(l.Cur) + value(l.Max) + column(row[1], 10) + "\n"
	}
	return text
}
