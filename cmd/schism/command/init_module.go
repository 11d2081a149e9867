package command

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"runtime/debug"
	"strings"

	"github.com/spf13/cobra"
)

// writeModule creates the directory dir with a module that tests the main package in server. from is the value of the
// flag. If that fails, dir is removed again.
func (s starter) writeModule(c *cobra.Command, dir, server, from string) (err error) {
	ctx := c.Context()
	root, err := goOutput(ctx, server, nil, "env", "GOMOD")
	if err != nil {
		return err
	} else if filepath.Base(root) != "go.mod" {
		return fmt.Errorf("%s is in no module; run go mod init in the root of the project", server)
	}
	root = filepath.Dir(root)
	source, err := schismSource(from)
	if err != nil {
		return err
	}
	if err := os.Mkdir(dir, 0o777); errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("%s exists; want a new directory for --module", dir)
	} else if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, os.RemoveAll(dir))
		}
	}()
	s.Package = "simulation"
	s.Location = fmt.Sprintf("Dir: %q, Package: %q", relativePath(dir, root), relativePath(root, server))
	if err := s.write(dir); err != nil {
		return err
	}
	return source.require(ctx, dir)
}

// moduleSource is the place of schism's module: a directory, or else a module path with a version.
type moduleSource struct{ dir, path, version string }

// gitURL matches the address of a repository. Its groups are the host, the path and the revision.
var gitURL = regexp.MustCompile(`^(?:[a-z+]+://)?(?:[\w.-]+@)?` +
	`([\w-]+(?:\.[\w-]+)+)[:/]([\w./~-]+?)(?:\.git)?/?(?:@(\S+))?$`)

// schismSource returns the source that a value of --from names, or for "" that of this command.
func schismSource(from string) (moduleSource, error) {
	if info, ok := debug.ReadBuildInfo(); ok && from == "" {
		for _, m := range append(info.Deps, &info.Main) {
			if r := m.Replace; m.Path == "schism" && r != nil && strings.HasPrefix(r.Version, "v") {
				return moduleSource{path: r.Path, version: r.Version}, nil
			}
		}
	}
	dir := from
	if _, file, _, ok := runtime.Caller(0); ok && from == "" && filepath.IsAbs(file) {
		dir = filepath.Join(filepath.Dir(file), "..", "..", "..")
	}
	if _, err := os.Stat(filepath.Join(dir, builtInProgram)); err == nil && dir != "" {
		return moduleSource{dir: dir}, nil
	}
	if m := gitURL.FindStringSubmatch(from); m != nil {
		return moduleSource{path: m[1] + "/" + m[2] + ".git", version: cmp.Or(m[3], "main")}, nil
	}
	if from == "" {
		return moduleSource{}, errors.New("the source of this command is unknown; want --from with a clone or URL")
	}
	return moduleSource{}, fmt.Errorf("want a clone of schism or a git URL for --from, not %q", from)
}

// require writes the files of a module in dir that depends on schism.
func (s moduleSource) require(ctx context.Context, dir string) error {
	env, replacement := []string{"GOWORK=off", "GOFLAGS=-mod=mod"}, s.path+"@"+s.version
	if s.dir != "" {
		replacement = relativePath(dir, s.dir)
	} else { // a public proxy does not serve a module whose name differs from its address
		private, err := goOutput(ctx, dir, nil, "env", "GOPRIVATE")
		if err != nil {
			return err
		}
		env = append(env, "GOPRIVATE="+strings.TrimPrefix(private+","+s.path, ","))
	}
	for _, args := range [][]string{{"mod", "init", "simulation"}, {"mod", "edit", "-replace", "schism=" + replacement},
		{"mod", "tidy"}} {
		if _, err := goOutput(ctx, dir, env, args...); err != nil {
			return err
		}
	}
	// A workspace around dir does not list the new module, and the go command would refuse to test it.
	workspace, err := goOutput(ctx, dir, nil, "env", "GOWORK")
	if err == nil && workspace != "" && workspace != "off" {
		absolute, _ := filepath.Abs(dir)
		_, err = goOutput(ctx, dir, []string{"GOWORK=" + filepath.Join(absolute, "go.work")}, "work", "init", ".")
	}
	return err
}

// goOutput runs the go command in dir, with further variables, and returns its output.
func goOutput(ctx context.Context, dir string, env []string, args ...string) (string, error) {
	c := exec.CommandContext(ctx, "go", args...)
	var stderr strings.Builder
	c.Dir, c.Stderr = dir, &stderr
	c.Env = append(c.Environ(), env...)
	out, err := c.Output()
	if err != nil {
		return "", fmt.Errorf("go %s: %w\n%s", strings.Join(args, " "), err, strings.TrimSpace(stderr.String()))
	}
	return strings.TrimSpace(string(out)), nil
}

// relativePath returns the path from one directory to another, as the go command wants it: ".", "./cmd/x" or "../x".
func relativePath(from, to string) string {
	resolve := func(dir string) string {
		dir, _ = filepath.Abs(dir)
		resolved, _ := filepath.EvalSymlinks(dir)
		return cmp.Or(resolved, dir)
	}
	path, err := filepath.Rel(resolve(from), resolve(to))
	switch path = filepath.ToSlash(path); {
	case err != nil:
		return resolve(to)
	case path == "." || path == ".." || strings.HasPrefix(path, "../"):
		return path
	}
	return "./" + path
}
