package inflight

import (
	"context"
	"os"
	"os/signal"
	"runtime"
	"syscall"
	"time"
)

// EchoTime is the time after an interrupt in which further signals count as the same interrupt. The command timeout,
// for example, sends its signal to its child, and then once more to the whole process group.
const EchoTime = time.Second

// raiseTime is how long [Raise] waits for its signal to end the process.
const raiseTime = 5 * time.Second

// hangup is SIGHUP, for which package syscall has no name on js.
const hangup = syscall.Signal(1)

// Interrupts lists the signals after which a process saves its results and ends. A closed terminal sends SIGHUP. Under
// nohup that is left out, since a handler would undo the protection.
var Interrupts = func() []os.Signal {
	if isIgnored(hangup) {
		return []os.Signal{os.Interrupt, syscall.SIGTERM}
	}
	return []os.Signal{os.Interrupt, syscall.SIGTERM, hangup}
}()

// isIgnored is signal.Ignored, which panics in WebAssembly, where there are no signals.
func isIgnored(s os.Signal) bool { return runtime.GOARCH != "wasm" && signal.Ignored(s) }

// Interruptible calls work with a context that ends if the process gets one of [Interrupts]. It returns that signal, or
// nil. The caller must save its results, and then pass the signal to [Raise]. A second interrupt has its usual
// effect.
func Interruptible(work func(context.Context)) os.Signal {
	signals := make(chan os.Signal, 1)
	for _, s := range Interrupts {
		// A shell lets its background jobs ignore SIGINT, since Ctrl-C is meant for the job in the foreground.
		if s != os.Interrupt || !isIgnored(s) {
			signal.Notify(signals, s)
		}
	}
	working, endWork := context.WithCancel(context.Background())
	ctx, cancel := context.WithCancel(working)
	received := make(chan os.Signal, 1)
	go func() {
		var s os.Signal
		select {
		case s = <-signals:
		case <-working.Done():
		}
		cancel()
		if s != nil {
			time.Sleep(EchoTime) // also if the work ends sooner, since the caller has still to save its results
		}
		signal.Stop(signals)
		// A signal can arrive just as the work ends. Stop has waited for its delivery, and it must not be lost.
		if s == nil && len(signals) > 0 {
			s = <-signals
		}
		received <- s
	}()
	func() {
		defer endWork()
		work(ctx)
	}()
	return <-received
}

// Raise sends a signal to this process. Where that is not possible, as on Windows, it exits. It returns only if the
// process survives the signal, for example because a test handles it.
func Raise(s os.Signal) {
	self, err := os.FindProcess(os.Getpid())
	if err != nil || self.Signal(s) != nil {
		os.Exit(1)
	}
	// Any thread may get the signal, and a busy machine may let that thread wait. Meanwhile, a failed test could exit
	// with 1, and a script that runs tests in a loop would go on after Ctrl-C.
	time.Sleep(raiseTime)
}
