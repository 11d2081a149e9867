package programs

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"

	"schism/checker/model"
	"schism/scenarios/harness"
	"schism/scenarios/programs/internal/build"
	"schism/scenarios/programs/internal/node"
	"schism/scenarios/programs/internal/request"
	"schism/scenarios/programs/internal/resp"
	"schism/scenarios/services"
	"schism/sim"
)

func TestResponseIsCompleteWithItsLastByte(t *testing.T) {
	const chunked = "200 OK\r\nTransfer-Encoding: chunked\r\n\r\n3\r\n1.2\r\n0\r\n"
	for _, test := range []struct{ name, text string }{
		{"length", "200 OK\r\nContent-Length: 300\r\n\r\n" + strings.Repeat("a", 300)},
		{"chunks", chunked + "\r\n"},
		{"trailer", chunked + "Sum: 1\r\n\r\n"},
		{"no body", "204 No Content\r\nTransfer-Encoding: chunked\r\n\r\n"},
	} {
		t.Run(test.name, func(t *testing.T) {
			whole := []byte("HTTP/1.1 " + test.text)
			for n := range len(whole) + 1 {
				if _, _, err := new(httpClients).readResponse(whole[:n], false); (err == nil) != (n == len(whole)) {
					t.Errorf("%d of %d bytes give the error %v", n, len(whole), err)
				}
			}
		})
	}
}

func TestHTTPOutcomes(t *testing.T) {
	h, err := HTTP{Port: 80, Get: "GET /{key}", Put: "PUT /{key} {value}", Refused: []int{503}}.check()
	if err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct {
		put    bool
		status int
		want   string
	}{
		{false, 200, `"1.2" ok`}, {false, 404, `"" ok`}, {false, 500, "<nil> unknown"},
		{true, 204, `"" ok`}, {true, 404, "<nil> unknown"}, {true, 503, "<nil> failed"},
	} {
		a := h.(*httpClients).Decode(harness.KVOp{Put: tt.put}, response(tt.status, "1.2\n"), true)
		if got := fmt.Sprintf("%#v %v", a.Output, a.Outcome); got != tt.want {
			t.Errorf("%+v: got %s", tt, got)
		}
	}
}

