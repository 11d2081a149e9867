package contents

import "testing"

func TestDigestShowsChangesInPlace(t *testing.T) {
	type state struct {
		byName map[string]int
		list   []any
		cycle  *state
	}

	for _, test := range []struct {
		name   string
		change func(*state)
	}{
		{"swapped values", func(s *state) { s.byName["a"], s.byName["b"] = 2, 1 }},
		{"a deleted key", func(s *state) { delete(s.byName, "a") }},
		{"a boolean", func(s *state) { s.list[0] = true }},
		{"a pointer's target", func(s *state) { *s.list[1].(*string) = "y" }},
	} {
		t.Run(test.name, func(t *testing.T) {
			s := &state{byName: map[string]int{"a": 1, "b": 2}, list: []any{false, new("x")}}
			s.cycle = s
			before, _ := Digest(s)
			again, _ := Digest(s)
			test.change(s)
			if after, _ := Digest(s); again != before || after == before {
				t.Errorf("the digest is %v and %v before the change, and %v after it", before, again, after)
			}
		})
	}
}

func TestTextHasNoAddresses(t *testing.T) {
	v := &struct{ list []any }{[]any{nil, map[string]*int{"b": new(2), "a": nil}}}
	if got, want := Text(v), "{[<nil> map[a:<nil> b:2]]}"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
