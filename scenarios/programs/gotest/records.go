package gotest

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"schism/checker"
	"schism/scenarios/harness"
)

// record is a file in which -save has noted that a test cannot be simulated. It covers the test's subtests too, and the
// record of togetherName covers a package whose tests cannot start. The test still runs, and any failure counts.
type record struct {
	*caseFile
	file string
	// isUsed is set once it has covered a result, and hasPassed if its test has passed or is known to fail.
	isUsed, hasPassed bool
}

// useRecord returns the record that covers the test with the given name, or nil.
func (s *suite) useRecord(test string) *record {
	for _, r := range s.records {
		if strings.HasPrefix(test+"/", r.test+"/") {
			r.isUsed = true
			return r
		}
	}
	return nil
}

// applyRecords is called with the result of a test itself, apart from its subtests. If the test is not simulated and
// has a record, the result becomes one that fails no call.
func (s *suite) applyRecords(v *verdict) {
	if v.status != notSimulated {
		return
	}
	v.obstacle = strings.Join(v.notes, "\n")
	if s.useRecord(v.name) == nil {
		return
	}
	v.status = recorded
	v.obstacle = ""
	if !s.verbose && !s.json {
		v.notes = nil
	}
}

// noteForRecords keeps what -save needs to know of a top-level test, to add and remove records.
func (s *suite) noteForRecords(v *verdict) {
	s.unrecorded = append(s.unrecorded, v.unrecorded()...)
	if len(s.records) == 0 {
		return
	}
	byName := v.byName()
	for _, r := range s.records {
		if own := byName[r.test]; own != nil && (own.status == passed || own.status == known) {
			r.hasPassed = true
		}
	}
}

// unrecorded returns the records that v and its subtests lack. If no subtest of a test is simulated, they share one.
func (v *verdict) unrecorded() (all []*caseFile) {
	if v.obstacle != "" {
		return []*caseFile{newRecord(v.name, v.obstacle)}
	}
	for _, sub := range v.subtests {
		all = append(all, sub.unrecorded()...)
	}
	isSimulated := func(sub *verdict) bool { return sub.obstacle == "" }
	if len(all) > 1 && !slices.ContainsFunc(v.subtests, isSimulated) {
		return []*caseFile{newRecord(v.name, v.subtests[0].obstacle)}
	}
	return all
}

func newRecord(test, reason string) *caseFile {
	return &caseFile{test: test, symptom: symptom{kind: unsimulated, message: anyWords}, story: asStory(reason)}
}

// isObsolete reports whether r has lost its use. Only a call with all tests and all its seeds can tell.
func (s *suite) isObsolete(r *record) bool {
	hasAllTests := s.run == nil && s.skip == nil && !s.short && s.shownCase == nil
	if !hasAllTests || s.isReplay || s.shard != harness.Whole || r.isUsed {
		return false
	}
	top := topLevel(r.test)
	if top == togetherName { // the tests of the package have started
		return r.hasPassed || !s.together
	}
	return r.hasPassed || s.sources.Function(top) == nil
}

// concludeRecords warns of the obsolete records, or removes them under -save.
func (s *suite) concludeRecords() (err error) {
	for _, r := range s.records {
		switch {
		case !s.isObsolete(r):
		case s.save:
			err = errors.Join(err, s.remove(r.file, r.test+" is simulated now, or gone"))
		default:
			s.out.packageOutput(fmt.Sprintf("warning: %s is simulated now, or gone; -save removes %s", r.test, r.file))
		}
	}
	return err
}

// saveRecords writes the missing records.
func (s *suite) saveRecords() error {
	for _, c := range s.unrecorded {
		if err := s.create(c, "records that "+c.test+" is not simulated"); err != nil {
			return err
		}
	}
	return nil
}

// remove removes a file of the folder of the cases.
func (s *suite) remove(file, reason string) error {
	if err := os.Remove(file); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	s.out.packageOutput("removed: " + file + ", since " + reason)
	return nil
}

// giveUpSimulating reports a package none of whose tests can be simulated. With a record, that fails no call, unless
// the package has a regression case.
func (s *suite) giveUpSimulating(output, reason string) (checker.Verdict, error) {
	reason = "not simulated: " + reason
	r := s.useRecord(togetherName)
	if r == nil || s.verbose || s.json {
		s.out.packageOutput(output)
	}
	verdict := checker.Valid
	for _, c := range slices.Concat(s.cases, s.misplaced) {
		if c.fixed && s.asksFor(c) {
			c.unchecked = "its package is not simulated; remove that obstacle, or delete the case"
			if forBuild, _ := s.missingFlags(c.flags); forBuild != nil {
				c.unchecked = "its package is not simulated with the flags of this call; pass " +
					strings.Join(forBuild, " ")
			}
			s.out.packageOutput(strings.Join(s.concludeCase(c), "\n"))
			verdict = checker.Unknown
		}
	}
	var err error
	if r != nil {
		reason += "; see " + r.file
		s.activity = max(s.activity, onlyRecorded)
	} else {
		verdict = checker.Unknown
		if s.save {
			err = s.create(newRecord(togetherName, reason), "records that the package is not simulated")
		}
	}
	s.giveUp(notSimulated, "", reason)
	return verdict, err
}
