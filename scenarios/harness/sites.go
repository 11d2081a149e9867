package harness

import (
	"fmt"
	"slices"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/observe/programio"
	"schism/sim"
)

// This file fits the clients of a run to its sites, and finds out whether the sites have caused its failure.

// One attempt of a client may take attemptTrips round trips between sites: one to connect, one to ask, two for a write
// through a follower, and two behind an earlier write. An operation may take operationAttempts of these.
const (
	writeTrips        = 2
	attemptTrips      = 2 + 2*writeTrips
	operationAttempts = 4
)

// ClientTimeouts returns the timeouts that a client needs in this run, given those that suit nearby servers. patience
// is its wait for one server, and giveUp that for a whole operation. They grow only if the run has distant sites: to at
// least 6 and 24 of the longest round trips. Call it in System.Setup for a client of your own.
func (r *Run) ClientTimeouts(patience, giveUp time.Duration) (time.Duration, time.Duration) {
	attempt := attemptTrips * r.siteTrip
	return max(patience, attempt), max(giveUp, operationAttempts*attempt)
}

// siteFactor returns the factor by which the sites lengthen the default timeouts of clients, rounded up.
func (r *Run) siteFactor() time.Duration {
	patience, _ := r.ClientTimeouts(defaultPatience, 0)
	return (patience-1)/defaultPatience + 1
}

// sitesOf returns the sites of a schedule.
func sitesOf(schedule nemesis.Schedule) (all []nemesis.Sites) {
	for _, e := range schedule {
		fault, _ := classify.Fault(e.Do)
		if sites, ok := fault.(nemesis.Sites); ok {
			all = append(all, sites)
		}
	}
	return all
}

// siteTripOf returns the longest round trip between the sites of a schedule, or 0.
func siteTripOf(schedule nemesis.Schedule) (longest time.Duration) {
	for _, sites := range sitesOf(schedule) {
		longest = max(longest, 2*sites.Max)
	}
	return longest
}

// checkSites returns an error if a schedule places a role at a site.
func checkSites(schedule nemesis.Schedule) error {
	for _, sites := range sitesOf(schedule) {
		if err := sites.Check(); err != nil {
			return err
		}
	}
	return nil
}

// plannedSiteTrips returns a function for the longest round trip between the sites that StartFaults would add to the
// steps of a seed. The clients need it from the start: if their timers changed with that step, the earlier events would
// not repeat. sample is any run of s.
func (s *Scenario) plannedSiteTrips(sample *Run) func(seed uint64) time.Duration {
	isDefaultPlan := s.tools.IsDefault && s.changes.Script == nil // it has no sites, and may need a measurement
	if isDefaultPlan || s.Plan == nil || CheckBuiltInPlan(s) != nil {
		return func(uint64) time.Duration { return 0 }
	}
	return func(seed uint64) time.Duration {
		return siteTripOf(s.Plan(sim.NewSeeded(seed), sample.Servers, sample.Clients))
	}
}

// setUpSites sets the round trips of the run.
func (h *host) setUpSites() {
	r := &h.Run
	r.siteTrip = siteTripOf(h.schedule)
	if r.replays && r.isGiven(recorded.SiteTrip) {
		r.siteTrip = max(r.siteTrip, Pick(r, recorded.SiteTrip, time.Duration(0)))
		r.undrawn++
	}
	r.RoundTrip = h.scenario.roundTrip() + r.siteTrip

	// New runs refuse such a line, but a saved case must still run.
	if err := checkSites(h.schedule); err != nil {
		r.Notice(err.Error())
	}
}

// leastSiteOps is the number of operations for which timeForSites allows at least. Recipes and probes are in no list.
const leastSiteOps = 40

// timeForSites returns the time that the sites add to the limit of the run, since they slow each operation down.
func (h *host) timeForSites() time.Duration {
	if h.Run.siteFactor() == 1 || h.scenario.Whole {
		return 0
	}
	ops := leastSiteOps
	for _, list := range h.clients.workload() {
		ops = max(ops, len(list))
	}
	return time.Duration(ops) * attemptTrips * h.Run.siteTrip
}

