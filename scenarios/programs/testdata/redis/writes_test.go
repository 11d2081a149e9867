package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
)

// writes holds the table that TestRecordWrites generates: the effects of each writing command in redis-server.
const writes = "writes.txt"

// fixtures holds the commands that create each key of the table. The key "none" does not exist.
var fixtures = map[string][]string{
	"none": nil,
	"s":    {"SET s 10"}, "s2": {"SET s2 10"},
	"l": {"RPUSH l a b c"}, "l1": {"RPUSH l1 a"},
	"h":   {"HSET h f 1 g 2"},
	"set": {"SADD set a b"}, "set1": {"SADD set1 a"},
	"z": {"ZADD z 1 a 2 b 3 c"}, "z1": {"ZADD z1 1 a"}, "lex": {"ZADD lex 0 a 0 b"},
	"x":   {"XADD x 1-1 f v", "XADD x 2-1 f v", "XGROUP CREATE x g 0", "XREADGROUP GROUP g c COUNT 1 STREAMS x >"},
	"hll": {"PFADD hll a"},
}

// writeRequests has requests for each writing command of Redis 7.0, apart from those for replication and debugging.
// They are separated by commas and lines, and include those that change nothing.
const writeRequests = `
SET s 10, SET s v NX, SET s v XX, SET s 10 KEEPTTL, SET s v EX 50, SET s v GET, SET s v NX GET, SET s v EXAT 1
SETNX s v, SETEX s 50 v, PSETEX s 50000 v, GETSET s 10, GETDEL s, APPEND s 1, APPEND s ""
GETEX s, GETEX s EX 50, GETEX s PERSIST, GETEX s PXAT 1
INCR s, DECR s, INCRBY s 0, DECRBY s 2, INCRBYFLOAT s 0, INCRBYFLOAT s 0.5
SETRANGE s 0 1, SETRANGE s 3 "", SETBIT s 2 1, SETBIT s 6 1, BITOP OR s s2, BITOP NOT s s2, BITFIELD s INCRBY u8 0 1
MSET s 10 s2 v, MSETNX s v none v
DEL s l, UNLINK s, RENAME s s2, RENAME s s, RENAME l none, RENAMENX s s2, RENAMENX s none, MOVE s 1
COPY s none, COPY s s2, COPY s s2 REPLACE, COPY l s REPLACE, COPY s s DB 1, RESTORE s 0 v, SORT l ALPHA STORE l1
EXPIRE s 50, EXPIRE s 0, EXPIRE s 50 NX, EXPIRE s 50 XX, EXPIRE s 50 GT, EXPIRE s 50 LT, PEXPIRE s 50000, PERSIST s
EXPIREAT s 1, EXPIREAT s 4000000000, PEXPIREAT s 1, PEXPIREAT s 4000000000000
FLUSHDB, FLUSHDB ASYNC, FLUSHALL, SWAPDB 0 1, SWAPDB 0 0, SWAPDB 1 2
LPUSH l x, RPUSH l x y, LPUSHX l x, RPUSHX l x, LPOP l, LPOP l 0, LPOP l 5, RPOP l1, RPOP l 2
LINSERT l BEFORE b x, LINSERT l AFTER y x, LSET l 0 a, LSET l 9 x, LREM l 0 b, LREM l 1 y, LREM l1 1 a
LTRIM l 0 -1, LTRIM l 1 1, LTRIM l 5 6, LMPOP 1 l LEFT, LMPOP 2 none l RIGHT COUNT 2
RPOPLPUSH l l1, RPOPLPUSH l1 l1, RPOPLPUSH l s, LMOVE l l1 LEFT RIGHT, LMOVE l1 l1 LEFT LEFT, LMOVE l1 none RIGHT LEFT
BLPOP l 0.01, BRPOP none l1 0.01, BRPOPLPUSH l1 l1 0.01, BLMOVE l1 l1 LEFT RIGHT 0.01, BLMPOP 0.01 1 l LEFT
HSET h f 1, HSET h k 3, HMSET h f 1, HSETNX h f 5, HSETNX h k 5, HDEL h f, HDEL h k, HDEL h f g
HINCRBY h f 0, HINCRBY h k 2, HINCRBYFLOAT h f 0, HINCRBYFLOAT h f 0.5
SADD set a, SADD set c, SREM set a, SREM set c, SREM set1 a, SPOP set1, SPOP set 0, SPOP set1 2
SMOVE set set1 b, SMOVE set set1 a, SMOVE set set1 c, SMOVE set1 set1 a, SMOVE set s a
SDIFFSTORE set1 set set1, SDIFFSTORE set1 none, SINTERSTORE set1 set set1, SINTERSTORE set1 set none
SUNIONSTORE set set set1, SUNIONSTORE set none
ZADD z 1 a, ZADD z 5 a, ZADD z NX 5 a, ZADD z XX 5 d, ZADD z CH 5 a 6 d, ZADD z GT 0 a, ZADD z LT CH 0 a
ZADD z INCR 0 a, ZADD z GT INCR -1 a, ZADD z GT INCR 1 a, ZADD z LT INCR 1 a, ZADD z XX INCR 1 d, ZADD z NX INCR 1 a
ZINCRBY z 0 a, ZINCRBY z 2 d, ZREM z a, ZREM z d, ZREM z1 a
ZREMRANGEBYSCORE z 1 2, ZREMRANGEBYSCORE z 7 8, ZREMRANGEBYRANK z 0 0, ZREMRANGEBYRANK z 7 8
ZREMRANGEBYLEX lex [a [a, ZREMRANGEBYLEX lex [x +
ZPOPMIN z, ZPOPMIN z 0, ZPOPMIN z -1, ZPOPMAX z 2, ZPOPMAX z1, ZMPOP 1 z MIN, ZMPOP 2 none z MAX COUNT 2
BZPOPMIN z 0.01, BZPOPMAX none z1 0.01, BZMPOP 0.01 1 z MIN
ZUNIONSTORE z1 1 z1, ZUNIONSTORE z1 2 z z1, ZUNIONSTORE z1 1 none, ZINTERSTORE z1 2 z z1, ZINTERSTORE z1 2 z none
ZDIFFSTORE z1 1 z, ZRANGESTORE z1 z 0 1, GEOADD z 13 38 p, GEOSEARCHSTORE z1 z FROMLONLAT 0 0 BYRADIUS 1 km
XADD x 3-1 f v, XADD x 2-1 f v, XADD x 2-* f v, XADD x NOMKSTREAM 3-1 f v, XADD x MAXLEN 1 3-1 f v
XDEL x 2-1, XDEL x 9-1, XTRIM x MAXLEN 1, XTRIM x MAXLEN 5, XTRIM x MINID 9, XSETID x 9-1
XGROUP CREATE x g2 $, XGROUP CREATE none g $ MKSTREAM, XGROUP DESTROY x g, XGROUP SETID x g 0
XGROUP CREATECONSUMER x g d, XGROUP DELCONSUMER x g c, XREADGROUP GROUP g c STREAMS x >
XREADGROUP GROUP g c BLOCK 10 STREAMS x >, XACK x g 1-1, XCLAIM x g d 0 1-1, XAUTOCLAIM x g d 0 0
PFADD hll a, PFADD hll b, PFMERGE hll none`

