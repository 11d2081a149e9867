package result

import (
	"slices"

	"schism/sim/printable"
)

// This file joins the saved cases that one bug fails. It often fails dozens, and one report is enough.

// failsCase reports whether l is an unexpected violation of a saved case, or of one of its variants.
func (l Located) failsCase() bool { return l.Check.File != "" && l.Status == Failed && l.HasSeed }

// joinRegressions joins the findings of saved cases by the rules for fresh failures. The example is a case whose own
// run fails, if there is one.
func joinRegressions(findings []*Finding) (joined []*Finding) {
	for _, f := range findings {
		isAlike := func(l Located) bool { return l.failsCase() && AreOneFinding(l.Failure, f.Failure) }
		i := -1
		if f.failsCase() {
			i = slices.IndexFunc(joined, func(other *Finding) bool {
				// A member that was not shrunk would attract every bug with its violation.
				return isAlike(other.Located) || f.Shrunk == nil && slices.ContainsFunc(other.Members, isAlike)
			})
		}
		if i < 0 {
			joined = append(joined, f)
			continue
		}

		first := joined[i]
		first.Members = slices.Concat(first.Members, f.Members)
		if first.IsOfVariant && !f.IsOfVariant {
			first.Located = f.Located
		}
	}
	return joined
}

// otherCases returns the line that names the saved cases of the finding but its example, or "".
func (f *Finding) otherCases() string {
	var names []string
	for _, l := range f.Members {
		if l.failsCase() && l.Check != f.Check {
			names = append(names, l.Check.Name())
		}
	}
	if names == nil {
		return ""
	}
	return oneLine("cases    "+printable.Count(len(names), "more saved case")+
		printable.Plural(len(names), " fails", " fail")+" alike: "+printable.List(names)) + "\n"
}
