package programs

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/programs/internal/build"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/scenarios/programs/internal/node"
	"schism/scenarios/programs/internal/volume"
)

// setting is a setting of the simulation, as opposed to one of the user's program. The name of a new setting has a dot,
// so that it cannot collide with a name of the user's.
type setting struct {
	name   string
	draw   drawing
	timing timing
	// values begins with the default. If parse is nil, the setting has no other values.
	values []string
	// meanings describes values[1:], for the report of a failure that needs one of them.
	meanings []string
	// set applies values[i] to a run. A setting with values beyond those listed has parse instead, which checks a value
	// and applies it.
	set   func(r *runSettings, i int)
	parse func(r *runSettings, value string) error
	// expand, if not nil, returns the values for which a value in Cluster.Settings stands. A case has one of them.
	expand func(value string) []string
}

// drawing is the way in which a run gets the value of a setting.
type drawing int

const (
	// varied draws among all values.
	varied drawing = iota
	// stated is for a fact about the servers, such as their file system. It has the first value unless the cluster or
	// the case names another. The trial run and the shrinker keep to the values of the cluster.
	stated
	// requested is like stated, but for an addition to the runs. The trial run and the shrinker prefer the first value.
	requested
)

// timing is the part of a run whose order a setting decides, if that is its only effect.
type timing int

const (
	ofGoroutines timing = iota + 1
	ofNetwork
)

// hostSettings lists the settings in the order in which a run draws them. The user's settings come before the first
// name with a dot.
var hostSettings = []setting{
	{name: node.YieldSetting, timing: ofGoroutines, values: texts(node.Yields()), expand: canonical(strconv.Atoi),
		parse: func(r *runSettings, value string) error { return parseInto(&r.Yield, value, strconv.Atoi) }},
	{name: "split", timing: ofNetwork, values: []string{"0", "4"}, expand: canonical(strconv.Atoi),
		parse: func(r *runSettings, value string) error { return parseInto(&r.Split, value, strconv.Atoi) }},
	{name: node.LagSetting, timing: ofGoroutines, values: texts(node.Lags()), expand: canonical(time.ParseDuration),
		parse: func(r *runSettings, value string) error { return parseInto(&r.Lag, value, time.ParseDuration) }},
	{name: strictSync, values: []string{"false"}, expand: canonical(strconv.ParseBool),
		parse: func(r *runSettings, value string) error { return parseInto(&r.Disk.Strict, value, strconv.ParseBool) }},

	{name: repliesSetting, draw: stated, values: []string{learnedReplies, "strict"},
		meanings: []string{"a reply with the status of success is an answer, unless Replies gives it another meaning"},
		set:      func(r *runSettings, i int) { r.learns = i == 0 }},
	{name: "go.scheduler", timing: ofGoroutines, values: []string{"uniform", "newest", "pct"},
		meanings: []string{
			"the goroutine that became ready last runs first, as in Go's own scheduler",
			"goroutines run by random priorities, so one can be overtaken for long, as when its thread is preempted",
		},
		set: func(r *runSettings, i int) { r.Policy = wire.Policy(i) }},
	{name: "disk.names", values: []string{"any-sync", "ext4", "xfs"},
		meanings: []string{
			"as on ext4, a sync of an unchanged file and an fdatasync of a renamed or overwritten one save no names",
			"as on XFS, a sync of an unchanged file or directory and an fdatasync of an overwritten file save no names",
		},
		set: func(r *runSettings, i int) { r.Disk.Names = volume.Names(i) }},
	{name: "disk.failed-sync", values: []string{"dropped", "cached"},
		meanings: []string{
			"as on ext4 and XFS, the data of a failed fsync stays readable until the power fails, " +
				"and no fsync saves it",
		},
		set: func(r *runSettings, i int) { r.Disk.CachesFailed = i > 0 }},
	{name: "disk.lost-append", values: []string{"short", "zeros"},
		meanings: []string{
			"as on ext4, a power loss can keep the size of an unsynced append, and leave zeros in place of its data",
		},
		set: func(r *runSettings, i int) { r.Disk.Zeros = i > 0 }},
	{name: "disk.listing", values: []string{"sorted", "hashed"},
		meanings: []string{"as on ext4, a directory lists its names in the order of their hashes"},
		set:      func(r *runSettings, i int) { r.HashedListing = i > 0 }},
	{name: "net.reads", timing: ofNetwork, values: []string{"separate", "merged"},
		meanings: []string{"as on Linux, one read can return the data of several writes"},
		set:      func(r *runSettings, i int) { r.MergedReads = i > 0 }},

	{name: "disk.power-loss", draw: stated, values: []string{"journal", "posix"},
		meanings: []string{
			"as POSIX allows, but not ext4 or XFS, a power loss can leave random bytes, and reorder sizes and names",
		},
		set: func(r *runSettings, i int) { r.Disk.POSIX = i > 0 }},
	{name: recorded.Layout, draw: stated, values: []string{recorded.LayoutHidden, recorded.LayoutVisible},
		meanings: []string{
			"line numbers, the addresses in the binary and the initializers of unused variables can change the run",
		},
		set: func(r *runSettings, i int) { r.HidesLayout = i == 0 }},
	{name: offsetsSetting, draw: stated, values: []string{"distinct", "spread", "seconds"},
		meanings: []string{
			"the wall clock of each server is 1.1 ms ahead of the previous one's",
			"the wall clock of each server is a second ahead of the previous one's",
		},
		set: func(r *runSettings, i int) { r.Offsets = node.Offsets(i) }},

	{name: raceSetting, draw: requested, values: []string{raceOff, raceOn},
		set: func(r *runSettings, i int) { r.race = i > 0 }},
	{name: "go.points", draw: requested, values: []string{"usual", "fine"},
		meanings: []string{"goroutines also switch after go statements, and timers can fire while they run"},
		set:      func(r *runSettings, i int) { r.FinePoints = i > 0 }},
	{name: "clock.date", draw: requested, values: []string{"2027-01-15"}, expand: expandDate, parse: parseDate},
	{name: "clock.time", draw: requested, values: []string{"08:00:00"}, expand: expandTime, parse: parseTime},
	{name: "disk.name-order", draw: requested, values: []string{"kept", "any"},
		meanings: []string{
			"as POSIX allows, but not ext4 or XFS, a power loss can undo a change of a name and keep a later one " +
				"in the same directory",
		},
		set: func(r *runSettings, i int) { r.Disk.ReordersNames = i > 0 }},
}

