package harness

import (
	"regexp"
	"slices"
	"strings"

	"schism/nemesis"
	"schism/scenarios/internal/cases/constants"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/faults/extreme"
	"schism/sim"
	"schism/sim/printable"
)

// This file finds the settings of a case that its test has lost; see Report.Unread.
//
// One run cannot show that. A test may ask for a setting only for its fifth server, or only in one mode, or only while
// it draws operations, and a case keeps that setting after it has been shrunk. So a setting is lost only if new runs do
// not read it either.

// offerSamples is the number of new runs that are set up before a setting counts as lost.
const offerSamples = 64

// unread returns Report.Unread for c, which the runner has just run.
func (r *Runner) unread(c *Case) (lost []Setting) {
	for _, s := range r.Host.Run.given {
		isRead := r.Scenario.System.reads(r.Host.Run.offers, s)
		if !isRead && !isListed(s.Name) && !r.newRunsRead(c, s) {
			lost = append(lost, Setting{Name: s.Name, Value: s.Value})
		}
	}
	return lost
}

// unreadNotices returns a sentence for each setting of Report.Unread.
func (r *Run) unreadNotices(unread []Setting) (notices []string) {
	for _, s := range unread {
		text := "the run ignores the setting " + printable.Excerpt(s.String())
		if r.Setting(s.Name) == "" {
			text += ", which the scenario does not have"
		} else {
			text = "the scenario does not list the value of the setting " + printable.Excerpt(s.String())
		}
		notices = append(notices, text)
	}
	return notices
}

// isListed reports whether package recorded lists a setting. Those of the host are not needed here, since every run of
// a cluster reads all of them.
func isListed(name string) bool {
	_, isRecorded := recorded.Find(name)
	return isRecorded
}

// modeName matches the values that a test is likely to compare with constants, unlike paths or other free text.
var modeName = regexp.MustCompile(`^\pL[\pL\d_-]*$`)

// reads reports whether a run of y with the given offers has asked for the setting s, and still knows its value.
func (y *System) reads(offers map[string]offer, s Setting) bool {
	o, isAsked := offers[s.Name]
	s.Value = o.spell(s.Value)
	switch {
	case !isAsked:
		return false
	case slices.Contains(o.values, s.Value), constants.IsAmount(s.Value), o.example != "":
		return true
	case y.Protocol.Deployment.Settings[s.Name] != nil:
		return false // the program gets the value, but may take an unknown one for its default
	case y.isWholeProgram() && strings.Contains(s.Name, "."):
		return true // the host refuses the values that it does not know
	}

	// A Pick without alternatives exists only so that a case can have another value.
	isFreeText := func(value string) bool { return !modeName.MatchString(value) }
	return !o.hasAlternatives || slices.ContainsFunc(o.values, isFreeText)
}

// newRunsRead reports whether some new run of the scenario of c reads the setting s.
func (r *Runner) newRunsRead(c *Case, s Setting) bool {
	y := &r.Scenario.System
	for i := range offerSamples {
		if i == len(r.sampledOffers) {
			r.sampledOffers = append(r.sampledOffers, r.offersOf(c, uint64(i)))
		}
		if y.reads(r.sampledOffers[i], s) {
			return true
		}
	}
	return y.reads(r.offersOf(c, c.Seed), s) // the case may stem from a rare run
}

// offersOf returns the offers of the run of a seed in the scenario of c.
func (r *Runner) offersOf(c *Case, seed uint64) map[string]offer {
	// This computer may refuse some runs, such as those with the race detector. They still have their offers.
	offers, _ := c.Scenario.atScale(r.Scenario.factor()).sampleOffers(seed, c.Schedule)
	return offers
}

// sampleOffers sets up the run of a seed, and returns its offers, even if the system refuses the run with an error. It
// simulates no event. The run has the given schedule if s cannot draw one.
func (s *Scenario) sampleOffers(seed uint64, schedule nemesis.Schedule) (map[string]offer, error) {
	sample, err := s.sample(seed, schedule)
	return sample.Host.Run.offers, err
}

// SampleOf sets up a new run of s with the given seed, at the time scale of c. It returns the operations of that run,
// and the values from which it draws each setting. If s cannot draw a schedule without a measurement, the run has that
// of c. SampleOf is exported for schism's own packages only.
func SampleOf(s *Scenario, c *Case, seed uint64) (w Workload, offered map[string][]string) {
	factor, _ := c.timeScale() // the run of c reports the error
	sample, err := s.atScale(factor).sample(seed, c.Schedule)
	if err == nil {
		w = sample.Host.clients.workload()
	}

	offered = map[string][]string{}
	for name, o := range sample.Host.Run.offers { // order: each name has its own entry
		offered[name] = o.values
	}
	for _, fixed := range s.changes.Settings {
		offered[fixed.Name] = []string{sample.Host.Run.offers[fixed.Name].spell(fixed.Value)}
	}
	return w, offered
}

// sample returns the runner with which sampleOffers has set up its run.
func (s *Scenario) sample(seed uint64, schedule nemesis.Schedule) (*Runner, error) {
	s = new(*s)
	s.scale = s.factor()
	s.tools.Servers = nil // it would measure the system
	chooser := sim.NewSeeded(seed)
	sample := NewRunner(s.withServers(s.size(chooser)))
	sample.Host.Run.isSample = true

	if s.Plan != nil && !s.System.isWholeProgram() { // the plans of programs may measure them too
		schedule = s.DrawSchedule(chooser, sample.servers, sample.clients)
	}
	return sample, refusalOf(func() { sample.draw(chooser, schedule, extreme.Value{}) })
}
