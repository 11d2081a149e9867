//go:build linux

// Command benchmark plants mistakes in whole programs, and measures the CPU time that "schism ci ." needs to find
// each. Run it in its own directory, or with "make mistakes".
//
//	go run . -list
//	go run . -ranges 1 -cpu 20s raft 'hashicorp/*snapshot*'
//	go run . -commits main,. hashicorp
//	go run . -setups init,learned raft slow-raft hashicorp
//
// If the first argument is --mistake, it is the command schism for the scenarios of one mistake:
//
//	go run . --mistake hashicorp/figure-8 hunt patterns/new-leaders
//	go run . --mistake hashicorp/healthy replay testdata/cases/hashicorp/figure-8.txtar
//
// # Method
//
// Each cluster is tested in two setups. The setup "init" is the test that schism init writes, with the server's
// arguments and requests filled in, and the status of a refusal declared. The setup "patterns" adds log patterns. On
// request there is a third, "learned", which declares no reply. It cannot find hashicorp/unknown-outcome-refused, which
// is a mistake only if the status promises that a write has no effect. A fourth, "rules", adds Cluster.Raft to "init".
//
// Each hunt is the subcommand ci with one worker and a fixed hash, up to the end of its first failing run. Its CPU time
// includes the servers' processes and the trial run, but neither the build nor the shrinking. When two commits are
// compared, the servers and the mistakes come from the working tree, so that both commits hunt the same bugs.
//
// hashicorp.go repairs the real bugs of hashicorp/raft in a copy of the library, so that a real bug cannot be mistaken
// for a planted one. The library sends at most two log entries in a message, and takes a snapshot after ten entries.
//
// A heavier workload did not find bugs faster. We hunted six of the bugs for 15 CPU seconds each, in the scenarios
// far-behind, new-leaders and blackout. The bugs showed in 40 runs with the default number of clients, and in 37 runs
// with three times as many clients.
//
// A bug counts as found only if the same seed fails with the bug and passes without it. The benchmark fails if it finds
// a violation that also occurs without the planted bug. It reads the moment of a failure from the record which ci keeps
// of its runs, so it does not matter when a commit prints or shrinks the failure. The first hunt has the hash of the
// commit 09738f65.
//
// Six bugs are meant for the extreme conditions:
//
//   - a slow start: hashicorp/tick-before-members, kv/sleep-for-load
//   - a slow disk: hashicorp/snapshot-draft-removed, journal/served-during-recovery
//   - a large value: hashicorp/snapshot-line-too-long, raft/oversized-entry-not-sent
//
// # Adding a bug
//
// To add a bug to the benchmark, list the bug in hashicorp_mistakes.go or examples_mistakes.go, and put a regression
// case for it into testdata/cases. The suite hosted checks that the case fails with the bug, and passes without the
// bug. Never change a case that testdata/frozen.txt lists.
//
// The benchmark plants its bugs in copies of the source code, which it keeps in the folder schism-benchmark inside your
// cache folder. You can safely delete these copies.
package main

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"schism/cmd/schism/command"
	"schism/scenarios"
	"schism/sim/printable"
)

// root is the root of the repository.
const root = "../../.."

func main() {
	log.SetFlags(0)
	var err error
	switch request := os.Getenv(jobVariable); {
	case !exists(filepath.Join(root, guestFolder)):
		err = errors.New("run this command in scenarios/hosted/benchmark")
	case request != "":
		err = work(request)
	case len(os.Args) > 1 && strings.HasPrefix(os.Args[1], "--mistake"):
		command.MainWithFlag("mistake", "the `name` of the mistake, such as raft/local-reads", tableOf)
	default:
		err = run(os.Args[1:], os.Stdout)
	}
	if err != nil {
		log.Fatal("benchmark: ", err)
	}
}

// tableOf returns the scenarios of a target in all its setups.
func tableOf(name string) (scenarios.Table, error) {
	t, err := findTarget(name)
	if err != nil {
		return nil, err
	}
	return t.table(t.subject.setups()...)
}

