package command

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/tool"
	"schism/sim"
	"schism/sim/printable"
)

// replayOptions control how case files are replayed.
type replayOptions struct {
	// details is display.details.
	details         bool
	aligned, strict bool
	// brief prints one line for a case in place of its story, unless it has a violation that it does not expect.
	brief   bool
	workers int
}

// strictUsage describes the flag --strict.
const strictUsage = "a regression case is stale if its digest has changed"

func (p *program) newReplay() *cobra.Command {
	var seed uint64
	var digest string
	var o replayOptions
	c := &cobra.Command{
		Use:   "replay FILE|DIR... | SCENARIO --seed N [--digest H]",
		Short: "Repeat saved runs, and check their results",
		Long: "Replay repeats the run that a case file describes, and prints its timeline. It compares the\n" +
			"digest, a hash of all events, with the saved one. If the digest has changed, the case is stale,\n" +
			"and --details lists the differences. The logs of whole programs go to a temporary folder.\n\n" +
			"With a scenario and --seed, replay repeats the run of that seed. Give it the same --servers, --faults,\n" +
			"--set and --without as that run had. With --digest, a run that has another digest is stale.\n\n" +
			"For one saved failure, the last line says whether your fix has worked. If the saved run now passes,\n" +
			"replay first runs it with other seeds and timings. It says \"no longer fails\" if nothing fails, and\n" +
			"\"the saved failure is gone\" if only something else does. Each further failure gets a shrunk case.\n" +
			"The other conclusions are: still fails, fails differently, missed its fault, excluded, known, and\n" +
			"no verdict. A changed run that fails has its timeline only with --details.\n\n" +
			"A regression case is a failure that you saved again after fixing its bug. Replay also runs such a\n" +
			"case with other seeds and timings, and fails if any of these runs has a violation. The digest of\n" +
			"a regression case is compared only with --strict.\n\n" +
			"If another release of schism has saved a case, only its result counts, also with --strict. A saved\n" +
			"failure that is then not reproduced has no verdict.\n\n" +
			"For several files or a directory, replay prints one line for each case, and the timeline of each\n" +
			"regression. If the code is not deterministic, replay prints the first event that differs between\n" +
			"two runs. In subdirectories, it ignores the cases of unknown scenarios.\n\n" +
			"Exit code: 0 valid, 1 violation, 3 no verdict or a weakened case, 4 stale or not deterministic.\n" +
			"A saved failure gives 4 if its run has changed, even after a good fix, until you save it again.",
		Args: takesSome,
		RunE: func(c *cobra.Command, args []string) error {
			if o.workers < 0 {
				return errors.New("--workers must not be negative")
			}
			if o.aligned && o.strict {
				return errors.New("--aligned accepts another digest, and --strict does not: leave out one")
			}
			if !p.namesScenario(args) {
				if c.Flags().Changed("seed") || c.Flags().Changed("digest") {
					return errors.New("a case file has its own seed and digest: leave out --seed and --digest")
				}
				return p.replayCases(c, args, o)
			}
			return p.replayRun(c, args[0], seed, digest, o)
		},
	}
	c.Flags().Uint64Var(&seed, "seed", 1, "the seed of the run")
	c.Flags().StringVar(&digest, "digest", "", "the digest that the run must have, 16 hexadecimal digits")
	c.Flags().BoolVar(&o.aligned, "aligned", false, "accept another digest if the result is the same")
	c.Flags().BoolVar(&o.details, "details", false, detailsUsage)
	c.Flags().BoolVar(&o.strict, "strict", false, strictUsage)
	c.Flags().IntVar(&o.workers, "workers", 0, "the number of runs at once; 0 is one for each processor")
	return c
}

