package forward

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/mod/modfile"

	"schism/cmd/internal/child"
	"schism/scenarios/tool/cachedir"
	"schism/scenarios/tool/gotool"
)

const (
	// CommandPackage is the main package of the installed command.
	CommandPackage = "schism/cmd/schism"
	// rebuiltVariable holds the ID of the process that has built this one from a clone.
	rebuiltVariable = "SCHISM_INTERNAL_REBUILT"
)

// Clone is the copy of schism's source that go test uses in some folder. The built-in scenarios are part of the
// command, so only a build of that very source can test it.
type Clone struct {
	// Dir is the root of the source. If the go command cannot find that, it is the root of the user's module.
	Dir string
	// User is the folder in which go test would run.
	User string
	// IsCopy is set for a source in the module cache or in a vendor folder. Version is set only for the first.
	IsCopy  bool
	Version string
	// Executable is the file of the command, and Info describes its build.
	Executable string
	Info       *debug.BuildInfo
}

// CloneFor returns the source for go test in dir, or nil if dir does not use schism. It leaves Executable and Info to
// the caller.
func CloneFor(ctx context.Context, dir string) *Clone {
	module := gotool.FolderWith("go.mod", dir)
	for _, root := range []string{module, gotool.FolderWith(".git", dir)} {
		if isClone(root) {
			return &Clone{Dir: root, User: root}
		}
	}
	if module == "" && gotool.FolderWith("go.work", dir) == "" && os.Getenv("GOWORK") == "" {
		return nil
	}

	var listed struct {
		Dir     string
		Replace debug.Module
	}
	if gotool.Decode(listOffline(ctx, dir, "-m", "-e", "-json", "schism"), &listed) == nil && isClone(listed.Dir) {
		return &Clone{Dir: listed.Dir, User: dir, IsCopy: listed.Replace.Version != "", Version: listed.Replace.Version}
	}
	if !namesSchism(module) {
		return nil
	}

	// The source is vendored or missing. In the second case, a build downloads it, or reports the cause.
	vendored, _ := LibraryOf(ctx, dir)
	return &Clone{Dir: cmp.Or(vendored.Dir, module), User: dir, IsCopy: true}
}

// namesSchism reports whether the go.mod in dir requires or replaces schism.
func namesSchism(dir string) bool {
	file, err := gotool.ReadModule(dir)
	if err != nil {
		return false // the go command reports the error
	}
	return slices.ContainsFunc(file.Require, func(r *modfile.Require) bool { return r.Mod.Path == "schism" }) ||
		slices.ContainsFunc(file.Replace, func(r *modfile.Replace) bool { return r.Old.Path == "schism" })
}

// isClone reports whether root is the folder of schism's module. It may be "".
func isClone(root string) bool {
	_, err := os.Stat(filepath.Join(root, "cmd", "schism", "main.go"))
	return root != "" && err == nil && gotool.ModulePath(root) == "schism"
}

// Setting returns a setting of the command's build, such as "-tags", or "".
func (c Clone) Setting(key string) string {
	for _, s := range c.Info.Settings {
		if s.Key == key {
			return s.Value
		}
	}
	return ""
}

// IsBuilt reports whether the command is known to be a build of the present source. It compiles nothing.
//
// The age of the command's file would prove nothing, since a copied or downloaded file is newer than any source. Git or
// the go command must confirm the match. That takes up to a second, so the cache keeps the answer until a file changes.
func (c Clone) IsBuilt(ctx context.Context) bool {
	cache, cacheErr := cachedir.Path(cachedir.Commands)
	proof := filepath.Join(cache, "current-"+c.fingerprint())
	if _, err := os.Stat(proof); err == nil && cacheErr == nil {
		return true
	}
	isSame := c.equalsCommit(ctx) || c.isUpToDate(ctx, c.Dir) || c.User != c.Dir && c.isUpToDate(ctx, c.User)
	if !isSame {
		return false
	}

	if _, err := cachedir.Open(cachedir.Commands); err == nil {
		_ = os.WriteFile(proof, nil, 0o666) // without it, the next call only takes longer
	}
	return true
}

// IsPartOf reports whether the folder origin has each source file of c, with the same content.
func (c Clone) IsPartOf(origin string) bool {
	return !slices.ContainsFunc(c.sources(), func(file string) bool {
		own, err := os.ReadFile(file)
		other, _ := os.ReadFile(filepath.Join(origin, strings.TrimPrefix(file, c.Dir)))
		return err != nil || !bytes.Equal(own, other)
	})
}

// fingerprint returns a hash of the names, sizes and times of the command's file and of the Go source.
func (c Clone) fingerprint() string {
	var list []byte
	for _, file := range append(c.sources(), c.Executable) {
		if info, err := os.Stat(file); err == nil {
			list = fmt.Appendln(list, file, info.Size(), info.ModTime().UnixNano())
		}
	}
	return cachedir.Hash(list)
}

