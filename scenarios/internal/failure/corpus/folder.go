package corpus

import (
	"errors"
	"path/filepath"
	"regexp"
	"slices"

	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/casefiles"
	"schism/scenarios/internal/cases/casetext"
)

// This file chooses the cases for which a caller answers. A test of one scenario answers only for the cases of that
// scenario, since another test may have the others. Replay, replay and ci answer for a whole folder.

// CasesIn returns the cases in dir, and those in its subdirectories whose scenario isKnown accepts. It lists the files
// with another extension apart.
func CasesIn(dir string, isKnown func(name string) bool) (files []string, misnamed []casefiles.Skipped, err error) {
	files, err = casefiles.List(dir)
	for _, other := range casefiles.ListSkipped(dir) {
		isBelow := filepath.Dir(other.File) != filepath.Clean(dir)
		switch {
		case isBelow && !slices.ContainsFunc(ScenariosOfFile(other.File), isKnown):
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

// ScenariosOfFile returns the scenario of a case. If the file is damaged, it returns those that its lines name, such as
// one for each side of a merge conflict.
func ScenariosOfFile(file string) (names []string) {
	if name := ScenarioOfFile(file); name != "" {
		return []string{name}
	}
	data, _ := casefiles.Read(file) // a file that cannot be read names no scenario
	for _, m := range scenarioLine.FindAllStringSubmatch(casetext.Plain(string(data)), -1) {
		names = append(names, m[1])
	}
	return names
}

// ScenarioOfFile returns the name of the scenario of a case, or "" if the file cannot be read.
func ScenarioOfFile(file string) (name string) {
	_, _ = ReadCase(file, func(found string) (*harness.Scenario, error) {
		name = found
		return nil, errors.ErrUnsupported // only the name is wanted
	})
	return name
}

// OnlyWithProperty returns the reason why a table without the given property cannot check a case, and the edits that
// end this.
func OnlyWithProperty(id string) string {
	return "only the Go test with the property " + id + " can replay it; add the result of WithProperty to your " +
		"table, or move the case into a subfolder"
}
