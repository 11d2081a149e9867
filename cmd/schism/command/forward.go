package command

// This file decides whose scenarios a call of the installed command means, and forwards it to the user's test.
//
// A call that works on the built-in table keeps that meaning, except for ci without a scenario. Any subcommand that
// fails there with an entrypoint.UnknownScenario is forwarded instead, so a new subcommand only has to look up its
// scenarios before it does any work. A folder such as "." is never a built-in scenario, and so takes the same way.

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"schism/cmd/internal/container"
	"schism/cmd/internal/forward"
	"schism/scenarios"
	"schism/scenarios/tool/entrypoint"
	"schism/sim/lazyregexp"
	"schism/sim/printable"
)

const (
	// inFlag names the folder of the user's test.
	inFlag  = "in"
	inUsage = "run a subcommand on the scenarios of the test TestSchism in or below this `folder`"
	// folderHelp ends the help of the subcommands that take patterns.
	folderHelp = "\n\nTo select your own scenarios, name a folder that contains the test TestSchism, such as \".\"."
	// notForwarded is the key of the annotation that neverForward sets.
	notForwarded = "not forwarded"
)

// neverForward marks a subcommand that a user's test does not have. It also keeps its own flag --in, if it has one.
func neverForward(c *cobra.Command) { c.Annotations = map[string]string{notForwarded: "true"} }

// destination is a test, with the call that it gets.
type destination struct {
	// dir is the absolute path of the test's folder.
	dir  string
	args []string
	// all is the word that stands for all scenarios of the test in printed commands. It is "" if these need --in.
	all string
}

// executeOrForward performs the subcommand in args, on the built-in table or on the user's.
func (p *program) executeOrForward(root *cobra.Command, args []string) error {
	c, _, _ := root.Find(args)
	// A shell that completes a word must not wait for a build.
	if c.Annotations[notForwarded] != "" || len(args) > 0 && strings.HasPrefix(args[0], cobra.ShellCompRequestCmd) {
		return root.Execute()
	}
	if folder, others := cutFlag(inFlag, args); folder != "" {
		dir, err := testIn(folder)
		if err != nil {
			return err
		}
		if len(others) == 0 {
			others = []string{"help"}
		}
		return p.forward(root, args, destination{dir: dir, args: others})
	}
	if isDone, err := p.runFromSource(root, c, args); isDone {
		return err
	}
	switch d, err := p.destinationOfBareCI(args); {
	case err != nil:
		return err
	case d != nil:
		return p.forward(root, args, *d)
	}
	root.PersistentPreRun = func(c *cobra.Command, operands []string) { p.remindOfOwnScenarios(c, operands, args) }
	err := root.Execute()
	if _, lacksFlag := errors.AsType[*pflag.NotExistError](err); lacksFlag {
		if near := entrypoint.Near("."); len(near) == 1 { // its library may have the flag
			return withReleases(root.Context(), err, near[0])
		}
	}
	unknown, isUnknown := errors.AsType[*entrypoint.UnknownScenario](err)
	if !isUnknown {
		return err
	}
	call, parseErr := p.parseCall(args)
	if parseErr != nil {
		return err
	}
	if test := maelstromTestOf(call); test != nil {
		return p.replayMaelstrom(root, slices.Concat(test, args))
	}
	d, findErr := call.destination()
	switch {
	case findErr != nil:
		return findErr
	case d != nil:
		return p.forward(root, args, *d)
	case slices.Contains(call.operands, unknown.Name) && usualName.MatchString(unknown.Name) &&
		!ofBuiltInSystem(unknown.Name):
		return fmt.Errorf("unknown scenario %s: it is not built in, and no test %s with your own is near; see %s help",
			printable.Excerpt(unknown.Name), entrypoint.Test, p.name)
	}
	return err
}

// destinationOfBareCI returns the project's test if args calls ci without a scenario. It returns nil for any other
// call, and in a project without such a test. A job would otherwise pass without a run of the user's code.
func (p *program) destinationOfBareCI(args []string) (*destination, error) {
	call, err := p.parseCall(args)
	if err != nil || call.verb != "ci" || len(call.operands) > 0 { // cobra reports a wrong flag, and prints the help
		return nil, nil
	}
	dirs := entrypoint.Near(".")
	if len(dirs) == 0 {
		return nil, nil
	}
	dir, err := onlyTest(dirs)
	if err != nil {
		return nil, err
	}

	call.operands = []string{"all"}
	return &destination{dir: dir, args: call.words(), all: relativePath(".", dir)}, nil
}

