package command

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"slices"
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
	module, err := readModule(ctx, root)
	if err != nil {
		return err
	}
	return source.require(ctx, dir, module)
}

// serverModule holds the parts of the server's go.mod that a nested module needs, as go mod edit -json prints them.
type serverModule struct {
	root    string
	Module  moduleRef
	Replace []struct{ Old, New moduleRef }
}

type moduleRef struct{ Path, Version string }

// String returns "path@version", or the path if there is no version.
func (m moduleRef) String() string { return strings.TrimSuffix(m.Path+"@"+m.Version, "@") }

// readModule reads the go.mod in the directory root.
func readModule(ctx context.Context, root string) (serverModule, error) {
	m := serverModule{root: root}
	text, err := goOutput(ctx, root, nil, "mod", "edit", "-json")
	if err != nil {
		return m, err
	}
	return m, json.Unmarshal([]byte(text), &m)
}

// nestedPath returns the path of the module of the test. Only a path below that of m may import its internal packages.
func (m serverModule) nestedPath() string {
	if strings.HasPrefix(m.Module.Path, "gopkg.in/") { // such a path must end with its version
		return "simulation"
	}
	return m.Module.Path + "/simulation"
}

// majorSuffix matches the end of a module path that names its major version.
var majorSuffix = regexp.MustCompile(`(?:/|^gopkg\.in/.*\.)(v\d+)$`)

// firstVersion returns the lowest version that the path of m allows.
func (m serverModule) firstVersion() string {
	if match := majorSuffix.FindStringSubmatch(m.Module.Path); match != nil {
		return match[1] + ".0.0"
	}
	return "v0.0.0"
}

// replacements returns the flags of go mod edit with which a module in dir finds m. They repeat the replace lines of m,
// since those count only in the main module.
func (m serverModule) replacements(dir string) []string {
	flags := []string{"-replace", m.Module.Path + "=" + relativePath(dir, m.root)}
	for _, r := range m.Replace {
		target := r.New.String()
		if r.New.Version == "" && !filepath.IsAbs(target) {
			target = relativePath(dir, filepath.Join(m.root, target))
		}
		flags = append(flags, "-replace", r.Old.String()+"="+target)
	}
	return flags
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
	dir := cmp.Or(localFolder(from), builtFrom())
	if _, err := os.Stat(filepath.Join(dir, builtInProgram)); err == nil && dir != "" {
		return moduleSource{dir: dir}, nil
	}
	if m := gitURL.FindStringSubmatch(from); m != nil {
		return moduleSource{path: m[1] + "/" + m[2] + ".git", version: cmp.Or(m[3], "main")}, nil
	}
	if from == "" {
		return moduleSource{}, errors.New("the test imports schism, whose source this command cannot find; " +
			"want --from with a clone of schism or its git URL")
	}
	return moduleSource{}, fmt.Errorf("want a clone of schism or a git URL for --from, not %q; a clone must have its "+
		"files checked out, and a URL must name a host, as in https://git.example.com/you/schism.git", from)
}

// localFolder returns the folder that a URL such as file:///src/schism/.git names, and any other text unchanged. The go
// command cannot download a module from such a URL, but it can use the folder.
func localFolder(from string) string {
	address, err := url.Parse(from)
	if err != nil || address.Scheme != "file" || address.Path == "" {
		return from
	}
	return filepath.FromSlash(strings.TrimSuffix(address.Path, "/.git"))
}

// require writes the files of a module in dir that depends on schism and on the server.
func (s moduleSource) require(ctx context.Context, dir string, server serverModule) error {
	env := []string{"GOWORK=off", "GOFLAGS=-mod=mod"}
	replacement := s.path + "@" + s.version
	if s.dir != "" {
		replacement = relativePath(dir, s.dir)
	} else { // a public proxy does not serve a module whose name differs from its address
		private, err := goOutput(ctx, dir, nil, "env", "GOPRIVATE")
		if err != nil {
			return err
		}
		env = append(env, "GOPRIVATE="+strings.TrimPrefix(private+","+s.path, ","))
	}
	for _, args := range [][]string{
		{"mod", "init", server.nestedPath()},
		slices.Concat([]string{"mod", "edit"}, server.replacements(dir), []string{"-replace", "schism=" + replacement}),
		{"mod", "tidy"},
		// No file imports the server yet, so tidy would remove this line. list completes go.mod and go.sum for it.
		{"mod", "edit", "-require", server.Module.Path + "@" + server.firstVersion()},
		{"list", "-test", "-deps"},
	} {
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
	c.Dir = dir
	c.Stderr = &stderr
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
	path = filepath.ToSlash(path)
	switch {
	case err != nil:
		return resolve(to)
	case path == "." || path == ".." || strings.HasPrefix(path, "../"):
		return path
	}
	return "./" + path
}
