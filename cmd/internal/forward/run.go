package forward

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"

	"schism/cmd/internal/child"
	"schism/scenarios/tool/entrypoint"
)

// firstSignalCode is the lowest exit code with which [child.Run] reports a signal.
const firstSignalCode = 129

// Run performs the subcommand in args, and returns its exit code. It fills in Binary and Status of the request.
//
// It returns an error if the test fails outside the subcommand, as it does if the user's server does not compile. The
// test's own exit code would be 1 then, which means a violation.
func (t *Test) Run(r Request, args []string, stdout, stderr io.Writer) (int, error) {
	r.Binary = t.file
	r.Status = filepath.Join(t.work, "status")
	request, err := json.Marshal(r)
	if err != nil {
		return 0, err
	}
	cmd := t.command(args, stdout, stderr)
	cmd.Env = append(cmd.Environ(), variable+"="+string(request))
	exit, err := child.Run(cmd)
	if err != nil {
		return 0, err
	}
	status, err := os.ReadFile(r.Status)
	return outcome(exit, err == nil, string(status))
}

// outcome returns the result of a test that has ended with the code exit. began is set if it has created the status
// file, whose content is status.
func outcome(exit int, began bool, status string) (int, error) {
	code, err := strconv.Atoi(status)
	finished := err == nil
	switch {
	case finished && (code != 0 || exit == 0):
		return code, nil
	case exit >= firstSignalCode:
		return exit, nil
	case finished:
		return 0, fmt.Errorf("%s has failed after the subcommand", entrypoint.Test)
	case began && exit != 0: // a run has ended the process
		return exit, nil
	case began:
		return 0, fmt.Errorf("%s has exited before the end of the subcommand", entrypoint.Test)
	case exit != 0:
		return 0, fmt.Errorf("%s has failed before the subcommand", entrypoint.Test)
	}
	return 0, errNotRun
}

var errNotRun = fmt.Errorf("%s was skipped, or does not call command.Test", entrypoint.Test)

// command returns the command that runs the test with a subcommand, and with further flags of package testing.
func (t *Test) command(args []string, stdout, stderr io.Writer, flags ...string) *exec.Cmd {
	flags = append(flags, "-test.run=^"+entrypoint.Test+"$", "--")
	cmd := exec.Command(t.file, append(flags, args...)...)
	cmd.Dir = t.Dir
	cmd.Stdout = stdout
	cmd.Stderr = stderr
	return cmd
}

// RunOlder is [Test.Run] for a test that knows no requests. That test works in its own folder, and its exit code is 1
// for every failure.
func (t *Test) RunOlder(args []string, stdout, stderr io.Writer) (int, error) {
	out := &unframed{to: stdout}
	cmd := t.command(args, out, stderr, "-test.v=test2json")
	// An older library prints commands with the path of its binary, which is gone by then, unless that path looks as if
	// go test had chosen it. Then it prints commands for go test.
	cmd.Args[0] = "/go-build0/b0/schism.test"
	exit, err := child.Run(cmd)
	if err == nil && exit == 0 && !strings.Contains(out.frames.String(), "--- PASS: "+entrypoint.Test+" ") {
		err = errNotRun
	}
	return exit, err
}

// frameMarker begins each line of package testing under -test.v=test2json, such as PASS. The subcommands escape control
// characters, so their output never has it.
const frameMarker = 'V' &^ '@'

// unframed passes on the output of a test without the lines of package testing, which it collects in frames.
type unframed struct {
	to      io.Writer
	frames  strings.Builder
	inFrame bool
}

// Write implements io.Writer.
func (u *unframed) Write(p []byte) (int, error) {
	var text []byte
	for _, b := range p {
		if u.inFrame || b == frameMarker {
			u.frames.WriteByte(b)
			u.inFrame = b != '\n'
		} else {
			text = append(text, b)
		}
	}
	if _, err := u.to.Write(text); err != nil {
		return 0, err
	}
	return len(p), nil
}
