//go:build !windows

package inflight

import (
	"os"
	"os/exec"
	"syscall"
)

// passTo lets cmd inherit f, and returns the descriptor that f has there.
func passTo(cmd *exec.Cmd, f *os.File) uintptr {
	const firstExtraFile = 3
	cmd.ExtraFiles = []*os.File{f}
	return firstExtraFile
}

func keepFromChildren(descriptor uintptr) { syscall.CloseOnExec(int(descriptor)) }
