package recording

import (
	"slices"
	"strings"

	"schism/checker/reference"
	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/explain"
	"schism/sim/printable"
)

// Explanation holds the parts of a [Recording] that explain its first violation.
type Explanation struct {
	// Headline says in a sentence what has happened.
	Headline string `json:"headline,omitempty"`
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
	Without string `json:"without"`
	// Instead is the fault that the run has in the place of that line, or "". Text is a sentence about the run.
	Instead string   `json:"instead,omitempty"`
	Text    string   `json:"text"`
	Moments []Moment `json:"moments"`
}

// Report returns the recording of a case for a report: with the logs of programs, a legend, and the causes of its
// violation, if it has one.
func Report(c *harness.Case, o harness.Options) (*Recording, error) {
	if o.PastViolations {
		c = harness.Continuing(c)
	}
	o.Attachments = true
	recorder, err := run(c, o)
	if err != nil {
		return nil, err
	}
	r := &recorder.film
	if o.PastViolations { // the text of a case must repeat its run without any option
		included := *c
		included.Scenario = harness.PastViolations(c.Scenario)
		harness.ExpectAnew(&included)
		r.Case = string(included.Text())
	}
	if err := r.addCauses(c); err != nil {
		return nil, err
	}

	// The narrator selects its examples while the run is made, so the shorter timeline needs a run of its own.
	if len(r.Needed) == 0 {
		told, err := c.Run(harness.Options{Story: true, Repeats: true, Budget: o.Budget, MaxEvents: o.MaxEvents,
			Outside: o.Outside})
		if err != nil {
			return nil, err
		}
		r.Timeline = recorder.moments(told)
	}

	const sample = 500 // the first texts of a run have all kinds of abbreviations
	texts := slices.Concat(r.Schedule, r.Words[:min(len(r.Words), sample)])
	for _, line := range r.Needed {
		texts = append(texts, line.Text)
	}
	r.Legend = c.Scenario.System.Protocol.Legend(strings.Join(texts, "\n"))
	return r, nil
}

// addCauses explains the first violation of the run of c, if there is one.
func (r *Recording) addCauses(c *harness.Case) error {
	switch {
	case len(r.Found) == 0 || !c.Scenario.Equipped():
	case c.Needed != nil && c.Digest.String() == r.Digest:
		r.Explain(c.Needed)
	default:
		_, needed, err := c.Explain()
		if err != nil {
			return err
		}
		r.Explain(needed)
	}
	return nil
}

// Explain adds the events that the violation needed, which [harness.Case.Explain] returned.
func (r *Recording) Explain(needed *harness.Slice) {
	r.Headline = printable.Text(needed.Headline)
	for _, step := range needed.Cause {
		text := printable.Text(step.Text)
		r.Cause = append(r.Cause, Cause{Event: step.Seq, At: step.At, Text: text, Fault: step.Fault})
	}
	r.setPassing(needed.Passing)
	r.Needed, r.Loop, r.Summary = causesOf(needed.Lines), causesOf(needed.Loop), needed.Summary()
}

// causesOf returns the lines of a slice with the texts that the terminal shows.
func causesOf(lines []harness.SliceLine) []Cause {
	causes := []Cause{}
	for _, l := range lines {
		text := printable.Text(l.Who() + "  " + l.Words() + l.Extent())
		causes = append(causes, Cause{Event: l.Seq, At: l.At, Text: text, Steps: l.Steps})
	}
	return causes
}

// Compare sets r.Passing if the case of r passes with a change to one of the last faults before its violation. For a
// shrunk case, Explain has done that already.
func (r *Recording) Compare(c *harness.Case) {
	isShrunk := c.Guard != nil && c.Guard.Original != nil
	if len(r.Found) == 0 || isShrunk && r.Headline != "" {
		return
	}
	if c.Settled != nil && c.Settled.Digest.String() == r.Digest {
		r.setPassing(explain.Passing(c, c.Settled))
	} else if report, err := c.Run(harness.Options{Budget: harness.QuickBudget}); err == nil {
		r.setPassing(explain.Passing(c, report))
	}
}

// setPassing sets r.Passing, unless run is nil.
func (r *Recording) setPassing(run *harness.PassingRun) {
	if run == nil {
		return
	}
	r.Passing = &Passing{Without: run.Without, Instead: run.Instead, Text: printable.Text(run.Text),
		Moments: []Moment{}}
	for _, m := range run.Moments {
		r.Passing.Moments = append(r.Passing.Moments, Moment{At: m.At, Kind: m.Kind, Text: printable.Text(m.Text)})
	}
}
