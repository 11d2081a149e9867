package main

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// version is the release of Redis whose answers are recorded in answers.txt.
const version = "7.0.15"

const notifications = "keyspace notifications"

// plan returns the step for a request. It leaves requests with too few arguments to miniredis, which refuses them.
func (s *session) plan(request []string) step {
	name, args := request[0], request[1:]
	if s.inTransaction && changesSubscriptions(name) {
		return constant(value{deferred: request})
	}
	switch name {
	case "INFO":
		return s.info(request)
	case "ROLE":
		if s.replicas == 0 {
			return constant(array(text("master"), number(0), array()))
		}
	case "UNWATCH":
		if s.inTransaction { // it has no effect there
			return constant(ok)
		}
		clear(s.watched)
	}
	if len(args) == 0 {
		return unchanged(request...)
	}
	switch name {
	case "TTL", "EXPIRETIME":
		return step{append([]string{"P" + name}, args...), roundToSeconds}
	case "SET":
		if hasConflict(args[min(2, len(args)):]) {
			return constant(failure("ERR syntax error"))
		}
	case "HVALS": // the order must be that of HKEYS
		return step{append([]string{"HGETALL"}, args...), valuesOf}
	case "SELECT":
		if text(args[0]).number() > 15 && s.replicas > 0 {
			s.logUnsupported("the replication of databases above 15")
		}
		s.database = args[0]
	case "WATCH":
		return s.watch(args)
	case "WAIT":
		return s.wait(request)
	case "HELLO":
		return s.hello(request)
	case "CLIENT":
		return s.client(request)
	case "CLUSTER": // miniredis describes a cluster at its own address, which clients would then dial
		return constant(failure("ERR This instance has cluster support disabled"))
	case "EVAL", "EVAL_RO", "EVALSHA", "EVALSHA_RO", "SCRIPT":
		return s.planScript(request)
	}
	switch {
	case strings.HasPrefix(name, "X"):
		return s.planStream(request)
	case s.peer.Resp3 && (indexOf(args, "WITHSCORES") > 0 && strings.HasPrefix(name, "Z") ||
		strings.HasPrefix(name, "ZPOP") && len(args) == 2):
		return step{request, inPairs}
	}
	return unchanged(request...)
}

// indexOf returns the position of an option in any case of letters, or -1.
func indexOf(args []string, option string) int {
	return slices.IndexFunc(args, func(arg string) bool { return strings.EqualFold(arg, option) })
}

// hasConflict reports whether options of SET exclude each other.
func hasConflict(options []string) bool {
	has := func(option string) bool { return indexOf(options, option) >= 0 }
	return has("NX") && has("XX") || has("KEEPTTL") && slices.ContainsFunc([]string{"EX", "PX", "EXAT", "PXAT"}, has)
}

func roundToSeconds(reply value) value {
	if reply.isError() {
		return failure(strings.Replace(reply.text, "'p", "'", 1))
	}
	if ms := reply.number(); ms > 0 {
		return number((ms + 500) / 1000)
	}
	return reply
}

func valuesOf(hash value) value {
	if hash.isError() {
		return hash
	}
	values := array()
	for pair := range slices.Chunk(hash.elements, 2) {
		values.elements = append(values.elements, pair[1])
	}
	return values
}

// inPairs gives each member and its score an array of their own, as RESP3 does.
func inPairs(reply value) value {
	if len(reply.elements) == 0 || reply.elements[0].isAggregate() {
		return reply
	}
	pairs := array()
	for pair := range slices.Chunk(reply.elements, 2) {
		pairs.elements = append(pairs.elements, array(pair...))
	}
	return pairs
}

// watch leaves out the keys that are watched already, since miniredis would forget their changes.
func (s *session) watch(keys []string) step {
	command := []string{"WATCH"}
	for _, key := range keys {
		if k := [2]string{s.database, key}; !s.watched[k] || s.inTransaction {
			s.watched[k] = true
			command = append(command, key)
		}
	}
	if len(command) == 1 {
		return constant(ok)
	}
	return unchanged(command...)
}

// wait lets the replica catch up, if there is one.
//
// A client that asks for more replicas was written for a deployment that has them, where WAIT returns at once. To wait
// for the timeout, as a lone Redis does, would make such a client fail although it is correct.
func (s *session) wait(request []string) step {
	if reply := s.newSession(nil).call(request...); reply.isError() || s.inTransaction || s.isScript {
		return constant(reply)
	}
	wanted := text(request[1]).number()
	if wanted == 0 {
		return constant(number(0))
	}
	if s.replicas > 0 {
		s.replicate()
	}
	if wanted > s.replicas {
		s.logUnsupported(fmt.Sprintf("WAIT %d: it lacks the replicas, and answers %d at once", wanted, s.replicas))
	}
	return constant(number(s.replicas))
}

