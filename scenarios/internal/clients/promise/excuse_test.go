package promise

import (
	"testing"
	"time"

	"schism/checker/model"
	"schism/sim"
)

func TestWindowExcusesOnlyWhatACrashMayHaveLost(t *testing.T) {
	for _, tt := range []struct{ name, model, outages, history, want string }{
		{"an old write", "kv", "10", "7 write x a", ""},
		{"a recent write", "kv", "10", "9 write x a", "9 -> ?"},
		{"a write after the crash", "kv", "10", "11 write x a", ""},
		{"trouble keeps a write young", "kv", "2-9 10", "1 write x a", "1 -> ?"},
		{"a failed write", "kv", "10", "9 write x a -> failed", ""},
		{"its recent read", "kv", "10", "9 write x a; 9.5 read x -> a", "9 -> ?; 9.5 gone"},
		{"a recent read of an old value", "kv", "10", "1 write x a; 9 write x b; 9.5 read x -> a", "9 -> ?"},
		{"a read before the write", "kv", "10", "8.5 read x -> a; 9 write x a", "9 -> ?"},
		{"a longer value", "kv", "10", "1 write x ab; 9 write x a; 9.5 read x -> ab", "9 -> ?"},
		{"a survivor", "kv", "10", "9 write x a; 9.5 read x -> a; 15 read x -> a", ""},
		{"a survivor of another key", "kv", "10", "9 write x a; 15 read y -> a", "9 -> ?"},
		{"only a read shows a survivor", "kv", "10", "9 write x a; 15 cas x b c -> a", "9 -> ?"},
		{"an unacknowledged survivor", "kv", "10", "9 write x a -> ?; 15 read x -> a", "9 -> ?"},
		{"a deletion", "kv", "10", "9 delete x; 9.5 read x; 15 read x", "9 -> ?; 9.5 gone"},
		{"a value after a deletion", "kv", "10", "1 write x a; 9 delete x; 9.5 read x -> a", "9 -> ?"},
		{"a survivor after a deletion", "kv", "10", "9 delete x; 9.5 write x a; 15 read x -> a", "9 -> ?"},
		{"an append after a deletion", "kv", "10", "1 append x a_; 9 delete x; 9.5 read x -> a_", "9 -> ?; 9.5 gone"},
		{"an append", "kv", "10", "1 append x a_; 9 append x b_; 9.5 read x -> a_b_", "9 -> ?; 9.5 gone"},
		{"a recent refusal", "kv", "10", "9 cas x a b -> no", "9 gone"},
		{"a list", "log", "10", "9 append x a; 9.5 read x -> [a]", "9 -> ?; 9.5 gone"},
		{"the position of a survivor", "log", "10", "9 append x a -> 1; 15 read x -> [a]", "9 -> empty"},
		{"an addition has no identity", "counter", "10", "9 add x 3; 15 read x -> 3", "9 -> ?"},
		{"a recent sum", "counter", "10", "9 add x 3; 9.5 read x -> 7", "9 -> ?; 9.5 gone"},
		{"the last final read", "kv", "10 11", "9 write x a; 10.5 read x at n1 -> a", ""},
		{"an earlier final read", "kv", "10 11", "9 write x a; 10.5 read x at n1 -> a; 12 read x at n1",
			"9 -> ?; 10.5 gone"},
		{"a sum that includes nothing", "counter", "10", "1 add x 2; 9 add x 3; 9.5 read x -> 0", "9 -> ?"},
		{"additions that cancel", "counter", "10", "1 add x -3; 9 add x 3; 9.5 read x -> 0", "9 -> ?; 9.5 gone"},
		{"a read without an answer", "counter", "10", "9 add x 3; 9.5 read x -> ?", "9 -> ?"},
		{"a replica that is cut off", "kv", "10 10-20", "9 write x a; 15 read x -> a", "9 -> ?; 15 gone"},
		{"a single server has no replica", "kv", "alone 10 10-20", "9 write x a; 15 read x -> a", ""},
		{"before the trouble", "kv", "10 16-20", "9 write x a; 15 read x -> a", ""},
		{"after the trouble", "kv", "10 10-14", "9 write x a; 15 read x -> a", ""},
		{"an old saved loss", "kv", "alone 2 2-9 9", "1 write x a; 8.5 read x -> a; 11 read x", ""},
	} {
		o := outagesOf(tt.outages)
		history := historyOf(t, tt.history)
		if got := changes(history, o.Excuse(tt.model, history, 2*time.Second)); got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestDirtyReadIsExcusedForOneSecondWithoutTrouble(t *testing.T) {
	for _, tt := range []struct{ name, model, outages, history, want string }{
		{"just before the crash", "kv", "10", "5 write x a -> ?; 9.5 read x -> a", "5 -> ?; 9.5 gone"},
		{"two seconds before it", "kv", "10", "5 write x a -> ?; 8 read x -> a", "5 -> ?"},
		{"an acknowledged write", "kv", "10", "9 write x a; 9.5 read x -> a", ""},
		{"another value", "kv", "10", "1 write x b; 5 write x a -> ?; 9.5 read x -> b", "5 -> ?"},
		{"a refusal", "kv", "10", "5 write x a -> ?; 9.5 cas x b c -> no", "5 -> ?; 9.5 gone"},
		{"a refusal before the write", "kv", "10", "9.2 cas x b c -> no; 9.5 write x a -> ?", "9.5 -> ?"},
		{"the disk fails until the crash", "kv", "2-20 20", "3 write x a -> ?; 4 read x -> a", "3 -> ?; 4 gone"},
		{"the disk recovers long before", "kv", "2-9 20", "3 write x a -> ?; 4 read x -> a; 8 read x -> a", "3 -> ?"},
	} {
		o := outagesOf(tt.outages)
		history := historyOf(t, tt.history)
		if got := changes(history, o.Excuse(tt.model, history, Unacknowledged)); got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestShortWindowKeepsReadOfAcknowledgedUpdate(t *testing.T) {
	o := outagesOf("10")
	history := historyOf(t, "9.1-9.9 write x a; 9.3 read x -> a")
	counter := historyOf(t, "9.1-9.9 add x 3; 9.3 read x -> 3")
	if got := changes(history, o.Excuse("kv", history, 200*time.Millisecond)); got != "" {
		t.Errorf("in a register: %q", got)
	}
	if got := changes(counter, o.Excuse("counter", counter, 200*time.Millisecond)); got != "9.1 -> ?" {
		t.Errorf("in a counter: %q", got)
	}
}

func TestHistoryWithNothingToExcuseIsNotCopied(t *testing.T) {
	history := historyOf(t, "5 write x a -> ?; 9.5 read x -> a")
	for outages, window := range map[string]time.Duration{"10": 0, "": time.Second} {
		o := outagesOf(outages)
		if got := o.Excuse("kv", history, window); &got[0] != &history[0] {
			t.Errorf("with the crashes %q and the window %v: %s", outages, window, changes(history, got))
		}
	}
}

func TestReplyMayBeAPointer(t *testing.T) {
	for want, output := range map[string]any{"a": &model.Reply{Value: "a"}, "": (*model.Reply)(nil)} {
		if got := replyOf(&sim.Op{Output: output}).Value; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
