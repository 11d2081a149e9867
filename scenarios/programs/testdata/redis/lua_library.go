package main

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	lua "github.com/yuin/gopher-lua"
)

// This file gives scripts the part of Lua's library that locks, queues and rate limits use, and refuses the rest.

// borrowed lists the functions that are taken from gopher-lua, by their tables, each with the signature for [convert].
var borrowed = []struct{ table, functions, refused string }{
	{"_G", "assert: error: ipairs: next: pairs: rawequal: rawget: rawset: select:n type:", ""},
	{"string", "char:n* len:s rep:sn reverse:s", "dump gfind"},
	{"table", "", "foreach foreachi setn"},
	{"math", "abs:n ceil:n exp:n floor:n fmod:nn log:n max:n* min:n* modf:n pow:nn random:nn sqrt:n",
		"acos asin atan atan2 cos cosh deg frexp ldexp mod rad randomseed sin sinh tan tanh"},
}

const refusedGlobals = `bit cmsgpack struct coroutine collectgarbage gcinfo getmetatable setmetatable load loadstring
	xpcall _G _VERSION`

func (in *interpreter) openLibraries() {
	for _, open := range []lua.LGFunction{lua.OpenBase, lua.OpenString, lua.OpenTable, lua.OpenMath} {
		open(in.LState)
	}
	in.SetTop(0)

	originals := in.G.Global
	globals := in.NewTable()
	for _, library := range borrowed {
		table := globals
		if library.table != "_G" {
			table = in.NewTable()
			globals.RawSetString(library.table, table)
			in.refuseNames(table, library.table+".", library.refused)
		}
		for entry := range strings.FieldsSeq(library.functions) {
			name, signature, _ := strings.Cut(entry, ":")
			original := in.GetField(originals.RawGetString(library.table), name).(*lua.LFunction)
			table.RawSetString(name, in.borrow(original, name, signature))
		}
	}
	in.G.Global = globals
	in.Env = globals

	in.defineBasics(globals)
	in.defineStrings(globals.RawGetString("string").(*lua.LTable))
	in.definePatterns(globals.RawGetString("string").(*lua.LTable))
	in.defineLists(globals, globals.RawGetString("table").(*lua.LTable))
	in.define(globals.RawGetString("math").(*lua.LTable), "log10", "n", func() lua.LValue {
		x := float64(in.CheckNumber(1))
		if whole := math.Round(math.Log10(x)); math.Pow10(int(whole)) == x { // Go gives less than 15 for 1e15
			return lua.LNumber(whole)
		}
		return lua.LNumber(math.Log10(x))
	})
	in.SetField(in.GetGlobal("math"), "huge", lua.LNumber(math.Inf(1)))
	in.SetField(in.GetGlobal("math"), "pi", lua.LNumber(math.Pi))
}

// borrow returns a function of gopher-lua that first converts its arguments.
func (in *interpreter) borrow(original *lua.LFunction, name, signature string) *lua.LFunction {
	corrected := *original // with its upvalues
	corrected.GFunction = func(*lua.LState) int {
		in.convert(signature)
		if name == "error" && in.Get(1).Type() == lua.LTNumber {
			in.convert("s")
		}
		return original.GFunction(in.LState)
	}
	return &corrected
}

// define adds a function with one result to a table. It gets its arguments converted by the signature.
func (in *interpreter) define(table *lua.LTable, name, signature string, f func() lua.LValue) {
	in.defineMany(table, name, signature, func() []lua.LValue { return []lua.LValue{f()} })
}

// defineMany is like define, for a function with any number of results.
func (in *interpreter) defineMany(table *lua.LTable, name, signature string, f func() []lua.LValue) {
	table.RawSetString(name, in.function(signature, f))
}

func (in *interpreter) function(signature string, f func() []lua.LValue) *lua.LFunction {
	return in.NewFunction(func(*lua.LState) int {
		in.convert(signature)
		results := f()
		for _, v := range results {
			in.Push(v)
		}
		return len(results)
	})
}

// callFunction returns the first result of a function of the script.
func (in *interpreter) callFunction(f *lua.LFunction, args ...lua.LValue) lua.LValue {
	check(in.CallByParam(lua.P{Fn: f, NRet: 1}, args...)) // it raises the errors of f
	defer in.Pop(1)
	return in.Get(-1)
}

