package farm

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"schism/cmd/farm/internal/ledger"
	"schism/cmd/farm/internal/queue"
	"schism/cmd/internal/rate"
	"schism/scenarios"
	"schism/scenarios/tool"
	"schism/scenarios/tool/ending"
	"schism/sim/printable"
)

// output holds the flags that select how a hunt is printed.
type output struct {
	asJSON bool
	dir    string
}

func (o *output) addFlags(c *cobra.Command, dir string) {
	c.Flags().BoolVar(&o.asJSON, "json", false, "print a JSON object, with the finding of every run")
	c.Flags().StringVar(&o.dir, "download", dir,
		"download the shrunk cases and their reports, and write index.html, into this `directory`")
}

func (f farm) newStatus() *cobra.Command {
	var to connection
	var o output
	c := &cobra.Command{
		Use:   "status",
		Short: "Print the progress, the workers and the findings of a hunt",
		Long: "Status prints the state of a hunt as serve has last saved it.\n" +
			"Exit code: 0 whatever the hunt has found, 2 if it cannot be read.",
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return f.exit(c, f.status(c, &to, o)) },
	}
	to.addFlags(c, defaultAddress, 10*time.Second)
	o.addFlags(c, "")
	return c
}

func (f farm) status(c *cobra.Command, to *connection, o output) error {
	conn, err := to.connect(c)
	if err != nil {
		return err
	}
	defer conn.Close()
	l, err := conn.Load(c.Context())
	if l == nil || err != nil {
		return cmp.Or(err, fmt.Errorf("there is no hunt named %q", to.Name))
	}
	_, err = f.print(c, conn, l, o)
	return err
}

// statusJSON is the object that --json prints.
type statusJSON struct {
	Name     string          `json:"name"`
	Build    string          `json:"build"`
	Seeds    string          `json:"seeds"`
	Updated  time.Time       `json:"updated"`
	RunsLeft int             `json:"runs_left"`
	Rate     float64         `json:"runs_per_s"`
	Workers  []ledger.Worker `json:"workers"`
	Cases    []storedCase    `json:"cases"`
	// Hunt has the form of hunt --json.
	Hunt any `json:"hunt"`
}

// print downloads the cases of a hunt, prints its state, and returns its result. It prints the state even if a download
// fails.
func (f farm) print(c *cobra.Command, conn *queue.Conn, l *ledger.Ledger, o output) (*scenarios.Result, error) {
	var findings []tool.Finding
	if o.asJSON {
		var err error
		if findings, err = conn.Findings(c.Context(), l); err != nil {
			return nil, err
		}
	}
	report, err := l.Report(f.Table, findings)
	if err != nil {
		return nil, err
	}
	cases, downloadErr := download(c.Context(), conn, l, o.dir)
	result := f.result(conn.Name, l, *report, cases)
	if o.dir != "" && len(cases) > 0 && downloadErr == nil {
		downloadErr = tool.SaveIndex(result, o.dir)
	}
	if o.asJSON {
		_, left := l.Progress()
		err = json.NewEncoder(c.OutOrStdout()).Encode(statusJSON{
			Name: conn.Name, Build: l.Build, Seeds: l.Seeds.String(), Updated: l.Updated, RunsLeft: left, Rate: l.Rate,
			Workers: append([]ledger.Worker{}, l.Workers...), Cases: cases, Hunt: f.HuntJSON(report, result)})
	} else {
		_, err = io.WriteString(c.OutOrStdout(), state(l, cases)+result.Text())
	}
	return result, cmp.Or(err, downloadErr)
}

// result returns the result of the named hunt, with the stories of the cases that were downloaded.
func (f farm) result(name string, l *ledger.Ledger, report scenarios.HuntReport, cases []storedCase) *scenarios.Result {
	if report.Interrupted { // an incomplete hunt may still be running, so it must not be printed as stopped
		report.End = ending.Pending
	}
	report.Interrupted = false
	result := f.Result(&report)
	result.Title = "farm " + name
	result.Plan = fmt.Sprintf("seeds %v, build %s; %s", l.Seeds, l.Build, progress(l))
	for _, stored := range cases {
		saved := stored.failure()
		if saved == nil {
			continue
		}
		saved.Command = f.Command("replay", saved.Case)
		for _, c := range result.Checks {
			for _, failure := range c.Failures {
				if c.Scenario == stored.Finding.Scenario && failure.Kind == saved.Kind {
					failure.Run = saved.Run
					failure.Story = saved.Story
				}
			}
		}
	}
	return result
}

// state returns the lines with the progress, the workers and the cases of a hunt.
func state(l *ledger.Ledger, cases []storedCase) string {
	var b strings.Builder
	fmt.Fprintf(&b, "seeds %v, build %s, saved %v ago\n%s\n", l.Seeds, l.Build,
		max(0, time.Since(l.Updated)).Round(time.Second), progress(l))
	for _, worker := range l.Workers {
		fmt.Fprintf(&b, "worker %s: %s\n", worker.Name, printable.Count(worker.Slots, "slot"))
	}
	for _, c := range cases {
		fmt.Fprintf(&b, "report on %s in %s: %s\n", c.Finding.ID, c.Finding.Scenario,
			cmp.Or(c.Dir, "stored; see --download"))
	}
	return b.String()
}

// progress returns a line such as "1200 of 4000 runs (30 %), 410 runs/s, 2 workers".
func progress(l *ledger.Ledger) string {
	done, left := l.Progress()
	noun := "run"
	if l.HasSweeps() {
		noun = "seed"
	}
	text := fmt.Sprintf("%d of %s (%d %%)", done, printable.Count(done+left, noun), 100*done/max(1, done+left))
	if left > 0 {
		text += fmt.Sprintf(", %s, %s", rate.Text(l.Rate), printable.Count(len(l.Workers), "worker"))
	}
	return text
}
