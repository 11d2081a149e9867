package command

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"time"

	"github.com/spf13/cobra"

	"schism/scenarios"
	"schism/scenarios/tool"
	"schism/scenarios/tool/entrypoint"
)

// surveyFlags holds the flags of survey.
type surveyFlags struct {
	tool.SurveyOptions
	show   string
	asJSON bool
}

func (p *program) newSurvey() *cobra.Command {
	var f surveyFlags
	c := &cobra.Command{
		Use:   "survey [SYSTEM|PATTERN]",
		Short: "Compare a system with its claim under each class of faults",
		Long: "Survey compares your system with the claim of its test. It runs the system under increasingly harsh\n" +
			"faults, from none at all to power losses and disk errors. The system must use a built-in workload.\n\n" +
			"For each class of faults, survey prints whether the claim held, the strongest consistency level\n" +
			"that held, and the age of the oldest lost write. It also reports panics, failed starts, and\n" +
			"whether writes succeeded while a server was down.\n\n" +
			"Lost updates do not lower the level. The table has these words:\n" +
			"  only dirty reads  a crash destroyed only unacknowledged updates, which clients had read\n" +
			"  OF ANY AGE        even updates that were acknowledged long before a crash were lost\n" +
			"  EVEN SAVED ONES   updates survived one crash, but vanished in a later one\n" +
			"  NOT BOUNDED       the servers agreed in the end, but the losses have no limit\n" +
			"  NONE              the system violated even the weakest level\n" +
			"  NO VERDICT        the runs do not show a level\n\n" +
			"A broken claim is a bug, unless the documentation of the system allows it. For that case, survey\n" +
			"offers a weaker promise, provided that hunts would still notice the loss of an old write.\n\n" +
			"If your test has several systems, name one: for the scenario server/calm, SYSTEM is \"server\".\n\n" +
			"Exit code: 3 the table is printed, 1 the trial run has failed or --show has shown a violation, 2\n" +
			"the workload has no consistency levels, 130 interrupted.",
		Example: "  " + p.name + " survey --time 2m\n" +
			"  " + p.name + " survey server --show crashes/one-crash/7/linearizable",
		Args: takes(0, 1),
		RunE: func(c *cobra.Command, args []string) error {
			if f.Workers < 0 || f.Time < 0 || f.Runs < 1 {
				return errors.New("--workers and --time must not be negative, and --runs must be positive")
			}
			if f.show != "" && f.asJSON {
				return errors.New("--show prints a story, and has no form in JSON")
			}
			return p.survey(c, args, f)
		},
	}
	c.Flags().DurationVar(&f.Time, "time", 0, "stop after this time, such as 2m; the classes take turns")
	c.Flags().IntVar(&f.Runs, "runs", 30, "the number of runs for each class of faults")
	c.Flags().IntVar(&f.Workers, "workers", 0, "the number of runs at once; 0 is one for each processor")
	c.Flags().BoolVar(&f.asJSON, "json", false, "print the result as a JSON object")
	c.Flags().StringVar(&f.show, "show", "", "shrink and explain one `RUN` of the survey, as the table names it")
	return c
}

// survey surveys the system that args names, or the only one of the table.
func (p *program) survey(c *cobra.Command, args []string, f surveyFlags) error {
	chosen := p.table
	if len(args) == 0 && p.table.BuiltIn() { // no built-in system has levels, so the call is meant for the user's test
		return &entrypoint.UnknownScenario{Message: "there is no test " + entrypoint.Test + " here whose system " +
			"could be surveyed; see " + p.name + " help init"}
	}
	if len(args) > 0 {
		var err error
		if chosen, err = p.systemNamed(args[0]); err != nil {
			return err
		}
	}
	subject, trialError, err := tool.SubjectOfSurvey(chosen, c.ErrOrStderr())
	switch {
	case err != nil:
		return err
	case trialError != nil:
		fmt.Fprintf(c.ErrOrStderr(), "%s: %v\n", p.name, trialError)
		return exitViolation
	case f.show != "":
		return p.showSurveyed(c, subject, f)
	}
	f.Command = func(reference string) string { return p.again("survey", subject.Name(), "--show", reference) }
	progress, end := p.report(c.ErrOrStderr(), "survey", f.Time)
	f.Progress = func(done, all int) { progress.set(done, all-done, "") }
	r, err := subject.Survey(c.Context(), f.SurveyOptions)
	end()
	switch {
	case err != nil && c.Context().Err() != nil:
		return exitInterrupted
	case err != nil:
	case f.asJSON:
		err = json.NewEncoder(c.OutOrStdout()).Encode(r)
	default:
		err = printForPeople(c.OutOrStdout(), r.Text())
	}
	switch {
	case err != nil:
		return err
	case c.Context().Err() != nil:
		return exitInterrupted
	}
	return exitUnknown
}

// systemNamed returns the scenarios of the system with the given name, or else those that the name selects in a hunt.
func (p *program) systemNamed(name string) (scenarios.Table, error) {
	if chosen := p.filter(func(scenario string) bool { return path.Dir(scenario) == name }); len(chosen) > 0 {
		return chosen, nil
	}
	chosen, _, err := p.choose(name)
	return chosen, err
}

// showSurveyed shrinks one run of a survey, and prints its story.
func (p *program) showSurveyed(c *cobra.Command, subject *tool.SurveySubject, f surveyFlags) error {
	large, err := subject.Case(f.show)
	if err != nil {
		return err
	}
	o := scenarios.ShrinkBudget(large.Scenario)
	o.Workers = f.Workers
	o.Time = cmp.Or(f.Time, time.Minute)
	small, err := p.makeSmaller(c.Context(), c.ErrOrStderr(), large, o)
	if err != nil {
		return err
	}
	text := fmt.Sprintf("%sshrunk   %s\n", small.Case.Story, small) +
		"judged   not by your promises, but by one that the run just misses, so that a loss keeps most of its age\n"
	text += subject.Advice(small.Case.Settled)
	if err := printForPeople(c.OutOrStdout(), text); err != nil {
		return err
	}
	return exitViolation
}
