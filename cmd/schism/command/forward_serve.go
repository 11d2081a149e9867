package command

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"schism/cmd/internal/forward"
	"schism/scenarios"
	"schism/scenarios/tool/entrypoint"
	"schism/sim/printable"
)

// Test gives the installed command the scenarios of a table. It must be called by a test with the name TestSchism:
//
//	func TestSchism(t *testing.T) {
//		command.Test(t, table)
//	}
//
// In the project of that test, "schism hunt ." then hunts in all scenarios of the table, and the other subcommands
// take their names and their cases. The test starts in the folder of its package, as under go test. The subcommand,
// and so each run, works in the folder of the caller.
//
// For a scenario that is not built in, the command looks for the nearest such test in the Git repository or module. It
// builds the test with the build tags that the test's file needs. If the test does not compile, or ends before it calls
// Test, the exit code is 2.
//
// Under go test, the test is skipped unless a subcommand follows -args.
func Test(t *testing.T, table scenarios.Table) {
	t.Helper()
	if flag.NArg() == 0 {
		t.Skip("no subcommand")
	}
	if Run(table, flag.Args(), os.Stdout, os.Stderr) != 0 {
		t.Fail()
	}
}

// serve performs a subcommand for the installed command. It returns 0 if that has received the exit code, so that
// package testing adds no report of a failure to the output.
func (p *program) serve(r *forward.Request, args []string, stdout, stderr io.Writer) int {
	p.name = builtInName
	p.start = r.Start
	if r.Short != "" && !slices.ContainsFunc(p.table, mayBeTakenAsBuiltIn) {
		p.start = r.Short
		p.all = r.All
	}
	p.testDir = resolved(".")
	p.testCases = filepath.ToSlash(filepath.Join(relativePath(r.Dir, "."), scenarios.CasesDir))
	toProcess := stdout == io.Writer(os.Stdout)
	err := r.Serve(func() int {
		if toProcess {
			stdout = os.Stdout // it is the real one only now
		}
		return p.run(args, stdout, stderr)
	})
	if err != nil {
		fmt.Fprintf(stderr, "%s: %v\n", p.name, err)
		return int(exitUsage)
	}
	return int(exitValid)
}

// mayBeTakenAsBuiltIn reports whether the name of s, or a pattern for its system, may select a built-in scenario.
func mayBeTakenAsBuiltIn(s *scenarios.Scenario) bool { return s != nil && ofBuiltInSystem(s.Name) }

// correctUnknown returns the error for a forwarded call with the arguments args, which has failed with err. The test
// does not know the built-in scenarios. If err calls one of them unknown, then another operand has caused the
// forwarding: either that one is wrong, or the call mixes the two tables.
func (p *program) correctUnknown(err error, args []string) error {
	isBuiltIn := func(operand string) bool {
		_, err := (&program{table: scenarios.All}).match(operand)
		return err == nil
	}
	unknown, isUnknown := errors.AsType[*entrypoint.UnknownScenario](err)
	if !isUnknown || !isBuiltIn(unknown.Name) {
		return err
	}
	call, _ := p.parseCall(args) // the subcommand has accepted its flags
	if !slices.Contains(call.operands, unknown.Name) {
		return err // the name comes from a file
	}
	if _, err := p.search(slices.DeleteFunc(call.operands, isBuiltIn)); err != nil {
		return err
	}
	return fmt.Errorf("%s is built in, and one command takes either the built-in scenarios or your own",
		printable.Excerpt(unknown.Name))
}
