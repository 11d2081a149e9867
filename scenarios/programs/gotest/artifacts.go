package gotest

import (
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"schism/scenarios/programs/internal/guest/wire"
	"schism/scenarios/tool/wholefile"
	"schism/sim/printable"
)

// A log is long if it has more than longLog lines. Its report then has about the last shownLines.
const longLog, shownLines = 200, 100

// logName is the name of the whole log in the folder of a report.
const logName = "log.txt"

// print prints the result of a top-level test. A failure is of little use without the files that its run has written,
// and those exist only in the simulation, so it saves them. Without -v and -json it also saves a long log, and prints
// only the end of that.
func (s *suite) print(v *verdict) {
	if v.status <= known || !v.hasReport() {
		s.out.test(v)
		return
	}
	entries := compose(v)
	files, lost := writtenFiles(v)
	written := slices.Sorted(maps.Keys(files))
	shown := entries
	if !s.verbose && !s.json {
		shown = abridge(v, entries)
	}
	if len(shown) < len(entries) {
		files[logName] = wholeLog(entries)
	}
	if len(files) == 0 {
		s.out.entries(v, entries)
		return
	}
	n := &v.reporter().notes
	dir, err := s.saveFolder(wholefile.Stem(v.name), files)
	if err != nil {
		n.add("files", "the files of the run could not be saved: %v", err)
		s.out.entries(v, entries)
		return
	}
	if leftOut := len(entries) - len(shown); leftOut > 0 {
		log := filepath.Join(dir, logName)
		n.add("log", "%s left out; all are in %s", printable.Count(leftOut, "earlier line"), log)
	}
	n.addFiles(dir, written, lost)
	s.out.entries(v, shown)
}

// reporter returns the first verdict from v down whose notes are printed. v must have a report.
func (v *verdict) reporter() *verdict {
	if len(v.notes) > 0 && !v.repeats {
		return v
	}
	return v.subtests[slices.IndexFunc(v.subtests, (*verdict).hasReport)].reporter()
}

// writtenFiles returns the files of the run with the most serious result of v, by their names in the saved folder. lost
// counts those that were too large.
func writtenFiles(v *verdict) (files map[string]string, lost int) {
	files = map[string]string{}
	f := v.worst()
	if f == nil || !v.status.isFailure() {
		return files, 0
	}
	for _, file := range f.run.Files {
		switch {
		case int64(len(file.Content)) < file.Size:
			lost++
		case !strings.HasPrefix(file.Content, stubPrefix):
			files[path.Join("files", file.Path)] = file.Content
		}
	}
	return files, lost
}

func (n *notes) addFiles(dir string, names []string, lost int) {
	var text string
	switch len(names) {
	case 0:
		return
	case 1:
		text = "the run wrote " + filepath.Join(dir, names[0])
	default:
		text = fmt.Sprintf("the run wrote %d files, which are below %s", len(names), filepath.Join(dir, "files"))
	}
	if lost > 0 {
		text += fmt.Sprintf("; %d more did not fit into %d MiB", lost, wire.MaxFileBytes>>20)
	}
	n.add("files", "%s", printable.Text(text))
}

// abridge returns the entries without the early lines of each long log. A test's own log and its direct output count
// apart, since the report prints them apart. The first message from the line of a failure always stays.
func abridge(top *verdict, entries []entry) (kept []entry) {
	type log struct {
		test     string
		isDirect bool
	}
	logOf := func(e entry) log {
		if !strings.HasPrefix(e.text, indent) {
			return log{isDirect: true}
		}
		return log{test: e.test}
	}
	sizes := map[log]int{}
	for _, e := range entries {
		if e.action == output {
			sizes[logOf(e)]++
		}
	}
	verdicts := top.byName()
	hasFailure := map[string]bool{}
	passed := map[log]int{}
	for _, e := range entries {
		l := logOf(e)
		if e.action == output {
			passed[l]++
		}
		isFailure := !hasFailure[e.test] && verdicts[e.test].failsWith(e.text)
		hasFailure[e.test] = hasFailure[e.test] || isFailure
		if e.action != output || sizes[l] <= longLog || sizes[l]-passed[l] < shownLines || isFailure {
			kept = append(kept, e)
		}
	}
	return kept
}

// failsWith reports whether a line of the log comes from the line of the shown failure of v, which may be nil.
func (v *verdict) failsWith(line string) bool {
	return v != nil && v.shown != nil && strings.HasPrefix(line, indent+v.shown.location.place+": ")
}

// wholeLog returns the entries as go test -v prints them.
func wholeLog(entries []entry) string {
	var b strings.Builder
	for _, e := range entries {
		b.WriteString(e.line() + "\n")
	}
	return b.String()
}
