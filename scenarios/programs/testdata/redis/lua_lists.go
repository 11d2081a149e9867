package main

import (
	"slices"
	"strings"

	lua "github.com/yuin/gopher-lua"
)

// This file has the operator # and the functions that take a table for a list.

// maxResults is the most values that unpack returns in Redis.
const maxResults = 7997

// lengthOf returns the length of a list. It refuses one with a gap, such as {[1] = "a", [3] = "c"}, whose length in Lua
// depends on how the table has grown.
func (in *interpreter) lengthOf(list *lua.LTable) int {
	last := list.Len()
	for i := 1; i < last; i++ {
		if list.RawGetInt(i) == lua.LNil {
			in.refuse("the length of a table with gaps in Lua")
		}
	}
	return last
}

// positionOrEnd returns an argument, or the length of the first one if it is missing.
func (in *interpreter) positionOrEnd(argument int) int {
	if in.Get(argument) == lua.LNil {
		return in.lengthOf(in.CheckTable(1))
	}
	return in.CheckInt(argument)
}

func (in *interpreter) defineLists(globals, table *lua.LTable) {
	length := func() lua.LValue {
		if s, isText := in.Get(1).(lua.LString); isText {
			return lua.LNumber(len(s))
		}
		return lua.LNumber(in.lengthOf(in.CheckTable(1)))
	}
	in.define(globals, lengthFunction, "", length)
	in.define(table, "getn", "", length)

	in.defineMany(globals, "unpack", "-nn", func() (values []lua.LValue) {
		for i, last := in.OptInt(2, 1), in.positionOrEnd(3); i <= last; i++ {
			if values = append(values, in.CheckTable(1).RawGet(lua.LNumber(i))); len(values) > maxResults {
				in.RaiseError("too many results to unpack")
			}
		}
		return values
	})
	in.define(table, "concat", "-snn", func() lua.LValue {
		var parts []string
		for i, last := in.OptInt(3, 1), in.positionOrEnd(4); i <= last; i++ {
			parts = append(parts, string(in.textIn(in.CheckTable(1).RawGet(lua.LNumber(i)))))
		}
		return lua.LString(strings.Join(parts, in.OptString(2, "")))
	})
	in.define(table, "maxn", "", func() lua.LValue {
		var largest lua.LNumber
		in.CheckTable(1).ForEach(func(key, _ lua.LValue) {
			position, _ := key.(lua.LNumber)
			largest = max(largest, position)
		})
		return largest
	})
	in.define(table, "remove", "-n", func() lua.LValue {
		list := in.CheckTable(1)
		last := in.lengthOf(list)
		if position := in.OptInt(2, last); position >= 1 && position <= last {
			return list.Remove(position)
		}
		return lua.LNil
	})
	in.defineMany(table, "insert", "", in.insert)
	in.defineMany(table, "sort", "", in.sort)
}

func (in *interpreter) insert() []lua.LValue {
	list := in.CheckTable(1)
	position := in.lengthOf(list) + 1
	switch in.GetTop() {
	case 2:
	case 3:
		in.convert("-n")
		position = in.CheckInt(2)
	default:
		in.RaiseError("wrong number of arguments to 'insert'")
	}
	list.Insert(position, in.Get(-1))
	return nil
}

func (in *interpreter) sort() []lua.LValue {
	list := in.CheckTable(1)
	less := in.LessThan
	if f := in.OptFunction(2, nil); f != nil {
		less = func(a, b lua.LValue) bool { return lua.LVAsBool(in.callFunction(f, a, b)) }
	}

	values := make([]lua.LValue, in.lengthOf(list))
	for i := range values {
		values[i] = list.RawGetInt(i + 1)
	}
	slices.SortStableFunc(values, func(a, b lua.LValue) int {
		switch {
		case less(a, b):
			return -1
		case less(b, a):
			return 1
		}
		return 0
	})
	for i, v := range values {
		list.RawSetInt(i+1, v)
	}
	return nil
}
