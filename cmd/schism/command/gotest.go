package command

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"schism/cmd/internal/container"
	"schism/scenarios/harness"
	"schism/scenarios/programs/gotest"
	"schism/sim/lazyregexp"
)

func (p *program) newTest() *cobra.Command {
	c := &cobra.Command{
		Use:   "test [PACKAGE ...]",
		Short: "Run existing Go tests by seed, in virtual time",
		Long: "Test runs the unmodified tests of Go packages as go test does, but each in a simulated process and\n" +
			"with many seeds. A seed decides the order of goroutines, their delays, and all random numbers, and\n" +
			"sleeping takes no real time. A failure is shrunk, and comes with a command that repeats it.\n" +
			"Other flags go to the tests; put them after the packages.\n" +
			"On macOS and Windows, the tests run in a container; see \"schism help linux\".\n" +
			"Exit code: 0 all pass, 1 a test fails, 3 a test is not simulated or has no verdict, 130 interrupted.",
		Example: p.example("test ./...", "test -run TestElection -seeds 1-1000 ./raft",
			"test -race -time 10m -json ./..."),
		DisableFlagParsing: true, // they are those of go test, with one dash
	}
	c.RunE = func(c *cobra.Command, args []string) error {
		if container.Needed() && !slices.ContainsFunc(args, helpFlag.MatchString) {
			return p.runInContainer(c, append([]string{builtInName, "test"}, args...))
		}
		verdict, err := gotest.Command{
			Stdout: c.OutOrStdout(), Stderr: c.ErrOrStderr(), Quote: shellWord,
			Format:     func(args ...string) string { return p.again("test", args...) },
			ParseShard: func(text string) (harness.Shard, error) { return parseShard(text, os.Getenv) },
		}.Run(c.Context(), args)
		switch {
		case errors.Is(err, flag.ErrHelp):
			return c.Help()
		case c.Context().Err() != nil:
			return exitInterrupted
		case err != nil:
			return err
		}
		return verdictCode(verdict)
	}
	c.SetHelpFunc(fitHelp(func(c *cobra.Command, _ []string) {
		fmt.Fprintf(c.OutOrStdout(), "%s\n\nUsage:\n  %s\n\nExamples:\n%s\n\nFlags:\n", c.Long, c.UseLine(), c.Example)
		gotest.Command{Stdout: c.OutOrStdout()}.PrintFlags()
	}))
	c.ValidArgsFunction = completeTest
	return c
}

// helpFlag matches the arguments that ask package flag for help.
var helpFlag = lazyregexp.New(`^--?h(elp)?$`)

// flagLine matches the name of a flag in the help of package flag.
var flagLine = lazyregexp.New(`(?m)^  -([\w.-]+)`)

// completeTest offers a shell the flags of test, which cobra does not know, or else files.
func completeTest(_ *cobra.Command, _ []string, begun string) ([]string, cobra.ShellCompDirective) {
	name := strings.TrimLeft(begun, "-")
	if name == begun {
		return nil, cobra.ShellCompDirectiveDefault
	}
	dashes := strings.TrimSuffix(begun, name)
	var help strings.Builder
	gotest.Command{Stdout: &help}.PrintFlags()
	var flags []string
	for _, m := range flagLine.FindAllStringSubmatch(help.String(), -1) {
		if strings.HasPrefix(m[1], name) {
			flags = append(flags, dashes+m[1])
		}
	}
	return flags, cobra.ShellCompDirectiveNoFileComp
}