func TestRequestsIdentifyTheirOperation(t *testing.T) {
	from, op := node.Caller{Client: "c2", Seq: 7}, model.Request{Do: "write", Key: "x", Value: "1.2"}
	for want, c := range map[string]Clients{
		"PUT /x?n=7 HTTP/1.1\r\nHost: n1:80\r\nConnection: close\r\nContent-Length: 13\r\nContent-Type: " +
			request.FormType + "\r\nId: 2-7 {other}\r\n\r\nv=1.2&by=c2.7": HTTP{Port: 80, Get: "GET /{key}",
			Put:    "PUT /{key}?n={seq} v={value}&by={client}.{seq}",
			Header: map[string]string{"Id": "{client:number}-{seq} {other}"}},
		string(resp.AppendCommand(nil, "SET", "x", "1.2", "c2", "7")): Redis{Port: 80,
			Commands: map[string]string{"write": "SET {key} {value} {client} {seq}"}},
	} {
		checked, err := c.check()
		if err != nil {
			t.Fatal(err)
		}
		p := checked.(node.Protocol)
		to, _ := url.Parse(p.URL(op, from, sim.Server(1)))
		if got := string(p.Encode(op, from, to)); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func response(status int, body string) []byte {
	return fmt.Appendf(nil, "HTTP/1.1 %d X\r\nContent-Length: %d\r\n\r\n%s", status, len(body), body)
}

func TestRepliesBecomeOutputs(t *testing.T) {
	read, cas := model.Request{Do: "read", Key: "x"}, model.Request{Do: "cas", Key: "x"}
	write := model.Request{Do: "write", Key: "x"}
	for _, tt := range []struct {
		model, path string
		op          model.Request
		status      int
		body, want  string
	}{
		{"kv", "{key}", read, 200, `{"x": "1.2"}`, "{false 1.2 [] <nil>} ok"},
		{"kv", "kvs.0.value:base64", read, 200, `{"kvs": [{"value": "MS4y"}]}`, "{false 1.2 [] <nil>} ok"},
		{"kv", "kvs.0.value", read, 200, `{"count": 0}`, "{false  [] <nil>} ok"},
		{"kv", `/Value = "([\w.~]+)/`, read, 200, `Shard = 0, Value = "1.2"`, "{false 1.2 [] <nil>} ok"},
		{"kv", `/Value = "([\w.~]+)/`, read, 200, `Shard = 0, Value = ""`, "{false  [] <nil>} ok"},
		{"kv", ".", read, 200, `1.10`, "{false 1.10 [] <nil>} ok"},
		{"kv", "value", read, 200, `<html>`, "<nil> unknown"},
		{"kv", "value", read, 200, `{"value": {}}`, "<nil> unknown"},
		{"kv", "value", read, 200, `{"error": "timeout"}`, "<nil> unknown"},
		{"kv", "", read, 500, "no such key", "{false  [] <nil>} ok"},
		{"kv", "swapped", cas, 200, `{"swapped": false}`, "{true  [] <nil>} ok"},
		{"kv", "swapped", cas, 200, `{}`, "<nil> unknown"},
		{"kv", "", cas, 409, "", "{true  [] <nil>} ok"},
		{"kv", "", cas, 409, "not leader", "<nil> failed"},
		{"kv", "swapped", cas, 200, "", "<nil> unknown"},
		{"kv", `/swapped=(\w+)/`, cas, 200, "swapped=false", "{true  [] <nil>} ok"},
		{"kv", "ok", write, 200, `{"ok": true}`, "{false  [] <nil>} ok"},
		{"kv", "ok", write, 200, `{"ok": false}`, "<nil> unknown"},
		{"kv", "ok", write, 200, `{"problem": "disk full"}`, "<nil> unknown"},
		{"kv", "/^Error = <nil>/", write, 200, "Error = <nil>", "{false  [] <nil>} ok"},
		{"kv", "/^Error = <nil>/", write, 200, "Error = disk full", "<nil> unknown"},
		{"log", `/at (\d+)/`, model.Request{Do: "append"}, 200, "at 7", "{false 7 [] <nil>} ok"},
		{"log", `/at (\d+)/`, model.Request{Do: "append"}, 200, "disk full", "<nil> unknown"},
		{"log", "", read, 200, "1.1,1.2\n2.1", "{false  [1.1 1.2 2.1] <nil>} ok"},
		{"log", "", read, 200, "1.10", "{false  [1.10] <nil>} ok"},
		{"log", "*.v", read, 200, `[{"v": "1.1"}, {"v": 1.20}]`, "{false  [1.1 1.20] <nil>} ok"},
		{"bank", "", read, 200, `{"b": 2, "a": 1}`, "{false  [a 1 b 2] <nil>} ok"},
	} {
		c := &httpClients{}
		c.workload.Model = tt.model
		c.templates = map[string]string{tt.op.Do: "GET /" + pathArrow + tt.path}
		c.replies, _ = Replies{Refused: "not leader", Absent: "^500 no such", Unknown: `"error"`}.compile()
		a := c.Decode(tt.op, response(tt.status, tt.body), true)
		if got := fmt.Sprint(a.Output, " ", a.Outcome); got != tt.want {
			t.Errorf("%s %q, %d %s: got %s, want %s", tt.op.Do, tt.path, tt.status, tt.body, got, tt.want)
		}
	}
}

func TestErrorInARedisTransactionIsNoSuccess(t *testing.T) {
	c, _ := Redis{Port: 1, Workload: services.Workload{Model: "list-append"}}.check()
	op := model.Request{Do: "txn", Txn: []model.Access{{Write: true, Key: "x", Value: "1.2"}}}
	for result, want := range map[string]sim.Outcome{":1": sim.OK, "-ERR disk full": sim.Unknown} {
		a := c.(*redisClients).Decode(op, []byte("+OK\r\n+QUEUED\r\n*1\r\n"+result+"\r\n"), false)
		if a.Outcome != want {
			t.Errorf("%s: got %v, want %v", result, a.Outcome, want)
		}
	}
}

func TestWrongClientsAreRefused(t *testing.T) {
	requests := func(pairs ...string) HTTP {
		h := HTTP{Port: 80, Requests: map[string]string{}}
		for pair := range slices.Chunk(pairs, 2) {
			h.Requests[pair[0]] = pair[1]
		}
		return h
	}
	for want, c := range map[string]Clients{
		`"set" or "counter"`:          requests("add", "POST / {value}", "read", "GET /"),
		"the operation read":          requests("append", "POST / {value}"),
		"no placeholder {old}":        requests("append", "POST /{old} {value}", "read", "GET /"),
		"want {key} and {old}":        requests("cas", "POST /{key} {value}", "read", "GET /{key}"),
		`"apend"`:                     requests("apend", "POST / {value}", "read", "GET /"),
		`such as "POST /path BODY"`:   requests("read", "/x"),
		"Replies.No":                  Redis{Port: 1, Replies: Replies{No: "("}},
		"Workload.Level":              Redis{Port: 1, Workload: services.Workload{Level: "strong"}},
		"operation cas in Redis.Comm": Redis{Port: 1, Workload: services.Workload{Operations: []string{"cas"}}},
		"want a group":                requests("append", "POST / {value} -> /ok/", "read", "GET / -> /ok/"),
		"only a request in HTTP":      Redis{Port: 1, Commands: map[string]string{"read": "GET {key} -> value"}},
		"Redis.Port":                  Redis{},
	} {
		if _, err := c.check(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: %v, want %s", c, err, want)
		}
	}
}

func TestPeersAsSeparateArguments(t *testing.T) {
	s := scope{id: sim.Server(2), servers: []sim.NodeID{sim.Server(1), sim.Server(2), sim.Server(3)}}
	c := &compiled{binary: new(build.Binary), Program: Program{
		Args: []string{"{peers...:-peer {name}:7}", "a {peers( ):{name}}"}, JoinArgs: []string{"{servers...:{name}}"}}}
	p, err := c.configure(s)
	const want = `["-peer" "n1:7" "-peer" "n3:7" "a n1 n3"] ["n1" "n2" "n3"]`
	if got := fmt.Sprintf("%q %q", p.Args[1:], p.JoinArgs); got != want || err != nil {
		t.Errorf("got %s, %v; want %s", got, err, want)
	}
}

func TestConditionsAndSeparators(t *testing.T) {
	const template = "{first:a{new:b}}{others:c} {peers(;):{name}{first:!}} {first: yaml}"
	for want, s := range map[string]scope{
		"ab n2;n3 {first: yaml}": {id: sim.Server(1), isNew: true},
		"a n2;n3 {first: yaml}":  {id: sim.Server(1)},
		"c n1!;n3 {first: yaml}": {id: sim.Server(2)},
	} {
		s.servers = []sim.NodeID{sim.Server(1), sim.Server(2), sim.Server(3)}
		if got, err := s.expand(template); got != want || err != nil {
			t.Errorf("got %q, %v; want %q", got, err, want)
		}
	}
}

func FuzzDecode(f *testing.F) {
	f.Add("a.*.0:base64", `{"a": [["MS4y"]]}`)
	f.Add(".", "*2\r\n*1\r\n$1\r\na\r\n:1\r\n")
	f.Fuzz(func(t *testing.T, path, body string) {
		for name, op := range map[string]model.Request{"kv": {Do: "cas"}, "log": {Do: "read"}, "bank": {Do: "read"},
			"list-append": {Do: "txn", Txn: make([]model.Access, 1)}} {
			templates := requestTemplates{workload: services.Workload{Model: name},
				templates: map[string]string{op.Do: "GET /" + pathArrow + path}}
			if (&httpClients{requestTemplates: templates}).Decode(op, response(200, body), true) == nil ||
				(&redisClients{requestTemplates: templates}).Decode(op, []byte(body), true) == nil {
				t.Error("a complete reply has no answer")
			}
		}
	})
}

// decodeWith returns the answer to an operation with a response, as text. The request of op has the given path.
func decodeWith(t *testing.T, h HTTP, op model.Request, path string, received []byte) string {
	t.Helper()
	h.Port = 80
	h.Requests = map[string]string{"read": "GET /{key}", "write": "PUT /{key} {value}"}
	if path != "" {
		h.Requests[op.Do] += pathArrow + path
	}
	checked, err := h.check()
	if err != nil {
		t.Fatal(err)
	}
	c := checked.(*httpClients)
	switch a := c.Decode(op, received, false); {
	case a == nil:
		return "incomplete"
	case a.MayBeDone:
		return "elsewhere or " + a.Outcome.String()
	case a.Redirect != "":
		return "redirect"
	default:
		return a.Outcome.String()
	}
}

func TestOnlyARecognizedReplyIsAReadWithoutAValue(t *testing.T) {
	read := model.Request{Do: "read", Key: "x"}
	for _, tt := range []struct{ path, body, want string }{
		{`/^OK ?(\S*)/`, "OK", "ok"},
		{`/^OK ?(\S*)/`, "ERR warming up", "unknown"},
		{`/^OK (\S+)/`, "OK ", "ok"},
		{`/^(\d+\.\d+)/`, "ERR warming up", "unknown"},
		{`/^(\d+\.\d+)/`, "(nil)", "ok"},
		{`/value=(\S+)/`, "key not found", "ok"},
		{`/value=(\S+)/`, "leader not found", "unknown"},
		{`/value=(\S+)/`, "", "ok"},
		{"result.value", `{"result": {}}`, "ok"},
		{"result.value", `{"result": null}`, "ok"},
		{"result.value", `{"status": "warming up"}`, "unknown"},
		{"result.value", `{"result": "warming up"}`, "unknown"},
		{"result.value", `{"result": null, "error": {"code": 3, "message": "no quorum"}}`, "unknown"},
		{"value", `{"found": false}`, "ok"},
		{"value", `"warming up"`, "unknown"},
		{"value", `{"error": "timeout"}`, "unknown"},
		{"value", `{"error": true}`, "unknown"},
		{"value", `{"error": "key not found"}`, "ok"},
		{"value", `{"value": "", "error": ""}`, "ok"},
		{"Value", `{"Value": "", "Err": "OK"}`, "ok"},
		{"Value", `{"Value": "", "Err": "ErrNoKey"}`, "ok"},
		{"Value", `{"Value": "", "Err": "ErrWrongLeader"}`, "unknown"},
		{"value", `{"value": 0, "errors": ["timeout"]}`, "unknown"},
		{"kvs.0.value", `{"kvs": []}`, "ok"},
		{"kvs.0.value", `{"kvs": "busy"}`, "unknown"},
		{"", `{"error": "timeout"}`, "unknown"},
	} {
		received := response(200, tt.body)
		if got := decodeWith(t, HTTP{}, read, tt.path, received); got != tt.want {
			t.Errorf("%s in %s: got %s, want %s", tt.path, tt.body, got, tt.want)
		}
		if got := decodeWith(t, HTTP{Replies: Replies{Absent: "^200"}}, read, tt.path, received); got != "ok" {
			t.Errorf("%s in %s: got %s with Replies.Absent", tt.path, tt.body, got)
		}
	}
}

func TestNoncommittalResponsesAreUnknown(t *testing.T) {
	read := model.Request{Do: "read", Key: "x"}
	write := model.Request{Do: "write", Key: "x"}
	redirect := func(status int) []byte {
		return fmt.Appendf(nil, "HTTP/1.1 %d X\r\nLocation: /x\r\nContent-Length: 0\r\n\r\n", status)
	}
	const hints = "HTTP/1.1 103 Early Hints\r\nLink: </x>\r\n\r\n"
	done := HTTP{Replies: Replies{Done: "^(202|302|303)"}}
	gossip := HTTP{Workload: services.Workload{Level: "eventual"}}
	for _, tt := range []struct {
		clients  HTTP
		op       model.Request
		received []byte
		want     string
	}{
		{HTTP{}, write, response(202, ""), "unknown"},
		{HTTP{}, read, response(202, ""), "unknown"},
		{HTTP{}, read, response(206, "1."), "unknown"},
		{HTTP{}, write, response(207, ""), "unknown"},
		{HTTP{}, write, response(200, `{"error": "disk full"}`), "unknown"},
		{HTTP{}, write, response(200, `{"error": null}`), "ok"},
		{done, write, response(202, ""), "ok"},
		{gossip, write, response(202, ""), "ok"},
		{gossip, read, response(202, ""), "unknown"},
		{HTTP{}, write, redirect(301), "redirect"},
		{HTTP{}, write, redirect(307), "redirect"},
		{HTTP{}, write, redirect(302), "elsewhere or unknown"},
		{done, write, redirect(302), "elsewhere or ok"},
		{HTTP{}, read, redirect(302), "redirect"},
		{HTTP{}, write, redirect(300), "unknown"},
		{HTTP{}, write, redirect(303), "unknown"},
		{done, write, redirect(303), "ok"},
		{HTTP{}, read, redirect(303), "redirect"},
		{HTTP{}, write, []byte(hints), "incomplete"},
		{HTTP{}, write, append([]byte(hints+hints), response(200, "")...), "ok"},
	} {
		if got := decodeWith(t, tt.clients, tt.op, "", tt.received); got != tt.want {
			t.Errorf("%s, %q: got %s, want %s", tt.op.Do, tt.received, got, tt.want)
		}
	}
	if a := new(httpClients).Decode(node.Command("POST /join"), response(202, ""), true); a.Outcome != sim.OK {
		t.Errorf("a join that was accepted: got %v", a.Outcome)
	}
}

func TestHeaderReplacesTheHost(t *testing.T) {
	c, _ := HTTP{Port: 80, Get: "GET /{key}", Put: "PUT /{key} {value}",
		Header: map[string]string{"host": "kv"}}.check()
	got := string(c.(*httpClients).Encode(harness.KVOp{Key: "x"}, node.Caller{}, &url.URL{Host: "n1:80", Path: "/x"}))
	if strings.Count(got, "Host:") != 1 || !strings.Contains(got, "\r\nHost: kv\r\n") {
		t.Errorf("got %q", got)
	}
	got = string(c.(*httpClients).Encode(harness.KVOp{}, node.Caller{HasMoved: true}, &url.URL{Host: "n2:80"}))
	if strings.Count(got, "Host:") != 1 || !strings.Contains(got, "\r\nHost: n2:80\r\n") {
		t.Errorf("after a redirect, want the host n2:80 in %q", got)
	}
}

func TestRedirectThatGoWouldFollowByGetHasANotice(t *testing.T) {
	checked, _ := HTTP{Port: 80, Get: "GET /{key}", Put: "PUT /{key} {value}"}.check()
	c := checked.(*httpClients)
	for _, tt := range []struct {
		isPut  bool
		status int
		want   bool
	}{{true, 301, true}, {true, 302, true}, {true, 307, false}, {true, 308, false}, {false, 301, false}} {
		notice := ""
		c.notice = func(text string) { notice = text }
		reply := fmt.Appendf(nil, "HTTP/1.1 %d Moved\r\nLocation: http://n2/x\r\n\r\n", tt.status)
		if a := c.Decode(harness.KVOp{Key: "x", Put: tt.isPut}, reply, true); a.Followed != nil {
			a.Followed()
		}
		if strings.Contains(notice, fmt.Sprint("PUT with the status ", tt.status)) != tt.want {
			t.Errorf("%+v: the notice is %q", tt, notice)
		}
	}
}

func TestUnrecognizedRedisRepliesAreUnknown(t *testing.T) {
	write := model.Request{Do: "write", Key: "x"}
	txn := model.Request{Do: "txn", Txn: []model.Access{{Write: true, Key: "x", Value: "1.2"}}}
	lists := Redis{Workload: services.Workload{Model: "list-append"}}
	for _, tt := range []struct {
		clients  Redis
		op       model.Request
		received string
		want     sim.Outcome
	}{
		{Redis{}, write, "$-1\r\n", sim.Unknown},
		{Redis{Replies: Replies{Done: "nil"}}, write, "$-1\r\n", sim.OK},
		{Redis{Commands: map[string]string{"write": "SET {key} {value} GET"}}, write, "$-1\r\n", sim.OK},
		{Redis{}, write, "+ERR no quorum\r\n", sim.Unknown},
		{Redis{}, model.Request{Do: "read"}, "$11\r\nerror: busy\r\n", sim.Unknown},
		{Redis{}, model.Request{Do: "read"}, "$-1\r\n", sim.OK},
		{lists, txn, "-LOADING\r\n:1\r\n-ERR EXEC without MULTI\r\n", sim.Unknown},
		{lists, txn, "+OK\r\n-READONLY\r\n-EXECABORT\r\n", sim.Failed},
	} {
		tt.clients.Port = 1
		checked, err := tt.clients.check()
		if err != nil {
			t.Fatal(err)
		}
		c := checked.(*redisClients)
		if got := c.Decode(tt.op, []byte(tt.received), false).Outcome; got != tt.want {
			t.Errorf("%s, %q: got %v, want %v", tt.op.Do, tt.received, got, tt.want)
		}
	}
}
