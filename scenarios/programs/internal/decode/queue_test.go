package decode

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"schism/scenarios/programs/internal/resp"
)

func command(text string) write {
	return write{Dialer, string(resp.AppendCommand(nil, strings.Fields(text)...))}
}

func answer(data string) write { return write{Listener, data} }

func TestNoReplyGetsTheWrongRequest(t *testing.T) {
	const push = ">2\r\n$10\r\ninvalidate\r\n*1\r\n$1\r\nx\r\n"
	const ok = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"
	for _, e := range []example{
		{"RESP3", []write{command("HELLO 3"), command("GET x"), command("ZSCORE z a"), command("HGETALL h"),
			command("SMEMBERS s"), command("DEL y"), command("INFO"),
			answer("%1\r\n$5\r\nproto\r\n:3\r\n_\r\n,1.5\r\n"),
			answer("%2\r\n+timestamp\r\n:0\r\n+a\r\n#f\r\n~1\r\n+b\r\n!3\r\nERR\r\n=6\r\ntxt:up\r\n")},
			[]string{`HELLO "3"`, `GET "x"`, `ZSCORE "z" "a"`, `HGETALL "h"`, `SMEMBERS "s"`, `DEL "y"`, "INFO",
				"HELLO reply {proto=3}", "GET reply nil", "ZSCORE reply 1.5", "HGETALL reply {timestamp=0 a=false}",
				`SMEMBERS reply ["b"]`, `DEL reply error="ERR"`, `INFO reply "up"`}},
		{"pushes and attributes", []write{command("GET x"), command("DEL x"),
			answer(push + "|1\r\n+age\r\n:9\r\n+1.2\r\n" + push + ":1\r\n")},
			[]string{`GET "x"`, `DEL "x"`, `push ["invalidate" ["x"]]`, `GET reply "1.2"`, `push ["invalidate" ["x"]]`,
				"DEL reply 1"}},
		{"a subscription", []write{command("GET x"), command("subscribe a b"), command("PING"),
			answer("+1.2\r\n*2\r\n+subscribe\r\n+a\r\n*2\r\n+subscribe\r\n+b\r\n+PONG\r\n")},
			[]string{`GET "x"`, `SUBSCRIBE "a" "b"`, "PING", `GET reply "1.2"`, `["subscribe" "a"]`,
				`["subscribe" "b"]`, `"PONG"`}},
		{"a skipped reply", []write{command("client reply skip"), command("DEL x"), command("GET y"),
			answer("+1.2\r\n")},
			[]string{`CLIENT "reply" "skip"`, `DEL "x"`, `GET "y"`, `"1.2"`}},
		{"an empty command", []write{command("GET x"), command(""), answer("+1.2\r\n")},
			[]string{`GET "x"`, `GET reply "1.2"`}},
		{"a reply that is not decoded", []write{command("DEL x"), command("GET y"), answer("?\r\n"),
			command("SADD s a"), answer("+1.2\r\n:1\r\n")},
			[]string{`DEL "x"`, `GET "y"`, `SADD "s" "a"`, `"1.2"`, "1"}},
		{"a command that is not decoded", []write{{Dialer, "PING\r\n"}, command("GET x"), answer("+PONG\r\n")},
			[]string{`GET "x"`, `"PONG"`}},
		{"a response before the end of its request", []write{{Dialer, "GET /a HTTP/1.1\r\n\r\n"}, answer(ok),
			{Dialer, "PUT /b HTTP/1.1\r\nContent-Length: 1\r\n\r\n"}, answer("HTTP/1.1 304 Not Modified\r\n\r\n"),
			{Dialer, "xGET /c HTTP/1.1\r\n\r\n"}, answer(ok)},
			[]string{"GET /a", "GET reply 200 OK", "304 Not Modified", `PUT /b "x"`, "GET /c", "200 OK"}},
		{"another protocol after an upgrade", []write{{Dialer, "GET /raft HTTP/1.1\r\n\r\n"},
			answer("HTTP/1.1 101 Switching Protocols\r\n\r\n"), {Dialer, vote}, answer(refusal)},
			[]string{"GET /raft", "GET reply 101 Switching Protocols", "RequestVote Term=14 LastLogIndex=300",
				"RequestVote reply Term=15 Granted=false"}},
		{"two calls with one ID", []write{
			{Dialer, `{"id":1,"method":"a","params":[1]}{"id":1,"method":"b","params":[2]}`},
			answer(`{"id":1,"result":3}{"id":1,"result":4}`), {Dialer, `{"id":1,"method":"c","params":[5]}`},
			answer(`{"id":1,"result":6}`)}, []string{"a 1", "b 2", "3", "4", "c 5", "c reply 6"}},
		{"two streams of gRPC", posts(true, "/kv.KV/Sync", "application/grpc", grpcPut+noFields),
			[]string{"Sync " + putText, "Sync", "Sync " + putText, "Sync"}},
	} {
		if diff := cmp.Diff(e.want, decodeAll(newConn(nil), e.writes, 1<<20)); diff != "" {
			t.Errorf("%s:\n%s", e.name, diff)
		}
	}
}

