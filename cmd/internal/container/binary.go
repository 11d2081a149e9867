package container

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime"

	"schism/scenarios/tool/gotool"
)

// BinaryName returns the name of the Linux build that lies beside the command in an archive for another system.
func BinaryName(arch string) string { return "schism-linux-" + arch }

// supplyBinary puts a Linux build of schism at p.binary. That is the running executable if it fits the container, or
// else the file that was downloaded with it, or else a build of its source.
func (c Command) supplyBinary(ctx context.Context, p *plan, executable string) error {
	arch := p.engine.arch
	if p.goos == "linux" && arch == runtime.GOARCH {
		return install(executable, p.binary)
	}
	downloaded := filepath.Join(filepath.Dir(executable), BinaryName(arch))
	if _, err := os.Stat(downloaded); err == nil {
		return install(downloaded, p.binary)
	}
	if c.Source == "" {
		return fmt.Errorf("the container needs %s; unpack it from the archive for %s, or install schism from a clone",
			downloaded, arch)
	}
	built := filepath.Join(filepath.Dir(p.binary), BinaryName(arch))
	if _, err := os.Stat(built); err != nil {
		fmt.Fprintf(c.Stderr, "schism: building schism for linux/%s\n", arch)
	}
	// The go command does nothing if the file is up to date.
	env := []string{"GOOS=linux", "GOARCH=" + arch, "CGO_ENABLED=0", "GOFLAGS=", "GOWORK=off"}
	cmd := gotool.Go(ctx, c.Source, env, "build", "-buildvcs=false", "-o", built, "./cmd/schism")
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("building schism for linux/%s: %w\n%s", arch, err, bytes.TrimSpace(out))
	}
	return install(built, p.binary)
}

// install copies a program, unless the target is equal to it. It replaces the target in one step, since another
// container may be running it.
func install(source, target string) error {
	content, err := os.ReadFile(source)
	if err != nil {
		return err
	}
	if old, err := os.ReadFile(target); err == nil && bytes.Equal(old, content) {
		return nil
	}
	partial := fmt.Sprint(target, ".", os.Getpid())
	defer os.Remove(partial)
	if err := os.WriteFile(partial, content, 0o755); err != nil {
		return err
	}
	return os.Rename(partial, target)
}
