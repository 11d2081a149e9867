//go:build expensive && nightly && linux

package solo

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"schism/scenarios/programs/internal/build"
)

const listName = "testdata/failures.txt"

// expectedFailures returns an expression for the names of the tests of a package that the list has for a release.
func expectedFailures(t *testing.T, pkg, release string) *regexp.Regexp {
	list, err := os.ReadFile(listName)
	if err != nil {
		t.Fatal(err)
	}
	var patterns []string
	for line := range strings.Lines(string(list)) {
		if fields := strings.Fields(line); len(fields) > 0 {
			if name, only, _ := strings.Cut(fields[0], "@"); name == pkg && strings.HasPrefix(release, only) {
				patterns = append(patterns, fields[1:]...)
			}
		}
	}
	return regexp.MustCompile("^Test(" + strings.Join(patterns, "|") + ")$")
}

// outside lists the files that the tests of a package read outside its folder.
var outside = map[string][]string{
	"net":  {"../testdata/Isaac.Newton-Opticks.txt"},
	"time": {"../../lib/time/zoneinfo.zip"},
}

// suite is the test binary of a package, with its files.
type suite struct{ Config }

// packageFiles returns the files of a package, for the root directory. The folders of other packages stay empty.
func packageFiles(t *testing.T, folder fs.FS) Files {
	files := Files{}
	err := fs.WalkDir(folder, ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return err
		}
		if !e.IsDir() {
			content, err := fs.ReadFile(folder, name)
			files["/"+name] = string(content)
			return err
		}
		files["/"+name+"/"] = ""
		if sources, _ := fs.Glob(folder, name+"/*.go"); len(sources) > 0 && !strings.HasPrefix(name+"/", "testdata/") {
			return fs.SkipDir
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

func buildSuite(t *testing.T, pkg string) suite {
	binary, err := build.Build(build.Source{Package: pkg, Test: true}, io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	files := packageFiles(t, os.DirFS(binary.Dir))
	for _, name := range outside[pkg] {
		content, err := os.ReadFile(filepath.Join(binary.Dir, name))
		if err != nil {
			t.Fatal(err)
		}
		files[filepath.Join("/", name)] = string(content) // the root is its own parent
	}
	maps.Copy(files, map[string]string{TempDir + "/": "", "/usr/bin/": "", "/" + binary.Name: "",
		"/etc/hosts": "127.0.0.1 localhost\n127.0.1.1 n1\n", "/etc/group": "root:x:0:\n", "/etc/passwd": ""})
	return suite{Config{Binary: binary, Env: []string{"HOME=" + TempDir}, Disk: files.Image(), Dir: "/", Seed: 1,
		Settings: Settings{Yield: 16}, Timeout: 90 * time.Second, CPUTime: time.Minute, MaxSteps: 200_000}}
}

func (s suite) run(flags ...string) (output string, _ error) {
	s.Args = append([]string{s.Binary.Name}, flags...)
	r, err := Run(context.Background(), s.Config)
	if err == nil && r.End != Succeeded {
		err = errors.New(r.Reason + "\n" + r.Stack)
	}
	return r.Output, err
}

// outcome runs one test in a process of its own, so that a test that ends its process hides no other.
func (s suite) outcome(test string) (outcome, output string) {
	output, err := s.run("-test.short", "-test.v", "-test.run=^"+test+"$")
	result := regexp.MustCompile(`(?m)^--- (PASS|SKIP): ` + test + ` `).FindStringSubmatch(output)
	if err == nil && result == nil {
		err = errors.New("it has printed no result")
	}
	if err != nil {
		return "FAIL", fmt.Sprint(output[max(0, len(output)-4000):], err)
	}
	return result[1], output
}

// TestStandardLibrary runs the installed toolchain's own tests in a simulated process.
func TestStandardLibrary(t *testing.T) {
	for pkg := range strings.FieldsSeq("context sync time os net net/http testing/synctest internal/synctest") {
		t.Run(strings.ReplaceAll(pkg, "/", "-"), func(t *testing.T) {
			t.Parallel()
			s := buildSuite(t, pkg)
			listed := expectedFailures(t, pkg, s.Binary.Release)
			counts := map[string]int{}
			names, err := s.run("-test.short", "-test.list=^Test")
			if err != nil {
				t.Fatal(names, err)
			}
			for _, test := range regexp.MustCompile(`(?m)^Test\w*$`).FindAllString(names, -1) {
				outcome, output := s.outcome(test)
				counts[outcome]++
				switch {
				case outcome == "FAIL" && !listed.MatchString(test):
					t.Errorf("%s of %s fails, and is not in %s:\n%s", test, pkg, listName, output)
				case outcome == "PASS" && listed.MatchString(test):
					t.Errorf("%s of %s passes; remove it from %s", test, pkg, listName)
				}
			}
			t.Logf("%s of %s: %v", pkg, s.Binary.Release, counts)
			if counts["PASS"] == 0 {
				t.Error("no test has passed")
			}
		})
	}
}