// usualName matches the names that scenarios.Usual gives, such as register/crash-storm. A built-in scenario with a
// similar name would be a misleading suggestion for these.
var usualName = lazyregexp.New(`^[\w-]+/[\w-]+$`)

// destination returns the test for a call that names a scenario which is not built in, or nil if there is none.
func (c call) destination() (*destination, error) {
	if i := slices.IndexFunc(c.operands, namesTestFolder); i >= 0 && c.takesPatterns {
		return c.toFolder(i)
	}
	if i := slices.IndexFunc(c.operands, isStream); i >= 0 {
		return nil, fmt.Errorf("%s is not of the built-in scenarios, and cannot be read twice; add \"--in .\"",
			c.operands[i])
	}
	dirs := c.nearestTests()
	if len(dirs) == 0 {
		return nil, nil
	}
	dir, err := onlyTest(dirs)
	if err != nil {
		return nil, err
	}
	d := &destination{dir: dir, args: c.words()}
	if slices.Equal(entrypoint.Near("."), dirs) {
		d.all = relativePath(".", dir)
	}
	return d, nil
}

// toFolder returns the destination of a call whose operand with the index i is the folder of a test.
func (c call) toFolder(i int) (*destination, error) {
	folder := c.operands[i]
	dir, err := testIn(folder)
	if err != nil {
		return nil, err
	}
	d := &destination{dir: dir}
	c.operands = slices.Delete(slices.Clone(c.operands), i, i+1)
	if slices.ContainsFunc(c.operands, namesTestFolder) {
		return nil, fmt.Errorf("%s takes the scenarios of one folder at a time", c.verb)
	}
	// Beside a folder, patterns may also match built-in scenarios, so commands that repeat them need --in.
	if len(c.operands) == 0 {
		c.operands = []string{"all"}
		if slices.Equal(entrypoint.Near("."), []string{dir}) {
			d.all = folder
		}
	}
	d.args = c.words()
	return d, nil
}

// nearestTests returns the folders of the tests that may have the scenarios of c. A case in the folder of a test
// belongs to that test. Otherwise the current folder decides, or, outside of a project, that of a file in c.
func (c call) nearestTests() []string {
	var nearFile []string
	if i := slices.IndexFunc(c.operands, exists); i >= 0 {
		path, _ := filepath.Abs(c.operands[i])
		nearFile = entrypoint.Near(path)
		if len(nearFile) == 1 && strings.HasPrefix(path, nearFile[0]+string(filepath.Separator)) {
			return nearFile
		}
	}
	if near := entrypoint.Near("."); len(near) > 0 {
		return near
	}
	return nearFile
}

// namesTestFolder reports whether an operand is meant as a folder and not as a scenario. It is if the go command would
// take it as a path, such as "." or "./...", or if that folder has the test.
func namesTestFolder(operand string) bool {
	first, _, _ := strings.Cut(filepath.ToSlash(operand), "/")
	isPath := first == "." || first == ".." || filepath.IsAbs(operand)
	return isPath && !namesCase(operand) || operand != "" && entrypoint.File(operand) != ""
}

// testIn returns the absolute path of the folder with the test, in or below a folder that the user has named.
func testIn(folder string) (string, error) {
	folder = strings.TrimSuffix(folder, "/...")
	if !isDir(folder) {
		return "", fmt.Errorf("%s is not a folder", folder)
	}
	if dirs := entrypoint.Below(folder); len(dirs) > 0 {
		return onlyTest(dirs)
	}
	missing := fmt.Sprintf("there is no test %s in or below %s", entrypoint.Test, shellWord(folder))
	if near := entrypoint.Near(folder); len(near) > 0 {
		return "", fmt.Errorf("%s; did you mean %s?", missing, listFolders(near))
	}
	return "", fmt.Errorf("%s; %s init writes one for a server, and %[2]s ci raft/... zab/... tests the built-in "+
		"protocols", missing, builtInName)
}

// onlyTest returns the only element of dirs, or an error that asks the user to choose.
func onlyTest(dirs []string) (string, error) {
	if len(dirs) > 1 {
		return "", fmt.Errorf("several folders have a test %s; choose one with --in: %s", entrypoint.Test,
			listFolders(dirs))
	}
	return dirs[0], nil
}

// listFolders returns the folders as words of a command, joined by "or".
func listFolders(dirs []string) string {
	var words []string
	for _, dir := range dirs {
		words = append(words, shellWord(relativePath(".", dir)))
	}
	return strings.Join(words, " or ")
}

func exists(name string) bool {
	_, err := os.Stat(name)
	return err == nil
}

