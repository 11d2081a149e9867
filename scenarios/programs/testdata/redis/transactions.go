package main

import (
	"slices"
	"strconv"
	"strings"
)

// This file has MULTI and WATCH. Those of miniredis miss many changes of a watched key, and abort a transaction for any
// bad argument, whereas Redis runs the other commands.

// transaction holds the requests since MULTI.
type transaction struct {
	queued [][]string
	// isDoomed is set if a request could not be queued, which aborts the transaction.
	isDoomed bool
}

// transact answers a request that controls a transaction, or belongs to one.
func (s *session) transact(request []string) (reply value, isHandled bool) {
	name, t := request[0], s.transaction
	switch malformed := checkArity(request); {
	case t != nil && malformed.isError():
		t.isDoomed = true
		return malformed, true
	case malformed.isError() || name == "QUIT":
		return value{}, false
	case t == nil && name == "MULTI":
		s.transaction = new(transaction)
	case t == nil && name == "WATCH":
		s.watch(request[1:])
	case t == nil && name == "UNWATCH":
		s.unwatch()
	case t == nil: // miniredis refuses EXEC and DISCARD
		return value{}, false
	case name == "MULTI":
		return failure("ERR MULTI calls can not be nested"), true
	case name == "WATCH":
		return failure("ERR WATCH inside MULTI is not allowed"), true
	case name == "DISCARD":
		s.endTransaction()
	case name == "EXEC":
		return s.commit(), true
	case !s.has(name):
		t.isDoomed = true
		return s.run(request), true
	default:
		t.queued = append(t.queued, request)
		return value{kind: '+', text: "QUEUED"}, true
	}
	return ok, true
}

func (s *session) commit() value {
	defer s.endTransaction()
	if s.transaction.isDoomed {
		return failure("EXECABORT Transaction discarded because of previous errors.")
	}
	if slices.ContainsFunc(s.watches, func(w *watch) bool { return w.client == s && w.isTouched }) {
		return nullArray
	}
	replies := array()
	for _, request := range s.transaction.queued {
		reply := value{deferred: request}
		if !changesSubscriptions(request[0]) {
			reply = s.run(request)
		}
		replies.elements = append(replies.elements, reply)
	}
	return replies
}

func (s *session) endTransaction() {
	s.transaction = nil
	s.unwatch()
}

// watch is a key that one client watches.
type watch struct {
	key
	client *session
	// existed is set if the key existed at WATCH. isTouched is set once the key has changed, or was written.
	existed, isTouched bool
}

func (s *session) watch(names []string) {
	for _, name := range names {
		s.watches = append(s.watches, &watch{key: s.key(name), client: s, existed: s.exists(s.key(name))})
	}
}

func (s *session) unwatch() {
	s.watches = slices.DeleteFunc(s.watches, func(w *watch) bool { return w.client == s })
}

// noticeExpiries touches the watched keys that have expired. Any other removal has touched them already.
func (r *redis) noticeExpiries() {
	for _, w := range r.watches {
		w.isTouched = w.isTouched || w.existed && !r.exists(w.key)
	}
}

// watchedContent is a watched key with its content before a request.
type watchedContent struct {
	*watch
	content string
}

// watchedBy returns the untouched keys that a request may change. The commands of a script are requests of their own.
func (s *session) watchedBy(request []string) (all []watchedContent) {
	name := request[0]
	hitsAll := name == "FLUSHDB" || name == "FLUSHALL" || name == "SWAPDB"
	for _, w := range s.watches {
		if !w.isTouched && (hitsAll || slices.Contains(request[1:], w.name)) && !strings.HasPrefix(name, "EVAL") {
			all = append(all, watchedContent{w, s.contentOf(w.key)})
		}
	}
	return all
}

// noticeChanges touches the keys that a request has changed or rewritten. before is its result of watchedBy.
func (s *session) noticeChanges(before []watchedContent, request []string, reply value) {
	for _, w := range before {
		isRewritten := w.database == s.database && slices.Contains(rewrittenBy(request, reply), w.name) ||
			request[0] == "SWAPDB" && !reply.isError() && request[1] != request[2] &&
				slices.Contains(request[1:], strconv.Itoa(w.database))
		// SET with a time in the past writes a key that expires at once.
		wasSet := request[0] == "SET" && reply.kind == ok.kind
		w.isTouched = isRewritten && (wasSet || s.exists(w.key)) || s.contentOf(w.key) != w.content
	}
}

// readers maps each type to the command that returns a whole key, without the name of the key.
var readers = map[string][]string{
	"string": {"GET"}, "list": {"LRANGE", "0", "-1"}, "set": {"SMEMBERS"}, "hash": {"HGETALL"},
	"zset": {"ZRANGE", "0", "-1", "WITHSCORES"}, "stream": {"XRANGE", "-", "+"}, "hll": {"PFCOUNT"},
}

// contentOf returns the type, the expiry and the value of a key. It leaves out the consumer groups of a stream, whose
// changes abort no transaction in Redis.
func (r *redis) contentOf(k key) string {
	db := r.DB(k.database)
	kind := db.Type(k.name)
	reader, exists := readers[kind]
	if !exists {
		return ""
	}
	r.inspector.call("SELECT", strconv.Itoa(k.database))
	content := r.inspector.call(slices.Insert(slices.Clone(reader), 1, k.name)...)
	return kind + db.TTL(k.name).String() + string(content.encode(nil, false))
}

// rewrittenBy returns the keys that a request has written, even if they now have the same content as before. In Redis,
// SET aborts a transaction although it writes the old value, whereas SADD of an existing member does not.
func rewrittenBy(request []string, reply value) (names []string) {
	if reply.isError() {
		return nil
	}
	switch request[0] {
	case "SET":
		if indexOf(request[3:], "NX") < 0 {
			return request[1:2]
		}
	case "SETEX", "PSETEX", "GETSET", "APPEND", "INCRBY", "DECRBY", "INCRBYFLOAT", "HSET", "HMSET", "HINCRBY",
		"HINCRBYFLOAT", "LSET", "LTRIM", "PFMERGE", "SDIFFSTORE", "SINTERSTORE", "SUNIONSTORE",
		"ZINTERSTORE", "ZUNIONSTORE":
		return request[1:2]
	case "SETRANGE":
		if request[3] != "" {
			return request[1:2]
		}
	case "EXPIRE", "PEXPIRE", "EXPIREAT", "PEXPIREAT":
		if reply.number() == 1 {
			return request[1:2]
		}
	case "GETEX":
		if len(request) > 3 {
			return request[1:2]
		}
	case "BITOP":
		return request[2:3]
	case "RENAME":
		if request[1] != request[2] {
			return request[2:3]
		}
	case "COPY":
		if reply.number() == 1 && indexOf(request[3:], "DB") < 0 {
			return request[2:3]
		}
	case "RPOPLPUSH", "LMOVE", "BRPOPLPUSH", "BLMOVE":
		if !reply.isNull {
			return request[1:3]
		}
	case "MSET":
		for pair := range slices.Chunk(request[1:], 2) {
			names = append(names, pair[0])
		}
	}
	return names
}