// generated returns the rows of the table. Each request also comes with its first key missing, and with that key of
// another type. The first request of a command also comes with a bad last argument, with one less, and with one more.
func generated() (requests []string) {
	add := func(words ...string) {
		if request := strings.Join(words, " "); !slices.Contains(requests, request) {
			requests = append(requests, request)
		}
	}
	previous := ""
	for _, request := range regexp.MustCompile(`, |\n`).Split(strings.TrimSpace(writeRequests), -1) {
		words := strings.Fields(strings.ReplaceAll(request, `""`, "``"))
		add(words...)
		if at := slices.IndexFunc(words, isFixture); at > 0 {
			other := "h"
			if words[at] == other {
				other = "l"
			}
			add(slices.Concat(words[:at], []string{"none"}, words[at+1:])...)
			add(slices.Concat(words[:at], []string{other}, words[at+1:])...)
		}
		if last := len(words) - 1; words[0] != previous && last > 0 {
			add(words[:last]...)
			add(slices.Concat(words[:last], []string{"bad"})...)
			add(slices.Concat(words, []string{"bad"})...)
		}
		previous = words[0]
	}
	return requests
}

func isFixture(word string) bool {
	_, is := fixtures[word]
	return is
}

// errorText matches the text after the code of an error. The texts are compared in answers.txt only.
var errorText = regexp.MustCompile(`(-[A-Z]{3,}) [^\x00]*`)

