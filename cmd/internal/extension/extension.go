// Package extension connects the command schism with subcommands in other modules of this repository.
package extension

import (
	"github.com/spf13/cobra"

	"schism/scenarios"
)

// Group is a list of subcommands, with their title in the help.
type Group struct {
	Title    string
	Commands []*cobra.Command
}

// Host holds the parts of the command that an extension can use.
type Host struct {
	Table scenarios.Table
	// Choose returns the scenarios that the patterns name, and whether a hunt in them expects mutants.
	Choose func(patterns ...string) (chosen []*scenarios.Scenario, expectMutants bool, err error)
	// Build identifies the code that makes the runs.
	Build func() (string, error)
	// Command returns a command line that runs a subcommand of this program.
	Command func(subcommand string, args ...string) string
	// Result returns the result of a merged report. HuntJSON returns both in the form of hunt --json.
	Result   func(*scenarios.HuntReport) *scenarios.Result
	HuntJSON func(*scenarios.HuntReport, *scenarios.Result) any
	// Exit returns the error with which a subcommand sets the exit code for a result. Interrupted is the error for an
	// interrupt.
	Exit        func(*scenarios.Result) error
	Interrupted error
}