// distance is the cause of a run that lacks progress because its sites are too far apart.
type distance struct {
	roundTrip time.Duration
	// timeouts describes those of the servers, or is "" if they are unknown.
	timeouts string
	// isOnlySlow is set if the run is valid, but has missed a deadline.
	isOnlySlow bool
}

// blameSites sets r.distance if r lacks progress only because of its sites. The verdict stays, since the outage is
// real. o holds the options of the run.
//
// Any change of the latency can hide a bug that depends on timing, so a pass without the sites is not enough. They must
// also be distant, or stop the system without the help of a fault.
func (r *Report) blameSites(o *Options) {
	// The shrinker and the searches for causes need only the ID. A hunt also omits most digests, but has an audit.
	isReported := (!o.NoDigest || o.Audit) && !o.NoChecks && !o.Repeats
	if !isReported || !r.lacksProgress() {
		return
	}
	roundTrip := siteTripOf(r.Schedule)
	if roundTrip == 0 {
		return
	}

	isSites := func(e nemesis.Entry) bool { return sitesOf(nemesis.Schedule{e}) != nil }
	nearby := r.rerunWithout(isSites, o)
	if nearby == nil || nearby.Verdict != checker.Valid {
		return
	}
	isOnlySlow := r.Verdict == checker.Valid
	if isOnlySlow && nearby.lacksProgress() {
		return
	}

	// Sites slow correct servers down long before they stop them, and a wrong blame hides the usual causes of a bug.
	trips := time.Duration(attemptTrips)
	if len(r.Violations) > 0 {
		trips = writeTrips
	}
	isDistant := trips*roundTrip > defaultPatience*time.Duration(r.Scenario.factor())
	if !isDistant {
		isFault := func(e nemesis.Entry) bool { return e.Do.Takes() != 0 }
		if calm := r.rerunWithout(isFault, o); calm == nil || !calm.lacksProgress() {
			return
		}
	}

	r.distance = &distance{roundTrip, r.timing.Timeouts, isOnlySlow}
	if r.Verdict == checker.Unknown { // such a run has reasons in the place of a headline
		r.withholdAt(0, "sites", SitesCauseOf(r))
	}
}

// lacksProgress reports whether the first violation of r is one of liveness, r has no verdict for lack of time, or r is
// valid but has missed a deadline.
func (r *Report) lacksProgress() bool {
	switch {
	case len(r.Violations) > 0:
		return programio.IsAboutProgress(r.Violations[0].ID)
	case r.Verdict == checker.Unknown:
		return r.Stop == sim.StopLimit
	}
	return slices.ContainsFunc(r.Obligations, func(o checker.Obligations) bool { return o.Missed > 0 })
}

// rerunWithout repeats the run of r without some lines of its schedule. It returns nil if that run cannot be made.
func (r *Report) rerunWithout(isOmitted func(nemesis.Entry) bool, o *Options) *Report {
	of := r.of
	if of == nil {
		of = DrawCase(r.Scenario, r.Seed, sim.NewSeeded(r.Seed))
	}
	c := *of
	c.Schedule = slices.DeleteFunc(slices.Clone(c.Schedule), isOmitted)

	report, err := c.Run(Options{NoDigest: true, Repeats: true, Outside: o.Outside, Budget: o.Budget,
		MaxEvents: o.MaxEvents})
	if err != nil {
		return nil
	}
	return report
}

// SitesCauseOf returns a sentence in lower case if the sites have caused the lack of progress in r, and otherwise "".
// It is exported for schism's own packages only.
func SitesCauseOf(r *Report) string {
	d := r.distance
	if d == nil {
		return ""
	}

	timeouts := "the servers' timeouts"
	if d.timeouts != "" {
		timeouts += " (" + d.timeouts + ")"
	}
	result := "passes"
	if d.isOnlySlow {
		result = "meets its deadlines"
	}
	return fmt.Sprintf("%s are probably too short for the round trip of %v between the sites: the run %s without its "+
		"sites", timeouts, d.roundTrip, result)
}