// convert converts the arguments of the running function between strings and numbers, as Lua does. The signature has
// a letter for each argument: n for a number, s for a string, or - for any value. A last * repeats the letter before it.
func (in *interpreter) convert(signature string) {
	kinds, repeats := strings.CutSuffix(signature, "*")
	for i := 0; i < in.GetTop() && (i < len(kinds) || repeats); i++ {
		kind := kinds[min(i, len(kinds)-1)]
		switch arg := in.Get(i + 1).(type) {
		case lua.LNumber:
			if kind == 's' {
				in.Replace(i+1, lua.LString(formatNumber("%.14g", arg)))
			}
		case lua.LString:
			if kind == 'n' && arg != "#" { // as in select('#', ...)
				in.Replace(i+1, in.numberIn(arg))
			}
		}
	}
}

// refuseNames refuses a script that reads one of the given names in a table. Other missing names are nil, as in Redis.
func (in *interpreter) refuseNames(table *lua.LTable, prefix, names string) {
	meta := in.NewTable()
	table.Metatable = meta
	in.define(meta, "__index", "", func() lua.LValue {
		name := in.ToString(2)
		if slices.Contains(strings.Fields(names), name) {
			in.refuse(prefix + name + " in Lua")
		}
		if table == in.G.Global {
			in.RaiseError("Script attempted to access nonexistent global variable '%s'", name)
		}
		return lua.LNil
	})
}

// closeGlobals forbids the reading of missing global variables, and each assignment to one. The script gets an empty
// table in their place, since __newindex does not see an assignment to an existing name, such as "type = ARGV[1]".
func (in *interpreter) closeGlobals() {
	in.refuseNames(in.G.Global, "", refusedGlobals)
	meta := in.NewTable()
	meta.RawSetString("__index", in.G.Global)
	in.define(meta, "__newindex", "", func() lua.LValue {
		in.RaiseError("Attempt to modify a readonly table")
		return nil
	})
	in.Env = in.NewTable()
	in.Env.Metatable = meta
}

func (in *interpreter) defineBasics(globals *lua.LTable) {
	in.define(globals, numberFunction, "", func() lua.LValue { return in.numberIn(in.Get(1)) })
	in.define(globals, concatFunction, "ss", func() lua.LValue { return in.textIn(in.Get(1)) + in.textIn(in.Get(2)) })
	in.define(globals, moduloFunction, "", func() lua.LValue {
		a := in.numberIn(in.Get(1))
		b := in.numberIn(in.Get(2))
		return a - lua.LNumber(math.Floor(float64(a/b))*float64(b))
	})
	in.define(globals, "tostring", "s", func() lua.LValue { return lua.LString(in.CheckAny(1).String()) })
	in.define(globals, "tonumber", "-n", func() lua.LValue {
		v := in.CheckAny(1)
		if base := in.OptInt(2, 10); base != 10 {
			in.convert("s")
			n, err := strconv.ParseUint(in.CheckString(1), base, 64)
			if err != nil { // C accepts further forms, such as a sign
				in.refuse("tonumber with a base, unless it gets only digits")
			}
			return lua.LNumber(n)
		}
		if n, isNumber := toNumber(v); isNumber {
			return n
		}
		return lua.LNil
	})

	// In Redis, pcall returns the text of an error reply, and not its table.
	globals.RawSetString("pcall", in.NewFunction(func(*lua.LState) int {
		in.CheckAny(1)
		err, hasFailed := errors.AsType[*lua.ApiError](in.PCall(in.GetTop()-1, lua.MultRet, nil))
		if hasFailed {
			in.SetTop(0)
			in.Push(err.Object)
			if message, isReply := errorIn(err.Object); isReply {
				in.Replace(1, lua.LString(message))
			}
		}
		in.Insert(lua.LBool(!hasFailed), 1)
		return in.GetTop()
	}))
}

// arithmetic lists the operators by the names of their metamethods.
var arithmetic = []struct {
	name  string
	apply func(a, b float64) float64
}{
	{"__add", func(a, b float64) float64 { return a + b }},
	{"__sub", func(a, b float64) float64 { return a - b }},
	{"__mul", func(a, b float64) float64 { return a * b }},
	{"__div", func(a, b float64) float64 { return a / b }},
	{"__pow", math.Pow},
}