// strictSync is the setting with which only a sync of its own directory makes a name durable.
const strictSync = "strict-sync"

// offsetsSetting selects the differences between the wall clocks of the servers.
const offsetsSetting = "clock.offsets"

// apply checks a value of the setting, and gives it to a run.
func (s *setting) apply(r *runSettings, value string) error {
	if s.parse != nil {
		return s.parse(r, value)
	}
	i := slices.Index(s.values, value)
	switch {
	case i >= 0:
		s.set(r, i)
		return nil
	case s.draw == requested:
		return fmt.Errorf("want %s, not %q", strings.Join(s.values, " or "), value)
	}
	return fmt.Errorf("want one of %s, not %q", strings.Join(s.values, ", "), value)
}

// texts returns the values as a case has them.
func texts[T any](values []T) (all []string) {
	for _, v := range values {
		all = append(all, fmt.Sprint(v))
	}
	return all
}

// canonical returns an expand function that spells a value as Go prints it, such as "1s" for "1000ms". A known finding
// or the shrinker can then compare values as texts.
func canonical[T any](parse func(string) (T, error)) func(string) []string {
	return func(value string) []string {
		var v T
		if parseInto(&v, value, parse) != nil {
			return []string{value} // apply reports the error
		}
		return []string{fmt.Sprint(v)}
	}
}

// parseInto stores the parsed text in *v, unless it is malformed or negative.
func parseInto[T any](v *T, text string, parse func(string) (T, error)) error {
	parsed, err := parse(text)
	if err != nil || strings.HasPrefix(text, "-") {
		return fmt.Errorf("want a value of type %T that is not negative, not %q", parsed, text)
	}
	*v = parsed
	return nil
}

func expandDate(value string) []string {
	if value == "commit" {
		value = build.DayAfterCommit(".", node.EpochDate()).Format(time.DateOnly)
	}
	return []string{value}
}

func parseDate(r *runSettings, value string) error {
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

func parseTime(r *runSettings, value string) error {
	start, err := time.Parse(time.DateTime, node.EpochDate().Format(time.DateOnly)+" "+value)
	if err != nil {
		return fmt.Errorf("want any or a time of day, such as 23:59:50, not %q", value)
	}
	r.ClockShift += start.Sub(time.Unix(0, node.Epoch))
	return nil
}
