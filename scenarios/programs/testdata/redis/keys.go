package main

import (
	"slices"
	"strconv"
	"strings"
)

// This file corrects the commands on strings, lists, sets, hashes and sorted sets.

var syntaxError = failure("ERR syntax error")

func (s *session) executeOnKeys(request []string) value {
	name, args := request[0], request[1:]
	switch name {
	case "SET":
		if hasConflict(args[2:]) {
			return syntaxError
		}
	case "INCR", "DECR", "INCRBY", "DECRBY":
		if reply := s.checkSum(request); reply.isError() {
			return reply
		}
	case "HINCRBY":
		if reply := s.checkSum(request); reply.isError() {
			return reply
		}
		return s.writeHash(request)
	case "HSET", "HMSET", "HSETNX", "HINCRBYFLOAT":
		return s.writeHash(request)
	case "HGETALL", "HKEYS", "HVALS":
		return s.readHash(request)
	case "SMEMBERS", "SDIFF", "SINTER", "SUNION":
		return byNumber(s.call(request...))
	case "GETEX": // miniredis changes the expiry before it checks the type
		if reply := s.call("STRLEN", args[0]); reply.isError() {
			return reply
		}
	case "GETRANGE":
		if first, last := text(args[1]).number(), text(args[2]).number(); last < first && first < 0 {
			return s.call(name, args[0], "1", "0")
		}
	case "SETRANGE":
		if offset, err := strconv.Atoi(args[1]); err == nil && offset >= 0 && args[2] == "" {
			return s.call("STRLEN", args[0])
		}
	case "DUMP", "RESTORE":
		return s.refuse(name)
	case "PFADD":
		if len(args) == 1 {
			return s.refuse("PFADD without elements")
		}
	case "BITOP":
		return s.store(request, args[1])
	case "SDIFFSTORE", "SINTERSTORE", "SUNIONSTORE", "ZINTERSTORE", "ZUNIONSTORE":
		return s.store(request, args[0])
	case "RPOPLPUSH", "LMOVE", "BRPOPLPUSH", "BLMOVE", "SMOVE":
		// miniredis pops the element before it checks the second side.
		if strings.HasSuffix(name, "LMOVE") && indexOf([]string{"LEFT", "RIGHT"}, args[3]) < 0 {
			return syntaxError
		}
		if args[0] == args[1] {
			defer s.keepExpiry(args[0])()
		}
	case "ZADD":
		if s.isBoundedIncrement(args) {
			return nullText
		}
	case "ZPOPMIN", "ZPOPMAX":
		if len(args) == 2 && args[1] == "0" {
			return s.call("ZRANGE", args[0], "1", "0")
		}
	case "RENAME", "RENAMENX", "COPY", "MOVE":
		if s.deletedTops[s.key(args[0])] != "" {
			return s.refuse(name + " of a stream whose last entry was deleted")
		}
	}
	if _, blocks := timeoutAt[name]; blocks {
		return s.tryOnce(request)
	}
	return s.call(request...)
}

// hasConflict reports whether options of SET exclude each other.
func hasConflict(options []string) bool {
	has := func(option string) bool { return indexOf(options, option) >= 0 }
	return has("NX") && has("XX") || has("KEEPTTL") && slices.ContainsFunc([]string{"EX", "PX", "EXAT", "PXAT"}, has)
}

// store runs a command that replaces the key destination, and returns its new size. The new key has no expiry, and an
// empty one does not exist.
func (s *session) store(request []string, destination string) value {
	reply := s.call(request...)
	switch {
	case reply.isError():
	case reply.number() == 0:
		s.call("DEL", destination)
	default:
		s.call("PERSIST", destination)
	}
	return reply
}

// keepExpiry returns a function that restores the present expiry of a key. When miniredis moves the only element of a
// key to the same key, it deletes the key in between.
func (s *session) keepExpiry(name string) (restore func()) {
	db := s.DB(s.database)
	left := db.TTL(name)
	return func() {
		if left > 0 && db.Exists(name) {
			db.SetTTL(name, left)
		}
	}
}

// isBoundedIncrement reports whether the arguments of ZADD increment a score in the direction that GT or LT forbids.
func (s *session) isBoundedIncrement(args []string) bool {
	options := args[1 : len(args)-2]
	has := func(option string) bool { return indexOf(options, option) >= 0 }
	by, err := strconv.ParseFloat(args[len(args)-2], 64)
	if err != nil || !has("INCR") || has("NX") || has("GT") == has("LT") {
		return false
	}
	score := s.call("ZSCORE", args[0], args[len(args)-1])
	return !score.isNull && !score.isError() && (has("GT") && by <= 0 || has("LT") && by >= 0)
}
