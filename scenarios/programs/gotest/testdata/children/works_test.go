package children

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"
)

// The tests of this file pass on Linux too.

func TestWorksWithPipesAndOneClock(t *testing.T) {
	cmd := as("shout")
	began := time.Now()
	cmd.Stdin = strings.NewReader(strings.Repeat("ab", 200_000))
	expect(t, output(cmd) == strings.Repeat("AB", 200_000), true)
	expect(t, time.Since(began) >= 200*time.Millisecond, true)
}

func TestWorksWithCrashes(t *testing.T) {
	for kind, want := range map[string]string{"panic": "panic: out of ink", "fatal": "fatal error: sync: unlock of"} {
		out := output(as("crash", kind))
		if !strings.Contains(out, want) || !strings.Contains(out, "roles_test.go") || !strings.HasSuffix(out, "status 2") {
			t.Error(out)
		}
	}
	expect(t, strings.HasPrefix(output(as("crash", "panic")), "last words\npanic: "), true)
}

func TestWorksWithAttributes(t *testing.T) {
	cmd := as("describe", "a b", "")
	cmd.Dir = t.TempDir()
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	expect(t, output(cmd), fmt.Sprintln([]string{"a b", ""}, cmd.Dir, os.Getpid(), true, 3))
}

func TestWorksWithErrors(t *testing.T) {
	dir := t.TempDir()
	check(os.WriteFile(dir+"/text", nil, 0o666))
	for path, want := range map[string]error{dir + "/notary": syscall.ENOENT, dir + "/text": syscall.EACCES,
		dir + "/text/x": syscall.ENOTDIR, dir + "/\x00": syscall.EINVAL} {
		expect(t, errors.Unwrap(exec.Command(path).Run()), want)
	}
	_, err := syscall.Wait4(-1, nil, 0, nil)
	expect(t, err, syscall.ECHILD)
}

func TestWorksWithSignals(t *testing.T) {
	ended := make(chan os.Signal, 1)
	signal.Notify(ended, syscall.SIGCHLD)
	defer signal.Stop(ended)
	for s, want := range map[syscall.Signal]string{syscall.SIGKILL: "signal: killed", syscall.SIGINT: "signal: interrupt",
		syscall.SIGTERM: "signal: terminated", syscall.SIGABRT: "exit status 2"} {
		r := start(t, as("idle"))
		expect(t, must(syscall.Wait4(r.Process.Pid, nil, syscall.WNOHANG, nil)), 0)
		check(r.Process.Signal(s))
		expect(t, r.Wait(), want)
		expect(t, syscall.Kill(r.Process.Pid, 0), syscall.ESRCH)
		<-ended
	}
}

func TestWorksWithAContext(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	cmd := exec.CommandContext(ctx, os.Args[0])
	cmd.Env = as("idle").Env
	if err := cmd.Run(); err == nil {
		t.Error("it has ended by itself")
	}
}

func TestWorksWithAStoppedChild(t *testing.T) {
	r, w, _ := os.Pipe()
	cmd := as("tick")
	cmd.Stdout = w
	check(cmd.Start())
	w.Close()
	must(r.Read(make([]byte, 1)))
	check(cmd.Process.Signal(syscall.SIGSTOP))
	for err := error(nil); err == nil; { // until it has been silent for a while
		r.SetReadDeadline(time.Now().Add(200 * time.Millisecond))
		_, err = r.Read(make([]byte, 100))
	}
	r.SetReadDeadline(time.Time{})
	check(cmd.Process.Signal(syscall.SIGCONT))
	must(r.Read(make([]byte, 1)))
	r.Close()
	expect(t, cmd.Wait(), "signal: broken pipe")
}

// The output of the parent ends only when the grandchild has ended too.
func TestWorksWithGrandchildren(t *testing.T) {
	inGroup := as("parent", "0")
	inGroup.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	r := start(t, inGroup)
	check(syscall.Kill(-r.Process.Pid, syscall.SIGTERM))
	must(io.ReadAll(r.output))

	r = start(t, as("parent", "9"))
	check(r.Process.Kill())
	must(io.ReadAll(r.output))
}

func TestWorksWithAnInheritedListener(t *testing.T) {
	l := must(net.Listen("tcp", "127.0.0.1:0")).(*net.TCPListener)
	defer l.Close()
	cmd := as("http")
	cmd.ExtraFiles = []*os.File{must(l.File())}
	defer cmd.ExtraFiles[0].Close()
	start(t, cmd)
	reply := must(http.Get("http://" + l.Addr().String() + "/roles_test.go"))
	defer http.DefaultClient.CloseIdleConnections()
	expect(t, len(must(io.ReadAll(reply.Body))), len(must(os.ReadFile("roles_test.go"))))
}

func TestWorksWithSockets(t *testing.T) {
	expect(t, output(as("sockets")), "true\nhel true true <nil>\nab\ntrue\n")
}

func TestWorksWithFiles(t *testing.T) {
	cmd := as("files")
	cmd.Dir = t.TempDir()
	expect(t, output(cmd), "log 3 -rw------- 5\n")
	expect(t, string(must(os.ReadFile(cmd.Dir+"/sub/copy"))), "printed\nwritten\n")
	must(os.Stat("count.go")) // the directory of the test has not changed
}

func TestWorksWithLocks(t *testing.T) {
	file := filepath.Join(t.TempDir(), "n")
	var wg sync.WaitGroup
	for range 3 {
		wg.Go(func() { expect(t, output(as("increment", file)), "") })
	}
	wg.Wait()
	expect(t, string(must(os.ReadFile(file))), 3)

	r := start(t, as("lock", file))
	f := must(os.Create(file))
	defer f.Close()
	lock := syscall.Flock_t{Type: syscall.F_WRLCK}
	expect(t, syscall.FcntlFlock(f.Fd(), syscall.F_SETLK, &lock), syscall.EAGAIN)
	holder := lock
	check(syscall.FcntlFlock(f.Fd(), syscall.F_GETLK, &holder))
	expect(t, holder.Pid, r.Process.Pid)
	time.AfterFunc(10*time.Millisecond, func() { r.Process.Kill() })
	check(syscall.FcntlFlock(f.Fd(), syscall.F_SETLKW, &lock))
}

func TestWorksWithATestInAChild(t *testing.T) {
	if os.Getenv("FAILS") != "" {
		t.Fatal("as expected")
	}
	cmd := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), "FAILS=1")
	if out := output(cmd); !strings.Contains(out, "--- FAIL") || !strings.HasSuffix(out, "exit status 1") {
		t.Error(out)
	}
}

func TestWorksWithTheGoCommand(t *testing.T) {
	dir := t.TempDir()
	expect(t, output(exec.Command("go", "build", "-o", dir+"/bin/", "-ldflags=-X main.version=7", "./cmd/notary")), "")
	check(os.Rename(dir+"/bin/notary", dir+"/twin"))
	expect(t, output(exec.Command(dir+"/twin", "version")), 7)
	expect(t, output(exec.Command("go", "run", "example.org/children/b/twin")), "b")
	if out := output(exec.Command("go", "run", "./broken")); !strings.Contains(out, "undefined: missing\nexit status 1") {
		t.Error(out)
	}
}
