package harness

import (
	"fmt"
	"testing"

	"schism/sim"
)

func TestKVHasAKeyForEachLetterAtMost(t *testing.T) {
	for keys, want := range map[int]string{0: "1 to 26", 1: "", 26: "", 27: "1 to 26"} {
		rigRefuses(t, fmt.Sprint(keys), want, func() { KV(keys) })
	}
}

func TestOperationsOfKVHaveExactlyTheirWords(t *testing.T) {
	for text, want := range map[string]bool{
		"get x": true, "put x 1": true, "get x 1": false, "put x": false, "put x 1 2": false, "": false,
	} {
		_, err := parseKV(text)
		rigWant(t, text, err == nil, want)
	}
}

func TestJudgeOfKVUnderstandsOnlyItsOwnOperations(t *testing.T) {
	for _, tt := range []struct {
		name string
		op   sim.Op
		want bool
	}{
		{"a put needs no answer", sim.Op{Input: KVOp{Put: true}}, true},
		{"a get with a text", sim.Op{Input: KVOp{}, Output: "a"}, true},
		{"a get with a number", sim.Op{Input: KVOp{}, Output: 1}, false},
		{"another input", sim.Op{Input: "get x", Output: "a"}, false},
	} {
		_, ok := accessOfKV(&tt.op)
		rigWant(t, tt.name, ok, tt.want)
	}
}
