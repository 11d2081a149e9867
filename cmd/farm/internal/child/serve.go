package child

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"time"

	"schism/cmd/farm/internal/ledger"
	"schism/cmd/internal/extension"
	"schism/scenarios"
	"schism/scenarios/tool"
)

// request is a line of JSON on the standard input of a child.
type request struct {
	Task ledger.Task
	// ShrinkTime bounds the search of a shrink task. If it is 0, the case is saved as it is.
	ShrinkTime time.Duration
	// Temp is the folder for the files of a shrink task. The parent removes it.
	Temp string
}

// reply is a line of JSON on its standard output. The first one is sent at the start, and has only Build.
type reply struct {
	Build, Error string
	Result       *ledger.Result
	Archive      []byte
}

// replyPrefix separates replies from lines that the system under test prints.
const replyPrefix = "\x00schism reply "

// Serve answers requests. It returns as soon as the input ends, even during a task, so that a child does not outlive a
// worker that was killed.
func Serve(host extension.Host, in io.Reader, out io.Writer) error {
	build, err := host.Build()
	if err != nil {
		return err
	}
	send := func(r reply) {
		text, _ := json.Marshal(r) // plain data
		fmt.Fprintf(out, "\n%s%s\n", replyPrefix, text)
	}
	send(reply{Build: build})
	for requests := json.NewDecoder(in); ; {
		var r request
		if err := requests.Decode(&r); err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
		go func() { send(handle(host, r)) }()
	}
}

// handle performs a request.
func handle(host extension.Host, r request) (answer reply) {
	t := r.Task
	s, err := host.Table.Find(t.Scenario)
	switch {
	case err != nil:
	case t.Shrink != "":
		answer.Archive, err = document(host, s, r)
	default:
		report := scenarios.HuntAll(context.Background(), scenarios.Table{s}, scenarios.HuntOptions{
			Seeds: t.Seeds, Workers: 1, KeepGoing: true, ExpectMutants: t.Mutant, NoRepeat: !t.First,
			Warnings: os.Stderr})
		sum := report.Summaries[0]
		if tool.IsRefusedSweep(report.TrialError) { // every worker would refuse it
			sum.Refusal = sum.Trial
			sum.RefusedSeed = t.Seeds.First
			sum.Trial = ""
		} else if report.TrialError != nil { // the cause may be a missing file on this computer
			return reply{Error: report.TrialError.Error()}
		}
		tool.FoldSweeps(&sum)
		answer.Result = &ledger.Result{Task: t, Summary: sum, Findings: report.Findings, Spent: report.Wall}
	}
	if err != nil {
		answer.Error = err.Error()
	}
	return answer
}
