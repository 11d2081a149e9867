package gotool

import (
	"context"
	"os/exec"
	"strings"
)

// Git runs Git in dir, and returns its output. A command that only reads then takes no lock and fetches no objects.
func Git(ctx context.Context, dir string, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, "git", append([]string{"-C", dir}, args...)...)
	cmd.Env = append(cmd.Environ(), "GIT_OPTIONAL_LOCKS=0", "GIT_NO_LAZY_FETCH=1")
	out, err := cmd.Output()
	return string(out), err
}

// ChangedFiles returns the paths below dir that match one of Git's patterns and differ from a commit, including the
// untracked files that Git does not ignore. It writes nothing to the repository.
func ChangedFiles(ctx context.Context, dir, commit string, patterns ...string) (files []string, err error) {
	// git diff would rewrite the index even without optional locks. With --name-only, diff-index would also list the
	// files of which only the time has changed.
	diff := []string{"diff-index", "--numstat", "-z", "--no-renames", "--relative", commit + "^{commit}", "--"}
	edited, err := Git(ctx, dir, append(diff, patterns...)...)
	if err != nil {
		return nil, err
	}
	for line := range strings.SplitSeq(edited, "\x00") {
		if fields := strings.SplitN(line, "\t", 3); len(fields) == 3 { // the path follows two numbers of lines
			files = append(files, fields[2])
		}
	}

	list := []string{"ls-files", "-z", "--others", "--exclude-standard", "--"}
	untracked, err := Git(ctx, dir, append(list, patterns...)...)
	return append(files, strings.FieldsFunc(untracked, func(c rune) bool { return c == 0 })...), err
}
