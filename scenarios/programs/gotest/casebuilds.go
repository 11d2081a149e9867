package gotest

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"schism/scenarios/programs/internal/solo"
)

// caseBuild is a further build of a package, for the cases whose -race, -tags or -childpkg the call lacks.
//
// Its suite only configures and starts the runs. The suite of the call judges and reports them, so that the package has
// one result.
type caseBuild struct {
	*suite
	// names lists the tests of its binary, unless err is set.
	names []string
	err   error
}

// withBuildFlags returns the options of the call with the given values of -race, -tags and -childpkg.
func (s *suite) withBuildFlags(flags []string) (*options, error) {
	if len(flags) == 0 {
		return s.options, nil
	}
	o := *s.options
	o.childPackages = maps.Clone(o.childPackages)
	o.caseBuild = strings.Join(flags, " ")
	o.cover = false // the profile is that of the code which the call has selected

	for _, flag := range flags {
		switch name, value, _ := strings.Cut(flag, "="); name {
		case "-race":
			o.race = true
		case "-tags": // the union with those of the call might not compile
			o.tags = value
			o.caseFlags = slices.DeleteFunc(slices.Clone(o.caseFlags), isTags)
		case "-childpkg":
			program, pkg, _ := strings.Cut(value, "=")
			found, err := s.findPackage(pkg)
			if err == nil {
				err = o.setChildPackage(program + "=" + found)
			}
			if err != nil {
				return nil, fmt.Errorf("%s: %w", flag, err)
			}
		}
	}
	o.caseFlags = slices.Concat(flags, o.caseFlags)
	o.repeated = slices.Concat(o.repeated, slices.DeleteFunc(slices.Clone(flags), isChildPackage))
	return &o, nil
}

// findPackage resolves a package of -childpkg in a case. A relative path starts in the directory of the call that has
// saved the case, which the file does not record.
func (s *suite) findPackage(pkg string) (string, error) {
	if !strings.HasPrefix(pkg, ".") {
		return pkg, nil
	}
	current, _ := os.Getwd()
	for _, dir := range []string{current, s.pkg.Dir, s.moduleDir()} {
		path := filepath.Join(dir, pkg)
		if _, err := os.Stat(path); err == nil {
			return path, nil
		}
	}
	return "", errors.New("that path does not exist")
}

// buildFor returns the build for options that have a caseBuild, and makes it if it is new. No run may be in flight.
func (s *suite) buildFor(ctx context.Context, o *options) *caseBuild {
	if b := s.caseBuilds[o.caseBuild]; b != nil {
		return b
	}
	b := &caseBuild{suite: &suite{session: &session{Command: s.Command, options: o}, pkg: s.pkg}}
	if s.caseBuilds == nil {
		s.caseBuilds = map[string]*caseBuild{}
	}
	s.caseBuilds[o.caseBuild] = b

	if b.err = s.prepareOther(b.suite); b.err == nil {
		b.names, b.err = b.listTests(ctx)
	}
	if b.err != nil {
		s.out.packageOutput(fmt.Sprintf("with %s: %v", o.caseBuild, b.err))
	}
	return b
}

func (b *caseBuild) listTests(ctx context.Context) ([]string, error) {
	listing, err := b.list(ctx)
	if err != nil {
		return nil, err
	}
	if listing.End != solo.Succeeded {
		return nil, errors.New(listing.Reason + "\n" + listing.Output + listing.Races)
	}
	return listed(listing), nil
}

// builtFor returns the suite that has the binary of t.
func (s *suite) builtFor(t *test) *suite {
	if b := s.caseBuilds[s.optionsOf(t).caseBuild]; b != nil {
		return b.suite
	}
	return s
}

// close releases the binaries and the prepared processes. No run may be in flight.
func (s *suite) close() {
	for _, b := range s.caseBuilds { // order: they are independent
		b.close()
	}
	s.pool.Close()
	s.programs.close()
	if s.binary != nil {
		s.binary.Close()
	}
}
