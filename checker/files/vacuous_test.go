package files

import (
	"strings"
	"testing"
)

func TestHistoryThatTestsNothingHasNoVerdict(t *testing.T) {
	const (
		rounded = "a,1.77262E+18,1.77262E+18,write x 1,,ok; b,1.77262E+18,1.77262E+18,write x 2,,ok; " +
			"c,1.77262E+18,1.77262E+18,read x,"
		writes  = "a,1,2,write x 1,,ok; b,3,4,write x 2,,ok"
		appends = "a,1,2,[[:append x 1]],[[:append x 1]],ok; "
	)
	tests := []struct{ name, flags, rows, verdict, reason string }{
		{"rounded times", "-model kv", rounded + "1,ok", "unknown", noOrder},
		{"rounded times at osc", "-model kv -level osc", rounded + "1,ok", "unknown", noOrder},
		{"rounded times at a level without time", "-model kv -level sequential", rounded + "1,ok", "valid", ""},
		{"rounded times with an unwritten value", "-model kv", rounded + "3,ok", "invalid", ""},
		{"one ordered pair", "-model kv", "a,1,2,write x 1,,ok; b,3,4,read x,1,ok", "valid", ""},
		{"an order with a failure", "-model kv", "a,1,4,write x 1,,ok; b,1,4,read x,1,ok; b,5,6,write x 2,,failed",
			"unknown", noOrder},
		{"concurrent transactions", "-model list-append", appends + "b,2,3,[[:r x nil]],[[:r x [1]]],ok", "unknown",
			noOrder},
		{"concurrent serializable transactions", "-model list-append -level serializable",
			appends + "b,2,3,[[:r x nil]],[[:r x [1]]],ok", "valid", ""},
		{"transactions of one client", "-model list-append", appends + "a,2,3,[[:r x nil]],[[:r x [1]]],ok",
			"valid", ""},

		{"only writes", "-model kv", writes, "unknown", onlyWrites},
		{"writes and a timed-out read", "-model kv", writes + "; a,5,,read x,,unknown", "unknown", onlyWrites},
		{"writes and a cas", "-model kv", writes + "; a,5,6,cas x 2 3,true,ok", "valid", ""},
		{"only enqueues", "-model queue", "a,1,2,enqueue 1,,ok; a,3,4,enqueue 2,,ok", "unknown", onlyWrites},
		{"only adds", "-model counter", "a,1,2,add 1,,ok; a,3,4,add 2,,ok", "unknown", onlyWrites},
		{"adds that return the sum", "-model counter", "a,1,2,add 1,1,ok; a,3,4,add 2,3,ok", "valid", ""},
		{"locks", "-model mutex", "a,1,2,acquire,,ok; a,3,4,release,,ok", "valid", ""},
		{"only writing transactions", "-model multi-register", "a,1,2,txn write x 1,,ok; a,3,4,txn write x 2,,ok",
			"unknown", onlyWrites},
		{"only appends", "-model list-append", appends + "b,3,4,[[:append x 2]],[[:append x 2]],ok", "unknown",
			onlyWrites},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			got, text := outputOf(JudgeReader(strings.NewReader(csvOf(test.rows)), "h", optionsOf(t, test.flags)))
			if got != test.verdict || !strings.Contains(text, test.reason) {
				t.Errorf("got %s, want %s with %q: %s", got, test.verdict, test.reason, text)
			}
		})
	}
}
