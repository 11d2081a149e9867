// Package constants decides the values of the user's settings that a case does not fix by a line "setting".
//
// A setting with only one value is a constant. A case must not fix it, since a new value can be the fix, and the old
// one the return of the bug. So the case only notes the value, and compares it with today's test:
//
//	the case notes   the test lists   the run has   further runs have
//	10               10               10
//	10               1000, 10         10            1000
//	10               1000             1000          10, in a regression case
//	nothing          1000, 10         one of them   the other
package constants

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"schism/sim/lazyregexp"
)

// Constant is a setting with a value.
type Constant struct{ Name, Value string }

// String returns the name and the value, as in "buffer 10".
func (c Constant) String() string { return c.Name + " " + c.Value }

var (
	shortWord = lazyregexp.New(`^[\pL\d_.+%-]{1,24}$`)
	place     = lazyregexp.New(`[/\\]|:\d`)
	amount    = lazyregexp.New(`^([-+.]?\d|(true|false)$)`)
)

// placePrefix begins the hash of a path or an address.
const placePrefix = "place-"

// noted returns a value as a case has it. Free text, such as an address with a password, becomes a hash.
func noted(value string) string {
	if shortWord.MatchString(value) {
		return value
	}
	hash := fmt.Sprintf("sha256:%.8x", sha256.Sum256([]byte(value)))
	if place.MatchString(value) {
		return placePrefix + hash
	}
	return hash
}

// IsAmount reports whether a value is a number, a size, a time or a boolean. It then means the same whether or not a
// test lists it.
func IsAmount(value string) bool { return amount.MatchString(value) }

// Choice is a setting with its distinct values.
type Choice struct {
	Name   string
	Values []string
}

// Log records the settings that one run has read, and that its case does not fix.
type Log struct {
	// Saved lists the constants that the case notes, and Used those that it would note now.
	Saved, Used []Constant
	// Open lists the settings for which the test has several values.
	Open []Choice
}

// Notes reports whether the case notes a value for a setting.
func (l *Log) Notes(name string) bool {
	return slices.ContainsFunc(l.Saved, func(c Constant) bool { return c.Name == name })
}

// Read records that the run reads a setting for which the test lists the given values. It returns the value that the
// run must have, if there is one.
func (l *Log) Read(name string, listed []string) (value string, isDecided bool) {
	listed = slices.Compact(slices.Sorted(slices.Values(listed)))
	if len(listed) > 1 && !l.isOpen(name) {
		l.Open = append(l.Open, Choice{name, listed})
	}

	for _, value := range listed {
		c := Constant{name, noted(value)}
		if len(listed) > 1 && !slices.Contains(l.Saved, c) {
			continue
		}
		if !slices.Contains(l.Used, c) {
			l.Used = append(l.Used, c)
		}
		return value, true
	}
	return "", false
}

func (l *Log) isOpen(name string) bool {
	return slices.ContainsFunc(l.Open, func(c Choice) bool { return c.Name == name })
}

// Lost returns the constants of the case that the test no longer has. A path or an address never counts, since it
// may differ on each computer.
func (l *Log) Lost() []Constant {
	return slices.DeleteFunc(slices.Clone(l.Saved), func(c Constant) bool {
		return slices.Contains(l.Used, c) || strings.HasPrefix(c.Value, placePrefix)
	})
}

// CanRestore reports whether a lost constant still has its meaning, so that a run can have it.
func (l *Log) CanRestore(lost Constant) bool {
	isUsed := slices.ContainsFunc(l.Used, func(c Constant) bool { return c.Name == lost.Name })
	return (isUsed || l.isOpen(lost.Name)) && IsAmount(lost.Value)
}

// maxCombinations bounds the result of Combinations, unless one setting alone has more values.
const maxCombinations = 64

// Combinations returns the combinations of the values of l.Open. If there are too many, it returns each value by
// itself, and false.
func (l *Log) Combinations() (all [][]Constant, isComplete bool) {
	if len(l.Open) == 0 {
		return nil, true
	}

	var alone [][]Constant
	all = [][]Constant{nil}
	for _, choice := range l.Open {
		var longer [][]Constant
		for _, value := range choice.Values {
			c := Constant{choice.Name, value}
			alone = append(alone, []Constant{c})
			for _, start := range all[:min(len(all), maxCombinations)] {
				longer = append(longer, append(slices.Clip(start), c))
			}
		}
		all = longer
	}

	if len(all) > max(maxCombinations, len(alone)) {
		return alone, false
	}
	return all, true
}
