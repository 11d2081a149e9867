package harness

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"

	"schism/scenarios/internal/cases/casetext"
	"schism/sim/printable"
)

// archivedFile is one file of an archive.
type archivedFile struct {
	text string
	// before is the number of lines before the file in the archive.
	before int
}

// inPlace returns the text after as many empty lines as there are lines before it. So the line numbers in the errors of
// a parser are those of the whole archive.
func (f archivedFile) inPlace() string { return strings.Repeat("\n", f.before) + f.text }

// archive maps names to the files of an archive that have not been read yet.
type archive map[string]archivedFile

// caseFiles lists the names of all files that Case.Text writes.
var caseFiles = []string{fileCase, fileWorkload, fileSchedule, filePins, fileStory, fileFailure,
	originalDir + fileCase, originalDir + fileWorkload, originalDir + fileSchedule, originalDir + filePins,
	fileInterruptions, originalDir + fileInterruptions, fileStatements, originalDir + fileStatements,
	fileWaits, originalDir + fileWaits}

// take removes a file and returns it. A missing file is empty.
func (a archive) take(name string) archivedFile {
	f := a[name]
	delete(a, name)
	return f
}

// hasAny reports whether a has a file with one of the names.
func (a archive) hasAny(names ...string) bool {
	return slices.ContainsFunc(names, func(name string) bool { _, ok := a[name]; return ok })
}

// names returns the sorted names of the files.
func (a archive) names() []string { return slices.Sorted(maps.Keys(a)) }

// checkNames returns an error for a file whose name is a misspelling of a missing input. Other additional files, such
// as notes, are allowed.
func (a archive) checkNames() error {
	missing := slices.DeleteFunc([]string{fileCase, fileWorkload, fileSchedule, filePins, fileInterruptions},
		func(name string) bool { return a.hasAny(name) })
	for _, name := range a.names() {
		if len(name) < len("pin") || strings.ContainsAny(name, "./") || slices.Contains(caseFiles, name) {
			continue
		}
		if near := printable.Suggest(name, missing); near != "" {
			return fmt.Errorf("case: line %d: unknown file %s%s", a[name].before, printable.Excerpt(name), near)
		}
	}
	return nil
}

// archived returns the files of an archive by name.
func archived(data []byte) (files archive, err error) {
	a, err := casetext.Parse(data, respellMarker)
	if err != nil {
		return nil, fmt.Errorf("case: %w", err)
	}
	files = make(archive)
	line := bytes.Count(a.Comment, []byte("\n"))
	for _, f := range a.Files {
		line++ // the line with the name
		if _, twice := files[f.Name]; twice {
			return nil, fmt.Errorf("case: line %d: a second file %s", line, printable.Excerpt(f.Name))
		}
		files[f.Name] = archivedFile{string(f.Data), line}
		line += bytes.Count(f.Data, []byte("\n"))
	}
	return files, nil
}

// respellMarker returns the line that begins one of the files of a case, such as "-- schedule --", if line means that.
// Otherwise it returns line.
func respellMarker(line string) string {
	if !strings.HasPrefix(strings.TrimSpace(line), "--") {
		return line
	}
	words := strings.Fields(line)
	if len(words) != 3 || words[0] != "--" || words[2] != "--" {
		return line
	}
	for _, name := range caseFiles {
		if strings.EqualFold(name, words[1]) {
			return "-- " + name + " --"
		}
	}
	return line
}
