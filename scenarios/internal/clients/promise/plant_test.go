package promise

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/sim"
)

func TestPlantedLossRemovesAcknowledgedUpdatesFromLaterAnswers(t *testing.T) {
	for _, tt := range []struct{ name, model, outages, history, want string }{
		{"a write", "kv", "", "1 write x a; 2 read x -> a", "2 -> empty"},
		{"before the last crash", "kv", "2 4", "1 write x a; 3 read x -> a; 5 read x -> a", "5 -> empty"},
		{"after the last crash", "kv", "2", "3 write x a; 5 read x -> a", ""},
		{"a concurrent read", "kv", "", "1-3 write x a; 2 read x -> a", ""},
		{"no acknowledgement", "kv", "", "1 write x a -> failed; 2 read x -> a", ""},
		{"a refusal", "kv", "", "1 cas x b a -> no; 2 read x -> a", ""},
		{"a probe", "kv", "", "1 write x 0.1; 2 read x -> 0.1", ""},
		{"another value", "kv", "", "1 write x a; 2 write x b -> ?; 3 read x -> b", ""},
		{"a longer value", "kv", "", "1 write x 1.2; 2 read x -> 1.25", ""},
		{"appends", "kv", "", "1 append x a_; 2 append x b_ -> ?; 3 read x -> a_b_", "3 -> empty"},
		{"padded appends", "kv", "", "1 append x a~9B; 3 read x -> a~9Bb~9B", "3 -> empty"},
		{"appends that begin otherwise", "kv", "", "1 append x a_ -> ?; 2 append x b_; 3 read x -> a_c_", ""},
		{"a deletion", "kv", "", "1 delete x; 2 append x b_ -> ?; 3 read x -> b_", ""},
		{"the answer of an update", "kv", "", "1 write x a; 2 cas x b c -> a", ""},
		{"a list", "log", "", "1 append x a; 2 append x b -> ?; 3 read x -> [a,b]", "3 -> [b]"},
		{"a concurrent list", "log", "", "1-3 append x a; 2 read x -> [a]", ""},
		{"an empty element", "set", "", `1 add x ""; 2 add x a; 3 read x -> [a,b]`, "3 -> [b]"},
		{"a queue", "queue", "", "1 enqueue x a; 2 dequeue x -> a", "2 -> empty"},
		{"a part of an element", "queue", "", "1 enqueue x a_; 2 dequeue x -> a_b_", ""},
		{"a counter", "counter", "", "1 add x 3; 2 add x 4 -> ?; 3 read x -> 7", "3 -> 4"},
		{"a read without an answer", "counter", "", "1 add x 3; 3 read x -> ?", ""},
		{"a lock", "mutex", "", "1 acquire x; 2 acquire x -> no", "2 -> empty"},
		{"a lock without a holder", "mutex", "", "2 acquire x -> no", ""},
		{"a free lock", "mutex", "", "1 acquire x", ""},
		{"a bank, from the start", "bank", "3", "1 transfer a b 5; 2 read -> [a,95,b,105]; 4 read -> [a,95,b,105]",
			"2 -> [a,100,b,100]; 4 -> [a,100,b,100]"},
		{"a bank that is not read again", "bank", "3", "1 transfer a b 5; 2 read -> [a,95,b,105]", ""},
		{"a transaction", "list-append", "", "1 txn append x a -> []; 2 txn read x append y b -> [a c,]", "2 -> [c,]"},
	} {
		o := outagesOf(tt.outages)
		history := historyOf(t, tt.history)
		planted := o.PlantLoss(tt.model, history)
		if planted == nil && tt.want == "" {
			continue
		}
		if got := changes(history, planted); got != tt.want || got == "" {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestOnlyUpdatesAreVictims(t *testing.T) {
	if got := victimsOf(historyOf(t, "1 read x; 2 dequeue y; 3 txn read z"), 0); len(got) > 0 {
		t.Error(got)
	}
}

func TestLossIsPlantedInAFewSingleKeys(t *testing.T) {
	const writes = "1 write a 1; 2 write b 2; 3 write c 3; 4 write d 4; 5 write e 5; "
	for text, want := range map[string]string{
		"1 write a 1; 2 read a -> 1":                                          "",
		writes + "6 read b -> 2; 7 read d -> 4":                               "6 -> empty | 7 -> empty",
		writes + "6 read a -> 1; 7 read b -> 2; 8 read c -> 3; 9 read d -> 4": "6 -> empty | 7 -> empty | 8 -> empty",
	} {
		var o Outages
		var got []string
		history := historyOf(t, text)
		for planted := range o.PlantLossByKey("kv", history) {
			got = append(got, changes(history, planted))
		}
		if strings.Join(got, " | ") != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
		for range o.PlantLossByKey("kv", history) {
			break // the iterator must stop, or else the loop panics
		}
	}
}

func TestExcerptHasOneReadAndTheUpdatesOfItsKeys(t *testing.T) {
	const registers = "1 write x a; 2 write y b; 3 read x -> c; 4-6 write x d; 5 read x -> a; 7 write x e; " +
		"8 read x -> e"
	const toFirstRead = "2 gone; 3 gone; 4 -> ?; 5 -> empty; 7 gone; 8 gone"
	const toLastRead = "2 gone; 3 gone; 5 gone; 8 -> empty"
	for _, tt := range []struct {
		level      string
		hasWindows bool
		want       string
	}{
		{"strong", false, toFirstRead},
		{"strong", true, toLastRead},
		{"weak", false, toLastRead},
	} {
		r := Run{Workload: &Workload{Model: "kv", Levels: []string{"strong", "weak"}, HasWindows: tt.hasWindows,
			Promises: []Promise{{UpTo: DiskErrors, Level: tt.level}}}}
		history := historyOf(t, registers)
		if got := changes(history, r.PlantLossInExcerpt(history)); got != tt.want {
			t.Errorf("%+v: got %q", tt, got)
		}
	}
}

func TestExcerptKeepsOnlyTheWritesOfATransactionThatTheReadNeeds(t *testing.T) {
	history := historyOf(t, "1 txn read x append x a append y b; 2 txn append y c; 3-9 txn append x d -> failed; "+
		"4 txn read x")
	var got []string
	for _, op := range excerpt(history, 3, replyOf(&history[3])) {
		got = append(got, fmt.Sprint(op.Input, " ", op.Outcome == sim.Failed))
	}
	if want := []string{"txn append x a false", "txn append x d true", "txn read x false"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestReadsChangeNothing(t *testing.T) {
	for text, want := range map[string]bool{
		"read x": true, "txn read x": true, "write x a": false, "txn read x append y a": false,
	} {
		if got := IsRead(requestOf(&historyOf(t, "1 "+text)[0])); got != want {
			t.Errorf("%s: got %t", text, got)
		}
	}
}

func TestOnlyBankHasASmallerBudgetForItsLoss(t *testing.T) {
	for name, want := range map[string]checker.Budget{"kv": 1000, "bank": 80} {
		if got := (&Workload{Model: name}).BudgetForLoss(1000, make([]sim.Op, 10)); got != want {
			t.Errorf("%s: got %d, want %d", name, got, want)
		}
	}
}
