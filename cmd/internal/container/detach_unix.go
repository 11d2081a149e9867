//go:build unix

package container

import "syscall"

// detached returns the attributes of a process that survives the terminal and the process group of its parent.
func detached() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setsid: true} }
