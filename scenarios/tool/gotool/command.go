package gotool

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
)

// Go returns a call of the go command in dir, where "" is the current folder. env lists further variables.
func Go(ctx context.Context, dir string, env []string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Dir = dir
	cmd.Env = slices.Concat(cmd.Environ(), BuildEnv(args), env)
	return cmd
}

// BuildEnv returns the variables that speed up a go command with the given arguments: the compiler and the linker
// collect no garbage until they use 1 GiB. It returns nil unless the command only builds, since a test or a program
// that the go command runs would inherit the variables.
func BuildEnv(args []string) []string {
	onlyBuilds := len(args) > 1 && (args[0] == "build" || args[0] == "test" && args[1] == "-c")
	// The two values work only as a pair. With the user's GOMEMLIMIT=off, for example, nothing would be collected.
	isSetByUser := os.Getenv("GOGC") != "" || os.Getenv("GOMEMLIMIT") != ""
	if !onlyBuilds || isSetByUser {
		return nil
	}
	return []string{"GOGC=off", "GOMEMLIMIT=1GiB"}
}

// Output runs cmd, and returns its standard output. If the command fails with messages, these are the error.
func Output(cmd *exec.Cmd) (string, error) {
	out, err := cmd.Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && len(exit.Stderr) > 0 {
		err = errors.New(string(bytes.TrimSpace(exit.Stderr)))
	}
	return string(out), err
}

// Decode runs cmd, and reads the JSON that it prints into v. An error names the command, and includes its messages.
func Decode(cmd *exec.Cmd, v any) error {
	out, err := Output(cmd)
	if err == nil {
		err = json.Unmarshal([]byte(out), v)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", strings.Join(cmd.Args[:min(2, len(cmd.Args))], " "), err)
	}
	return nil
}
