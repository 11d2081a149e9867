package scenarios

import (
	"strings"
	"sync"

	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/plans/usual"
)

// This file warns of the cases that perhaps no test runs. It cannot fail a test for them, since a later one may have
// their scenario. Only [Replay] answers for a whole folder.

// scenarioNames has a key for each scenario that this process has made so far. It only keeps a package with several
// systems from warning of each other's cases.
var scenarioNames sync.Map

// noteName adds the name of s to scenarioNames, and returns s.
func noteName(s *Scenario) *Scenario {
	scenarioNames.Store(withoutProperty(s.Name), true)
	return s
}

func withoutProperty(name string) string {
	base, _, _ := strings.Cut(name, "+")
	return base
}

// warnOfStrays names the cases in subdirectories, and those of the files whose scenario is unknown, as after a rename.
func (h *testHunt) warnOfStrays(files []string, table Table) {
	for _, file := range CaseFilesBelow(CasesDir) {
		warnOfCase(file, "is in a subdirectory, so a test runs it only if it passes that directory to Replay")
	}

	for _, s := range table {
		noteName(s) // a copy may have got another name
	}
	for _, file := range files {
		name := withoutProperty(scenarioOfFile(file))
		if _, isMade := scenarioNames.Load(name); isMade || name == "" {
			continue
		}
		_, err := Table(All).findSaved(name)
		isLeftOut := h.table != nil && usual.LeftOut(name, table) != nil // warnOfLeftOut has named it
		if err != nil && !isLeftOut {
			warnOfCase(file, "is of "+name+`, which no test has had so far; after a rename, edit its line "scenario"`)
		}
	}
}

// warnOfLeftOut names the cases of the default scenarios that a table lacks.
func warnOfLeftOut(table Table) {
	files, _ := CaseFiles(CasesDir) // without the directory, nothing was saved
	for _, file := range files {
		name := scenarioOfFile(file)
		if _, err := table.Find(name); err != nil && usual.LeftOut(name, table) != nil {
			warnOfCase(file, "is of "+name+", which a HuntEach leaves out; Table.Replay and ci check it")
		}
	}
}

// scenarioOfFile returns the name of the scenario of a case, or "" if the file cannot be read. guardFile reports that.
func scenarioOfFile(file string) (name string) {
	_, _ = corpus.ReadCase(file, func(found string) (*Scenario, error) {
		name = found
		return nil, errOtherScenario
	})
	return name
}
