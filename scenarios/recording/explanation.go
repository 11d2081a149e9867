package recording

import (
	"slices"
	"strings"

	"schism/checker"
	"schism/checker/reference"
	"schism/scenarios/harness"
	"schism/sim/printable"
)

// Explanation holds the parts of a [Recording] that explain its first violation.
type Explanation struct {
	// Rule is the entry of the violation in the reference, nil if it has none.
	Rule *reference.Entry `json:"rule,omitempty"`
	// Cause, Loop and Summary are those of the [harness.Slice].
	Cause   []Cause `json:"cause,omitempty"`
	Loop    []Cause `json:"loop,omitempty"`
	Summary string  `json:"summary,omitempty"`
	// Passing is a similar run without a violation, nil if none was found.
	Passing *Passing `json:"passing,omitempty"`
	// Analyses holds the results of further searches, and Commands those that a reader can run next, each after its
	// title.
	Analyses [][2]string `json:"analyses,omitempty"`
	Commands [][2]string `json:"commands,omitempty"`
}

// Passing is the story of a run that passes without one line of the schedule.
type Passing struct {
	Without string   `json:"without"`
	Moments []Moment `json:"moments"`
}

// Report returns the recording of a case for a report: with the logs of programs, a legend, and the causes of its
// violation, if it has one.
func Report(c *harness.Case, o harness.Options) (*Recording, error) {
	o.Attachments = true
	r, err := Of(c, o)
	if err != nil {
		return nil, err
	}
	if len(r.Found) > 0 && c.Scenario.Equipped() {
		needed := c.Needed
		if needed == nil || c.Digest.String() != r.Digest {
			if _, needed, err = c.Explain(); err != nil {
				return nil, err
			}
		}
		r.Explain(needed)
	}
	const sample = 500 // the first texts of a run have all kinds of abbreviations
	texts := slices.Concat(r.Schedule, r.Words[:min(len(r.Words), sample)])
	for _, line := range r.Needed {
		texts = append(texts, line.Text)
	}
	r.Legend = c.Scenario.System.Protocol.Legend(strings.Join(texts, "\n"))
	return r, nil
}

// Explain adds the events that the violation needed, which [harness.Case.Explain] returned.
func (r *Recording) Explain(needed *harness.Slice) {
	for _, step := range needed.Cause {
		r.Cause = append(r.Cause, Cause{Event: step.Seq, At: step.At, Text: printable.Text(step.Text)})
	}
	r.Needed, r.Loop, r.Summary = causesOf(needed.Lines), causesOf(needed.Loop), needed.Summary()
}

// causesOf returns the lines of a slice with the texts that the terminal shows.
func causesOf(lines []harness.SliceLine) []Cause {
	causes := []Cause{}
	for _, l := range lines {
		causes = append(causes, Cause{l.Seq, l.At, printable.Text(l.Who() + "  " + l.Words() + l.Extent()), l.Steps})
	}
	return causes
}

// maxCompared is the number of runs in which Compare looks for a passing one.
const maxCompared = 3

// Compare sets r.Passing if the case of r passes without one of the last faults before its violation.
func (r *Recording) Compare(c *harness.Case) {
	runs := max(1, maxCompared/max(1, c.Scenario.System.Cost))
	for i, e := range slices.Backward(c.Schedule) {
		if runs == 0 || len(r.Found) == 0 || r.Found[0].ID == harness.Livelock {
			return
		}
		if e.Do.Takes() == 0 || r.Applied[i] == 0 || r.Applied[i] > r.Found[0].Event {
			continue
		}
		runs--
		other := *c
		other.Schedule = slices.Delete(slices.Clone(c.Schedule), i, i+1)
		report, err := other.Run(harness.Options{Story: true, EveryOperation: true, Budget: harness.QuickBudget})
		if err != nil || report.Verdict != checker.Valid {
			continue
		}
		r.Passing = &Passing{Without: e.String(), Moments: []Moment{}}
		for _, m := range report.Moments {
			r.Passing.Moments = append(r.Passing.Moments, Moment{At: m.At, Kind: m.Kind, Text: printable.Text(m.Text)})
		}
		return
	}
}
