package main

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"
)

// eachFile calls visit for the files of all modules whose names end with suffix, outside of testdata.
func eachFile(t *testing.T, suffix string, visit func(name, text string)) {
	repository := os.DirFS("../..")
	err := fs.WalkDir(repository, ".", func(name string, e fs.DirEntry, err error) error {
		switch {
		case err != nil || name == ".":
			return err
		case e.IsDir() && (e.Name() == "testdata" || e.Name() == "node_modules" || e.Name()[0] == '.'):
			return fs.SkipDir
		case !strings.HasSuffix(name, suffix):
			return nil
		}
		text, err := fs.ReadFile(repository, name)
		visit(name, string(text))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// TestEachTestBelongsToAStage checks the conventions by which .ci/run finds the tests.
func TestEachTestBelongsToAStage(t *testing.T) {
	constraint := regexp.MustCompile(`\A//go:build (.*)`)
	allowed := regexp.MustCompile(`^(//go:build )?((expensive|nightly|linux|unix|amd64|cgo|!?raft_v3\.6|` +
		`\(amd64 \|\| arm64\))( && |$))*$`)
	test := regexp.MustCompile(`(?m)^(func Test\w+\(\w+ \*testing\.T\)|func Fuzz|var _ = Test)`)

	hasQuickTest := map[string]bool{}
	eachFile(t, "_test.go", func(name, text string) {
		tags := constraint.FindString(text)
		isExpensive := strings.Contains(tags, "expensive")
		isNightly := strings.Contains(tags, "nightly")
		switch {
		case !allowed.MatchString(tags), isNightly && !isExpensive:
			t.Errorf("%s: %s is none of the three tiers", name, tags)
		case isNightly != strings.HasSuffix(name, "nightly_test.go"):
			t.Errorf("%s: exactly the files with the tag nightly must end in nightly_test.go", name)
		case isNightly && !test.MatchString(text):
			t.Errorf("%s: name each test whose counts it raises, in a line var _ = TestName", name)
		case !isExpensive:
			dir := path.Dir(name)
			hasQuickTest[dir] = hasQuickTest[dir] || test.MatchString(text)
		}
	})

	for dir, has := range hasQuickTest {
		if !has {
			t.Errorf("go test prints ok for %s without running a test", dir)
		}
	}
}

// With another version of a dependency, Go compiles its importers in schism again for that module.
func TestModulesShareTheVersionsOfSchism(t *testing.T) {
	requirement := regexp.MustCompile(`(?m)^(?:\t|require )(\S+) (v\S+)`)
	modules := map[string]map[string]string{}
	eachFile(t, "go.mod", func(name, text string) {
		modules[name] = map[string]string{}
		for _, m := range requirement.FindAllStringSubmatch(text, -1) {
			modules[name][m[1]] = m[2]
		}
	})

	for name, versions := range modules {
		for dependency, want := range modules["go.mod"] {
			if got := versions[dependency]; versions["schism"] != "" && got != "" && got != want {
				t.Errorf("%s requires %s %s, and schism %s", name, dependency, got, want)
			}
		}
	}
}
