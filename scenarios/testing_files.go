package scenarios

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"schism/scenarios/internal/cases/casefiles"
	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/process/checkout"
)

// This file chooses the cases for which a caller answers. A test of one scenario answers only for the cases of that
// scenario, since another test may have the others. Replay, replay and ci answer for a whole folder.

// caseDirs returns the folders in which a test looks for cases: [CasesDir], and that folder of its package if the test
// has changed its directory.
func caseDirs() []string {
	ofPackage := filepath.Join(checkout.StartDir(), CasesDir)
	start, err := os.Stat(ofPackage)
	if current, _ := os.Stat(CasesDir); err != nil || current != nil && os.SameFile(start, current) {
		return []string{CasesDir}
	}
	return []string{ofPackage, CasesDir}
}

// CasesOf returns the cases in dir, and those of the scenarios of t in its subdirectories, which may also hold the
// cases of other tables. It lists the files with another extension apart. CasesOf is exported for schism's own packages
// only.
func CasesOf(t Table, dir string) (files []string, misnamed []SkippedCase, err error) {
	return casesIn(dir, func(name string) bool {
		_, err := t.findSaved(name)
		return err == nil
	})
}

// casesIn is [CasesOf] for the scenarios whose names isKnown accepts.
func casesIn(dir string, isKnown func(name string) bool) (files []string, misnamed []SkippedCase, err error) {
	files, err = CaseFiles(dir)
	for _, other := range casefiles.ListSkipped(dir) {
		isBelow := filepath.Dir(other.File) != filepath.Clean(dir)
		switch {
		case isBelow && !slices.ContainsFunc(scenariosOfFile(other.File), isKnown):
		case other.Reason == casefiles.InSubdirectory:
			files = append(files, other.File)
		default:
			misnamed = append(misnamed, other)
		}
	}
	return files, misnamed, err
}

// scenarioLine matches the line of a case that names its scenario.
var scenarioLine = regexp.MustCompile(`(?m)^scenario[ \t]+(\S+)`)

// scenariosOfFile returns the scenario of a case. If the file is damaged, it returns those that its lines name, such as
// one for each side of a merge conflict.
func scenariosOfFile(file string) (names []string) {
	if name := scenarioOfFile(file); name != "" {
		return []string{name}
	}
	data, _ := os.ReadFile(file) // a file that cannot be read names no scenario
	for _, m := range scenarioLine.FindAllStringSubmatch(casefiles.Text(data), -1) {
		names = append(names, m[1])
	}
	return names
}

// scenarioOfFile returns the name of the scenario of a case, or "" if the file cannot be read.
func scenarioOfFile(file string) (name string) {
	_, _ = corpus.ReadCase(file, func(found string) (*Scenario, error) {
		name = found
		return nil, errOtherScenario
	})
	return name
}
