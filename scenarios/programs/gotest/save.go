package gotest

import (
	"context"
	"fmt"
	"iter"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"schism/scenarios/internal/cases/casefiles"
	"schism/scenarios/internal/faults/interruptions"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/scenarios/programs/internal/solo"
	"schism/scenarios/tool/wholefile"
	"schism/sim/digest"
	"schism/sim/printable"
)

// A case has no needs if shrinking leaves more than maxSavedNeeds. Its story has the last storyLines lines of output.
const maxSavedNeeds, storyLines = 12, 40

// Up to sampledVariants variants of a new case run before it is saved, until sampledFailures of them have failed. A
// failure of a single seed would not show which words of its message are random.
const sampledVariants, sampledFailures = 30, 8

// savingTime is the real time after an interrupt in which failures are still shrunk. The rest are saved as they are.
const savingTime = 3 * time.Second

// saveCases writes a case for each new failure. If the hunt is complete, it also updates the other cases.
func (s *suite) saveCases(ctx context.Context, isComplete bool) error {
	lenient, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(savingTime, cancel) })()
	for _, f := range mergeStatuses(s.failures) {
		for _, c := range s.casesOf(lenient, f) {
			if err := s.saveNew(c); err != nil {
				return err
			}
		}
	}
	if err := s.saveRecords(); err != nil || !isComplete {
		return err
	}
	if err := s.updateCases(ctx, s.mergeIntoTwin, s.renewIfOutdated); err != nil {
		return err
	}
	if err := s.rehearse(ctx); err != nil {
		return err
	}
	// A promotion would change the results of the runs above, so it comes last.
	return s.updateCases(ctx, s.promoteIfGone)
}

// updateCases applies one step after the other to all cases that the call has read.
func (s *suite) updateCases(ctx context.Context, steps ...func(context.Context, *savedCase) error) error {
	for _, step := range steps {
		for _, c := range s.cases {
			if ctx.Err() != nil {
				return ctx.Err()
			}
			if err := step(ctx, c); err != nil {
				return err
			}
		}
	}
	return nil
}

// mergeStatuses returns one failure for each symptom. A symptom may have failed with two statuses.
func mergeStatuses(all []*failure) (merged []*failure) {
	for _, f := range all {
		i := slices.IndexFunc(merged, func(other *failure) bool { return other.example.isLike(f.example) })
		if i < 0 {
			merged = append(merged, f)
			continue
		}
		for _, w := range f.wordings {
			merged[i].wordings.add(w.example, w.shared)
		}
	}
	return merged
}

// newCase is a case that is about to be saved, with a finding of its failure.
type newCase struct {
	*caseFile
	example *finding
}

// refuses reports whether a regression case guards against the failure of n, and prints that if so.
func (s *suite) refuses(n newCase) bool {
	for _, c := range s.cases {
		if c.fixed && s.resembles(c, n.example) {
			const refusal = "not saved: %s has %s, against which %s guards; fix it, or delete that file"
			s.out.packageOutput(fmt.Sprintf(refusal, c.test, n.example.symptom(), c.file))
			return true
		}
	}
	return false
}

// saveNew saves a failure that is not known. It replaces a known failure that has only changed its form.
func (s *suite) saveNew(n newCase) error {
	if s.refuses(n) {
		return nil
	}
	for _, c := range s.cases {
		isFree := c.found == nil && c.twin == nil && !c.isRenewed && (c.isAbsent() || !s.sources.hasLineOf(c.symptom))
		if isFree && s.resembles(c, n.example) {
			return s.renew(c, n.caseFile)
		}
	}
	return s.create(n.caseFile, "is a known failure")
}

// create writes a new file. With the hash, shards on different machines choose the same name for the same failure only.
func (s *suite) create(c *caseFile, news string) error {
	y := c.symptom
	hash := digest.Digest(0).Text(c.test).Text(y.String()).Text(y.after).Text(string(y.message))
	stem := fmt.Sprintf("%s-%.6s", wholefile.Stem(c.test), hash)
	file := filepath.Join(s.caseDir(), stem+casefiles.Extension)
	// Another shard may have saved it meanwhile.
	if other, err := readCase(file); err != nil || other.test != c.test || other.symptom != y || other.fixed {
		file, err = wholefile.Create(s.caseDir(), stem, casefiles.Extension, c.text())
		if err != nil {
			return err
		}
	}
	if y.kind != unsimulated {
		s.written = append(s.written, file)
	}
	s.out.packageOutput("saved: " + file + " " + news)
	return nil
}

