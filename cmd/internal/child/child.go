// Package child runs a command in place of this process: it gets the input and the signals, and supplies the exit code.
package child

import (
	"errors"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"syscall"

	"golang.org/x/term"
)

// Run runs cmd with the input of this process, passes signals on to it, and returns its exit code as a shell would.
//
// Each interrupt must arrive once, since a second one ends a hunt without its report. So cmd gets a process group of
// its own, which Ctrl-C does not reach. Only a process that uses the terminal must stay in the terminal's group.
func Run(cmd *exec.Cmd) (int, error) { return RunAndNotify(cmd, func() {}) }

// RunAndNotify is like [Run], and calls started as soon as cmd has a process.
func RunAndNotify(cmd *exec.Cmd, started func()) (int, error) {
	terminal := OnTerminal(cmd.Stdout, cmd.Stderr)
	if terminal || !isTerminal(os.Stdin) {
		cmd.Stdin = os.Stdin
	}
	if !terminal {
		cmd.SysProcAttr = ownGroup()
	}
	signals := make(chan os.Signal, len(passedSignals))
	signal.Notify(signals, passedSignals...)
	defer signal.Stop(signals)
	if err := cmd.Start(); err != nil {
		return 0, err
	}
	started()

	done := make(chan error)
	go func() { done <- cmd.Wait() }()
	for {
		var s os.Signal
		select {
		case s = <-signals:
		case s = <-termination:
		case err := <-done:
			return exitCode(err)
		}

		if !terminal {
			signalGroup(cmd.Process, s)
		} else if s != os.Interrupt {
			_ = cmd.Process.Signal(s) // the process may have ended
		}
	}
}

// termination holds the signal of Terminate until a command gets it.
var termination = make(chan os.Signal, 1)

// Terminate sends SIGTERM to the command that runs in place of this process, or else to the next such command. It has
// no effect on Windows.
func Terminate() {
	select {
	case termination <- syscall.SIGTERM:
	default:
	}
}

// exitCode converts the result of [exec.Cmd.Wait].
func exitCode(err error) (int, error) {
	exit, ok := errors.AsType[*exec.ExitError](err)
	if !ok {
		return 0, err
	}
	if status, ok := exit.Sys().(syscall.WaitStatus); ok && status.Signaled() {
		return 128 + int(status.Signal()), nil
	}
	return exit.ExitCode(), nil
}

// OnTerminal reports whether the input of this process and both outputs are a terminal.
func OnTerminal(stdout, stderr io.Writer) bool {
	return isTerminal(os.Stdin) && isTerminal(stdout) && isTerminal(stderr)
}

func isTerminal(stream any) bool {
	f, ok := stream.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}