// isStream reports whether name is a pipe or a device. The attempt on the built-in table has consumed its content.
func isStream(name string) bool {
	info, err := os.Stat(name)
	return err == nil && !info.IsDir() && !info.Mode().IsRegular()
}

// ofBuiltInSystem reports whether the first part of a name is that of a built-in scenario, as in raft/my-scenario.
func ofBuiltInSystem(name string) bool {
	system, _, _ := strings.Cut(name, "/")
	return system == "compare" || slices.ContainsFunc(scenarios.All, func(s *scenarios.Scenario) bool {
		return strings.HasPrefix(s.Name, system+"/")
	})
}

// foreignCases returns an error that forwards the call if the files have cases of other scenarios, and none of built-in
// ones.
func (p *program) foreignCases(files []string) (foreign error) {
	for _, file := range files {
		kept, err := p.table.ReadCase(file)
		if err == nil && !isOfPage(kept.Scenario) { // every table opens a case of the page
			return nil
		}
		if _, isUnknown := errors.AsType[*entrypoint.UnknownScenario](err); isUnknown && foreign == nil {
			foreign = err
		}
	}
	return foreign
}

// seedFlags lists the flags that select the seeds of hunt and ci.
var seedFlags = []string{"seeds", "commit", "seeds-per-scenario", "shard", "time"}

// remindOfOwnScenarios prints a note if a subcommand is about to take all built-in scenarios in a project with its own,
// since its user may expect "all" to include those. args is the whole command line.
func (p *program) remindOfOwnScenarios(c *cobra.Command, operands, args []string) {
	takesAll := len(operands) == 0 || slices.Contains(operands, "all")
	if !acceptsPatterns(c) || !takesAll || c.Name() == "survey" { // no built-in system can be surveyed
		return
	}
	if _, err := p.search(operands); err != nil || isWorker() { // the supervisor of a worker has printed the note
		return
	}
	dirs := entrypoint.Near(".")
	if len(dirs) == 0 {
		return
	}

	forOwn := p.again(c.Name(), relativePath(".", dirs[0])) + flagsIn(args, seedFlags) + experimentIn(args)
	fmt.Fprintf(c.ErrOrStderr(), "%s: these are the built-in scenarios; for your own, run: %s\n", p.name, forOwn)
}

// forward builds the test of d and runs it. If it needs a container, schism starts there with the arguments original.
func (p *program) forward(root *cobra.Command, original []string, d destination) error {
	code, err := p.runTest(root, original, d)
	switch {
	case root.Context().Err() != nil && err != nil, isInterrupted(root.Context()) && code == int(exitViolation):
		return exitInterrupted
	case err != nil:
		return withReleases(root.Context(), fmt.Errorf("%s: %w", relativePath(".", d.dir), err), d.dir)
	case code == int(exitUsage) && !container.Needed(): // the command in a container prints the note itself
		if note := releaseNote(root.Context(), d.dir); note != "" {
			fmt.Fprintln(root.ErrOrStderr(), note)
		}
	}
	return exitCode(code)
}

// runTest is forward with the exit code of the test as its result.
func (p *program) runTest(root *cobra.Command, original []string, d destination) (int, error) {
	ctx := root.Context()
	if container.Needed() {
		needsLinux, err := forward.BuildsPrograms(ctx, d.dir)
		if err != nil {
			return 0, err
		}
		if needsLinux {
			inLinux := p.containerCommand(root, append([]string{builtInName}, original...))
			inLinux.Project = d.dir
			return inLinux.Run(ctx)
		}
	}
	step := flagValue("debug", d.args)
	test, err := forward.Build(ctx, d.dir, step != "", root.ErrOrStderr())
	if err != nil {
		return 0, err
	}
	defer test.Close()
	if ctx.Err() != nil {
		return 0, ctx.Err()
	}
	folder := relativePath(".", d.dir)
	stdout := unescaped(root.OutOrStdout())
	stderr := unescaped(root.ErrOrStderr())
	if test.Older {
		p.warn(root, folder, "this module has an older schism, which exits with 1 for every failure, and works in "+
			"the folder of the test; upgrade schism in its go.mod")
		return test.RunOlder(p.withAbsolutePaths(d.args), stdout, stderr)
	}
	r := forward.Request{Start: p.start + " --" + inFlag + " " + shellWord(folder), All: d.all}
	if d.all != "" {
		r.Short = p.start
	}
	if r.Dir, err = os.Getwd(); err != nil {
		return 0, err
	}
	return test.Run(r, d.args, stdout, stderr)
}
