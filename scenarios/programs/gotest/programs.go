package gotest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
	"sync"

	"schism/scenarios/internal/cases/sites"
	"schism/scenarios/programs/internal/build"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/scenarios/programs/internal/solo"
	"schism/sim/lazyregexp"
)

// programs holds the programs that the tests of a package have started. It is safe for concurrent use.
type programs struct {
	// builds maps each build.Source to the function that builds it once.
	builds sync.Map
	// announced holds the names for which the chosen package has been printed.
	announced sync.Map

	findMains sync.Once
	mains     []mainPackage
}

type buildOnce = func() (*build.Binary, error)

// close releases the binaries. No run may be in flight.
func (p *programs) close() {
	for _, once := range p.builds.Range {
		if binary, err := once.(buildOnce)(); err == nil {
			binary.Close()
		}
	}
}

// brokenProgram is the error of a run whose test has started a main package that does not compile.
type brokenProgram struct{ error }

// systemPath matches the paths at which only the real machine has programs.
var systemPath = lazyregexp.New(`^/(s?bin|usr)/`)

// program returns the program for a command of a test.
//
// A binary of the real machine cannot run in the simulation, and often a Makefile has yet to build it. So unless the
// test has built the file itself, only its name can tell which main package is meant.
func (s *suite) program(ctx context.Context, c wire.Command) (solo.Program, error) {
	name := path.Base(c.Path)
	refusal := solo.Program{Refusal: "the child process " + name}
	if request, ok := parseStub(c.Head); ok {
		return s.buildRequested(ctx, request, refusal)
	}
	switch {
	case name == s.binary.Name:
		return solo.Program{Binary: s.binary}, nil
	case s.childPackages[name] != "":
		return s.buildNamed(ctx, s.childPackages[name], refusal)
	case strings.HasPrefix(c.Head, "#!"):
		return solo.Program{Refusal: "the script " + name}, nil
	case name == "go" && !c.Exists:
		return s.goCommand(ctx, c)
	case systemPath.MatchString(c.Path):
		return solo.Program{Refusal: "the child process " + c.Path}, nil
	}
	s.programs.findMains.Do(func() { s.programs.mains = findMains(os.DirFS(s.moduleDir()), s.modulePath()) })
	advice := "-childpkg " + name + "=PACKAGE names its package"
	switch fits := bestMains(s.programs.mains, c.Path); len(fits) {
	case 0:
		refusal.Advice = "the module has no main package of that name; if it is a Go program, " + advice
	case 1:
		if _, isKnown := s.programs.announced.LoadOrStore(name+" "+fits[0], true); !isKnown {
			fmt.Fprintf(s.Stderr, "schism: a test starts %s, which is built from %s\n", name,
				path.Join(s.modulePath(), fits[0]))
		}
		return s.buildNamed(ctx, filepath.Join(s.moduleDir(), fits[0]), refusal)
	default:
		refusal.Advice = "that may be " + strings.Join(fits, " or ") + "; " + advice
	}
	return refusal, nil
}

// isInModule reports whether the tested package belongs to a module. Otherwise its own folder counts as one.
func (s *suite) isInModule() bool {
	return s.pkg.Module.Dir != "" && strings.HasPrefix(s.pkg.ImportPath, s.pkg.Module.Path)
}

func (s *suite) moduleDir() string {
	if s.isInModule() {
		return s.pkg.Module.Dir
	}
	return s.pkg.Dir
}

func (s *suite) modulePath() string {
	if s.isInModule() {
		return s.pkg.Module.Path
	}
	return s.pkg.ImportPath
}

// childSource returns the source of a main package with the flags of the call. Its coverage adds to that of the tests.
func (s *suite) childSource(pkg string) build.Source {
	source := build.Source{Package: pkg, Tags: s.tags, Race: s.race, Assertions: true, Flags: s.buildFlags,
		OverridesTags: true}
	if s.cover {
		source.Cover = true
		source.CoverPackages = cmp.Or(s.coverPackages, s.pkg.ImportPath)
	}
	return source
}

// buildNamed returns the program for a package that was chosen by the name of a file.
func (s *suite) buildNamed(ctx context.Context, pkg string, refusal solo.Program) (solo.Program, error) {
	program, err := s.buildProgram(ctx, s.childSource(pkg), refusal)
	program.IsPrebuilt = true
	return program, err
}

// buildProgram builds a source once. If the simulation cannot have that program, it returns refusal with the reason.
func (s *suite) buildProgram(ctx context.Context, source build.Source, refusal solo.Program) (solo.Program, error) {
	once, _ := s.programs.builds.LoadOrStore(source, sync.OnceValues(func() (binary *build.Binary, err error) {
		// The thread of a run is pinned to one processor, and the go command would inherit that.
		var wg sync.WaitGroup
		wg.Go(func() { binary, err = build.WithContext(ctx, source, s.Stderr) })
		wg.Wait()
		s.printCheckOff(binary)
		return binary, err
	}))
	binary, err := once.(buildOnce)()
	_, hasCompilerFailed := errors.AsType[*exec.ExitError](err)
	switch {
	case err == nil:
		return solo.Program{Binary: binary}, nil
	case ctx.Err() != nil:
		return refusal, ctx.Err()
	case errors.Is(err, build.ErrCgo):
		refusal.Advice = "it does not build without cgo"
	case hasCompilerFailed:
		return refusal, brokenProgram{err}
	default:
		refusal.Advice = sites.SingleSpaced(err.Error())
	}
	return refusal, nil
}

// setChildPackage handles a value of -childpkg.
func (o *options) setChildPackage(value string) error {
	name, pkg, _ := strings.Cut(value, "=")
	if name == "" || pkg == "" || strings.Contains(name, "/") {
		return errors.New("want NAME=PACKAGE, such as server=./cmd/kv")
	}
	if o.childPackages == nil {
		o.childPackages = map[string]string{}
	}
	o.childPackages[name] = pkg
	return nil
}
