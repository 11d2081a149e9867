package main

import (
	"crypto/sha1"
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"

	lua "github.com/yuin/gopher-lua"
)

// This file runs scripts, and gives them the table redis. It does not use the Lua of miniredis, which cannot be
// corrected from outside.

// script is a compiled script of a client.
type script struct {
	code       *lua.FunctionProto
	isReadOnly bool
}

// shebang matches the first line of a script that declares its flags.
var shebang = regexp.MustCompile(`^#!lua\b.*`)

var knownFlags = regexp.MustCompile(
	`^#!lua(\s+flags=((no-writes|allow-oom|allow-stale|no-cluster|allow-cross-slot-keys),?)*)?\s*$`)

func digest(source string) string { return fmt.Sprintf("%x", sha1.Sum([]byte(source))) }

// load keeps a script under its digest. It returns that digest, or a syntax error.
func (s *session) load(source string) value {
	id := digest(source)
	if _, isLoaded := s.scripts[id]; isLoaded {
		return text(id)
	}

	flags := shebang.FindString(source)
	if flags != "" && !knownFlags.MatchString(flags) {
		return s.refuse("a script that begins with " + flags)
	}
	code, err := compile(source[len(flags):])
	if err != nil {
		return failure("ERR Error compiling script (new function): " + oneLine(err.Error()))
	}
	s.scripts[id] = script{code, strings.Contains(flags, "no-writes")}
	return text(id)
}

// oneLine makes a text fit into a status or an error.
var oneLine = strings.NewReplacer("\r", " ", "\n", " ").Replace

// manageScripts runs the command SCRIPT.
func (s *session) manageScripts(request []string) value {
	switch subcommand := strings.ToUpper(request[1]); {
	case subcommand == "LOAD" && len(request) == 3:
		return s.load(request[2])
	case subcommand == "EXISTS" && len(request) > 2:
		all := array()
		for _, id := range request[2:] {
			_, isLoaded := s.scripts[strings.ToLower(id)]
			all.elements = append(all.elements, boolean(isLoaded))
		}
		return all
	case subcommand == "FLUSH":
		reply := s.call(request...)
		if !reply.isError() {
			clear(s.scripts)
		}
		return reply
	}
	return s.call(request...)
}

// evaluate runs EVAL, EVALSHA, or one of their forms that only read.
func (s *session) evaluate(request []string) value {
	args := request[3:]
	keys, isInteger := parseInteger(request[2])
	switch {
	case !isInteger:
		return notAnInteger
	case keys < 0:
		return failure("ERR Number of keys can't be negative")
	case keys > len(args):
		return failure("ERR Number of keys can't be greater than number of args")
	}

	name, isReadOnly := strings.CutSuffix(request[0], "_RO")
	id := text(strings.ToLower(request[1]))
	if name == "EVAL" {
		id = s.load(request[1])
	}
	if id.isError() {
		return id
	}
	found, isLoaded := s.scripts[id.text]
	if !isLoaded {
		return failure("NOSCRIPT No matching script. Please use EVAL.")
	}

	in := s.newInterpreter(isReadOnly || found.isReadOnly)
	defer in.Close()
	in.SetGlobal("KEYS", in.listOf(args[:keys]))
	in.SetGlobal("ARGV", in.listOf(args[keys:]))
	return in.run(id.text, found.code)
}

// interpreter is the state of one run of a script.
type interpreter struct {
	*lua.LState
	// session runs the commands of the script, so that its SELECT does not outlast it.
	session    *session
	isReadOnly bool
	// null is the value cjson.null.
	null lua.LValue
}

func (s *session) newInterpreter(isReadOnly bool) *interpreter {
	options := lua.Options{SkipOpenLibs: true, RegistrySize: 256, RegistryGrowStep: 4096, RegistryMaxSize: 1 << 20}
	in := &interpreter{LState: lua.NewState(options), session: s.newSession(nil), isReadOnly: isReadOnly}
	in.session.isScript = true
	in.session.database = s.database
	in.session.call("SELECT", fmt.Sprint(s.database))

	in.openLibraries()
	in.openJSON()
	in.openRedis()
	return in
}

// limitOfInterpreter matches the errors that gopher-lua causes, and not the script.
var limitOfInterpreter = regexp.MustCompile(`^runtime error: |(stack|registry) overflow$`)

