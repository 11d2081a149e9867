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

	"schism/scenarios/tool/entrypoint"
	"schism/scenarios/tool/gotool"
)

// Test is a test binary.
type Test struct {
	// Dir is the folder of the test's package.
	Dir string
	// Older is set if the test has a version of schism that knows no requests.
	Older bool

	binary
}

// Build builds the test in the folder dir, whose path is absolute. If that takes a while, it reports so to w. The
// caller must close the result. Only a test for a debugger gets debug information, which slows the linker.
func Build(ctx context.Context, dir string, forDebugger bool, w io.Writer) (*Test, error) {
	t := &Test{Dir: folderForGo(ctx, dir)}
	if err := t.build("schism.test", t.Dir, func() error { return t.compile(ctx, forDebugger, w) }); err != nil {
		return nil, err
	}
	return t, nil
}

// folderForGo returns the path under which the test in dir is built and run. The go command takes ".." in a go.mod
// by its text, so the path has no symbolic links, unless the module works only with them.
func folderForGo(ctx context.Context, dir string) string {
	resolved, err := filepath.EvalSymlinks(dir)
	if err != nil || resolved == dir {
		return dir
	}
	works := func(dir string) bool {
		return goCommand(ctx, dir, build.Default.GOOS, "list", "-test", "-deps").Run() == nil
	}
	if !works(resolved) && works(dir) {
		return dir
	}
	return resolved
}

// compile brings the file of t up to date, and sets Older.
func (t *Test) compile(ctx context.Context, forDebugger bool, w io.Writer) error {
	args := []string{"test", "-c", "-vet=off", "-o", t.file}
	if !forDebugger {
		args = append(args, quickLinking(gotool.ReadFlags(ctx))...)
	}

	out, err := runBuild(goCommand(ctx, t.Dir, build.Default.GOOS, args...), entrypoint.Test, w)

	// If build constraints exclude all tests, the go command succeeds, and leaves the previous binary in place.
	if err == nil && strings.Contains(out, "[no test files]") {
		err = fmt.Errorf("build constraints exclude %s", filepath.Base(entrypoint.File(t.Dir)))
	}
	if err != nil {
		return fmt.Errorf("building the test: %w", err)
	}
	binary, err := os.ReadFile(t.file)
	if err == nil {
		t.Older, err = isOlder(binary)
	}
	return err
}

// quickLinking returns the flag that omits debug information, unless that would replace the -ldflags in GOFLAGS.
func quickLinking(goFlags gotool.Flags) []string {
	if goFlags.Value("ldflags") != "" {
		return nil
	}
	return []string{"-ldflags=-w"}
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
	cmd := goCommand(ctx, folderForGo(ctx, dir), "linux", "list", "-e", "-test", "-deps")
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
		args = append(args, "-tags="+strings.Join(neededTags(expr, goos, gotool.ReadFlags(ctx).Tags()), ","))
	}
	return goIn(ctx, dir, args...)
}
