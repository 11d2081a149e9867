package nemesis

import (
	"math"
	"strings"
	"time"

	"schism/sim"
	"schism/sim/printable"
)

// unitDay is the only unit that Go does not read.
const unitDay = "d"

// units has the spellings of the units of time, each with its shortest one.
var units = map[string]string{
	"ns": "ns", "us": "us", "µs": "us", "μs": "us",
	"ms": "ms", "msec": "ms", "msecs": "ms", "millisecond": "ms", "milliseconds": "ms",
	"s": "s", "sec": "s", "secs": "s", "second": "s", "seconds": "s",
	"m": "m", "min": "m", "mins": "m", "minute": "m", "minutes": "m",
	"h": "h", "hr": "h", "hrs": "h", "hour": "h", "hours": "h",
	"d": unitDay, "day": unitDay, "days": unitDay,
}

// parseDuration reads a duration with any spelling of its units: "1m30s", "1500MS", "2min", "1d12h". A sum that would
// overflow is the greatest duration, which exceeds every limit.
func parseDuration(w string) (sum time.Duration, ok bool) {
	rest, isNegative := strings.CutPrefix(strings.ToLower(w), "-")
	if !isNegative {
		rest = strings.TrimPrefix(rest, "+")
	}
	if rest == "" || rest == "0" {
		return 0, rest == "0"
	}

	for rest != "" {
		fromUnit := strings.TrimLeft(rest, "0123456789.")
		number := strings.TrimSuffix(rest, fromUnit)
		rest = strings.TrimLeft(fromUnit, "abcdefghijklmnopqrstuvwxyzµμ")
		unit, isUnit := units[strings.TrimSuffix(fromUnit, rest)]
		factor := time.Duration(1)
		if unit == unitDay {
			unit = "h"
			factor = 24
		}
		part, err := time.ParseDuration(number + unit)
		if !isUnit || err != nil {
			return 0, false
		}
		sum += min(part, (math.MaxInt64-sum)/factor) * factor
	}
	if isNegative {
		return -sum, true
	}
	return sum, true
}

// duration reads a duration of at most sim.MaxTime, forwards or backwards.
func (p *parser) duration() time.Duration {
	d, text := p.anyDuration()
	if d.Abs() > time.Duration(sim.MaxTime) {
		p.fail("longer than a run can be: %s", printable.Excerpt(text))
	}
	return d
}

// offset reads the time by which a fault moves wall clocks. change names that fault in errors.
func (p *parser) offset(change string) time.Duration {
	d, text := p.anyDuration()
	if d.Abs() > maxClockMoves {
		p.fail("a clock can be moved by at most %d days, not by %s", maxClockDays, printable.Excerpt(text))
	}
	p.checkEffect(d == 0, change)
	return d
}

// anyDuration reads a duration of any length, and also returns its text. The unit can be a word of its own.
func (p *parser) anyDuration() (time.Duration, string) {
	w := p.word("a duration")
	if _, unit := units[strings.ToLower(p.peek())]; unit && strings.Trim(w, "0123456789.-+") == "" {
		w += p.word("a unit")
	}
	d, ok := parseDuration(w)
	if !ok {
		p.guessDecimalPoint()
		p.fail("want a duration, not %s%s", printable.Excerpt(w), durationHint(w))
	}
	return d, w
}

// durationHint returns the end of an error that refuses a duration: the right form of it, or "".
func durationHint(w string) string {
	if strings.Trim(w, "0123456789.") == "" {
		return "; a unit is missing, such as " + w + "s"
	}
	return ""
}

// guessDecimalPoint guesses that a comma in the number that was read last stands for a point.
func (p *parser) guessDecimalPoint() {
	if whole, decimals, hasComma := strings.Cut(p.last.text, ","); hasComma && beginsWithDigit(decimals) {
		p.guess(instead(p.last, whole+"."+decimals)...)
	}
}

// instant reads a time that counts from the start of the run.
func (p *parser) instant() time.Duration {
	d := p.duration()
	if p.names != nil && d < 0 {
		p.fail("a time before the start of the run: %s", d)
	}
	return d
}

// relative reports whether the next word is a relative time, such as "+1s".
func (p *parser) relative() bool { return strings.HasPrefix(p.peek(), "+") }

// absolute refuses a relative time as the next word.
func (p *parser) absolute() {
	if p.relative() {
		p.want("a time from the start of the run", p.word("a time"))
	}
}

// delayed returns the trigger that fires d after t.
func (p *parser) delayed(t sim.Trigger, d time.Duration) sim.Trigger {
	if t.After > time.Duration(sim.MaxTime)-d {
		p.fail("later than a run can last: %s after %s", d, t.After)
	}
	t.After += d
	return t
}

// lengthAfter reads the word w, then a duration that is not negative.
func (p *parser) lengthAfter(w string) time.Duration {
	p.expect(w)
	return p.length()
}

// length reads a duration that is not negative.
func (p *parser) length() time.Duration {
	d := p.duration()
	if d < 0 {
		p.fail("a negative duration: %s", printable.Excerpt(p.last.text))
	}
	return d
}

// between reads "5ms..50ms", or "5ms" for both ends.
func (p *parser) between() (lo, hi time.Duration) {
	lo = p.length()
	if !p.take("..") {
		return lo, lo
	}
	if hi = p.length(); hi < lo {
		p.fail(`the end comes before the beginning: "%s..%s"`, lo, hi)
	}
	return lo, hi
}
