package command

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/mod/modfile"

	"schism/cmd/internal/forward"
	"schism/scenarios/tool/gotool"
	"schism/sim/lazyregexp"
)

// writeModule creates the directory dir with a module that tests the main package in server. from is the value of the
// flag. If that fails, dir is removed again, unless the error is an [unsharedError].
//
// A library needs such a module. If its own go.mod required schism, its users could not tidy their modules, since Go
// cannot download schism. The requirement could also raise the library's go line, which can change its behaviour.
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
		if _, isUsable := errors.AsType[unsharedError](err); err != nil && !isUsable {
			err = errors.Join(err, os.RemoveAll(dir))
		}
	}()
	s.Package = "simulation"
	s.Location = fmt.Sprintf("Dir: %q, Package: %q", relativePath(dir, root), relativePath(root, server))
	if err := s.write(dir); err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(dir, ".gitignore"), []byte(keepVendored), 0o666); err != nil {
		return err
	}
	module, err := gotool.ReadModule(root)
	if err != nil {
		return err
	}
	return source.require(ctx, dir, serverModule{module, root})
}

// keepVendored is the .gitignore of a new module.
const keepVendored = `# If you vendor this module, commit every file. A rule such as build/ or coverage.* in another
# .gitignore would leave out parts of schism.
!/vendor/
!/vendor/**
`

// serverModule is the module of the server, whose go.mod is in the directory root.
type serverModule struct {
	*modfile.File
	root string
}

// nestedPath returns the path of the module of the test. Only a path below that of m may import its internal packages.
func (m serverModule) nestedPath() string {
	if strings.HasPrefix(m.Module.Mod.Path, "gopkg.in/") { // such a path must end with its version
		return "simulation"
	}
	return m.Module.Mod.Path + "/simulation"
}

// replacements returns the flags of go mod edit with which a module in dir finds m. They repeat the replace lines of m,
// since those count only in the main module.
func (m serverModule) replacements(dir string) []string {
	flags := []string{"-replace", m.Module.Mod.Path + "=" + relativePath(dir, m.root)}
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
var gitURL = lazyregexp.New(`^(?:[a-z+]+://)?(?:[\w.-]+@)?` +
	`([\w-]+(?:\.[\w-]+)+)[:/]([\w./~-]+?)(?:\.git)?/?(?:@(\S+))?$`)

// urlWithPort matches an address with a port. In git@host:22/schism, the number is a folder.
var urlWithPort = lazyregexp.New(`^(?:[a-z+]+://(?:[^/]*@)?)?[\w.-]+:\d+/`)

// modulePath returns the path under which the go command downloads a Git repository. The suffix .git spares it a
// question to the host's web server, but is forbidden for these hosts, which the go command knows.
func modulePath(host, repository string) string {
	host = strings.ToLower(host)
	path := host + "/" + strings.TrimPrefix(repository, "/")
	if slices.Contains([]string{"github.com", "bitbucket.org", "hub.jazz.net"}, host) {
		return path
	}
	return path + ".git"
}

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
	isModule := exists(filepath.Join(dir, "go.mod")) // a vendored copy is not
	if dir != "" && isModule && exists(filepath.Join(dir, builtInProgram)) {
		return moduleSource{dir: dir}, nil
	}
	if urlWithPort.MatchString(from) {
		return moduleSource{}, errors.New("the address in --from has a port, which a Go module path cannot have; " +
			"omit the port and let Git's setting url.<base>.insteadOf add it, or name a clone")
	}
	if m := gitURL.FindStringSubmatch(from); m != nil {
		return moduleSource{path: modulePath(m[1], m[2]), version: cmp.Or(m[3], "main")}, nil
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

// asPrivate returns the variables with which the go command downloads a module from its repository, and asks no
// checksum database about it. GOPRIVATE is only the default of the two others, so each of them gets the path.
func asPrivate(ctx context.Context, dir, path string) (env []string, _ error) {
	for _, name := range []string{"GOPRIVATE", "GONOPROXY", "GONOSUMDB"} {
		patterns, err := goOutput(ctx, dir, nil, "env", name)
		if err != nil {
			return nil, err
		}
		env = append(env, name+"="+strings.TrimPrefix(patterns+","+path, ","))
	}
	return env, nil
}

// require writes the files of a module in dir that depends on schism and on the server.
func (s moduleSource) require(ctx context.Context, dir string, server serverModule) error {
	env := []string{"GOWORK=off", "GOFLAGS=-mod=mod"}
	replacement := s.path + "@" + s.version
	if s.dir != "" {
		replacement = relativePath(dir, s.dir)
	} else { // a public proxy does not serve a module whose name differs from its address
		private, err := asPrivate(ctx, dir, s.path)
		if err != nil {
			return err
		}
		env = append(env, private...)
	}
	for _, args := range [][]string{
		{"mod", "init", server.nestedPath()},
		{"mod", "edit", "-tool", forward.CommandPackage}, // so that go mod vendor copies the command, too
		slices.Concat([]string{"mod", "edit"}, server.replacements(dir), []string{"-replace", "schism=" + replacement}),
		{"mod", "tidy"},
	} {
		if _, err := goOutput(ctx, dir, env, args...); err != nil {
			return err
		}
	}
	// A workspace around dir does not list the new module, and the go command would refuse to test it.
	workspace, err := goOutput(ctx, dir, nil, "env", "GOWORK")
	if err == nil && workspace != "" && workspace != "off" {
		_, err = goOutput(ctx, dir, []string{"GOWORK=" + filepath.Join(realPath(dir), "go.work")}, "work", "init", ".")
	}
	if err != nil {
		return err
	}
	return server.share(ctx, dir, env)
}

// goOutput runs the go command in dir, with further variables, and returns its output.
func goOutput(ctx context.Context, dir string, env []string, args ...string) (string, error) {
	// The go command takes ".." in a go.mod by its text, so it must run in the real folder.
	out, err := gotool.Output(gotool.Go(ctx, realPath(dir), env, args...))
	if err != nil {
		return "", fmt.Errorf("go %s: %w", strings.Join(args, " "), err)
	}
	return strings.TrimSpace(out), nil
}

// relativePath returns the path from one directory to another, as the go command wants it: ".", "./cmd/x" or "../x".
func relativePath(from, to string) string {
	path, err := filepath.Rel(realPath(from), realPath(to))
	path = filepath.ToSlash(path)
	switch {
	case err != nil:
		return realPath(to)
	case path == "." || path == ".." || strings.HasPrefix(path, "../"):
		return path
	}
	return "./" + path
}

// realPath returns the absolute path of a folder, without symbolic links if it exists.
func realPath(dir string) string {
	if strings.HasPrefix(filepath.Clean(dir), "..") { // the parent of the real folder, and not that of a link
		current, _ := os.Getwd()
		target, _ := filepath.EvalSymlinks(current)
		dir = filepath.Join(cmp.Or(target, current), dir)
	}
	return resolved(dir)
}
