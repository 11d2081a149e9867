package main

import (
	"encoding/json"
	"fmt"
	"math"
	"regexp"
	"strings"
	"unicode/utf8"

	lua "github.com/yuin/gopher-lua"
)

// This file is the library cjson of scripts.

func (in *interpreter) openJSON() {
	table := in.NewTable()
	in.SetGlobal("cjson", table)
	in.null = in.NewUserData()
	table.RawSetString("null", in.null)
	in.define(table, "encode", "", func() lua.LValue { return lua.LString(in.encode(in.CheckAny(1), 0)) })
	in.define(table, "decode", "s", in.decode)
	in.refuseNames(table, "cjson.", `new decode_invalid_numbers decode_max_depth encode_invalid_numbers
		encode_keep_buffer encode_max_depth encode_number_precision encode_sparse_array`)
}

// encode returns the JSON of a value that lies within the given number of tables.
func (in *interpreter) encode(v lua.LValue, depth int) string {
	switch v := v.(type) {
	case lua.LBool:
		return v.String()
	case lua.LString:
		return quote(string(v))
	case lua.LNumber:
		if math.IsNaN(float64(v - v)) {
			in.RaiseError("Cannot serialise number: must not be NaN or Inf")
		}
		return formatNumber("%.14g", v)
	case *lua.LTable:
		if depth >= maxDepth {
			in.RaiseError("Cannot serialise, excessive nesting")
		}
		return in.encodeTable(v, depth+1)
	}

	if v != lua.LNil && v != in.null {
		in.RaiseError("Cannot serialise %s: type not supported", v.Type())
	}
	return "null"
}

// encodeTable writes an array if the table has keys, and all of them are positions. Otherwise it writes an object.
func (in *interpreter) encodeTable(table *lua.LTable, depth int) string {
	var keys []lua.LValue
	last := 0
	isArray := true
	for key, _ := table.Next(lua.LNil); key != lua.LNil; key, _ = table.Next(key) {
		keys = append(keys, key)
		position, _ := key.(lua.LNumber)
		isArray = isArray && position >= 1 && position == lua.LNumber(truncate(position))
		last = max(last, truncate(position))
	}

	var parts []string
	if !isArray || len(keys) == 0 {
		if len(keys) > 1 { // only a script that compares the text is affected, as with LREM, so it continues
			in.session.logUnsupported("Redis's order of fields in cjson.encode, and writes them as they were created")
		}
		for _, key := range keys {
			parts = append(parts, quote(string(in.textIn(key)))+":"+in.encode(table.RawGet(key), depth))
		}
		return "{" + strings.Join(parts, ",") + "}"
	}

	if last > 10 && last > 2*len(keys) {
		in.RaiseError("Cannot serialise table: excessively sparse array")
	}
	for i := 1; i <= last; i++ {
		parts = append(parts, in.encode(table.RawGetInt(i), depth))
	}
	return "[" + strings.Join(parts, ",") + "]"
}

// quote returns a string in JSON. Unlike package json, cjson escapes the slash, and copies all bytes above 127.
func quote(s string) string {
	const special, letters = "\"\\/\b\f\n\r\t", `"\/bfnrt`
	b := []byte{'"'}
	for _, c := range []byte(s) {
		switch i := strings.IndexByte(special, c); {
		case i >= 0:
			b = append(b, '\\', letters[i])
		case c < ' ' || c == 127:
			b = fmt.Appendf(b, `\u%04x`, c)
		default:
			b = append(b, c)
		}
	}
	return string(append(b, '"'))
}

// looseJSON matches the texts that cjson may accept although they are no JSON: those with numbers such as 007, +1, 0x10
// and inf, or with control characters in a string.
var looseJSON = regexp.MustCompile(`(?i)(^|[\[:,])\s*(-?0[\dx]|\+|-?inf|-?nan|-?\d+\.(\D|$))|"[^"]*[\x01-\x1f][^"]*"`)

func (in *interpreter) decode() lua.LValue {
	source := in.CheckString(1)
	isValid := json.Valid([]byte(source))
	if !utf8.ValidString(source) || !isValid && looseJSON.MatchString(source) {
		in.refuse("cjson.decode of a text that is not strict JSON")
	}
	if !isValid {
		in.RaiseError("Expected value but found invalid token")
	}

	tokens := json.NewDecoder(strings.NewReader(source))
	tokens.UseNumber()
	return in.decodeNext(tokens)
}

// decodeNext returns the next value of a valid text. It reads tokens, since a map would lose the order of the fields.
func (in *interpreter) decodeNext(tokens *json.Decoder) lua.LValue {
	token, err := tokens.Token()
	check(err)
	switch token := token.(type) {
	case bool:
		return lua.LBool(token)
	case string:
		return lua.LString(token)
	case json.Number:
		return in.numberIn(lua.LString(token))
	case json.Delim:
		table := in.NewTable()
		for tokens.More() {
			if first := in.decodeNext(tokens); token == '[' {
				table.Append(first)
			} else {
				table.RawSet(first, in.decodeNext(tokens))
			}
		}
		_, err = tokens.Token() // the closing bracket
		check(err)
		return table
	}
	return in.null
}
