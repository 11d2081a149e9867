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
