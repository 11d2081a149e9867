//go:build unix

package child

import (
	"os"
	"syscall"
)

var passedSignals = []os.Signal{os.Interrupt, syscall.SIGTERM, syscall.SIGHUP, syscall.SIGQUIT}

func ownGroup() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

func signalGroup(leader *os.Process, s os.Signal) {
	_ = syscall.Kill(-leader.Pid, s.(syscall.Signal)) // the group may have ended
}