// run runs the script with the given digest, and returns its reply.
func (in *interpreter) run(id string, code *lua.FunctionProto) value {
	in.closeGlobals()
	var place string
	notePlace := in.NewFunction(func(*lua.LState) int {
		place = in.placeOfError()
		return 1
	})

	in.Push(in.NewFunctionFromProto(code))
	err, hasFailed := errors.AsType[*lua.ApiError](in.PCall(0, 1, notePlace))
	if !hasFailed {
		return in.replyOf(in.Get(-1), 0)
	}

	message, isReply := errorIn(err.Object)
	switch {
	case isReply:
	case err.Type == lua.ApiErrorPanic || !lua.LVCanConvToString(err.Object) || limitOfInterpreter.MatchString(message):
		return in.session.refuse("a script that ends with " + err.Object.Type().String() + " " + oneLine(message))
	default:
		message = "ERR " + message
	}
	return failure(oneLine(fmt.Sprintf("%s script: %s, on @%s.", message, id, place)))
}

// placeOfError returns the innermost line of the script that is running, as in "user_script:3".
func (in *interpreter) placeOfError() string {
	for level := 0; ; level++ {
		if _, exists := in.GetStack(level); !exists {
			return chunkName
		}
		if place := in.Where(level); strings.HasPrefix(place, chunkName) {
			return strings.TrimSuffix(place, ":")
		}
	}
}

// errorIn returns the message of a Lua error, and whether that is a table such as {err = "ERR no such key"}.
func errorIn(v lua.LValue) (message string, isReply bool) {
	if table, isTable := v.(*lua.LTable); isTable {
		field, isText := table.RawGetString("err").(lua.LString)
		return string(field), isText
	}
	return lua.LVAsString(v), false
}

// refuse logs a feature as unsupported, and raises an error in the script.
func (in *interpreter) refuse(feature string) {
	in.Error(in.luaOf(in.session.refuse(feature)), 1)
}

func (in *interpreter) openRedis() {
	table := in.NewTable()
	in.SetGlobal("redis", table)
	in.define(table, "pcall", "", func() lua.LValue { return in.luaOf(in.command()) })
	in.define(table, "call", "", func() lua.LValue {
		reply := in.command()
		if reply.isError() {
			in.Error(in.luaOf(reply), 1)
		}
		return in.luaOf(reply)
	})

	in.define(table, "status_reply", "", func() lua.LValue { return in.luaOf(in.replyFromArgument('+')) })
	in.define(table, "error_reply", "", func() lua.LValue { return in.luaOf(in.replyFromArgument('-')) })
	in.define(table, "sha1hex", "s", func() lua.LValue { return lua.LString(digest(in.CheckString(1))) })
	in.define(table, "replicate_commands", "", func() lua.LValue { return lua.LTrue })
	in.define(table, "log", "n", func() lua.LValue { return lua.LNil })
	in.define(table, "setresp", "n", func() lua.LValue {
		if in.CheckInt(1) != 2 {
			in.refuse("redis.setresp(3)")
		}
		return lua.LNil
	})

	table.RawSetString("REDIS_VERSION", lua.LString(version))
	for level, name := range []string{"LOG_DEBUG", "LOG_VERBOSE", "LOG_NOTICE", "LOG_WARNING"} {
		table.RawSetString(name, lua.LNumber(level))
	}
	in.refuseNames(table, "redis.", `REDIS_VERSION_NUM REPL_ALL REPL_AOF REPL_NONE REPL_REPLICA REPL_SLAVE set_repl
		acl_check_cmd breakpoint debug`)
}

// replyFromArgument returns the status or the error whose text is the only argument of the running function.
func (in *interpreter) replyFromArgument(kind byte) value {
	message, isText := in.Get(1).(lua.LString)
	switch reply := strings.TrimPrefix(string(message), "-"); {
	case !isText || in.GetTop() != 1:
		return failure("ERR wrong number or type of arguments")
	case kind == '+':
		return value{kind: kind, text: string(message)}
	case strings.Contains(reply, " "): // its first word is its code
		return failure(reply)
	default:
		return failure("ERR " + reply)
	}
}

