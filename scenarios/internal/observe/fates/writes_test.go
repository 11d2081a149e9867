package fates

import "testing"

func TestEntryOfAWriteMayLackItsConditions(t *testing.T) {
	for _, tt := range []struct {
		name, op, entry string
		want            bool
	}{
		{"the same text", "put x", "put x", true},
		{"without the condition", "put x if absent", "put x", true},
		{"another key", "put xy", "put x", false},
		{"an entry without a text", " put x", "", false},
	} {
		w := &Write{isOpen: true}
		tracker := Tracker{TextOf: func(any) string { return tt.op }, writes: writes{unnamed: []*Write{w}}}
		if got := tracker.writerOf(&Entry{Text: tt.entry}, nil) == w; got != tt.want {
			t.Errorf("%s: the entry belongs to the write: %v, want %v", tt.name, got, tt.want)
		}
	}
}

func TestEqualWritesWithoutNamedRequestsAreNotGuessed(t *testing.T) {
	earlier := []*Entry{{Holders: 1}}
	for _, tt := range []struct {
		name  string
		other Write
		want  Fate
	}{
		{"the other one is open", Write{isOpen: true}, Ambiguous},
		{"the other one may be in flight", Write{}, Ambiguous},
		{"the other one was given up, and has its entry", Write{Entries: earlier}, InNoLog},
	} {
		w := &Write{isOpen: true}
		tracker := Tracker{TextOf: func(any) string { return "put x" }, writes: writes{unnamed: []*Write{&tt.other, w}}}
		writer := tracker.writerOf(&Entry{Text: "put x"}, nil)
		if w.Fate() != tt.want || (writer == w) == (tt.want == Ambiguous) {
			t.Errorf("%s: the fate is %d, and the entry belongs to %+v", tt.name, w.Fate(), writer)
		}
	}
}
