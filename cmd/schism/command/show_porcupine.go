package command

import (
	"errors"
	"fmt"
	"io"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/harness"
)

// writePorcupine runs a case, and writes porcupine's page about its history.
func writePorcupine(w io.Writer, run shownRun) error {
	c := run.kept
	o := scenarios.Options{Story: true, Budget: checker.VisualBudget, PastViolations: run.options.PastViolations}
	report, err := c.Runner().RunCase(c, o)
	if err != nil {
		return err
	}

	var notes []checker.Note
	if v := report.Violation; v != nil { // it has ended the run before any judge got the history
		o.PastViolations = true
		if report, err = c.Runner().RunCase(c, o); err != nil {
			return err
		}
		notes = append(notes, checker.Note{Seq: v.Seq, Kind: "run", Text: "continued past the violation " + v.ID})
	}

	judged, err := drawnJudgement(report)
	if err == nil {
		notes = append(notes, checker.Note{Kind: "run",
			Text: fmt.Sprintf("%s: %s: %s", judged.Check, judged.Verdict, judged.Reason)})
		err = judged.Visualize(w, append(notes, notesOfRun(report)...))
	}
	if err != nil {
		return fmt.Errorf("--format porcupine cannot show this run: %w", err)
	}
	return nil
}

// drawnJudgement returns the first of the worst judgements that porcupine can draw.
func drawnJudgement(r *scenarios.Report) (*checker.Report, error) {
	var worst *checker.Report
	for i := range r.Judgements {
		j := &r.Judgements[i].Report
		if j.Visualize != nil && (worst == nil || worst.Verdict.And(j.Verdict) != worst.Verdict) {
			worst = j
		}
	}

	succeeded, _, _ := r.Outcomes()
	switch {
	case worst != nil:
		return worst, nil
	case len(r.Judgements) == 0:
		return nil, errors.New("it ended before its history was judged; use --format html")
	case succeeded == 0:
		return nil, errors.New("no operation has succeeded, so it has no history to draw; use --format html")
	}
	return nil, errors.New("none of its judges has a model for porcupine; a judge of your own must pass its budget " +
		"to checker.Judge or checker.JudgeApplied, and return that report")
}

// notesOfRun returns the faults, the changes of leaders and the violations of a run.
func notesOfRun(r *scenarios.Report) (notes []checker.Note) {
	for _, m := range r.Moments {
		switch m.Kind {
		case harness.MomentFault:
			notes = append(notes, checker.Note{Seq: m.Seq, Kind: "faults", Text: m.Text})
		case harness.MomentLead, harness.MomentStepDown:
			notes = append(notes, checker.Note{Seq: m.Seq, Kind: "leaders", Text: m.Text})
		}
	}
	for _, v := range r.Violations {
		notes = append(notes, checker.Note{Seq: min(v.Seq, r.Events), Kind: "violations", Text: v.ID + ": " + v.Detail})
	}
	return notes
}
