package programs

import (
	"fmt"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/programs/internal/build"
	"schism/scenarios/programs/internal/node"
)

// requested is a setting that a run has only if its cluster or its case names it. Otherwise it has its usual value.
type requested struct {
	name, usual string
	// expand returns the values for which a value in Cluster.Settings stands. A case has one of them.
	expand func(value string) []string
	// apply checks a value, and gives it to a run.
	apply func(r *node.Run, value string) error
}

// requestedSettings must only grow at its end; see [harness.Opt].
var requestedSettings = []requested{
	{"go.points", "usual", func(value string) []string { return []string{value} }, applyPoints},
	{"clock.date", "2027-01-15", expandDate, applyDate},
	{"clock.time", "08:00:00", expandTime, applyTime},
}

// parse returns the values from which runs draw.
func (s requested) parse(given []string) (values []string, _ error) {
	for _, value := range given {
		values = append(values, s.expand(value)...)
	}
	for _, value := range values {
		if err := s.apply(new(node.Run), value); err != nil {
			return nil, err
		}
	}
	return values, nil
}

// drawRequested gives a run the values of requestedSettings.
func (s *settings) drawRequested(run *node.Run) {
	for _, setting := range requestedSettings {
		value := harness.Opt(run.Run, setting.name, setting.usual, s.requested[setting.name])
		if err := setting.apply(run, value); err != nil {
			harness.Refuse(fmt.Errorf("setting %s: %w", setting.name, err))
		}
	}
}

func applyPoints(r *node.Run, value string) error {
	if value != "usual" && value != "fine" {
		return fmt.Errorf("want usual or fine, not %q", value)
	}
	r.FinePoints = value == "fine"
	return nil
}

func expandDate(value string) []string {
	if value == "commit" {
		value = build.DayAfterCommit(".", node.EpochDate()).Format(time.DateOnly)
	}
	return []string{value}
}

func applyDate(r *node.Run, value string) error {
	const first, last = 2018, 2036 // the certificates of the nodes are valid in these years
	date, err := node.ParseDate(value)
	if err != nil || date.Year() < first || date.Year() > last {
		return fmt.Errorf("want commit or a date from %d to %d, such as 2027-01-15, not %q", first, last, value)
	}
	r.ClockShift += date.Sub(node.EpochDate())
	return nil
}

func expandTime(value string) (values []string) {
	if value != "any" {
		return []string{value}
	}
	for seed := range uint64(256) {
		start := node.EpochDate().Add(node.DrawTimeOfDay(seed, 3*time.Second, 20*time.Second))
		values = append(values, start.Format(time.TimeOnly))
	}
	return values
}

func applyTime(r *node.Run, value string) error {
	start, err := time.Parse(time.DateTime, node.EpochDate().Format(time.DateOnly)+" "+value)
	if err != nil {
		return fmt.Errorf("want any or a time of day, such as 23:59:50, not %q", value)
	}
	r.ClockShift += start.Sub(time.Unix(0, node.Epoch))
	return nil
}
