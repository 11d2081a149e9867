package lazyregexp

import "testing"

func panics(f func()) (has bool) {
	defer func() { has = recover() != nil }()
	f()
	return false
}

func TestOnlyATestCompilesAtOnce(t *testing.T) {
	if isEager && !panics(func() { New("(") }) {
		t.Error("a test accepts a wrong expression")
	}

	defer func(before bool) { isEager = before }(isEager)
	isEager = false
	wrong := New("(")
	if !panics(func() { wrong.MatchString("") }) {
		t.Error("a wrong expression can be used")
	}
	if got := New("b+").FindString("abbc"); got != "bb" {
		t.Errorf("got %q", got)
	}
}
