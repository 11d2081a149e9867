// Package farm spreads a long hunt over many machines, through NATS JetStream. A program for your own table is
//
//	package main
//
//	import "mine"
//	import "schism/cmd/farm"
//
//	func main() { farm.Main(mine.Scenarios...) }
//
// The package is a module of its own, so that other users of schism do not depend on NATS. The file
// README.md in its folder shows how to start a farm.
//
// # Failures
//
// A worker stores its result, and the files of a case, before it acknowledges the task. The subcommand serve keeps
// the sums and the open tasks in one record, which it saves before it acknowledges a result. A result counts only
// while its task is open, so a duplicate never counts, whatever the server's deduplication window.
//   - If a worker dies or is cut off, others get its tasks after --ack-wait, 30 s by default.
//   - If a run kills its process, as by a stack overflow or os.Exit, the task is repeated seed by seed. A seed that
//     also kills a new process is the violation process-crash, whose report has the last output.
//   - A run that exceeds --timeout, 10 minutes by default, has no verdict.
//   - If a task is delivered 20 times without a result, its seeds have no verdict.
//   - If serve or a NATS server is killed, nothing is lost. Workers wait for --patience, 10 minutes by default.
//   - If a second serve joins the hunt by --url, it takes over, and the first one exits.
//   - The embedded server syncs every write. If it loses power, only the tasks in flight are repeated.
//   - Your own servers sync every 2 minutes by default. If they lose power, acknowledged writes of that time can be
//     lost, even with replicas. Lost tasks and results are repeated. If serve survives, the counts and the shortest
//     runs stay, but the cases and the full list of findings of that time can be missing. JetStream's setting
//     "sync_interval: always" prevents this.
//
// # Data in NATS
//
// A hunt with the name "nightly" uses the subjects "schism.nightly.>". To remove its data, delete the streams
// schism_nightly_queue and schism_nightly_state, and the object store schism_nightly. The data grows with the number of
// findings, and not with the number of passing runs.
//
// # Limits
//
// A task has at most 5,000 runs, or the sweep of one seed, and a hunt has at most 5,000 open tasks. One worker makes
// all runs of a sweep, so they must fit into its --timeout.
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
