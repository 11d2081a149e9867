package record

import (
	"cmp"
	"math"
	"strconv"
	"strings"
	"time"

	"schism/checker/internal/literal"
	"schism/sim"
)

// moment is a time: a number of any unit, or the seconds of a date.
type moment struct {
	whole int64
	// fraction is the part behind the point, in units of 1e-18, with the sign of the number.
	fraction int64
}

// compare returns a negative number if m is before o, and 0 if they are equal.
func (m moment) compare(o moment) int {
	return cmp.Or(cmp.Compare(m.whole, o.whole), cmp.Compare(m.fraction, o.fraction))
}

// time returns m, in seconds, as nanoseconds.
func (m moment) time() sim.Time { return sim.Time(m.whole*1e9 + m.fraction/1e9) }

// clock is a form of times. Times of different forms cannot be compared.
type clock string

const (
	numbers    clock = "a number"
	zonedDates clock = "a date with a time zone"
	localDates clock = "a date without a time zone"
)

// parseMoment returns the time that text is, and its form, which is "" if text is no time. Numbers beyond the range of
// int64 become its bounds.
func parseMoment(text string) (moment, clock) {
	text = strings.TrimSpace(text)
	number, ok := literal.Number(text)
	if !ok && literal.Digits(strings.Replace(text, ".", "", 1)) { // padded with zeros
		number, ok = text, true
	}
	if !ok {
		return parseDate(text)
	}
	var m moment
	whole, fraction, _ := strings.Cut(number, ".")
	m.whole, _ = strconv.ParseInt(whole, 10, 64)
	if fraction != "" {
		if m.fraction, _ = strconv.ParseInt((fraction + "000000000000000000")[:18], 10, 64); number[0] == '-' {
			m.fraction = -m.fraction
		}
	}
	return m, numbers
}

// parseDate is parseMoment for ISO 8601 and its variants in Python, Java, SQL and Go.
func parseDate(text string) (moment, clock) {
	const day = len(time.DateOnly)
	if len(text) <= day {
		return moment{}, ""
	}
	rest, _, _ := strings.Cut(text[day+1:], " m=") // Go's monotonic clock
	text = strings.ReplaceAll(text[:day], "/", "-") + " " + strings.ToUpper(rest)
	for _, zone := range []string{"Z07:00", "", "Z0700", "Z07", " Z07:00", " Z0700", " -0700 MST", " UTC"} {
		if t, err := time.Parse(time.DateTime+zone, text); err == nil {
			m := moment{t.Unix(), int64(t.Nanosecond()) * 1e9}
			if zone == "" {
				return m, localDates
			}
			return m, zonedDates
		}
	}
	return moment{}, ""
}

// neverReturned reports whether v, the return of an operation, means that there was none: no value, infinity, the
// largest int64 or more, Go's zero time, or -1 or 0 before the call.
func neverReturned(v *value, call moment) bool {
	switch v.word() {
	case "", "inf", "+inf", "#inf", "infinity", "nan", "0001-01-01t00:00:00z":
		return v.empty() || v.kind < kindList
	}
	m, form := parseMoment(v.text)
	isPlaceholder := m == moment{whole: -1} || m == moment{} && form == numbers
	return m.whole == math.MaxInt64 || isPlaceholder && m.compare(call) < 0
}
