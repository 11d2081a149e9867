package scenarios

import (
	"context"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"schism/scenarios/internal/cases/casefiles"
	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/hunt/drive"
	"schism/scenarios/internal/hunt/huntreport"
	"schism/scenarios/internal/hunt/result"
	"schism/scenarios/internal/hunt/survey"
)

// This file gathers the names that only schism's commands need, since they cannot import scenarios/internal. The names
// are released, so they stay. Add no more.

// The types of the result of a hunt, which tests, subcommands and the farm print. They are exported for schism's own
// packages only.
type (
	// Result is the result of a hunt as plain data, with a method for each format.
	Result = result.Result
	// ResultCheck is a saved case or a scenario in a [Result].
	ResultCheck = result.Check
	// ResultFailure is a failure of a [ResultCheck].
	ResultFailure = result.Failure
	// ResultStatus is the status of a check or a failure.
	ResultStatus = result.Status
	// ResultTable is a table of text in a [Result].
	ResultTable = result.Table
)

// The statuses in a [Result], from the least to the most severe. They are exported for schism's own packages only.
const (
	ResultPassed     = result.Passed
	ResultWeakened   = result.Weakened
	ResultUnfinished = result.Unfinished
	ResultUnknown    = result.Unknown
	ResultStale      = result.Stale
	ResultOpen       = result.Open
	ResultFailed     = result.Failed
)

// The types of the subcommand survey. They are exported for schism's own packages only.
type (
	// SurveySubject is a system whose guarantees can be measured.
	SurveySubject = survey.Subject
	// SurveyOptions configures a survey.
	SurveyOptions = survey.Options
)

// SurveySubject returns the one system to which the scenarios of t belong, or an error if there are several, or if its
// service has no levels. If its trial run fails, trialError is set. It is exported for schism's own packages only.
func (t Table) SurveySubject(warnings io.Writer) (s *SurveySubject, trialError, err error) {
	var names []string
	for _, scenario := range t {
		if name := huntreport.SystemOf(scenario); !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	if len(names) != 1 {
		return nil, nil, fmt.Errorf("a survey measures one system; name one of %s",
			strings.Join(names[:min(len(names), maxNamed)], ", "))
	}
	// The scenario calm has the system as the user has described it. Others may have other sizes or clients.
	calm := max(0, slices.IndexFunc(t, func(s *Scenario) bool { return path.Base(s.Name) == "calm" }))
	distinct := func(name string, y System) []*Scenario { return Table(Usual(name, y)).Distinct() }
	s, err = survey.New(names[0], t[calm], distinct)
	if err != nil {
		return nil, nil, err
	}
	// The trial run must not fail a server for the level that the test still states.
	if err := (Table{s.Calm()}).WithKnown(t[calm].Known...).Try(warnings); err != nil {
		return nil, err, nil
	}
	return s, nil, nil
}

// NewPlan returns an empty plan for [Table.Drive], in which names refer to the scenarios of t. It is exported for
// schism's own packages only.
func (t Table) NewPlan() *drive.Plan { return drive.NewPlan(tableOfCases{t}) }

// Drive carries out a plan, with new seeds for the scenarios of t, and returns plan.Result. If ctx ends, the result has
// all work up to then. Drive is exported for schism's own packages only.
func (t Table) Drive(ctx context.Context, plan *drive.Plan) *Result { return drive.Run(ctx, t, plan) }

// SkippedCase is a case that [CaseFiles] leaves out. It is exported for schism's own packages only.
type SkippedCase = casefiles.Skipped

// SkippedCases returns the cases in and below dir that [CaseFiles] leaves out. It is exported for schism's own packages
// only.
func SkippedCases(dir string) []SkippedCase { return casefiles.ListSkipped(dir) }

// SaveIndex writes the page of a result beside the reports of the cases in dir, and sets r.Index. It is exported for
// schism's own packages only.
func SaveIndex(r *Result, dir string) error { return corpus.SaveIndex(r, dir) }

// ResultOptions configures the method Result of [HuntReport]. It is exported for schism's own packages only.
//
// This command shows its fields:
//
//	go doc schism/scenarios/internal/hunt/huntreport.ResultOptions
type ResultOptions = huntreport.ResultOptions
