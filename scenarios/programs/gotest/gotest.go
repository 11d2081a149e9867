package gotest

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/cover"
	"schism/scenarios/programs/internal/build"
	"schism/scenarios/tool/gotool"
	"schism/sim/lazyregexp"
)

// Command connects the tests to the program that runs them. All fields are required.
type Command struct {
	Stdout, Stderr io.Writer
	// Format returns the text for a shell that runs this command again with other arguments.
	Format func(args ...string) string
	// Quote returns a word as it is written for a shell.
	Quote func(word string) string
	// ParseShard reads the value of -shard.
	ParseShard func(text string) (harness.Shard, error)
}

// Run runs the tests that the arguments select. The error is flag.ErrHelp if they ask for help.
func (c Command) Run(ctx context.Context, args []string) (checker.Verdict, error) {
	c.Stderr = &lockedWriter{w: c.Stderr}
	o, err := c.parseFlags(append(inherited(gotool.ReadFlags(ctx)), args...))
	if err != nil {
		return checker.Unknown, err
	}
	packages, err := build.Packages(o.patterns, build.Source{Tags: o.tags, Flags: o.buildFlags})
	if err != nil {
		return checker.Unknown, err
	}
	if len(packages) == 0 {
		return checker.Unknown, fmt.Errorf("no package matches %s", strings.Join(o.patterns, " "))
	}
	if packages[0].ImportPath == "command-line-arguments" {
		return checker.Unknown, errors.New("want packages, not files; select tests with -run")
	}
	if o.caseName != "" && (len(packages) > 1 || !hasTests(packages[0])) {
		return checker.Unknown, errors.New("-case needs one package with tests")
	}
	for _, warning := range append(ignoredVariables(os.Getenv), o.misplacedPackage()) {
		if warning != "" {
			fmt.Fprintf(c.Stderr, "schism: %s\n", warning)
		}
	}
	s := &session{Command: c, options: o, timeLeft: o.time}
	verdict, err := s.testAll(ctx, packages)
	if err == nil {
		verdict = s.finish(verdict)
	}
	if o.coverProfile != "" {
		err = errors.Join(err, os.WriteFile(o.coverProfile, inMode(s.profile.Text(), o.coverMode), 0o666))
	}
	return verdict, err
}

// reachedCount matches the count of a block that has run.
var reachedCount = lazyregexp.New(`(?m) [1-9]\d*$`)

// inMode converts a profile with counts to a mode of go test. Tools merge only profiles of the same mode.
func inMode(profile []byte, mode string) []byte {
	if mode == "set" {
		profile = reachedCount.ReplaceAll(profile, []byte(" 1"))
	}
	return bytes.Replace(profile, []byte("mode: count"), []byte("mode: "+cmp.Or(mode, "count")), 1)
}

// session is one call of the command.
type session struct {
	Command
	*options
	// timeLeft is the part of -time that the packages so far have not used.
	timeLeft time.Duration
	profile  cover.Profile
	activity activity
}

func testFiles(p build.Package) []string { return slices.Concat(p.TestGoFiles, p.XTestGoFiles) }

// hasTests is true for a package that cannot be loaded too, so that its error is reported.
func hasTests(p build.Package) bool { return len(testFiles(p)) > 0 || p.Error != nil }

// testAll tests one package after the other. Each gets an equal share of the time that is left.
func (s *session) testAll(ctx context.Context, packages []build.Package) (checker.Verdict, error) {
	left := 0
	var suites []*suite
	for _, p := range packages {
		suites = append(suites, &suite{session: s, pkg: p, prepareOther: (*suite).prepare})
		if hasTests(p) {
			left++
		}
	}
	ahead := newBuilder(ctx, s.workers)
	defer ahead.stop()
	verdict := checker.Valid
	for i, next := range suites {
		suites[i] = nil // its results must not stay in memory
		next.out = newPrinter(s.Stdout, next.pkg.ImportPath, s.options)
		var v checker.Verdict
		var err error
		if hasTests(next.pkg) {
			next.built = func() { ahead.start(suites[i+1:]) }
			v, err = next.test(ctx, s.timeLeft/time.Duration(left))
			left--
		} else {
			v, err = next.testUntested(ctx)
		}
		verdict = verdict.And(v)
		if err != nil || s.failFast && v == checker.Invalid {
			return verdict, err
		}
	}
	return verdict, nil
}
