package programs

import (
	"fmt"
	"slices"
	"strings"

	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/remark"
)

// maxRefusals is the number of refused requests that a trial run lists.
const maxRefusals = 8

// withRefusals adds the requests that a stand-in has refused to the error of a trial, or else to its warnings.
func (t *trial) withRefusals(warnings []string, err error) ([]string, error) {
	var refusals []string
	for _, notice := range harness.NoticesIn(t.report) {
		if notice.Kind == remark.Refusal && !slices.Contains(refusals, notice.Subject) {
			refusals = append(refusals, notice.Subject)
		}
	}
	if len(refusals) == 0 {
		return warnings, err
	}
	list := "\n    " + strings.Join(firstOf(refusals, maxRefusals), "\n    ")
	if err != nil {
		return warnings, fmt.Errorf("%w\n\nThe cause may be a limit of the simulation:%s", err, list)
	}
	return append(warnings, "A dependency lacks features that the servers use, so they may misbehave:"+list), nil
}

// firstOf returns at most n of the texts, followed by the number of the others.
func firstOf(texts []string, n int) []string {
	if len(texts) <= n {
		return texts
	}
	return append(texts[:n:n], fmt.Sprintf("and %d more", len(texts)-n))
}
