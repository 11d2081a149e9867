package inflight

import (
	"cmp"
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"

	"schism/scenarios/internal/process/checkout"
	"schism/scenarios/tool/entrypoint"
	"schism/sim/printable"
)

// TestPattern returns the pattern for go test -run that matches only the test with the given name.
func TestPattern(name string) string {
	parts := strings.Split(name, "/")
	for i, p := range parts {
		parts[i] = "^" + regexp.QuoteMeta(p) + "$"
	}
	return strings.Join(parts, "/")
}

// GoTest returns the command that runs a test of the package with the import path pkg. Its flag -count=1 keeps the go
// command from answering with a cached result.
//
// An import path works anywhere in its module, also in another checkout. A module inside another one, or in a folder of
// its checkout, is usually tested from outside, with go test -C. So its command names the directory instead, from the
// root of the checkout if it is in one. So does that of a package without a path.
//
// In a container of the subcommand linux, the command is one for the host, and starts a container again.
func GoTest(pkg, test string) string {
	info, ok := debug.ReadBuildInfo()
	own := ok && strings.TrimSuffix(info.Path, ".test") == pkg
	where := printable.ShellWord(pkg)
	tags := ""
	if own && (pkg == "command-line-arguments" || modulesAround(packageDir) > 1 || checkout.IsOutsideModules()) {
		where = "-C " + checkout.ShellWord(packageDir) + " ."
	}
	if own {
		tags = BuildTags()
	}
	start := "go test "
	if host := os.Getenv("SCHISM_INTERNAL_START"); host != "" {
		start = host + " linux " + start
	}
	return start + where + tags + " -count=1 -run " + printable.ShellWord(TestPattern(test))
}

// Schism returns the beginning of a command that reaches the scenarios of this test process through the installed
// command, anywhere in its project. It returns "" if the package has no test TestSchism.
func Schism() string {
	if flag.Lookup("test.run") == nil || entrypoint.File(packageDir) == "" {
		return ""
	}
	start := cmp.Or(os.Getenv("SCHISM_INTERNAL_START"), "schism")
	if !slices.Equal(entrypoint.InProject(packageDir), []string{packageDir}) {
		start += " --in " + checkout.ShellWord(packageDir)
	}
	return start
}

// packageDir is the directory in which go test has started this process. A test may leave it.
var packageDir, _ = os.Getwd()

// modulesAround returns the number of files go.mod in dir and above it.
func modulesAround(dir string) (n int) {
	for before := ""; dir != before; before, dir = dir, filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			n++
		}
	}
	return n
}

// BuildTags returns the flag with the build tags of this program after a space, " -tags a,b"; "" if it has none.
func BuildTags() string {
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, s := range info.Settings {
			if s.Key == "-tags" && s.Value != "" {
				return " -tags " + printable.ShellWord(s.Value)
			}
		}
	}
	return ""
}

// TestArgs returns the flags with which this test binary runs only the tests that match a pattern, once and without a
// timeout. Its other flags stay.
func TestArgs(pattern string) []string {
	own := os.Args[1:max(1, len(os.Args)-flag.NArg())]
	own = slices.DeleteFunc(slices.Clone(own), func(arg string) bool { return arg == "--" })
	return append(own, "-test.run="+pattern, "-test.count=1", "-test.timeout=0", "-test.paniconexit0=false",
		"-test.v=false", "-test.fuzz=", "-test.testlogfile=")
}
