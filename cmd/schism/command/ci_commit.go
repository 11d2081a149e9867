package command

import (
	"cmp"
	"context"
	"os"
	"runtime/debug"
	"strings"

	"schism/scenarios/tool/gotool"
)

// commitOf returns the hash of the commit with the tested code, or "" if there is none. flag is the value of --commit,
// and ofBinary the commit from which this command was built.
//
// Machines are a part of the binary. Whole programs are built from their source, which may be of another commit.
func (g *guard) commitOf(flag, ofBinary string) string {
	if hash := cmp.Or(flag, os.Getenv("GITHUB_SHA")); hash != "" {
		return hash
	}

	switch {
	case g.parent != nil: // the binary is schism itself, whose commit is unrelated to a node of Maelstrom
		return commitOfDirectory()
	case ofBinary == "" || hasPrograms(g.chosen):
		return cmp.Or(commitOfDirectory(), ofBinary)
	}
	return ofBinary
}

// commitOfBinary returns the commit that the go command has recorded in this program, or "".
func commitOfBinary() string {
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, s := range info.Settings {
			if s.Key == "vcs.revision" {
				return s.Value
			}
		}
	}
	return ""
}

// commitOfDirectory returns the commit of the Git repository around the current directory, or "".
func commitOfDirectory() string {
	hash, err := gotool.Git(context.Background(), ".", "rev-parse", "--verify", "HEAD")
	if err != nil {
		return ""
	}
	return strings.TrimSpace(hash)
}
