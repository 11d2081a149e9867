package main

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"log"
	"os"
	"time"
)

// dump returns the commands that rebuild all keys. ARGV[1] is the current time.
const dump = `
local all = {}
local function add(...) all[#all + 1] = {...} end
for db = 0, 15 do
	redis.call('SELECT', db)
	add('SELECT', db)
	for _, key in ipairs(redis.call('KEYS', '*')) do
		local kind = redis.call('TYPE', key).ok
		if kind == 'string' then
			add('SET', key, redis.call('GET', key))
		elseif kind == 'list' then
			for _, v in ipairs(redis.call('LRANGE', key, 0, -1)) do add('RPUSH', key, v) end
		elseif kind == 'set' then
			for _, v in ipairs(redis.call('SMEMBERS', key)) do add('SADD', key, v) end
		elseif kind == 'hash' then
			for _, f in ipairs(redis.call('HKEYS', key)) do add('HSET', key, f, redis.call('HGET', key, f)) end
		elseif kind == 'zset' then
			for _, v in ipairs(redis.call('ZRANGE', key, 0, -1)) do
				add('ZADD', key, redis.call('ZSCORE', key, v), v)
			end
		else
			return redis.error_reply('the simulated failover cannot replicate the ' .. kind .. ' ' .. key)
		end
		local left = redis.call('PTTL', key)
		if left >= 0 then add('PEXPIREAT', key, ARGV[1] + left) end
	end
end
return all`

const replica = "replica"

// replicate saves the state with which the next process begins. The caller has the turn.
func (r *redis) replicate() {
	r.expire()
	reply := must(r.newSession(nil).call("EVAL", dump, "0", fmt.Sprint(time.Now().UnixMilli())))
	check(os.WriteFile(replica+".new", reply.encode(nil, false), 0o666))
	check(os.Rename(replica+".new", replica)) // a crash must not leave half a copy
}

func (r *redis) restore() {
	saved, err := os.ReadFile(replica)
	if errors.Is(err, fs.ErrNotExist) {
		return
	}
	check(err)
	commands, err := readValue(bufio.NewReader(bytes.NewReader(saved)))
	check(err)
	s := r.newSession(nil)
	for _, command := range commands.elements {
		must(s.call(command.texts()...))
	}
	fmt.Fprintln(r.log, "failover to a replica, which may lack the latest writes")
}

// must ends the process if a reply is an error.
func must(reply value) value {
	if reply.isError() {
		log.Fatal(reply.text)
	}
	return reply
}
