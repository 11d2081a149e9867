package main

import (
	"bytes"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
)

// drawn holds the replies of redis-server to the requests of drawSection, one line for each seed.
const drawn = "drawn.txt"

var drawnSeeds = flag.Int("seeds", 120, "the number of sections to record in "+drawn)

// grammar maps each symbol to its alternatives. A symbol in braces is drawn again.
var grammar = map[string][]string{
	"int":    strings.Fields("0 1 2 3 -1 -2 5 10 007 +7 -0 1.5 x 9223372036854775807 -9223372036854775808"),
	"index":  strings.Fields("0 1 2 3 -1 -2 -9 9 01"),
	"expiry": strings.Fields("1000000 5000000 0 -1 9999999999 30000000000000 9223372036854775807 01000000"),
	"score":  strings.Fields("0 1 2 2.5 -1 1e3 0.1 1800000000123 inf -inf +inf x"),
	"bound":  strings.Fields("0 1 (1 2.5 -inf +inf (2 1800000000123 x"),
	"word":   strings.Fields("b a c 10 9 007 9223372036854775807"),
	"s":      strings.Fields("s s s s t t l"), "l": strings.Fields("l l l l m m s"),
	"h": strings.Fields("h h h h h z"), "z": strings.Fields("z z z z z h"), "key": strings.Fields("s t l h z e"),
	"command": strings.Split(`SET {s} {word}|SET {s} {word} NX PX {expiry}|SET {s} {int} EX {expiry} GET|GET {s}`+
		`|SET {s} {word} XX KEEPTTL|SETEX {s} {expiry} {word}|PSETEX {s} {expiry} {word}|GETEX {s} EX {expiry}`+
		`|SETNX {s} {word}|GETDEL {s}|INCR {s}|DECR {s}|INCRBY {s} {int}|DECRBY {s} {int}|GETRANGE {s} {index} {index}`+
		`|EXPIRE {key} {expiry}|PEXPIRE {key} {expiry}|PEXPIRE {key} {expiry} NX|PERSIST {key}|EXISTS {key} {key}`+
		`|EXPIREAT {key} 99999999999|TYPE {key}|DEL {key}|RPUSH {l} {word} {word}|LPUSH {l} {word}|LPOP {l}`+
		`|RPOP {l} {index}|LRANGE {l} {index} {index}|LTRIM {l} {index} {index}|LREM {l} {index} {word}|LLEN {l}`+
		`|LINDEX {l} {index}|LSET {l} {index} {word}|LMOVE {l} {l} LEFT RIGHT|LPOS {l} {word}`+
		`|HSET {h} {word} {word} {word} {int}|HSETNX {h} {word} {word}|HINCRBY {h} {word} {int}|HDEL {h} {word}`+
		`|HGETALL {h}|HKEYS {h}|HVALS {h}|HMGET {h} {word} {word}|HLEN {h}|SADD e 10 9 -1|SADD e 100 2|SREM e {int}`+
		`|SMEMBERS e|SISMEMBER e {int}|ZADD {z} {score} {word} {score} {word}|ZADD {z} GT CH {score} {word}`+
		`|ZADD {z} XX {score} {word}|ZSCORE {z} {word}|ZREM {z} {word}|ZCOUNT {z} {bound} {bound}|ZRANK {z} {word}`+
		`|ZRANGE {z} 0 -1 WITHSCORES|ZRANGEBYSCORE {z} {bound} {bound} LIMIT 0 2|ZREMRANGEBYSCORE {z} {bound} {bound}`+
		`|ZPOPMIN {z} {index}|ZREMRANGEBYRANK {z} {index} {index}|ZINCRBY {z} 2 {word}`, "|"),

	"argument": strings.Fields("1 2 3 12 010 2.5 1e1 0x10"),
	"number": strings.Split(`a|b|a|b|1|2|7|0.1|010|1800000000123|#t|ARGV[1]|tonumber(ARGV[2])|({number} + {number})`+
		`|({number} - {number})|({number} * {number})|({number} / 3)|({number} % 4)|(- {number})|math.floor({number})`+
		`|math.ceil({number})|math.max({number}, {number})|math.min({number}, math.huge)|math.fmod({number}, 3)`+
		`|({condition} and {number} or {number})|select(ARGV[3], 4, 5, 6)|#{text}|redis.call('incrby', 'n', 5)`, "|"),
	"text": strings.Split(`s|'a/b<é'|KEYS[1]|ARGV[2]|({text} .. {number})|({text} .. {text})|tostring({number})`+
		`|string.format('%d:%s', {number}, {number})|string.format('%.3f %g', {number}, {number})|({text}):upper()`+
		`|string.sub({text}, {place}, {place})|string.rep({text}, ARGV[3])|table.concat(t, ',')|cjson.encode(t)`+
		`|cjson.encode({text})|(string.gsub({text}, '%d', {number}))|(string.match({text}, '%d+') or '')`+
		`|redis.call('echo', {number})|cjson.decode(cjson.encode({text}))`, "|"),
	"place": strings.Fields("0 1 2 -1 -9 9 ARGV[3]"),
	"condition": strings.Split(`({number} + 0 < {number} + 0)|({text} == {text})|(not t[3])|(tonumber({text}) ~= nil)`+
		`|(string.find({text}, '.', 1, true) ~= nil)|({condition} or {condition})|pcall(redis.call, 'lpop', 'n')`, "|"),
	"statement": strings.Split(`a = {number}|b = {number}|s = {text}|a, b = b, a|a, b = {number}, {number}`+
		`|b, s, a = {number}, {text}, {number}|a, t[1] = t[1] or 0, a|t[#t + 1] = {number}|table.insert(t, {text})`+
		`|table.insert(t, 1, {number})|b = table.remove(t, {place}) or 0|a, b = unpack({1, 2, 3, 4}, ARGV[3])`+
		`|for i = 1, ARGV[3] do {statement} end|for _, v in ipairs({1, 2}) do a = a + v end`+
		`|if {condition} then {statement} else {statement} end|local a = {number} {statement}`+
		`|do local function f() {statement} return a end b = f() end`, "|"),
	"script": {"EVAL `local a, b, s, t = 3, 5, 'x', {8, 9} {statement} {statement} {statement} " +
		"return {tostring(a), tostring(b), s, t, {number}}` 1 k {argument} {argument} 2"},
}

