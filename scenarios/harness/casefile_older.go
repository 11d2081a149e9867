package harness

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"schism/scenarios/internal/cases/experiment"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/faults/classify"
)

// This file translates the files of earlier releases while they are parsed. No other code knows their settings.
//
// It is not enough to drop the retired lines. A missing line had a meaning too, and some of those meanings are still
// inputs of a run. For example, a bug that needs random bytes after a power loss would pass without the line
// "setting disk.power-loss posix". So the translation writes these values out.

// fileForm holds the facts about a case's file that decide what its missing lines mean.
type fileForm struct {
	schema int
	// isPrinted is set if schism has written the file, and isHandwritten if it takes its defaults from its test.
	// Neither is set for an older file with a result to which a user has added no level.
	isPrinted, isHandwritten bool
	// isLevelZero is set for an older file that is not handwritten, and names no higher level of rules.
	isLevelZero bool
	// hasDrawnRules is set if the file implies the rules for drawn faults.
	hasDrawnRules bool
}

// isOlder reports whether the file has one of the schemas that need a translation.
func (f *fileForm) isOlder() bool { return f.schema < 3 }

// translateHead completes c.form, and gives c today's settings. Only the head of c has been parsed. For an original
// run, of is its case, and otherwise nil.
func (c *Case) translateHead(of *Case) error {
	level, hasLevel := valueOf(c.Settings, recorded.RulesLevel)
	if hasLevel && level != "0" && level != "1" {
		return fmt.Errorf("case: setting %s: want 0 or 1, not %q", recorded.RulesLevel, level)
	}

	f := &c.form
	switch {
	case of != nil:
		*f = of.form
		f.isHandwritten = false
		f.hasDrawnRules = f.isOlder() && level != "1"
	case f.isOlder():
		_, hasHost := valueOf(c.Settings, recorded.HostVersion)
		hasFailure := c.Guard != nil || cmp.Or(c.Expect, Clean) != Clean
		f.isPrinted = c.Digest != 0 || c.states(recorded.Complete, "true")
		isUsed := f.isPrinted || hasFailure || c.Expect != "" || hasHost
		f.isLevelZero = level == "0" || !hasLevel && isUsed
		f.isHandwritten = !f.isPrinted && !f.isLevelZero
		f.hasDrawnRules = f.isLevelZero && (f.isPrinted || hasFailure)
	default:
		f.isPrinted = f.isPrinted || c.Digest != 0
		f.isHandwritten = !f.isPrinted
	}

	c.translateEnsemble()
	if !f.isOlder() && f.isPrinted { // a test may now use a retired name for a setting of its own
		c.dropSetting(recorded.RulesLevel)
		return nil
	}
	if !f.isHandwritten {
		c.writeOutImplied()
	}
	c.dropRetired()
	return nil
}

// translateEnsemble renames the setting ensemble of the built-in ZAB, which files of all schemas may have. Its values
// are now those of the setting members.
func (c *Case) translateEnsemble() {
	const former = "ensemble"
	p := &c.Scenario.System.Protocol
	if !p.Deployment.IsBuiltIn || p.Reign != "epoch" {
		return
	}
	today := func(value string) string { return strings.Replace(value, "majority", "all", 1) }

	for i, s := range c.Settings {
		if s.Name == former {
			c.Settings[i] = Setting{Name: membersSetting, Value: today(s.Value)}
		}
	}
	chosen := c.Scenario.changes.Settings
	if i := slices.IndexFunc(chosen, func(s experiment.Setting) bool { return s.Name == former }); i >= 0 {
		others := slices.Delete(slices.Clone(chosen), i, i+1)
		c.Scenario = c.Scenario.withSettings(others.With(membersSetting, today(chosen[i].Value)))
	}
}

// writeOutImplied adds the settings whose absence from an older file means another value than today.
func (c *Case) writeOutImplied() {
	y := &c.Scenario.System
	isCluster := y.Protocol.Deployment.Settings != nil
	if isCluster {
		c.recordOnce("client.replies", "strict")
	}
	if c.form.isLevelZero && isCluster {
		c.recordOnce("disk.power-loss", "posix")
	}
	if c.form.isLevelZero && y.isWholeProgram() {
		c.recordOnce(recorded.Layout, recorded.LayoutVisible)
	}
	if c.form.hasDrawnRules {
		c.recordOnce(recorded.AsWritten, "false")
	}

	isRaft := y.Protocol.Deployment.IsBuiltIn && y.Protocol.Reign == "term"
	if isRaft && c.states("half-is-enough", "true") && !c.states(recorded.HalfLeads, "true") {
		c.recordOnce("no-check-quorum", "false")
	}
}

// dropRetired removes the retired settings from c and from its experiment, and replaces retired values.
func (c *Case) dropRetired() {
	var settings []Setting
	for _, s := range c.Settings {
		if value, exists := recorded.Translate(s.Name, s.Value); exists {
			s.Value = value
			settings = append(settings, s)
		}
	}
	c.Settings = settings

	var chosen experiment.Settings
	for _, s := range c.Scenario.changes.Settings {
		if value, exists := recorded.Translate(s.Name, s.Value); exists {
			chosen = chosen.With(s.Name, value)
		}
	}
	if !slices.Equal(chosen, c.Scenario.changes.Settings) {
		c.Scenario = c.Scenario.withSettings(chosen)
	}
}

// translateRuns writes out the values that depend on the faults and the operations of an older file.
func (c *Case) translateRuns() {
	if !c.form.isOlder() || c.form.isHandwritten {
		return
	}

	// A file to which a user has added a level does not state that its faults were drawn. But a passing case that was
	// saved without any fault does not state it either, and its user may have added faults since.
	_, isStated := valueOf(c.Settings, recorded.AsWritten)
	mayBeDrawn := len(c.Schedule) > 0 && c.Scenario.changes.Script == nil && !classify.HasCalls(c.Schedule)
	if !isStated && mayBeDrawn && c.Digest != 0 && (c.Guard != nil || !c.isEdited()) {
		c.recordOnce(recorded.AsWritten, "false")
	}

	g := c.Guard
	takes := TakesOf(c)
	if c.form.hasDrawnRules {
		c.recordDrawnWorkload()
	}
	if g != nil && g.Original != nil && c.form.isLevelZero {
		g.Original.recordDrawnWorkload()
		takes |= TakesOf(g.Original)
	}

	// At level 0, a file could not say that its author has exceeded the system's claim on purpose.
	isWritten := c.Scenario.changes.Script != nil || c.states(recorded.AsWritten, "true")
	if g != nil && c.form.isLevelZero && (isWritten || g.Original == nil) {
		g.Unclaimed |= takes & AssumptionsOf(c.Scenario)
	}
}

// translateAssertion sets FailedIn in a file that has noted its failed assertion only in its story.
func (c *Case) translateAssertion() {
	const notice = "notice   the case has the steps, but not the assertions"
	if c.FailedIn == "" && strings.HasPrefix(c.Story, notice) {
		c.FailedIn = "its test"
	}
}
