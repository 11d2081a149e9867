package programs

import (
	"strings"
	"testing"

	"schism/checker/model"
	"schism/scenarios/harness"
	"schism/scenarios/programs/internal/node"
	"schism/scenarios/services"
)

// learnedAbsence is the result of a calm run in which a server has replied "nothing here" for a missing key.
type learnedAbsence struct{ node.Replies }

func (learnedAbsence) IsAbsence(reply string) bool { return reply == "200 nothing here" }
func (learnedAbsence) IsError(string) bool         { return false }

func TestClientsRefuseOnlyTextThatTheyCannotCarry(t *testing.T) {
	var (
		inBody  = HTTP{Port: 80, Get: "GET /{key}", Put: "PUT /{key} {value}"}
		inPath  = HTTP{Port: 80, Get: "GET /kv?key={key}", Put: "PUT /kv/{key}/{value}"}
		inForm  = HTTP{Port: 80, Get: "GET /{key}", Put: "POST /{key} v={value}"}
		inJSON  = HTTP{Port: 80, Get: "GET /{key} -> v", Put: `PUT /{key} {"n": {seq}, "v": "{value}"}`}
		asJSON  = HTTP{Port: 80, Get: "GET /{key} -> v", Put: `PUT /{key} {"v": {value}}`}
		base64  = HTTP{Port: 80, Get: "GET /{key} -> v:base64", Put: `PUT /{key} {"v": "{value:base64}"}`}
		toJSON  = HTTP{Port: 80, Get: "GET /{key} -> v", Put: "PUT /{key}?v={value}"}
		pattern = HTTP{Port: 80, Get: `GET /{key} -> /(?:is )+(\S+)/`, Put: "PUT /{key}?v={value}"}
		numbers = HTTP{Port: 80, Get: "GET /{key:number}", Put: "PUT /{key:number} {value}"}
		escaped = HTTP{Port: 80, Get: "GET /{key}", Put: "POST /{key} v={value}",
			Requests: map[string]string{"delete": "DELETE /{key}"}}
		ownValue = HTTP{Port: 80, Get: "GET /{key}", Put: "PUT /{key} {value}",
			Value: func(body []byte) (string, error) { return string(body), nil }}
		log      = HTTP{Port: 80, Requests: map[string]string{"read": "GET /", "append": "POST / {value}"}}
		jsonLog  = HTTP{Port: 80, Requests: map[string]string{"read": "GET / -> .", "append": "POST / {value}"}}
		redis    = Redis{Port: 6379, Replies: Replies{Absent: "^none$"}}
		redisTxn = Redis{Port: 6379, Workload: services.Workload{Model: "list-append"}}
	)
	put := func(key, value string) []any { return []any{harness.KVOp{Put: true, Key: key, Value: value}} }
	do := func(verb, value string) []any { return []any{model.Request{Do: verb, Key: "k", Value: value}} }
	tests := []struct {
		name    string
		clients Clients
		// Only the last of the calls may be refused. want is a part of its error, or "" if it is accepted.
		calls []any
		want  string
	}{
		{"inner space", inBody, put("a b", "c \"d\"\ne"), ""},
		{"outer space", inBody, put("k", " pad "), `the value " pad ": the clients ignore white space`},
		{"final newline", inBody, put("k", "l1\nl2\r\n"), "ignore white space"},
		{"outer space in JSON", toJSON, put("k", " pad\n"), ""},
		{"outer space with HTTP.Value", ownValue, put("k", " pad\n"), ""},
		{"value like an error", inBody, put("k", `{"error": "full"}`), "the reply has the error"},
		{"value like a learned reply", inBody, put("k", "nothing here"), `also reply "200 nothing here"`},
		{"bytes in JSON", toJSON, put("k", "\xff"), "only UTF-8"},
		{"bytes in base64", base64, put("k", " \xff\""), ""},
		{"space in a path", inPath, put("k", "a b"), "as a plus sign"},
		{"key in path and query", inPath, put("a b", "1"), "in only one of its requests"},
		{"dots in a path", inBody, put("..", "1"), "a part of the path"},
		{"keys with one path", inBody, append(put("a b", "1"), put("a+b", "2")...), `both reach the server as "a+b"`},
		{"keys with one number", numbers, append(put("x", "1"), put("k1", "2")...), `both reach the server as "1"`},
		{"one key twice", numbers, append(put("x", "1"), put("x", "2")...), ""},
		{"syntax of a form", inForm, put("k", "a&b"), "needs escapes in a form"},
		{"escaped form", escaped, do("write", "a&b"), ""},
		{"text in JSON", inJSON, put("k", " grün, {x} "), ""},
		{"quote in JSON", inJSON, put("k", `a"b`), "needs escapes in JSON"},
		{"number as JSON", asJSON, put("k", "12"), ""},
		{"word as JSON", asJSON, put("k", "blue"), "is not JSON"},
		{"within the group", pattern, put("k", "blue"), ""},
		{"beyond the group", pattern, put("k", "sky blue"), "does not match it"},
		{"escapes in the group", pattern, put("k", `a"b`), "cannot undo the escapes"},
		{"separator in a list", log, do("append", "a,b"), "separate the elements"},
		{"separator in a list in JSON", jsonLog, do("append", "a, b"), ""},
		{"bytes over Redis", redis, do("write", " \xff\r\n"), ""},
		{"declared reply", redis, do("write", "none"), `gives the reply "none" another meaning`},
		{"space in a transaction", redisTxn,
			[]any{model.Request{Do: "txn", Txn: []model.Access{{Write: true, Key: "k", Value: "a b"}}}}, "separates"},
		{"text for a program", Client(Program{}, harness.KV(1)), put("k", " \"grün\"\n"), ""},
		{"bytes for a program", Client(Program{}, harness.KV(1)), put("\xff", "1"), "want UTF-8"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			checked, err := test.clients.check()
			if err != nil {
				t.Fatal(err)
			}
			check := checkJSONCall
			if c, ok := checked.(interface{ callCheck(*node.Run) callCheck }); ok {
				check = c.callCheck(&node.Run{Replies: learnedAbsence{}})
			}

			for i, input := range test.calls {
				err := check(input)
				isRefused := test.want != "" && i == len(test.calls)-1
				if isRefused != (err != nil) || isRefused && !strings.Contains(err.Error(), test.want) {
					t.Errorf("%q: got the error %v, want %q for the last call", input, err, test.want)
				}
			}
		})
	}
}
