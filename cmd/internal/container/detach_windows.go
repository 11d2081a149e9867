package container

import "syscall"

// createNoWindow is CREATE_NO_WINDOW, which gives a process a hidden console of its own.
const createNoWindow = 0x08000000

// detached returns the attributes of a process that survives Ctrl-C, and the closing of its parent's console.
func detached() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{CreationFlags: syscall.CREATE_NEW_PROCESS_GROUP | createNoWindow}
}
