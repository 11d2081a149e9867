package child

import (
	"os/exec"
	"runtime"
	"testing"

	"golang.org/x/sys/unix"
)

func TestGroupSharesOneCPUAndFreesItsThread(t *testing.T) {
	t.Setenv("GOMAXPROCS", "")
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	cpus := func(id int) *unix.CPUSet {
		var set unix.CPUSet
		if err := unix.SchedGetaffinity(id, &set); err != nil {
			t.Skip(err)
		}
		return &set
	}
	before, cmd := cpus(0), exec.Command("cat")
	stdin, _ := cmd.StdinPipe()
	if err := cmd.Start(); err != nil {
		t.Skip(err)
	}
	defer func() { stdin.Close(); _ = cmd.Wait() }()
	var g Group
	g.add(cmd.Process.Pid)
	for range 3 {
		if ours, theirs := cpus(0), cpus(cmd.Process.Pid); ours.Count() != 1 || *ours != *theirs {
			t.Errorf("the thread has the CPUs %v, and the process %v", ours, theirs)
		}
		for range rebalanceEvery {
			g.step()
		}
	}
	if g.remove(cmd.Process.Pid); *cpus(0) != *before || load.groups[g.cpu] != 0 {
		t.Errorf("the thread keeps the CPUs %v, with %d groups", cpus(0), load.groups[g.cpu])
	}
}
