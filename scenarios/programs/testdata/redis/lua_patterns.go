package main

import (
	"regexp"
	"strconv"
	"strings"

	lua "github.com/yuin/gopher-lua"
	"github.com/yuin/gopher-lua/pm"
)

// This file has the functions of the library string that take a pattern. Only the matcher is that of gopher-lua, whose
// own functions return other values than Lua at the edges, such as nothing in place of nil.

// match is a place where a pattern occurs in a text.
type match struct {
	start, end int
	// captures has the values of the parentheses in the pattern.
	captures []lua.LValue
	whole    lua.LValue
}

// values returns the captures, or the whole match if the pattern has none.
func (m match) values() []lua.LValue {
	if len(m.captures) == 0 {
		return []lua.LValue{m.whole}
	}
	return m.captures
}

func (in *interpreter) definePatterns(table *lua.LTable) {
	none := []lua.LValue{lua.LNil}
	in.defineMany(table, "find", "ssn", func() []lua.LValue {
		for _, m := range in.matches(in.startOfSearch(), 1, in.ToBool(4)) {
			return append([]lua.LValue{lua.LNumber(m.start + 1), lua.LNumber(m.end)}, m.captures...)
		}
		return none
	})
	in.defineMany(table, "match", "ssn", func() []lua.LValue {
		for _, m := range in.matches(in.startOfSearch(), 1, false) {
			return m.values()
		}
		return none
	})
	in.define(table, "gmatch", "ss", func() lua.LValue {
		if strings.HasPrefix(in.CheckString(2), "^") { // here it is no anchor
			in.Replace(2, lua.LString("%"+in.CheckString(2)))
		}
		left := in.matches(0, -1, false)
		return in.function("", func() (values []lua.LValue) {
			if len(left) > 0 {
				values = left[0].values()
				left = left[1:]
			}
			return values
		})
	})
	in.defineMany(table, "gsub", "sssn", in.substitute)
}

// startOfSearch returns the offset in the first argument that the third one names.
func (in *interpreter) startOfSearch() int {
	s := in.CheckString(1)
	return min(max(fromStart(s, in.OptInt(3, 1))-1, 0), len(s))
}

var (
	// escapeOrSet matches the parts of a pattern such as %d and [^%d,].
	escapeOrSet = regexp.MustCompile(`(?s)%.|\[\^?\]?(%.|[^\]])*\]`)
	// escapeAndDash matches an escape in a set, with a dash that follows it.
	escapeAndDash = regexp.MustCompile(`(?s)%.-?`)
)

// matches returns the matches of the second argument in the first, from an offset on. A limit of -1 is none.
func (in *interpreter) matches(offset, limit int, isPlain bool) (all []match) {
	s := in.CheckString(1)
	pattern := in.CheckString(2)
	if isPlain || pattern == "" && limit == 1 {
		if i := strings.Index(s[offset:], pattern); i >= 0 {
			all = append(all, match{start: offset + i, end: offset + i + len(pattern), whole: lua.LString(pattern)})
		}
		return all
	}

	pattern = escapeOrSet.ReplaceAllStringFunc(pattern, func(part string) string {
		if part == "%f" {
			in.refuse("%f in a pattern of Lua")
		}
		return escapeAndDash.ReplaceAllStringFunc(part, func(escape string) string {
			if len(escape) > 2 && strings.HasSuffix(escape, "-") { // the matcher would take [%w-_] for a range
				return strings.TrimSuffix(escape, "-") + "%-"
			}
			return escape
		})
	})
	found, err := pm.Find(pattern, []byte(s), offset, limit)
	if err != nil {
		in.refuse("the pattern " + strconv.Quote(in.CheckString(2)) + " in Lua")
	}

	for _, data := range found {
		m := match{start: data.Capture(0), end: data.Capture(1)}
		m.whole = lua.LString(s[m.start:m.end])
		for i := 2; i < data.CaptureLength(); i += 2 {
			if data.IsPosCapture(i) {
				m.captures = append(m.captures, lua.LNumber(data.Capture(i)))
			} else {
				m.captures = append(m.captures, lua.LString(s[data.Capture(i):data.Capture(i+1)]))
			}
		}
		all = append(all, m)
	}
	return all
}

// substitute is string.gsub.
func (in *interpreter) substitute() []lua.LValue {
	s := in.CheckString(1)
	in.CheckTypes(3, lua.LTString, lua.LTTable, lua.LTFunction)
	all := in.matches(0, -1, false)
	all = all[:min(max(in.OptInt(4, len(all)), 0), len(all))]

	var result strings.Builder
	copied := 0
	for _, m := range all {
		if v := in.replacementOf(m); lua.LVAsBool(v) {
			result.WriteString(s[copied:m.start] + string(in.textIn(v)))
			copied = m.end
		}
	}
	return []lua.LValue{lua.LString(result.String() + s[copied:]), lua.LNumber(len(all))}
}

var escapeInReplacement = regexp.MustCompile(`(?s)%.`)

// replacementOf returns the value that the third argument of gsub gives to a match. With nil or false, the match stays.
func (in *interpreter) replacementOf(m match) lua.LValue {
	values := m.values()
	switch replacement := in.Get(3).(type) {
	case *lua.LTable:
		return replacement.RawGet(values[0])
	case *lua.LFunction:
		return in.callFunction(replacement, values...)
	}

	values = append([]lua.LValue{m.whole}, values...)
	return lua.LString(escapeInReplacement.ReplaceAllStringFunc(in.CheckString(3), func(escape string) string {
		n, err := strconv.Atoi(escape[1:])
		if err != nil {
			return escape[1:]
		}
		if n >= len(values) {
			in.RaiseError("invalid capture index")
		}
		return string(in.textIn(values[n]))
	}))
}
