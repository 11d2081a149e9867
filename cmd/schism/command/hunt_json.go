package command

import (
	"encoding/json"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/tool"
)

// huntJSON is the JSON object that hunt --json prints.
type huntJSON struct {
	Runs         int               `json:"runs"`
	Violations   int               `json:"violations"`
	MutantsFound int               `json:"mutants_found"`
	Unknown      int               `json:"unknown"`
	Events       uint64            `json:"events"`
	VirtualS     float64           `json:"virtual_s"`
	WallS        float64           `json:"wall_s"`
	Verdict      string            `json:"verdict"`
	Interrupted  bool              `json:"interrupted"`
	First        *tool.Finding     `json:"first,omitempty"` // the first violation
	Findings     []tool.Finding    `json:"findings"`
	Missed       []string          `json:"missed"`
	Unreached    []string          `json:"unreached_marks"`
	Pending      []string          `json:"not_found_yet"` // mutants that had too few runs to count as missed
	Known        int               `json:"known"`
	NeverFired   []string          `json:"never_fired"`
	Notices      []string          `json:"notices,omitempty"`
	ChecksOff    []string          `json:"checks_off,omitempty"`
	Coverage     *harness.Coverage `json:"coverage,omitempty"`

	Operations scenarios.Operations `json:"operations"`
	Activity   tool.Activity        `json:"activity,omitzero"`
	Code       *tool.CodeCoverage   `json:"code,omitempty"`
	Vacuous    []string             `json:"vacuous"` // scenarios whose runs prove nothing
	// Obligations holds the sums over all scenarios, Slow the kinds that exceed their baseline in one.
	Obligations []checker.Obligations  `json:"obligations"`
	Slow        []tool.ObligationTally `json:"slow"`
	// Best holds the shortest run of each violation.
	Best []tool.FindingGroup `json:"best"`
	// Audits counts the histories that porcupine has confirmed.
	Audits harness.Audits `json:"porcupine,omitzero"`
	// WriteGaps holds HuntSummary.WriteGaps for each scenario of an experiment.
	WriteGaps map[string]any `json:"write_gaps,omitempty"`
	// End is the reason for which the hunt has ended.
	End string `json:"end"`
	// Result is the JSON form of the result. New lists belong there, and need no field of their own.
	Result json.RawMessage `json:"result,omitempty"`
	Shard  *shardJSON      `json:"shard,omitempty"`
}

// huntObject returns the object for a report and its result.
func huntObject(r *scenarios.HuntReport, result *scenarios.Result) *huntJSON {
	vacuous := []string{}
	for _, t := range r.Tallies {
		if t.Vacuous() {
			vacuous = append(vacuous, harness.KeyOf(t.Scenario))
		}
	}
	gaps := map[string]any{}
	for i := range r.Summaries {
		if s := &r.Summaries[i]; s.WriteGaps.Runs > 0 {
			gaps[s.Scenario] = s.WriteGaps
		}
	}
	return &huntJSON{
		Operations: r.Operations, Activity: r.Activity, Audits: r.Audits, Code: r.Code, Vacuous: vacuous,
		Runs: r.Runs, Violations: r.Violations, MutantsFound: r.Mutants, Unknown: r.Unknown,
		Events: r.Events, VirtualS: r.Virtual.Seconds(), WallS: r.Wall.Seconds(),
		Verdict: result.VerdictWord(), Interrupted: r.Interrupted, End: result.End.String(), First: r.First(),
		Findings:   append([]tool.Finding{}, r.Findings...),
		Missed:     append([]string{}, r.Missed...),
		Pending:    append([]string{}, r.Pending...),
		Unreached:  append([]string{}, r.Unreached...),
		Coverage:   r.Coverage,
		ChecksOff:  r.ChecksOff,
		Known:      r.Known,
		NeverFired: append([]string{}, r.NeverFired...), Notices: r.Notices,

		Obligations: sumObligations(r),
		Slow:        append([]tool.ObligationTally{}, r.Slow()...),
		Best:        append([]tool.FindingGroup{}, r.Groups()...),
		WriteGaps:   gaps,
		Result:      result.JSON(),
	}
}
