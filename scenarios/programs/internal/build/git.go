package build

import (
	"context"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"schism/scenarios/programs/internal/newlogs"
	"schism/scenarios/tool/gotool"
)

func git(root string, args ...string) (string, error) {
	return gotool.Git(context.Background(), root, args...)
}

// repositories returns the roots of the Git repositories that hold the packages of r.
func (r *revision) repositories() (roots []string) {
	for _, name := range slices.Sorted(maps.Keys(r.dirs)) {
		for dir := r.dirs[name]; dir != filepath.Dir(dir) && !slices.Contains(roots, dir); dir = filepath.Dir(dir) {
			if _, err := os.Stat(filepath.Join(dir, ".git")); err == nil {
				roots = append(roots, dir)
				break
			}
		}
	}
	return roots
}

func (r *revision) findCommits() (commits []string) {
	for _, root := range r.repositories() {
		if commit, err := git(root, "rev-parse", "--verify", "HEAD"); err == nil {
			commits = append(commits, strings.TrimSpace(commit))
		}
	}
	return commits
}

// committed returns the files of r as they are in the given commits. A repository that has none of them uses HEAD,
// since CI often tests a merge commit that no checkout has. Files outside Git, or ignored by it, stay as they are.
func (r *revision) committed(commits []string) newlogs.Files {
	packageIn := map[string]string{}
	for name, dir := range r.dirs { // order: fills a map
		packageIn[dir] = name
	}

	files := maps.Clone(r.files)
	for _, root := range r.repositories() {
		commit, changed := changedSince(root, append(slices.Clone(commits), "HEAD"))
		for _, relative := range changed {
			file := filepath.Join(root, relative)
			pkg, isUsed := packageIn[filepath.Dir(file)]
			name := pkg + "/" + filepath.Base(file)
			_, isBuilt := r.files[name]
			_, err := os.Stat(file)
			isLeftOut := err == nil && !isBuilt // by its build tags, or as a test
			if !isUsed || isLeftOut {
				continue
			}

			delete(files, name)
			if text, err := git(root, "cat-file", "blob", commit+":"+relative); err == nil {
				files[name] = text
			}
		}
	}
	return files
}

// changedSince returns the first of the commits that a repository has, and the Go files that differ from it.
func changedSince(root string, commits []string) (commit string, files []string) {
	for _, commit := range commits {
		if files, err := gotool.ChangedFiles(context.Background(), root, commit, "*.go"); err == nil {
			return commit, files
		}
	}
	return "", nil
}
