package command

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"

	"schism/scenarios"
	"schism/scenarios/tool/gotool"
	"schism/sim/lazyregexp"
	"schism/sim/printable"
)

// startedWith is how the commands begin that this program prints, if the flag --with has built it. The linker sets it.
// It is escaped as in a URL, because the flags of the linker cannot hold both kinds of quotes.
var startedWith string

// withText describes the flag --with.
const withText = "do this with another release of a module, `MODULE@VERSION`; hunt compares both"

// cutFlag returns the value of the named flag among args, "" if there is none, and the other arguments.
func cutFlag(name string, args []string) (_ string, others []string) {
	for i, arg := range args {
		value, found := strings.CutPrefix(arg, "--"+name+"=")
		switch {
		case arg == "--":
			return "", args
		case found:
			return value, slices.Delete(slices.Clone(args), i, i+1)
		case arg == "--"+name && i+1 < len(args):
			return args[i+1], slices.Delete(slices.Clone(args), i, i+2)
		}
	}
	return "", args
}

// flagValue returns the value of the named flag among args, or "". As in the parser of flags, the last one counts.
func flagValue(name string, args []string) (last string) {
	for {
		value, others := cutFlag(name, args)
		if len(others) == len(args) {
			return last
		}
		last = value
		args = others
	}
}

// runWith runs the command with the given arguments in a program that is built with another release of a module.
func (p *program) runWith(ctx context.Context, with string, args []string, stdout, stderr io.Writer) error {
	module, version, ok := strings.Cut(with, "@")
	own := ownRelease(module)
	switch {
	case !ok || version == "":
		return fmt.Errorf("--with %s: want a module and a version, such as example.org/raft@v1.2.3",
			printable.Excerpt(with))
	case own == "":
		return fmt.Errorf("--with %s: this program does not use the module %s", with, printable.Excerpt(module))
	}
	dir, err := os.MkdirTemp("", "schism-with-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	other, err := p.buildWith(ctx, module, version, dir)
	if isTimedOut(ctx) {
		return exitInterrupted
	}
	if err != nil {
		return fmt.Errorf("--with %s: %w", with, err)
	}
	if len(args) > 0 && args[0] == "hunt" {
		both := []built{{own, "", p.start}, {with, other, p.startWith(with)}}
		return p.huntBoth(ctx, both, args, stdout, stderr)
	}
	code, err := runProgram(ctx, other, args, stdout, stderr)
	if err == nil && len(args) > 1 && args[0] == "replay" && namesCase(args[1]) {
		err = p.compareCase(args[1], own, stdout)
	}
	if err != nil {
		return err
	}
	return code
}

// startWith returns the start of the commands that use a release of a module.
func (p *program) startWith(release string) string { return p.start + " --with " + shellWord(release) }

// ownRelease returns the release of a module that this program is built with, "" if it does not use the module.
func ownRelease(module string) string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return ""
	}
	for _, d := range info.Deps {
		if d.Path == module {
			return module + "@" + cmp.Or(d.Replace, d).Version
		}
	}
	return ""
}

// buildWith builds this program in dir with a release of a module, and returns its file. A workspace of its own
// replaces the module, so that no file of the user changes. The build tag raft_v3.6 stands for the releases v3.6 of
// raft.
func (p *program) buildWith(ctx context.Context, module, version, dir string) (string, error) {
	info, ok := debug.ReadBuildInfo()
	if !ok || info.Path == "" || info.Path == "command-line-arguments" {
		return "", errors.New("start the program by the name of its package, as in go run ./cmd/mine")
	}
	// In a workspace, go list prints the folder of each of its modules.
	modules, err := goOutput(ctx, ".", nil, "list", "-m", "-f", "{{.Dir}}")
	if err != nil {
		return "", err
	}
	text := "go " + strings.TrimPrefix(info.GoVersion, "go") + "\n"
	for m := range strings.SplitSeq(modules, "\n") {
		text += fmt.Sprintf("use %q\n", m)
	}
	text += fmt.Sprintf("replace %s => %s %s\n", module, module, version)
	work := filepath.Join(dir, "go.work")
	if err := os.WriteFile(work, []byte(text), 0o644); err != nil {
		return "", err
	}
	file := filepath.Join(dir, path.Base(info.Path)+".exe")
	start := "-X schism/cmd/schism/command.startedWith=" + url.QueryEscape(p.startWith(module+"@"+version))
	build := gotool.Go(ctx, "", []string{"GOWORK=" + work},
		"build", "-o", file, "-tags", releaseTag(module, version), "-ldflags", start, info.Path)
	if _, err := gotool.Output(build); err != nil {
		return "", fmt.Errorf("go build: %w", err)
	}
	return file, nil
}

var minorVersion = lazyregexp.New(`^v[0-9]+\.[0-9]+`)

// releaseTag returns the build tag for a release: "raft_v3.6" for go.etcd.io/raft/v3 and v3.6.0. A version without
// numbers, such as the name of a branch, is part of the tag as it is.
func releaseTag(module, version string) string {
	name := path.Base(module)
	if majorVersion.MatchString(name) {
		name = path.Base(path.Dir(module))
	}
	return strings.ReplaceAll(name+"_"+cmp.Or(minorVersion.FindString(version), version), "-", "_")
}

var majorVersion = lazyregexp.New(`^v[0-9]+$`)

// runProgram runs a program and returns its exit code.
func runProgram(ctx context.Context, file string, args []string, stdout, stderr io.Writer) (exitCode, error) {
	c := exec.CommandContext(withoutTimeout(ctx), file, args...)
	c.Stdout, c.Stderr = stdout, stderr
	err := c.Run()
	if failed, ok := errors.AsType[*exec.ExitError](err); ok && failed.ExitCode() >= 0 {
		return exitCode(failed.ExitCode()), nil
	}
	return exitValid, err
}

// compareCase prints the result that the case in a file has with the release own, which this program is built with.
func (p *program) compareCase(file, own string, stdout io.Writer) error {
	c, err := p.table.ReadCase(file)
	if err != nil {
		return err
	}
	r, err := c.Run(scenarios.Options{})
	if err == nil {
		fmt.Fprintf(stdout, "with    %s this case is %s\n", own, r.ID())
	}
	return err
}
