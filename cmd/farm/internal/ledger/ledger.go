// Package ledger holds the state of a distributed hunt: it divides the seeds into tasks, and counts the result of each
// task once. It does no I/O.
package ledger

import (
	"fmt"
	"slices"
	"time"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/tool"
)

// Ledger is the state of a hunt. It is stored as a whole, and its size does not grow with the number of runs.
//
//  1. Each planned seed of a scenario is either counted in its summary or in exactly one open task. Only the seeds
//     after the finding of an expected mutant are in neither.
//  2. A result counts only if its task is open, and closes it. So a repeat never counts, however late it is.
//  3. Each new violation of a scenario has either a case or an open shrink task.
type Ledger struct {
	Build         string          `json:"build"`
	Seeds         scenarios.Seeds `json:"seeds"`
	ExpectMutants bool            `json:"expect_mutants"`
	Accounts      []*Account      `json:"accounts"`
	// SweepsOneSeed is that of [scenarios.HuntOptions].
	SweepsOneSeed bool `json:"sweeps_one_seed,omitempty"`
	// Open holds the tasks that have no result yet, by key.
	Open  map[string]Task `json:"open"`
	Cases []Case          `json:"cases"`

	// Elapsed is the real time for which the hunt has been served.
	Elapsed time.Duration `json:"elapsed_ns"`
	// Rate, in runs a second, and Workers describe the hunt at the time Updated.
	Rate    float64   `json:"rate"`
	Workers []Worker  `json:"workers"`
	Updated time.Time `json:"updated"`
}

// Account is the state of one scenario.
type Account struct {
	Summary scenarios.HuntSummary `json:"summary"`
	Weight  int                   `json:"weight"`
	// Mutant is set if the hunt expects the planted bug of the scenario.
	Mutant bool `json:"mutant,omitempty"`
	// IsSwept is set if each seed of the scenario has many runs. Swept then counts the finished seeds.
	IsSwept bool `json:"is_swept,omitempty"`
	Swept   int  `json:"swept,omitempty"`
	// Planned is the number of seeds that were put into tasks, and Spent the real time of the counted runs.
	Planned int           `json:"planned"`
	Spent   time.Duration `json:"spent_ns"`
}

// Case names the object with the shrunk case and the reports of a finding.
type Case struct {
	Finding tool.Finding `json:"finding"`
	Object  string       `json:"object"`
}

// Worker is a process that runs up to Slots tasks at once.
type Worker struct {
	Name  string `json:"name"`
	Slots int    `json:"slots"`
}

// New returns the ledger of a hunt that has not begun.
func New(build string, chosen []*scenarios.Scenario, seeds scenarios.Seeds, expectMutants bool) *Ledger {
	l := &Ledger{Build: build, Seeds: seeds, ExpectMutants: expectMutants, Open: make(map[string]Task)}
	for _, s := range chosen {
		l.Accounts = append(l.Accounts, &Account{Summary: scenarios.HuntSummary{Scenario: s.Name},
			Weight: max(1, s.Weight), Mutant: expectMutants && s.Mutant(), IsSwept: harness.IsSwept(s)})
	}
	return l
}

// Difference names a property in which the hunt of l differs from that of other. It returns "" if there is none.
func (l *Ledger) Difference(other *Ledger) string {
	same := func(a, b *Account) bool { return a.Summary.Scenario == b.Summary.Scenario && a.Mutant == b.Mutant }
	switch {
	case l.Build != other.Build:
		return fmt.Sprintf("the build %s, not %s", l.Build, other.Build)
	case l.Seeds != other.Seeds:
		return fmt.Sprintf("the seeds %v, not %v", l.Seeds, other.Seeds)
	case !slices.EqualFunc(l.Accounts, other.Accounts, same):
		return "other scenarios"
	case l.SweepsOneSeed != other.SweepsOneSeed:
		return "other seeds for its sweeps"
	}
	return ""
}

// IsEarlierResultOf reports whether l is complete, and is the same hunt as other apart from its build.
func (l *Ledger) IsEarlierResultOf(other *Ledger) bool {
	rebuilt := *l
	rebuilt.Build = other.Build
	_, left := l.Progress()
	return left == 0 && len(l.Open) == 0 && rebuilt.Difference(other) == ""
}