// mergeIntoTwin removes c if it has a twin, which gets the user's additions.
func (s *suite) mergeIntoTwin(_ context.Context, c *savedCase) error {
	if c.twin == nil {
		return nil
	}
	kept := c.twin
	for kept.twin != nil {
		kept = kept.twin
	}
	if kept.isRenewed { // it may no longer cover c
		return nil
	}
	if kept.adopt(c.caseFile) {
		if err := wholefile.Replace(kept.file, kept.text()); err != nil {
			return err
		}
	}
	return s.remove(c.file, kept.file+" has the same failure")
}

// renewIfOutdated renews a known failure that the call has found, if its variants no longer show it, if it has
// worsened, if it has schema 1, or if its line, the statements before that, or the name of its test have changed.
func (s *suite) renewIfOutdated(ctx context.Context, c *savedCase) error {
	if c.found == nil {
		return nil
	}
	found := mergeStatuses(c.found)
	now := s.sources.symptomOf(found[0].example)
	now.message = c.symptom.message
	if !c.isAbsent() && !c.hasWorsened && now == c.symptom && c.test == found[0].example.test.name {
		return nil
	}
	// A case of schema 1 may stand for several failures, such as all exits of its test.
	var renewed []newCase
	for _, f := range found {
		f.mayShrink = true
		if !c.symptom.isCounted {
			f.wordings = wordings{{example: f.example, shared: c.symptom.message, takesAll: true}}
		}
		renewed = append(renewed, s.casesOf(ctx, f)...)
	}
	if ctx.Err() != nil { // the old case may be better
		return ctx.Err()
	}
	for _, n := range renewed[1:] {
		if err := s.create(n.caseFile, "is a known failure"); err != nil {
			return err
		}
	}
	return s.renew(c, renewed[0].caseFile)
}

// renew replaces the file of the known failure c. The other runs of this call still see the old case.
func (s *suite) renew(c *savedCase, renewed *caseFile) error {
	renewed.variants = c.variants
	if renewed.rate.seeds < enoughSeeds && slices.Equal(renewed.flags, c.flags) {
		renewed.rate = c.rate
	}
	renewed.adopt(c.caseFile)
	c.isRenewed = true
	s.written = append(s.written, c.file)
	return s.rewrite(c.file, renewed, "is renewed, and still a known failure")
}

// promoteIfGone turns a known failure that is gone into a regression case. It drops the needs whose functions the fix
// has removed, and all of them if no variant has reached one. A later -save drops none, since the case would then pass
// without its point.
func (s *suite) promoteIfGone(_ context.Context, c *savedCase) error {
	if c.fixed || c.isRenewed || !c.isGone() {
		return nil
	}
	c.fixed = true
	news := "is now a regression case"
	c.needs = nil
	for _, t := range c.targets {
		switch {
		case t.lines == nil:
			news += "; it no longer aims at " + t.Function + ", which is gone"
		case !c.hasHitTarget:
			news += "; it no longer aims at " + t.Function + ", where no variant has paused a goroutine"
		default:
			c.needs = append(c.needs, t.need)
		}
	}
	isHoldHit := c.lostHold != nil && c.hasHitTarget
	if c.needs == nil && !isHoldHit && s.sources.hasLost(c.hold) {
		c.hold = savedHold{}
	}
	return s.rewrite(c.file, c.caseFile, news)
}

func (s *suite) rewrite(file string, c *caseFile, news string) error {
	if err := wholefile.Replace(file, c.text()); err != nil {
		return err
	}
	s.out.packageOutput("saved: " + file + " " + news)
	return nil
}

// casesOf returns a failure as known ones, one for each of its wordings.
func (s *suite) casesOf(ctx context.Context, f *failure) (all []newCase) {
	first := s.caseOf(ctx, f)
	// A message that only a variant has had was in no report. It may widen a wording, but gets no case here.
	sampled := slices.Clone(f.wordings)
	for _, other := range s.sample(ctx, first, f.example) {
		sampled.add(other, other.message)
	}
	for _, w := range sampled[:min(len(sampled), len(f.wordings))] {
		n := newCase{new(*first), f.example}
		if !w.shared.covers(f.example.message) {
			n = newCase{s.caseOf(ctx, &failure{example: w.example, rate: f.rate, mayShrink: f.mayShrink}), w.example}
		}
		n.symptom.message = w.shared
		all = append(all, n)
	}
	return all
}

