//go:build expensive

package systemtest

import (
	"strings"
	"testing"

	"schism/scenarios"
	"schism/scenarios/internal/failure/corpus"
)

// named returns a scenario with that name.
func named(name string) *scenarios.Scenario {
	s := *registers(false)
	s.Name = name
	return &s
}

// TestTableFindsItsOwnScenarios: an unknown name gets suggestions from the table, and not from another one.
func TestTableFindsItsOwnScenarios(t *testing.T) {
	table := scenarios.Table{named("mine/register"), named("mine/careless")}
	if s, err := table.Find("mine/careless"); s != table[1] || err != nil {
		t.Errorf("got %v, %v", s, err)
	}
	for name, want := range map[string]string{
		"careless":     `unknown scenario "careless"; did you mean mine/careless?`,
		"raft/kv/calm": `unknown scenario "raft/kv/calm"; the table has mine/register, mine/careless`,
	} {
		if _, err := table.Find(name); err == nil || err.Error() != want {
			t.Errorf("%s: %v, want %s", name, err, want)
		}
	}
}

// TestTableNamesSomeOfManyScenarios: the error for an unknown name stays short.
func TestTableNamesSomeOfManyScenarios(t *testing.T) {
	var table scenarios.Table
	for _, letter := range "abcdefghij" {
		table = append(table, named(string(letter)))
	}
	const want = `unknown scenario "mine"; the table has a, b, c, d, e, f, g, h, and 2 more`
	if _, err := table.Find("mine"); err == nil || err.Error() != want {
		t.Errorf("%v, want %s", err, want)
	}
}

// TestTableReadsCasesOfItsOwnScenarios: a case of a scenario that another table has is an error.
func TestTableReadsCasesOfItsOwnScenarios(t *testing.T) {
	table, dir := scenarios.Table{registers(false)}, t.TempDir()
	kept, err := scenarios.CaseOf(table[0], 7)
	if err != nil {
		t.Fatal(err)
	}
	file, err := corpus.KeepFailure(kept, dir, "register")
	if err != nil {
		t.Fatal(err)
	}
	if c, err := table.ReadCase(file); err != nil || c.Scenario != table[0] {
		t.Errorf("the case is of %v, %v", c, err)
	}
	if c, err := table.ParseCase(kept.Text()); err != nil || c.Seed != 7 {
		t.Errorf("the case is %v, %v", c, err)
	}
	if all, err := table.ReadCorpus(dir); err != nil || len(all) != 1 {
		t.Errorf("the corpus has %d cases, %v", len(all), err)
	}
	table.Replay(t, file)
	if _, err := scenarios.ReadCase(file); err == nil {
		t.Error("the built-in table has the scenario, too")
	}
	if _, err := table.ReadCorpus(builtInCases); err == nil {
		t.Errorf("the corpus of the built-in table is read: %v", err)
	}
}

// TestTableChecksItsScenarios checks the errors for invalid tables.
func TestTableChecksItsScenarios(t *testing.T) {
	if err := scenarios.Table(scenarios.All).Check(); err != nil {
		t.Error(err)
	}
	for want, table := range map[string]scenarios.Table{
		"no scenarios":           {},
		"is nil":                 {nil},
		"scenarios.Hosting":      {{Name: "mine/register"}},
		"two scenarios":          {named("mine"), named("mine")},
		`not "my register"`:      {named("my register")},
		`not "-mine"`:            {named("-mine")},
		`not ""`:                 {named("")},
		`"all" is a pattern`:     {named("all")},
		`"x.txtar" is a pattern`: {named("x.txtar")},
		`"x..." is a pattern`:    {named("x...")},
	} {
		if err := table.Check(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want an error with %s", err, want)
		}
	}
}

// TestComparisonsAreOfScenariosOfTheTable: two protocols are compared only if the table has both.
func TestComparisonsAreOfScenariosOfTheTable(t *testing.T) {
	var both scenarios.Table
	for _, name := range []string{"raft/kv/calm", "zab/zk/calm", "raft/kv/ring"} {
		both = append(both, scenarios.Must(name))
	}
	if all := both.Comparisons(); len(all) != 1 || all[0].Name != "compare/calm" {
		t.Errorf("got %v", all)
	}
	if got, want := len(scenarios.Table(scenarios.All).Comparisons()), len(scenarios.Comparisons()); got != want {
		t.Errorf("%d comparisons, want %d", got, want)
	}
}
