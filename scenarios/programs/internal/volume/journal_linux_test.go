package volume

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"schism/scenarios/programs/internal/guest/fstree"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/sim"
)

var mount = flag.Bool("schism.mount", false, "measure ext4 and XFS on loop devices; needs root, mkfs.ext4 and mkfs.xfs")

// Each script begins with the durable files a and b of one page, and the directories d and e. Then d/a is renamed to
// d/c, or truncated if the script says so, and the power fails. The results are whether that change is durable.
var journalCases = []struct {
	script    string
	ext4, xfs bool
}{
	{"rename", false, false},
	{"rename;fsync d", true, true},
	{"rename;fdatasync d", true, true},
	{"rename;fsync e", true, false},
	{"rename;fsync a", true, true},
	{"rename;fdatasync a", false, true},
	{"rename;fsync b", false, false},
	{"rename;overwrite;fdatasync b", false, false},
	{"rename;overwrite;fsync b", true, true},
	{"rename;append;fdatasync b", true, true},
	{"append;fdatasync b;rename;fdatasync b", false, false},
	{"rename;chmod;fsync b", true, true},
	{"rename;chmod;fdatasync b", false, true},
	{"rename;create;fdatasync new", true, true},
	{"truncate;fsync b", false, false},
	{"truncate;append;fdatasync b", true, true},
}

// A rename or truncation must survive a power loss exactly if it does on real ext4 and XFS. The comparison with these
// needs -schism.mount, and root.
func TestNamesAsOnLinux(t *testing.T) {
	for _, tt := range journalCases {
		for names, want := range map[Names]bool{Ext4: tt.ext4, XFS: tt.xfs} {
			if got := simulatedCommit(names, tt.script); got != want {
				t.Errorf("%s with rule %d: durable is %v", tt.script, names, got)
			}
		}
		if !*mount {
			continue
		}
		for kind, want := range map[string]bool{"ext4": tt.ext4, "xfs": tt.xfs} {
			if got := realCommit(t, kind, tt.script); got != want {
				t.Errorf("%s on the real %s: durable is %v", tt.script, kind, got)
			}
		}
	}
}

func simulatedCommit(names Names, script string) bool {
	page := make([]byte, fstree.PageSize)
	v := New(Config{Rules: Rules{Names: names},
		Files: map[string]string{"/b": string(page), "/d/a": string(page), "/e/": ""}})
	const b, d, a, e, created = 2, 3, 4, 5, 6
	inodes := map[string]int64{"a": a, "b": b, "d": d, "e": e, "new": created}
	for command := range strings.SplitSeq(script, ";") {
		switch call, name, _ := strings.Cut(command, " "); call {
		case "rename":
			v.Apply(wire.Record{Op: wire.Rename, A: a, B: d, C: d, S: "d/a", Data: []byte("d/c")})
		case "truncate":
			v.Apply(wire.Record{Op: wire.Resize, A: a})
		case "overwrite":
			v.Apply(wire.Record{Op: wire.Write, A: b, Data: []byte("x")})
		case "append":
			v.Apply(wire.Record{Op: wire.Write, A: b, B: fstree.PageSize, Data: []byte("x")})
		case "chmod":
			v.Apply(fstree.Attributes{Mode: fstree.Regular | 0o640}.Record(b))
		case "create":
			v.Apply(wire.Record{Op: wire.Inode, A: created, B: fstree.Regular})
			v.Apply(wire.Record{Op: wire.Link, A: created, B: fstree.Root, S: "new"})
		default:
			v.Apply(wire.Record{Op: wire.Sync, A: inodes[name], B: map[string]int64{"fdatasync": 1}[call]})
			v.EndSync(false, sim.DiskProfile{})
		}
	}
	v.LosePower(sim.PowerLoss{Drop: sim.Always})
	n := v.files()["d/a"]
	return n == nil || n.Size == 0
}

// realCommit plays a script on a new file system. A copy of its image while it is mounted stands for the power loss.
func realCommit(t *testing.T, kind, script string) bool {
	dir := t.TempDir()
	check := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	shell := func(commands string) {
		cmd := exec.Command("sh", "-ec", commands)
		cmd.Dir = dir
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", commands, err, out)
		}
	}
	shell("mkdir m; truncate -s 300M image; mkfs." + kind + " -q image; mount -o loop image m")
	defer shell("umount m; rm -f image copy")
	shell("cd m; mkdir d e; head -c 4096 /dev/zero | tee b >d/a; sync -f .")
	in, files := func(name string) string { return filepath.Join(dir, "m", name) }, map[string]*os.File{}
	open := func(name string, flags int) {
		f, err := os.OpenFile(in(name), flags, 0o644)
		check(err)
		files[filepath.Base(name)] = f
	}
	for name, flags := range map[string]int{"d/a": os.O_RDWR, "b": os.O_RDWR, "d": os.O_RDONLY, "e": os.O_RDONLY} {
		open(name, flags)
	}
	for command := range strings.SplitSeq(script, ";") {
		time.Sleep(20 * time.Millisecond) // so that a write changes the modification time
		switch call, name, _ := strings.Cut(command, " "); call {
		case "rename":
			check(os.Rename(in("d/a"), in("d/c")))
		case "truncate":
			check(files["a"].Truncate(0))
		case "overwrite", "append":
			_, err := files["b"].WriteAt([]byte("x"), map[string]int64{"append": fstree.PageSize}[call])
			check(err)
		case "chmod":
			check(files["b"].Chmod(0o640))
		case "create":
			open("new", os.O_CREATE|os.O_RDWR)
		case "fsync":
			check(files[name].Sync())
		case "fdatasync":
			check(syscall.Fdatasync(int(files[name].Fd())))
		}
	}
	shell("cp --sparse=always image copy")
	for _, f := range files {
		f.Close()
	}
	shell("umount m; mount -o loop copy m")
	info, err := os.Stat(in("d/a"))
	return err != nil || info.Size() == 0
}
