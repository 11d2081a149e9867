package farm

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"runtime"
	"time"

	"github.com/spf13/cobra"

	"schism/cmd/farm/internal/child"
	"schism/cmd/farm/internal/worker"
)

// childCommand is the hidden subcommand that a worker runs in each slot.
const childCommand = "work-child"

// workOptions holds the flags of work.
type workOptions struct {
	connection
	slots   int
	timeout time.Duration
}

func (f farm) newWork() *cobra.Command {
	var o workOptions
	c := &cobra.Command{
		Use:   "work",
		Short: "Run the tasks of a hunt",
		Long: "Work runs tasks from serve, in one child process for each slot. Workers can start and stop at any\n" +
			"time. They must have the same build as serve.\n" +
			"Exit code: 0 the hunt is over, 2 refused or out of patience, 130 interrupted.",
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return f.exit(c, f.work(c, &o)) },
	}
	o.addFlags(c, defaultAddress, 10*time.Minute)
	c.Flags().IntVar(&o.slots, "slots", 0, "the number of tasks at once; 0 is one for each processor")
	c.Flags().DurationVar(&o.timeout, "timeout", 10*time.Minute, "a run that takes longer has no verdict")
	return c
}

func (f farm) work(c *cobra.Command, o *workOptions) error {
	if o.slots < 0 || o.timeout <= 0 {
		return errors.New("--slots and --timeout must be positive")
	}
	build, buildErr := f.Build()
	executable, pathErr := os.Executable()
	host, hostErr := os.Hostname()
	if err := cmp.Or(buildErr, pathErr, hostErr); err != nil {
		return err
	}
	conn, err := o.connect(c)
	if err != nil {
		return err
	}
	defer conn.Close()
	var slots []worker.Executor
	for range cmp.Or(o.slots, runtime.GOMAXPROCS(0)) {
		e := &child.Executor{Command: []string{executable, childCommand}, Timeout: o.timeout, Log: o.Log}
		defer e.Close()
		slots = append(slots, e)
	}
	return worker.Run(c.Context(), conn, fmt.Sprintf("%s/%d", host, os.Getpid()), build, slots)
}

func (f farm) newChild() *cobra.Command {
	return &cobra.Command{
		Use: childCommand, Hidden: true, Args: cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			runtime.GOMAXPROCS(1) // the other processors have children of their own
			return child.Serve(f.Host, os.Stdin, os.Stdout)
		},
	}
}
