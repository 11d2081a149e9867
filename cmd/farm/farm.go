// Package farm spreads a long hunt over many machines, through NATS JetStream. A program for your own table is
//
//	package main
//
//	import "mine"
//	import "schism/cmd/farm"
//
//	func main() { farm.Main(mine.Scenarios...) }
//
// The package is a module of its own, so that other users of schism do not depend on NATS. See
// docs/guides/many-machines.md.
package farm

import (
	"github.com/spf13/cobra"

	"schism/cmd/internal/extension"
	"schism/cmd/schism/command"
	"schism/scenarios"
)

// Main is [command.Main] with three more subcommands:
//
//	serve    divides a hunt into tasks and counts their results; it replaces the server of the teaching page
//	work     runs tasks
//	status   prints the progress and the findings, and downloads their cases
//
// A worker starts the program again for each of its slots, so the table must not depend on the arguments.
func Main(table ...*scenarios.Scenario) {
	command.MainExtended(table, func(host extension.Host) extension.Group {
		f := farm{host}
		return extension.Group{Title: "Hunt on many machines",
			Commands: []*cobra.Command{f.newServe(), f.newWork(), f.newStatus(), f.newChild()}}
	})
}

// farm holds the subcommands.
type farm struct{ extension.Host }

// exit returns the error with which the subcommand c ends: an error after an interrupt is a consequence of it.
func (f farm) exit(c *cobra.Command, err error) error {
	if err != nil && c.Context().Err() != nil {
		return f.Interrupted
	}
	return err
}
