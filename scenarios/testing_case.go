package scenarios

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"time"

	"schism/checker/textfile"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/brief"
	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/hunt/testconfig"
	"schism/scenarios/internal/process/checkout"
	"schism/scenarios/internal/process/plaindata"
	"schism/scenarios/tool/inflight"
	"schism/scenarios/tool/wholefile"
	"schism/sim/printable"
)

// This file adapts a Go test to the conclusion on one case. It decides nothing, and calls no other file testing*.go.

// caseTest is a test that checks saved cases. Its methods return the message with which it must fail, or "".
type caseTest struct {
	t TB
	// flight has the fields that all runs of the test have in common, for the watcher.
	flight inflight.Run
	// drawsFaults is false for a test in steps. That makes its own faults, and no case shows which test has saved it.
	drawsFaults bool
	// hasFailed is set once a guarded case has not passed.
	hasFailed bool
}

// watchTest makes sure that the test process has a watcher, which reports a run that ends the process. It returns the
// fields that all runs of the test t in the package pkg have in common.
func watchTest(t TB, pkg string) inflight.Run {
	t.Helper()
	if err := inflight.Watch(); err != nil {
		t.Fatalf("%v", err)
	}
	return inflight.Run{Test: inflight.TestPattern(t.Name()), Command: inflight.GoTest(pkg, t.Name())}
}

// logf logs a message if t has a log.
func logf(t TB, format string, args ...any) {
	t.Helper()
	if t, ok := t.(interface{ Logf(string, ...any) }); ok {
		t.Logf("%s", printable.Log(fmt.Sprintf(format, args...)))
	}
}

// fatal ends the test with a message, unless that is "".
func (c *caseTest) fatal(failure string) {
	c.t.Helper()
	if failure != "" {
		c.t.Fatalf("%s", printable.Log(failure))
	}
}

// styleOf returns the style for the case in a file.
func (c *caseTest) styleOf(file string) corpus.Style {
	replay := "SCHISM_CASE=" + checkout.ShellWord(corpus.Absolute(file)) + " " + c.flight.Command
	return corpus.Style{Replay: replay, Save: "SCHISM_SAVE=1 " + replay, IsGoTest: true, ShowsMismatches: true}
}

// watched calls work, which makes the runs of k.
func (c *caseTest) watched(k *CorpusCase, work func()) {
	run := c.flight
	run.Scenario = k.Case.Scenario.Name
	run.File = k.File
	run.Command = c.styleOf(k.File).Replay
	inflight.Do(run, work)
}

// replay checks a case for which the test has asked.
func (c *caseTest) replay(k *CorpusCase) (failure string) {
	c.t.Helper()
	strict, badStrict := testconfig.Switch("SCHISM_STRICT")
	save, badSave := testconfig.Switch("SCHISM_SAVE")
	err := errors.Join(badStrict, badSave)
	if err == nil && save {
		err = c.saveAgain(k)
	}

	review := k.Review()
	review.Strict = strict
	review.Concludes = true
	var r *CaseResult
	if err == nil {
		c.watched(k, func() { r, err = review.Check(context.Background()) })
	}
	if err != nil {
		return err.Error()
	}
	return c.message(r, r.Effects().Replay, "")
}

// saveAgain writes the case to its file with the result that it has now, as the subcommand save does. It refuses to
// make a regression case expect a violation, so that the variable cannot drop a guard unnoticed.
//
// SCHISM_GUARDS takes the place of the flag --guards, but only for the one case that SCHISM_CASE names.
func (c *caseTest) saveAgain(k *CorpusCase) error {
	c.t.Helper()
	old, err := os.ReadFile(k.File)
	if err != nil {
		return err
	}
	review := k.Review()
	if id := os.Getenv("SCHISM_GUARDS"); id != "" && isRequested(k.File) {
		if err := review.SetGuard(id); err != nil {
			return fmt.Errorf("SCHISM_GUARDS: %w", err)
		}
	}

	guarded := k.Case.Regression()
	var r *CaseResult
	c.watched(k, func() { r, err = review.Accept(context.Background()) })
	style := c.styleOf(k.File)
	switch {
	case errors.Is(err, harness.ErrOtherResult):
		return errors.New(k.File + " " + style.NotSaved(r, err))
	case err != nil:
		return err
	case guarded && !k.Case.Regression():
		return fmt.Errorf("%s is not saved: the regression case fails with %s", k.File, k.Case.Expect)
	}
	for _, line := range style.Warnings(r) {
		logf(c.t, "%s: %s", k.File, line)
	}
	return wholefile.Replace(k.File, k.Case.Rewrite(textfile.Decode(old)))
}

// message returns the message about a conclusion with the given effect, and logs the limits of a pass. The lines of
// notice follow the report of a run.
func (c *caseTest) message(r *CaseResult, effect corpus.Effect, notice string) string {
	c.t.Helper()
	if effect == corpus.Pass {
		for _, caveat := range r.Caveats {
			logf(c.t, "%s passes, but %s", r.File, caveat)
		}
		return ""
	}

	style := c.styleOf(r.File)
	var run strings.Builder
	r.Report.Replay = style.Replay
	r.Report.Columns = brief.IndentedWidth
	switch {
	case !corpus.RestsOnRun(r):
		run.WriteString("replay   " + style.Replay + "\n")
	case isRequested(r.File): // the test prints as much as the subcommand replay
		_ = r.Report.WriteStory(&run) // a strings.Builder returns no error
	default:
		run.WriteString(corpus.FailureOf(r.Report))
	}
	return "\n" + run.String() + corpus.DivergenceOf(r) + notice + strings.TrimSuffix(style.Lines(r), "\n")
}

