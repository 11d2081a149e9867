package build

import (
	"errors"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"strings"
)

// Package is a package that may have tests.
type Package struct {
	ImportPath, Dir           string
	TestGoFiles, XTestGoFiles []string
	// The fields of Module are "" outside a module.
	Module struct{ Path, Dir string }
	// Error is set if the package cannot be loaded.
	Error *struct{ Err string }
}

// Packages returns the packages that go test would select by the patterns, including those that need cgo. Of s it
// uses the tags and the flags.
func Packages(patterns []string, s Source) ([]Package, error) {
	if err := CheckPlatform(runtime.GOOS, runtime.GOARCH); err != nil {
		return nil, err
	}
	t, err := findToolchain("")
	if err != nil {
		return nil, err
	}
	t.env = append(t.env, withCgo)
	all, err := readList[Package](t.listCommand(s, append([]string{"-e", "-find",
		"-json=ImportPath,Dir,TestGoFiles,XTestGoFiles,Module,Error", "--"}, patterns...)...))
	for _, p := range all {
		if p.Dir == "" && p.Error != nil {
			return nil, errors.New(p.Error.Err)
		}
	}
	return all, err
}

// CgoUsers returns the packages outside the standard library that s needs, and that have C code if cgo is on.
func CgoUsers(s Source) []string {
	t, err := findToolchain(s.Dir)
	if err != nil {
		return nil
	}
	return t.cgoUsers(s)
}

// ZoneFile returns the path of the toolchain's archive of time zones.
func (b *Binary) ZoneFile() string { return filepath.Join(b.goroot, "lib", "time", "zoneinfo.zip") }

// IsStandard reports whether a file in a stack trace of b belongs to the standard library or to the overlay.
func (b *Binary) IsStandard(file string) bool {
	_, err := os.Stat(filepath.Join(b.goroot, "src", file))
	return err == nil || file == "_testmain.go" || strings.HasPrefix(file, "internal/schism/") ||
		strings.HasPrefix(path.Base(file), "schism_") && b.IsStandard(path.Dir(file))
}
