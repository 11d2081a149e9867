package record

import (
	"strconv"
	"strings"

	"schism/sim"
)

// fieldCheck finds fields that the format has under another name, such as "end" for "return". Files may have fields of
// their own, so a field is suspect only where the expected one is missing, and is cleared if any line has both.
type fieldCheck struct {
	// innocent maps the expected name and the other one to whether they occur together.
	innocent map[[2]string]bool
	suspects []suspect
}

// suspect is the first line that has a field in place of an expected one.
type suspect struct {
	names [2]string
	line  int
}

// observe records the unknown fields of e, which has the expected field if present is set. fits reports whether a value
// could be that of the missing field.
func (c *fieldCheck) observe(e *entry, expected string, present bool, fits func(*value) bool) {
	for _, at := range e.others {
		names := [2]string{expected, e.all.items[at].text}
		switch innocent, seen := c.innocent[names]; {
		case present && !innocent:
			c.innocent[names] = true
		case !seen && fits(&e.all.items[at+1]):
			c.innocent[names] = false
			c.suspects = append(c.suspects, suspect{names, e.line})
		}
	}
}

// err returns an error for the first line with suspects that were not cleared.
func (c *fieldCheck) err() error {
	var first suspect
	var fields []string
	for _, s := range c.suspects {
		if !c.innocent[s.names] && (fields == nil || s.line == first.line && s.names[0] == first.names[0]) {
			first, fields = s, append(fields, quote(s.names[1]))
		}
	}
	if fields == nil {
		return nil
	}
	return wrong(first.line,
		"the operation has no field %[1]q, but the unknown field %[2]s; rename it, or add %[1]q: null",
		first.names[0], strings.Join(fields[:min(len(fields), 5)], " or "))
}

// hiddenOutcome returns an error if an unknown field suggests that an operation without an outcome did not succeed.
func hiddenOutcome(e *entry) error {
	for _, at := range e.others {
		name, word := e.all.items[at].word(), e.all.items[at+1].word()
		byName, isFlag := outcomes[name]
		byValue, isWord := outcomes[word]
		if isWord && byValue != sim.OK && word != "info" && name != "old" || // "info" is a logger's level
			isFlag && word == strconv.FormatBool(byName != sim.OK) {
			return wrong(e.line, `the unknown field %s is %s; add "outcome": "ok", "failed" or "unknown"`, quote(name),
				quote(word))
		}
	}
	return nil
}