// options holds the arguments of a measurement.
type options struct {
	// job has the fields that all jobs share.
	job             job
	targets         []target
	setups, commits []string
	list            bool
}

func parseOptions(args []string) (o options, err error) {
	flags := flag.NewFlagSet("benchmark [flags] [SUBJECT | SUBJECT/MISTAKE | PATTERN]...", flag.ExitOnError)
	flags.DurationVar(&o.job.Limit, "cpu", 45*time.Second, "the CPU time of one hunt")
	flags.IntVar(&o.job.Ranges, "ranges", 3, "the number of ranges of seeds, each of which gets one hunt")
	flags.IntVar(&o.job.First, "first", 1, "the number of the first range; each range has its own hash for ci --commit")
	flags.StringVar(&o.job.Keep, "keep", "", "save the cases of the finds and alarms in this `directory`")
	flags.BoolVar(&o.list, "list", false, "print the mistakes and their public reports")
	setups := flags.String("setups", initAlone+","+withPatterns, "the setups, separated by commas")
	commits := flags.String("commits", workingTree, "the commits, separated by commas; . is the working tree")
	_ = flags.Parse(args) // it exits after an error
	if o.job.Limit <= 0 || o.job.Ranges < 1 || o.job.First < 1 {
		return o, errors.New("-cpu, -ranges and -first must be positive")
	}
	o.commits = strings.Split(*commits, ",")
	o.setups = strings.Split(*setups, ",")
	for _, setup := range o.setups {
		if !slices.Contains(allSetups, setup) {
			return o, fmt.Errorf("-setups: want one of %s, not %q", strings.Join(allSetups, ", "), setup)
		}
	}
	o.targets, err = selectTargets(flags.Args())
	return o, err
}

func run(args []string, stdout io.Writer) error {
	o, err := parseOptions(args)
	if err != nil {
		return err
	}
	if o.list {
		for _, t := range slices.DeleteFunc(o.targets, target.isControl) {
			fmt.Fprintf(stdout, "%v\n\t%s\n\t%s\n", t, t.doc, t.report)
		}
		return nil
	}
	scratch, err := os.MkdirTemp("", "schism-benchmark-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	r := results{limit: o.job.Limit}
	if r.columns, err = o.columns(scratch); err != nil {
		return err
	}
	for _, t := range o.targets {
		measured, err := measure(t, r.columns, o.job)
		if err != nil {
			return err
		}
		r.rows = append(r.rows, measured)
	}
	if err := r.write(stdout); err != nil {
		return err
	}
	if n := len(r.alarms()); n > 0 {
		return errors.New(printable.Count(n, "alarm") + " without a mistake")
	}
	return nil
}

// columns builds the workers, and returns the columns of the table with the commits of each setup side by side.
func (o *options) columns(scratch string) (columns []column, err error) {
	workers := make([]worker, len(o.commits))
	for i, commit := range o.commits {
		if workers[i], err = newWorker(commit, scratch); err != nil {
			return nil, err
		}
	}
	for _, setup := range o.setups {
		for _, w := range workers {
			columns = append(columns, column{setup, w})
		}
	}
	return columns, nil
}

// measure makes the hunts of one row. The commits thus take turns, and a changing load of the machine affects all.
func measure(t target, columns []column, j job) (_ row, err error) {
	cells := make([][]outcome, len(columns))
	j.Target = t.String()
	for i, c := range columns {
		if !slices.Contains(t.subject.setups(), c.setup) {
			continue
		}
		j.Setup = c.setup
		if cells[i], err = c.worker.run(j); err != nil {
			return row{}, err
		}
		for _, o := range cells[i] {
			log.Printf("%v, %v: %.1f s, %s, %s", t, c, o.CPU.Seconds(), printable.Count(o.Runs, "run"),
				cmp.Or(o.Find, "no find"))
		}
	}
	return row{t, cells}, nil
}