// isRequested reports whether SCHISM_CASE names a file.
func isRequested(file string) bool {
	requested, err := os.Stat(os.Getenv("SCHISM_CASE"))
	if err != nil {
		return false
	}
	info, err := os.Stat(file)
	return err == nil && os.SameFile(requested, info)
}

// notChecked returns the message about a file that has no conclusion.
func notChecked(file, reason string) string {
	return "\n" + file + " is not checked: " + strings.TrimPrefix(reason, file+": ")
}

// afterRename is the advice for a case whose property a test lacks.
const afterRename = "if you have renamed that property, replace its ID throughout the file"

// underProperty checks the case of another property in a test of s.
func (c *caseTest) underProperty(k *corpus.TestCase, s *Scenario) (failure string) {
	c.t.Helper()
	switch common := c.guardOnce(k.WithCommonProperties()); {
	case common.outcome == corpus.Regressed:
		return common.failure
	case common.failure != "" && !k.NeedsOtherProperty(): // else only its own test can check it
		return common.failure + "\nthe case is of " + k.FormerName + "; " + afterRename
	case !harness.HasProperty(s) || !c.drawsFaults || !k.HasFaultsOf(s):
		return ""
	}

	var r *CaseResult
	c.watched(&k.CorpusCase, func() { r = k.CheckOriginal() })
	if r == nil {
		return ""
	}
	return c.message(r, r.Effects().Guard, "") + "\n" + afterRename
}

// guarded is the result of a case in a test that has not asked for it.
type guarded struct {
	outcome corpus.Outcome
	// failure is the message with which the test must fail, or "".
	failure string
	// test is the name of the test that has checked the case.
	test string
}

// sharedResults maps the key of a case and its system to a function that returns its result, which it computes once.
var sharedResults sync.Map

// guardOnce checks a case, unless another test has done so on a system that is certain to behave alike.
func (c *caseTest) guardOnce(k *CorpusCase) guarded {
	c.t.Helper()
	essence := harness.Essence(k.Case.Scenario)
	key, isPlain := plaindata.KeyOf([]any{corpus.Absolute(k.File), string(k.Case.Text()), essence})
	if !isPlain { // the system has a function of the user's
		return c.guardCase(k, twoSystems)
	}

	notice := twoSystems
	if k.Case.Scenario.System.Protocol.Deployment.IsBuiltIn {
		notice = ""
	}
	once, _ := sharedResults.LoadOrStore(key, sync.OnceValue(func() guarded { return c.guardCase(k, notice) }))
	g := once.(func() guarded)()
	switch {
	case g.test == c.t.Name():
	case g.failure != "":
		g.failure = asReportedIn(k.File, g.test)
	default:
		logf(c.t, "%s has passed on the same system in %s", k.File, g.test)
	}
	return g
}

// asReportedIn returns the message about a case whose report another test has printed.
func asReportedIn(file, test string) string { return "\n" + file + " fails, as reported in " + test }

// twoSystems follows the report of a case that has failed in a test which has not asked for it.
const twoSystems = "notice   each system with this name runs the case; if this one is meant to differ,\n" +
	"         give it a name of its own, or state the difference in System.Assumes or Scenario.Finds\n"

// reportedIn maps each failing run of a case to the test that has printed its report.
var reportedIn sync.Map

// guardCase makes the runs for guardOnce. notice follows the report of a regression.
func (c *caseTest) guardCase(k *CorpusCase, notice string) guarded {
	c.t.Helper()
	ctx := context.Background()
	if end, isBounded := testconfig.Deadline(c.t); isBounded {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Until(end)/2) // the test's own runs follow
		defer cancel()
	}

	review := k.Review()
	review.IsShared = true
	review.Concludes = true
	var r *CaseResult
	var err error
	c.watched(k, func() { r, err = review.Check(ctx) })

	g := guarded{test: c.t.Name()}
	switch {
	case err != nil && ctx.Err() != nil:
		g.failure = notChecked(k.File, "half of the test's remaining time has passed; raise -timeout")
	case err != nil:
		g.failure = notChecked(k.File, err.Error()+"\nreplay   "+c.styleOf(k.File).Replay)
	case r.Outcome != corpus.Regressed:
		g.outcome = r.Outcome
		g.failure = c.message(r, r.Effects().Guard, "")
	default:
		g.outcome = r.Outcome
		run := fmt.Sprint(corpus.Absolute(k.File), r.Report.ID(), r.Report.Digest)
		if test, _ := reportedIn.LoadOrStore(run, g.test); test != g.test {
			g.failure = asReportedIn(k.File, test.(string))
		} else {
			g.failure = c.message(r, r.Effects().Guard, notice)
		}
	}
	return g
}
