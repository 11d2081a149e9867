package agreement

import (
	"errors"
	"fmt"
	"strings"

	"schism/checker"
	"schism/scenarios/internal/builtin/difference"
	"schism/scenarios/internal/oracle/internal/script"
)

// Finding is the comparison of one take with its run on the model.
type Finding struct {
	Differences []string
	// Notices lists the model's notices of a difference.
	Notices []string
	Harm    Harm
	Verdict checker.Verdict
	// DeniesSplitBrain is set if the model's line "split-brain" says "valid".
	DeniesSplitBrain bool
}

// Examine compares a take with its run.
func Examine(s script.Script, real script.Take, run Run) Finding {
	f := Finding{
		Differences:      Differences(s, real, run.Events),
		Harm:             HarmOf(s, real),
		Verdict:          run.Report.Verdict,
		DeniesSplitBrain: strings.HasPrefix(run.Report.SplitBrain, "valid"),
	}
	for _, notice := range run.Report.Notices {
		if difference.Is(notice) {
			f.Notices = append(f.Notices, notice)
		}
	}
	return f
}

// Standing is the result of a script over both takes.
type Standing string

// The standings.
const (
	Agrees  Standing = "agrees"
	Differs Standing = "differs"
	// Varies means that the model agrees with only one take. Both have really happened, so one shows that the model's
	// run is possible, and the other that a notice is true. Such a script never counts as agreeing.
	Varies Standing = "varies"
)

// Judge returns the standing of a script, and an error if it breaks the rule.
func Judge(takes [2]Finding) (Standing, error) {
	var missed, unfitting []error
	agreeing := 0
	for i, f := range takes {
		if err := f.checkVerdict(); err != nil {
			missed = append(missed, fmt.Errorf("take %d: %w", i+1, err))
		}
		if err := f.checkNotices(); err != nil {
			unfitting = append(unfitting, fmt.Errorf("take %d: %w", i+1, err))
		}
		if len(f.Differences) == 0 {
			agreeing++
		}
	}

	standing := [...]Standing{Differs, Varies, Agrees}[agreeing]
	if standing == Varies && len(unfitting) < len(takes) {
		unfitting = nil
	}
	return standing, errors.Join(append(missed, unfitting...)...)
}

func (f Finding) checkVerdict() error {
	switch {
	case f.Harm.SplitBrain != "" && (f.Verdict != checker.Invalid || f.DeniesSplitBrain):
		return fmt.Errorf("the model (%v) misses a real split-brain: %s", f.Verdict, f.Harm.SplitBrain)
	case f.Harm.Loss != "" && f.Verdict != checker.Invalid:
		return fmt.Errorf("the model (%v) misses a real loss: %s", f.Verdict, f.Harm.Loss)
	}
	return nil
}

func (f Finding) checkNotices() error {
	switch {
	case len(f.Differences) > 0 && len(f.Notices) == 0:
		return fmt.Errorf("the model differs without a notice:\n\t%s", strings.Join(f.Differences, "\n\t"))
	case len(f.Differences) == 0 && len(f.Notices) > 0:
		return fmt.Errorf("the model agrees, but prints:\n\t%s", strings.Join(f.Notices, "\n\t"))
	}
	return nil
}
