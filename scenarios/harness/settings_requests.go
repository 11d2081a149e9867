package harness

import (
	"errors"
	"fmt"
	"time"

	"schism/nemesis"
)

// This file has the settings that a built-in scenario never draws, and reads only at a user's request.

// requests holds the settings that a user has given a run.
type requests struct{ run *Run }

// RequestsOf returns the settings that a user has given the run r. Reading them leaves the random numbers of all other
// settings in place. It is exported for schism's own packages only.
func RequestsOf(r *Run) requests { return requests{r} }

// Any reports whether a user has chosen some setting of the run.
func (q requests) Any() bool { return q.run.hasChosen }

// Schedule returns the faults of the run.
func (q requests) Schedule() nemesis.Schedule { return q.run.schedule }

// Warn is [Run.Notice] for a text that the report of a failure must also have.
func (q requests) Warn(text string) {
	q.run.Notice(text)
	q.run.warnings = append(q.run.warnings, text)
}

// Decline refuses the run if a user has given one of the named settings, which it does not offer.
func (q requests) Decline(names []string, reason string) {
	for _, name := range names {
		if q.run.isGiven(name) {
			Refuse(fmt.Errorf("setting %s: %s", name, reason))
		}
	}
}

// HasChosen reports whether a user has fixed a setting with WithSetting. The draws of a case do not count.
func (q requests) HasChosen(name string) bool { return q.run.chosen.Has(name) }

// Reject refuses a setting that the scenario would ignore. A saved experiment must still open, so it gets a notice.
func (q requests) Reject(name, reason string) {
	text := fmt.Sprintf("setting %s: %s", name, reason)
	if q.run.isSample || !q.HasChosen(name) { // WithSetting tries its setting in samples
		Refuse(errors.New(text))
	}
	q.run.Notice("the run ignores the " + text)
}

// AssumesMajorities reports whether the description or the faults of the scenario are only right with majorities.
func (q requests) AssumesMajorities() bool { return q.run.assumesMajorities }

// Switch returns the value of a setting that is false by default.
func (q requests) Switch(name string) (isOn, isGiven bool) { return requested(q.run, name, false) }

// NewDefault returns the value of a setting that is true by default, and that each new case records. A saved case
// without it is older than the setting. It gets false, since its bug may depend on that.
func (q requests) NewDefault(name string) bool {
	r := q.run
	addOffer(r, name, true, nil)
	setting := Setting{Name: name, Value: "true", usual: "true"}
	switch {
	case r.isGiven(name):
		setting.Value, _ = valueOf(r.given, name)
	case r.isOfNewFile: // a handwritten file has the defaults of a new run
		r.defaults = append(r.defaults, name)
	case r.replays:
		return false
	}

	isOn := settingOf(setting, []bool{true, false})
	setting.Value = fmt.Sprint(isOn)
	r.record(setting)
	return isOn
}

// Text returns the value of a setting that the system parses itself. Errors show the example.
func (q requests) Text(name, usual, example string) string {
	value, _ := requested(q.run, name, usual)
	q.AllowText(name, example)
	return value
}

// AllowText lets a user give any text for a setting that the run has asked for. Errors show the example.
func (q requests) AllowText(name, example string) {
	if o, isListed := q.run.offers[name]; isListed {
		o.example = example
		q.run.offers[name] = o
	}
}

// Timeout returns the value of a setting that must lie between least and most.
func (q requests) Timeout(name string, usual, least, most time.Duration) (value time.Duration, isGiven bool) {
	value, isGiven = requested(q.run, name, usual)
	if value < least || value > most {
		Refuse(fmt.Errorf("setting %s: want %v to %v, not %v", name, least, most, value))
	}
	return value, isGiven
}

// requested returns the value that a user has given a setting, or else usual.
func requested[T Settable](r *Run, name string, usual T) (value T, isGiven bool) {
	addOffer(r, name, usual, nil)
	if !r.isGiven(name) {
		return usual, false
	}

	r.hasChosen = true
	value = Pick(r, name, usual)
	r.settings[len(r.settings)-1].single = false // even the usual value may override that of the scenario
	r.undrawn++
	return value, true
}
