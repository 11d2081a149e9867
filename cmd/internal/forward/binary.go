package forward

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"schism/scenarios/tool/cachedir"
	"schism/scenarios/tool/gotool"
)

const (
	// quietTime is the time for which a build may run without a message.
	quietTime = 3 * time.Second
	// reminderTime is the time between the further messages.
	reminderTime = 25 * time.Second
)

// binary is a program that was built for one call. It has a file of its own, since a hunt starts its binary again, and
// another call may have built newer code by then.
type binary struct {
	// work is a temporary folder, which holds file.
	work, file string
}

// build gives b a file with a name, and calls compile to bring that up to date with the package in dir.
func (b *binary) build(name, dir string, compile func() error) error {
	cache, err := cachedir.Open(cachedir.Commands)
	if err != nil {
		return err
	}
	if b.work, err = os.MkdirTemp(cache, cachedir.Draft); err != nil {
		return err
	}
	b.file = filepath.Join(b.work, name+".exe") // Windows needs the extension

	// The go command does not link again if its output is up to date, and replaces the file if it is not. So each build
	// starts from a hard link to the latest one, and concurrent builds need no lock.
	latest := filepath.Join(cache, "latest-"+cachedir.Hash([]byte(dir)))
	if isWhole(latest) {
		_ = os.Link(latest, b.file)
	}
	if err := compile(); err != nil {
		b.Close()
		return err
	}

	cachedir.MarkUsed(b.file)
	if link := filepath.Join(b.work, "latest"); os.Link(b.file, link) == nil {
		_ = os.Rename(link, latest)
		_ = os.WriteFile(latest+sizeSuffix, []byte(sizeOf(b.file)), 0o666)
	}
	return nil
}

// Close removes the files of b.
func (b *binary) Close() { os.RemoveAll(b.work) }

// goIn returns a call of the go command for the module around dir. Only that call may lose the workspace, since a test
// builds its server with the server's own settings.
func goIn(ctx context.Context, dir string, args ...string) *exec.Cmd {
	cmd := gotool.Go(ctx, dir, gotool.WorkspaceEnv(ctx, dir), args...)
	// An interrupt lets the go command remove its temporary files. It is killed if it has not ended after the delay.
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.WaitDelay = 2 * time.Second
	return cmd
}

// runBuild runs the go command that builds the named program, and returns its messages. So does the error.
func runBuild(cmd *exec.Cmd, name string, w io.Writer) (string, error) {
	var out bytes.Buffer
	cmd.Stdout = &out
	cmd.Stderr = &out
	done := make(chan error)
	go func() { done <- cmd.Run() }()
	if err := awaitBuild(done, name, w); err != nil {
		return "", errors.New(strings.TrimSpace(err.Error() + "\n" + out.String()))
	}
	return out.String(), nil
}

// awaitBuild returns the result of a build, and tells w from time to time that it is still running.
func awaitBuild(done <-chan error, name string, w io.Writer) error {
	start := time.Now()
	select {
	case err := <-done:
		return err
	case <-time.After(quietTime):
		fmt.Fprintf(w, "schism: building %s, which can take a few minutes the first time\n", name)
	}

	for {
		select {
		case err := <-done:
			return err
		case <-time.After(reminderTime):
			fmt.Fprintf(w, "schism: building %s: %v so far\n", name, time.Since(start).Round(time.Second))
		}
	}
}

// sizeSuffix ends the name of the file that holds the size of a binary in the cache.
const sizeSuffix = ".size"

// isWhole reports whether a binary in the cache still has its size. The go command reads only the start of a binary,
// and would take a truncated one for up to date.
func isWhole(binary string) bool {
	size, err := os.ReadFile(binary + sizeSuffix)
	return err == nil && string(size) == sizeOf(binary)
}

// sizeOf returns the size of a file as text, or "" if it does not exist.
func sizeOf(file string) string {
	info, err := os.Stat(file)
	if err != nil {
		return ""
	}
	return fmt.Sprint(info.Size())
}