var (
	notInScripts = strings.Fields(`AUTH CLIENT DISCARD EVAL EVAL_RO EVALSHA EVALSHA_RO EXEC HELLO MULTI PSUBSCRIBE
		PUNSUBSCRIBE QUIT ROLE SCRIPT SUBSCRIBE UNSUBSCRIBE UNWATCH WAIT WATCH`)
	// alsoReadOnly lists the commands that write nothing, although miniredis does not mark them so.
	alsoReadOnly = strings.Fields("COMMAND ECHO INFO MEMORY OBJECT PING PUBSUB SELECT TIME XINFO")
)

// command runs the command in the arguments of redis.call or redis.pcall.
func (in *interpreter) command() value {
	var request []string
	for i := 1; i <= in.GetTop(); i++ {
		switch arg := in.Get(i).(type) {
		case lua.LString:
			request = append(request, string(arg))
		case lua.LNumber:
			request = append(request, formatNumber("%.17g", arg))
		default:
			return failure("ERR Lua redis lib command arguments must be strings or integers")
		}
	}
	if len(request) == 0 {
		return failure("ERR Please specify at least one argument for this redis lib call")
	}

	s := in.session
	name := strings.ToUpper(request[0])
	request[0] = name
	s.logRequest(request)
	writes := s.has(name) && !s.server.IsReadOnlyCommand(name) && !slices.Contains(alsoReadOnly, name)
	switch {
	case checkArity(request).isError():
		return failure("ERR Wrong number of args calling Redis command from script")
	case slices.Contains(notInScripts, name):
		return notFromScript
	case in.isReadOnly && writes:
		return failure("ERR Write commands are not allowed from read-only scripts.")
	}

	reply := s.run(request)
	if reply.isError() && unknown.MatchString(reply.text) {
		return failure("ERR Unknown Redis command called from script")
	}
	return reply
}

func (in *interpreter) listOf(texts []string) *lua.LTable {
	list := in.CreateTable(len(texts), 0)
	for _, s := range texts {
		list.Append(lua.LString(s))
	}
	return list
}

// luaOf converts a reply in RESP2 to a value of Lua.
func (in *interpreter) luaOf(reply value) lua.LValue {
	switch {
	case reply.isNull:
		return lua.LFalse
	case reply.kind == ':':
		return lua.LNumber(reply.number())
	case reply.kind == '$':
		return lua.LString(reply.text)
	}

	table := in.CreateTable(len(reply.elements), 0)
	switch reply.kind {
	case '+':
		table.RawSetString("ok", lua.LString(reply.text))
	case '-':
		table.RawSetString("err", lua.LString(reply.text))
	}
	for _, element := range reply.elements {
		table.Append(in.luaOf(element))
	}
	return table
}

// maxDepth bounds the nesting of tables in a reply and in JSON. A table may contain itself.
const maxDepth = 1000

// replyOf converts a value of Lua, which lies within the given number of tables, to a reply.
func (in *interpreter) replyOf(v lua.LValue, depth int) value {
	switch v := v.(type) {
	case lua.LString:
		return text(string(v))
	case lua.LNumber:
		return number(truncate(v))
	case lua.LBool:
		if v {
			return number(1)
		}
	case *lua.LTable:
		return in.replyOfTable(v, depth)
	}
	return nullText
}

func (in *interpreter) replyOfTable(table *lua.LTable, depth int) value {
	if message, isError := errorIn(table); isError {
		return failure(oneLine(message))
	}
	if status, isStatus := table.RawGetString("ok").(lua.LString); isStatus {
		return value{kind: '+', text: oneLine(string(status))}
	}
	for _, field := range []string{"double", "map", "set", "big_number", "verbatim_string"} {
		if table.RawGetString(field) != lua.LNil {
			return in.session.refuse("a script's reply with the field " + field)
		}
	}
	if depth > maxDepth {
		return in.session.refuse("a script's reply that contains itself")
	}

	list := array()
	for i := 1; table.RawGetInt(i) != lua.LNil; i++ {
		list.elements = append(list.elements, in.replyOf(table.RawGetInt(i), depth+1))
	}
	return list
}

// truncate converts a number to an integer as C does on amd64, where an overflow gives the least one.
func truncate(n lua.LNumber) int {
	if math.Abs(float64(n)) < 1<<63 {
		return int(n)
	}
	return math.MinInt64
}
