package farm

import (
	"errors"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/spf13/cobra"

	"schism/cmd/farm/internal/coordinator"
	"schism/cmd/farm/internal/embedded"
	"schism/cmd/farm/internal/ledger"
	"schism/cmd/farm/internal/queue"
	"schism/scenarios"
)

// logEvery is the time between two lines of progress.
const logEvery = 30 * time.Second

// serveOptions holds the flags of serve.
type serveOptions struct {
	connection
	output
	hunt                 coordinator.Options
	seeds, listen, store string
}

func (f farm) newServe() *cobra.Command {
	var o serveOptions
	c := &cobra.Command{
		Use:   "serve SCENARIO|PATTERN|all ... --seeds A-B",
		Short: "Divide a hunt into tasks for workers, and count their results",
		Long: "Serve coordinates a hunt that continues after violations. It makes no runs: start work on each\n" +
			"machine. Without --url it runs a NATS server of its own, for which --token-file, --tls-cert and\n" +
			"--tls-key set the token and the certificate. By default it generates a token, which your own\n" +
			"workers on this computer find. The same command resumes an interrupted hunt, and prints the\n" +
			"result of a complete one again.\n" +
			"Exit code: 0 no violation, 1 violation or too many slow runs, 3 no verdict, 130 interrupted.",
		Args: cobra.MinimumNArgs(1),
		RunE: func(c *cobra.Command, patterns []string) error { return f.exit(c, f.serve(c, patterns, &o)) },
	}
	o.connection.addFlags(c, "", 10*time.Minute)
	o.output.addFlags(c, "schism-artifacts")
	flags := c.Flags()
	flags.StringVar(&o.seeds, "seeds", "1-1000000000", "the seeds from A to B, `A-B`")
	flags.StringVar(&o.listen, "listen", defaultAddress, "the `address` of the embedded server")
	flags.StringVar(&o.store, "store", "schism-store", "the `directory` for the data of the embedded server")
	flags.DurationVar(&o.hunt.Time, "time", 0, "after this time, finish the queued tasks and stop")
	flags.DurationVar(&o.hunt.TaskTime, "task-time", 5*time.Second, "the length of a task")
	flags.DurationVar(&o.hunt.AckWait, "ack-wait", 30*time.Second, "reassign the tasks of a worker after this silence")
	flags.IntVar(&o.hunt.Replicas, "replicas", 0, "the copies of the data; 0 is one on each server, up to 3")
	c.MarkFlagsMutuallyExclusive("url", "listen")
	c.MarkFlagsMutuallyExclusive("url", "store")
	return c
}

// check checks the flags that their types do not.
func (o *serveOptions) check() error {
	switch h := o.hunt; {
	case h.Time < 0 || h.TaskTime <= 0:
		return errors.New("--time and --task-time must be positive")
	case h.AckWait < time.Second:
		return errors.New("--ack-wait must be at least 1s")
	case h.Replicas < 0 || h.Replicas > 5:
		return errors.New("--replicas must be from 0 to 5")
	case o.URL == "" && (h.Replicas > 1 || o.creds != "" || o.ca != ""):
		return errors.New("--replicas, --creds and --tls-ca need --url")
	}
	return nil
}

func (f farm) serve(c *cobra.Command, patterns []string, o *serveOptions) error {
	if err := o.check(); err != nil {
		return err
	}
	fresh, err := f.newLedger(patterns, o.seeds)
	if err != nil {
		return err
	}
	fresh.SweepsOneSeed = fresh.HasSweeps() && !c.Flags().Changed("seeds")
	conn, closeAll, err := o.open(c)
	if err != nil {
		return err
	}
	defer closeAll()
	var logged time.Time
	cases := 0
	o.hunt.Progress = func(l *ledger.Ledger) {
		for ; cases < len(l.Cases); cases++ {
			o.Log.Print(l.Cases[cases].Finding)
		}
		if time.Since(logged) > logEvery {
			logged = time.Now()
			o.Log.Print(progress(l))
		}
	}
	l, err := coordinator.Run(c.Context(), conn, fresh, o.hunt)
	if other, ok := errors.AsType[*coordinator.OtherHunt](err); ok && other.Stored.IsEarlierResultOf(fresh) {
		// The call still fails, since that result says nothing about this build.
		_, printErr := f.print(c, conn, other.Stored, o.output)
		return errors.Join(err, printErr)
	}
	if err != nil {
		if c.Context().Err() != nil {
			o.Log.Print("interrupted; the same command resumes the hunt")
		}
		return err
	}
	result, err := f.print(c, conn, l, o.output)
	if err != nil {
		return err
	}
	return f.Exit(result)
}

// newLedger returns the ledger of the hunt that the arguments describe.
func (f farm) newLedger(patterns []string, seedText string) (*ledger.Ledger, error) {
	chosen, expectMutants, err := f.Choose(patterns...)
	if err != nil {
		return nil, err
	}
	seeds, err := scenarios.ParseSeeds(seedText)
	if err != nil {
		return nil, err
	}
	build, err := f.Build()
	return ledger.New(build, chosen, seeds, expectMutants), err
}

// open connects to the servers of --url, or else starts the embedded server and connects to it.
func (o *serveOptions) open(c *cobra.Command) (conn *queue.Conn, closeAll func(), err error) {
	if c.Flags().Changed("url") {
		conn, err = o.connect(c)
		return conn, conn.Close, err
	}
	token, err := o.token()
	if err != nil {
		return nil, nil, err
	}
	server, err := embedded.Start(c.Context(),
		embedded.Config{Listen: o.listen, Store: o.store, Token: token, Cert: o.cert, Key: o.key, Log: o.Log})
	if err != nil {
		return nil, nil, err
	}
	o.Options = []nats.Option{nats.InProcessServer(server), nats.Token(server.Token)}
	if conn, err = queue.Connect(c.Context(), o.Config); err != nil {
		server.Stop()
		return nil, nil, err
	}
	o.Log.Printf("listening on %s", server.ClientURL())
	if server.TokenFile != "" {
		o.Log.Printf("the token is in %s, where your own work and status find it", server.TokenFile)
	}
	return conn, func() { conn.Close(); server.Stop() }, nil
}