func (in *interpreter) defineStrings(table *lua.LTable) {
	meta := in.NewTable()
	in.SetMetatable(lua.LString(""), meta)
	meta.RawSetString("__index", table)
	in.define(meta, "__unm", "", func() lua.LValue { return -in.numberIn(in.Get(1)) })
	for _, operator := range arithmetic {
		in.define(meta, operator.name, "", func() lua.LValue {
			return lua.LNumber(operator.apply(float64(in.numberIn(in.Get(1))), float64(in.numberIn(in.Get(2)))))
		})
	}

	in.define(table, "format", "s", in.format)
	in.define(table, "lower", "s", func() lua.LValue { return withCase(in.CheckString(1), 'A', 'a') })
	in.define(table, "upper", "s", func() lua.LValue { return withCase(in.CheckString(1), 'a', 'A') })
	in.define(table, "sub", "snn", func() lua.LValue { return part(in.CheckString(1), in.CheckInt(2), in.OptInt(3, -1)) })
	in.defineMany(table, "byte", "snn", func() (codes []lua.LValue) {
		first := in.OptInt(2, 1)
		for _, c := range []byte(part(in.CheckString(1), first, in.OptInt(3, first))) {
			codes = append(codes, lua.LNumber(c))
		}
		return codes
	})
}

// part returns the bytes of s from one position to another, which count from 1, or from -1 at the end.
func part(s string, first, last int) lua.LString {
	first = max(fromStart(s, first), 1)
	last = min(fromStart(s, last), len(s))
	if first > last {
		return ""
	}
	return lua.LString(s[first-1 : last])
}

func fromStart(s string, position int) int {
	if position < 0 {
		return position + len(s) + 1
	}
	return position
}

// withCase maps the alphabet of ASCII that begins with one letter to that which begins with another.
func withCase(s string, from, to byte) lua.LString {
	b := []byte(s)
	for i, c := range b {
		if c >= from && c < from+26 {
			b[i] = c - from + to
		}
	}
	return lua.LString(b)
}

// directive matches a directive of string.format.
var directive = regexp.MustCompile(`%[-+ #0]*\d*(\.\d*)?.?`)

func (in *interpreter) format() lua.LValue {
	position := 1
	return lua.LString(directive.ReplaceAllStringFunc(in.CheckString(1), func(d string) string {
		if d == "%%" {
			return "%"
		}
		position++
		arg := in.CheckAny(position)

		switch flags, verb := d[:len(d)-1], d[len(d)-1]; verb {
		case 'd', 'i':
			return fmt.Sprintf(flags+"d", truncate(in.numberIn(arg)))
		case 'x', 'X':
			if !strings.ContainsAny(flags, "+ #") { // these flags mean something else in Go
				return fmt.Sprintf(d, uint64(truncate(in.numberIn(arg))))
			}
		case 'e', 'f', 'g':
			if !strings.Contains(flags, ".") { // Go's default for g is the shortest form
				d = flags + ".6" + string(verb)
			}
			return formatNumber(d, in.numberIn(arg))
		case 's':
			s := string(in.textIn(arg)) // Go pads it by characters, and also with zeros
			if d == "%s" || utf8.RuneCountInString(s) == len(s) && !strings.HasPrefix(d, "%0") {
				return fmt.Sprintf(d, s)
			}
		}
		in.refuse("string.format with " + d)
		return ""
	}))
}

// numberIn returns v as a number, or raises an error.
func (in *interpreter) numberIn(v lua.LValue) lua.LNumber {
	n, isNumber := toNumber(v)
	if !isNumber {
		in.RaiseError("attempt to perform arithmetic on a %s value", v.Type())
	}
	return n
}

// textIn returns v as a string, or raises an error.
func (in *interpreter) textIn(v lua.LValue) lua.LString {
	if n, isNumber := v.(lua.LNumber); isNumber {
		return lua.LString(formatNumber("%.14g", n))
	}
	s, isText := v.(lua.LString)
	if !isText {
		in.RaiseError("attempt to concatenate a %s value", v.Type())
	}
	return s
}

func toNumber(v lua.LValue) (lua.LNumber, bool) {
	if s, isText := v.(lua.LString); isText {
		return parseNumber(string(s))
	}
	n, isNumber := v.(lua.LNumber)
	return n, isNumber
}

// parseNumber reads a number as C's strtod does: "010" is ten, and "0x10" and "inf" are numbers.
func parseNumber(s string) (lua.LNumber, bool) {
	s = strings.ToLower(strings.Trim(s, " \t\n\v\f\r"))
	if strings.Contains(s, "0x") && !strings.Contains(s, "p") { // Go needs the exponent
		s += "p0"
	}
	n, err := strconv.ParseFloat(s, 64)
	isNumber := (err == nil || errors.Is(err, strconv.ErrRange)) && !strings.Contains(s, "_")
	return lua.LNumber(n), isNumber
}

// formatNumber formats a number with a directive such as %.14g, as C does on amd64.
func formatNumber(directive string, n lua.LNumber) string {
	return specialNumbers.Replace(fmt.Sprintf(directive, float64(n)))
}

var specialNumbers = strings.NewReplacer("+Inf", "inf", "Inf", "inf", "NaN", "-nan")
