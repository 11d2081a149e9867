package command

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/entrypoint"
	"schism/scenarios/inflight"
	"schism/sim/printable"
)

// guard is one run of ci.
type guard struct {
	*program
	ciOptions
	patterns []string
	chosen   []*scenarios.Scenario
	commit   string
	shard    scenarios.Shard
	// seeds are the seeds of this shard. seedless is set if their number is open, because the time ends the run.
	seeds    scenarios.Seeds
	seedless bool
	memory   int64

	// Result has a check for each case of the corpus, then for each scenario. cases is the number of the former.
	scenarios.Result
	cases int
	// regressed has an element for each case: the run that has an unexpected violation, or nil.
	regressed []*scenarios.Case
	// most is the largest number of runs of one scenario.
	most int
	// code counts the statements of the runs with fresh seeds, on request.
	code   *scenarios.CodeCoverage
	stderr io.Writer
	// shrunk is the number of the failures that were chosen for shrinking, and saving the real time of that and of
	// writing all cases.
	shrunk int
	saving time.Duration
	// examined holds the examples of the failures that stand for findings, or may do so.
	examined map[*failure]example
	// hasFresh is set once the result has the checks of the scenarios.
	hasFresh bool
	// died describes the end of the process that made the runs, "" if it ended in order.
	died string
}

// The parts of a result: checked is a case of the corpus or a scenario, and failure is one thing that went wrong in it.
type (
	checked = scenarios.ResultCheck
	failure = scenarios.ResultFailure
)

// The statuses of checks and failures, from the least to the most severe.
const (
	weakened   = scenarios.ResultWeakened
	unfinished = scenarios.ResultUnfinished
	unknown    = scenarios.ResultUnknown
	stale      = scenarios.ResultStale
	open       = scenarios.ResultOpen
	failed     = scenarios.ResultFailed
)

// newFailure returns a failure that is not one of a seed. The command repeats it.
func newFailure(status scenarios.ResultStatus, id, headline, command string) failure {
	f := failure{Status: status}
	f.ID = id
	f.Headline = headline
	f.Command = command
	return f
}

// readCorpus lists the cases of this shard that are about the chosen scenarios. It includes those that cannot be read.
func (g *guard) readCorpus() error {
	if g.corpus == "" {
		return nil
	}
	if info, err := os.Stat(g.corpus); err != nil || !info.IsDir() {
		return fmt.Errorf("the corpus %s is not a directory; --corpus '' runs without a corpus",
			printable.Excerpt(g.corpus))
	}
	files, err := scenarios.CaseFiles(g.corpus)
	if err != nil {
		return err
	}
	for i, file := range files {
		if printable.Text(file) != file || strings.ContainsAny(file, "\r\n") {
			return fmt.Errorf("the name of a case file has unprintable characters: %s", printable.Excerpt(file))
		}
		if !g.shard.Has(i) {
			continue
		}
		c := &checked{File: filepath.ToSlash(file), IsUnfinished: true}
		kept, err := g.table.ReadCase(file)
		if other, ok := errors.AsType[*entrypoint.UnknownScenario](err); ok && other.Property != "" && !g.strict {
			g.NotTested = append(g.NotTested,
				fmt.Sprintf("the case %s: only the Go test with the property %s can replay it", c.File, other.Property))
			continue
		}
		if err == nil {
			if !slices.Contains(g.chosen, kept.Scenario) {
				continue
			}
			c.Scenario = kept.Scenario.Name
			c.Seeds = fmt.Sprint(kept.Seed)
			if remark := (&scenarios.CorpusCase{File: file, Case: kept}).Review().Remark(); remark != "" {
				g.Notices = append(g.Notices, c.File+": "+remark)
			}
		}
		g.Checks = append(g.Checks, c)
	}
	g.cases = len(g.Checks)
	g.regressed = make([]*scenarios.Case, g.cases)
	return nil
}

// processes returns how many runs are made at once.
func (o *ciOptions) processes() int {
	if o.workers > 0 {
		return o.workers
	}
	return runtime.GOMAXPROCS(0)
}

// replayCorpus replays the cases.
func (g *guard) replayCorpus(ctx context.Context) {
	s, end := g.report(g.stderr, "corpus", 0)
	defer end()
	start := time.Now()
	var next, done atomic.Int64
	var wg sync.WaitGroup
	for range min(g.processes(), g.cases) {
		wg.Go(func() {
			for i := int(next.Add(1)) - 1; i < g.cases && ctx.Err() == nil; i = int(next.Add(1)) - 1 {
				g.regressed[i] = g.replay(ctx, g.Checks[i])
				n := int(done.Add(1))
				s.set(n, g.cases-n, "")
			}
		})
	}
	wg.Wait()
	g.Wall += time.Since(start)
}

