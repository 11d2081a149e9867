package children

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"sync"
	"syscall"
	"testing"
	"time"
)

// The tests of this file start programs that a Makefile would have built, or show bugs and limits.

// takeNumber starts a notary, and takes one number.
func takeNumber(t *testing.T, mode, dir string) (r running, n int) {
	r = start(t, exec.Command("./notary", mode, dir))
	c := must(net.Dial("unix", dir+"/socket"))
	defer c.Close()
	fmt.Fprintln(c)
	must(fmt.Fscan(c, &n))
	return r, n
}

func survivesKill(t *testing.T, mode string) {
	dir := t.TempDir()
	r, first := takeNumber(t, mode, dir)
	r.Process.Kill()
	expect(t, r.Wait(), "signal: killed")
	if _, second := takeNumber(t, mode, dir); second <= first {
		t.Fatal("a number was given twice")
	}
}

func TestNamedCareful(t *testing.T) { survivesKill(t, "careful") }

func TestNamedTerm(t *testing.T) {
	r, _ := takeNumber(t, "careful", t.TempDir())
	r.Process.Signal(syscall.SIGTERM)
	expect(t, r.Wait(), "exit status 7")
}

func TestNamedInPath(t *testing.T)   { expect(t, output(exec.Command("notary", "version")), "none") }
func TestNamedByFolder(t *testing.T) { expect(t, output(exec.Command("../b/twin")), "b") }
func TestNamedPanic(t *testing.T)    { exec.Command("./notary", "panic").Run() }

func TestBugLazy(t *testing.T)  { survivesKill(t, "lazy") }
func TestBugCount(t *testing.T) { expect(t, output(exec.Command("./notary", "count")), 3) }
func TestBugPanic(t *testing.T) { expect(t, exec.Command("./notary", "panic").Run(), nil) }
func TestRace(t *testing.T)     { exec.Command("./notary", "race").Run() }
func TestBroken(t *testing.T)   { exec.Command("./broken.exe").Run() }
func TestBugWaits(t *testing.T) { as("deadlock").Run() }

func TestBugLockedOut(t *testing.T) {
	start(t, as("deadlock"))
	time.Sleep(10 * time.Second)
	t.Error("no answer")
}

func init() {
	roles["deadlock"] = func([]string) {
		var mu sync.Mutex
		mu.Lock()
		fmt.Println("ready")
		go func() {
			mu.Lock()
		}()
		make(chan int) <- 1
	}
	roles["compute"] = func([]string) {
		for {
		}
	}
	roles["map"] = func([]string) {
		syscall.Mmap(int(must(os.Open("count.go")).Fd()), 0, 1, syscall.PROT_READ, syscall.MAP_SHARED)
	}
	roles["exec"] = func([]string) { syscall.Exec(os.Args[0], nil, nil) }
	roles["stdout"] = func([]string) { os.WriteFile("/dev/stdout", nil, 0) }
}

func TestComputes(t *testing.T) { as("compute").Run() }

func TestLimitForeign(t *testing.T) { exec.Command("/bin/true").Run() }
func TestLimitTwin(t *testing.T)    { expect(t, output(exec.Command("./twin")), "a") }
func TestLimitGo(t *testing.T)      { exec.Command("go", "env").Run() }
func TestLimitMap(t *testing.T)     { as("map").Run() }
func TestLimitExec(t *testing.T)    { as("exec").Run() }
func TestLimitStdout(t *testing.T)  { as("stdout").Output() }
func TestLimitStop(t *testing.T)    { start(t, as("idle")).Process.Signal(syscall.SIGTSTP) }
func TestLimitProc(t *testing.T)    { os.Stat(fmt.Sprint("/proc/", start(t, as("idle")).Process.Pid)) }

func TestLimitScript(t *testing.T) {
	script := t.TempDir() + "/notary"
	check(os.WriteFile(script, []byte("#!/bin/sh\n"), 0o777))
	exec.Command(script).Run()
}

func TestLimitUser(t *testing.T) {
	cmd := as("idle")
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: 1}}
	cmd.Run()
}