// sample runs variants of c, the new case of f, and returns their failures at the same line.
func (s *suite) sample(ctx context.Context, c *caseFile, f *finding) (found []*finding) {
	if f.kind != assertion && f.kind != crash { // the others have no message
		return nil
	}
	saved := &savedCase{caseFile: c}
	s.sources.findTargets(saved)
	from := f.run.test
	t := &test{name: from.name, run: from.run, saved: saved, options: from.options}
	deadline := time.Now().Add(s.cpuTime)
	for number, failures := uint64(2), 0; number < 2+sampledVariants && failures < sampledFailures; number++ {
		if time.Now().After(deadline) { // as for the shrinker
			break
		}
		// Subtests that have ended the process would do so again, and a hang takes long.
		o, err := s.execute(ctx, plan{test: t, seed: number, firstSkip: c.skip, leftOut: f.run.leftOut,
			config: s.configure(t, number, skipping(f.run.leftOut, c.skip))})
		if err != nil || o.End == solo.Exhausted || o.End == solo.TimedOut {
			break
		}
		if o.findingLike(f) != nil {
			failures++
		}
		for _, other := range o.findings {
			if other.isLike(f) && s.excuse(other) == nil {
				found = append(found, other)
			}
		}
	}
	return found
}

// caseOf returns the example of a failure as a known one. It shrinks it if the report has not done that.
func (s *suite) caseOf(ctx context.Context, f *failure) *caseFile {
	best := f.example
	wasInterrupted := f.shrunk != nil && f.shrunk.ctx.Err() != nil && f.shrunk.cutShort
	if f.mayShrink && (f.shrunk == nil || wasInterrupted) {
		f.shrunk = s.shrink(ctx, f.example, s.shrinkRuns)
	}
	if f.shrunk != nil {
		best = f.shrunk.best
	}
	r := f.example.run
	c := &caseFile{test: best.test.name, symptom: s.sources.symptomOf(f.example), seed: r.seed, date: s.day,
		skip: r.firstSkip, flags: s.optionsOf(r.test).caseFlags, variants: defaultVariants, story: s.storyOf(best)}
	c.hold = s.sources.saveHold(r.config.Hold)
	if r.test.run != exactly(r.test.name) {
		c.run = r.test.run
	}
	if s.shownCase == nil && slices.Equal(c.flags, s.caseFlags) { // otherwise no seeds have run with the case's flags
		c.rate = f.rate
	}
	if from := r.test.saved; from != nil {
		c.seed = from.seed
		c.date = from.date
		c.hold = from.hold
		c.needs = slices.Clone(from.needs) // the seed alone does not lead to a failure of a variant
	}
	if best.run.config.Mode == wire.Listed && len(best.run.Interruptions) <= maxSavedNeeds {
		c.needs = s.needsOf(ctx, best.run.plan)
	}
	return c
}

// locate repeats a run of the mode [wire.Listed], and yields each interruption that has a line of the program, with the
// event that names the line. After an error it yields nothing, since reports and cases can do without.
func (s *suite) locate(ctx context.Context, p plan) iter.Seq2[interruptions.Interruption, *solo.Event] {
	tests := *p.config.Tests
	tests.Locates = true
	p.config.Tests = &tests
	p.isFresh = true
	return func(yield func(interruptions.Interruption, *solo.Event) bool) {
		r, err := s.start(ctx, p)
		if err != nil {
			return
		}
		for _, e := range r.Events {
			isLocated := e.Kind == wire.TestIsInterrupted && e.Interruptions < len(r.Interruptions)
			if isLocated && !yield(r.Interruptions[e.Interruptions], &e) {
				return
			}
		}
	}
}

// needsOf repeats a shrunk run, and returns its interruptions as needs. Each must have a line of the program.
func (s *suite) needsOf(ctx context.Context, p plan) (needs []need) {
	for i, e := range s.locate(ctx, p) {
		n := need{delay: i.Delay, timer: i.Timer, pass: max(e.Pass, 1)}
		if i.IsHold { // it takes no time, and the variants treat both alike
			n.delay = 0
		}
		n.site = s.sources.siteOf(location{e.Text, e.File})
		if n.Function != "" && !slices.Contains(needs, n) {
			needs = append(needs, n)
		}
	}
	return needs
}

// storyOf returns the end of the output of a failure, and its stacks.
func (s *suite) storyOf(f *finding) string {
	output := ownOutput(f)
	lines := slices.Collect(strings.Lines(output))
	return asStory(append(lines[max(0, len(lines)-storyLines):], s.describeEnd(f, output)...)...)
}

// asStory returns lines as the story of a case. The margin keeps a line from ending the story.
func asStory(lines ...string) string {
	var b strings.Builder
	for _, text := range lines {
		for line := range strings.SplitSeq(strings.TrimSuffix(text, "\n"), "\n") {
			line = printable.Text(readable(strings.TrimPrefix(line, indent)))
			b.WriteString(strings.TrimRight(indent+line, " ") + "\n")
		}
	}
	return b.String()
}
