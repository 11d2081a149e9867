package huntreport

import (
	"strings"
	"testing"

	"schism/checker/model"
	"schism/scenarios/harness"
	"schism/sim"
)

func TestOnlyStatesOtherThanTheInitialOneAreData(t *testing.T) {
	read, transfer := model.Request{Do: "read"}, model.Request{Do: "transfer"}
	txn := model.Request{Do: "txn", Txn: []model.Access{{Write: true}, {}}}
	values := func(text string) model.Reply { return model.Reply{Values: strings.Split(text, ",")} }
	for _, tt := range []struct {
		name                  string
		before, input, output any
		reads, withData       int
	}{
		{"a value", nil, harness.KVOp{}, "1.2", 1, 1},
		{"no value", nil, harness.KVOp{}, "", 1, 0},
		{"no output", nil, harness.KVOp{}, nil, 1, 0},
		{"a put", nil, harness.KVOp{Put: true}, "1.2", 0, 0},
		{"a service of the user's", nil, "read", 7, 0, 0},
		{"a counter", nil, read, &model.Reply{Value: "10"}, 1, 1},
		{"a new counter", nil, read, model.Reply{Value: "0"}, 1, 0},
		{"a set", nil, read, values("1.2,2.1"), 1, 1},
		{"an empty set", nil, read, model.Reply{}, 1, 0},
		{"a list", nil, txn, values(",1.2"), 1, 1},
		{"an empty list", nil, txn, values(","), 1, 0},
		{"a bank", transfer, read, values("a,100,b,90,c,110"), 1, 1},
		{"a new bank", transfer, read, values("a,100,b,100,c,100"), 1, 0},
	} {
		reads, withData := countReads([]sim.Op{{Input: tt.before},
			{Input: tt.input, Output: tt.output, Outcome: sim.OK}})
		if reads != tt.reads || withData != tt.withData {
			t.Errorf("%s: %d reads, %d with data; want %d, %d", tt.name, reads, withData, tt.reads, tt.withData)
		}
	}
}