// Count adds a result if its task is open, and reports whether it was. It opens a shrink task for each violation,
// subkind or place that is new in the scenario.
func (l *Ledger) Count(r *Result) bool {
	key := r.Task.Key()
	t, open := l.Open[key]
	if !open {
		return false
	}
	delete(l.Open, key)
	if t.Shrink != "" {
		f := tool.Finding{Scenario: t.Scenario, Seed: t.Seeds.First, ID: t.Shrink, Line: t.Line}
		l.Cases = append(l.Cases, Case{f, r.Object})
		return true
	}
	a := l.Accounts[slices.IndexFunc(l.Accounts, func(a *Account) bool { return a.Summary.Scenario == t.Scenario })]
	for _, g := range r.Summary.Groups {
		f := g.Best
		isAlike := func(old tool.Finding) bool {
			return fails(old) && old.ID == f.ID && old.Subkind == f.Subkind && old.Place == f.Place
		}
		if fails(f) && !a.has(isAlike) {
			l.open(Task{Scenario: t.Scenario, Seeds: scenarios.Seeds{First: f.Seed, Last: f.Seed}, Shrink: f.ID,
				Line: f.Line})
		}
	}
	a.Summary.Add(&r.Summary)
	if a.IsSwept {
		a.Swept += t.Seeds.Count()
		tool.FoldSweeps(&a.Summary)
	}
	a.Spent += r.Spent
	return true
}

func (l *Ledger) open(t Task) {
	t.Build = l.Build
	l.Open[t.Key()] = t
}

// fails reports whether f is an unexpected violation.
func fails(f tool.Finding) bool { return !f.Expected && !f.Known && !f.Unknown() }

// has reports whether the scenario has a group of findings that matches.
func (a *Account) has(matches func(tool.Finding) bool) bool {
	return slices.ContainsFunc(a.Summary.Groups, func(g tool.FindingGroup) bool { return matches(g.Best) })
}

// unplanned returns the number of seeds of a scenario that still need a task.
func (l *Ledger) unplanned(a *Account) int {
	switch {
	case a.has(func(f tool.Finding) bool { return f.Expected }) || a.Summary.Refusal != "":
		return 0
	case a.IsSwept && l.SweepsOneSeed:
		return 1 - a.Planned
	}
	return l.Seeds.Count() - a.Planned
}

// done returns the number of the seeds that are counted.
func (a *Account) done() int {
	if a.IsSwept {
		return a.Swept
	}
	return a.Summary.Runs
}

// HasSweeps reports whether some seeds have many runs.
func (l *Ledger) HasSweeps() bool {
	return slices.ContainsFunc(l.Accounts, func(a *Account) bool { return a.IsSwept })
}

// Progress returns the number of seeds that are counted, and the number that remain at most.
func (l *Ledger) Progress() (done, left int) {
	for _, a := range l.Accounts {
		done += a.done()
		left += l.unplanned(a)
	}
	for _, t := range l.Open {
		if t.Shrink == "" {
			left += t.Seeds.Count()
		}
	}
	return done, left
}

// Slots returns the number of tasks that the workers can run at once.
func (l *Ledger) Slots() (n int) {
	for _, w := range l.Workers {
		n += w.Slots
	}
	return n
}

// Report returns the report of the counted runs. If findings is nil, it lists only the best ones.
func (l *Ledger) Report(table scenarios.Table, findings []tool.Finding) (*scenarios.HuntReport, error) {
	var chosen []*scenarios.Scenario
	var parts []scenarios.HuntSummary
	for _, a := range l.Accounts {
		s, err := table.Find(a.Summary.Scenario)
		if err != nil {
			return nil, fmt.Errorf("the hunt belongs to another program: %w", err)
		}
		chosen, parts = append(chosen, s), append(parts, a.Summary)
	}
	_, left := l.Progress()
	r := tool.MergeHunts(chosen, parts,
		tool.MergeOptions{ExpectMutants: l.ExpectMutants, Interrupted: left > 0, Findings: findings})
	r.Wall = l.Elapsed
	return r, nil
}
