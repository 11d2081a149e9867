package ledger

import (
	"crypto/sha256"
	"fmt"
	"time"

	"schism/scenarios"
	"schism/scenarios/tool"
)

// Task is a unit of work: seeds to run, or a failing run to shrink.
type Task struct {
	Build    string          `json:"build"`
	Scenario string          `json:"scenario"`
	Seeds    scenarios.Seeds `json:"seeds"`
	// First is set for the first task of a scenario, whose first run is repeated whatever its seed.
	First bool `json:"first,omitempty"`
	// Mutant is set if the planted bug of the scenario is expected. Its finding ends the task.
	Mutant bool `json:"mutant,omitempty"`
	// Shrink, if not empty, is the ID of the violation of the only seed.
	Shrink string `json:"shrink,omitempty"`
	// Line is the tool.Finding.Line of that violation.
	Line string `json:"line,omitempty"`
}

// Key identifies the task by its content. It can be part of a NATS subject.
func (t Task) Key() string {
	return fmt.Sprintf("%.12x", sha256.Sum256(fmt.Appendln(nil, t.Build, t.Scenario, t.Seeds, t.Shrink, t.Line)))
}

// String returns the scenario and the seeds.
func (t Task) String() string { return fmt.Sprintf("%s seeds %v", t.Scenario, t.Seeds) }

// Result is the outcome of a task.
type Result struct {
	Task     Task                  `json:"task"`
	Summary  scenarios.HuntSummary `json:"summary,omitzero"`
	Findings []tool.Finding        `json:"findings,omitempty"`
	// Spent is the real time of the runs.
	Spent time.Duration `json:"spent_ns"`
	// Object is the name under which a shrink task has stored its files.
	Object string `json:"object,omitempty"`
}

// Add adds the runs of other, which is the result of a part of the task.
func (r *Result) Add(other *Result) {
	r.Summary.Add(&other.Summary)
	r.Findings = append(r.Findings, other.Findings...)
}

// AddUnfinished adds a run that did not end, as a finding with the given ID.
func (r *Result) AddUnfinished(seed uint64, id string) {
	f := tool.Finding{Scenario: r.Task.Scenario, Seed: seed, ID: id}
	r.Add(&Result{Findings: []tool.Finding{f}, Summary: scenarios.HuntSummary{Runs: 1, FirstSeed: seed,
		Groups: []tool.FindingGroup{{Best: f, Runs: 1}}}})
}
