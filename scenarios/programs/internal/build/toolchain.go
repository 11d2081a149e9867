package build

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"go/version"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"schism/scenarios/programs/internal/overlay"
)

// toolchain is the Go toolchain that a directory selects.
type toolchain struct {
	GOROOT, GOVERSION, GOARCH, GOMODCACHE, GOFLAGS string

	// ctx interrupts its commands.
	ctx context.Context
	dir string
	env []string
}

func checkRelease(release string) error {
	if name, _, _ := strings.Cut(release, " "); slices.Contains(overlay.Releases, version.Lang(name)) {
		return nil
	}
	return fmt.Errorf("%w: whole programs need %s, not %s; select one with GOTOOLCHAIN=VERSION",
		errors.ErrUnsupported, strings.Join(overlay.Releases, " or "), release)
}

func findToolchain(dir string) (*toolchain, error) {
	cmd := exec.Command("go", "env", "-json", "GOROOT", "GOVERSION", "GOARCH", "GOMODCACHE", "GOFLAGS")
	cmd.Dir = dir
	out, err := output(cmd)
	if err != nil {
		return nil, err
	}
	t := &toolchain{ctx: context.Background(), dir: dir}
	if err := json.Unmarshal([]byte(out), t); err != nil {
		return nil, fmt.Errorf("go env: %w", err)
	}
	return t, errors.Join(CheckPlatform("linux", t.GOARCH), checkRelease(t.GOVERSION))
}

// command returns a call of the go command, without cgo unless t.env turns it on.
func (t *toolchain) command(args ...string) *exec.Cmd {
	cmd := exec.CommandContext(t.ctx, filepath.Join(t.GOROOT, "bin", "go"), args...)
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.Dir = t.dir
	cmd.Env = append(cmd.Environ(), "GOROOT="+t.GOROOT, "GOTOOLCHAIN=local", "GOOS=linux", "CGO_ENABLED=0")
	cmd.Env = append(cmd.Env, t.env...)
	return cmd
}

// output runs cmd. The error includes the messages of the command.
func output(cmd *exec.Cmd) (string, error) {
	out, err := cmd.Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && len(exit.Stderr) > 0 {
		err = errors.New(string(bytes.TrimSpace(exit.Stderr)))
	}
	return string(out), err
}
