package gotest

import (
	"go/build"
	"os"
	"path/filepath"
	"slices"

	"schism/scenarios/tool/gotool"
	"schism/sim/lazyregexp"
)

// cgoFiles returns the test files that a build constraint leaves out without cgo.
func (s *suite) cgoFiles() []string {
	with, without := build.Default, build.Default
	with.CgoEnabled = true
	without.CgoEnabled = false
	with.BuildTags = gotool.SplitTags(s.tags)
	without.BuildTags = with.BuildTags
	return slices.DeleteFunc(testFiles(s.pkg), func(name string) bool {
		before, _ := with.MatchFile(s.pkg.Dir, name)
		after, _ := without.MatchFile(s.pkg.Dir, name)
		return after || !before
	})
}

var declaration = lazyregexp.New(`(?m)^func ((?:Test|Example|Fuzz)(?:[\p{Lu}\p{Lo}\pN_][\pL\pN_]*)?)\(`)

// reportCgoTests reports the selected tests in cgoFiles, unless the binary has another version of them.
func (s *suite) reportCgoTests(built []string) {
	for _, file := range s.cgoFiles() {
		source, _ := os.ReadFile(filepath.Join(s.pkg.Dir, file))
		for _, m := range declaration.FindAllStringSubmatch(string(source), -1) {
			name := m[1]
			if name != "TestMain" && !slices.Contains(built, name) && s.selectTest(name) != nil {
				reason := "not simulated: " + file + " needs cgo"
				v := &verdict{name: name, status: notSimulated, notes: notes{reason}}
				s.applyRecords(v)
				s.record(v)
			}
		}
	}
}
