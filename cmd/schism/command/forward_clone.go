package command

// This file makes the installed command run the source of schism that go test would run.

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"runtime/debug"
	"slices"

	"github.com/spf13/cobra"

	"schism/cmd/internal/forward"
	"schism/scenarios/tool/entrypoint"
)

// rebuildVariable turns the new builds off if it is 0. A command that was built with -overlay needs that.
const rebuildVariable = "SCHISM_REBUILD"

// followSource lists the subcommands that take the built-in scenarios from the clone. A case that one of them has saved
// must mean the same run in all the others.
var followSource = []string{"list", "run", "hunt", "ci", "replay", "save", "shrink", "explain", "show", "diverge",
	"merge"}

// runFromSource performs the subcommand c with a new build, if go test would use another source than this command has.
// It returns false if this command must perform c itself.
func (p *program) runFromSource(root, c *cobra.Command, args []string) (isDone bool, err error) {
	if !slices.Contains(followSource, c.Name()) || slices.Contains(args, "--help") || slices.Contains(args, "-h") {
		return false, nil
	}
	ctx := root.Context()
	call, _ := p.parseCall(args) // the new build may have a flag that this one lacks
	clone := p.otherSource(ctx, call)
	if clone == nil {
		return false, nil
	}

	// A conclusion from other code could call a bug fixed, so a call that judges cases needs the new build.
	judgesCases := call.verb == "ci" || (call.verb == "replay" || call.verb == "save") &&
		slices.ContainsFunc(call.operands, exists)
	mayContinue := !judgesCases
	switch _, noGo := exec.LookPath("go"); {
	case noGo != nil:
		err = errors.New("the go command is not in the PATH")
		mayContinue = true // there is no go test to agree with
	case clone.Setting("-cover") != "":
		err = errors.New("this command measures its own coverage")
	default:
		fmt.Fprintf(root.ErrOrStderr(), "%s: using a new build of the source in %s, which may differ from this "+
			"command\n", p.name, clone.Dir)
		var code int
		if code, err = clone.Run(ctx, args, unescaped(root.OutOrStdout()), unescaped(root.ErrOrStderr())); err == nil {
			return true, exitCode(code)
		}
		mayContinue = mayContinue && clone.IsCopy // an intact copy may lack the command or its dependencies
	}

	switch {
	case ctx.Err() != nil:
		return true, exitInterrupted
	case !mayContinue:
		return true, fmt.Errorf("cannot run the source in %s: %w\nTo run the installed command as it is, set %s=0",
			clone.Dir, err, rebuildVariable)
	}
	fmt.Fprintf(root.ErrOrStderr(), "%s: the command runs as it was built, and ignores any changes in %s: %v\n",
		p.name, clone.Dir, err)
	return false, nil
}

// otherSource returns the source for the call c, unless the installed command is known to have it. It returns nil in
// any other program, and in a command that go run or a parent process has just built or checked.
func (p *program) otherSource(ctx context.Context, c call) *forward.Clone {
	info, ok := debug.ReadBuildInfo()
	executable, err := os.Executable()
	if !ok || err != nil || info.Path != forward.CommandPackage || os.Getenv(rebuildVariable) == "0" {
		return nil
	}
	if isWorker() || forward.FollowRebuilder() || temporary.MatchString(filepath.ToSlash(executable)) {
		return nil
	}
	clone := c.source(ctx)
	if clone == nil || p.goesToTest(c) {
		return nil
	}

	clone.Executable = executable
	clone.Info = info
	version, _ := moduleVersion(info)
	origin := forward.Clone{Dir: builtFrom(), User: clone.User, Executable: executable, Info: info}
	copiesOrigin := clone.IsCopy && origin.Dir != "" && clone.IsPartOf(origin.Dir)
	if clone.Version == version || copiesOrigin && origin.IsBuilt(ctx) || clone.IsBuilt(ctx) {
		return nil
	}
	return clone
}

// source returns the source that the current folder uses, or else that of the first case that c names. It may be nil.
func (c call) source(ctx context.Context) *forward.Clone {
	corpus := flagValue("corpus", c.words())
	names := append([]string{corpus}, c.operands...)
	i := slices.IndexFunc(names, exists)
	if clone := forward.CloneFor(ctx, "."); clone != nil || i < 0 {
		return clone
	}
	if isDir(names[i]) {
		return forward.CloneFor(ctx, names[i])
	}
	return forward.CloneFor(ctx, filepath.Dir(names[i]))
}

// goesToTest reports whether c will be forwarded to the user's test, which is built from the right source anyway.
func (p *program) goesToTest(c call) bool {
	_, _, err := p.choose(c.operands...)
	if c.verb == "list" {
		_, err = p.search(c.operands)
	} else if !c.takesPatterns && slices.ContainsFunc(c.operands, exists) {
		files, _ := caseFiles(c.operands, casesOrThoseBelow) // the subcommand reports a wrong operand
		err = p.foreignCases(slices.DeleteFunc(files, isStream))
	}
	unknown, isUnknown := errors.AsType[*entrypoint.UnknownScenario](err)
	if !isUnknown {
		return false
	}

	// An edit of the source may have added a scenario such as raft/kv/mine.
	siblings := p.filter(func(name string) bool { return path.Dir(name) == path.Dir(unknown.Name) })
	test, _ := c.destination()
	return test != nil && (len(siblings) == 0 || unknown.Property != "")
}
