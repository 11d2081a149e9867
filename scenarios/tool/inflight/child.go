package inflight

import (
	"errors"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"strings"

	"schism/scenarios/internal/process/handover"
)

// roleVariable tells a child its role and the directory of the record, as "role:directory".
const roleVariable = "SCHISM_INTERNAL_ROLE"

// The roles of a child. A worker makes runs and writes the record; a watcher reads the record of its parent.
const (
	worker  = "worker"
	watcher = "watcher"
)

// interrupted is closed when the parent of a worker asks it to stop. It is nil in other processes.
var interrupted chan struct{}

// init makes a child take its role. A watcher must not reach TestMain, which may do anything.
func init() {
	role, dir, _ := strings.Cut(os.Getenv(roleVariable), ":")
	if role == "" || runtime.GOOS == "js" {
		return
	}
	os.Unsetenv(roleVariable)
	// A terminal sends its signals to parent and child alike. The parent decides what they mean.
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, Interrupts...)
	if role == watcher {
		watch(dir, signals)
		os.Exit(1) // the race detector would delay an exit with 0 for a second
	}
	connect()
	handover.Receive(dir)
	record.dir = dir
	record.tallies = newTallies(dir)
	interrupted = make(chan struct{})
	if only := readLines[Run](dir, onlyFile); len(only) > 0 {
		record.only = &only[0]
	}
	go obey(dir)
}

// obey reads the input of a child: a byte interrupts a worker, and the end of the input is the death of its parent.
func obey(dir string) {
	if n, _ := os.Stdin.Read(make([]byte, 1)); n > 0 {
		close(interrupted)
		_, _ = io.Copy(io.Discard, os.Stdin)
	}
	os.RemoveAll(dir)
	os.Exit(1)
}

// child is another process of this program, with a new directory for a record.
type child struct {
	*exec.Cmd
	dir string
	// input is the standard input of the child. The system closes it when this process ends.
	input io.WriteCloser
}

// newChild returns a child that is not started yet.
func newChild(role string, args []string) (*child, error) {
	if os.Getenv("SCHISM_WATCH") == "0" || runtime.GOOS == "js" {
		return nil, errors.ErrUnsupported
	}
	file, err := os.Executable()
	if err != nil {
		return nil, err
	}
	c := &child{Cmd: exec.Command(file, args...)}
	if c.dir, err = os.MkdirTemp("", "schism-runs-"); err != nil {
		return nil, err
	}
	if role == worker {
		handover.Write(c.dir)
	}
	c.Dir = packageDir // the child repeats the start of this process, which may have left its directory since
	c.Args[0], c.Env = os.Args[0], append(os.Environ(), roleVariable+"="+role+":"+c.dir)
	if c.input, err = c.StdinPipe(); err != nil {
		c.close()
		return nil, err
	}
	return c, nil
}

// close removes the record.
func (c *child) close() { os.RemoveAll(c.dir) }
