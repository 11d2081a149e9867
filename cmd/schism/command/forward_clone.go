package command

// This file decides whether a call in a clone of schism, or in a workspace with one, needs a new build of the command.

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"

	"github.com/spf13/cobra"

	"schism/cmd/internal/forward"
	"schism/scenarios/entrypoint"
)

// rebuildVariable turns the new builds off if it is 0. A command that was built with -overlay needs that.
const rebuildVariable = "SCHISM_REBUILD"

// followSource lists the subcommands that take the built-in scenarios from the clone. A case that one of them has saved
// must mean the same run in all the others.
var followSource = []string{"list", "run", "hunt", "ci", "replay", "save", "shrink", "explain", "show", "diverge",
	"merge"}

// cloneToBuild returns the clone around the current folder if the subcommand c must run in a new build of that, and
// otherwise nil. It prints a note unless this command is known to have the clone's source.
func (p *program) cloneToBuild(root, c *cobra.Command, args []string) *forward.Clone {
	if !slices.Contains(followSource, c.Name()) || slices.Contains(args, "--help") || slices.Contains(args, "-h") {
		return nil
	}
	clone := installedInClone(root.Context())
	if clone == nil || clone.IsBuilt(root.Context()) {
		return nil
	}

	obstacle := ""
	if _, err := exec.LookPath("go"); err != nil {
		obstacle = "Go is not in the PATH"
	} else if clone.Setting("-cover") != "" {
		obstacle = "this command measures its own coverage"
	}
	if obstacle != "" {
		fmt.Fprintf(root.ErrOrStderr(), "%s: %s, so the command runs as it was built, and ignores any changes in %s\n",
			p.name, obstacle, clone.Dir)
		return nil
	}

	fmt.Fprintf(root.ErrOrStderr(), "%s: using a new build of the source in %s, which may differ from this command\n",
		p.name, clone.Dir)
	return clone
}

// installedInClone returns the clone that the current folder of the installed command belongs to. It returns nil in any
// other folder or program, and in a command that go run or a parent process has just built or checked.
func installedInClone(ctx context.Context) *forward.Clone {
	info, ok := debug.ReadBuildInfo()
	executable, err := os.Executable()
	if !ok || err != nil || info.Path != forward.CommandPackage || os.Getenv(rebuildVariable) == "0" {
		return nil
	}
	if isWorker() || forward.FollowRebuilder() || temporary.MatchString(filepath.ToSlash(executable)) {
		return nil
	}

	dir := forward.CloneAround(".")
	if dir == "" {
		// In a workspace, go test runs the Raft and ZAB of the clone, so a replay of its failure must run them too.
		// But a project with scenarios of its own rarely means those, and should not wait for a second build.
		dir = forward.CloneInWorkspace(ctx, ".")
		if dir != "" && len(entrypoint.Near(".")) > 0 {
			return nil
		}
	}
	if dir == "" {
		return nil
	}
	return &forward.Clone{Dir: dir, Executable: executable, Info: info}
}

// runRebuilt performs the subcommand in args with a new build of the clone.
func runRebuilt(root *cobra.Command, clone *forward.Clone, args []string) error {
	code, err := clone.Run(root.Context(), args, unescaped(root.OutOrStdout()), unescaped(root.ErrOrStderr()))
	switch {
	case err == nil:
		return exitCode(code)
	case root.Context().Err() != nil:
		return exitInterrupted
	}
	return fmt.Errorf("%w\nTo run the installed command as it is, set %s=0", err, rebuildVariable)
}
