package forward

import (
	"go/build"
	"go/build/constraint"
	"io"
	"regexp"
	"slices"
	"strings"
)

// This file chooses the build tags with which the go command includes the file of the test.

// constraintOf returns the build constraint of a Go file, or nil if it has none.
func constraintOf(source string) constraint.Expr {
	for line := range strings.Lines(source) {
		if strings.HasPrefix(line, "package ") {
			break
		}
		if expr, err := constraint.Parse(line); err == nil {
			return expr
		}
	}
	return nil
}

// toolchainTag matches the build tags that the go command sets by itself: those of systems, processors, the compiler
// and its modes, and, with a dot, those of releases and experiments. Setting one by hand breaks the standard library.
var toolchainTag = regexp.MustCompile(`^(aix|android|darwin|dragonfly|\w+bsd|illumos|ios|js|linux|plan9|solaris|unix|` +
	`wasip1|windows|386|amd64|arm|arm64|loong64|mips(64)?(le)?|ppc64(le)?|riscv64|s390x|wasm|` +
	`cgo|gc|gccgo|race|msan|asan|ignore)$|\.`)

// neededTags returns the tags in given, and after them the user's own tags that expr still needs on the system goos:
// sim for "sim && !race". Of two alternatives, it takes the first that can hold, so "darwin || sim" needs sim on Linux.
func neededTags(expr constraint.Expr, goos string, given []string) []string {
	if holds(expr, goos, given) {
		return given
	}
	switch e := expr.(type) {
	case *constraint.AndExpr:
		return neededTags(e.Y, goos, neededTags(e.X, goos, given))
	case *constraint.OrExpr:
		if tags := neededTags(e.X, goos, given); holds(e.X, goos, tags) {
			return tags
		}
		return neededTags(e.Y, goos, given)
	case *constraint.TagExpr:
		if !toolchainTag.MatchString(e.Tag) {
			return append(slices.Clip(given), e.Tag)
		}
	}
	return given
}

// holds reports whether the go command includes a file with the constraint expr, on the system goos and with the tags.
func holds(expr constraint.Expr, goos string, tags []string) bool {
	c := build.Default
	c.GOOS = goos
	c.BuildTags = tags
	c.OpenFile = func(string) (io.ReadCloser, error) {
		return io.NopCloser(strings.NewReader("//go:build " + expr.String() + "\n\npackage p\n")), nil
	}
	isIncluded, _ := c.MatchFile("", "file.go") // the file can always be read
	return isIncluded
}