var symbol = regexp.MustCompile(`\{[a-z]+\}`)

// expand draws the symbols in a text. Deep ones get one of their first two alternatives, which are plain.
func expand(r *rand.Rand, text string, depth int) string {
	return symbol.ReplaceAllStringFunc(text, func(s string) string {
		alternatives := grammar[strings.Trim(s, "{}")]
		if depth > 3 {
			alternatives = alternatives[:2]
		}
		return expand(r, alternatives[r.IntN(len(alternatives))], depth+1)
	})
}

// drawSection returns the requests for a seed: commands, and then scripts.
func drawSection(seed int) []string {
	r := rand.New(rand.NewPCG(uint64(seed), 0))
	return strings.Split(expand(r, strings.Repeat("{command}\n", 25)+strings.Repeat("{script}\n", 4)+"{script}", 0), "\n")
}

// drawnReply returns the reply to a request. Of an error, it has only the code.
func (c clients) drawnReply(request string) string {
	return errorText.ReplaceAllString(c.play(request), "$1")
}

func TestDrawnRequestsGetTheAnswersOfRedis(t *testing.T) {
	recording, err := os.ReadFile(drawn)
	check(err)
	var compared, refused int
	for seed, line := range strings.Split(strings.TrimSpace(string(recording)), "\n")[1:] {
		synctest.Test(t, func(*testing.T) {
			var log bytes.Buffer
			r := newRedis(&log)
			defer r.Close()
			c := clientsOf(r)
			defer c.close()

			requests := drawSection(seed)
			for i, want := range strings.Split(line, "\t") {
				got := c.drawnReply(requests[i])
				if strings.Contains(log.String(), "\nunsupported ") {
					refused++
					return // the keys may differ from here on
				}
				compared++
				if got != want {
					t.Errorf("seed %d: %s:\n got %s\nwant %s", seed, requests[i], got, want)
					return
				}
			}
		})
	}
	t.Logf("%d requests were compared, and %d refused", compared, refused)
	if compared < 100*refused || compared == 0 {
		t.Error("too few requests were compared")
	}
}

func TestRecordDrawn(t *testing.T) {
	if *record == "" {
		t.Skip("needs -record")
	}
	c := clientsAt(startRealServer(t))
	defer c.close()

	var recording strings.Builder
	fmt.Fprintf(&recording, "# The replies of redis-server %s. drawn_test.go generates this file.\n", version)
	for seed := range *drawnSeeds {
		c.play("FLUSHALL")
		var replies []string
		for _, request := range drawSection(seed) {
			replies = append(replies, c.drawnReply(request))
		}
		fmt.Fprintln(&recording, strings.Join(replies, "\t"))
	}
	check(os.WriteFile(filepath.Join(filepath.Dir(*record), drawn), []byte(recording.String()), 0o666))
}
