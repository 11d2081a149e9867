package sites

import (
	"path"
	"regexp"
	"slices"
)

// maxBelow bounds the number of functions that [Source.Below] returns. A common name such as Close would otherwise lead
// through all dependencies.
const maxBelow = 200

var importedPath = regexp.MustCompile(`"([^"]+)"`)

// Below returns the lines of the other functions that a function may call, directly or not, the nearest first.
//
// Without types, a function counts as called if its name occurs in the caller, and it belongs to the caller's package
// or to one that this imports. So the result has too many methods, and lacks callbacks from other packages.
func (s *Source) Below(function string) (lines []Line) {
	seen := map[string]bool{function: true}
	for callers := [][]Line{s.Function(function)}; len(callers) > 0; callers = callers[1:] {
		first := len(lines)
		for _, line := range s.mentionedIn(callers[0]) {
			isNew := !seen[line.Function] && len(seen) <= maxBelow
			continues := len(lines) > first && lines[len(lines)-1].Function == line.Function
			if isNew {
				seen[line.Function] = true
				callers = append(callers, nil)
			}
			if isNew || continues {
				lines = append(lines, line)
				callers[len(callers)-1] = append(callers[len(callers)-1], line)
			}
		}
	}
	return lines
}

// mentionedIn returns the lines of the functions whose names occur in the lines of a function.
func (s *Source) mentionedIn(caller []Line) []Line {
	if len(caller) == 0 {
		return nil
	}
	names := map[string]bool{}
	for _, line := range caller {
		for _, token := range tokensOf(line.Statement) {
			names[token] = true
		}
	}

	own := s.importPath(path.Dir(caller[0].File))
	packages := []string{own}
	for _, line := range filter(s.linesOf(own), func(l Line) bool { return l.isImport }) {
		for _, m := range importedPath.FindAllStringSubmatch(line.Statement, -1) {
			if !slices.Contains(packages, m[1]) {
				packages = append(packages, m[1])
			}
		}
	}
	return s.linesWhere(packages, func(l Line) bool { return names[l.ShortName()] && path.Ext(l.Function) != ".go" })
}