// effects returns the row of a request: its reply, the keys that it leaves, the watched keys for which it aborts a
// transaction, and its replies in a transaction and in a script.
func (c clients) effects(request string) string {
	words := strings.Fields(request)
	keys := slices.DeleteFunc(slices.Clone(words), func(w string) bool { return !isFixture(w) })
	if len(keys) == 0 {
		keys = []string{"none", "s"}
	}
	keys = slices.Compact(slices.Sorted(slices.Values(keys)))
	play := func(line string) string { return errorText.ReplaceAllString(c.play(line), "$1") }
	prepare := func() {
		play("FLUSHALL")
		for _, key := range keys {
			for _, line := range append(slices.Clone(fixtures[key]), "EXPIRE "+key+" 1000") {
				play(line)
			}
		}
	}
	prepare()
	row := play(request)
	for _, key := range keys {
		row += fmt.Sprintf("; %s %s", key, c.describe(key))
	}
	for _, key := range keys {
		prepare()
		play("other WATCH " + key)
		play(request)
		play("other MULTI")
		if play("other EXEC") == "*-1" {
			row += "; aborts " + key
		}
	}
	prepare()
	play("MULTI")
	row += "; MULTI " + play(request) + " " + play("EXEC")
	prepare()
	return row + "; Lua " + play("EVAL `return redis.pcall(unpack(ARGV))` 0 "+request)
}

// describe returns the content of a key, and the effect of a request on its expiry.
func (c clients) describe(key string) string {
	kind := strings.TrimPrefix(c.play("TYPE "+key), "+")
	var content string
	switch reader := readers[kind]; {
	case kind == "none":
		return "is gone"
	case key == "hll" && kind != "hash" || kind == "hll" || strings.HasPrefix(c.play("GETRANGE "+key+" 0 3"), `"HYLL`):
		content = c.play("PFCOUNT " + key)
	case kind == "set":
		content = fmt.Sprint(slices.Sorted(strings.FieldsSeq(strings.Trim(c.play("SMEMBERS "+key), "[]"))))
	case kind == "hash":
		content = c.play("HMGET " + key + " f g k")
	default:
		content = c.play(strings.Join(slices.Insert(slices.Clone(reader), 1, key), " "))
	}
	switch left := text(c.play("TTL " + key)[1:]).number(); {
	case left < 0:
		return content + " for ever"
	case left > 990 && left <= 1000:
		return content + " as long as before"
	}
	return content + " with a new expiry"
}

func TestWritesAreThoseOfRedis(t *testing.T) {
	table, err := os.ReadFile(writes)
	check(err)
	rows := strings.Split(strings.TrimSpace(string(table)), "\n")[1:]
	requests := generated()
	if len(rows) != len(requests) {
		t.Fatalf("%s has %d rows for %d requests; record it again", writes, len(rows), len(requests))
	}
	var refused []string
	for _, row := range rows {
		request, want, _ := strings.Cut(row, arrow)
		var log bytes.Buffer
		var got string
		synctest.Test(t, func(*testing.T) {
			r := newRedis(&log)
			defer r.Close()
			c := clientsOf(r)
			defer c.close()
			got = c.effects(request)
		})
		if strings.Contains(log.String(), "\nunsupported ") {
			refused = append(refused, request)
		} else if got != want {
			t.Errorf("%s:\n got %s\nwant %s", request, got, want)
		}
	}
	t.Logf("of %d requests, %d are refused", len(rows), len(refused))
	for _, request := range refused {
		if !mayBeRefused.MatchString(request) {
			t.Errorf("%s is refused", request)
		}
	}
}

// mayBeRefused matches the requests that the stand-in does not support. Without it, one that refuses all would pass.
var mayBeRefused = regexp.MustCompile(
	`^(BITFIELD|BLMPOP|GEOSEARCHSTORE|RESTORE|SORT|XGROUP SETID|XSETID|ZDIFFSTORE|ZRANGESTORE) |^PFADD hll$`)

func TestRecordWrites(t *testing.T) {
	if *record == "" {
		t.Skip("needs -record")
	}
	c := clientsAt(startRealServer(t))
	defer c.close()
	table := "# The effects of requests in redis-server " + version + ". writes_test.go generates this file.\n"
	for _, request := range generated() {
		table += request + arrow + c.effects(request) + "\n"
	}
	check(os.WriteFile(filepath.Join(filepath.Dir(*record), writes), []byte(table), 0o666))
}
