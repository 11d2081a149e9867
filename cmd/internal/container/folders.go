package container

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"schism/scenarios/tool/gotool"
)

// projectDir returns the directory in which a command works if it starts in dir. The flag -C of go and make changes it.
func projectDir(dir string, args []string) string {
	for i, arg := range args {
		value, found := strings.CutPrefix(arg, "-C=")
		if arg == "-C" && i+1 < len(args) {
			value = args[i+1]
			found = true
		}
		if found && isDir(absolute(dir, value)) {
			return absolute(dir, value)
		}
	}
	return dir
}

// readGoEnv returns the settings of the host's go command in dir.
func readGoEnv(ctx context.Context, dir string) (env map[string]string, err error) {
	args := append([]string{"env", "-json", "GOVERSION", "GOMODCACHE", "GOWORK"}, goSettings...)
	err = gotool.Decode(gotool.Go(ctx, dir, nil, args...), &env)
	return env, err
}

// findFolders returns the folders that a command in the directory project needs. None of them contains another.
func (p *plan) findFolders(ctx context.Context, project string) ([]string, error) {
	// The host's module cache has the private modules, for which the container lacks the credentials.
	folders := []string{p.dir, project, p.temp, p.goEnv["GOMODCACHE"]}
	for _, dir := range filepath.SplitList(os.Getenv(mountVariable)) {
		if !isDir(dir) {
			return nil, fmt.Errorf("%s: %q is not a folder", mountVariable, dir)
		}
		folders = append(folders, absolute(p.dir, dir))
	}
	// The date of a test is that of the last commit. In a linked worktree, the commits are in another folder.
	out, _ := gotool.Git(ctx, project, "rev-parse", "--show-toplevel", "--git-common-dir") // there may be no repository
	for line := range strings.Lines(out) {
		folders = append(folders, absolute(project, strings.TrimRight(line, "\r\n")))
	}
	// The outer modules count too, since a test in a nested module builds its server in the server's own module.
	var files []string
	for dir := project; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		files = append(files, filepath.Join(dir, "go.mod"), filepath.Join(dir, "go.work"))
	}
	if workspace := p.goEnv["GOWORK"]; filepath.IsAbs(workspace) {
		files = append(files, workspace)
	}
	for _, file := range files {
		named, err := p.foldersOf(ctx, file)
		if err != nil {
			return nil, err
		}
		folders = append(folders, named...)
	}
	folders = outermost(folders)
	for _, dir := range folders {
		if dir == "/" || strings.HasPrefix(dir, `\\`) {
			return nil, fmt.Errorf("a container cannot share %s; want the project in a folder on a local disk", dir)
		}
	}
	return folders, nil
}

// foldersOf returns the folder of a go.mod or go.work, and those that the file uses or names as replacements. It
// returns none if the file does not exist.
func (p *plan) foldersOf(ctx context.Context, file string) ([]string, error) {
	if _, err := os.Stat(file); err != nil {
		return nil, nil
	}
	var content struct {
		Use     []struct{ DiskPath string }
		Replace []struct {
			New struct{ Path, Version string }
		}
	}
	kind := "work"
	if filepath.Base(file) == "go.mod" {
		kind = "mod"
	}
	if err := gotool.Decode(gotool.Go(ctx, "", nil, kind, "edit", "-json", file), &content); err != nil {
		return nil, err
	}
	dir := filepath.Dir(file)
	folders := []string{dir}
	var paths []string
	for _, use := range content.Use {
		used, err := p.foldersOf(ctx, filepath.Join(absolute(dir, use.DiskPath), "go.mod"))
		if err != nil {
			return nil, err
		}
		folders = append(folders, used...)
		paths = append(paths, use.DiskPath)
	}
	for _, r := range content.Replace {
		if r.New.Version == "" {
			paths = append(paths, r.New.Path)
		}
	}
	for _, path := range paths {
		if p.goos == "windows" && (drive.MatchString(path) || strings.Contains(path, `\`)) {
			return nil, fmt.Errorf("%s: Linux cannot follow the path %s; want a relative one with slashes, "+
				"to a folder on the same drive", file, path)
		}
		folders = append(folders, absolute(dir, path))
	}
	return folders, nil
}

// outermost returns those folders that exist and lie in no other one, sorted. It adds the targets of symbolic links,
// since a link inside a shared folder may point out of it.
func outermost(folders []string) (kept []string) {
	var all []string
	for _, dir := range folders {
		all = append(all, dir, resolve(dir))
	}
	slices.Sort(all)
	for _, dir := range all {
		if isDir(dir) && !within(kept, dir) {
			kept = append(kept, dir)
		}
	}
	return kept
}

// unseenPaths returns the arguments and the values of variables that look like paths outside the shared folders. A
// file that the command writes to such a path disappears with the container.
func (p *plan) unseenPaths() (paths []string) {
	words := slices.Clone(p.args)
	for _, variable := range p.environ {
		// No command opens the workspace, which may be a folder above the repository.
		if isPassed(variable) && !strings.HasPrefix(variable, workspaceVariable+"=") {
			words = append(words, variable)
		}
	}

	shared := slices.Concat(p.folders, p.files, []string{os.DevNull, "/dev/stdin", "/dev/stdout", "/dev/stderr"})
	for _, word := range words {
		_, value := cutPath(word)
		path := absolute(p.dir, value)
		// A word such as /small is more likely a pattern for subtests.
		isPath := drive.MatchString(value) || isBelowFolder(path)
		if isPath && !within(shared, path) {
			paths = append(paths, path)
		}
	}
	return paths
}

// isBelowFolder reports whether path lies below an existing folder other than the root. The folders in between need
// not exist, since a command creates those of its reports.
func isBelowFolder(path string) bool {
	for dir := filepath.Dir(path); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if isDir(dir) {
			return true
		}
	}
	return false
}

// within reports whether path is one of the folders, or lies below one.
func within(folders []string, path string) bool {
	return slices.ContainsFunc(folders, func(dir string) bool {
		relative, err := filepath.Rel(dir, path)
		first, _, _ := strings.Cut(filepath.ToSlash(relative), "/")
		return err == nil && first != ".."
	})
}

// absolute returns the absolute form of a path that may be relative to dir.
func absolute(dir, path string) string {
	if filepath.IsAbs(path) {
		return filepath.Clean(path)
	}
	return filepath.Join(dir, path)
}

// resolve returns path without symbolic links, or unchanged if it does not exist.
func resolve(path string) string {
	if resolved, err := filepath.EvalSymlinks(path); err == nil {
		return resolved
	}
	return path
}
