package result

import (
	"encoding/json"

	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/faults/ranges"
)

// resultJSON is the JSON form of a result. It leaves out the figures, which the object of hunt --json has as numbers.
type resultJSON struct {
	Sentence   string        `json:"sentence"`
	Remarks    []string      `json:"remarks,omitempty"`
	Findings   []findingJSON `json:"findings"`
	NotShrunk  []Rest        `json:"not_shrunk,omitempty"`
	Guarantees *Table        `json:"guarantees,omitempty"`
	Sweeps     []sweepJSON   `json:"sweeps,omitempty"`
	Notices    []string      `json:"notices,omitempty"`
	NotTested  []string      `json:"not_tested,omitempty"`
}

// sweepJSON is the JSON form of a sweep.
type sweepJSON struct {
	Scenario string `json:"scenario,omitempty"`
	Claim    string `json:"sentence"`
	ranges.Counts
	Table *ranges.Table `json:"table"`
}

// findingJSON is the JSON form of a finding. Scenario, Seed and the fields after them describe its example.
type findingJSON struct {
	Status string `json:"status"`
	Kind
	// OtherKinds lists the violations that other runs of the finding have.
	OtherKinds []Kind   `json:"other_violations,omitempty"`
	Headline   string   `json:"headline,omitempty"`
	Runs       int      `json:"runs"`
	Scenarios  []string `json:"scenarios"`
	Scenario   string   `json:"scenario"`
	// Seed is text, since many readers of JSON round numbers beyond 2^53.
	Seed *uint64 `json:"seed_text,string,omitempty"`
	// Without is the value of the flag --without that the seed needs.
	Without string `json:"without,omitempty"`
	// IsOfVariant is set if only a variant of a regression case fails.
	IsOfVariant bool `json:"only_variant,omitempty"`
	// Needs is absent if the example was not shrunk to the end, and empty if it needs no fault.
	Needs   []string `json:"needs,omitzero"`
	Command string   `json:"command,omitempty"`
	Case    string   `json:"case,omitempty"`
	Page    string   `json:"page,omitempty"`
}

// JSON returns the result as a JSON object.
func (r *Result) JSON() json.RawMessage {
	findings, rests := r.Findings()
	object := resultJSON{Sentence: r.Sentence(), Findings: []findingJSON{}, NotShrunk: rests, Guarantees: r.Guarantees,
		Notices: r.Notices, NotTested: r.notTested(), Remarks: r.remarks()}
	for i := range r.Sweeps {
		s := &r.Sweeps[i]
		object.Sweeps = append(object.Sweeps, sweepJSON{s.Scenario, s.Table.Claim()[0], s.Table.Counts(), &s.Table})
	}
	for _, f := range findings {
		j := findingJSON{Status: f.Status.String(), Kind: f.Kind, Headline: f.Headline, Runs: runsOf(f.Members),
			Scenarios: f.scenarios(), Scenario: f.Check.Scenario, Command: f.Command, Case: f.Case, Page: f.Page}
		j.OtherKinds = f.otherKinds()
		j.IsOfVariant = f.IsOfVariant
		if f.HasSeed {
			j.Seed = &f.Seed
			j.Without = classify.Kinds(f.Omitted).Words()
		}
		if f.Shrunk != nil && !f.Shrunk.IsAborted {
			j.Needs = f.Shrunk.Needs.names()
		}
		object.Findings = append(object.Findings, j)
	}
	data, _ := json.Marshal(object) // texts and integers always have an encoding
	return data
}
