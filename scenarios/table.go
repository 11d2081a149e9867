package scenarios

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode"

	"schism/checker/textfile"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/pagename"
	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/hunt/drive"
	"schism/scenarios/internal/plans/usual"
	"schism/scenarios/tool/entrypoint"
	"schism/sim/printable"
)

// Table is a list of scenarios with distinct names. Its methods work like the functions with the same names, which use
// [All].
type Table []*Scenario

// Check returns an error if the table is empty, if a scenario was not made by [Hosting], or if its name cannot be used
// in commands, in patterns and in names of files.
func (t Table) Check() error {
	if len(t) == 0 {
		return errors.New("the table has no scenarios")
	}
	names := make(map[string]bool)
	for _, s := range t {
		switch {
		case s == nil:
			return errors.New("a scenario of the table is nil")
		case !s.Equipped():
			return fmt.Errorf("the scenario %s was not made by scenarios.Hosting", printable.Excerpt(s.Name))
		case names[s.Name]:
			return fmt.Errorf("two scenarios have the name %s", printable.Excerpt(s.Name))
		}
		if err := checkName(s.Name); err != nil {
			return err
		}
		names[s.Name] = true
	}
	return nil
}

// checkName returns an error if name cannot be the name of a scenario in a table.
func checkName(name string) error {
	special := func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("/-_.+", r)
	}
	switch {
	case name == "" || name[0] == '-' || strings.ContainsFunc(name, special):
		return fmt.Errorf("the name of a scenario: want letters, digits and any of /-_.+ after the first, not %s",
			printable.Excerpt(name))
	case name == "all" || strings.HasSuffix(name, "...") || strings.HasSuffix(name, harness.CaseExtension):
		return fmt.Errorf("the name of a scenario: %s is a pattern or a file", printable.Excerpt(name))
	}
	return nil
}

// BuiltIn reports whether t is [All].
func (t Table) BuiltIn() bool { return slices.Equal(t, All) }

// maxNamed is the greatest number of names that an error of Table.Find lists.
const maxNamed = 8

// Find returns the scenario with that name. The error suggests names that are near, or else names of the table. The
// result is the table's own scenario, and no copy; see the function [Find].
func (t Table) Find(name string) (*Scenario, error) {
	var names []string
	for _, s := range t {
		if harness.KeyOf(s) == name {
			return s, nil
		}
		names = append(names, s.Name)
	}
	var compared []string
	for _, c := range t.Comparisons() {
		if c.Name == name {
			return nil, fmt.Errorf("%s is two scenarios that run shows side by side: name %s or %s instead", name,
				c.Raft.Name, c.ZAB.Name)
		}
		compared = append(compared, c.Name)
	}
	advice := cmp.Or(printable.Suggest(name, names), printable.Suggest(name, compared))
	if _, isOfPage := pagename.Parse(name); isOfPage {
		advice = "; it exists only in a link or a saved case of the teaching page, so for other seeds or faults, use " +
			"raft/kv/calm or zab/zk/calm with --set"
	} else if advice == "" && t.BuiltIn() {
		advice = "; see schism list"
	} else if advice == "" {
		some := names[:min(len(t), maxNamed)]
		if more := len(t) - len(some); more > 0 {
			some = append(some, fmt.Sprintf("and %d more", more))
		}
		advice = "; the table has " + strings.Join(some, ", ")
	}
	return nil, unknownScenario(name, advice)
}

// unknownScenario returns the error for a name that a table lacks. The advice follows the name.
func unknownScenario(name, advice string) error {
	return &entrypoint.UnknownScenario{Name: name, Message: "unknown scenario " + printable.Excerpt(name) + advice}
}

// findOfCase is Find for the name in a case file. That name was not typed, so if it belongs to no built-in system, the
// file is of another table, and similar names would mislead.
func (t Table) findOfCase(name string) (*Scenario, error) {
	s, err := t.findWithProperty(name)
	if _, isUnknown := errors.AsType[*entrypoint.UnknownScenario](err); !isUnknown || missingProperty(err) != "" {
		return s, err
	}
	system, _, _ := strings.Cut(name, "/")
	ofSystem := func(s *Scenario) bool { return strings.HasPrefix(s.Name, system+"/") }
	if t.BuiltIn() && !slices.ContainsFunc(t, ofSystem) {
		err = unknownScenario(name, ": it is not built in; use schism in the project whose test TestSchism has it, "+
			"or SCHISM_CASE=FILE go test")
	}
	return s, err
}

