//go:build unix

package child

import (
	"os"
	"os/signal"
	"syscall"
)

var passedSignals = signalsToPass()

func signalsToPass() []os.Signal {
	signals := []os.Signal{os.Interrupt, syscall.SIGTERM, syscall.SIGQUIT}
	// Under nohup, a handler would undo the protection of both this process and its child.
	if !signal.Ignored(syscall.SIGHUP) {
		signals = append(signals, syscall.SIGHUP)
	}
	return signals
}

func ownGroup() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

func signalGroup(leader *os.Process, s os.Signal) {
	_ = syscall.Kill(-leader.Pid, s.(syscall.Signal)) // the group may have ended
}
