package build

import (
	"context"
	"errors"
	"fmt"
	"go/version"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"schism/scenarios/programs/internal/overlay"
	"schism/scenarios/tool/gotool"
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
	t := &toolchain{ctx: context.Background(), dir: dir}
	cmd := gotool.Go(t.ctx, dir, nil, "env", "-json", "GOROOT", "GOVERSION", "GOARCH", "GOMODCACHE", "GOFLAGS")
	if err := gotool.Decode(cmd, t); err != nil {
		return nil, err
	}
	return t, errors.Join(CheckPlatform("linux", t.GOARCH), checkRelease(t.GOVERSION))
}

// command returns a call of the go command, without cgo unless t.env turns it on.
func (t *toolchain) command(args ...string) *exec.Cmd {
	cmd := exec.CommandContext(t.ctx, filepath.Join(t.GOROOT, "bin", "go"), args...)
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.Dir = t.dir
	cmd.Env = append(cmd.Environ(), "GOROOT="+t.GOROOT, "GOTOOLCHAIN=local", "GOOS=linux", "CGO_ENABLED=0")
	cmd.Env = slices.Concat(cmd.Env, gotool.BuildEnv(args), t.env)
	return cmd
}
