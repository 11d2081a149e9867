package main

import (
	"crypto/sha1"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/alicebob/miniredis/v2/server"
)

// luaCorrections replace the functions in which the Lua of miniredis differs from that of Redis. A script gets those
// whose pattern it matches.
var luaCorrections = []struct {
	pattern *regexp.Regexp
	code    string
}{
	// Arithmetic must read the string "010" as ten, and not as an octal number.
	{regexp.MustCompile(`[-+*/%^]`), `
		do
			local plain = tonumber
			local function n(v)
				local number = plain(v) or type(v) == 'string' and plain((v:gsub('^([-+]?%d+)[eE]', '%1.0e')))
				return number or error('attempt to perform arithmetic on a ' .. type(v) .. ' value', 3)
			end
			local meta = getmetatable('')
			function meta.__add(a, b) return n(a) + n(b) end
			function meta.__sub(a, b) return n(a) - n(b) end
			function meta.__mul(a, b) return n(a) * n(b) end
			function meta.__div(a, b) return n(a) / n(b) end
			function meta.__mod(a, b) return n(a) % n(b) end
			function meta.__pow(a, b) return n(a) ^ n(b) end
			function meta.__unm(a) return -n(a) end
		end`},
	// It must accept an exponent without a decimal point, as in "1e+06".
	{regexp.MustCompile(`tonumber`), `
		local plain = tonumber
		local function tonumber(v, base)
			if base then return plain(v, base) end
			return plain(v) or type(v) == 'string' and plain((v:gsub('^(%-?%d+)[eE]', '%1.0e'))) or nil
		end`},
	// It must round to 14 digits.
	{regexp.MustCompile(`tostring`), `
		local plain = tostring
		local function tostring(v)
			return type(v) == 'number' and string.format('%.14g', v) or plain(v)
		end`},
	// It must raise its errors. A null would become nil, whereas Redis has a value of its own for it.
	{regexp.MustCompile(`cjson\.decode`), `
		local plain = cjson.decode
		function cjson.decode(text)
			local v, problem = plain(text)
			if problem then error(problem, 2) end
			if text:find('null', 1, true) and text:gsub('\\.', ''):gsub('"[^"]*"', ''):find('null', 1, true) then
				redis.call('` + logFeature + `', 'null in cjson.decode: it becomes nil, and not cjson.null')
			end
			return v
		end`},
	// It must write an empty table as an object.
	{regexp.MustCompile(`cjson\.encode`), `
		local plain = cjson.encode
		function cjson.encode(v)
			local inString = false
			return (plain(v):gsub('\\?[%["\\]%]?', function(token)
				if token:sub(1, 1) == '"' then inString = not inString end
				return token == '[]' and not inString and '{}' or token
			end))
		end`},
}

// logFeature is the command by which a correction logs a feature as unsupported.
const logFeature = "SCHISM.UNSUPPORTED"

// script is a script of a client in the form that miniredis gets.
type script struct {
	text       string
	isReadOnly bool
}

// shebang matches the first line of a script that declares its flags.
var shebang = regexp.MustCompile(`^#!lua\b.*`)

// corrected returns a script with the corrections that it needs. They share its first line, so that errors keep their
// line numbers.
func corrected(source string) script {
	flags := shebang.FindString(source)
	var prelude strings.Builder
	for _, c := range luaCorrections {
		if c.pattern.MatchString(source) {
			prelude.WriteString(strings.ReplaceAll(c.code, "\n", " ") + "; ")
		}
	}
	return script{prelude.String() + source[len(flags):], strings.Contains(flags, "no-writes")}
}

func digest(source string) string { return fmt.Sprintf("%x", sha1.Sum([]byte(source))) }

// load keeps a script under the digest of the client's own text. It returns that digest, or a syntax error.
func (s *session) load(source string) value {
	id := digest(source)
	if _, isLoaded := s.scripts[id]; !isLoaded {
		fixed := corrected(source)
		if reply := s.call("SCRIPT", "LOAD", fixed.text); reply.isError() {
			return reply
		}
		s.scripts[id] = fixed
	}
	return text(id)
}

// evaluate runs EVAL, EVALSHA, or one of their forms that only read.
func (s *session) evaluate(request []string) value {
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
	command := append([]string{"EVAL", found.text}, request[2:]...)
	if isReadOnly || found.isReadOnly {
		command[0] = "EVAL_RO"
	}
	s.running = s.newSession(nil)
	s.running.isScript = true
	s.running.database = s.database
	s.running.call("SELECT", strconv.Itoa(s.database))
	defer func() { s.running = nil }()
	return s.call(command...)
}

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

// notInScripts lists the commands that miniredis refuses to a script, as Redis does.
var notInScripts = strings.Fields(`AUTH DISCARD EVAL EVAL_RO EVALSHA EVALSHA_RO EXEC MULTI PSUBSCRIBE PUNSUBSCRIBE SCRIPT
	SUBSCRIBE UNSUBSCRIBE WATCH`)

// intercept is the hook of miniredis. It answers the commands of the script that is running.
func (r *redis) intercept(peer *server.Peer, command string, args ...string) (handled bool) {
	if peer.ClientName == ownPeer || r.running == nil {
		return false
	}
	if command == logFeature {
		r.logUnsupported(strings.Join(args, " "))
		peer.WriteOK()
		return true
	}
	request := append([]string{command}, args...)
	r.logRequest(request)
	if slices.Contains(notInScripts, command) {
		return false
	}
	// miniredis holds its lock for the whole script. The turn keeps other clients out, so the script can give up that
	// lock, and have its commands corrected like those of any client.
	r.Unlock()
	defer r.Lock()
	peer.WriteRaw(string(r.running.run(request).encode(nil, false)))
	return true
}