// replay replays a case of the corpus. It returns the run that has an unexpected violation, or nil.
func (g *guard) replay(ctx context.Context, c *checked) (regressed *scenarios.Case) {
	start := time.Now()
	c.IsUnfinished = false
	c.Runs = 1
	defer func() { c.Spent = time.Since(start) }()
	again := g.again("replay", c.File)
	if g.strict {
		again += " --strict"
	}
	kept, err := g.table.ReadCase(c.File)
	if err != nil {
		c.Fail(failureOfError("unreadable", err, again))
		return nil
	}
	run := inflight.Run{Scenario: c.Scenario, File: c.File}
	inflight.Do(run, func() { regressed = g.compare(ctx, c, scenarios.CorpusCase{File: c.File, Case: kept}, again) })
	if c.Status() > unfinished {
		run.Violation = c.Failures[0].ID
		run.Detail = strings.Join(c.Failures[0].Account.Violations, "\nVIOLATION ")
		inflight.Found(run)
	} else if !c.IsUnfinished {
		inflight.Passed(run)
	}
	return regressed
}

// failureOfError returns the failure of a case that is stale because of an error.
func failureOfError(id string, err error, command string) failure {
	headline, rest, _ := strings.Cut(strings.TrimSuffix(err.Error(), "\n")+"\n", "\n")
	f := newFailure(stale, id, headline, command)
	f.Text = rest
	return f
}

// compare checks a saved case, and records the result in c. The command again repeats the check. It returns the run
// that has an unexpected violation, or nil.
func (g *guard) compare(ctx context.Context, c *checked, k scenarios.CorpusCase, again string) *scenarios.Case {
	kept := k.Case
	r, err := k.Check(ctx, g.strict)
	if err != nil && ctx.Err() != nil {
		c.IsUnfinished = true
		return nil
	}
	if err != nil {
		c.Fail(failureOfError("unplayable", err, again))
		return nil
	}
	c.Runs = r.Runs
	f := newFailure(stale, "stale", "", again)
	f.Seed = r.Run.Seed
	f.HasSeed = true
	var regressed *scenarios.Case
	switch id := r.Report.ID(); {
	case r.Status == scenarios.CasePassed || r.Status == scenarios.CaseReproduced && !k.Open():
		return nil
	case r.Status == scenarios.CaseWeakened:
		f.Status = weakened
		f.ID = "weakened"
	case r.Status == scenarios.CaseReproduced:
		f.Status = open
		f.ID = id
	case r.Report.Verdict == checker.Invalid && id != kept.Expect:
		f.Status = failed
		f.ID = id
		f.Subkind = r.Report.Violations[0].Subkind
		f.IsOfVariant = r.Run != kept
		regressed = r.Run
	case r.Report.Verdict == checker.Unknown:
		f.Status = unknown
		f.ID = id
	}
	g.describeCase(&f, k, r)
	c.Fail(f)
	return regressed
}

// describeCase sets the texts of the failure of a saved case, whose status is set.
func (g *guard) describeCase(f *failure, k scenarios.CorpusCase, r *scenarios.CaseResult) {
	save := g.again("save", k.File, "-o", k.File)
	switch {
	case len(r.Weaknesses) > 0:
		f.Headline = strings.Join(r.Weaknesses, "; ")
		return
	case k.Open() && r.Report.Verdict == checker.Valid && k.Case.ChangedArguments() == "":
		f.Title = "its saved run now passes"
		f.Headline = "to see whether the bug is fixed, run " + g.again("replay", k.File)
		return
	case k.Case.Regression() && f.Status != stale:
		f.Text = r.Summary(k.Case) + "\n"
	case f.Status == open:
		f.Text = "still fails as saved: not fixed\n"
	default:
		f.Text = mismatchLines(r.Mismatches)
	}
	if f.Status == stale {
		f.Title = "its run has changed"
		f.Headline = "if this change is intended, run " + save
		return
	}
	(&scenarios.Failure{Report: r.Report}).Describe(f)
}

// mismatchLines returns a line for each mismatch of a stale case.
func mismatchLines(mismatches []string) string {
	text := ""
	for _, m := range mismatches {
		text += "mismatch " + m + "\n"
	}
	return text
}
