package inflight

import (
	"os"
	"os/exec"
	"syscall"
)

// passTo lets cmd inherit f, which is an end of an [os.Pipe] and thus inheritable, and returns its handle.
func passTo(cmd *exec.Cmd, f *os.File) uintptr {
	cmd.SysProcAttr = &syscall.SysProcAttr{AdditionalInheritedHandles: []syscall.Handle{syscall.Handle(f.Fd())}}
	return f.Fd()
}

func keepFromChildren(handle uintptr) { syscall.CloseOnExec(syscall.Handle(handle)) }
