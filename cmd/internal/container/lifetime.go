package container

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"time"

	"schism/cmd/internal/child"
)

// A container belongs to the engine, and does not end with the engine's client, the process "docker run". So schism
// removes the container once that client has ended. In case schism itself is killed, it first starts a copy of itself,
// the reaper, which reads a pipe from schism. Every system closes that pipe when schism dies, and the reaper then
// removes the container. A heartbeat would instead end a hunt whose computer has been asleep.

const (
	// reaperVariable is set only in the reaper.
	reaperVariable = "SCHISM_INTERNAL_REAPER"
	// graceSeconds is the time between SIGTERM and SIGKILL, in which a hunt can write its reports.
	graceSeconds = "5"
	// engineTimeout bounds each call that ends a container, in case the engine hangs.
	engineTimeout = time.Minute
)

// The reaper starts here, since the executable may be a user's command or test, whose main function must not run.
func init() {
	if os.Getenv(reaperVariable) != "" {
		os.Unsetenv(reaperVariable) // its children must not become reapers
		reap(os.Stdin)
		os.Exit(0)
	}
}

// instance identifies a container. It is the only message on the reaper's pipe.
type instance struct {
	Engine string
	Name   string
	// Client is the process ID of the engine's client.
	Client int
}

// run runs the client that starts the container, and returns its exit code. It leaves no container behind.
func (i instance) run(client *exec.Cmd) (int, error) {
	reaper, pipe, err := startReaper()
	if err != nil {
		return 0, fmt.Errorf("starting the process that ends the container: %w", err)
	}
	defer func() {
		_ = reaper.Process.Kill()
		_ = reaper.Wait() // this closes the pipe
	}()

	code, err := child.RunAndNotify(client, func() {
		i.Client = client.Process.Pid
		_ = json.NewEncoder(pipe).Encode(i) // this fails only if the reaper has been killed
	})

	if err := i.remove(); err != nil {
		fmt.Fprintf(client.Stderr, "schism: the container %s may still be running: %v\n", i.Name, err)
	}
	return code, err
}

// startReaper returns the running reaper and its pipe.
func startReaper() (*exec.Cmd, io.Writer, error) {
	executable, err := os.Executable()
	if err != nil {
		return nil, nil, err
	}

	cmd := exec.Command(executable)
	cmd.Env = append(os.Environ(), reaperVariable+"=1")
	cmd.SysProcAttr = detached()
	pipe, err := cmd.StdinPipe()
	if err != nil {
		return nil, nil, err
	}
	return cmd, pipe, cmd.Start()
}

// reap reads an instance from the pipe, and removes it when the pipe is closed.
func reap(pipe io.Reader) {
	var i instance
	if json.NewDecoder(pipe).Decode(&i) != nil || i.Client <= 0 {
		return
	}
	// On Linux and Windows, this handle never refers to a later process with the same ID.
	client, err := os.FindProcess(i.Client)

	_, _ = io.Copy(io.Discard, pipe)

	// The client ends first. If it is still downloading the image, it would otherwise start the container later.
	if err == nil {
		_ = client.Kill()
	}
	_ = i.remove() // the reaper has no output
}

// remove stops and removes the container, if it still exists.
func (i instance) remove() error {
	out, stopErr := i.callEngine("stop", "-t", graceSeconds, i.Name)
	if bytes.Contains(bytes.ToLower(out), []byte("no such container")) {
		return nil
	}

	// The flag --rm does not remove a container that has never started. For any other one, this call may fail
	// because the engine is already removing it.
	out, err := i.callEngine("rm", "--force", i.Name)
	if stopErr != nil && err != nil {
		return fmt.Errorf("%s rm: %w: %s", i.Engine, err, bytes.TrimSpace(out))
	}
	return nil
}

// callEngine runs a subcommand of the engine out of the reach of Ctrl-C, and returns its output.
func (i instance) callEngine(args ...string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(context.Background(), engineTimeout)
	defer cancel()

	cmd := exec.CommandContext(ctx, i.Engine, args...)
	cmd.SysProcAttr = detached()
	return cmd.CombinedOutput()
}
