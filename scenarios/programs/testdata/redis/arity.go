package main

import (
	"fmt"
	"strings"
)

// arities maps each command to its number of words in Redis, with the name. A negative number is a minimum. Redis checks
// this number when it queues a command in a transaction, and everything else only when it runs the command.
var arities = byCommand(map[int]string{
	1: "DBSIZE DISCARD EXEC MULTI RANDOMKEY ROLE TIME UNWATCH",
	2: `DECR DUMP ECHO EXPIRETIME GET GETDEL HGETALL HKEYS HLEN HVALS INCR KEYS LLEN PERSIST PEXPIRETIME PTTL SCARD
		SELECT SMEMBERS STRLEN TTL TYPE XLEN ZCARD`,
	3: `APPEND DECRBY GETBIT GETSET HEXISTS HGET HSTRLEN INCRBY INCRBYFLOAT LINDEX MOVE PUBLISH RENAME RENAMENX
		RPOPLPUSH SETNX SISMEMBER SWAPDB WAIT ZSCORE`,
	4: `BRPOPLPUSH GETRANGE HINCRBY HINCRBYFLOAT HSETNX LRANGE LREM LSET LTRIM PSETEX SETBIT SETEX SETRANGE SMOVE
		ZCOUNT ZINCRBY ZLEXCOUNT ZREMRANGEBYLEX ZREMRANGEBYRANK ZREMRANGEBYSCORE`,
	5: "LINSERT LMOVE",
	6: "BLMOVE",
	-2: `AUTH BITCOUNT CLIENT CLUSTER DEL EXISTS GEOPOS GETEX HRANDFIELD LPOP MEMORY MGET OBJECT PFADD PFCOUNT PFMERGE
		PSUBSCRIBE PUBSUB RPOP SCAN SCRIPT SDIFF SINTER SPOP SRANDMEMBER SUBSCRIBE SUNION TOUCH UNLINK WATCH XGROUP
		XINFO ZPOPMAX ZPOPMIN ZRANDMEMBER`,
	-3: `BITPOS BLPOP BRPOP BZPOPMAX BZPOPMIN COPY EVAL EVALSHA EVALSHA_RO EVAL_RO EXPIRE EXPIREAT HDEL HMGET HSCAN LPOS
		LPUSH LPUSHX MSET MSETNX PEXPIRE PEXPIREAT RPUSH RPUSHX SADD SDIFFSTORE SET SINTERCARD SINTERSTORE SMISMEMBER
		SREM SSCAN SUNIONSTORE XDEL XPENDING ZINTER ZMSCORE ZRANK ZREM ZREVRANK ZSCAN ZUNION`,
	-4: `BITOP GEODIST HMSET HSET LMPOP RESTORE XACK XRANGE XREAD XREVRANGE XTRIM ZADD ZINTERSTORE ZMPOP ZRANGE
		ZRANGEBYLEX ZRANGEBYSCORE ZREVRANGE ZREVRANGEBYLEX ZREVRANGEBYSCORE ZUNIONSTORE`,
	-5: "BZMPOP GEOADD GEORADIUSBYMEMBER GEORADIUSBYMEMBER_RO XADD",
	-6: "GEORADIUS GEORADIUS_RO XAUTOCLAIM XCLAIM",
	-7: "GEOSEARCH XREADGROUP",
})

// byCommand inverts a table that lists commands under each value.
func byCommand[T comparable](table map[T]string) map[string]T {
	inverse := map[string]T{}
	for v, names := range table {
		for name := range strings.FieldsSeq(names) {
			inverse[name] = v
		}
	}
	return inverse
}

// checkArity returns an error if a request has the wrong number of arguments, and else ok.
func checkArity(request []string) value {
	n := arities[request[0]]
	if request[0] == "XGROUP" && len(request) > 1 && strings.EqualFold(request[1], "CREATE") {
		n = -5
	}
	if n > 0 && len(request) != n || len(request) < -n {
		return failure(fmt.Sprintf("ERR wrong number of arguments for '%s' command", strings.ToLower(request[0])))
	}
	return ok
}