func TestRequestsBeyondTheBoundGetNoReply(t *testing.T) {
	writes := append(slices.Repeat([]write{command("GET x")}, maxOpen+1),
		answer(strings.Repeat("_\r\n", maxOpen)), command("DEL x"), answer("_\r\n:1\r\n"))
	got := decodeAll(newConn(nil), writes, 1<<20)
	if diff := cmp.Diff([]string{"GET reply nil", `DEL "x"`, "nil", "1"}, got[len(got)-4:]); diff != "" {
		t.Error(diff)
	}
}

// Each request and its reply have the same number. Some of them are garbled, and the writes are split anywhere.
func TestRepliesHaveTheirOwnRequestOrNone(t *testing.T) {
	type protocol struct{ request, reply, unsolicited string }
	protocols := []protocol{
		{"*2\r\n$3\r\nGET\r\n$4\r\nn%03d\r\n", "|1\r\n+age\r\n,1.5\r\n~1\r\n+n%03d\r\n", ">1\r\n+invalidate\r\n"},
		{"GET /n%03d HTTP/1.1\r\n\r\n",
			"HTTP/1.1 200 n%03d\r\nTransfer-Encoding: chunked\r\n\r\n0\r\nSum: 7\r\n\r\n",
			"HTTP/1.1 100 Continue\r\n\r\n"},
	}
	rapid.Check(t, func(t *rapid.T) {
		p := rapid.SampledFrom(protocols).Draw(t, "protocol")
		c := newConn(nil)
		var sent [2]int
		garbled := false
		paired := 0
		for range rapid.IntRange(1, 30).Draw(t, "writes") {
			w := write{Dialer, p.request}
			if sent[Listener] < sent[Dialer] && rapid.Bool().Draw(t, "reply") {
				w = write{Listener, rapid.SampledFrom([]string{"", p.unsolicited}).Draw(t, "before") + p.reply}
			}
			w.data = fmt.Sprintf(w.data, sent[w.from])
			sent[w.from]++
			if rapid.IntRange(0, 19).Draw(t, "garble") == 19 {
				w.data = "?" + w.data
				garbled = true
			}
			for part := range slices.Chunk([]byte(w.data), rapid.IntRange(5, 200).Draw(t, "size")) {
				for _, m := range c.Write(w.from, part) {
					if m.Request == nil {
						continue
					}
					paired++
					if !strings.Contains(m.Request.Fields, fmt.Sprintf("n%03d", sent[Listener]-1)) {
						t.Fatalf("%q is paired with %q", m.Fields, m.Request)
					}
				}
			}
		}
		if !garbled && paired != sent[Listener] {
			t.Fatalf("%d of %d replies are paired", paired, sent[Listener])
		}
	})
}