// findWithProperty is Find with a better error for the case of a property. A test usually adds its property to a
// scenario by itself, so that no table has the scenario of its cases.
func (t Table) findWithProperty(name string) (*Scenario, error) {
	s, err := t.findSaved(name)
	if err == nil {
		return s, nil
	}
	for _, base := range slices.Concat(t, All) {
		if id, found := strings.CutPrefix(name, harness.WithPropertiesOf(base, "").Name+"+"); found {
			return nil, &entrypoint.UnknownScenario{Name: name, Property: id, Message: fmt.Sprintf(
				"unknown scenario %s: add the result of WithProperty to your table, or replay the case with "+
					"SCHISM_CASE=FILE go test -run TEST, where TEST has the property; %s", printable.Excerpt(name),
				afterRename)}
		}
	}
	return nil, err
}

// missingProperty returns the ID of the property if err is that of findWithProperty about one, or else "".
func missingProperty(err error) string {
	if unknown, isUnknown := errors.AsType[*entrypoint.UnknownScenario](err); isUnknown {
		return unknown.Property
	}
	return ""
}

// Must is Find for names that are known to exist. It panics if there is no such scenario. The result is no copy.
func (t Table) Must(name string) *Scenario {
	s, err := t.Find(name)
	if err != nil {
		panic("scenarios: " + err.Error())
	}
	return s
}

// Comparisons returns the comparisons of two scenarios of t.
func (t Table) Comparisons() []Comparison {
	return slices.DeleteFunc(Comparisons(), func(c Comparison) bool {
		return !slices.Contains(t, c.Raft) || !slices.Contains(t, c.ZAB)
	})
}

// ParseCase reads the text of a case of a scenario of t.
func (t Table) ParseCase(data []byte) (*Case, error) {
	return harness.ParseCase(textfile.Decode(data), t.findOfCase)
}

// ReadCase reads the case in a file. Its scenario must be one of t, a default one that t leaves out, or one of the
// teaching page.
func (t Table) ReadCase(name string) (*Case, error) { return corpus.ReadCase(name, t.findOfCase) }

// ReadCorpus reads all cases in a directory, in the order of their names. A missing directory has no cases.
func (t Table) ReadCorpus(dir string) ([]CorpusCase, error) {
	return corpus.ReadCorpus(dir, t.findOfCase)
}

// Replay checks the case in a file, or all cases in a directory, as a test; see the function [Replay].
func (t Table) Replay(tb TB, file string) {
	tb.Helper()
	replayPath(tb, file, t)
}

// WithKnown returns a copy of the table in which every scenario also has the given known findings. [Hunt], [HuntAll]
// and the subcommands hunt and ci count the runs that match one of them, and do not fail. WithKnown panics if a finding
// is not valid.
func (t Table) WithKnown(known ...KnownFinding) Table {
	table := make(Table, len(t))
	for i, s := range t {
		c := *s
		c.Known = slices.Concat(s.Known, known)
		table[i] = hosting(c, c.System)
	}
	return table
}

// findSaved is Find for the scenario of a saved case; see [drive.Lookup].
func (t Table) findSaved(name string) (*Scenario, error) {
	return drive.Lookup{Finder: t, All: t}.Find(name)
}

// Distinct returns t without the scenarios of [Usual] that would only repeat another scenario of t, because their
// cluster is too small for their partition. A single server, for example, has no link that split-2-3 could cut.
// [HuntEach] and the patterns of the command skip these scenarios by themselves. Call Distinct before [HuntAll].
func (t Table) Distinct() Table {
	return slices.DeleteFunc(slices.Clone(t), func(s *Scenario) bool { return usual.Duplicated(s, t) != nil })
}

// Try makes the trial runs of the systems in the table; see System.Trial. It writes each warning to w, once in a
// process, and returns the first error. Every hunt calls it. Mutants have no trial.
func (t Table) Try(w io.Writer) error { return drive.Try(w, t...) }
