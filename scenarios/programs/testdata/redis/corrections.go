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

// tooNew lists the commands of miniredis that this version lacks.
var tooNew = strings.Fields("DELEX HEXPIRE HPERSIST HPTTL HSETEX HTTL")

// has reports whether the stand-in has a command.
func (r *redis) has(command string) bool {
	return r.server.IsRegisteredCommand(command) && !slices.Contains(tooNew, command) || command == "ROLE"
}

// execute passes a request to miniredis, and corrects the request or the reply where Redis differs. The number of
// arguments has been checked.
func (s *session) execute(request []string) value {
	if name := request[0]; name == "GETEX" && len(request) == 4 || name == "LINDEX" || name == "LSET" {
		if reply := s.checkKeyFirst(request); reply.isError() || reply.isNull {
			return reply
		}
	}
	request = withStrictIntegers(request)
	if reply := s.limitExpiry(request); reply.isError() {
		return reply
	}
	name, args := request[0], request[1:]
	if slices.Contains(tooNew, name) {
		return failure(fmt.Sprintf("ERR unknown command '%s'", name))
	}
	if s.needsExactExpiry(request) {
		return s.refuse(name + " of a key that expires in 200 years or later")
	}

	switch name {
	case "INFO":
		return s.info(request)
	case "ROLE":
		if s.replicas == 0 {
			return array(text("master"), number(0), array())
		}
	case "TTL", "EXPIRETIME":
		return roundToSeconds(s.call("P"+name, args[0]))
	case "SELECT":
		return s.selectDatabase(args[0])
	case "WAIT":
		return s.wait(request)
	case "HELLO":
		return s.hello(request)
	case "CLIENT":
		return s.client(request)
	case "CLUSTER": // miniredis describes a cluster at its own address, which clients would then dial
		return failure("ERR This instance has cluster support disabled")
	case "EVAL", "EVAL_RO", "EVALSHA", "EVALSHA_RO":
		return s.evaluate(request)
	case "SCRIPT":
		return s.manageScripts(request)
	}
	if strings.HasPrefix(name, "X") {
		return s.executeOnStream(request)
	}
	reply := withLongScores(request, s.executeOnKeys(request))
	if s.peer.Resp3 && (indexOf(args, "WITHSCORES") > 0 && strings.HasPrefix(name, "Z") ||
		strings.HasPrefix(name, "ZPOP") && len(args) == 2) {
		return inPairs(reply)
	}
	return reply
}

func (s *session) selectDatabase(database string) value {
	reply := s.call("SELECT", database)
	if reply.isError() {
		return reply
	}
	s.database = text(database).number()
	if s.database > 15 && s.replicas > 0 {
		s.logUnsupported("the replication of databases above 15")
	}
	return reply
}

// indexOf returns the position of an option in any case of letters, or -1.
func indexOf(args []string, option string) int {
	return slices.IndexFunc(args, func(arg string) bool { return strings.EqualFold(arg, option) })
}

func roundToSeconds(reply value) value {
	if ms := reply.number(); ms > 0 {
		return number((ms + 500) / 1000)
	}
	return reply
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

// wait lets the replica catch up, if there is one.
//
// A client that asks for more replicas was written for a deployment that has them, where WAIT returns at once. To wait
// for the timeout, as a lone Redis does, would make such a client fail although it is correct.
func (s *session) wait(request []string) value {
	if reply := s.newSession(nil).call(request...); reply.isError() || s.transaction != nil {
		return reply
	}
	wanted := text(request[1]).number()
	if wanted == 0 {
		return number(0)
	}
	if s.replicas > 0 {
		s.replicate()
	}
	if wanted > s.replicas {
		s.logUnsupported(fmt.Sprintf("WAIT %d: it lacks the replicas, and answers %d at once", wanted, s.replicas))
	}
	return number(s.replicas)
}

func (s *session) hello(request []string) value {
	reply := s.call(request...)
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
}

func (s *session) client(request []string) value {
	switch subcommand := strings.ToUpper(request[1]); {
	case subcommand == "ID":
		return number(s.id)
	case subcommand == "SETNAME" && len(request) == 3 && !strings.ContainsAny(request[2], " \n"):
		s.name = request[2]
		return ok
	case subcommand == "GETNAME" && s.name == "":
		return nullText
	case subcommand == "GETNAME":
		return text(s.name)
	}
	return s.call(request...)
}

// info adds the fields by which clients find out the kind of their server.
func (s *session) info(request []string) value {
	sections := []string{
		"# Server\r\nredis_version:" + version + "\r\nredis_mode:standalone\r\n",
		fmt.Sprintf("# Clients\r\nconnected_clients:%d\r\n", s.connections.Load()),
		fmt.Sprintf("# Stats\r\ntotal_connections_received:%d\r\ntotal_commands_processed:%d\r\n",
			s.lastClient.Load(), s.server.TotalCommands()),
		"# Replication\r\nrole:master\r\nconnected_slaves:" + strconv.Itoa(s.replicas) + "\r\n",
		"# Cluster\r\ncluster_enabled:0\r\n",
	}
	if len(request) == 1 {
		return text(strings.Join(sections, "\r\n"))
	}
	var chosen []string
	for _, name := range request[1:] {
		i := indexOf([]string{"server", "clients", "stats", "replication", "cluster"}, name)
		if i < 0 {
			s.logUnsupported("INFO " + strings.ToLower(name))
			return text("")
		}
		chosen = append(chosen, sections[i])
	}
	return text(strings.Join(chosen, "\r\n"))
}

var (
	// These match errors of miniredis.
	unknown   = regexp.MustCompile(`^(?i:ERR unknown (sub)?command)|^(ERR )?'.*' not supported$`)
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
	return failure(badExpiry.ReplaceAllString(reply.text, "$1 '$2' command"))
}
