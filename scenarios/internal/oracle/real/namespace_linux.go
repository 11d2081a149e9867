package main

import (
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"syscall"

	"golang.org/x/sys/unix"
)

// ownNamespace is the network namespace of the calling thread.
const ownNamespace = "/proc/thread-self/ns/net"

// newNamespace creates a network namespace without any link.
func newNamespace() (n namespace, err error) {
	create := func() error { return unix.Unshare(unix.CLONE_NEWNET) }
	err = visit(create, func() (err error) {
		n.File, err = os.Open(ownNamespace)
		return err
	})
	return n, err
}

// do calls f within n. The sockets and processes that f creates on its own goroutine stay there.
func (n namespace) do(f func() error) error {
	return visit(func() error { return unix.Setns(int(n.Fd()), unix.CLONE_NEWNET) }, f)
}

// visit moves the thread to another namespace with enter, and calls f only if that has succeeded.
func visit(enter, f func() error) error {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	home, err := os.Open(ownNamespace)
	if err != nil {
		return err
	}
	defer home.Close()

	if err := enter(); err != nil {
		return fmt.Errorf("network namespaces need root, with CAP_SYS_ADMIN and CAP_NET_ADMIN: %w", err)
	}
	defer func() {
		if err := unix.Setns(int(home.Fd()), unix.CLONE_NEWNET); err != nil {
			panic("real: a thread cannot return to its network namespace: " + err.Error())
		}
	}()
	return f()
}

// start starts a process within n. It dies with the recorder. It has its own session, so that an interrupt from the
// terminal reaches only the recorder, which would otherwise record the exit of a server.
func (n namespace) start(c *exec.Cmd) error {
	c.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Pdeathsig: syscall.SIGKILL}
	return n.do(c.Start)
}