// sources returns the paths of the source files.
func (c Clone) sources() (files []string) {
	_ = fs.WalkDir(os.DirFS(c.Dir), ".", func(path string, e fs.DirEntry, err error) error {
		switch {
		case err != nil: // the go command cannot read it either
		case e.IsDir() && (e.Name() == ".git" || e.Name() == "node_modules"):
			return fs.SkipDir
		case isSource(path):
			files = append(files, filepath.Join(c.Dir, path))
		}
		return nil
	})
	return files
}

// isSource reports whether a file can change the code of the command, given its path in the module.
func isSource(path string) bool {
	isCode := strings.HasSuffix(path, ".go") && !strings.HasSuffix(path, "_test.go")
	return isCode || path == "go.mod" || path == "go.work"
}

// equalsCommit reports whether the command was built from a commit, and the clone has the same source. This also works
// for a command from another computer.
func (c Clone) equalsCommit(ctx context.Context) bool {
	if c.Info.Main.Path != "schism" || c.Setting("vcs.modified") != "false" {
		return false
	}
	changed, err := gotool.ChangedFiles(ctx, c.Dir, c.Setting("vcs.revision"), "*.go", "go.mod", "go.work")
	return err == nil && !slices.ContainsFunc(changed, isSource)
}

// isUpToDate reports whether a build in dir would leave the command's file as it is. Under -n, it only prints its plan,
// which is to touch the file in that case. With an empty build cache, it always plans a build.
func (c Clone) isUpToDate(ctx context.Context, dir string) bool {
	flags := []string{"-n", "-o", c.Executable, "-tags=" + c.Setting("-tags")}
	if profile := c.Setting("-pgo"); profile != "" {
		flags = append(flags, "-pgo="+profile)
	}
	plan, err := c.goBuild(ctx, dir, flags...).CombinedOutput()
	lines := strings.Split(strings.TrimSpace(string(plan)), "\n")
	return err == nil && strings.HasPrefix(lines[len(lines)-1], "touch ")
}

// goBuild returns a call of go build with the given flags, and with those of the command's own build. Go's build cache
// therefore has the packages that have not changed.
func (c Clone) goBuild(ctx context.Context, dir string, flags ...string) *exec.Cmd {
	for _, name := range []string{"-race", "-trimpath", "-gcflags", "-ldflags", "-buildmode"} {
		if value := c.Setting(name); value != "" && value != "exe" {
			flags = append(flags, name+"="+value)
		}
	}
	stamp := "-buildvcs=false"
	if c.Setting("vcs") != "" {
		stamp = "-buildvcs=auto"
	}

	cmd := goIn(ctx, dir, slices.Concat([]string{"build", stamp}, flags, []string{CommandPackage})...)
	cmd.Env = append(cmd.Env, "GOOS="+runtime.GOOS, "GOARCH="+runtime.GOARCH)
	if c.Setting("CGO_ENABLED") == "0" {
		cmd.Env = append(cmd.Env, "CGO_ENABLED=0")
	}
	return cmd
}

// Run builds the command from the clone, runs it with args in place of this process, and returns its exit code.
func (c Clone) Run(ctx context.Context, args []string, stdout, stderr io.Writer) (int, error) {
	// The user's go.sum may lack the command's dependencies, but a vendored source has no go.mod of its own.
	dir := c.Dir
	if !isClone(dir) {
		dir = c.User
	}

	// The tag page would embed a simulator that was built from the earlier source.
	tags := slices.DeleteFunc(gotool.SplitTags(c.Setting("-tags")), func(tag string) bool { return tag == "page" })
	var b binary
	err := b.build("schism", c.Dir, func() error {
		_, err := runBuild(c.goBuild(ctx, dir, "-o", b.file, "-tags="+strings.Join(tags, ",")), "the command", stderr)
		return err
	})
	if err != nil {
		return 0, fmt.Errorf("building the command: %w", err)
	}
	defer b.Close()
	if ctx.Err() != nil {
		return 0, ctx.Err()
	}

	cmd := exec.Command(b.file, args...)
	cmd.Args[0] = os.Args[0] // printed commands must not name the temporary file
	cmd.Env = append(cmd.Environ(), fmt.Sprint(rebuiltVariable, "=", os.Getpid()))
	cmd.Stdout = stdout
	cmd.Stderr = stderr
	return child.Run(cmd)
}

// FollowRebuilder reports whether [Clone.Run] has started this process or one of its ancestors. In the first case, it
// makes this process end with its parent.
func FollowRebuilder() bool {
	rebuilder := os.Getenv(rebuiltVariable)
	if rebuilder == strconv.Itoa(parent) {
		go exitWithParent(nil)
	}
	return rebuilder != ""
}
