package forward

import (
	"bytes"
	"context"
	"fmt"
	"go/build"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"schism/scenarios/cachedir"
	"schism/scenarios/entrypoint"
)

const (
	// quietTime is the time for which a build may run without a message.
	quietTime = 3 * time.Second
	// reminderTime is the time between the further messages.
	reminderTime = 25 * time.Second
)

// Test is a test binary. It has a file of its own, since a hunt starts its binary again, and another call may have
// built newer code by then.
type Test struct {
	// Dir is the folder of the test's package.
	Dir string
	// Older is set if the test has a version of schism that knows no requests.
	Older bool

	// work is a temporary folder, which holds file.
	work, file string
}

// Build builds the test in the folder dir, whose path is absolute. If that takes a while, it reports so to w. The
// caller must close the result. Only a test for a debugger gets debug information, which slows the linker.
func Build(ctx context.Context, dir string, forDebugger bool, w io.Writer) (*Test, error) {
	cache, err := cachedir.Open(cachedir.Commands)
	if err != nil {
		return nil, err
	}
	work, err := os.MkdirTemp(cache, cachedir.Draft)
	if err != nil {
		return nil, err
	}
	t := &Test{Dir: dir, work: work, file: filepath.Join(work, "schism.test.exe")} // Windows needs the extension
	// The go command does not link again if its output is up to date, and replaces the file if it is not. So each build
	// starts from a hard link to the latest one, and concurrent builds need no lock.
	latest := filepath.Join(cache, "latest-"+cachedir.Hash([]byte(dir)))
	if isWhole(latest) {
		_ = os.Link(latest, t.file)
	}
	if err := t.compile(ctx, forDebugger, w); err != nil {
		t.Close()
		return nil, err
	}
	_ = os.Chtimes(t.file, time.Time{}, time.Now())
	if link := filepath.Join(work, "latest"); os.Link(t.file, link) == nil {
		_ = os.Rename(link, latest)
		_ = os.WriteFile(latest+sizeSuffix, []byte(sizeOf(t.file)), 0o666)
	}
	return t, nil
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

// Close removes the files of t.
func (t *Test) Close() { os.RemoveAll(t.work) }

// compile brings the file of t up to date, and sets Older.
func (t *Test) compile(ctx context.Context, forDebugger bool, w io.Writer) error {
	args := []string{"test", "-c", "-vet=off", "-o", t.file}
	if !forDebugger {
		args = append(args, quickLinking(goFlags(ctx))...)
	}

	cmd := goCommand(ctx, t.Dir, build.Default.GOOS, args...)
	var out bytes.Buffer
	cmd.Stdout = &out
	cmd.Stderr = &out
	done := make(chan error)
	go func() { done <- cmd.Run() }()
	err := awaitBuild(done, w)

	// If build constraints exclude all tests, the go command succeeds, and leaves the previous binary in place.
	if err == nil && strings.Contains(out.String(), "[no test files]") {
		err = fmt.Errorf("build constraints exclude %s", filepath.Base(entrypoint.File(t.Dir)))
	}
	if err != nil {
		return fmt.Errorf("building the test: %s", strings.TrimSpace(err.Error()+"\n"+out.String()))
	}
	binary, err := os.ReadFile(t.file)
	if err == nil {
		t.Older, err = isOlder(binary)
	}
	return err
}

// awaitBuild returns the result of a build, and tells w from time to time that it is still running.
func awaitBuild(done <-chan error, w io.Writer) error {
	start := time.Now()
	select {
	case err := <-done:
		return err
	case <-time.After(quietTime):
		fmt.Fprintf(w, "schism: building %s, which can take a few minutes the first time\n", entrypoint.Test)
	}

	for {
		select {
		case err := <-done:
			return err
		case <-time.After(reminderTime):
			fmt.Fprintf(w, "schism: building %s: %v so far\n", entrypoint.Test, time.Since(start).Round(time.Second))
		}
	}
}

// quickLinking returns the flag that omits debug information, unless that would replace the -ldflags in GOFLAGS.
func quickLinking(goFlags string) []string {
	if strings.Contains(goFlags, "-ldflags") {
		return nil
	}
	return []string{"-ldflags=-w"}
}

// goFlags returns the value of GOFLAGS. If go env fails, so does the command that needs the flags.
func goFlags(ctx context.Context) string {
	flags, _ := exec.CommandContext(ctx, "go", "env", "GOFLAGS").Output()
	return string(flags)
}

// commandSymbol begins the names of the functions of package command in a binary, in every release. A binary keeps
// these names for its stack traces, even if it is stripped.
const commandSymbol = "schism/cmd/schism/command."

// isOlder reports whether a test binary has a version of schism that knows no requests. It returns an error if the
// binary has no version at all. Such a test would ignore the subcommand, and pass.
func isOlder(binary []byte) (bool, error) {
	switch {
	case bytes.Contains(binary, []byte(variable)):
		return false, nil
	case bytes.Contains(binary, []byte(commandSymbol)):
		return true, nil
	}
	return false, fmt.Errorf("%s does not call command.Test; see schism help", entrypoint.Test)
}

// BuildsPrograms reports whether the test in the folder dir simulates whole programs, and so needs Linux.
func BuildsPrograms(ctx context.Context, dir string) (bool, error) {
	cmd := goCommand(ctx, dir, "linux", "list", "-e", "-test", "-deps")
	cmd.Env = append(cmd.Environ(), "GOOS=linux")
	var messages bytes.Buffer
	cmd.Stderr = &messages
	out, err := cmd.Output()
	if err != nil {
		return false, fmt.Errorf("go list: %s", strings.TrimSpace(err.Error()+"\n"+messages.String()))
	}
	return slices.Contains(strings.Fields(string(out)), "schism/scenarios/programs"), nil
}

// goCommand returns a call of the go command for the package of the test in dir, with the build tags that it needs on
// the system goos.
func goCommand(ctx context.Context, dir, goos string, args ...string) *exec.Cmd {
	source, _ := os.ReadFile(entrypoint.File(dir))
	if expr := constraintOf(string(source)); expr != nil {
		// The flag replaces the tags of GOFLAGS, so it repeats them.
		args = append(args, "-tags="+strings.Join(neededTags(expr, goos, tagsIn(goFlags(ctx))), ","))
	}
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Dir = dir
	// An interrupt lets the go command remove its temporary files. It is killed if it has not ended after the delay.
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.WaitDelay = 2 * time.Second
	return cmd
}
