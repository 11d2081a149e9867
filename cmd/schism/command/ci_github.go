package command

import (
	"os"
	"path/filepath"
)

// maxSummary is the size of the largest summary that GitHub shows. Each step has a file of its own for it.
const maxSummary = 1 << 20

// summaryRoom returns the greatest size of the summary, in bytes. Earlier commands of the step may have written to its
// file.
func summaryRoom(g *guard) int {
	if g.summary == "" {
		if file, err := os.Stat(os.Getenv("GITHUB_STEP_SUMMARY")); err == nil {
			return maxSummary - int(min(file.Size(), maxSummary))
		}
	}
	return maxSummary
}

// inWorkspace returns the path of a file relative to $GITHUB_WORKSPACE, where GitHub looks for the file of an
// annotation. It returns other paths unchanged.
func inWorkspace(file string) string {
	workspace := os.Getenv("GITHUB_WORKSPACE")
	relative, err := filepath.Rel(resolved(workspace), resolved(file))
	if workspace == "" || err != nil || !filepath.IsLocal(relative) {
		return file
	}
	return filepath.ToSlash(relative)
}

// resolved returns the absolute form of a path, without symbolic links if the file exists.
func resolved(path string) string {
	if absolute, err := filepath.Abs(path); err == nil {
		path = absolute
	}
	if target, err := filepath.EvalSymlinks(path); err == nil {
		return target
	}
	return path
}
