package main

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	lua "github.com/yuin/gopher-lua"
)

// This file corrects the numbers in commands and replies: integers, their sums, scores, and very long expiries.

var notAnInteger = failure("ERR value is not an integer or out of range")

// parseInteger reads an integer as Redis does. Unlike Go, it refuses 007, +7 and -0.
func parseInteger(s string) (n int, isInteger bool) {
	n, _ = strconv.Atoi(s)
	return n, strconv.Itoa(n) == s
}

// integersAt maps commands to the first and the last position of their integers.
var integersAt = byCommand(map[[2]int]string{
	{2, 2}: `DECRBY EXPIRE EXPIREAT INCRBY LINDEX LPOP LREM LSET PEXPIRE PEXPIREAT PSETEX RPOP SETEX SETRANGE SPOP
		ZPOPMAX ZPOPMIN`,
	{2, 3}: "GETRANGE LRANGE LTRIM ZREMRANGEBYRANK ZREVRANGE",
	{3, 3}: "HINCRBY",
})

// withStrictIntegers replaces each integer that only Go would accept by a word. miniredis then gives the right error.
func withStrictIntegers(request []string) []string {
	request = slices.Clone(request)
	span := integersAt[request[0]]
	if at, _ := expiryIn(request); at > 0 {
		span = [2]int{at, at}
	}
	for i := span[0]; i > 0 && i <= span[1] && i < len(request); i++ {
		if _, isInteger := parseInteger(request[i]); !isInteger {
			request[i] = "word"
		}
	}
	return request
}

// checkKeyFirst returns the reply to GETEX, LINDEX or LSET if the key is missing or has another type, and else ok.
// Redis reads the integer of these commands only afterwards.
func (s *session) checkKeyFirst(request []string) value {
	probe := []string{request[0], request[1], "0"}
	switch at, _ := expiryIn(request); {
	case at > 0:
		probe = []string{"GET", request[1]}
	case request[0] == "GETEX": // its options are wrong
		return ok
	case request[0] == "LSET" && !s.exists(s.key(request[1])):
		return failure("ERR no such key")
	case request[0] == "LSET":
		probe[0] = "LINDEX"
	}
	return s.call(probe...)
}

// withLongScores gives the scores in the reply of a sorted set their 17 digits, so that 0.1 is 0.10000000000000001.
func withLongScores(request []string, reply value) value {
	lengthen := func(score *value) {
		if n, err := strconv.ParseFloat(score.text, 64); err == nil && score.kind != ':' {
			score.text = formatNumber("%.17g", lua.LNumber(n))
		}
	}
	// every lengthens each nth element of a list.
	every := func(n int, list []value) {
		for i := n - 1; i < len(list); i += n {
			lengthen(&list[i])
		}
	}

	switch name := strings.TrimPrefix(request[0], "B"); {
	case name == "ZSCORE" || name == "ZINCRBY" || name == "ZADD":
		lengthen(&reply)
	case name == "ZMSCORE":
		every(1, reply.elements)
	case name == "ZMPOP" && len(reply.elements) == 2:
		for _, pair := range reply.elements[1].elements {
			every(2, pair.elements)
		}
	case strings.HasPrefix(request[0], "BZPOP"): // the key precedes the member
		every(3, reply.elements)
	case strings.HasPrefix(name, "ZPOP") || strings.HasPrefix(name, "Z") && indexOf(request[2:], "WITHSCORES") >= 0:
		every(2, reply.elements)
	}
	return reply
}

// checkSum returns the error of INCR, HINCRBY or their relatives that miniredis would miss, or else ok.
func (s *session) checkSum(request []string) value {
	name := request[0]
	read := []string{"GET", request[1]}
	malformed := notAnInteger
	if name == "HINCRBY" {
		read = []string{"HGET", request[1], request[2]}
		malformed = failure("ERR hash value is not an integer")
	}

	by, isInteger := parseInteger(request[len(request)-1])
	switch {
	case !strings.HasSuffix(name, "BY"):
		by = 1
	case !isInteger:
		return notAnInteger
	case name == "DECRBY" && by == math.MinInt64:
		return failure("ERR decrement would overflow")
	}
	if strings.HasPrefix(name, "DECR") {
		by = -by
	}

	stored := s.call(read...)
	n, isInteger := parseInteger(stored.text)
	switch {
	case stored.isNull || stored.isError():
	case !isInteger:
		return malformed
	case by > 0 && n > math.MaxInt64-by || by < 0 && n < math.MinInt64-by:
		return failure("ERR increment or decrement would overflow")
	}
	return ok
}

// expiryIn returns the position of the expiry in a request, or 0, and the option of SET that has the same meaning.
func expiryIn(request []string) (at int, option string) {
	first := map[string]int{"SET": 3, "GETEX": 2}[request[0]]
	for i := first; i > 0 && i+1 < len(request); i++ {
		if option := strings.ToUpper(request[i]); slices.Contains([]string{"EX", "PX", "EXAT", "PXAT"}, option) {
			return i + 1, option
		}
	}
	if option, hasExpiry := expiryOptions[request[0]]; hasExpiry {
		return 2, option
	}
	return 0, ""
}

var expiryOptions = byCommand(map[string]string{
	"EX": "EXPIRE SETEX", "PX": "PEXPIRE PSETEX", "EXAT": "EXPIREAT", "PXAT": "PEXPIREAT",
})

// longestExpiry replaces longer ones, which programs use to mean "for ever". In miniredis, an expiry overflows after
// 292 years, and the key is gone at once.
const longestExpiry = 200 * 365 * 24 * time.Hour

// limitExpiry shortens the expiry in a request to longestExpiry. It returns an error if Redis refuses that expiry.
func (s *session) limitExpiry(request []string) value {
	at, option := expiryIn(request)
	n, isInteger := parseInteger(request[at])
	if at == 0 || !isInteger {
		return ok
	}

	unit := 1 // in milliseconds
	if option[0] == 'E' {
		unit = 1000
	}
	now := int(s.now.UnixMilli())
	longest := int(longestExpiry.Milliseconds())
	largest := math.MaxInt64 - now
	if strings.HasSuffix(option, "AT") {
		longest += now
		largest = math.MaxInt64
	}

	if n > largest/unit || n < math.MinInt64/unit {
		return failure("ERR invalid expire time in '" + strings.ToLower(request[0]) + "' command")
	}
	request[at] = strconv.Itoa(max(min(n, longest/unit), -1))
	return ok
}

// needsExactExpiry reports whether a request reads or compares an expiry that may have been shortened.
func (s *session) needsExactExpiry(request []string) bool {
	reads := strings.HasSuffix(request[0], "TTL") || strings.HasSuffix(request[0], "EXPIRETIME")
	compares := strings.Contains(request[0], "EXPIRE") && max(indexOf(request, "GT"), indexOf(request, "LT")) > 2
	return (reads || compares) && s.DB(s.database).TTL(request[1]) > longestExpiry-365*24*time.Hour
}
