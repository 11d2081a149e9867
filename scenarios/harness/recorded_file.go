package harness

import (
	"cmp"
	"slices"
	"strconv"

	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/faults/classify"
)

// This file decides what a missing setting means in a case file. There are three kinds of files:
//
//   - An older file records a run or a result, but no level. It has the level 0, and so keeps its run.
//   - A file that schism has printed names its level, and all settings that depend on its test.
//   - Any other file is new. It gets the settings that a new run of its test would record.
//
// The parser adds the implied settings to the case, so that its copies and its next file have them too.

// adoptLevel completes the settings on which the reading of the schedule depends, and reports whether the file is new.
// Only the head of c has been parsed.
func (c *Case) adoptLevel() (isNew bool) {
	hasResult := c.Expect != "" || c.Guard != nil
	isPrinted := c.Digest != 0 || c.states(recorded.Complete, "true")
	if _, hasHost := valueOf(c.Settings, recorded.HostVersion); !isPrinted && !hasResult && !hasHost {
		c.recordLevel(recorded.Latest)
	}

	level := levelOf(c.Settings)
	hasFailure := c.Guard != nil || cmp.Or(c.Expect, Clean) != Clean
	if level == 0 && !isPrinted && !hasFailure {
		for _, name := range recorded.OfOlderScripts {
			row, _ := recorded.Find(name)
			c.recordOnce(name, row.Corrected)
		}
	}
	if level == 0 || isPrinted {
		return false
	}

	if _, hasScale := valueOf(c.Settings, recorded.TimeScale); !hasScale {
		s := c.Scenario.scaled()
		c.obstacle = s.obstacle()
		if s.factor() > 1 {
			c.recordOnce(recorded.TimeScale, strconv.Itoa(s.factor()))
		}
	}
	return true
}

// adoptDefaults gives the case of a new file the edition of its test, and the other defaults of a new run. Like any
// case, it has the usual value of each setting that new runs only vary.
func (c *Case) adoptDefaults() {
	if len(c.Schedule) > 0 && !c.states(recorded.AsWritten, "false") {
		c.recordAsWritten()
	}
	if c.Scenario.passesExits() {
		c.recordOnce(recorded.KnownExits, asListed)
	}

	asNew := *c
	asNew.isNew = true
	r := c.Runner()
	_, _, _ = r.beginCase(&asNew, Options{}) // the run of the case reports the error
	run := &r.Host.Run
	for _, s := range run.drawn() {
		if isListed(s.Name) || slices.Contains(run.defaults, s.Name) {
			c.recordOnce(s.Name, s.Value)
		}
	}
}

// completeRaisedLevel completes an older file to which a user has added a level. Such a file does not state that its
// faults were drawn, and its original run has no level of its own.
func (c *Case) completeRaisedLevel() {
	level := levelOf(c.Settings)
	if level == 0 || c.Digest == 0 {
		return
	}

	// A passing case that was saved without any fault lacks the setting too, and a user may have added faults since.
	_, isStated := valueOf(c.Settings, recorded.AsWritten)
	mayBeDrawn := len(c.Schedule) > 0 && c.Scenario.changes.Script == nil && !classify.HasCalls(c.Schedule)
	if !isStated && mayBeDrawn && (c.Guard != nil || !c.isEdited()) {
		c.recordOnce(recorded.AsWritten, "false")
	}
	if c.Guard != nil && c.Guard.Original != nil && levelOf(c.Guard.Original.Settings) == 0 {
		c.Guard.Original.recordLevel(level)
		c.Guard.Original.recordOnce(recorded.AsWritten, "false")
	}
}

// forFile returns the case to print in the place of c. Without a digest, its file must state that it is complete.
func (c *Case) forFile() *Case {
	printed := *c
	if c.Digest == 0 {
		printed.recordOnce(recorded.Complete, "true")
	}
	return &printed
}

// recordLevel gives c a level of rules, unless it names one.
func (c *Case) recordLevel(level recorded.Level) {
	c.recordOnce(recorded.RulesLevel, strconv.Itoa(int(level)))
}

// recordOnce gives c a setting, unless it has one with that name.
func (c *Case) recordOnce(name, value string) {
	if _, has := valueOf(c.Settings, name); !has {
		c.Settings = append(slices.Clip(c.Settings), Setting{Name: name, Value: value, usual: value})
	}
}

// dropSetting removes a setting from c, but not from the copies that share its settings.
func (c *Case) dropSetting(name string) {
	c.Settings = slices.DeleteFunc(slices.Clone(c.Settings), func(s Setting) bool { return s.Name == name })
}

// states reports whether c has a setting with the given value.
func (c *Case) states(name, value string) bool {
	stated, _ := valueOf(c.Settings, name)
	return stated == value
}
