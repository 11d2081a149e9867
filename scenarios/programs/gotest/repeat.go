package gotest

import (
	"fmt"
	"slices"
	"strings"

	"schism/scenarios/programs/internal/solo"
	"schism/sim/digest"
	"schism/sim/lazyregexp"
	"schism/sim/printable"
)

// realAddress matches the addresses in a stack trace, which differ from process to process.
var realAddress = lazyregexp.New(`0x[0-9a-f]+`)

// trace returns the lines that must be equal in two attempts of a seed. a may be nil.
func (a *attempt) trace() (lines []string) {
	if a == nil {
		return nil
	}
	for _, o := range a.runs {
		for _, e := range transcript(o) {
			lines = append(lines, strings.TrimSpace(realAddress.ReplaceAllString(e.line(), "0x")))
		}
		for _, i := range o.Interruptions {
			lines = append(lines, o.describe(i))
		}
		lines = append(lines, fmt.Sprintf("%s after %v and %d steps", o.Reason, o.Elapsed, o.StepCount))
	}
	return append(lines, "no further run")
}

func (a *attempt) digest() uint64 {
	return uint64(digest.Digest(0).Text(strings.Join(a.trace(), "\n")))
}

func (a *attempt) hasFailure() bool { return slices.ContainsFunc(a.findings, (*finding).isFailure) }

func (a *attempt) isExhausted() bool {
	return slices.ContainsFunc(a.runs, func(o *outcome) bool { return o.End == solo.Exhausted })
}

// addDifference adds the warning for a test whose attempt a differs from the earlier one of its seed. It is no failure,
// since correct code may depend on real addresses, for example.
func (all *warnings) addDifference(test string, a *attempt) {
	w := &all.differences
	w.add(test, a.seed)
	if w.details != nil {
		return
	}
	first := a.earlier.trace()
	second := a.trace()
	i := 0
	for i < min(len(first), len(second))-1 && first[i] == second[i] {
		i++
	}
	w.details = []string{"first:  " + printable.Excerpt(first[i]), "second: " + printable.Excerpt(second[i])}
}
