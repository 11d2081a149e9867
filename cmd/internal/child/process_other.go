//go:build !unix

package child

import (
	"os"
	"syscall"
)

var passedSignals = []os.Signal{os.Interrupt}

func ownGroup() *syscall.SysProcAttr { return nil }

// signalGroup does nothing, since Windows delivers Ctrl-C to every process of a console.
func signalGroup(*os.Process, os.Signal) {}
