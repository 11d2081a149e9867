package gotest

import (
	"context"
	"fmt"
	"slices"
	"time"

	"schism/sim/printable"
)

// rehearse runs the variants of the cases that -save has written, as later calls will, and saves their new failures.
//
// The variants are other runs than the seeds. For example, a seed preempts a worker briefly, and the test finds one
// counter too low. Variant 2 holds the worker until all other goroutines block, and the check of a second counter fails
// too. Without a case for that check, a later call would fail although the code has no new bug.
func (s *suite) rehearse(ctx context.Context) error {
	// For these runs, the suite has the cases that the next call will read.
	original := s.cases
	defer func() { s.cases = original }()
	s.cases = nil
	for _, c := range original {
		if !c.isRenewed {
			s.cases = append(s.cases, &savedCase{caseFile: c.caseFile, file: c.file})
		}
	}
	kept := len(s.cases)
	if err := s.readWritten(); err != nil {
		return err
	}
	for _, c := range s.cases[kept:] {
		failures, err := s.newFailuresOfVariants(ctx, c)
		if err != nil {
			return err
		}
		for _, f := range mergeStatuses(failures) {
			if err := s.saveFurther(ctx, c, f); err != nil {
				return err
			}
		}
	}
	// A known failure that one of these runs has shown must not become a regression case.
	for _, c := range original {
		if slices.ContainsFunc(s.cases, func(now *savedCase) bool { return now.file == c.file && now.found != nil }) {
			c.doubtful++
		}
	}
	return nil
}

// readWritten moves the files in s.written to the cases of the suite.
func (s *suite) readWritten() error {
	for _, file := range s.written {
		c, err := readCase(file)
		if err != nil {
			return err
		}
		s.cases = append(s.cases, &savedCase{caseFile: c, file: file})
	}
	s.written = nil
	return nil
}

// newFailuresOfVariants runs the variants of c until one shows its failure, and returns the failures that are not
// known. Variant 1 stops showing it after almost any edit, so a limited search for a later variant follows that one.
func (s *suite) newFailuresOfVariants(ctx context.Context, c *savedCase) (failures []*failure, err error) {
	t := s.prepareCase(ctx, c, []string{topLevel(c.test)})
	if t == nil {
		return nil, nil
	}
	deadline := time.Now().Add(s.cpuTime)
	for number := uint64(1); number <= uint64(c.variants) && c.shownBy <= 1 && t.isActive(); number++ {
		if c.shownBy == 1 && (number > sampledVariants || time.Now().After(deadline)) {
			break
		}
		a, err := s.attempt(ctx, t, number, t.nextSkip())
		if err != nil {
			return nil, err
		}
		setKnownAside(a)
		t.add(a)
		for _, f := range a.findings {
			if slices.Contains(f.known, c) {
				c.shownBy = number
			}
			if f.status.isFailure() && !s.isBesideThePoint(t, f) {
				failures = addFailure(failures, f, 0)
			}
		}
	}
	return failures, nil
}

// saveFurther prints and saves f, a new failure in a variant of c. Its cases get the variants of c, which have just
// run, so they need no rehearsal of their own.
func (s *suite) saveFurther(ctx context.Context, c *savedCase, f *failure) error {
	if f.example.test.name == c.test {
		f.rate = c.rate
	}
	for _, n := range s.casesOf(ctx, f) {
		s.furtherFailures++
		line := fmt.Sprintf("also: %s has %s in %s", n.test, n.example.symptom(), n.example.run.origin())
		if n.example.text != "" {
			line += ": " + printable.Excerpt(n.example.text)
		}
		s.out.packageOutput(line)
		if s.refuses(n) {
			continue
		}
		n.needs = c.needs
		n.variants = c.variants
		if err := s.create(n.caseFile, "is a known failure"); err != nil {
			return err
		}
	}
	return s.readWritten()
}
