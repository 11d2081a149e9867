// Package tool is the door through which schism's commands reach scenarios/internal. It and the packages below it are
// not meant for users, and change freely.
package tool

import (
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"schism/scenarios"
	"schism/scenarios/internal/cases/casefiles"
	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/hunt"
	"schism/scenarios/internal/hunt/drive"
	"schism/scenarios/internal/hunt/huntreport"
	"schism/scenarios/internal/hunt/result"
	"schism/scenarios/internal/hunt/survey"
	"schism/scenarios/internal/hunt/triage"
	"schism/scenarios/internal/process/collector"
)

type (
	// Activity counts the events that test a replicated system.
	Activity = huntreport.Activity
	// ObligationTally adds up the obligations of one kind.
	ObligationTally = huntreport.ObligationTally
	// CodeCoverage counts how often each statement of whole programs has run.
	CodeCoverage = huntreport.CodeCoverage
	// Finding is the first violation of one run, or the fact that the run has no verdict.
	Finding = huntreport.Finding
	// FindingGroup counts the runs that have the same violation, or no verdict.
	FindingGroup = huntreport.FindingGroup
	// Tally has the results of one scenario in a hunt.
	Tally = huntreport.Tally
	// MergeOptions describes the hunt whose parts [MergeHunts] adds up.
	MergeOptions = huntreport.MergeOptions
	// ResultOptions configures the result of a hunt's report.
	ResultOptions = huntreport.ResultOptions
	// Failure is the report of a failing run, with the command that repeats the run.
	Failure = corpus.Failure
	// CaseStyle prints the conclusion on a saved case.
	CaseStyle = corpus.Style
	// SkippedCase is a case that a folder's list leaves out.
	SkippedCase = casefiles.Skipped
	// SurveySubject is a system whose guarantees can be measured.
	SurveySubject = survey.Subject
	// SurveyOptions configures a survey.
	SurveyOptions = survey.Options
)

// The statuses in a result, and the limits of a hunt.
const (
	HuntGCPercent    = collector.Percent
	MutantRuns       = huntreport.MutantRuns
	ResultPassed     = result.Passed
	ResultUnfinished = result.Unfinished
	ResultUnknown    = result.Unknown
	ResultStale      = result.Stale
	ResultFailed     = result.Failed
)

// The functions on hunts, results and saved cases.
var (
	Drive            = drive.Run
	RelaxCollector   = collector.RelaxAllCores
	WorkerCount      = hunt.WorkerCount
	MakeArtifactsDir = triage.MakeDir
	NewProblem       = huntreport.NewProblem
	MergeHunts       = huntreport.MergeHunts
	SkippedCases     = casefiles.ListSkipped
	OpenRecords      = drive.OpenRecords
	SaveIndex        = corpus.SaveIndex
	OnlyWithProperty = corpus.OnlyWithProperty
)

// NewPlan returns an empty plan for [Drive], in which names refer to the scenarios of t.
func NewPlan(t scenarios.Table) *drive.Plan {
	return drive.NewPlan(drive.Lookup{Finder: t, All: t})
}

// CasesOf returns the cases in dir, and those of the scenarios of t in its subdirectories, which may also hold the
// cases of other tables. It lists the files with another extension apart.
func CasesOf(t scenarios.Table, dir string) (files []string, misnamed []SkippedCase, err error) {
	return corpus.CasesIn(dir, drive.Lookup{Finder: t, All: t}.Has)
}

// SubjectOfSurvey returns the one system to which the scenarios of t belong, or an error if there are several, or if
// its service has no levels. If its trial run fails, trialError is set.
func SubjectOfSurvey(t scenarios.Table, warnings io.Writer) (s *SurveySubject, trialError, err error) {
	var names []string
	for _, scenario := range t {
		if name := huntreport.SystemOf(scenario); !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	if len(names) != 1 {
		const maxNamed = 8
		return nil, nil, fmt.Errorf("a survey measures one system; name one of %s",
			strings.Join(names[:min(len(names), maxNamed)], ", "))
	}
	// The scenario calm has the system as the user has described it. Others may have other sizes or clients.
	calm := max(0, slices.IndexFunc(t, func(s *scenarios.Scenario) bool { return path.Base(s.Name) == "calm" }))
	distinct := func(name string, y scenarios.System) []*scenarios.Scenario {
		return scenarios.Table(scenarios.Usual(name, y)).Distinct()
	}
	s, err = survey.New(names[0], t[calm], distinct)
	if err != nil {
		return nil, nil, err
	}
	// The trial run must not fail a server for the level that the test still states.
	if err := (scenarios.Table{s.Calm()}).WithKnown(t[calm].Known...).Try(warnings); err != nil {
		return nil, err, nil
	}
	return s, nil, nil
}

// FoldSweeps is [huntreport.FoldSweeps].
func FoldSweeps(s *scenarios.HuntSummary) { huntreport.FoldSweeps(s) }

// IsRefusedSweep reports whether err is the refusal of a sweep, such as one with too many runs.
func IsRefusedSweep(err error) bool {
	_, isRefused := errors.AsType[drive.RefusedSweep](err)
	return isRefused
}
