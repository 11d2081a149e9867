package child

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"schism/scenarios/programs/internal/guest/wire"
)

// Process is a running program. It ends with the process that has started it, however that ends.
type Process struct {
	config                Config
	cmd                   *exec.Cmd
	stdin, stdout, stderr *os.File
	buffer                []byte
	watchdog              watchdog
	group                 *Group

	// copy is the process ID of a template's current copy, or 0.
	copy int
	// templateTime is the CPU time of a template up to its stage, and earlierTime that of the copy before this run.
	templateTime, earlierTime time.Duration
}

// spawner returns a channel to a thread that never ends. Linux sends the parent-death signal when the thread ends that
// has started the child, and any other thread of a Go program may do so early.
var spawner = sync.OnceValue(func() chan<- func() {
	jobs := make(chan func())
	go func() {
		runtime.LockOSThread()
		for job := range jobs {
			job()
		}
	}()
	return jobs
})

// command returns the command for c. Its environment is for the Go runtime only, and has no effect on the run.
func command(c Config) *exec.Cmd {
	cmd := exec.Command(c.File, cmp.Or(string(c.Stage), wire.Confined))
	if emulator := os.Getenv("SCHISM_EMULATOR"); emulator != "" {
		cmd = exec.Command(emulator, c.File, wire.Unconfined) // emulators do not implement seccomp
	}
	// A second processor could only run the collector beside the program, and repetition is tested only with one.
	cmd.Env = []string{
		"GOMAXPROCS=1", "GOGC=" + cmp.Or(os.Getenv("GOGC"), "600"),
		fmt.Sprint("GOMEMLIMIT=", c.Memory/2),
	}
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL, Setpgid: true}
	return cmd
}

// Start starts a process, which waits for its first step.
func Start(c Config) (*Process, error) {
	p := &Process{config: c, cmd: command(c), group: c.Group}
	// The pipes block, which is faster than the poller.
	var theirs [3]*os.File
	for i, ours := range []**os.File{&p.stdin, &p.stdout, &p.stderr} {
		var fds [2]int
		if err := syscall.Pipe2(fds[:], syscall.O_CLOEXEC); err != nil {
			p.closePipes()
			return nil, fmt.Errorf("pipe: %w", err)
		}
		switch ours {
		case &p.stdin:
			slices.Reverse(fds[:])
		case &p.stderr: // it is read only after the end, so a long report must be cut off
			_ = syscall.SetNonblock(fds[1], true)
		}
		*ours = os.NewFile(uintptr(fds[0]), "pipe")
		theirs[i] = os.NewFile(uintptr(fds[1]), "pipe")
		defer theirs[i].Close()
	}
	p.cmd.Stdin = theirs[0]
	p.cmd.Stdout = theirs[1]
	p.cmd.Stderr = theirs[2]
	started := make(chan error)
	spawner() <- func() { started <- p.cmd.Start() }
	if err := <-started; err != nil {
		p.closePipes()
		return nil, err
	}
	p.group.add(p.cmd.Process.Pid)
	p.watchdog.start(p.cmd.Process, c.StepTime)
	return p, nil
}

// Step sends a frame and returns the answer, which is valid until the next step. The error is a [*Death].
func (p *Process) Step(in wire.Frame) (wire.Frame, error) {
	p.group.step()
	p.watchdog.beat.Add(1)
	defer p.watchdog.beat.Add(1)
	_, err := p.stdin.Write(in)
	for b := p.buffer[:0]; err == nil; {
		var n int
		b = slices.Grow(b, 4096)
		n, err = p.stdout.Read(b[len(b):cap(b)])
		b = b[:len(b)+n]
		if out, _ := wire.Cut(b); out != nil {
			p.buffer = b
			if out.BeginsWith(wire.Prepared) {
				p.adopt(out)
			}
			return out, nil
		}
	}
	p.leaveGroup()
	report, _ := io.ReadAll(p.stderr)
	_ = p.cmd.Wait()
	return nil, &Death{Hung: p.watchdog.fired.Load(), Status: p.cmd.ProcessState.String(), Stderr: string(report)}
}

// Races returns the reports that the race detector has written since the last call, or "". The process continues after
// a race, so the answer of that step is complete. Reports in the step of a [Death] are part of its Stderr.
func (p *Process) Races() string {
	if !p.config.Race {
		return ""
	}
	size, _ := unix.IoctlGetInt(int(p.stderr.Fd()), unix.TIOCINQ)
	report := make([]byte, size)
	n, _ := io.ReadFull(p.stderr, report)
	return string(report[:n])
}

// CPUTime returns the CPU time that the process has used, without the earlier runs of a template.
func (p *Process) CPUTime() time.Duration { return p.templateTime + p.RunTime() }

// Group returns the group of the process.
func (p *Process) Group() *Group { return p.group }

// Interrupt makes the current or the next step fail. Unlike the other methods, any goroutine may call it.
func (p *Process) Interrupt() { _ = p.cmd.Process.Kill() }

// Kill ends the process and frees its resources.
func (p *Process) Kill() {
	p.Collect(p.config.Cover)
	p.watchdog.stop()
	p.leaveGroup()
	if p.copy == 0 {
		_ = p.cmd.Process.Kill()
	} else { // the copy ends first, and so does not become an orphan
		p.stdin.Close()
	}
	_ = p.cmd.Wait()
	p.closePipes()
}

func (p *Process) leaveGroup() {
	p.group.remove(p.copy)
	p.group.remove(p.cmd.Process.Pid)
}

func (p *Process) closePipes() {
	p.stdin.Close()
	p.stdout.Close()
	p.stderr.Close()
}
