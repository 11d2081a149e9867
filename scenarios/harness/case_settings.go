package harness

import (
	"slices"
	"strconv"

	"schism/scenarios/internal/cases/constants"
	"schism/scenarios/internal/cases/recorded"
)

// This file decides what a missing setting means in a case file. In a file that schism has printed, it means schism's
// first value, so that the case keeps its inputs when its test changes. A handwritten file gets the settings that a new
// run of its test would record. The parser adds these settings to the case, so that its copies have them too.

// adoptScale gives the case of a handwritten file the time scale of its test, with which its schedule is then read.
func (c *Case) adoptScale() {
	if _, hasScale := valueOf(c.Settings, recorded.TimeScale); hasScale {
		return
	}
	s := c.Scenario.scaled()
	c.obstacle = s.obstacle()
	if s.factor() > 1 {
		c.recordOnce(recorded.TimeScale, strconv.Itoa(s.factor()))
	}
}

// adoptDefaults gives the case of a handwritten file the other defaults of a new run. Like any case, it has the usual
// value of each setting that new runs only vary.
func (c *Case) adoptDefaults() {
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

// omissible returns the settings that the file of c leaves out, for its own run and for the original one. These are
// the host's first values. A file that notes a constant for a setting, or leaves it open, takes it from its test
// instead. So does a file without a run, since it could not note either.
func (c *Case) omissible() []Setting {
	if c.Digest == 0 {
		return nil
	}
	noted := constants.Log{Saved: c.constants}
	followsTest := func(s Setting) bool { return noted.Notes(s.Name) || slices.Contains(c.open, s.Name) }
	return slices.DeleteFunc(slices.Clone(c.Scenario.System.Protocol.Deployment.FirstValues), followsTest)
}

// restoreOmitted gives c those of the omitted settings for which its file has no line.
func (c *Case) restoreOmitted(omitted []Setting) {
	for _, s := range omitted {
		c.recordOnce(s.Name, s.Value)
	}
}

// openHostSettings names the settings of the host that c lacks, and for which the test of its run r lists several
// values. Such a case runs with each of them, and its bug may need any, so saving it must not fix one.
func (c *Case) openHostSettings(r *Report) (names []string) {
	for _, open := range r.constants.Open {
		if _, isOfHost := valueOf(c.Scenario.System.Protocol.Deployment.FirstValues, open.Name); isOfHost {
			names = append(names, open.Name)
		}
	}
	return names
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

// valueOf returns the value of the setting with the given name, if there is one.
func valueOf(settings []Setting, name string) (value string, has bool) {
	if at := slices.IndexFunc(settings, func(s Setting) bool { return s.Name == name }); at >= 0 {
		return settings[at].Value, true
	}
	return "", false
}
