package gotest

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	gocover "golang.org/x/tools/cover"

	"schism/checker"
	"schism/scenarios/internal/observe/cover"
	"schism/scenarios/programs/internal/solo"
	"schism/scenarios/tool/gotool"
)

// testUntested handles a package that has no tests under the tags of the call. A case may bring other tags.
func (s *suite) testUntested(ctx context.Context) (checker.Verdict, error) {
	if err := s.readCases(); err != nil {
		return s.giveUp(failed, err.Error(), "setup failed"), nil
	}
	defer s.close()
	s.sources = newSources(map[string]fs.FS{s.dir(): os.DirFS(s.pkg.Dir)}, s.pkg.ImportPath)
	variants := s.selectCases(ctx, nil)
	if variants == nil {
		return s.reportUntested(ctx), nil
	}

	// The reports need a binary, so the suite takes over one of those for its cases.
	other := s.builtFor(variants[0])
	s.binary = other.binary
	s.sources = other.sources
	s.day = other.day
	s.start = func(ctx context.Context, p plan) (solo.Result, error) { return s.builtFor(p.test).start(ctx, p) }
	s.runPlain = other.runPlain
	s.saveFolder = other.saveFolder
	return s.reportBroken(s.runTests(ctx, variants, time.Now(), 0))
}

// reportUntested reports a package without tests. With -cover its statements count as not reached, as under go test.
func (s *suite) reportUntested(ctx context.Context) checker.Verdict {
	s.concludeCases()
	parts, least := s.countCases()
	if least > passed {
		return s.giveUp(least, "", "no test files")
	}
	line := strings.TrimSpace("?   \t" + s.pkg.ImportPath + "\t[no test files] " + strings.Join(parts, ", "))
	if s.cover && s.listPattern == nil {
		table, err := s.untestedBlocks(ctx)
		if err != nil {
			s.out.failBuild(err.Error())
			return checker.Invalid
		}
		if len(table.Blocks) > 0 {
			s.profile.Count(table, nil)
			line += "\tcoverage: 0.0% of statements"
		}
	}
	s.out.endPackage(skip, line)
	return checker.Valid
}

// untestedBlocks asks go test for the blocks of a package without tests. That runs none of its code.
func (s *suite) untestedBlocks(ctx context.Context) (*cover.Table, error) {
	dir, err := os.MkdirTemp("", "schism-cover-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	file := filepath.Join(dir, "profile")
	args := slices.Concat([]string{"test", "-vet=off", "-covermode=count", "-coverprofile", file, "-tags", s.tags},
		s.buildFlags.Arguments())
	if s.coverPackages != "" {
		args = append(args, "-coverpkg", s.coverPackages)
	}
	if out, err := gotool.Go(ctx, "", nil, append(args, s.argument())...).CombinedOutput(); err != nil {
		return nil, fmt.Errorf("go test: %w\n%s", err, out)
	}
	profile, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	return parseBlocks(string(profile))
}

// parseBlocks returns the blocks of a profile.
func parseBlocks(profile string) (*cover.Table, error) {
	profiles, err := gocover.ParseProfilesFromReader(strings.NewReader(profile))
	if err != nil {
		return nil, fmt.Errorf("reading the profile of go test: %w", err)
	}

	table := new(cover.Table)
	for _, p := range profiles {
		for _, b := range p.Blocks {
			span := cover.Span{b.StartLine, b.StartCol, b.EndLine, b.EndCol}
			table.Blocks = append(table.Blocks, cover.Block{File: p.FileName, Span: span, Statements: b.NumStmt})
		}
	}
	return table, nil
}