// replayCases replays the cases that the arguments name, directly or by a directory.
func (p *program) replayCases(c *cobra.Command, args []string, o replayOptions) error {
	reasons := map[string]string{} // of the misnamed cases
	files, err := caseFiles(args, func(dir string) ([]string, error) {
		files, misnamed, err := tool.CasesOf(p.table, dir)
		if len(files) == 0 {
			files, err = casesOrThoseBelow(dir)
		}
		for _, m := range misnamed {
			reasons[m.File] = m.Reason
		}
		return files, err
	})
	for _, file := range slices.Sorted(maps.Keys(reasons)) {
		p.warn(c, printable.Text(file), "not checked: "+reasons[file])
	}
	if err != nil {
		return err
	}

	o.brief = len(args) > 1 || isDir(args[0])
	err = p.eachFile(c, files, func(file string) error { return p.replayCase(c, file, o) })
	if len(reasons) > 0 && (err == nil || errors.Is(err, exitValid)) {
		return exitUnknown
	}
	return err
}

// replayRun repeats the run of a seed. It compares the digest only if that flag is given.
func (p *program) replayRun(c *cobra.Command, scenario string, seed uint64, digest string, o replayOptions) error {
	s, err := p.find(scenario)
	switch {
	case err != nil:
		return err
	case o.aligned:
		return errors.New("--aligned needs the result in a case file: leave it out for a scenario")
	case !c.Flags().Changed("seed"):
		return fmt.Errorf("replay takes a case file, or a scenario with --seed; to run %s, use %s", scenario,
			p.again("run", scenario))
	}
	hasDigest := c.Flags().Changed("digest")
	want, err := sim.ParseDigest(digest)
	if hasDigest && err != nil {
		return err
	}

	report, err := p.show(c, display{details: o.details}, func(o scenarios.Options) (*scenarios.Report, error) {
		r := s.Run(seed, o)
		if hasDigest && r.Digest != want {
			return r, scenarios.DrawCase(s, seed, sim.NewSeeded(seed)).Repeats(r)
		}
		return r, nil
	})
	if err != nil {
		return err
	}
	if hasDigest && report.Digest != want {
		fmt.Fprintf(c.ErrOrStderr(), "%s: stale: the digest of this run is %s, not %s: "+
			"another seed, or the code has changed since that run\n", p.name, report.Digest, want)
		return exitStale
	}
	return verdictCode(report.Verdict)
}

// runCase makes the one run of the case in a file, and prints it in the form d.
func (p *program) runCase(c *cobra.Command, file string, d display) error {
	kept, err := p.readCase(c, file)
	if err != nil {
		return err
	}
	kept = harness.Hushed(kept)
	var mismatches []string
	report, err := p.show(c, d, func(o scenarios.Options) (*scenarios.Report, error) {
		r, err := kept.Run(o)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		r.Replay = p.again("replay", file)
		if d.past {
			r.Replay = p.again("run", d.withFlags(file)...)
		}
		if mismatches = kept.Drift(r); !d.past && len(mismatches) > 0 {
			return r, kept.Repeats(r)
		}
		return r, nil
	})
	if err != nil {
		return err
	}
	if doubts := harness.SimulatorDoubt(kept, report); doubts != nil && !d.past {
		remark := doubts[0].String()
		if report.Verdict == checker.Valid && kept.Expect != scenarios.Clean {
			p.warn(c, file, "no verdict: its run lacks "+kept.Expect+"; "+remark+"; to try its variants, run "+
				p.again("replay", file))
			return exitUnknown
		}
		p.warn(c, file, remark)
		return verdictCode(report.Verdict)
	}

	unexpected := report.Verdict == checker.Invalid && kept.Expect == scenarios.Clean
	if len(mismatches) == 0 || d.past || unexpected || kept.Expect == "" || kept.Regression() {
		return verdictCode(report.Verdict)
	}
	if !d.json {
		printForPeople(c.OutOrStdout(), "mismatch "+strings.Join(mismatches, "\nmismatch ")+"\n")
	}
	fmt.Fprintf(c.ErrOrStderr(), "%s: %s is stale: %s; if this change is intended, run %s\n", p.name, file,
		mismatches[0], p.again("save", file, "-o", file))
	return exitStale
}