func (s *session) hello(request []string) step {
	return step{request, func(reply value) value {
		if reply.isError() {
			return reply
		}
		if i := indexOf(request[:len(request)-1], "SETNAME"); i >= 0 {
			s.name = request[i+1]
		}
		fields := map[string]value{"server": text("redis"), "version": text(version), "id": number(s.id),
			"modules": array()}
		for pair := range slices.Chunk(reply.elements, 2) {
			if v, found := fields[pair[0].text]; found {
				pair[1] = v
			}
		}
		return reply
	}}
}

func (s *session) client(request []string) step {
	switch subcommand := strings.ToUpper(request[1]); {
	case subcommand == "ID":
		return constant(number(s.id))
	case subcommand == "SETNAME" && len(request) == 3 && !strings.ContainsAny(request[2], " \n"):
		s.name = request[2]
		return constant(ok)
	case subcommand == "GETNAME" && s.name == "":
		return constant(nullText)
	case subcommand == "GETNAME":
		return constant(text(s.name))
	}
	return unchanged(request...)
}

// info adds the fields by which clients find out the kind of their server.
func (s *session) info(request []string) step {
	sections := []string{
		"# Server\r\nredis_version:" + version + "\r\nredis_mode:standalone\r\n",
		fmt.Sprintf("# Clients\r\nconnected_clients:%d\r\n", s.connections.Load()),
		fmt.Sprintf("# Stats\r\ntotal_connections_received:%d\r\ntotal_commands_processed:%d\r\n",
			s.lastClient.Load(), s.server.TotalCommands()),
		"# Replication\r\nrole:master\r\nconnected_slaves:" + strconv.Itoa(s.replicas) + "\r\n",
		"# Cluster\r\ncluster_enabled:0\r\n",
	}
	if len(request) == 1 {
		return constant(text(strings.Join(sections, "\r\n")))
	}
	var chosen []string
	for _, name := range request[1:] {
		i := indexOf([]string{"server", "clients", "stats", "replication", "cluster"}, name)
		if i < 0 {
			s.logUnsupported("INFO " + strings.ToLower(name))
			return constant(text(""))
		}
		chosen = append(chosen, sections[i])
	}
	return constant(text(strings.Join(chosen, "\r\n")))
}

var (
	// These match errors of miniredis.
	unknown        = regexp.MustCompile(`^(?i:ERR unknown (sub)?command)|^(ERR )?'.*' not supported$`)
	missingLibrary = regexp.MustCompile(`nonexistent global variable '(cmsgpack|bit|struct)'`)
	failedCall     = regexp.MustCompile(`^ERR Error compiling script .*?:\d+: ([A-Z]+ .*?) +stack traceback: +\[G\]: ` +
		`in function 'call'`)
	badExpiry = regexp.MustCompile(`^(ERR invalid expire time in) (\w+)$`)

	withSubcommands = strings.Fields("CLIENT CONFIG FUNCTION MEMORY OBJECT PUBSUB SCRIPT XGROUP XINFO")
	// optional lists the greetings of newer clients. The recorded Redis refuses them too, and the clients expect that.
	optional = []string{"CLIENT SETINFO", "CLIENT MAINT_NOTIFICATIONS"}
)

// fixError gives an error the words of Redis, and logs it if it is due to a limit of miniredis.
func (s *session) fixError(request []string, reply value) value {
	if !reply.isError() {
		return reply
	}
	name := request[0]
	if len(request) > 1 && slices.Contains(withSubcommands, name) {
		name += " " + strings.ToUpper(request[1])
	}
	if indexOf(request, "notify-keyspace-events") > 0 {
		name = fmt.Sprintf("%s (%s)", notifications, name)
	}
	if unknown.MatchString(reply.text) && !slices.Contains(optional, name) {
		s.logUnsupported(name)
	}
	if m := missingLibrary.FindStringSubmatch(reply.text); m != nil {
		s.logUnsupported("the Lua library " + m[1])
	}
	if m := failedCall.FindStringSubmatch(reply.text); m != nil {
		return failure(m[1])
	}
	return failure(badExpiry.ReplaceAllString(reply.text, "$1 '$2' command"))
}
